package labgob

import (
	"encoding"
	"errors"
	"reflect"
	"sync"
	"sync/atomic"
	"unicode"
	"unicode/utf8"
	"unsafe"
)

// An op selects the routine that encodes or decodes a value. From opBool to opComplex128, the constants equal the
// corresponding reflect.Kind.
type op uint8

const (
	opBool op = 1 + iota
	opInt
	opInt8
	opInt16
	opInt32
	opInt64
	opUint
	opUint8
	opUint16
	opUint32
	opUint64
	opUintptr
	opFloat32
	opFloat64
	opComplex64
	opComplex128
	opString
	opBytes
	opSlice
	opArray
	opMap
	opStruct
	opEmpty    // interface without methods
	opMethods  // interface with methods
	opExternal // the type encodes itself
	opSkip     // decoding only: the receiver has no such field
)

// refOf maps an op to the number that identifies its type in a stream. The number is 0 for composite types (structs,
// slices, arrays and maps). It is also 0 for opExternal, because plan.ext holds the number in that case.
var refOf = [...]int{
	opBool: refBool,
	opInt:  refInt, opInt8: refInt, opInt16: refInt, opInt32: refInt, opInt64: refInt,
	opUint: refUint, opUint8: refUint, opUint16: refUint, opUint32: refUint, opUint64: refUint, opUintptr: refUint,
	opFloat32: refFloat, opFloat64: refFloat, opComplex64: refComplex, opComplex128: refComplex,
	opString: refString, opBytes: refBytes, opEmpty: refInterface, opMethods: refInterface,
	opSkip: 0,
}

// A link describes how to encode a variable: follow its pointers, and then encode the value with op.
// For example, the link for **int follows two pointers, and then encodes an int.
type link struct {
	op   op
	ptrs int   // the number of pointers to follow, such as 2 for **int
	plan *plan // nil for booleans, numbers, strings, []byte and empty interfaces
}

// ref returns the type number on the wire, such as refInt, or 0 for a composite type.
func (l *link) ref() int {
	if l.op == opExternal {
		return l.plan.ext
	}
	return refOf[l.op]
}

// A plan holds the details for encoding the values of one type. Each type is analyzed once with reflection, and all
// streams share the resulting plan.
type plan struct {
	typ      reflect.Type // the type; its pointers are removed unless op is opExternal
	fields   []field      // for structs: the fields that are sent, in order
	key      link         // for maps
	elem     link         // for slices, arrays and maps
	elemSize uintptr      // for slices and arrays, in bytes
	length   int          // for arrays
	op       op

	// For a type that encodes itself, ext is refGob or refBinary. indir is the number of pointers to follow from typ
	// to the method's receiver, or -1 if the receiver is a pointer to typ.
	ext   int
	indir int

	// closure lists this type, followed by all composite types nested in it, except for the contents of interfaces.
	// block is the encoded definition of these types.
	closure []*plan
	block   []byte
}

type field struct {
	link
	off  uintptr
	name string
}

// GobEncoder is the interface of the same name in encoding/gob. Types that implement it encode
// themselves.
type GobEncoder interface {
	GobEncode() ([]byte, error)
}

// GobDecoder is the interface of the same name in encoding/gob. GobDecode must not keep its
// argument.
type GobDecoder interface {
	GobDecode([]byte) error
}

var (
	gobEncoderType  = reflect.TypeOf((*GobEncoder)(nil)).Elem()
	gobDecoderType  = reflect.TypeOf((*GobDecoder)(nil)).Elem()
	marshalerType   = reflect.TypeOf((*encoding.BinaryMarshaler)(nil)).Elem()
	unmarshalerType = reflect.TypeOf((*encoding.BinaryUnmarshaler)(nil)).Elem()
)

// implements reports whether iface is implemented by t, by a type behind t's pointers, or by *t. indir is the number
// of pointers to follow from t, or -1 for *t.
func implements(t, iface reflect.Type) (ok bool, indir int) {
	for rt := t; ; rt = rt.Elem() {
		if rt.Implements(iface) {
			return true, indir
		}
		if rt.Kind() != reflect.Ptr || indir == 100 { // the limit stops at cyclic types such as "type P *P"
			break
		}
		indir++
	}
	if t.Kind() != reflect.Ptr && reflect.PointerTo(t).Implements(iface) {
		return true, -1
	}
	return false, 0
}

// external returns refGob if t implements the interface `gob`, refBinary if it implements `binary`, and otherwise 0.
func external(t, gob, binary reflect.Type) (ext, indir int) {
	switch t.Kind() {
	case reflect.Ptr, reflect.Struct, reflect.Interface:
	default:
		// Checking for methods is slow. Predeclared and unnamed types, such as int and []int, have no package path and
		// no methods, so skip the check for them.
		if t.PkgPath() == "" {
			return 0, 0
		}
	}
	if ok, n := implements(t, gob); ok {
		return refGob, n
	}
	if ok, n := implements(t, binary); ok {
		return refBinary, n
	}
	return 0, 0
}

// flatten removes the pointers from t and counts them. For **int, it returns int and 2.
func flatten(t reflect.Type) (base reflect.Type, ptrs int, err error) {
	seen := t // follows the pointers at half the speed, to detect cyclic types such as "type P *P"
	for base = t; base.Kind() == reflect.Ptr; ptrs++ {
		base = base.Elem()
		if base == seen {
			return nil, 0, errors.New("labgob: type " + t.String() + " is a pointer to itself and holds no data")
		}
		if ptrs%2 == 1 {
			seen = seen.Elem()
		}
	}
	return base, ptrs, nil
}

func exported(name string) bool {
	r, _ := utf8.DecodeRuneInString(name)
	return unicode.IsUpper(r)
}

// sent reports whether a struct field is included in messages. The field must be exported, and must not be a chan, a
// func, or a pointer to either.
func sent(f *reflect.StructField) bool {
	if !exported(f.Name) {
		return false
	}
	t := f.Type
	for seen := 0; t.Kind() == reflect.Ptr && seen < 100; seen++ {
		t = t.Elem()
	}
	return t.Kind() != reflect.Chan && t.Kind() != reflect.Func
}

// A planner creates the plans for a type and for all types nested in it.
// If one of these types cannot be encoded, all of the new plans are discarded.
type planner struct {
	plans map[reflect.Type]*plan
	made  []reflect.Type // the keys that this planner added to the map; they are removed after an error
}

func (b *planner) link(t reflect.Type) (link, error) { // returns the link that encodes a variable of type t
	base, ptrs, err := flatten(t)
	if err != nil {
		return link{}, err
	}
	if ext, indir := external(t, gobEncoderType, marshalerType); ext != 0 {
		return link{op: opExternal, plan: &plan{typ: t, op: opExternal, ext: ext, indir: indir}}, nil
	}
	switch k := base.Kind(); {
	case k >= reflect.Bool && k <= reflect.Complex128:
		return link{op: op(k), ptrs: ptrs}, nil
	case k == reflect.String:
		return link{op: opString, ptrs: ptrs}, nil
	case k == reflect.Interface && base.NumMethod() == 0:
		return link{op: opEmpty, ptrs: ptrs}, nil
	case k == reflect.Interface:
		return link{op: opMethods, ptrs: ptrs, plan: &plan{typ: base, op: opMethods}}, nil
	case k == reflect.Slice && base.Elem().Kind() == reflect.Uint8:
		return link{op: opBytes, ptrs: ptrs}, nil
	}
	p := b.plans[base]
	if p == nil {
		if p, err = b.composite(base); err != nil {
			return link{}, err
		}
	}
	return link{op: p.op, ptrs: ptrs, plan: p}, nil
}

// composite creates the plan for a struct, slice, array or map. It stores the plan before it visits the elements,
// because a type can contain itself.
func (b *planner) composite(t reflect.Type) (*plan, error) {
	p := &plan{typ: t}
	b.plans[t] = p
	b.made = append(b.made, t)
	var err error
	switch t.Kind() {
	case reflect.Slice:
		p.op, p.elemSize = opSlice, t.Elem().Size()
		p.elem, err = b.link(t.Elem())
	case reflect.Array:
		p.op, p.elemSize, p.length = opArray, t.Elem().Size(), t.Len()
		p.elem, err = b.link(t.Elem())
	case reflect.Map:
		p.op = opMap
		if p.key, err = b.link(t.Key()); err == nil {
			p.elem, err = b.link(t.Elem())
		}
	case reflect.Struct:
		p.op = opStruct
		for i := 0; i < t.NumField() && err == nil; i++ {
			f := t.Field(i)
			if sent(&f) {
				var l link
				l, err = b.link(f.Type)
				p.fields = append(p.fields, field{l, f.Offset, f.Name})
			}
		}
		if err == nil && len(p.fields) == 0 && t.NumField() > 0 {
			err = errors.New("labgob: type " + t.String() + " has no exported fields: nothing of it would be " +
				"sent; start the names of its fields with capital letters")
		}
	default:
		err = errors.New("labgob: type " + t.String() + " cannot be encoded")
	}
	return p, err
}

// define computes the definition that streams send for this type, and caches it in p.closure and p.block.
func (p *plan) define() {
	if p.block != nil {
		return
	}
	index := map[*plan]int{p: 0}
	p.closure = []*plan{p}
	for i := 0; i < len(p.closure); i++ {
		p.closure[i].each(func(l *link) {
			if _, ok := index[l.plan]; !ok && l.ref() == 0 {
				index[l.plan] = len(p.closure)
				p.closure = append(p.closure, l.plan)
			}
		})
	}
	p.block = describeTypes(p.closure, func(q *plan) int { return firstComposite + 2*index[q] })
}

// The method each calls f for the types of p's fields, or of its keys and elements.
func (p *plan) each(f func(l *link)) {
	switch p.op {
	case opStruct:
		for i := range p.fields {
			f(&p.fields[i].link)
		}
	case opMap:
		f(&p.key)
		f(&p.elem)
	default:
		f(&p.elem)
	}
}

// describeTypes encodes one definition that covers all the given types. The callback numbers the composite types.
func describeTypes(plans []*plan, number func(*plan) int) []byte {
	b := appendUint(nil, uint64(len(plans)))
	ref := func(l *link) {
		r := l.ref()
		if r == 0 {
			r = number(l.plan)
		}
		b = appendUint(b, uint64(r))
	}
	for _, p := range plans {
		switch p.op {
		case opStruct:
			b = append(b, compStruct)
			b = appendUint(b, uint64(len(p.fields)))
			for i := range p.fields {
				ref(&p.fields[i].link)
				b = appendString(b, p.fields[i].name)
			}
		case opSlice:
			b = append(b, compSlice)
			ref(&p.elem)
		case opArray:
			b = append(b, compArray)
			b = appendUint(b, uint64(p.length))
			ref(&p.elem)
		case opMap:
			b = append(b, compMap)
			ref(&p.key)
			ref(&p.elem)
		}
	}
	return b
}

// An info caches the data for encoding and decoding one Go type. T and *T have separate infos. Each group of fields
// with a sync.Once is computed on first use.
type info struct {
	typ     reflect.Type
	word    unsafe.Pointer // the value of eface.word in an interface that holds this type
	boxed   bool           // true if eface.data points to the value; false if it may be the value itself
	pointer bool           // typ is a pointer type

	encOnce sync.Once
	enc     link
	encErr  error

	decOnce sync.Once
	dec     decLink // decodes from a sender whose type has the same definition
	decErr  error

	warnOnce  sync.Once
	mayWarn   bool    // whether typ points to a value that warnUsed must check
	valueSize uintptr // the size of that value in bytes
}

// eface is the memory layout of an interface value without methods.
type eface struct {
	word unsafe.Pointer // identifies the dynamic type
	data unsafe.Pointer // points to the value, or is the value itself if that is a single pointer
}

func unpack(x *interface{}) *eface { return (*eface)(unsafe.Pointer(x)) }

// types is the global cache of infos and plans. The map types.infos is keyed by eface.word. It is copied on write, so
// reading it needs no lock. The mutex guards types.plans, and writes to types.infos.
var types struct {
	sync.Mutex
	infos atomic.Value // map[unsafe.Pointer]*info
	plans map[reflect.Type]*plan
}

func infoOf(x interface{}) *info { // returns the info for the dynamic type of x
	word := unpack(&x).word
	m, _ := types.infos.Load().(map[unsafe.Pointer]*info)
	if in := m[word]; in != nil {
		return in
	}
	return addInfos([]interface{}{x})[0]
}

// addInfos returns the info for the type of each value. It adds missing infos to the cache.
func addInfos(values []interface{}) []*info {
	types.Lock()
	defer types.Unlock()
	old, _ := types.infos.Load().(map[unsafe.Pointer]*info)
	m := make(map[unsafe.Pointer]*info, len(old)+len(values))
	for k, v := range old {
		m[k] = v
	}
	all := make([]*info, len(values))
	for i, x := range values {
		word := unpack(&x).word
		if m[word] == nil {
			m[word] = newInfo(x)
		}
		all[i] = m[word]
	}
	types.infos.Store(m)
	return all
}

func newInfo(x interface{}) *info {
	word, t := unpack(&x).word, reflect.TypeOf(x)
	in := &info{typ: t, word: word, pointer: t.Kind() == reflect.Ptr}
	switch t.Kind() {
	case reflect.Ptr, reflect.Map, reflect.Chan, reflect.Func, reflect.UnsafePointer:
	case reflect.Struct, reflect.Array:
		// An interface holds a struct or array directly only if the value consists of a single pointer. So a value of
		// any other size is certainly stored behind a pointer.
		in.boxed = t.Size() != unsafe.Sizeof(word)
	default:
		in.boxed = true
	}
	return in
}

func (in *info) encoding() (*link, error) { // returns the link for this type, created on first use
	in.encOnce.Do(func() {
		types.Lock()
		defer types.Unlock()
		if types.plans == nil {
			types.plans = make(map[reflect.Type]*plan)
		}
		b := planner{plans: types.plans}
		in.enc, in.encErr = b.link(in.typ)
		if in.encErr != nil {
			for _, t := range b.made {
				delete(types.plans, t)
			}
		} else if in.enc.ref() == 0 {
			in.enc.plan.define()
		}
	})
	return &in.enc, in.encErr
}

func at(p unsafe.Pointer, off uintptr) unsafe.Pointer { return unsafe.Pointer(uintptr(p) + off) }

package labgob

import (
	"bytes"
	"encoding"
	"errors"
	"math"
	"reflect"
	"strconv"
	"sync"
	"unsafe"
)

// maxDepth limits how deeply values can nest, so that a damaged message cannot cause endless recursion. Each level
// takes up to 800 bytes of stack.
const maxDepth = 4000

// maxStart limits the memory in bytes that is allocated for a slice before its elements are read.
const maxStart = 64 << 10

// decoder holds the types that a stream has defined so far, and the unread rest of the current message.
type decoder struct {
	input
	depth  int                   // the nesting depth of the current value
	blocks []block               // the stream's definitions of composite types so far
	ntypes int                   // the number of types in all blocks
	conc   []received            // the stream's concrete types for interface values
	links  map[linkKey]decResult // caches the programs for Go types that differ from the sender's
}

// A block is one definition in a stream. It defines one or more composite types: structs, slices, arrays or maps.
type block struct {
	first, n int         // the block defines n of the stream's composite types, starting at index `first`
	bytes    []byte      // the encoded definition
	same     *info       // the last local type found to have an identical definition, or nil
	types    []*wireType // the parsed definition, or nil until it is needed
	owned    bool        // whether the field bytes stays valid after the current message is gone
}

// The type received describes a concrete type that the stream defined for use in interface values.
type received struct {
	name string
	ref  int      // the type's number in the stream
	info *info    // the local type that is registered under this name, or nil
	link *decLink // nil until the first value of this type is decoded
}

type linkKey struct { // pairs a local type with one of the sender's types
	info *info
	ref  int
}

type decResult struct {
	link decLink
	err  error
}

var decoders = sync.Pool{New: func() interface{} { return new(decoder) }}

// reset clears the decoder, so that it can be reused for another stream.
func (d *decoder) reset() {
	for i := range d.blocks {
		d.blocks[i] = block{}
	}
	d.blocks, d.ntypes, d.conc, d.links = d.blocks[:0], 0, d.conc[:0], nil
	d.input = input{}
}

// keep copies the type definitions out of the current message's buffer, because later messages still need them.
func (d *decoder) keep() {
	for i := range d.blocks {
		if b := &d.blocks[i]; !b.owned {
			if b.same != nil {
				b.bytes = b.same.enc.plan.block
			} else {
				b.bytes = append([]byte(nil), b.bytes...)
			}
			b.owned = true
		}
	}
	d.b, d.pos = nil, 0
}

// message decodes one message into the variable that v points to, or discards the value if v is nil. The argument
// `body` is the message without its length prefix.
func (d *decoder) message(body []byte, v interface{}) error {
	d.input = input{b: body}
	d.depth = 0
	head := d.uint() // the value's type times 2, plus 1 if type definitions precede the value
	if head&1 != 0 {
		n := d.count()
		rest := d.b
		d.b = d.b[:d.pos+n]
		for d.left() > 0 {
			d.definition()
		}
		if d.err != nil {
			return d.err
		}
		d.b = rest
	}
	if d.err != nil {
		return d.err
	}
	ref, err := d.checkRef(head >> 1)
	if err != nil {
		return err
	}
	if v == nil {
		d.skip(d.wire(ref))
		return d.err
	}
	in := infoOf(v)
	in.warnNames()
	l, err := d.link(ref, in)
	if err != nil {
		return err
	}
	in.warnUsed(v)
	q := unpack(&v).data
	if l.ptrs > 1 {
		q = reach(q, l.ptrs-1, l.typ.Elem())
	}
	d.value(l.op, l.prog, q)
	return d.err
}

// checkRef returns an error if the stream has not defined the type with this number.
func (d *decoder) checkRef(r uint64) (int, error) {
	if (r < firstComposite && basicWire[r] != nil) || (r >= firstComposite && r-firstComposite < uint64(d.ntypes)) {
		return int(r), nil
	}
	return 0, errors.New("labgob: damaged message: type " + strconv.FormatUint(r, 10) + " is not defined; were " +
		"earlier messages of its stream left out?")
}

func (d *decoder) definition() { // reads one type definition, and adds it to the state of the stream
	switch what := d.uint(); what {
	case defTypes:
		b := d.bytes()
		in := input{b: b}
		n := in.count()
		if d.err != nil || in.err != nil || n == 0 {
			d.fail(errShort)
			return
		}
		d.blocks = append(d.blocks, block{first: d.ntypes, n: n, bytes: b})
		d.ntypes += n
	case defConcrete:
		name := d.bytes()
		ref, err := d.checkRef(d.uint())
		if err != nil {
			d.fail(err)
			return
		}
		r := received{ref: ref}
		if c := concreteNamed(name); c != nil {
			r.name, r.info = c.name, c.info
		} else {
			r.name = string(name)
		}
		d.conc = append(d.conc, r)
	default:
		d.fail(errors.New("labgob: damaged message: unknown kind of definition " + strconv.FormatUint(what, 10)))
	}
}

func (d *decoder) blockOf(ref int) *block { // returns the block that defines the type with this number
	i := len(d.blocks) - 1
	for d.blocks[i].first > ref-firstComposite {
		i--
	}
	return &d.blocks[i]
}

// wire returns the sender's type with this number, or nil if its definition is damaged.
func (d *decoder) wire(ref int) *wireType {
	if ref < firstComposite {
		return basicWire[ref]
	}
	b := d.blockOf(ref)
	if b.types == nil {
		types, err := parseTypes(b.bytes, func(i int) *wireType {
			if i >= b.first {
				return nil
			}
			return d.wire(firstComposite + i)
		})
		if err == nil && len(types) != b.n {
			err = errShort
		}
		if err != nil {
			d.fail(err)
			return nil
		}
		b.types = types
	}
	return b.types[ref-firstComposite-b.first]
}

// link returns the decLink that decodes the sender's type with the number ref into the local type in.typ.
func (d *decoder) link(ref int, in *info) (*decLink, error) {
	if enc, err := in.encoding(); err == nil { // fast path: identical definitions need no parsing or compiling
		if ref < firstComposite {
			if enc.ref() == ref {
				return in.decoding()
			}
		} else if b := d.blockOf(ref); b.first == ref-firstComposite && enc.ref() == 0 {
			if b.same == in {
				return in.decoding()
			}
			if bytes.Equal(b.bytes, enc.plan.block) {
				b.same = in
				return in.decoding()
			}
		}
	}
	key := linkKey{in, ref}
	r, ok := d.links[key]
	if !ok {
		w := d.wire(ref)
		if w == nil {
			return nil, d.err
		}
		r.link, r.err = compile(in.typ, w)
		if d.links == nil {
			d.links = make(map[linkKey]decResult)
		}
		d.links[key] = r
	}
	if r.err != nil {
		return nil, r.err
	}
	return &r.link, nil
}

// reach dereferences the variable at q, which has type t, ptrs times. It allocates a value for each nil pointer.
func reach(q unsafe.Pointer, ptrs int, t reflect.Type) unsafe.Pointer {
	for ; ptrs > 0; ptrs-- {
		t = t.Elem()
		p := (*unsafe.Pointer)(q)
		if *p == nil {
			*p = reflect.New(t).UnsafePointer()
		}
		q = *p
	}
	return q
}

func (d *decoder) variable(l *decLink, q unsafe.Pointer) { // decodes into the variable at q, allocating its pointers
	if l.ptrs > 0 {
		q = reach(q, l.ptrs, l.typ)
	}
	d.value(l.op, l.prog, q)
}

func outOfRange(what string) error {
	return errors.New("labgob: value out of range: the received number does not fit in " + what)
}

func (d *decoder) bounded(min, max int64, what string) int64 { // reads an integer, which must be in [min, max]
	v := d.int()
	if v < min || v > max {
		d.fail(outOfRange(what))
		return 0
	}
	return v
}

func (d *decoder) ubounded(max uint64, what string) uint64 {
	v := d.uint()
	if v > max {
		d.fail(outOfRange(what))
		return 0
	}
	return v
}

func (d *decoder) float32() float32 {
	v := unreverse(d.uint())
	if a := math.Abs(v); a > math.MaxFloat32 && a <= math.MaxFloat64 {
		d.fail(outOfRange("float32"))
		return 0
	}
	return float32(v)
}

// value decodes a value into the memory at q. After an error, the content of that memory is
// undefined, as in gob.
func (d *decoder) value(o op, p *program, q unsafe.Pointer) {
	switch o {
	case opBool:
		*(*bool)(q) = d.uint() != 0
	case opInt:
		*(*int)(q) = int(d.bounded(minInt, maxInt, "int"))
	case opInt8:
		*(*int8)(q) = int8(d.bounded(math.MinInt8, math.MaxInt8, "int8"))
	case opInt16:
		*(*int16)(q) = int16(d.bounded(math.MinInt16, math.MaxInt16, "int16"))
	case opInt32:
		*(*int32)(q) = int32(d.bounded(math.MinInt32, math.MaxInt32, "int32"))
	case opInt64:
		*(*int64)(q) = d.int()
	case opUint:
		*(*uint)(q) = uint(d.ubounded(maxUint, "uint"))
	case opUint8:
		*(*uint8)(q) = uint8(d.ubounded(math.MaxUint8, "uint8"))
	case opUint16:
		*(*uint16)(q) = uint16(d.ubounded(math.MaxUint16, "uint16"))
	case opUint32:
		*(*uint32)(q) = uint32(d.ubounded(math.MaxUint32, "uint32"))
	case opUint64:
		*(*uint64)(q) = d.uint()
	case opUintptr:
		*(*uintptr)(q) = uintptr(d.ubounded(uint64(^uintptr(0)), "uintptr"))
	case opFloat32:
		*(*float32)(q) = d.float32()
	case opFloat64:
		*(*float64)(q) = unreverse(d.uint())
	case opComplex64:
		re := d.float32()
		*(*complex64)(q) = complex(re, d.float32())
	case opComplex128:
		re := unreverse(d.uint())
		*(*complex128)(q) = complex(re, unreverse(d.uint()))
	case opString:
		*(*string)(q) = string(d.bytes())
	case opBytes:
		d.byteSlice((*[]byte)(q))
	case opExternal:
		d.external(p, q)
	case opEmpty:
		*(*interface{})(q) = d.iface(p.typ)
	case opMethods:
		v := reflect.NewAt(p.typ, q).Elem()
		if x := d.iface(p.typ); x == nil {
			v.Set(reflect.Zero(p.typ))
		} else {
			v.Set(reflect.ValueOf(x))
		}
	default:
		if d.deeper() {
			switch o {
			case opStruct:
				d.structure(p, q)
			case opSlice:
				d.slice(p, (*sliceHeader)(q))
			case opArray:
				if n := d.count(); n != p.length {
					d.fail(errors.New("labgob: an array of " + strconv.Itoa(n) +
						" elements was received for one of " + strconv.Itoa(p.length)))
				}
				d.elements(p, q, p.length)
			case opMap:
				d.mapping(p, q)
			}
			d.depth--
		}
	}
}

const (
	maxUint = uint64(^uint(0))
	maxInt  = int64(maxUint >> 1)
	minInt  = -maxInt - 1
)

func (d *decoder) deeper() bool { // increments d.depth, or fails at maxDepth
	if d.depth >= maxDepth {
		d.fail(errors.New("labgob: values nest deeper than " + strconv.Itoa(maxDepth) + " levels"))
		return false
	}
	d.depth++
	return true
}

// byteSlice decodes a []byte into s. Like gob, it reuses the slice's memory if that is large enough.
func (d *decoder) byteSlice(s *[]byte) {
	b := d.bytes()
	if cap(*s) < len(b) {
		*s = make([]byte, len(b))
	} else {
		*s = (*s)[:len(b)]
	}
	copy(*s, b)
}

func (d *decoder) structure(p *program, base unsafe.Pointer) { // decodes a struct into the memory at base
	if len(p.fields) <= maskFields {
		mask := d.mask(len(p.fields))
		for i := 0; mask != 0; i++ {
			if mask&1 != 0 {
				d.field(&p.fields[i], p, base)
			}
			mask >>= 1
		}
		return
	}
	for i := -1; ; { // in a large struct, each field starts with the increase of the field index; 0 is the end
		step := d.uint()
		if step == 0 {
			return
		}
		if step > uint64(len(p.fields)-1-i) {
			d.fail(errNoField)
			return
		}
		i += int(step)
		d.field(&p.fields[i], p, base)
	}
}

// mask reads the first byte of a struct with n fields. Bit i is set if field i is present.
func (d *decoder) mask(n int) byte {
	if d.left() == 0 {
		d.fail(errShort)
		return 0
	}
	m := d.b[d.pos]
	d.pos++
	if int(m)>>uint(n) != 0 {
		d.fail(errNoField)
		return 0
	}
	return m
}

var errNoField = errors.New("labgob: damaged message: it holds a field that its struct's definition does not have")

func (d *decoder) field(f *decField, p *program, base unsafe.Pointer) {
	if f.op == opSkip {
		d.skip(f.prog.skip)
		return
	}
	q := at(base, f.off)
	if f.path != nil {
		if q = promoted(reflect.NewAt(p.typ, base).Elem(), f.path); q == nil {
			d.fail(errors.New("labgob: field " + f.name + " lies behind a nil embedded pointer in " + p.typ.String()))
			return
		}
	}
	if f.ptrs > 0 {
		q = reach(q, f.ptrs, f.typ)
	}
	d.value(f.op, f.prog, q)
}

// promoted returns the address of a field of an embedded struct. path lists the field indexes that lead there from v.
// The result is nil if an embedded pointer on the way is nil.
func promoted(v reflect.Value, path []int) unsafe.Pointer {
	for _, i := range path {
		if v.Kind() == reflect.Ptr {
			if v.IsNil() {
				return nil
			}
			v = v.Elem()
		}
		v = v.Field(i)
	}
	return v.Addr().UnsafePointer()
}

// slice decodes a slice into s. Like gob, it reuses the slice's memory if that is large enough. The elements then keep
// their old values in fields that the message omits.
func (d *decoder) slice(p *program, s *sliceHeader) {
	n := d.count()
	if n <= s.cap {
		s.len = n
		d.elements(p, s.data, n)
		return
	}
	start := n // the initial length; limited below, because a damaged message may announce a huge n
	if p.elemSize > 0 && uintptr(n) > maxStart/p.elemSize {
		start = int(maxStart/p.elemSize) + 1
	}
	if start > n {
		start = n
	}
	v := reflect.MakeSlice(p.typ, start, start)
	for done := 0; ; {
		s.data, s.len, s.cap = v.UnsafePointer(), v.Len(), v.Cap()
		d.elements(p, at(s.data, uintptr(done)*p.elemSize), s.len-done)
		if s.len == n || d.err != nil {
			return
		}
		done = s.len
		more := 2 * done
		if more > n {
			more = n
		}
		w := reflect.MakeSlice(p.typ, more, more)
		reflect.Copy(w, v)
		v = w
	}
}

func (d *decoder) elements(p *program, base unsafe.Pointer, n int) {
	for i := 0; i < n && d.err == nil; i++ {
		d.variable(&p.elem, at(base, uintptr(i)*p.elemSize))
	}
}

// mapping decodes a map into the variable at q. Like gob, it keeps the entries that the map already contains.
func (d *decoder) mapping(p *program, q unsafe.Pointer) {
	n := d.count()
	m := reflect.NewAt(p.typ, q).Elem()
	if m.IsNil() {
		size := n / 2
		if size > 1024 {
			size = 1024
		}
		m.Set(reflect.MakeMapWithSize(p.typ, size))
	}
	key, elem := reflect.New(p.typ.Key()), reflect.New(p.typ.Elem())
	k, v := key.Elem(), elem.Elem()
	for i := 0; i < n; i++ {
		d.variable(&p.key, key.UnsafePointer())
		d.variable(&p.elem, elem.UnsafePointer())
		if d.err == nil && !k.Comparable() {
			d.fail(errors.New("labgob: a received key of " + p.typ.String() + " cannot be a key: it holds a " +
				"slice, map or func"))
		}
		if d.err != nil {
			return
		}
		m.SetMapIndex(k, v)
		k.SetZero()
		v.SetZero()
	}
}

// iface decodes the value in an interface of type t.
func (d *decoder) iface(t reflect.Type) interface{} {
	tag := d.uint()
	empty := t.NumMethod() == 0
	switch {
	case tag == 0:
		return nil
	case tag == tagInt && empty:
		return int(d.bounded(minInt, maxInt, "int"))
	case tag == tagString && empty:
		return string(d.bytes())
	}
	var in *info
	var l *decLink
	var err error
	if tag <= uint64(len(basicTypes)) {
		in = infoOf(basicTypes[tag-1])
		l, err = in.decoding()
	} else {
		var r *received
		if r, err = d.received(tag); err == nil {
			if in = r.info; in == nil {
				err = errors.New("labgob: name not registered for interface: " + strconv.Quote(r.name) +
					"; call labgob.Register before it is received or read back")
			} else if l = r.link; l == nil {
				if l, err = d.link(r.ref, in); err == nil {
					r.link = l
				}
			}
		}
	}
	if err == nil && !empty && !in.typ.AssignableTo(t) {
		err = errors.New("labgob: " + in.typ.String() + " is not assignable to type " + t.String())
	}
	if err != nil {
		d.fail(err)
		return nil
	}
	if !d.deeper() {
		return nil
	}
	v := reflect.New(in.typ)
	d.variable(l, v.UnsafePointer())
	d.depth--
	if d.err != nil {
		return nil
	}
	if !in.boxed {
		return v.Elem().Interface()
	}
	// Nothing else refers to v, so the interface can point to it directly. That avoids a copy.
	var x interface{}
	*unpack(&x) = eface{in.word, v.UnsafePointer()}
	return x
}

func (d *decoder) received(tag uint64) (*received, error) { // looks up the concrete type of an interface value
	if tag < firstConcrete || tag-firstConcrete >= uint64(len(d.conc)) {
		return nil, errors.New("labgob: damaged message: concrete type " + strconv.FormatUint(tag, 10) +
			" is not defined")
	}
	return &d.conc[tag-firstConcrete], nil
}

func (d *decoder) external(p *program, q unsafe.Pointer) { // calls the value's GobDecode or UnmarshalBinary
	b := d.bytes()
	if d.err != nil {
		return
	}
	v := reflect.NewAt(p.typ, q)
	if !p.pointer {
		v = v.Elem()
	}
	var err error
	if p.ext == refGob {
		err = v.Interface().(GobDecoder).GobDecode(b)
	} else {
		err = v.Interface().(encoding.BinaryUnmarshaler).UnmarshalBinary(b)
	}
	if err != nil {
		d.fail(err)
	}
}

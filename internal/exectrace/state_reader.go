package exectrace

// This file reads the whole state of a service from its server's memory. It interprets the type descriptors that the Go
// compiler stores in the module. As in memory.go, `t` is the address of a type descriptor, and `at` is the address of a
// value.
//
// Most readings find no change. So each function gets the value from the previous reading, and returns that very value
// if it is still right. Such a reading allocates nothing.

import (
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/lab/courseyear"
)

// Byte offsets and flags from Go's package internal/abi. There are more in memory.go.
const (
	pointerBytes  = 8  // in any type: the size of the prefix that can hold pointers
	arrayLength   = 64 // in an array type: the length
	embeddedField = 8  // flag in the first byte of a field's name
)

const (
	// maxStateWork limits the work for one reading of a server's state. Visiting a value costs about 1.
	maxStateWork = 20_000
	// maxParts is the size above which a map or slice is Unread, unless its keys or elements are strings. A larger one
	// usually grows with the log, such as a table of results by index, and would make each reading slower than the last.
	maxParts = 64
)

var raftPackage = regexp.MustCompile(`(^|/)(` + strings.Join(courseyear.Folders("raft"), "|") + `|coreraft|guest)$`)

// A goType is a parsed type descriptor.
type goType struct {
	kind         reflect.Kind
	size, length uint64
	key, elem    uint64    // addresses of type descriptors
	fields       []goField // empty for the structs of Raft and of libraries
	hasMethods   bool      // for an interface
	layout       mapLayout // for a map
}

type goField struct {
	step      Step
	t, offset uint64
}

// A stateReader reads the state of one server.
type stateReader struct {
	memory
	types   map[uint64]*goType
	targets [][2]uint64 // the types and addresses of the pointers that lead to the current value, to detect cycles
	work    int
	copied  int // the number of bytes in new texts
}

func (r *stateReader) typeAt(t uint64) *goType {
	if known := r.types[t]; known != nil {
		return known
	}

	g := &goType{kind: r.kind(t), size: r.word(t)}
	r.types[t] = g
	switch g.kind {
	case reflect.Pointer, reflect.Slice:
		g.elem = r.elem(t)
	case reflect.Array:
		g.elem, g.length = r.elem(t), r.word(t+arrayLength)
	case reflect.Interface:
		g.hasMethods = r.word(t+typeList+wordSize) > 0
	case reflect.Map:
		g.key, g.elem = r.elem(t), r.word(t+typeList)
		g.layout = r.mapLayout(t)
	case reflect.Struct:
		g.fields = r.fieldsOf(t)
	}
	return g
}

func (r *stateReader) fieldsOf(t uint64) (fields []goField) {
	pkg := r.name(r.word(t + typeElem))
	if isLibrary(pkg) || raftPackage.MatchString(pkg) {
		return nil
	}

	for i := range min(r.word(t+typeList+wordSize), maxCells) {
		field := r.word(t+typeList) + fieldSize*i
		step := Step{Field, r.name(r.word(field))}
		// Like an embedded struct, the private field of a type such as atomic.Int32 is not named in the student's code.
		if r.integer(r.word(field), 1)&embeddedField != 0 || pkg == "sync/atomic" {
			step.Kind = Embedded
		}
		fields = append(fields, goField{step, r.word(field + wordSize), r.word(field + 2*wordSize)})
	}
	return fields
}

// read returns the value at an address, or nil for a nil pointer. `old` is the result of the previous reading, or nil.
func (r *stateReader) read(t, at uint64, old *Value, depth int) *Value {
	r.work++
	if r.work > maxStateWork || depth > 2*maxDepth || at == 0 || t == 0 {
		return nil
	}

	g := r.typeAt(t)
	switch k := g.kind; {
	case k == reflect.Bool:
		return scalar(old, Bool, r.integer(at, 1))
	case reflect.Int <= k && k <= reflect.Uint64:
		return scalar(old, Number, r.integer(at, g.size))
	case k == reflect.String, k == reflect.Slice && r.typeAt(g.elem).kind == reflect.Uint8:
		return r.readText(at, old)
	case k == reflect.Pointer:
		return r.readTarget(g.elem, r.word(at), old, depth)
	case k == reflect.Interface:
		return r.readInterface(g, at, old, depth)
	case k == reflect.Struct:
		b := builder{old: old}
		for _, f := range g.fields {
			b.add(f.step, r.read(f.t, at+f.offset, b.previous(f.step), depth+1))
		}
		return b.finish(Struct)
	case k == reflect.Array:
		return r.readList(g.elem, at, g.length, old, depth)
	case k == reflect.Slice:
		return r.readList(g.elem, r.word(at), r.word(at+wordSize), old, depth)
	case k == reflect.Map:
		return r.readMap(g, r.word(at), old, depth)
	case k == reflect.Chan, k == reflect.Func:
		return scalar(old, Unread, 0)
	}
	return nil
}

func scalar(old *Value, kind ValueKind, n int64) *Value {
	if old != nil && old.Kind == kind && old.Number == n {
		return old
	}
	return &Value{Kind: kind, Number: n}
}

func (r *stateReader) readText(at uint64, old *Value) *Value {
	text := r.readBytes(r.word(at), r.word(at+wordSize))
	r.work += len(text) >> 7
	if old != nil && old.Kind == Text && old.Text == string(text) {
		return old
	}
	r.copied += len(text)
	return &Value{Kind: Text, Text: string(text)}
}

// readTarget reads the value that a pointer refers to, unless the pointer closes a cycle.
func (r *stateReader) readTarget(t, at uint64, old *Value, depth int) *Value {
	if slices.Contains(r.targets, [2]uint64{t, at}) {
		return nil
	}
	r.targets = append(r.targets, [2]uint64{t, at})
	v := r.read(t, at, old, depth+1)
	r.targets = r.targets[:len(r.targets)-1]
	return v
}

func (r *stateReader) readInterface(g *goType, at uint64, old *Value, depth int) *Value {
	// The first word is the dynamic type or, if the interface has methods, an itab that points to the type.
	t := r.word(at)
	if t != 0 && g.hasMethods {
		t = r.word(t + wordSize)
	}

	switch dynamic := r.typeAt(t); {
	case dynamic.kind == reflect.Pointer:
		return r.readTarget(dynamic.elem, r.word(at+wordSize), old, depth)
	case t == 0:
	case dynamic.size == wordSize && r.word(t+pointerBytes) == wordSize:
		// A value that consists of one pointer is stored in the interface itself.
		return r.read(t, at+wordSize, old, depth+1)
	default:
		return r.readTarget(t, r.word(at+wordSize), old, depth)
	}
	return nil
}

// readList reads the n elements of a slice or array.
func (r *stateReader) readList(t, at, n uint64, old *Value, depth int) *Value {
	elem := r.typeAt(t)
	if n > maxParts && elem.kind != reflect.String {
		return scalar(old, Unread, maxParts+1)
	}

	b := builder{old: old}
	for i := uint64(0); i < n && r.work <= maxStateWork; i++ {
		step := Step{Index, strconv.FormatUint(i, 10)}
		b.add(step, r.read(t, at+i*elem.size, b.previous(step), depth+1))
	}
	return b.finish(List)
}

// readMap reads all entries of a map.
func (r *stateReader) readMap(g *goType, at uint64, old *Value, depth int) *Value {
	if r.word(at) > maxParts && r.typeAt(g.key).kind != reflect.String {
		return scalar(old, Unread, maxParts+1)
	}

	b := builder{old: old, address: at}
	for group := range r.groups(g.layout, at) {
		r.work++
		if r.work > maxStateWork {
			break
		}
		for key, elem := range r.slots(g.layout, group) {
			step := r.readKey(g.key, key, b.nextStep(), depth)
			b.add(step, r.read(g.elem, elem, b.previous(step), depth+1))
		}
	}
	return b.finish(Map)
}

// readKey returns the step for a map's key. It returns `likely` if that is the right step, to save an allocation.
func (r *stateReader) readKey(t, at uint64, likely Step, depth int) Step {
	g := r.typeAt(t)
	var buffer [20]byte
	kind, name := Key, buffer[:0]
	switch {
	case g.kind == reflect.String:
		name = r.readBytes(r.word(at), r.word(at+wordSize))
		r.work += len(name) >> 7
	case reflect.Int <= g.kind && g.kind <= reflect.Uint64:
		kind, name = Index, strconv.AppendInt(name, r.integer(at, g.size), 10)
	default:
		var parts []string
		r.read(t, at, nil, depth+1).EachScalar(func(v *Value) { parts = append(parts, v.String()) })
		return Step{Index, "{" + strings.Join(parts, " ") + "}"}
	}

	if likely.Kind == kind && likely.Name == string(name) {
		return likely
	}
	return Step{kind, string(name)}
}

// A builder collects the parts of a struct, list or map. It copies nothing as long as they equal the old parts.
type builder struct {
	old     *Value
	address uint64 // of a map
	same    int    // the number of leading parts that equal those of old
	parts   []Part // all parts so far; nil until one differs
	// byStep indexes the old parts. It is needed once the entries of a map appear in another order.
	byStep map[Step]*Value
}

// nextStep returns the step of the old part at the position of the next new part.
func (b *builder) nextStep() Step {
	if i := max(b.same, len(b.parts)); b.old != nil && i < len(b.old.Parts) {
		return b.old.Parts[i].Step
	}
	return Step{}
}

// previous returns the old value of the part with the given step, or nil.
func (b *builder) previous(step Step) *Value {
	switch {
	case b.old == nil:
		return nil
	case b.nextStep() == step:
		return b.old.Parts[max(b.same, len(b.parts))].Value
	case b.byStep == nil:
		b.byStep = b.old.byStep()
	}
	return b.byStep[step]
}

func (b *builder) add(step Step, v *Value) {
	part := Part{step, v}
	if b.parts == nil && b.old != nil {
		if b.same < len(b.old.Parts) && b.old.Parts[b.same] == part {
			b.same++
			return
		}
		b.parts = append(make([]Part, 0, len(b.old.Parts)+1), b.old.Parts[:b.same]...)
	}
	b.parts = append(b.parts, part)
}

func (b *builder) finish(kind ValueKind) *Value {
	if b.parts != nil || b.old == nil {
		return &Value{Kind: kind, Parts: b.parts, Address: b.address}
	}
	if b.old.Kind == kind && b.same == len(b.old.Parts) && b.old.Address == b.address {
		return b.old
	}
	return &Value{Kind: kind, Parts: b.old.Parts[:b.same], Address: b.address}
}

// Package payload decodes the messages and the saved state of a student's server, without knowing what they mean.
//
// The data is in the format of labs/kit/labgob, whose package comment specifies it. A stream in that format is a
// sequence of messages with one value each. It defines the structure and the field names of its types, but mostly
// lacks the names of the types. The student's Go types exist only inside the WebAssembly module, so these names come
// from the description that labgob.Describe returns.
//
// [Parse] parses such a description, and [Types.Values] decodes a stream into trees of [Value] for display. [Scan] is
// a faster alternative that extracts only numbers, byte strings and log entries. [ReplaceField] changes one field of a
// message.
//
// The package shares no code with labgob, so the tests of each also check the other.
package payload

import (
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/bits"
	"strconv"
	"strings"
	"time"
)

// Value is a decoded value, prepared for display.
type Value struct {
	// Kind is bool, int, uint, float, complex, string, bytes, struct, slice, array, map, gob,
	// binary, or interface for a nil interface.
	Kind string `json:"kind"`
	// Type is the name of the Go type, or empty if it is unknown.
	Type string `json:"type,omitempty"`
	// Text is the text of a scalar. Strings are quoted and shortened.
	Text string `json:"text,omitempty"`
	// Omitted is set for a field that was not sent because it is zero.
	Omitted bool    `json:"omitted,omitempty"`
	Fields  []Field `json:"fields,omitempty"`
	Elems   []Value `json:"elems,omitempty"`
	Entries []Entry `json:"entries,omitempty"`
}

// Field is a field of a struct.
type Field struct {
	Name  string `json:"name"`
	Value Value  `json:"value"`
}

// Entry is an entry of a map.
type Entry struct {
	Key   Value `json:"key"`
	Value Value `json:"value"`
}

// Types describes the Go types of a student's module. A nil *Types is valid: it decodes values with their field names,
// but without looking up type names.
type Types struct {
	types   []goType
	byName  map[string]int // index in types, by the name under which a type is sent in an interface
	byShape map[string]int // index in types, by the result of Types.shape; unknownType if several types have that shape
}

// A goType is one type in the JSON of labgob.Describe. Type, Key and Elem are indexes in Types.types.
type goType struct {
	Kind   string `json:"kind"`
	Name   string `json:"name"`
	Fields []struct {
		Name string `json:"name"`
		Type int    `json:"type"`
	} `json:"fields"`
	Key    int `json:"key"`
	Elem   int `json:"elem"`
	Length int `json:"length"`
}

// unknownType is used instead of an index in Types.types if no type matches, or more than one does.
const unknownType = -1

// Parse parses the JSON of labgob's Describe.
func Parse(description []byte) (*Types, error) {
	var d struct {
		Version  int `json:"version"`
		Concrete []struct {
			Name string `json:"name"`
			Type int    `json:"type"`
		} `json:"concrete"`
		Types []goType `json:"types"`
	}
	if err := json.Unmarshal(description, &d); err != nil {
		return nil, fmt.Errorf("description of types: %w", err)
	}
	if d.Version != 1 {
		return nil, fmt.Errorf("description of types has version %d; this program knows version 1", d.Version)
	}

	t := &Types{types: d.Types, byName: make(map[string]int), byShape: make(map[string]int)}
	for _, c := range d.Concrete {
		t.byName[c.Name] = c.Type
	}
	for i := range t.types {
		shape := t.shape(i, shapeDepth)
		if _, taken := t.byShape[shape]; taken {
			t.byShape[shape] = unknownType
		} else {
			t.byShape[shape] = i
		}
	}
	return t, nil
}

// These constants limit how many levels of nesting and how many struct fields the method `shape` describes. Without
// them, malicious data whose types contain each other many times would produce huge descriptions.
const (
	shapeDepth  = 2
	shapeFields = 100
)

// typeAt returns the type with index i, or an empty type if there is none.
func (t *Types) typeAt(i int) *goType {
	if t == nil || i < 0 || i >= len(t.types) {
		return &goType{Key: unknownType, Elem: unknownType}
	}
	return &t.types[i]
}

// shape describes the structure of t.types[i] down to the given depth, such as "struct{Term int;OK bool;}". Encoded
// data mostly lacks type names, so its types are recognized by comparing these descriptions.
func (t *Types) shape(i, depth int) string {
	d := t.typeAt(i)
	if depth == 0 {
		return d.Kind
	}

	switch d.Kind {
	case "struct":
		var b strings.Builder
		b.WriteString("struct{")
		for i, f := range d.Fields {
			if i == shapeFields {
				break
			}
			b.WriteString(f.Name + " " + t.shape(f.Type, depth-1) + ";")
		}
		return b.String() + "}"
	case "slice":
		return "[]" + t.shape(d.Elem, depth-1)
	case "array":
		return "[" + strconv.Itoa(d.Length) + "]" + t.shape(d.Elem, depth-1)
	case "map":
		return "map[" + t.shape(d.Key, depth-1) + "]" + t.shape(d.Elem, depth-1)
	}
	return d.Kind
}

// find returns the index of the Go type that has the same structure as w. It returns unknownType if there is no such
// type, or more than one. It caches the result in w.
func (t *Types) find(w *wireType) int {
	if t == nil || w.isBasic() {
		return unknownType
	}
	if !w.searched {
		w.searched = true
		w.goTypeIndex = unknownType
		if i, ok := t.byShape[w.shape(shapeDepth)]; ok {
			w.goTypeIndex = i
		}
	}
	return w.goTypeIndex
}

// A wireType is a type as labgob's encoded data describes it. It has a structure and field names, but no type name.
type wireType struct {
	kind        string
	fields      []wireField
	key, elem   *wireType
	length      int
	searched    bool // goTypeIndex is valid
	goTypeIndex int  // the cached result of Types.find
}

type wireField struct {
	name string
	typ  *wireType
}

// isBasic reports whether w is a basic type, such as int. Many Go types share each basic type, so it cannot be mapped
// back to a Go type.
func (w *wireType) isBasic() bool {
	return w.kind != "struct" && w.kind != "slice" && w.kind != "array" && w.kind != "map"
}

// shape describes the structure of w in the same format as Types.shape.
func (w *wireType) shape(depth int) string {
	if depth == 0 {
		return w.kind
	}

	switch w.kind {
	case "struct":
		var b strings.Builder
		b.WriteString("struct{")
		for i, f := range w.fields {
			if i == shapeFields {
				break
			}
			b.WriteString(f.name + " " + f.typ.shape(depth-1) + ";")
		}
		return b.String() + "}"
	case "slice":
		return "[]" + w.elem.shape(depth-1)
	case "array":
		return "[" + strconv.Itoa(w.length) + "]" + w.elem.shape(depth-1)
	case "map":
		return "map[" + w.key.shape(depth-1) + "]" + w.elem.shape(depth-1)
	}
	return w.kind
}

var basicKinds = [...]string{1: "bool", "int", "uint", "float", "complex", "string", "bytes", "interface", "gob",
	"binary"}

// basicWires contains labgob's predefined types, such as int. The index is the number that stands for the type in
// encoded data.
var basicWires = func() (ws [16]*wireType) {
	for i := 1; i < len(basicKinds); i++ {
		ws[i] = &wireType{kind: basicKinds[i]}
	}
	return ws
}()

// taggedTypeNames lists the built-in types that labgob can send in an interface value without defining them first.
// Such a value starts with a tag: 1 for int, 2 for int8, and so on.
var taggedTypeNames = strings.Fields("int int8 int16 int32 int64 uint uint8 uint16 uint32 uint64 " +
	"float32 float64 complex64 complex128 uintptr bool string " +
	"[]uint8 []int []int8 []int16 []int32 []int64 []uint []uint16 []uint32 []uint64 " +
	"[]float32 []float64 []complex64 []complex128 []uintptr []bool []string")

// taggedWire returns the wire type for a name in taggedTypeNames.
func taggedWire(name string) *wireType {
	if name == "[]uint8" {
		return &wireType{kind: "bytes"}
	}
	if strings.HasPrefix(name, "[]") {
		return &wireType{kind: "slice", elem: taggedWire(name[2:])}
	}
	if strings.HasPrefix(name, "uintptr") {
		return &wireType{kind: "uint"}
	}
	return &wireType{kind: strings.TrimRight(name, "0123456789")}
}

// These limits keep the decoded values of a huge or malicious stream from filling the memory.
const (
	maxValues = 100_000
	maxDepth  = 200
	maxText   = 200 // bytes of a string or []byte
)

// A reader decodes a stream. Its methods panic with a decodeError if the stream is malformed.
type reader struct {
	types    *Types
	b        []byte         // the unread bytes
	values   int            // the number of values so far, limited by maxValues
	wires    []*wireType    // the composite types that the stream defined so far
	concrete []concreteType // the types for interface values that the stream defined so far

	termField string // the name of the field that ScanTerms stores in Item.Term
}

// A concreteType is a named type that can be sent in an interface.
type concreteType struct {
	name string
	typ  *wireType
}

// A decodeError is the value with which a reader panics. It explains why the rest of the stream is unreadable.
type decodeError struct{ error }

func fail(format string, args ...any) { panic(decodeError{fmt.Errorf(format, args...)}) }

// Values returns the values in a stream of messages: one for the arguments or the reply of an
// RPC, and several for saved state. If there is an error, it also returns the values before it.
func (t *Types) Values(data []byte) (values []Value, err error) {
	r := &reader{types: t, b: data}
	defer func() {
		if d, ok := recover().(decodeError); ok {
			err = fmt.Errorf("value %d, %d bytes before the end: %w", len(values)+1, len(r.b), d.error)
		}
	}()
	for len(r.b) > 0 {
		values = append(values, r.readMessage())
	}
	return values, nil
}

func (r *reader) take(n uint64) []byte {
	if n > uint64(len(r.b)) {
		fail("expected %d bytes, but only %d remain", n, len(r.b))
	}
	b := r.b[:n]
	r.b = r.b[n:]
	return b
}

// uint reads an unsigned number. A number up to 247 takes one byte. A larger one is a byte 247+n, followed by n bytes
// in little-endian order.
func (r *reader) uint() uint64 {
	c := r.take(1)[0]
	if c <= 247 {
		return uint64(c)
	}
	var b [8]byte
	copy(b[:], r.take(uint64(c-247)))
	return binary.LittleEndian.Uint64(b[:])
}

// int reads a zigzag-encoded signed number.
func (r *reader) int() int64 {
	u := r.uint()
	return int64(u>>1) ^ -int64(u&1)
}

func (r *reader) float() float64 { return math.Float64frombits(bits.ReverseBytes64(r.uint())) }

func (r *reader) bytes() []byte { return r.take(r.uint()) }

// count reads the number of elements that follow. Each takes at least one byte.
func (r *reader) count() int {
	n := r.uint()
	if n > uint64(len(r.b)) {
		fail("expected %d elements, but only %d bytes remain", n, len(r.b))
	}
	return int(n)
}

func (r *reader) readMessage() Value {
	w, rest := r.readHead()
	v := r.readValue(w, r.types.find(w), 0)
	r.b = rest
	return v
}

// readHead reads the length, the type and the type definitions of a message, and leaves the message's value in r.b. It
// returns the value's type, and the stream after the message.
func (r *reader) readHead() (w *wireType, rest []byte) {
	body := r.bytes()
	rest = r.b
	r.b = body

	head := r.uint()
	if head&1 != 0 { // type definitions follow
		defs := r.bytes()
		value := r.b
		r.define(defs)
		r.b = value
	}
	return r.typeByNumber(head / 2), rest
}

// typeByNumber returns the type with the number n. Numbers below 16 are predefined, and 16+i is the i-th composite
// type of the stream.
func (r *reader) typeByNumber(n uint64) *wireType {
	if n < 16 && basicWires[n] != nil {
		return basicWires[n]
	}
	if n < 16 || n-16 >= uint64(len(r.wires)) {
		fail("type %d is not defined", n)
	}
	return r.wires[n-16]
}

// readDefinition reads one type definition, and adds its types to the reader.
func (r *reader) readDefinition() {
	switch what := r.uint(); what {
	case 0: // a block of composite types, which may refer to each other
		rest := r.uint()
		block := &reader{b: r.take(rest)}
		n := block.count()
		first := len(r.wires)
		for i := 0; i < n; i++ {
			r.wires = append(r.wires, new(wireType))
		}

		// ref reads a reference to a type. 16+2i is the i-th type of this block, and 17+2i is the i-th type of the
		// whole stream.
		ref := func() *wireType {
			switch k := block.uint(); {
			case k < 16:
				return r.typeByNumber(k)
			case k%2 == 0:
				return r.typeByNumber(k/2 - 8 + 16 + uint64(first))
			default:
				return r.typeByNumber((k-17)/2 + 16)
			}
		}

		for _, w := range r.wires[first:] {
			switch kind := block.uint(); kind {
			case 1:
				w.kind = "struct"
				for k := block.count(); k > 0; k-- {
					t := ref()
					w.fields = append(w.fields, wireField{string(block.bytes()), t})
				}
			case 2:
				w.kind = "slice"
				w.elem = ref()
			case 3:
				w.kind = "array"
				w.length = int(block.uint() & math.MaxInt32)
				w.elem = ref()
			case 4:
				w.kind = "map"
				w.key = ref()
				w.elem = ref()
			default:
				fail("unknown kind of type %d", kind)
			}
		}
	case 1: // a concrete type for interface values
		name := string(r.bytes())
		r.concrete = append(r.concrete, concreteType{name, r.typeByNumber(r.uint())})
	default:
		fail("unknown kind of definition %d", what)
	}
}

var errTooMuch = errors.New("too large to show")

// countValue counts one more value, and panics if that exceeds maxValues or maxDepth.
func (r *reader) countValue(depth int) {
	r.values++
	if r.values > maxValues || depth > maxDepth {
		panic(decodeError{errTooMuch})
	}
}

// readValue reads a value of type w. i is the index of its Go type in r.types, or unknownType.
func (r *reader) readValue(w *wireType, i, depth int) Value {
	r.countValue(depth)
	d := r.types.typeAt(i)
	if d.Kind != w.kind {
		i = r.types.find(w)
		d = r.types.typeAt(i)
	}

	v := Value{Kind: w.kind, Type: d.Name}
	switch w.kind {
	case "bool":
		v.Text = strconv.FormatBool(r.uint() != 0)
	case "int":
		v.Text = strconv.FormatInt(r.int(), 10)
	case "uint":
		v.Text = strconv.FormatUint(r.uint(), 10)
	case "float":
		v.Text = strconv.FormatFloat(r.float(), 'g', -1, 64)
	case "complex":
		re := r.float()
		v.Text = strconv.FormatComplex(complex(re, r.float()), 'g', -1, 128)
	case "string":
		v.Text = shorten(r.bytes(), func(b []byte) string { return strconv.Quote(string(b)) })
	case "bytes":
		v.Text = shorten(r.bytes(), hex.EncodeToString)
	case "gob", "binary":
		v.Text = formatSelfEncoded(d.Name, r.bytes())
	case "interface":
		return r.readInterface(v, depth)
	case "slice", "array":
		for n := r.count(); n > 0; n-- {
			v.Elems = append(v.Elems, r.readValue(w.elem, d.Elem, depth+1))
		}
	case "map":
		for n := r.count(); n > 0; n-- {
			k := r.readValue(w.key, d.Key, depth+1)
			v.Entries = append(v.Entries, Entry{k, r.readValue(w.elem, d.Elem, depth+1)})
		}
	case "struct":
		r.readFields(&v, w, d, depth)
	default:
		fail("a type is used before its definition")
	}
	return v
}

// readFields reads the fields of a struct into v. Fields that were not sent are marked as Omitted.
func (r *reader) readFields(v *Value, w *wireType, d *goType, depth int) {
	sent := make([]bool, len(w.fields))
	goTypeOf := func(k int) int {
		if k < len(d.Fields) && d.Fields[k].Name == w.fields[k].name {
			return d.Fields[k].Type
		}
		return unknownType
	}

	v.Fields = make([]Field, len(w.fields))
	read := func(k int) {
		v.Fields[k].Value = r.readValue(w.fields[k].typ, goTypeOf(k), depth+1)
		sent[k] = true
	}

	// A small struct starts with a bit mask of the fields that were sent. In a larger one, each field starts with its
	// distance from the previous field, and a distance of 0 ends the struct.
	if len(w.fields) <= 8 {
		mask := r.take(1)[0]
		for k := range w.fields {
			if mask>>k&1 != 0 {
				read(k)
			}
		}
	} else {
		for k := -1; ; {
			step := r.uint()
			if step == 0 {
				break
			}
			if step > uint64(len(w.fields)-1-k) {
				fail("the message contains an undefined field")
			}
			k += int(step)
			read(k)
		}
	}

	for k, f := range w.fields {
		v.Fields[k].Name = f.name
		if !sent[k] {
			v.Fields[k].Value = Value{Kind: f.typ.kind, Type: r.types.typeAt(goTypeOf(k)).Name, Text: zeroText(f.typ.kind),
				Omitted: true}
		}
	}
}

// zeroText returns the text of the zero value of a kind.
func zeroText(kind string) string {
	switch kind {
	case "bool":
		return "false"
	case "int", "uint", "float":
		return "0"
	case "complex":
		return "(0+0i)"
	case "string":
		return `""`
	case "interface", "slice", "map", "bytes":
		return "nil"
	}
	return "zero"
}

// readInterface reads the value in an interface. For a nil interface, it returns v with the text "nil".
func (r *reader) readInterface(v Value, depth int) Value {
	switch tag := r.uint(); {
	case tag == 0:
		v.Text = "nil"
		return v
	case tag <= uint64(len(taggedTypeNames)):
		name := taggedTypeNames[tag-1]
		c := r.readValue(taggedWire(name), unknownType, depth+1)
		c.Type = name
		return c
	case tag >= 64 && tag-64 < uint64(len(r.concrete)): // the tag 64+i stands for the i-th concrete type of the stream
		c := r.concrete[tag-64]
		i := unknownType
		if r.types != nil {
			if k, ok := r.types.byName[c.name]; ok {
				i = k
			}
		}
		content := r.readValue(c.typ, i, depth+1)
		if content.Type == "" {
			content.Type = c.name
		}
		return content
	default:
		fail("concrete type %d is not defined", tag)
	}
	return v
}

// shorten formats the first maxText bytes of b with the given function. If b is longer, it appends the full length.
func shorten(b []byte, text func([]byte) string) string {
	if len(b) <= maxText {
		return text(b)
	}
	return text(b[:maxText]) + "... (" + strconv.Itoa(len(b)) + " bytes)"
}

// formatSelfEncoded formats a value whose type implements GobEncoder or BinaryMarshaler. It decodes a time.Time, and
// shows all other types in hexadecimal.
func formatSelfEncoded(name string, b []byte) string {
	if name == "time.Time" {
		var t time.Time
		if err := t.UnmarshalBinary(b); err == nil {
			return t.Format(time.RFC3339Nano)
		}
	}
	return shorten(b, hex.EncodeToString)
}

// String formats the value on one line in a Go-like syntax. It skips the fields that were not sent because they are
// zero.
func (v Value) String() string {
	var b strings.Builder
	v.write(&b)
	return b.String()
}

func (v Value) write(b *strings.Builder) {
	switch v.Kind {
	case "struct":
		b.WriteString(v.Type + "{")
		first := true
		for _, f := range v.Fields {
			if f.Value.Omitted {
				continue
			}
			if !first {
				b.WriteByte(' ')
			}
			first = false
			b.WriteString(f.Name + ":")
			f.Value.write(b)
		}
		b.WriteByte('}')
	case "slice", "array":
		b.WriteByte('[')
		for i, e := range v.Elems {
			if i > 0 {
				b.WriteByte(' ')
			}
			e.write(b)
		}
		b.WriteByte(']')
	case "map":
		b.WriteString("map[")
		for i, e := range v.Entries {
			if i > 0 {
				b.WriteByte(' ')
			}
			e.Key.write(b)
			b.WriteByte(':')
			e.Value.write(b)
		}
		b.WriteByte(']')
	default:
		b.WriteString(v.Text)
	}
}

// Brief formats the value on one line of at most maxLen characters, such as "Term:3 Entries:[12×] Commit:0". It
// includes fields that are zero, but no type names. A slice that doesn't fit is shown as its length.
func (v Value) Brief(maxLen int) string {
	s := v.brief(maxLen)
	if r := []rune(s); len(r) > maxLen {
		s = string(r[:maxLen-1]) + "…"
	}
	return s
}

// AllFields is like Brief, but limits the length of each field of a struct instead of the whole line, so that the last
// fields are not cut off.
func (v Value) AllFields() string { return v.allFields(false) }

// WithLongStrings is like AllFields, but shows up to maxText bytes of a field that is a string.
func (v Value) WithLongStrings() string { return v.allFields(true) }

func (v Value) allFields(longStrings bool) string {
	const (
		listRoom  = 32 // characters; a longer list shows only its length
		fieldRoom = 120
		maxFields = 50 // more than any real message has
	)
	if v.Kind != "struct" {
		return v.Brief(fieldRoom)
	}
	var parts []string
	for _, f := range v.Fields[:min(len(v.Fields), maxFields)] {
		text := f.Value.Brief(listRoom)
		if f.Value.Kind == "struct" {
			text = "{" + f.Value.Brief(fieldRoom) + "}"
		} else if f.Value.Kind == "string" && longStrings {
			text = f.Value.Text
		}
		parts = append(parts, fmt.Sprintf("%.*s:%s", fieldRoom, f.Name, text))
	}
	return strings.Join(parts, " ")
}

// Uncut is like Brief, but never cuts off the last fields. If the line would exceed maxLen, it returns v.AllFields().
func (v Value) Uncut(maxLen int) string {
	if s := v.brief(maxLen); len([]rune(s)) <= maxLen {
		return s
	}
	return v.AllFields()
}

// brief is Brief without the final truncation, so its result may exceed maxLen.
func (v Value) brief(maxLen int) string {
	switch v.Kind {
	case "struct":
		var parts []string
		for _, f := range v.Fields {
			parts = append(parts, f.Name+":"+f.Value.briefNested(maxLen/2))
		}
		return strings.Join(parts, " ")
	}
	return v.briefNested(maxLen)
}

// briefNested is like the method brief, but for a field or an element. It puts braces around a struct.
func (v Value) briefNested(maxLen int) string {
	switch v.Kind {
	case "struct":
		return "{" + v.brief(maxLen) + "}"
	case "slice", "array":
		var parts []string
		for _, e := range v.Elems {
			parts = append(parts, e.briefNested(maxLen))
		}
		if s := "[" + strings.Join(parts, " ") + "]"; len(s) <= maxLen {
			return s
		}
		return "[" + strconv.Itoa(len(v.Elems)) + "×]"
	case "map":
		if len(v.Entries) == 0 {
			return "{}"
		}
		return "{" + strconv.Itoa(len(v.Entries)) + "×}"
	}
	if v.Text == "" {
		return "-"
	}
	return v.Text
}

// ParseModule parses the JSON in which a student's WebAssembly module describes itself. It returns the module's types,
// and a map from each RPC method to the type names of its arguments and its reply. For an empty description, all
// results are nil.
func ParseModule(description []byte) (*Types, map[string][2]string, error) {
	if len(description) == 0 {
		return nil, nil, nil
	}
	var d struct {
		Methods map[string][2]string `json:"methods"`
		Types   json.RawMessage      `json:"types"`
	}
	if err := json.Unmarshal(description, &d); err != nil {
		return nil, nil, fmt.Errorf("description of a module: %w", err)
	}
	t, err := Parse(d.Types)
	return t, d.Methods, err
}

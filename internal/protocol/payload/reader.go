package payload

// This file decodes the output of labgob, the codec for students' RPCs and saved state, into trees of Value. The
// encoded data is called a stream. It is a sequence of messages, each with one value and the definitions of any new
// types. The package comment of labs/kit/labgob specifies the format.

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"math/bits"
	"strconv"
	"strings"
	"time"
)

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
		for range n {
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

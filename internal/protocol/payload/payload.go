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
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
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

// FieldNamed returns the value of the first field with the given name, or the zero Value.
func FieldNamed(fields []Field, name string) Value {
	if i := slices.IndexFunc(fields, func(f Field) bool { return f.Name == name }); i >= 0 {
		return fields[i].Value
	}
	return Value{}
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
	byShape map[string]int // index in types, by wireType.shape; unknownType if several types have that shape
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
	for i, w := range t.wireTypes() {
		shape := w.shape(shapeDepth)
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

// wireTypes returns t.types as the encoded data would describe them.
func (t *Types) wireTypes() []wireType {
	wires := make([]wireType, len(t.types))
	wireAt := func(i int) *wireType {
		if i < 0 || i >= len(wires) {
			return new(wireType)
		}
		return &wires[i]
	}

	for i, d := range t.types {
		wires[i] = wireType{kind: d.Kind, key: wireAt(d.Key), elem: wireAt(d.Elem), length: d.Length}
		for _, f := range d.Fields {
			wires[i].fields = append(wires[i].fields, wireField{f.Name, wireAt(f.Type)})
		}
	}
	return wires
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

// shape describes the structure of w down to the given depth, such as "struct{Term int;OK bool;}". Encoded data mostly
// lacks type names, so its types are recognized by comparing these descriptions.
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

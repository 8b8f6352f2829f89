// Package labgob turns values into bytes and back, like encoding/gob. It skips
// fields whose names start with a small letter. It also skips fields that are
// zero, so always decode into new variables.
//
// This version is for "go run ." and your own unit tests. grade replaces it.
package labgob

import (
	"encoding"
	"encoding/gob"
	"fmt"
	"io"
	"reflect"
	"sync"
)

// LabEncoder writes values to a stream.
type LabEncoder struct{ stream *gob.Encoder }

// NewEncoder returns an encoder that writes to w.
func NewEncoder(w io.Writer) *LabEncoder { return &LabEncoder{gob.NewEncoder(w)} }

// Encode writes e to the stream.
func (enc *LabEncoder) Encode(e interface{}) error {
	warnLowerCase(reflect.TypeOf(e))
	return enc.stream.Encode(e)
}

// LabDecoder reads values from a stream.
type LabDecoder struct{ stream *gob.Decoder }

// NewDecoder returns a decoder that reads from r.
func NewDecoder(r io.Reader) *LabDecoder { return &LabDecoder{gob.NewDecoder(r)} }

// Decode reads the next value into the variable that e points to. It returns
// io.EOF at the end of the stream.
func (dec *LabDecoder) Decode(e interface{}) error {
	warnLowerCase(reflect.TypeOf(e))
	return dec.stream.Decode(e)
}

// Register records the type of value, so that it can be sent inside an interface
// value. The types of the lab's commands are already registered.
func Register(value interface{}) {
	warnLowerCase(reflect.TypeOf(value))
	gob.Register(value)
}

// RegisterName is like Register, but uses the given name for the type.
func RegisterName(name string, value interface{}) {
	warnLowerCase(reflect.TypeOf(value))
	gob.RegisterName(name, value)
}

var checkedTypes sync.Map

// warnLowerCase warns once about each field in t that gob would silently skip.
func warnLowerCase(t reflect.Type) {
	if _, seen := checkedTypes.LoadOrStore(t, true); seen || t == nil {
		return
	}
	switch reflect.New(t).Interface().(type) {
	case gob.GobEncoder, encoding.BinaryMarshaler:
		return // a type such as time.Time encodes itself
	}

	switch t.Kind() {
	case reflect.Struct:
		for i := 0; i < t.NumField(); i++ {
			field := t.Field(i)
			if !field.IsExported() {
				fmt.Printf("labgob error: lower-case field %s of %s in RPC or persist/snapshot will break your Raft\n",
					field.Name, t.Name())
			}
			warnLowerCase(field.Type)
		}
	case reflect.Map:
		warnLowerCase(t.Key())
		warnLowerCase(t.Elem())
	case reflect.Pointer, reflect.Slice, reflect.Array:
		warnLowerCase(t.Elem())
	}
}

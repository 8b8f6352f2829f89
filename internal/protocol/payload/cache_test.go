package payload

import (
	"bytes"
	"fmt"
	"reflect"
	"testing"

	"github.com/raftlab/raftlab/labs/kit/labgob"
)

func encodeAll(t *testing.T, values ...any) []byte {
	t.Helper()
	var w bytes.Buffer
	enc := labgob.NewEncoder(&w)
	for _, v := range values {
		if err := enc.Encode(v); err != nil {
			t.Fatal(err)
		}
	}
	return w.Bytes()
}

// Readers share parsed type definitions through a cache. A reader with a *Types must bypass the cache, because it
// writes to the definitions.
func TestOnlyReadersWithoutTypesShareDefinitions(t *testing.T) {
	typeOf := func(types *Types, v any) *wireType {
		w, _ := (&reader{types: types, b: encodeAll(t, v)}).readHead()
		return w
	}

	first := typeOf(nil, args{Term: 1})
	if typeOf(nil, args{Term: 2}) != first {
		t.Error("the definitions were parsed again")
	}
	if typeOf(new(Types), args{Term: 2}) == first {
		t.Error("a reader with types may write into shared definitions")
	}
}

// Three streams begin with the same type, whose cached definition they share. Each then defines a different type,
// which must not leak into the other streams.
func TestStreamsThatBeginAlikeKeepTheirLaterTypes(t *testing.T) {
	readers := []*reader{
		{b: encodeAll(t, args{}, op{Key: "a"}, op{Key: "b"})},
		{b: encodeAll(t, args{}, node{Name: "c"}, node{Name: "d"})},
		{b: encodeAll(t, args{}, ambiguous1{5}, ambiguous1{6})},
	}

	var last []string
	// Interleave the readers, so that each has a chance to overwrite the definitions of another.
	for range 3 {
		last = nil
		for _, r := range readers {
			last = append(last, r.readMessage().String())
		}
	}

	if got, want := fmt.Sprint(last), `[{Key:"b"} {Name:"d"} {Term:6}]`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// There is one more type than the cache has entries, so at least two types must hash to the same entry.
func TestCollidingDefinitionsAreNotConfused(t *testing.T) {
	for i := range len(definitionCache) + 1 {
		name := fmt.Sprint("Field", i)
		typ := reflect.StructOf([]reflect.StructField{{Name: name, Type: reflect.TypeFor[int]()}})
		values, err := (*Types)(nil).Values(encodeAll(t, reflect.Zero(typ).Interface()))
		if err != nil || values[0].Fields[0].Name != name {
			t.Fatalf("a struct with %s reads as %v: %v", name, values, err)
		}
	}
}

//go:build raftlabdebug
// +build raftlabdebug

package sched

// This file supports the native debugger, which runs all servers in one process. In the sandbox, each server has its
// own copy of the student's package variables. To behave the same, the debugged process keeps a deep copy for each
// server, and swaps it in while that server runs.

import (
	"reflect"
	"strings"
	"unsafe"
)

// Stops has one bit for each breakpoint that is enabled while the server handles the current event. grader/build
// inserts these breakpoints into the student's code.
var Stops uint64

var (
	variables []reflect.Value // the student's package variables, as addressable values
	module    string          // the prefix of the import paths of the student's packages
)

// Variables registers package variables by their addresses. path is the import path of the student's Go module.
func Variables(path string, pointers ...interface{}) {
	module = path
	for _, p := range pointers {
		variables = append(variables, reflect.ValueOf(p).Elem())
	}
}

// Values are the contents of all registered variables.
type Values []reflect.Value

// CopyVariables returns a deep copy of the variables.
func CopyVariables() Values { return Values(variables).Copy() }

// Copy returns a deep copy.
func (v Values) Copy() Values {
	c := copier{}
	out := make(Values, len(v))
	for i, x := range v {
		out[i] = reflect.New(x.Type()).Elem()
		c.copy(out[i], x)
	}
	return out
}

// Swap exchanges v with the contents of the variables.
func (v Values) Swap() {
	for i, x := range variables {
		old := reflect.New(x.Type()).Elem()
		old.Set(x)
		x.Set(v[i])
		v[i] = old
	}
}

// A copier makes deep copies. It maps each reference that it visited to the copy, which preserves sharing and cycles.
type copier map[interface{}]reflect.Value

// A reference identifies a pointer, map or channel by its address and type.
type reference struct {
	at unsafe.Pointer
	of reflect.Type
}

// copy stores a deep copy of `from` in `to`. Both must be addressable. The copy of a channel is empty.
func (c copier) copy(to, from reflect.Value) {
	to.Set(from)
	switch from.Kind() {
	case reflect.Struct:
		for i := 0; i < from.NumField(); i++ {
			c.copy(field(to, i), field(from, i))
		}
	case reflect.Array:
		if plain(from.Type().Elem().Kind()) {
			return
		}
		for i := 0; i < from.Len(); i++ {
			c.copy(to.Index(i), from.Index(i))
		}
	case reflect.Interface:
		if !from.IsNil() {
			x := reflect.New(from.Elem().Type()).Elem()
			c.copy(x, addressable(from.Elem()))
			to.Set(x)
		}
	case reflect.Chan:
		if !from.IsNil() {
			to.Set(c.once(from, func() reflect.Value { return reflect.MakeChan(from.Type(), from.Cap()) }, nil))
		}
	case reflect.Slice:
		if !from.IsNil() {
			to.Set(reflect.MakeSlice(from.Type(), from.Len(), from.Cap()))
			for i := 0; i < from.Len(); i++ {
				c.copy(to.Index(i), from.Index(i))
			}
		}
	case reflect.Map:
		if !from.IsNil() {
			to.Set(c.once(from, func() reflect.Value { return reflect.MakeMap(from.Type()) }, func(m reflect.Value) {
				for _, k := range from.MapKeys() {
					x := reflect.New(from.Type().Elem()).Elem()
					c.copy(x, addressable(from.MapIndex(k)))
					m.SetMapIndex(k, x)
				}
			}))
		}
	case reflect.Ptr:
		if t := from.Type().Elem(); !from.IsNil() && own(t) {
			to.Set(c.once(from, func() reflect.Value { return reflect.New(t) }, func(p reflect.Value) { c.copy(p.Elem(), from.Elem()) }))
		}
	}
}

// The method once returns the copy of the pointer, map or channel v, and copies each v only once. The callback `make`
// creates an empty copy. The callback `fill`, which may be nil, then copies the contents.
func (c copier) once(v reflect.Value, make func() reflect.Value, fill func(reflect.Value)) reflect.Value {
	k := reference{unsafe.Pointer(v.Pointer()), v.Type()}
	if _, ok := c[k]; !ok {
		c[k] = make()
		if fill != nil {
			fill(c[k])
		}
	}
	return c[k]
}

// The function own reports whether a deep copy follows pointers to the type t, so that each server gets its own value.
// Values of other types, such as os.File, remain shared between the servers.
func own(t reflect.Type) bool {
	p := t.PkgPath()
	return p == "" || strings.HasPrefix(p, module) || p == "math/rand" || p == "math/rand/v2" || p == "sync"
}

// plain reports whether k is a boolean or numeric kind, which needs no deep copy.
func plain(k reflect.Kind) bool { return k >= reflect.Bool && k <= reflect.Complex128 }

// field returns field i of the struct v. The result can be set, even if the field is unexported.
func field(v reflect.Value, i int) reflect.Value {
	f := v.Field(i)
	return reflect.NewAt(f.Type(), unsafe.Pointer(f.UnsafeAddr())).Elem()
}

// addressable returns an addressable shallow copy of v.
func addressable(v reflect.Value) reflect.Value {
	x := reflect.New(v.Type()).Elem()
	x.Set(v)
	return x
}

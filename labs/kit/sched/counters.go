package sched

import (
	"reflect"
	"unsafe"
)

// A counter is an integer in a package variable that the student's code only ever adds to, such as the next ID.
type counter struct {
	variable reflect.Value
	fields   []string // the field names that lead from the variable to the integer, if it is inside a struct
}

var counters []counter

// AddCounter registers a counter that the nodes of a run share, although each node has its own memory. pointer is the
// address of a package variable. If the counter is inside a struct, fields is the path to it.
//
// grader/submission inserts the calls into the student's packages, and package guest exchanges the values.
func AddCounter(pointer interface{}, fields ...string) {
	counters = append(counters, counter{reflect.ValueOf(pointer).Elem(), fields})
}

// Counters returns one slice for each registered counter, which aliases the counter's memory. The slice is nil if the
// variable turns out not to hold an integer.
func Counters() (memory [][]byte) {
	for _, c := range counters {
		memory = append(memory, c.memory())
	}
	return memory
}

// memory returns the bytes that store the counter, or nil if it is not an addressable integer.
func (c counter) memory() []byte {
	v := c.variable
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	v = reflect.Indirect(v)

	for _, name := range c.fields {
		if v.Kind() != reflect.Struct { // the path leads through a nil pointer
			return nil
		}
		v = reflect.Indirect(v.FieldByName(name))
	}

	// Types such as atomic.Int64 keep their value in the field v.
	if v.Kind() == reflect.Struct && v.Type().PkgPath() == "sync/atomic" {
		v = v.FieldByName("v")
	}
	if v.Kind() < reflect.Int || v.Kind() > reflect.Uintptr || !v.CanAddr() {
		return nil
	}

	size := v.Type().Size()
	return (*[8]byte)(unsafe.Pointer(v.UnsafeAddr()))[:size:size]
}

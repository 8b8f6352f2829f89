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

// AddCounter registers a counter that nodes share through package guest. pointer is the address of a package variable.
// If the variable is a struct, the field names lead to the counter. Package grader/submission generates the calls.
func AddCounter(pointer interface{}, fields ...string) {
	counters = append(counters, counter{reflect.ValueOf(pointer).Elem(), fields})
}

// Counters returns slices that alias the memory of the counters. A slice is nil if its counter is not an integer.
func Counters() (memory [][]byte) {
	for _, c := range counters {
		memory = append(memory, c.memory())
	}
	return memory
}

func (c counter) memory() []byte { // returns nil if the counter is not an addressable integer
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
	if v.Kind() == reflect.Struct && v.Type().PkgPath() == "sync/atomic" { // such as atomic.Int64
		v = v.FieldByName("v")
	}
	if v.Kind() < reflect.Int || v.Kind() > reflect.Uintptr || !v.CanAddr() {
		return nil
	}
	size := v.Type().Size()
	return (*[8]byte)(unsafe.Pointer(v.UnsafeAddr()))[:size:size]
}

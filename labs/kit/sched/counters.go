package sched

import (
	"reflect"
	"unsafe"
)

// A counter is an integer in a package variable that the student's code only ever adds to, such as the next ID.
type counter struct {
	variable reflect.Value
	fields   []string // lead from the variable to the integer
}

var counters []counter

// AddCounter lets the nodes of a run see the same value in a package variable, or in a field inside of it.
// grader/submission adds the calls to the student's packages, and package guest does the sharing.
func AddCounter(pointer interface{}, fields ...string) {
	counters = append(counters, counter{reflect.ValueOf(pointer).Elem(), fields})
}

// Counters returns the memory of each counter. An element is empty if its variable has turned out not to be an integer.
func Counters() (memory [][]byte) {
	for _, c := range counters {
		memory = append(memory, c.memory())
	}
	return memory
}

func (c counter) memory() []byte {
	v := c.variable
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	v = reflect.Indirect(v)
	for _, name := range c.fields {
		if v.Kind() != reflect.Struct { // a nil pointer
			return nil
		}
		v = reflect.Indirect(v.FieldByName(name))
	}
	if v.Kind() == reflect.Struct && v.Type().PkgPath() == "sync/atomic" {
		v = v.FieldByName("v")
	}
	if v.Kind() < reflect.Int || v.Kind() > reflect.Uintptr || !v.CanAddr() {
		return nil
	}
	size := v.Type().Size()
	return (*[8]byte)(unsafe.Pointer(v.UnsafeAddr()))[:size:size]
}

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

var (
	counters []counter
	// serversShare says that the course runs servers in the same process as clients, so they share the counters too.
	serversShare bool
)

// ShareCounter lets all clients of a run see the same value in a package variable, or in a field inside of it. If
// servers is set, the servers see it too. grader/submission adds the calls to the student's packages.
func ShareCounter(servers bool, pointer interface{}, fields ...string) {
	serversShare = servers
	counters = append(counters, counter{reflect.ValueOf(pointer).Elem(), fields})
}

// Counters returns the memory of each shared counter, and whether servers share them too. An element is empty if
// its variable has turned out not to be an integer.
func Counters() (memory [][]byte, servers bool) {
	for _, c := range counters {
		memory = append(memory, c.memory())
	}
	return memory, serversShare
}

func (c counter) memory() []byte {
	v := reflect.Indirect(c.variable)
	for _, name := range c.fields {
		if v.Kind() != reflect.Struct { // a nil pointer
			return nil
		}
		v = reflect.Indirect(v.FieldByName(name))
	}
	if v.Kind() == reflect.Struct && v.Type().PkgPath() == "sync/atomic" {
		v = v.FieldByName("v")
	}
	if v.Kind() < reflect.Int || v.Kind() > reflect.Uintptr {
		return nil
	}
	size := v.Type().Size()
	return (*[8]byte)(unsafe.Pointer(v.UnsafeAddr()))[:size:size]
}

package labgob

// This file shares registrations between the nodes of a run. Until 2025, MIT's tester runs all servers in one process,
// so a type stays registered after a restart. Here each node has its own memory. But all nodes run the same program, so
// the position of a type's descriptor in that program identifies the type everywhere.

import (
	"bytes"
	"reflect"
	"unsafe"
)

// shared lists the registrations of all nodes, each as a name and a position. The registry's mutex guards it.
var shared []byte

// ShareRegistry is for the kit. It returns the encoded registrations of this node, and those that it knows from other
// nodes. If latest is not nil, it is another node's result, and replaces them first.
func ShareRegistry(latest []byte) []byte {
	registry.Lock()
	defer registry.Unlock()
	if latest != nil {
		shared = latest[:len(latest):len(latest)]
	}
	return shared
}

// maxProgram is an upper bound for the size of a program in bytes.
const maxProgram = 1 << 28

// share adds a registration to the list. The caller must hold the registry's mutex.
func share(name string, in *info) {
	// The linker puts types before variables. A type that package reflect has created is on the heap instead, and
	// doesn't exist in other nodes.
	if uintptr(unsafe.Pointer(&shared))-uintptr(in.word) > maxProgram {
		return
	}

	position := int64(uintptr(in.word)) - int64(uintptr(origin()))
	entry := appendInt(appendString(nil, name), position)
	if !bytes.Contains(shared, entry) {
		shared = append(shared, entry...)
	}
}

// origin returns the address from which positions are counted, because a native program may be loaded anywhere.
func origin() unsafe.Pointer { return unpack(&basicTypes[0]).word }

// withShared registers the types that only other nodes have registered so far, and returns the registry's maps.
func withShared() registered {
	for in := (input{b: ShareRegistry(nil)}); in.left() > 0; {
		name := string(in.bytes())
		position := unfold(in.uint())
		if in.err != nil || known().byName[name] != nil {
			continue
		}

		var typed interface{}
		unpack(&typed).word = at(origin(), uintptr(position))
		register(name, reflect.Zero(reflect.TypeOf(typed)).Interface())
	}
	return known()
}

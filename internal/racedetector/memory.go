package racedetector

// This file finds out which variable lives at an address, so that a report can say "rf.log" instead of a number. It
// works like package reflect, but from outside of the sandbox: it starts at the server's struct, and follows fields,
// pointers and slices with the help of the type descriptors that Go stores in the program's memory. A type (t or typ)
// is always the address of such a descriptor.
//
// The student's program can overwrite any of this memory, so every loop is bounded.

import (
	"encoding/binary"
	"reflect"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/sandbox/host"
)

// memory reads values and type descriptors from a sandboxed program. An address that is out of range reads as zero.
type memory struct{ host.Memory }

// wordSize is the size in bytes of a pointer or an int in Go on WebAssembly.
const wordSize = 8

// word returns the low 32 bits of the word at address + n*wordSize. They are enough for any pointer or length, because
// WebAssembly has 32-bit addresses.
func (m memory) word(address uint32, n int) uint32 {
	if b := m.Read(address+uint32(wordSize*n), 4); len(b) == 4 {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

// flag returns the bool at address + n*wordSize.
func (m memory) flag(address uint32, n int) bool { return m.word(address, n)&0xff != 0 }

// onStack reports whether an address is on a goroutine's stack. g is the address of the goroutine's runtime.g, whose
// first two words are the bounds of the stack. If g is invalid, the result is true.
func (m memory) onStack(g, address uint32) bool {
	b := m.Read(g, 2*wordSize)
	if len(b) == 0 {
		return true
	}
	return binary.LittleEndian.Uint32(b) <= address && address < binary.LittleEndian.Uint32(b[wordSize:])
}

// The layout of a type descriptor, as Go's package internal/abi defines it. Its first word is the type's size.
const (
	typeKindByte = 23 // byte offset of the reflect.Kind, which is in the low 5 bits
	typeElem     = 6  // word offset of the element type of a pointer, a slice or an array
	typeFields   = 7  // word offset of a struct's slice of field descriptors
	fieldWords   = 3  // words in a field descriptor: name, type and offset
)

// Limits for one pathSearch.
const (
	maxFields = 200  // fields that are read from one struct
	maxDepth  = 8    // levels of nesting that are followed
	maxVisits = 2000 // values and fields that are examined in total
	// maxElements is the number of slice elements that are searched for further pointers. It is enough for a slice
	// with one element per peer.
	maxElements = 9
)

func (m memory) size(t uint32) uint32       { return m.word(t, 0) }
func (m memory) elem(t uint32) uint32       { return m.word(t, typeElem) }
func (m memory) kind(t uint32) reflect.Kind { return reflect.Kind(m.word(t+typeKindByte, 0) & 31) }

// A field is one component of a path such as rf.log[3].Term. It is a struct field, or an element of a slice, an array
// or a map. An element has an empty name.
//
// `shape` lists all field names of the enclosing struct, such as "Term,Command". The names are read from untrusted
// memory, so a report shows them only if the student's source declares a struct with exactly these fields.
type field struct{ name, shape string }

// shapeOf returns the shape of a struct, which is the list of its field names, such as "Term,Command". A struct type
// in memory and a struct type in the source count as the same type if their shapes are equal.
func shapeOf(names []string) string { return strings.Join(names, ",") }

// A value is a variable in the program's memory, together with the path by which the search reached it.
type value struct {
	address, typ uint32
	path         []field // for rf.log[3].Term, the names are "log", "" and "Term"
	directFrom   int     // path[directFrom:] is the part after the last pointer, slice or map was followed
}

// inner returns the field or element f of v, which has the given address and type.
func (v value) inner(address, typ uint32, f field) value {
	return value{address: address, typ: typ, path: append(slices.Clip(v.path), f), directFrom: v.directFrom}
}

// A pathSearch finds the field path, such as rf.log[3].Term, that leads to a target address.
type pathSearch struct {
	memory
	target uint32
	visits int // the work so far, limited by maxVisits
}

// containsTarget reports whether the target lies within the size bytes that start at address.
func (s *pathSearch) containsTarget(address, size uint32) bool {
	return address != 0 && s.target-address < size
}

// fields returns the fields of the struct v.
func (s *pathSearch) fields(v value) (list []value) {
	var names []string
	count := int(min(s.word(v.typ, typeFields+1), maxFields))
	for i := range count {
		descriptor := s.word(v.typ, typeFields) + uint32(i*fieldWords*wordSize)

		// A name is stored as a byte of flags, a byte with the length, and the text.
		name := s.word(descriptor, 0)
		names = append(names, string(s.Read(name+2, s.word(name+1, 0)&0x7f)))

		offset := s.word(descriptor, 2)
		typ := s.word(descriptor, 1)
		list = append(list, v.inner(v.address+offset, typ, field{name: names[i]}))
	}

	shape := shapeOf(names)
	for _, f := range list {
		f.path[len(v.path)].shape = shape
	}
	s.visits += len(list)
	return list
}

// element returns the element of an array or a slice that contains the target address. The elements start at the given
// address and have the type typ.
func (s *pathSearch) element(list value, address, typ uint32) value {
	return list.inner(s.target-(s.target-address)%max(1, s.size(typ)), typ, field{})
}

// narrow returns the innermost field or array element of v that contains the target. It follows no pointers.
func (s *pathSearch) narrow(v value) value {
	for range maxDepth {
		switch s.kind(v.typ) {
		case reflect.Array:
			v = s.element(v, v.address, s.elem(v.typ))
		case reflect.Struct:
			fields := s.fields(v)
			i := slices.IndexFunc(fields, func(f value) bool { return s.containsTarget(f.address, s.size(f.typ)) })
			if i < 0 {
				return v
			}
			v = fields[i]
		}
	}
	return v
}

// findFrom searches breadth-first from the roots, and returns the variable at the target address with its shortest
// path. It follows the pointers in a struct only if the callback `known` accepts the struct's list of field names.
func (s *pathSearch) findFrom(roots []value, known func(shape string) bool) (_ value, found bool) {
	for queue := slices.Clone(roots); len(queue) > 0 && s.visits < maxVisits; queue = queue[1:] {
		v := queue[0]
		s.visits++
		if v.address == 0 || len(v.path) > maxDepth {
			continue
		}
		if s.containsTarget(v.address, s.size(v.typ)) {
			return s.narrow(v), true
		}

		// Pointers, maps, channels and slices all begin with a pointer. For other kinds, these values are not used.
		pointer := s.word(v.address, 0)
		elem := s.elem(v.typ)
		pointee := value{address: pointer, typ: elem, path: v.path, directFrom: len(v.path)}
		switch s.kind(v.typ) {
		case reflect.Struct:
			if fields := s.fields(v); len(fields) > 0 && known(fields[0].path[len(v.path)].shape) {
				queue = append(queue, fields...)
			}
		case reflect.Pointer:
			queue = append(queue, pointee)
		case reflect.Map:
			// Every operation on a map is recorded as an access to the map's first word.
			if pointer == s.target {
				return pointee.inner(pointer, 0, field{}), true
			}
		case reflect.Chan:
			// A send or a close is recorded as an access to the channel's buffer pointer.
			if pointer+channelBuffer*wordSize == s.target {
				return pointee.inner(pointer, 0, field{}), true
			}
		case reflect.Slice:
			capacity := s.word(v.address, 2)
			if s.containsTarget(pointer, capacity*s.size(elem)) {
				return s.narrow(s.element(pointee, pointer, elem)), true
			}
			length := s.word(v.address, 1)
			for i := range min(length, maxElements) {
				queue = append(queue, pointee.inner(pointer+i*s.size(elem), elem, field{}))
			}
		}
	}
	return value{}, false
}

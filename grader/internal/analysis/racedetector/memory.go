package racedetector

import (
	"encoding/binary"
	"reflect"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
)

// memory reads a server's values, and Go's descriptions of their types. Addresses outside of it read as zero.
type memory struct{ host.Memory }

const wordSize = 8

// word returns the lower half of word n from an address. That is all of a pointer or a length.
func (m memory) word(address uint32, n int) uint32 {
	if b := m.Read(address+uint32(wordSize*n), 4); len(b) == 4 {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

func (m memory) flag(address uint32, n int) bool { return m.word(address, n)&0xff != 0 }

// onStack reports whether an address is on the stack of goroutine g, which begins with its bounds.
func (m memory) onStack(g, address uint32) bool {
	b := m.Read(g, 2*wordSize)
	if len(b) == 0 {
		return true
	}
	return binary.LittleEndian.Uint32(b) <= address && address < binary.LittleEndian.Uint32(b[wordSize:])
}

// The description of a type in Go's package internal/abi.
const (
	typeKindByte = 23
	typeElem     = 6 // a word, like the following ones
	typeFields   = 7
	fieldWords   = 3 // name, type, offset
)

// Limits for the search of one address.
const (
	maxFields = 200
	maxDepth  = 8
	maxVisits = 2000 // values and fields
	// maxElements are searched in a slice. That is enough for one of each peer.
	maxElements = 9
)

func (m memory) size(t uint32) uint32       { return m.word(t, 0) }
func (m memory) elem(t uint32) uint32       { return m.word(t, typeElem) }
func (m memory) kind(t uint32) reflect.Kind { return reflect.Kind(m.word(t+typeKindByte, 0) & 31) }

// A field is a field of a struct, or an element if it has no name. The names of all fields stand for the struct's type,
// so a name only reaches a report if the source has the same struct.
type field struct{ name, shape string }

func shapeOf(names []string) string { return strings.Join(names, ",") }

// A value is a variable in memory, with the way to it.
type value struct {
	address, typ uint32
	path         []field
	directFrom   int // path has no pointer from here on
}

// inner returns a part of v.
func (v value) inner(address, typ uint32, f field) value {
	return value{address, typ, append(slices.Clip(v.path), f), v.directFrom}
}

// A pathSearch looks for the way to an address.
type pathSearch struct {
	memory
	target uint32
	visits int
}

func (s *pathSearch) containsTarget(address, size uint32) bool {
	return address != 0 && s.target-address < size
}

func (s *pathSearch) fields(v value) (list []value) {
	var names []string
	for i := range int(min(s.word(v.typ, typeFields+1), maxFields)) {
		f := s.word(v.typ, typeFields) + uint32(i*fieldWords*wordSize)
		name := s.word(f, 0) // flags, length, text
		names = append(names, string(s.Read(name+2, s.word(name+1, 0)&0x7f)))
		list = append(list, v.inner(v.address+s.word(f, 2), s.word(f, 1), field{name: names[i]}))
	}
	shape := shapeOf(names)
	for _, f := range list {
		f.path[len(v.path)].shape = shape
	}
	s.visits += len(list)
	return list
}

// element returns the element with the target, in a list that begins at an address.
func (s *pathSearch) element(list value, address, typ uint32) value {
	return list.inner(s.target-(s.target-address)%max(1, s.size(typ)), typ, field{})
}

// narrow returns the smallest part of v that contains the target.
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

// findFrom returns the target by the shortest way from some values. It enters only the structs whose shapes are known.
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
		pointer := s.word(v.address, 0)
		elem := s.elem(v.typ)
		pointee := value{pointer, elem, v.path, len(v.path)}
		switch s.kind(v.typ) {
		case reflect.Struct:
			if fields := s.fields(v); len(fields) > 0 && known(fields[0].path[len(v.path)].shape) {
				queue = append(queue, fields...)
			}
		case reflect.Pointer:
			queue = append(queue, pointee)
		case reflect.Map:
			if pointer == s.target {
				return pointee.inner(pointer, 0, field{}), true
			}
		case reflect.Chan:
			if pointer+channelBuffer*wordSize == s.target {
				return pointee.inner(pointer, 0, field{}), true
			}
		case reflect.Slice:
			if s.containsTarget(pointer, s.word(v.address, 2)*s.size(elem)) {
				return s.narrow(s.element(pointee, pointer, elem)), true
			}
			for i := range min(s.word(v.address, 1), maxElements) {
				queue = append(queue, pointee.inner(pointer+i*s.size(elem), elem, field{}))
			}
		}
	}
	return value{}, false
}

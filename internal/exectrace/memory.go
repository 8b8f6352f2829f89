package exectrace

// This file reads a server's variables from its WebAssembly memory. It works like package reflect, but from outside
// the program: it interprets the type descriptors that the Go compiler stores in the module.
//
// When a server starts, findCells walks the server's struct and creates a cell for each variable. The cell remembers
// the variable's location, so that cell.update can reread it cheaply. Throughout the file, t is the address of a type
// descriptor.

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/sandbox/host"
)

// memory reads values and type descriptors without running any code in the server. The contents are untrusted. Invalid
// addresses read as zero.
type memory struct{ host.Memory }

// Byte offsets and sizes from Go's package internal/abi. The first word of a type descriptor is the size of the type.
const (
	wordSize  = 8
	typeKind  = 23 // in a type: its reflect.Kind
	typeElem  = 48 // in a type: the element type; for a map the key type, and for a struct the package path
	typeList  = 56 // in a type: a struct's fields, an interface's methods, or a map's element type
	fieldSize = 24 // size of a field descriptor, which holds a name, a type and an offset
)

// Limits for reading a server: the number of variables, the nesting depth of their types, and the size of a value.
const (
	maxCells     = 100
	maxDepth     = 7
	maxReadBytes = 1 << 18 // a larger slice or string reads as empty
)

func (m memory) readBytes(address, n uint64) []byte {
	if address == 0 || address>>32 != 0 || n > maxReadBytes {
		return nil
	}
	return m.Read(uint32(address), uint32(n))
}

func (m memory) integer(address, size uint64) int64 {
	switch b := m.readBytes(address, size); len(b) {
	case 8:
		return int64(binary.LittleEndian.Uint64(b))
	case 4:
		return int64(int32(binary.LittleEndian.Uint32(b)))
	case 2:
		return int64(int16(binary.LittleEndian.Uint16(b)))
	case 1:
		return int64(int8(b[0]))
	}
	return 0
}

func (m memory) word(address uint64) uint64 { return uint64(m.integer(address, wordSize)) }
func (m memory) kind(t uint64) reflect.Kind { return reflect.Kind(m.integer(t+typeKind, 1) & 31) }
func (m memory) elem(t uint64) uint64       { return m.word(t + typeElem) }
func (m memory) name(at uint64) string      { return string(m.readBytes(at+2, uint64(m.integer(at+1, 1)))) }

// A route describes how to reach a value from a base address. It is a list of byte offsets, and a pointer is
// dereferenced after each offset but the last. For example, {16, 8} leads to *(base+16) + 8.
type route []uint64

// plus returns a copy of r with n added to its last offset.
func (r route) plus(n uint64) route { return append(slices.Clone(r[:len(r)-1]), r[len(r)-1]+n) }

// follow returns the address that r leads to from a base address, or 0 if it meets a nil pointer.
func (m memory) follow(address uint64, r route) uint64 {
	for _, offset := range r[:len(r)-1] {
		address = m.word(address + offset)
		if address == 0 {
			return 0
		}
	}
	return address + r[len(r)-1]
}

// A cell holds the location and the latest value of one Variable.
type cell struct {
	name       Variable
	listRoute  route  // leads from the server to the slice or map; nil if the variable is in neither
	stride     uint64 // size of a slice element in bytes; 0 for a map
	valueRoute route  // leads to the value, starting at the server or at an element
	kind       reflect.Kind
	size       uint64
	layout     mapLayout // for a map
	keySize    uint64    // set for a map that is read like a slice, such as a log that is keyed by index
	// optional is set for a pointer such as *int. A nil pointer is read as 0.
	optional bool
	// isText is set for a string that isn't in a slice. A byte slice has the same kind, but holds no text.
	isText bool

	value []int64 // never modified in place, because the Trace shares its elements
	raw   []byte  // the bytes of the slice or map at the last reading
	text  string  // the beginning of the string, if isText is set
	// isAbsent is set if a pointer on the way to a single value is nil, or if a slice is too large. The value is then
	// read as 0 or as empty.
	isAbsent bool

	lastWrite     int  // the index of the last change in Recorder.writes
	isProvisional bool // that change was seen in the middle of an assignment, which hasn't ended yet
}

// A cellFinder looks for the variables of a server.
type cellFinder struct {
	memory
	server, serverType uint64
	visits             int
	cells              []*cell
}

// findCells takes the address of an interface value that holds a pointer to the server. It returns the address of the
// server struct, and the location (a cell) of each variable in that struct.
func (m memory) findCells(at uint64) (server uint64, cells []*cell) {
	f := cellFinder{memory: m, server: m.word(at + wordSize), serverType: m.elem(m.word(at))}
	f.walk(f.serverType, cell{valueRoute: route{0}}, 0)
	return f.server, f.cells
}

// libraryPackage matches the import paths of packages whose structs hold none of the student's state.
var libraryPackage = regexp.MustCompile(`(^|/)(sync|labrpc|rand|log|slog|zap|logrus|os|context|time)$`)

// isLibrary reports whether an import path matches libraryPackage, or belongs to the course's tester.
func isLibrary(pkg string) bool {
	return libraryPackage.MatchString(pkg) || courseyear.IsFolderOf(pkg[strings.LastIndexByte(pkg, '/')+1:], "tester")
}

// walk adds all variables inside a value to f.cells. t is the address of the value's type descriptor, and c holds the
// value's name and location.
func (f *cellFinder) walk(t uint64, c cell, depth int) {
	f.visits++
	tooMuch := f.visits > 20*maxCells || depth > maxDepth || len(f.cells) == maxCells
	leadsBack := depth > 0 && t == f.serverType
	if tooMuch || leadsBack {
		return
	}

	c.kind = f.kind(t)
	c.size = f.word(t)
	inList := c.listRoute != nil
	c.isText = c.kind == reflect.String && !inList

	switch k := c.kind; {
	case reflect.Bool <= k && k <= reflect.Uint64, k == reflect.String, k == reflect.Interface && inList:
		f.cells = append(f.cells, &c)
	case k == reflect.Pointer:
		c.optional = f.kind(f.elem(t)) != reflect.Struct
		c.valueRoute = append(slices.Clone(c.valueRoute), 0)
		f.walk(f.elem(t), c, depth+1)
	case k == reflect.Struct:
		f.walkFields(t, c, depth)
	case inList:
		// Slices and maps inside the elements of a slice are not traced.
	case k == reflect.Interface:
		// The first word is the dynamic type or, if the interface has methods, an itab that points to the type.
		dynamic := f.word(f.follow(f.server, c.valueRoute))
		if methods := f.word(t + typeList + wordSize); methods > 0 {
			dynamic = f.word(dynamic + wordSize)
		}
		c.valueRoute = c.valueRoute.plus(wordSize)
		if f.kind(dynamic) == reflect.Pointer {
			f.walk(dynamic, c, depth+1)
		}
	case k == reflect.Slice && f.kind(f.elem(t)) == reflect.Uint8:
		c.kind = reflect.String
		f.cells = append(f.cells, &c)
	case k == reflect.Slice:
		c.name += "[]"
		c.listRoute = c.valueRoute
		c.valueRoute = route{0}
		c.stride = f.word(f.elem(t))
		f.walk(f.elem(t), c, depth+1)
	case k == reflect.Map && f.kind(f.elem(t)) == reflect.Int && f.kind(f.word(t+typeList)) == reflect.Int:
		c.name = c.name + "[]"
		c.listRoute = c.valueRoute
		c.layout = f.mapLayout(t)
		f.cells = append(f.cells, &c)
	case k == reflect.Map && f.mayBeLog(t):
		c.name += "[]"
		c.listRoute = c.valueRoute
		c.valueRoute = route{0}
		c.layout = f.mapLayout(t)
		c.keySize = f.word(f.elem(t))
		f.walk(f.word(t+typeList), c, depth+1)
	}
}

func (f *cellFinder) walkFields(t uint64, c cell, depth int) {
	pkg := f.name(f.word(t + typeElem))
	if isLibrary(pkg) {
		return
	}

	for i := range min(f.word(t+typeList+wordSize), maxCells) {
		field := f.word(t+typeList) + fieldSize*i
		fieldCell := c
		fieldCell.valueRoute = c.valueRoute.plus(f.word(field + 2*wordSize))
		// The private field of a type such as atomic.Int32 doesn't become part of the variable's name.
		if pkg != "sync/atomic" {
			fieldCell.name = Variable(strings.TrimPrefix(string(c.name)+"."+f.name(f.word(field)), "."))
		}
		f.walk(f.word(field+wordSize), fieldCell, depth+1)
	}
}

// read returns the variable's current value as a number. A string becomes a checksum. The parameter `from` is the
// address of the server or, for a slice, of one element.
func (c *cell) read(m memory, from uint64) int64 {
	switch at := m.follow(from, c.valueRoute); {
	case c.kind == reflect.String:
		return m.textChecksum(at)
	case c.kind != reflect.Interface:
		return m.integer(at, c.size)
	case m.kind(m.word(at)) == reflect.Int:
		return int64(m.word(m.word(at + wordSize)))
	case m.kind(m.word(at)) == reflect.String:
		return m.textChecksum(m.word(at + wordSize))
	}
	return 0
}

// Checksum looks only at the first checksumBytes bytes of a text.
const checksumBytes = 32

// Checksum returns the number that represents a string or a byte slice in a trace.
func Checksum(text []byte) int64 {
	return int64(crc32.ChecksumIEEE(text[:min(checksumBytes, len(text))]))
}

func (m memory) textChecksum(at uint64) int64 { return Checksum(m.textPrefix(at)) }

// textPrefix returns the first checksumBytes bytes of the string or byte slice at an address.
func (m memory) textPrefix(at uint64) []byte {
	return m.readBytes(m.word(at), min(checksumBytes, m.word(at+wordSize)))
}

// update rereads the variable. It reports whether the value changed, and how many numbers it had to store or
// to sort.
func (c *cell) update(m memory, server uint64) (changed bool, cost int) {
	// The new value will be c.value[:keep] followed by the numbers in tail.
	var buffer [mapGroupSize]int64
	keep, tail := 0, buffer[:0]
	isTooLarge := false
	switch {
	case c.listRoute == nil: // a single value
		tail = append(tail, c.read(m, server))
	case c.keySize > 0:
		values, isFresh := c.rereadLogMap(m, m.word(m.follow(server, c.listRoute)))
		if !isFresh {
			return false, 0
		}
		if len(values) >= len(c.value) && slices.Equal(values[:len(c.value)], c.value) {
			keep = len(c.value)
		}
		tail, cost = values[keep:], len(values)
	case c.stride == 0: // a map from server IDs to numbers
		tail = m.readSmallMap(c.layout, m.word(m.follow(server, c.listRoute)), buffer[:])
	default:
		header := m.follow(server, c.listRoute)
		first := m.word(header)
		size := m.word(header+wordSize) * c.stride
		raw := m.readBytes(first, size)
		isTooLarge = size > maxReadBytes

		// If the slice only grew, decode just the new elements. Values behind pointers can change while the slice's
		// bytes stay the same, so a short slice with pointers is always decoded in full.
		rereadTargets := len(c.valueRoute) > 1 && size <= 8*wordSize
		if bytes.HasPrefix(raw, c.raw) && !rereadTargets {
			keep = len(c.value)
		}

		keptBytes := uint64(keep) * c.stride
		c.raw = append(c.raw[:keptBytes], raw[keptBytes:]...)
		for at := keptBytes; at+c.stride <= uint64(len(raw)); at += c.stride {
			tail = append(tail, c.read(m, first+at))
		}
	}

	if slices.Equal(c.value[keep:], tail) {
		return false, cost
	}
	if keep == 0 {
		c.value = nil
	}
	c.value = append(c.value, tail...)
	c.isAbsent = isTooLarge || (c.listRoute == nil && m.follow(server, c.valueRoute) == 0)
	if c.isText {
		c.text = string(m.textPrefix(m.follow(server, c.valueRoute)))
	}
	return true, max(cost, len(tail))
}

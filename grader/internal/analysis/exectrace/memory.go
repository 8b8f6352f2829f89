package exectrace

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
)

// memory reads values and Go's descriptions of their types, so no code runs in the server. Its content is
// untrusted. Addresses outside of it read as zero.
type memory struct{ host.Memory }

// Offsets and sizes in Go's packages internal/abi and internal/runtime/maps.
const (
	wordSize     = 8
	typeKind     = 23
	typeElem     = 48 // also a map's key, and a struct's package
	typeList     = 56 // a struct's fields, an interface's methods, or a map's element
	fieldSize    = 24 // name, type, offset
	mapGroup     = 16 // followed by 0 if the map has only one
	mapGroupSize = 8
)

// Limits for the variables of a server.
const (
	maxCells = 100
	maxDepth = 7
	maxList  = 1 << 18 // bytes
)

func (m memory) at(address, n uint64) []byte {
	if address == 0 || address>>32 != 0 || n > maxList {
		return nil
	}
	return m.Read(uint32(address), uint32(n))
}

func (m memory) integer(address, size uint64) int64 {
	switch b := m.at(address, size); len(b) {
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
func (m memory) name(at uint64) string      { return string(m.at(at+2, uint64(m.integer(at+1, 1)))) }

// A route is a list of offsets, with a pointer to follow between each two.
type route []uint64

func (r route) plus(n uint64) route { return append(slices.Clone(r[:len(r)-1]), r[len(r)-1]+n) }

func (m memory) follow(address uint64, r route) uint64 {
	for _, offset := range r[:len(r)-1] {
		address = m.word(address + offset)
		if address == 0 {
			return 0
		}
	}
	return address + r[len(r)-1]
}

// A cell reads one Variable.
type cell struct {
	name   Variable
	list   route  // from the server; nil for a single number
	stride uint64 // of a slice; 0 for a map
	number route  // from the server, or from an element
	kind   reflect.Kind
	size   uint64
	// optional is set for a type such as *int, whose nil reads as 0.
	optional bool

	value []int64 // is only ever appended to, because the tape shares it
	raw   []byte  // the slice's elements when they were last read
}

// A finder looks for the variables of a server.
type finder struct {
	memory
	server, serverType uint64
	visits             int
	cells              []*cell
}

// cellsOf returns the address and the variables of the server in the interface at an address.
func (m memory) cellsOf(at uint64) (server uint64, cells []*cell) {
	f := finder{memory: m, server: m.word(at + wordSize), serverType: m.elem(m.word(at))}
	f.walk(f.serverType, cell{number: route{0}}, 0)
	return f.server, f.cells
}

// foreign matches the packages whose structs have nothing of the student's.
var foreign = regexp.MustCompile(`(^|/)(sync|labrpc|tester1?|rand|log|slog|zap|logrus|os|context|time)$`)

// walk adds the variables in a value of type t, to which c leads.
func (f *finder) walk(t uint64, c cell, depth int) {
	f.visits++
	tooMuch := f.visits > 20*maxCells || depth > maxDepth || len(f.cells) == maxCells
	if leadsBack := depth > 0 && t == f.serverType; tooMuch || leadsBack {
		return
	}
	c.kind, c.size = f.kind(t), f.word(t)
	switch k, inList := c.kind, c.list != nil; {
	case reflect.Bool <= k && k <= reflect.Uint64, k == reflect.String, k == reflect.Interface && inList:
		f.cells = append(f.cells, &c)
	case k == reflect.Pointer:
		c.optional = f.kind(f.elem(t)) != reflect.Struct
		c.number = append(slices.Clone(c.number), 0)
		f.walk(f.elem(t), c, depth+1)
	case k == reflect.Struct:
		f.walkFields(t, c, depth)
	case inList:
	case k == reflect.Interface:
		dynamic := f.word(f.follow(f.server, c.number))
		if methods := f.word(t + typeList + wordSize); methods > 0 {
			dynamic = f.word(dynamic + wordSize)
		}
		c.number = c.number.plus(wordSize)
		if f.kind(dynamic) == reflect.Pointer {
			f.walk(dynamic, c, depth+1)
		}
	case k == reflect.Slice && f.kind(f.elem(t)) == reflect.Uint8:
		c.kind = reflect.String
		f.cells = append(f.cells, &c)
	case k == reflect.Slice:
		c.name, c.list, c.number, c.stride = c.name+"[]", c.number, route{0}, f.word(f.elem(t))
		f.walk(f.elem(t), c, depth+1)
	case k == reflect.Map && f.kind(f.elem(t)) == reflect.Int && f.kind(f.word(t+typeList)) == reflect.Int:
		c.name = c.name + "[]"
		c.list = c.number
		f.cells = append(f.cells, &c)
	}
}

func (f *finder) walkFields(t uint64, c cell, depth int) {
	pkg := f.name(f.word(t + typeElem))
	if foreign.MatchString(pkg) {
		return
	}
	for i := range min(f.word(t+typeList+wordSize), maxCells) {
		field := f.word(t+typeList) + fieldSize*i
		d := c
		d.number = c.number.plus(f.word(field + 2*wordSize))
		if pkg != "sync/atomic" {
			d.name = Variable(strings.TrimPrefix(string(c.name)+"."+f.name(f.word(field)), "."))
		}
		f.walk(f.word(field+wordSize), d, depth+1)
	}
}

// read returns the number in the server or in an element.
func (c *cell) read(m memory, from uint64) int64 {
	switch at := m.follow(from, c.number); {
	case c.kind == reflect.String:
		return m.text(at)
	case c.kind != reflect.Interface:
		return m.integer(at, c.size)
	case m.kind(m.word(at)) == reflect.Int:
		return int64(m.word(m.word(at + wordSize)))
	case m.kind(m.word(at)) == reflect.String:
		return m.text(m.word(at + wordSize))
	}
	return 0
}

const checksummed = 32 // bytes

// Checksum returns the number that stands for a text in a Variable.
func Checksum(text []byte) int64 {
	return int64(crc32.ChecksumIEEE(text[:min(checksummed, len(text))]))
}

func (m memory) text(at uint64) int64 {
	return Checksum(m.at(m.word(at), min(checksummed, m.word(at+wordSize))))
}

// update reads the variable again. It reports whether it has changed, and how many numbers that has cost.
func (c *cell) update(m memory, server uint64) (changed bool, cost int) {
	var buffer [mapGroupSize]int64
	keep, tail := 0, buffer[:0]
	switch {
	case c.list == nil:
		tail = append(tail, c.read(m, server))
	case c.stride == 0:
		tail = m.smallMap(m.word(m.follow(server, c.list)), buffer[:])
	default:
		header := m.follow(server, c.list)
		first := m.word(header)
		size := m.word(header+wordSize) * c.stride
		raw := m.at(first, size)
		pointers := len(c.number) > 1 && size <= 8*wordSize // a few, whose targets may have changed
		if bytes.HasPrefix(raw, c.raw) && !pointers {
			keep = len(c.value)
		}
		same := uint64(keep) * c.stride
		c.raw = append(c.raw[:same], raw[same:]...)
		for at := same; at+c.stride <= uint64(len(raw)); at += c.stride {
			tail = append(tail, c.read(m, first+at))
		}
	}
	if slices.Equal(c.value[keep:], tail) {
		return false, 0
	}
	if keep == 0 {
		c.value = nil
	}
	c.value = append(c.value, tail...)
	return true, len(tail)
}

// smallMap reads a map from the numbers of servers to ints. Such a map has a single group: a control byte for
// each slot, and then the slots.
func (m memory) smallMap(at uint64, values []int64) []int64 {
	if m.word(at) == 0 || m.word(at+mapGroup+wordSize) != 0 {
		return nil
	}
	group := m.word(at + mapGroup)
	for i := range uint64(mapGroupSize) {
		slot := group + mapGroupSize + 2*wordSize*i
		if key := m.word(slot); m.integer(group+i, 1) >= 0 && key < mapGroupSize {
			values[key] = m.integer(slot+wordSize, wordSize)
		}
	}
	return values
}

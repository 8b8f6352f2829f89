package instrument

// This file maps code addresses (PCs) to source lines, using the table that Go's linker writes into a module's data.
// The module is untrusted, so reading past the end of the table returns zero values instead of panicking.

import (
	"bytes"
	"encoding/binary"
	"errors"
	"strings"
)

// A Line is a line of source code. File is the name that stack traces show.
type Line struct {
	File string
	Line int
}

// A lineTable is Go's table of functions and source lines (pclntab), starting at its header. The structs pcHeader and
// _func in package runtime define the layout. Package debug/gosym can't be used, because it can't read WebAssembly's
// addresses.
type lineTable []byte

const lineTableMagic = "\xf1\xff\xff\xff\x00\x00\x01\x08"

// Byte offsets of the fields in a lineTable's header. The first field is the number of functions, and the others are
// the offsets of subtables.
const (
	tableCount     = 8
	tableNames     = 32
	tableUnits     = 40
	tableFiles     = 48
	tableValues    = 56
	tableFunctions = 64
)

// Byte offsets in a function's descriptor, which is the struct _func in package runtime.
const (
	functionName  = 4
	functionFiles = 20
	functionLines = 24
	functionUnit  = 32
)

// maxAddresses is an upper bound for the number of PCs in one function.
const maxAddresses = 1 << 16

// findLineTable finds Go's table of source lines in a module's data section.
func findLineTable(s section) (lineTable, error) { return lineTableIn(initialMemory(s)) }

// initialMemory returns the memory content that a data section defines.
func initialMemory(s section) (memory []byte) {
	const maxData = 1 << 26
	r := reader{b: s.body}
	for n := r.u32(); n > 0 && r.err == nil; n-- {
		r.bytes(2) // skip the segment's kind and the opcode i32.const
		at := int(r.s32())
		r.byte() // skip the opcode that ends the offset
		data := r.bytes(r.u32())
		if at < 0 || at > maxData {
			break
		}

		memory = append(memory, make([]byte, max(0, at+len(data)-len(memory)))...)
		copy(memory[at:], data)
	}
	return memory
}

func lineTableIn(memory []byte) (lineTable, error) {
	at := bytes.Index(memory, []byte(lineTableMagic))
	if at < 0 {
		return nil, errors.New("the module has no table of lines in a known format")
	}
	return memory[at:], nil
}

func (t lineTable) bytesAt(at int) []byte { return t[min(at, len(t)):] }

// intAt returns the 32-bit number at an offset, without its sign bit.
func (t lineTable) intAt(at int) int {
	if b := t.bytesAt(at); len(b) >= 4 {
		return int(binary.LittleEndian.Uint32(b) &^ (1 << 31))
	}
	return 0
}

// stringAt returns the NUL-terminated string at an offset, truncated to 1,024 bytes.
func (t lineTable) stringAt(at int) string {
	b := t.bytesAt(at)
	b, _, _ = bytes.Cut(b[:min(len(b), 1024)], []byte{0})
	return string(b)
}

// descriptors maps the index of each of m's functions to the offset of its descriptor, if it has one.
//
// Several functions can have the same name, such as the copies of a closure whose parent was inlined in two places. The
// module and the table list them in the same order.
func (t lineTable) descriptors(m *module) map[int]int {
	unused := t.functions(len(m.types))
	offsets := map[int]int{}
	for i := m.imports; i < m.imports+len(m.types); i++ {
		if list := unused[m.names[i]]; len(list) > 0 {
			offsets[i], unused[m.names[i]] = list[0], list[1:]
		}
	}
	return offsets
}

// functions maps function names to the offsets of their descriptors. It reads at most `limit` functions. The names are
// spelled as in the module's name section, where "raft.(*Raft).Start" is "raft.__Raft_.Start".
func (t lineTable) functions(limit int) map[string][]int {
	mangle := func(r rune) rune {
		switch {
		case r == '.', '0' <= r && r <= '9', 'a' <= r && r <= 'z', 'A' <= r && r <= 'Z':
			return r
		}
		return '_'
	}

	all := map[string][]int{}
	list := t.intAt(tableFunctions)
	for i := range min(t.intAt(tableCount), limit) {
		f := list + t.intAt(list+8*i+4)
		name := strings.Map(mangle, t.stringAt(t.intAt(tableNames)+t.intAt(f+functionName)))
		all[name] = append(all[name], f)
	}
	return all
}

// values decodes a PC-value table, which assigns a number, such as the source line, to each PC of a function. It
// returns at most `limit` values. A value of -1 means that the PC has none.
func (t lineTable) values(offset, limit int) (list []int) {
	r := reader{b: t.bytesAt(t.intAt(tableValues) + offset)}
	for value := -1; offset > 0 && len(list) < limit; {
		// An entry consists of the change of the value, and the number of PCs that have the new value.
		change := int(r.u32())
		n := int(r.u32())
		atEnd := change == 0 && len(list) > 0 // only the first entry may leave the value as it is
		if n == 0 || atEnd {
			break
		}

		value += change>>1 ^ -(change & 1) // zigzag encoding: the lowest bit is the sign
		for range min(n, limit-len(list)) {
			list = append(list, max(-1, value))
		}
	}
	return list
}

// lines returns the source line of each PC of a function, but at most `limit` lines. f is the offset of the function's
// descriptor.
func (t lineTable) lines(f, limit int) (list []Line) {
	files := t.values(t.intAt(f+functionFiles), limit)
	for i, line := range t.values(t.intAt(f+functionLines), len(files)) {
		list = append(list, Line{t.file(f, files[i]), max(0, line)})
	}
	return list
}

// file returns the name of file n in a function's compilation unit. f is the offset of the function's descriptor.
func (t lineTable) file(f, n int) string {
	return t.stringAt(t.intAt(tableFiles) + t.intAt(t.intAt(tableUnits)+4*(t.intAt(f+functionUnit)+max(0, n))))
}

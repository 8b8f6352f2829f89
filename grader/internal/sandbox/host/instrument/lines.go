package instrument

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

// lineTable is Go's table of functions and their lines, from its header on: see pcHeader and _func in
// package runtime. Package debug/gosym can't read the addresses of WebAssembly.
type lineTable []byte

const lineTableMagic = "\xf1\xff\xff\xff\x00\x00\x01\x08"

// Offsets in the header of a lineTable.
const (
	tableCount     = 8
	tableNames     = 32
	tableUnits     = 40
	tableFiles     = 48
	tableValues    = 56
	tableFunctions = 64
)

// Offsets in the description of a function.
const (
	functionName  = 4
	functionFiles = 20
	functionLines = 24
	functionUnit  = 32
)

// maxAddresses is more than a function can have.
const maxAddresses = 1 << 16

// findLineTable returns the table in a data section.
func findLineTable(s section) (lineTable, error) { return lineTableIn(initialMemory(s)) }

// initialMemory returns what a data section puts into the memory.
func initialMemory(s section) (memory []byte) {
	const maxData = 1 << 26
	r := reader{b: s.body}
	for n := r.u32(); n > 0 && r.err == nil; n-- {
		r.bytes(2) // active, at i32.const
		at, _, data := int(r.s32()), r.byte(), r.bytes(r.u32())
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

func (t lineTable) intAt(at int) int {
	if b := t.bytesAt(at); len(b) >= 4 {
		return int(binary.LittleEndian.Uint32(b) &^ (1 << 31))
	}
	return 0
}

func (t lineTable) stringAt(at int) string {
	b := t.bytesAt(at)
	b, _, _ = bytes.Cut(b[:min(len(b), 1024)], []byte{0})
	return string(b)
}

// functions returns the offset of each function's description, by the name that it has in the module.
func (t lineTable) functions(limit int) map[string]int {
	mangle := func(r rune) rune {
		switch {
		case r == '.', '0' <= r && r <= '9', 'a' <= r && r <= 'z', 'A' <= r && r <= 'Z':
			return r
		}
		return '_'
	}
	all := map[string]int{}
	list := t.intAt(tableFunctions)
	for i := range min(t.intAt(tableCount), limit) {
		f := list + t.intAt(list+8*i+4)
		all[strings.Map(mangle, t.stringAt(t.intAt(tableNames)+t.intAt(f+functionName)))] = f
	}
	return all
}

// values decodes a table with a value for each address of a function, up to a number of addresses. -1 means none.
func (t lineTable) values(offset, limit int) (list []int) {
	r := reader{b: t.bytesAt(t.intAt(tableValues) + offset)}
	for value := -1; offset > 0 && len(list) < limit; {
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

// lines returns the line for each of the first addresses of function f.
func (t lineTable) lines(f, limit int) (list []Line) {
	files := t.values(t.intAt(f+functionFiles), limit)
	for i, line := range t.values(t.intAt(f+functionLines), len(files)) {
		list = append(list, Line{t.file(f, files[i]), max(0, line)})
	}
	return list
}

// file returns the name of a file by its number in function f.
func (t lineTable) file(f, n int) string {
	return t.stringAt(t.intAt(tableFiles) + t.intAt(t.intAt(tableUnits)+4*(t.intAt(f+functionUnit)+max(0, n))))
}

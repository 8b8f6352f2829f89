package instrument

// This file reads the names, frame sizes and inlined calls of a module's functions from the tables that Go's linker
// writes for stack traces. It builds on lineTable in lines.go.

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
)

// Byte offsets in a function's descriptor, which is the struct _func in package runtime. lines.go defines more of
// these offsets. The descriptor ends with an array that starts at functionTables. The array first points to the
// function's tables that map each PC to a value (pcdata), and then to its other data (funcdata).
const (
	functionArgs       = 8
	functionStack      = 16
	functionTableCount = 28
	functionDataCount  = 43
	functionTables     = 44

	inlineTable = 2 // index of the pcdata that maps each PC to an inlined call
	inlineData  = 3 // index of the funcdata that lists the inlined calls
)

// Field offsets and size, in bytes, of the struct inlinedCall in package runtime.
const (
	inlinedName   = 4
	inlinedParent = 8
	inlinedSize   = 16
)

// maxInlined is an upper bound for the nesting depth of inlined calls.
const maxInlined = 64

// A PC is a code address, as Go stores it on its stacks. The upper 16 bits identify the function, and the lower 16
// bits are a position in it.
type PC uint32

// firstFunction is the number that Go gives to a module's first function. A PC has this number in its upper 16 bits.
const firstFunction = 0x1000

// Function returns the index in Symbols.Functions of the function that contains pc. For an invalid PC, the index is
// out of range.
func (pc PC) Function() int { return int(pc>>16) - firstFunction }

// Start returns the first address of the same function.
func (pc PC) Start() PC { return pc &^ (maxAddresses - 1) }

// A Function is a function of a module.
type Function struct {
	Name      string   // as in stack traces
	Files     []string // the function's source file, followed by the files of inlined functions
	Inlined   []string // names of the functions that are inlined into this one
	Args      int      // size of the arguments and results, in bytes
	FrameSize uint32   // in bytes, without the return address

	offset int // offset of the function's descriptor in the line table; 0 if there is none
}

// A Call is one frame of a stack trace: a function and a source line in it.
type Call struct {
	Function string
	Line
}

// Symbols describes the functions of a module.
type Symbols struct {
	Functions []Function

	memory       lineTable // the module's whole initial memory; it has this type only to reuse the method intAt
	table        lineTable
	funcdataBase int // the address to which funcdata offsets are relative
}

// ReadSymbols returns the functions of a module that Go has compiled.
func ReadSymbols(wasm []byte) (*Symbols, error) {
	m, err := parse(wasm)
	if err != nil {
		return nil, err
	}

	s := new(Symbols)
	for _, section := range m.sections {
		if section.id == secData {
			s.memory = initialMemory(section)
		}
	}
	s.table, err = lineTableIn(s.memory)
	if err != nil {
		return nil, err
	}

	offsets := s.table.descriptors(m)
	for i := m.imports; i < m.imports+len(m.types); i++ {
		s.Functions = append(s.Functions, Function{offset: offsets[i]})
	}

	if !s.findFuncdataBase() {
		return nil, errors.New("the module has no table of inlined calls in a known format")
	}
	for i := range s.Functions {
		if f := &s.Functions[i]; f.offset > 0 {
			s.describe(f)
		}
	}
	return s, nil
}

// describe fills in the exported fields of f from its descriptor.
func (s *Symbols) describe(f *Function) {
	t := s.table
	// distinct decodes the table at the given offset, which has a value for each PC of the function. It returns the
	// first value, followed by the later values, sorted and without repetitions.
	distinct := func(offset int) []int {
		list := slices.Compact(t.values(offset, maxAddresses))
		slices.Sort(list[min(1, len(list)):])
		return slices.Compact(list)
	}

	f.Name = s.name(t.intAt(f.offset + functionName))
	f.Args = t.intAt(f.offset + functionArgs)
	for _, size := range distinct(t.intAt(f.offset + functionStack)) {
		f.FrameSize = max(f.FrameSize, uint32(size))
	}
	for _, file := range distinct(t.intAt(f.offset + functionFiles)) {
		f.Files = append(f.Files, t.file(f.offset, file))
	}
	if table, calls, ok := s.findInlineTables(f.offset); ok {
		for _, n := range distinct(table) {
			if n >= 0 {
				f.Inlined = append(f.Inlined, s.name(s.memory.intAt(calls+n*inlinedSize+inlinedName)))
			}
		}
	}
}

func (s *Symbols) name(offset int) string {
	return s.table.stringAt(s.table.intAt(tableNames) + offset)
}

// findInlineTables takes the offset of a function's descriptor. It returns the offset of the table that maps the
// function's PCs to inlined calls, and the address of the list of these calls. ok is false if the function has no
// inlined calls.
func (s *Symbols) findInlineTables(descriptor int) (table, calls int, ok bool) {
	t := s.table
	tables := t.intAt(descriptor + functionTableCount)
	if descriptor == 0 || tables <= inlineTable || t.intAt(descriptor+functionDataCount)&0xff <= inlineData {
		return 0, 0, false
	}
	table = t.intAt(descriptor + functionTables + 4*inlineTable)
	return table, s.funcdataBase + t.intAt(descriptor+functionTables+4*(tables+inlineData)), table > 0
}

// findFuncdataBase sets s.funcdataBase, and reports whether it succeeded. The value is a field of the runtime's struct
// moduledata, whose layout changes with each Go release. So the method tries each field until the inlined calls of all
// functions have valid names.
func (s *Symbols) findFuncdataBase() bool {
	const fields = 80

	// Find moduledata in memory by its first two words: pointers to the line table's header and to the function names.
	header := len(s.memory) - len(s.table)
	names := s.table.intAt(tableNames)
	start := binary.LittleEndian.AppendUint64(nil, uint64(header))
	module := bytes.Index(s.memory, binary.LittleEndian.AppendUint64(start, uint64(header+names)))

	lacksName := func(f Function) bool {
		_, calls, ok := s.findInlineTables(f.offset)
		name := s.memory.intAt(calls + inlinedName)
		return ok && !s.startsName(name)
	}
	for i := 0; module >= 0 && i < fields; i++ {
		s.funcdataBase = s.memory.intAt(module + 8*i)
		if !slices.ContainsFunc(s.Functions, lacksName) {
			return true
		}
	}
	return false
}

// startsName reports whether a function name starts at this offset in the table of names. It looks for the NUL byte
// that ends the previous name, so it returns false for the table's first name.
func (s *Symbols) startsName(offset int) bool {
	return offset != 0 && s.name(offset) != "" && s.name(offset-1) == ""
}

// At returns the function that contains an address, or nil.
func (s *Symbols) At(pc PC) *Function {
	if i := pc.Function(); i >= 0 && i < len(s.Functions) && s.Functions[i].offset > 0 {
		return &s.Functions[i]
	}
	return nil
}

// Calls returns the stack frames at pc, innermost first. There are several if pc is in inlined code. It returns nil if
// pc is not in a known function.
func (s *Symbols) Calls(pc PC) (list []Call) {
	f := s.At(pc)
	t := s.table
	if f == nil {
		return nil
	}

	address := int(pc - pc.Start())
	value := func(table int) int {
		if values := t.values(table, min(address+1, maxAddresses)); address < len(values) {
			return values[address]
		}
		return -1
	}

	table, calls, _ := s.findInlineTables(f.offset)
	for range maxInlined {
		line := Line{t.file(f.offset, value(t.intAt(f.offset+functionFiles))), value(t.intAt(f.offset + functionLines))}
		n := value(table)
		if n < 0 { // the address is not in inlined code
			return append(list, Call{f.Name, line})
		}
		call := calls + n*inlinedSize
		list = append(list, Call{s.name(s.memory.intAt(call + inlinedName)), line})
		address = s.memory.intAt(call + inlinedParent)
	}
	return list
}

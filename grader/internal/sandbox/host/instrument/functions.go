package instrument

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
)

// More offsets in the description of a function. Its tables, and then its data, follow functionTables.
const (
	functionArgs       = 8
	functionStack      = 16
	functionTableCount = 28
	functionDataCount  = 43
	functionTables     = 44

	inlineTable = 2 // has the inlined call for each address
	inlineData  = 3 // lists the inlined calls
)

// The description of an inlined call: see inlinedCall in package runtime.
const (
	inlinedName   = 4
	inlinedParent = 8
	inlinedSize   = 16
)

// maxInlined is more calls than Go inlines into each other.
const maxInlined = 64

// A PC is an address in a module's code, as on Go's stacks.
type PC uint32

const firstFunction = 0x1000

// Function returns an index in Symbols.Functions. It may be out of range.
func (pc PC) Function() int { return int(pc>>16) - firstFunction }

// Start returns the first address of the same function.
func (pc PC) Start() PC { return pc &^ (maxAddresses - 1) }

// A Function is a function of a module.
type Function struct {
	Name      string   // as in stack traces
	Files     []string // its own file, and those of inlined functions
	Inlined   []string // the names of these functions
	Args      int      // bytes of arguments and results
	FrameSize uint32   // without the return address

	offset int // of its description; 0 if it has none
}

// A Call is a function at one of its lines.
type Call struct {
	Function string
	Line
}

// Symbols describes the functions of a module.
type Symbols struct {
	Functions []Function

	memory       lineTable // all of the module's data
	table        lineTable
	funcdataBase int // the address from which the offsets of the functions' data count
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
	offsets := s.table.functions(len(m.types))
	for i := m.imports; i < m.imports+len(m.types); i++ {
		s.Functions = append(s.Functions, Function{offset: offsets[m.names[i]]})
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

func (s *Symbols) describe(f *Function) {
	t := s.table
	distinct := func(offset int) []int {
		list := slices.Compact(t.values(offset, maxAddresses))
		slices.Sort(list[min(1, len(list)):])
		return slices.Compact(list)
	}
	f.Name, f.Args = s.name(t.intAt(f.offset+functionName)), t.intAt(f.offset+functionArgs)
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

// findInlineTables returns the offset of a function's inlineTable and the address of its inlineData, if it has them.
func (s *Symbols) findInlineTables(f int) (table, calls int, ok bool) {
	t := s.table
	tables := t.intAt(f + functionTableCount)
	if f == 0 || tables <= inlineTable || t.intAt(f+functionDataCount)&0xff <= inlineData {
		return 0, 0, false
	}
	table = t.intAt(f + functionTables + 4*inlineTable)
	return table, s.funcdataBase + t.intAt(f+functionTables+4*(tables+inlineData)), table > 0
}

// findFuncdataBase sets s.data. It is a field of Go's moduledata, whose layout changes with each release. So this takes
// the field with which all inlined calls have names.
func (s *Symbols) findFuncdataBase() bool {
	const fields = 80
	header, names := len(s.memory)-len(s.table), s.table.intAt(tableNames)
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

// startsName reports whether a name other than the first begins at an offset. It follows the NUL of the one before.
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

// Calls returns the line at an address, and then the lines into which it was inlined.
func (s *Symbols) Calls(pc PC) (list []Call) {
	f, t := s.At(pc), s.table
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
		if n < 0 {
			return append(list, Call{f.Name, line})
		}
		call := calls + n*inlinedSize
		list = append(list, Call{s.name(s.memory.intAt(call + inlinedName)), line})
		address = s.memory.intAt(call + inlinedParent)
	}
	return list
}

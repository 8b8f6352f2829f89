package instrument

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/sandbox/goruntime"
)

// The names of the globals that an instrumented WebAssembly module exports.
const (
	FuelGlobal = "raftlab_fuel" // i64: the remaining "fuel", the program's budget for computation
	ExitGlobal = "raftlab_exit" // i64: the argument of os.Exit
	// The module's original globals are exported as OwnGlobal+"0", OwnGlobal+"1" and so on. The next number is an
	// added global that holds the number of memory pages. All exported globals and the memory together are the
	// complete state of a program.
	OwnGlobal = "raftlab_global"
)

// Overdraft is how far a program may exceed its budget for computation ("fuel") while it is inside Go's runtime, which
// can't be interrupted safely.
const Overdraft = 10_000_000

// StartFuel is the budget for computation with which a program starts.
const StartFuel = 25_000_000

// The inserted code calls these functions of the lab framework (the "kit"), which is linked into each program. They
// are found by the ends of their names.
const (
	kitGuest = "kit_guest."
	spinHook = kitGuest + "raftlabSpin" // reports that the fuel ran out
	exitHook = kitGuest + "raftlabExit" // reports a call of os.Exit
	turnHook = kitGuest + "raftlabTurn" // shuffles the scheduler's run queue
)

// Section IDs of the WebAssembly binary format.
const (
	secCustom = 0
	secType   = 1
	secImport = 2
	secFunc   = 3
	secTable  = 4
	secMemory = 5
	secGlobal = 6
	secExport = 7
	secStart  = 8
	secElem   = 9
	secCode   = 10
	secData   = 11
	secCount  = 12 // the number of data segments
)

type section struct {
	id   byte
	body []byte
	at   int // offset of body in the module, for error messages
}

// module describes the module to be instrumented.
type module struct {
	sections     []section
	goType       []bool         // by type index: whether it is (i32) -> i32, the type of all Go functions
	imports      int            // number of imported functions, which have the lowest indexes
	types        []uint64       // the type index of each function that is not imported
	names        map[int]string // function index -> name
	globals      uint64         // number of the module's own globals; the added globals follow them
	minPages     uint64         // initial size of the memory in pages
	hasDataCount bool           // whether a secCount section fixes the number of data segments

	// The indexes of the functions that findHooks looks for, or -1 if a function is missing.
	spin, exit, turn, osExit, runqget, malg, sigpanic int
	// unwinds contains the indexes of the functions that never return normally. Go calls them after a nil dereference
	// and when a stack must grow.
	unwinds map[int64]bool
}

// Module returns an instrumented version of wasm. Its memory is limited to maxPages pages, each 64 KiB. Module returns
// an error for code that Go does not generate, or if the lab framework (labs/kit) is not linked in.
//
// like is the Model that Module returned for a similar module, or nil. It saves time, and doesn't change the result.
func Module(wasm []byte, maxPages uint32, like *Model) ([]byte, *Model, error) {
	out, model, err := instrumentModule(wasm, maxPages, like)
	if err != nil {
		return nil, nil, fmt.Errorf("instrumenting the module: %w", err)
	}
	return out, model, nil
}

func instrumentModule(wasm []byte, maxPages uint32, like *Model) ([]byte, *Model, error) {
	m, err := parse(wasm)
	if err != nil {
		return nil, nil, err
	}
	if !like.fits(m) {
		like = nil
	}

	model := &Model{original: m.sections}
	out := append(make([]byte, 0, len(wasm)+len(wasm)/16), wasm[:8]...)
	for _, s := range m.sections {
		body := s.body
		switch s.id {
		case secMemory:
			body, err = limitMemory(s, maxPages)
		case secGlobal:
			body, err = m.addGlobals(s)
		case secExport:
			body, err = m.addExports(s)
		case secCode:
			body, err = m.rewriteCode(s, like)
			model.code = body
		case secData:
			if like != nil {
				body = like.data
			} else if !m.hasDataCount {
				body, err = joinData(s)
			}
			model.data = body
		}
		if err != nil {
			return nil, nil, fmt.Errorf("section %d at %#x: %w", s.id, s.at, err)
		}
		out = append(out, s.id)
		out = appendU(out, uint64(len(body)))
		out = append(out, body...)
	}
	return out, model, nil
}

const header = "\x00asm\x01\x00\x00\x00"

func parse(wasm []byte) (*module, error) {
	if len(wasm) < 8 || string(wasm[:8]) != header {
		return nil, errors.New("this is not a WebAssembly module of version 1")
	}

	m := &module{names: map[int]string{}, spin: -1, exit: -1, turn: -1, osExit: -1, runqget: -1, malg: -1, sigpanic: -1}
	r := reader{b: wasm, pos: 8}
	seen := map[byte]bool{}
	for r.left() > 0 && r.err == nil {
		id := r.byte()
		body := r.bytes(r.u32())
		if r.err != nil {
			break
		}
		if id > secCount {
			return nil, fmt.Errorf("unknown section %d", id)
		}
		if id != secCustom && seen[id] {
			return nil, fmt.Errorf("duplicate section %d", id)
		}

		seen[id] = true
		m.hasDataCount = m.hasDataCount || id == secCount
		s := section{id, body, r.pos - len(body)}
		m.sections = append(m.sections, s)
		if err := m.parseSection(s); err != nil {
			return nil, fmt.Errorf("section %d at %#x: %w", id, s.at, err)
		}
	}

	if r.err != nil {
		return nil, r.err
	}
	for _, id := range []byte{secType, secFunc, secMemory, secGlobal, secExport, secCode} {
		if !seen[id] {
			return nil, fmt.Errorf("section %d is missing: this is not a Go program", id)
		}
	}
	if seen[secStart] {
		return nil, errors.New("the module has a start function, which would run without fuel")
	}
	return m, m.findHooks()
}

// parseSection checks a section and fills in the fields of m that derive from it.
func (m *module) parseSection(s section) error {
	r := reader{b: s.body}
	switch s.id {
	case secCustom:
		if r.name() == "name" {
			m.parseNames(&r)
		}
	case secType:
		for n := r.u32(); n > 0 && r.err == nil; n-- {
			if form := r.byte(); form != 0x60 {
				r.fail("unknown type form %#x", form)
			}
			params := r.bytes(r.u32())
			results := r.bytes(r.u32())
			m.goType = append(m.goType, string(params) == "\x7f" && string(results) == "\x7f")
		}
	case secImport:
		for n := r.u32(); n > 0 && r.err == nil; n-- {
			mod := r.name()
			field := r.name()
			if kind := r.byte(); kind != 0 {
				r.fail("the import %s.%s is not a function", mod, field)
			}
			r.u32()
			if mod != "raftlab" && mod != "wasi_snapshot_preview1" {
				r.fail("the import %s.%s is neither from raftlab nor from wasi_snapshot_preview1", mod, field)
			}
			m.imports++
		}
	case secFunc:
		for n := r.u32(); n > 0 && r.err == nil; n-- {
			m.types = append(m.types, r.u32())
		}
	case secMemory: // limitMemory checks the rest
		r.u32()
		r.byte()
		m.minPages = r.u32()
	case secGlobal:
		m.globals = r.u32()
		// The inserted code uses Go's stack pointer, which must be global 0: a mutable i32 (type 0x7f).
		if t, mut := r.byte(), r.byte(); t != 0x7f || mut != 1 {
			r.fail("global 0 has type %#x, mutable %d; want a mutable i32, Go's SP", t, mut)
		}
	}
	return r.err
}

// parseNames reads the function names from the module's name section.
func (m *module) parseNames(r *reader) {
	for r.left() > 0 && r.err == nil {
		id := r.byte()
		sub := reader{b: r.bytes(r.u32())}
		if id != 1 { // subsection 1 holds the function names
			continue
		}
		for n := sub.u32(); n > 0 && sub.err == nil; n-- {
			i := sub.u32()
			m.names[int(i)] = sub.name()
		}
		if sub.err != nil {
			r.fail("function names: %v", sub.err)
		}
	}
}

// findHooks finds the functions that the inserted code uses.
func (m *module) findHooks() error {
	m.unwinds = make(map[int64]bool)
	for i, name := range m.names {
		if name == goruntime.Sigpanic || name == goruntime.Morestack || name == goruntime.Morestack+"_noctxt" {
			m.unwinds[int64(i)] = true
		}

		var hook *int
		switch {
		case strings.HasSuffix(name, spinHook):
			hook = &m.spin
		case strings.HasSuffix(name, exitHook):
			hook = &m.exit
		case strings.HasSuffix(name, turnHook):
			hook = &m.turn
		case name == "os.Exit":
			hook = &m.osExit
		case name == goruntime.Runqget:
			hook = &m.runqget
		case name == goruntime.Malg:
			hook = &m.malg
		case name == goruntime.Sigpanic:
			hook = &m.sigpanic
		default:
			continue
		}

		if *hook >= 0 {
			return fmt.Errorf("two functions are called %s", name)
		}
		if !m.isGo(i) {
			return fmt.Errorf("%s is not a Go function", name)
		}
		*hook = i
	}

	if m.spin < 0 || m.exit < 0 || m.turn < 0 {
		return fmt.Errorf("the functions ...%s, ...%s and ...%s are missing: "+
			"link the module with the kit and keep its function names", spinHook, exitHook, turnHook)
	}

	const unsupported = "the function %s is missing: raftlab does not support this Go release"
	if m.runqget < 0 {
		return fmt.Errorf(unsupported, goruntime.Runqget)
	}
	if m.sigpanic < 0 {
		return fmt.Errorf(unsupported, goruntime.Sigpanic)
	}
	return nil
}

// isGo reports whether function i has the type that all Go functions have.
func (m *module) isGo(i int) bool {
	f := i - m.imports
	hasCode := f >= 0 && f < len(m.types)
	return hasCode && m.types[f] < uint64(len(m.goType)) && m.goType[m.types[f]]
}

// MemoryError reports that a program's variables do not fit into the memory.
type MemoryError struct{ Needs, Allowed uint64 } // both in KiB

func (e *MemoryError) Error() string {
	return fmt.Sprintf("the program's data alone needs %d KiB of memory; %d KiB are allowed", e.Needs, e.Allowed)
}

// limitMemory sets the maximum size in the memory section.
func limitMemory(s section, maxPages uint32) ([]byte, error) {
	r := reader{b: s.body}
	n := r.u32()
	flags := r.byte()
	low := r.u32()
	if flags == 1 { // the memory already has a maximum; skip it
		r.u32()
	}

	switch {
	case r.err != nil:
		return nil, r.err
	case n != 1 || flags > 1 || r.left() > 0:
		return nil, errors.New("the module must have exactly one 32-bit memory that is not shared")
	case low > uint64(maxPages):
		return nil, &MemoryError{Needs: low * 64, Allowed: uint64(maxPages) * 64}
	}
	return appendU(appendU([]byte{1, 1}, low), uint64(maxPages)), nil // 1, 1: one memory, which has a maximum
}

// Indexes of the globals that are added after the module's own.
func (m *module) fuelGlobal() uint64    { return m.globals }
func (m *module) exitGlobal() uint64    { return m.globals + 1 }
func (m *module) scratchGlobal() uint64 { return m.globals + 2 } // i32, for temporary values
func (m *module) pagesGlobal() uint64   { return m.globals + 3 } // i32, the program's count of memory pages

// addGlobals returns the module's section of globals with four more: fuelGlobal, exitGlobal, scratchGlobal and
// pagesGlobal.
func (m *module) addGlobals(s section) ([]byte, error) {
	r := reader{b: s.body}
	b := appendU(nil, r.u32()+4)
	b = append(b, s.body[r.pos:]...)

	const i32, i64, mutable = 0x7f, 0x7e, 1
	b = append(appendS(append(b, i64, mutable, opI64Const), StartFuel), opEnd)
	b = append(b, i64, mutable, opI64Const, 0, opEnd)
	b = append(b, i32, mutable, opI32Const, 0, opEnd)
	return append(appendS(append(b, i32, mutable, opI32Const), int64(m.minPages)), opEnd), nil
}

// addExports extends the module's export section, so that it exports every global except scratchGlobal, which holds
// only temporary values.
func (m *module) addExports(s section) ([]byte, error) {
	r := reader{b: s.body}
	b := appendU(nil, r.u32()+3+m.globals)
	b = append(b, s.body[r.pos:]...)

	for _, name := range []string{FuelGlobal, ExitGlobal, OwnGlobal} {
		if strings.Contains(string(s.body), name) {
			return nil, fmt.Errorf("the module already exports %s: it is already instrumented", name)
		}
	}

	global := func(name string, i uint64) {
		b = appendU(b, uint64(len(name)))
		b = append(b, name...)
		b = appendU(append(b, 3), i) // 3: the export is a global
	}
	global(FuelGlobal, m.fuelGlobal())
	global(ExitGlobal, m.exitGlobal())
	for i := range m.globals {
		global(OwnGlobal+strconv.FormatUint(i, 10), i)
	}
	global(OwnGlobal+strconv.FormatUint(m.globals, 10), m.pagesGlobal())
	return b, nil
}

package instrument

import (
	"errors"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/sandbox/goruntime"
)

// A probe tells the host where the program is. It calls the kit's import stop with the complement of its
// number, the goroutine and SP. A new import would renumber all functions, and the engine would have to
// compile them again. Probes change no memory, so the program does exactly what it does without them.

// The numbers of probes.
const (
	ProbeEffect = iota // the kit is about to report an effect
	ProbeIdle          // no goroutine can run
	ProbeExit          // the goroutine ends
	ProbeServer        // an interface with a server is 8 bytes above SP
	ProbeBlock         // the first Block is about to run; the others follow
)

const (
	serverHook      = kitGuest + "remoteMethods"
	goroutineGlobal = 2
)

// A Block is code that runs without a jump. A call ends it.
type Block struct {
	Function int
	Head     Line // where the function begins
	// Lines has those of its calls and of its last instruction. Go records hardly any others.
	Lines []Line
}

// A blockProber adds probes to a module.
type blockProber struct {
	*module
	stop   uint64  // the import that probes call
	blocks []Block // blocks[i] has the probe ProbeBlock+i
}

// Probes returns wasm with a probe before each block of the functions in some files, and these blocks.
// Pass the result to Module.
func Probes(wasm []byte, wanted func(file string) bool) ([]byte, []Block, error) {
	m, err := parse(wasm)
	if err != nil {
		return nil, nil, err
	}
	p := &blockProber{module: m, stop: m.importIndex("stop")}
	table, err := lineTable(nil), errors.New("the module has no data")
	for _, s := range m.sections {
		if s.id == secData {
			table, err = findLineTable(s)
		}
	}
	if err != nil {
		return nil, nil, err
	}
	offsets := table.functions(len(p.types))
	out := m.withCode(len(wasm), func(i int, src []byte) []byte {
		name := p.names[i]
		f, known := offsets[name]
		switch first := table.lines(f, 1); {
		case strings.HasSuffix(name, kitGuest+"hostEmit"):
			return p.probeEntry(src, ProbeEffect)
		case name == goruntime.PollOneoff:
			return p.probeEntry(src, ProbeIdle)
		case name == goruntime.Goexit:
			return p.probeEntry(src, ProbeExit)
		case strings.HasSuffix(name, serverHook):
			return p.probeEntry(src, ProbeServer)
		case known && len(first) > 0 && wanted(first[0].File):
			return p.probeBlocks(src, i, table.lines(f, maxAddresses))
		}
		return src
	})
	return out, p.blocks, nil
}

// importIndex returns the index of an imported function, or 0.
func (m *module) importIndex(name string) (index uint64) {
	for _, s := range m.sections {
		if r := (reader{b: s.body}); s.id == secImport {
			for i := range r.u32() {
				if _, found, _, _ := r.name(), r.name(), r.byte(), r.u32(); found == name {
					index = i
				}
			}
		}
	}
	return index
}

// withCode returns the module, which had size bytes, with the code that change returns for each function.
func (m *module) withCode(size int, change func(i int, src []byte) []byte) []byte {
	out := append(make([]byte, 0, size+size/16), header...)
	for _, s := range m.sections {
		if r := (reader{b: s.body}); s.id == secCode {
			s.body = appendU(make([]byte, 0, len(r.b)+size/16), r.u32())
			for i := m.imports; r.left() > 0; i++ {
				code := change(i, r.bytes(r.u32()))
				s.body = append(appendU(s.body, uint64(len(code))), code...)
			}
		}
		out = append(appendU(append(out, s.id), uint64(len(s.body))), s.body...)
	}
	return out
}

func (p *blockProber) appendProbe(b []byte, n int) []byte {
	b = appendS(append(b, opI32Const), int64(^n))
	b = append(b, opGlobalGet, goroutineGlobal, opI32Wrap, opGlobalGet, sp, opCall)
	return appendU(b, p.stop)
}

// skipLocals returns a reader at the first instruction of a function.
func skipLocals(src []byte) reader {
	r := reader{b: src}
	for n := r.u32(); n > 0 && r.err == nil; n-- {
		r.u32()
		r.byte()
	}
	return r
}

// probeEntry adds a probe that runs when a function begins, but not when it goes on after a call.
func (p *blockProber) probeEntry(src []byte, n int) []byte {
	start := skipLocals(src).pos
	probe := p.appendProbe([]byte{opLocalGet, 0, opI32Const, 0, opI32Eq, opIf, blockEmpty}, n)
	return slices.Concat(src[:start], probe, []byte{opEnd}, src[start:])
}

// probeBlocks adds a probe to each block of a function. Its jump table says which addresses belong to
// which block: see jumps.
func (p *blockProber) probeBlocks(src []byte, function int, lines []Line) (out []byte) {
	r := skipLocals(src)
	in := instruction{}
	for r.left() > 0 && in.op != opBrTable {
		r.instruction(&in)
	}
	if in.op != opBrTable {
		return src
	}
	linesOf := map[int][]Line{}
	for address, block := range (*in.table)[:min(len(lines), len(*in.table))] {
		linesOf[int(block)] = append(linesOf[int(block)], lines[address])
	}
	for block, start := -1, 0; r.left() > 0; block, start = block+1, r.pos {
		// A block that the compiler has added only moves variables, or has the line of the one before it.
		// So has the first address after an inlined call.
		own := slices.Compact(slices.Clone(linesOf[block]))
		inherits := own != nil && slices.Contains(slices.Concat(linesOf[block-3], linesOf[block-2], linesOf[block-1]), own[0])
		if inherits && len(own) > 1 {
			own, inherits = own[1:], false
		}
		jumps, computes := r.skipBlock()
		computesOwnLine := computes && !inherits
		if own != nil && (jumps || computesOwnLine) {
			out = p.appendProbe(out, ProbeBlock+len(p.blocks))
			p.blocks = append(p.blocks, Block{function, lines[0], own})
		}
		out = append(out, src[start:r.pos]...)
	}
	return out
}

// skipBlock reads up to the end of a block. It reports whether the block has a condition, a call or a return,
// and whether it computes anything. A nop stands for an inlined call.
func (r *reader) skipBlock() (jumps, computes bool) {
	var in instruction
	for depth := 0; depth >= 0 && r.left() > 0; {
		r.instruction(&in)
		switch in.op {
		case opBlock, opLoop, opIf:
			depth, jumps = depth+1, true
		case opEnd:
			depth--
		case opNop, opReturn, opCall, opCallInd:
			jumps = true
		default:
			computes = computes || in.op > opF64Const
		}
	}
	return jumps, computes
}

package instrument

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/sandbox/goruntime"
)

// A Watch says which probes a function gets from Accesses.
type Watch struct {
	Loads, Stores bool
	Entry, Exit   bool
	// Calls selects calls in this function by their callee. It may be nil.
	Calls func(*Function) bool
}

// SiteKind says what a probe stands for, and which value it reports instead of SP.
type SiteKind byte

const (
	SiteLoad   SiteKind = iota // the address, without Offset
	SiteStore                  // likewise
	SiteLength                 // the size of the load and the store that follow
	SiteCall                   // Callee is about to be called: the address of its arguments
	SiteEntry                  // the function begins, and again if its stack has grown: likewise
	SiteExit                   // it returns: likewise, and the results follow the arguments
)

// A Site is a probe from Accesses. Its index is the probe's number.
type Site struct {
	Kind         SiteKind
	Size, Offset uint32 // Size is 0 after a SiteLength
	Callee       *Function
	// Its address is between these, inclusive. On WebAssembly, many instructions share an address,
	// and the address has the line of the last one.
	First, Last PC
}

// Accesses returns wasm with probes at loads, stores and calls. watch gets indexes in s.Functions.
// Pass the result to Module.
func Accesses(wasm []byte, s *Symbols, watch func(function int) Watch) ([]byte, []Site, error) {
	m, err := parse(wasm)
	if err != nil {
		return nil, nil, err
	}
	w := &accessProber{module: m, symbols: s, stop: m.importIndex("stop")}
	out := m.withCode(len(wasm), func(i int, src []byte) []byte {
		w.watch = watch(i - m.imports)
		accesses := w.watch.Loads || w.watch.Stores
		borders := w.watch.Entry || w.watch.Exit
		if wanted := accesses || borders; !wanted || !m.isGo(i) {
			return src
		}
		return w.rewrite(i, src)
	})
	return out, w.sites, nil
}

// A accessProber adds probes to functions, one after the other.
type accessProber struct {
	*module
	symbols *Symbols
	stop    uint64 // the import that probes call
	sites   []Site // of all functions so far, by the probe's number

	frameRewriter
	watch  Watch  // for the current function
	out    []byte // its new code; the next function reuses the buffer
	locals uint64 // how many the function had
	span   span   // of the current instruction
}

// A span has the first and the last address that an instruction may have.
type span struct{ first, last PC }

// Locals that a function gets, after its own.
const (
	localAddress = iota
	localSource
	localI32
	localI64
	localF32
	localF64
)

// newLocals declares them, as pairs of a count and a type.
const newLocals = "\x03\x7f\x01\x7e\x01\x7d\x01\x7c"

var (
	// accessSize has the bytes of each load and store, from opI32Load on.
	accessSize = []uint32{4, 8, 4, 8, 1, 1, 2, 2, 1, 1, 2, 2, 4, 4, 4, 8, 4, 8, 1, 2, 1, 2, 4}
	// localForStore has the local for the value of each store.
	localForStore = []uint64{localI32, localI64, localF32, localF64, localI32, localI32, localI64, localI64, localI64}
	// argumentsCode computes the address above the return address.
	argumentsCode = []byte{opGlobalGet, sp, opI32Const, returnSize, opI32Add}
)

// rewrite returns the code of function i with probes. It is valid until the next call.
func (w *accessProber) rewrite(i int, src []byte) []byte {
	r := reader{b: src}
	groups := r.u32()
	declared := r.pos
	w.locals = 1 // the parameter
	for n := groups; n > 0 && r.err == nil; n-- {
		w.locals += r.u32()
		r.byte()
	}
	w.out = appendU(w.out[:0], groups+uint64(len(newLocals)/2))
	w.out = append(append(w.out, src[declared:r.pos]...), newLocals...)
	for w.code = w.code[:0]; r.left() > 0; {
		w.code = append(w.code, instruction{})
		r.instruction(&w.code[len(w.code)-1])
	}

	start := PC(w.module.address(i)).Start()
	w.span = (span{start, start})
	if w.watch.Entry {
		w.out = append(w.out, opLocalGet, 0, opI32Const, 0, opI32Eq, opIf, blockEmpty)
		w.addProbe(Site{Kind: SiteEntry}, argumentsCode)
		w.out = append(w.out, opEnd)
	}
	private := w.findPrivateAccesses()
	spans := make([]span, len(w.code))
	for _, b := range w.splitBlocks(start) {
		w.assignSpans(b, spans)
		// Such a block copies pointers to a buffer that all goroutines share. The real store comes after it.
		isBarrier := slices.ContainsFunc(w.code[b.from:b.to], func(in instruction) bool {
			return in.op == opCall && strings.HasPrefix(w.names[int(in.arg)], goruntime.WriteBarrier)
		})
		for k := b.from; k < b.to; k++ {
			w.span = spans[k]
			if !private[k] && !isBarrier {
				w.addProbesBefore(k)
			}
			w.out = append(w.out, src[w.code[k].at:w.code[k].end]...)
		}
	}
	return w.out
}

// addProbesBefore adds the probes for instruction k.
func (w *accessProber) addProbesBefore(k int) {
	in, watch := w.code[k], w.watch
	switch op := in.op; {
	case op >= opI32Load && op <= opI64Load32U && watch.Loads:
		w.addLocalOp(opLocalTee, localAddress)
		w.addProbe(Site{Kind: SiteLoad, Size: accessSize[op-opI32Load], Offset: uint32(in.arg)}, w.localGetCode(localAddress))
	case op >= opI32Store && op <= opI64Store32 && watch.Stores:
		w.addLocalOp(opLocalSet, localForStore[op-opI32Store])
		w.addLocalOp(opLocalTee, localAddress)
		w.addProbe(Site{Kind: SiteStore, Size: accessSize[op-opI32Load], Offset: uint32(in.arg)}, w.localGetCode(localAddress))
		w.addLocalOp(opLocalGet, localForStore[op-opI32Store])
	case in.isBulk() && (watch.Loads || watch.Stores):
		w.addLocalOp(opLocalSet, localI32)
		w.addLocalOp(opLocalSet, localSource)
		w.addLocalOp(opLocalTee, localAddress)
		w.addProbe(Site{Kind: SiteLength}, w.localGetCode(localI32))
		if watch.Loads && in.arg == opMemoryCopy {
			w.addProbe(Site{Kind: SiteLoad}, w.localGetCode(localSource))
		}
		if watch.Stores {
			w.addProbe(Site{Kind: SiteStore}, w.localGetCode(localAddress))
		}
		w.addLocalOp(opLocalGet, localSource)
		w.addLocalOp(opLocalGet, localI32)
	case op == opCall && watch.Calls != nil:
		if callee := w.symbols.At(PC(w.module.address(int(in.arg)))); callee != nil && watch.Calls(callee) {
			w.addProbe(Site{Kind: SiteCall, Callee: callee}, argumentsCode)
		}
	case op == opReturn && watch.Exit && w.returnsNormally(k):
		w.addProbe(Site{Kind: SiteExit}, []byte{opGlobalGet, sp})
	}
}

// returnsNormally reports whether the return at k has the result 0. With 1, Go only unwinds the stack, and
// enters the function again later.
func (w *accessProber) returnsNormally(k int) bool {
	return k > 0 && w.matches(k-1, opI32Const) && w.code[k-1].arg == 0
}

func (w *accessProber) addLocalOp(op byte, n uint64) { w.out = appendU(append(w.out, op), w.locals+n) }
func (w *accessProber) localGetCode(n uint64) []byte { return appendU([]byte{opLocalGet}, w.locals+n) }

// addProbe adds a probe that reports the result of some code.
func (w *accessProber) addProbe(s Site, value []byte) {
	s.First = w.span.first
	s.Last = max(w.span.first, w.span.last)
	w.out = appendS(append(w.out, opI32Const), int64(^len(w.sites)))
	w.out = append(append(w.out, opGlobalGet, goroutineGlobal, opI32Wrap), value...)
	w.out = appendU(append(w.out, opCall), w.stop)
	w.sites = append(w.sites, s)
}

// A codeBlock has the instructions from one target of the jump table to the next, and their addresses.
type codeBlock struct {
	from, to int
	span
}

// splitBlocks divides all instructions of the function that begins at start.
func (w *accessProber) splitBlocks(start PC) []codeBlock {
	table := w.find(opBrTable, opEnd)
	if table < 0 {
		return []codeBlock{{0, len(w.code), span{start, start}}}
	}
	list := []codeBlock{{0, table + 2, span{start, start}}}
	k, first := table+2, start
	for _, t := range jumpTargets(*w.code[table].table) {
		from := k
		for depth := 0; depth >= 0 && k < len(w.code); k++ {
			switch w.code[k].op {
			case opBlock, opLoop, opIf:
				depth++
			case opEnd:
				depth--
			}
		}
		list = append(list, codeBlock{from, k, span{first, start + PC(t.last)}})
		first = start + PC(t.last) + 1
	}
	list[len(list)-1].to = len(w.code)
	return list
}

// assignSpans sets the spans of a block's instructions. A call shows its address, and a nop ends one. An address also ends
// where inlined code begins or ends, which the instructions don't show.
func (w *accessProber) assignSpans(b codeBlock, spans []span) {
	returnAddress := func(k int) (PC, bool) {
		pc := w.code[k].arg
		return PC(pc), w.matches(k, opI64Const, opI64Store) && int64(b.first) < pc && pc <= int64(b.last)
	}
	for k, first := b.from, b.first; k < b.to; k++ {
		spans[k].first = first
		if pc, ok := returnAddress(k); ok {
			first = min(pc+1, b.last) // only the check for nil calls from within a block, and it takes two addresses
		} else if w.matches(k, opNop) {
			first = min(first+1, b.last)
		}
	}
	for k, last := b.to-1, b.last; k >= b.from; k-- {
		if pc, ok := returnAddress(k); ok {
			last = pc - 1
		} else if w.matches(k, opNop) {
			last--
		}
		spans[k].last = last
	}
}

// findPrivateAccesses marks the loads and stores whose address is plainly in the frame or in the goroutine.
func (f *frameRewriter) findPrivateAccesses() []bool {
	marks := make([]bool, len(f.code))
	for i, in := range f.code {
		next := i + 1
		switch {
		case in.op == opGlobalGet && in.arg == goroutineGlobal && f.matches(next, opI32Wrap):
			next++
		case in.op != opLocalGet || in.arg != base:
			continue
		case f.matches(next, opI64ExtendU, opI64Const, opI64Add, opI32Wrap):
			next += 4
		case f.matches(next, opI64ExtendU, opI32Wrap):
			next += 2
		}
		if access := f.findAccess(next); access >= 0 {
			marks[access] = true
		}
	}
	return marks
}

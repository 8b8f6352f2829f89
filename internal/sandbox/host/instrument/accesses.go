package instrument

// This file inserts the race detector's probes. A probe is a call to the host that passes the probe's number, the
// current goroutine and one value, such as the address that the program is about to load or store.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/sandbox/goruntime"
)

// A Watch selects the probes that Accesses inserts into one function.
type Watch struct {
	Loads, Stores bool
	Entry, Exit   bool
	// Calls reports whether calls to the given callee get a probe. It may be nil. It is ignored unless at least one of
	// the other fields is set.
	Calls func(*Function) bool
}

// A SiteKind is the event that a probe reports. It determines the value that the probe passes to the host.
type SiteKind byte

const (
	// SiteLoad precedes a load. The value plus Site.Offset is the address.
	SiteLoad SiteKind = iota
	// SiteStore precedes a store. The value plus Site.Offset is the address.
	SiteStore
	// SiteLength precedes the SiteLoad and SiteStore of a bulk copy or fill. The value is the length in bytes.
	SiteLength
	// SiteCall precedes a call of Site.Callee. The value is the address of the arguments.
	SiteCall
	// SiteEntry is the start of a function, which runs again if the function first has to grow the stack. The value is
	// the address of the arguments.
	SiteEntry
	// SiteExit precedes a return. The value is the address of the arguments, which are followed by the results.
	SiteExit
)

// A Site describes a probe that Accesses inserted.
type Site struct {
	Kind         SiteKind
	Size, Offset uint32    // of a load or store, in bytes; Size is 0 if a SiteLength probe reports it
	Callee       *Function // set only for SiteCall
	// First and Last are inclusive bounds for the PC of the probed instruction. On WebAssembly, many instructions
	// share a PC, and Go records only the source line of the last one.
	First, Last PC
}

// Accesses inserts probes (calls to the host) at the loads, stores and calls of a WebAssembly module. It returns the
// new module, and a Site for each probe, indexed by the probe's number. The callback watch(i) selects the probes for
// s.Functions[i]. The new module must then be passed to the function [Module].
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

// An accessProber inserts the probes for Accesses, one function at a time.
type accessProber struct {
	*module
	symbols *Symbols
	stop    uint64 // index of the imported function that probes call
	sites   []Site // all probes so far, indexed by their number

	frameRewriter        // holds the current function's instructions
	watch         Watch  // the probes to insert into the current function
	out           []byte // the function's new code; the next function reuses the buffer
	locals        uint64 // number of locals in the original function
	span          span   // the possible PCs of the current instruction
}

// A span is an inclusive range of PCs.
type span struct{ first, last PC }

// Locals that hold an instruction's operands while its probe runs. They follow the function's own locals.
const (
	localAddress = iota
	localSource
	localI32
	localI64
	localF32
	localF64
)

// newLocals is the binary declaration of the added locals: three i32, one i64, one f32 and one f64.
const newLocals = "\x03\x7f\x01\x7e\x01\x7d\x01\x7c"

var (
	// accessSize is the number of bytes that a load or store accesses, indexed by its opcode minus opI32Load.
	accessSize = []uint32{4, 8, 4, 8, 1, 1, 2, 2, 1, 1, 2, 2, 4, 4, 4, 8, 4, 8, 1, 2, 1, 2, 4}
	// localForStore is the local whose type fits a store's value, indexed by the opcode minus opI32Store.
	localForStore = []uint64{localI32, localI64, localF32, localF64, localI32, localI32, localI64, localI64, localI64}
	// argumentsCode computes the address of a call's arguments, which lie just above the return address.
	argumentsCode = []byte{opGlobalGet, sp, opI32Const, returnSize, opI32Add}
)

// rewrite returns the code of function i with probes. The slice is valid until the next call.
func (w *accessProber) rewrite(i int, src []byte) []byte {
	// Copy the declarations of the locals, and add newLocals.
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

	w.code = w.code[:0]
	for r.left() > 0 {
		w.code = append(w.code, instruction{})
		r.instruction(&w.code[len(w.code)-1])
	}

	start := PC(w.module.address(i)).Start()
	w.span = span{start, start}
	if w.watch.Entry {
		// Local 0 is 0 when the function starts, but not when it resumes after a call.
		w.out = append(w.out, opLocalGet, 0, opI32Const, 0, opI32Eq, opIf, blockEmpty)
		w.addProbe(Site{Kind: SiteEntry}, argumentsCode)
		w.out = append(w.out, opEnd)
	}

	private := w.findPrivateAccesses()
	spans := make([]span, len(w.code))
	for _, b := range w.splitBlocks(start) {
		w.assignSpans(b, spans)
		// The garbage collector's write barrier copies pointers to a buffer that all goroutines share. That would look
		// like a race, so the barrier's block gets no probes. The program's own store comes after that block.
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

// addProbesBefore appends the probes that precede instruction k. They leave its operands on the stack unchanged.
func (w *accessProber) addProbesBefore(k int) {
	in := w.code[k]
	watch := w.watch
	switch op := in.op; {
	case op >= opI32Load && op <= opI64Load32U && watch.Loads:
		w.addLocalOp(opLocalTee, localAddress)
		site := Site{Kind: SiteLoad, Size: accessSize[op-opI32Load], Offset: uint32(in.arg)}
		w.addProbe(site, w.localGetCode(localAddress))

	case op >= opI32Store && op <= opI64Store32 && watch.Stores:
		w.addLocalOp(opLocalSet, localForStore[op-opI32Store])
		w.addLocalOp(opLocalTee, localAddress)
		site := Site{Kind: SiteStore, Size: accessSize[op-opI32Load], Offset: uint32(in.arg)}
		w.addProbe(site, w.localGetCode(localAddress))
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

// returnsNormally reports whether the return instruction at index k returns 0. A Go function returns 1 if it only
// unwinds the WebAssembly stack, and will be resumed later.
func (w *accessProber) returnsNormally(k int) bool {
	return k > 0 && w.matches(k-1, opI32Const) && w.code[k-1].arg == 0
}

func (w *accessProber) addLocalOp(op byte, n uint64) { w.out = appendU(append(w.out, op), w.locals+n) }
func (w *accessProber) localGetCode(n uint64) []byte { return appendU([]byte{opLocalGet}, w.locals+n) }

// addProbe appends a call that reports the site s to the host. `value` is the code that computes the reported value,
// such as an address.
func (w *accessProber) addProbe(s Site, value []byte) {
	s.First = w.span.first
	s.Last = max(w.span.first, w.span.last)
	// Probes reuse the imported function "stop". A negative first argument, ^number, marks the call as a probe.
	w.out = appendS(append(w.out, opI32Const), int64(^len(w.sites)))
	w.out = append(append(w.out, opGlobalGet, goroutineGlobal, opI32Wrap), value...)
	w.out = appendU(append(w.out, opCall), w.stop)
	w.sites = append(w.sites, s)
}

// A codeBlock is the code from one target of a function's jump table to the next.
type codeBlock struct {
	from, to int // the half-open range [from, to) of instruction indexes
	span
}

// splitBlocks divides the current function into blocks. start is the function's first PC.
func (w *accessProber) splitBlocks(start PC) []codeBlock {
	table := w.find(opBrTable, opEnd)
	if table < 0 {
		return []codeBlock{{0, len(w.code), span{start, start}}}
	}

	// The first block is the jump table itself. Each later block extends to the next unmatched end instruction.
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

// assignSpans works out which program counters (PCs) Go may have assigned to each instruction k in a block, and stores
// that range in spans[k]. There are two clues: a call stores its return address as a constant, and a nop advances the
// PC by one. The result is only a range, because the PC also advances invisibly where inlined code begins or ends.
func (w *accessProber) assignSpans(b codeBlock, spans []span) {
	returnAddress := func(k int) (PC, bool) {
		pc := w.code[k].arg
		return PC(pc), w.matches(k, opI64Const, opI64Store) && int64(b.first) < pc && pc <= int64(b.last)
	}

	// Find the lower bounds in a forward pass.
	for k, first := b.from, b.first; k < b.to; k++ {
		spans[k].first = first
		if pc, ok := returnAddress(k); ok {
			// The only call in the middle of a block is the panic of a nil check, which takes two PCs.
			first = min(pc+1, b.last)
		} else if w.matches(k, opNop) {
			first = min(first+1, b.last)
		}
	}

	// Find the upper bounds in a backward pass.
	for k, last := b.to-1, b.last; k >= b.from; k-- {
		if pc, ok := returnAddress(k); ok {
			last = pc - 1
		} else if w.matches(k, opNop) {
			last--
		}
		spans[k].last = last
	}
}

// findPrivateAccesses reports for each instruction whether it is a load or store that directly addresses the stack
// frame or the goroutine's descriptor. These accesses need no probes.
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

package host

// This file turns a program's output into effects. The first PrintKept bytes go into the trace, and so into its hash.
// The rest is overflow, which the simulator only passes to watchers that ask for it.

import (
	"bytes"
	"slices"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// overflowKept is how much overflow a step keeps at least, in bytes. It is enough for the last lines in a report or in
// the debugger. Without a limit, a loop that prints would take PrintMax bytes of memory.
const overflowKept = 16 << 10

// overflowPiece is the size from which a step's whole output continues in another effect, in bytes. Growing a single
// slice to many megabytes would take several times as much memory.
const overflowPiece = 256 << 10

// WithWholeOutput returns a factory whose servers drop none of their output.
func WithWholeOutput(factory sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		s := factory(node, incarnation, seed)
		if s, ok := s.(*server); ok {
			s.process.wholeOutput = true
		}
		return s
	}
}

// print adds the program's output to the effects of the current step.
func (p *process) print(stderr bool, b []byte) {
	if stderr {
		p.captureRuntimeError(b)
	}

	before := p.printedBytes
	p.printedBytes += uint64(len(b))
	switch {
	case p.printedBytes > PrintMax:
		p.stop(stopOutput, nil)
	case len(b) == 0:
	case p.printedBytes <= PrintKept:
		p.addPrint(stderr, b)
	case before <= PrintKept:
		room := PrintKept - before
		p.addPrint(stderr, append(b[:room:room], limits.OutputNotice...))
		p.addOverflow(b[room:])
	default:
		p.addOverflow(b)
	}
}

// addPrint adds output for the trace. Consecutive writes to the same stream become one effect.
func (p *process) addPrint(stderr bool, b []byte) {
	if n := len(p.fx); n > 0 && p.fx[n-1].Kind == sim.Print && p.fx[n-1].Flag == stderr {
		p.fx[n-1].Data = append(p.fx[n-1].Data, b...)
		return
	}
	p.fx = append(p.fx, sim.Effect{Kind: sim.Print, Flag: stderr, Data: bytes.Clone(b)})
}

func isOverflow(e *sim.Effect) bool { return e.Kind == sim.Print && e.More != nil }

// addOverflow adds output that the trace has no room for.
func (p *process) addOverflow(b []byte) {
	if !p.wholeOutput && p.overflowBytes+len(b) > 2*overflowKept {
		b = b[max(0, len(b)-overflowKept):]
		p.trimOverflow(overflowKept - len(b))
	}

	if p.overflowBytes == 0 {
		p.firstOverflow = len(p.fx)
	}
	if p.overflowBytes == 0 || !isOverflow(&p.fx[len(p.fx)-1]) || len(p.fx[len(p.fx)-1].More) > overflowPiece {
		p.fx = append(p.fx, sim.Effect{Kind: sim.Print})
	}
	last := &p.fx[len(p.fx)-1]
	last.More = append(last.More, b...)
	p.overflowBytes += len(b)
}

// trimOverflow drops the oldest overflow of the current step, so that at most `keep` bytes remain.
func (p *process) trimOverflow(keep int) {
	if p.overflowBytes <= keep {
		return
	}

	kept, next := p.firstOverflow, p.firstOverflow
	for ; p.overflowBytes > keep; next++ {
		e := p.fx[next]
		if isOverflow(&e) {
			n := min(len(e.More), p.overflowBytes-keep)
			p.overflowBytes -= n
			if n == len(e.More) {
				continue
			}
			e.More = slices.Delete(e.More, 0, n)
		}
		p.fx[kept] = e
		p.firstOverflow = kept
		kept++
	}
	p.fx = slices.Delete(p.fx, kept, next)
}

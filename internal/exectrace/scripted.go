package exectrace

// This file lets tests build the trace of a service by hand, without compiling it.

import "github.com/raftlab/raftlab/internal/sim"

// A Scripted is a goroutine in such a trace. A test calls its methods to record what the goroutine does.
type Scripted struct{ s *tracedServer }

// Script returns a new goroutine on a node. It is not a method of Recorder, because the linker keeps all exported
// methods, and would put this file into the product.
func Script(r *Recorder, node int) Scripted {
	s := &tracedServer{r: r, node: node, goroutines: map[uint32]int32{}}
	s.goroutine = s.newGoroutine(0)
	return Scripted{s}
}

// ID returns the goroutine's ID in the trace.
func (g Scripted) ID() int32 { return g.s.goroutine }

// Handle makes g the handler of a request that has arrived. The record is the RecSend of an RPC, or a RecRequest.
func (g Scripted) Handle(request *sim.Record) {
	r := g.s.r
	r.requests.beginHandler(&r.trace, g.ID(), 0, requestID{request.ID, request.Kind == sim.RecRequest})
}

// Execute adds a statement of g.
func (g Scripted) Execute(s *Statement) {
	g.s.mark(Ran, s.number)
	g.s.r.flush()
}

// Emit adds an effect of g, such as a message or a save.
func (g Scripted) Emit(rec *sim.Record) {
	g.s.mark(Recorded, 0)
	g.s.r.Watch(rec)
}

// Store records that g changes its server's state to the given one.
func (g Scripted) Store(state State) {
	t := &g.s.r.trace
	g.s.markWrite(&cell{name: stateIndex, value: []int64{int64(len(t.states))}})
	t.states = append(t.states, state)
	g.s.r.flush()
}

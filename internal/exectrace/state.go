package exectrace

// This file traces the whole state of a service. After each statement that may store something, it reads the state from
// the server's memory, and adds it to the trace if it has changed.

import (
	"go/ast"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
)

// A State holds everything that is reachable from a service's server, except the structs of Raft and of libraries.
type State struct {
	Server, At int    // At is an index into Trace.Marks
	Value      *Value // the state from At on
	Previous   *Value // the state before At; nil if the server has just started
	Boot       bool   // the state was made by the function that starts the server
	Printed    uint64 // as in a Version
}

// stateIndex is a pseudo-variable. Each new State is recorded as a write to it, which orders the State among the
// trace's other events. The written value is an index into Trace.states.
const stateIndex Variable = "[]"

// States returns the successive states of all servers, in execution order. It is empty unless Recorder.Service was set.
func (t *Trace) States() (list []State) {
	for server := range t.Servers {
		for _, v := range t.history[variableKey{server, stateIndex}] {
			s := t.states[v.Element(0)]
			s.At, s.Printed = v.At, v.Printed
			list = append(list, s)
		}
	}
	slices.SortFunc(list, func(a, b State) int { return a.At - b.At })
	return list
}

// StatesOfStep returns the states that a server got in the step that begins with the given simulator event.
func (t *Trace) StatesOfStep(server, record int) (list []State) {
	from := t.PositionAtOrAfter(record)
	for _, v := range slices.Backward(t.Versions(server, stateIndex, t.StepEnd(from))) {
		if v.At < from {
			break
		}
		s := t.states[v.Element(0)]
		s.At, s.Printed = v.At, v.Printed
		list = append(list, s)
	}
	slices.Reverse(list)
	return list
}

// Stores reports whether the statement may modify a data structure: it assigns to something other than a plain
// identifier, or calls Decode, delete or clear.
func (s *Statement) Stores() bool {
	var targets []ast.Expr
	switch n := s.Node.(type) {
	case *ast.AssignStmt:
		targets = n.Lhs
	case *ast.IncDecStmt:
		targets = []ast.Expr{n.X}
	}

	return s.Call("Decode", "delete", "clear") != nil || slices.ContainsFunc(targets, func(e ast.Expr) bool {
		_, local := e.(*ast.Ident)
		return !local
	})
}

// MayChangeState is like Stores, but also accepts the library functions that write to their arguments.
func (s *Statement) MayChangeState() bool {
	return s.Stores() || s.Call("Unmarshal", "Copy", "copy", "DeleteFunc", "Insert", "Store") != nil
}

// MayChange reports whether the statement may change the value at a path. An assignment to other fields doesn't, but one
// through a local variable may, as in *s = shard{}.
func (s *Statement) MayChange(p Path) bool {
	reaches := func(a assignment) bool {
		field, isField := strings.CutPrefix(a.name, ".")
		return !isField || slices.ContainsFunc(p, func(step Step) bool { return step.Name == field })
	}
	return s.MayChangeState() && (s.assignments == nil || slices.ContainsFunc(s.assignments, reaches))
}

// A stateWatcher follows a server's state until the server crashes.
type stateWatcher struct {
	roots     [][2]uint64 // the type and the address of each value with RPC handlers
	types     map[uint64]*goType
	last      *Value // the state at the last reading
	readsLeft int    // how many of the next calls of watchState must read the state
	readings  int    // how often the state has been read
}

// watchState reads the server's state if it may have changed. It is called at each probe (a callback inserted into the
// student's code), before that probe's events are added to the trace. `number` identifies the probe, and sp is the
// program's stack pointer. In the middle of an assignment, the reading is left to the next probe.
func (s *tracedServer) watchState(m memory, number int, sp uint32, inAssignment bool) {
	w := &s.state
	boot := number == instrument.ProbeServer
	if boot {
		// The server's RPC methods are being registered, and the server is on the stack as an interface value.
		at := uint64(sp) + wordSize
		w.roots = append(w.roots, [2]uint64{m.elem(m.word(at)), m.word(at + wordSize)})
		w.types = map[uint64]*goType{}
		w.readsLeft = 1
	}

	blocks := s.r.trace.blocks
	b := number - instrument.ProbeBlock
	isBlock := 0 <= b && b < len(blocks)
	if w.readsLeft > 0 && w.roots != nil && !inAssignment {
		// A block without statements may belong to an inlined library function, such as the loop of maps.Copy.
		if !isBlock || len(blocks[b]) > 0 {
			w.readsLeft--
		}
		s.readState(m, boot)
	}

	if isBlock && slices.ContainsFunc(blocks[b], (*Statement).MayChangeState) {
		// Read the state at the next two probes. The store may be in the next block, as after a bounds check, although
		// Go's line table doesn't list the statement again.
		w.readsLeft = 2
	}
}

// visitsPerCost is the number of values that a stateReader visits in one unit of Recorder.Cost.
const visitsPerCost = 12

// readState reads the server's state, and records it if it differs from the last reading.
func (s *tracedServer) readState(m memory, boot bool) {
	w := &s.state
	w.readings++
	r := stateReader{memory: m, types: w.types}
	b := builder{old: w.last}
	for i, root := range w.roots {
		step := Step{Embedded, strconv.Itoa(i)}
		b.add(step, r.readTarget(root[0], root[1], b.previous(step), 0))
	}
	state := b.finish(Struct)

	t := &s.r.trace
	s.r.spend(r.work / visitsPerCost)
	switch {
	case r.work > maxStateWork:
		// The reading is incomplete, so the unread values would appear to be deleted. End the trace instead.
		t.Full, t.StateTooLarge = true, true
		s.r.ended = true
	case state != w.last:
		s.markWrite(&cell{name: stateIndex, value: []int64{int64(len(t.states))}})
		t.states = append(t.states, State{Server: s.node, Value: state, Previous: w.last, Boot: boot})
		w.last = state
		s.r.spend(1 + r.copied/bytesPerCost)
	}
}

package activity

import (
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/sim"
)

// A turn is one execution of a path.
type turn struct {
	goroutine int32
	positions []int                // of its statements in the tape
	first     bool                 // of its goroutine
	latest    bool                 // of its goroutine, and not the end of a handler
	waitedAt  *exectrace.Statement // the end of the turn before, or nil

	request *sim.Record // the call that its handler goes on to answer, or nil
	resumed bool        // an earlier turn has begun to handle request
	after   *sim.Record // the goroutine's own call that has just returned, or nil
	reply   *sim.Record // to after; nil if that call has failed
	sends   *sim.Record // the call or reply with which it ends, or nil
}

// involves reports whether a turn handles a message from a node, or sends one to it.
func (u *turn) involves(node int) bool {
	return (u.request != nil && u.request.Node == node) || (u.after != nil && u.after.Peer == node) ||
		(u.sends != nil && u.sends.Peer == node)
}

func isReply(send *sim.Record) bool { return sim.MsgKind(send.Term) == sim.MsgReply }

// A splitter divides the statements of one node into turns.
type splitter struct {
	*exectrace.Trace
	turns    []*turn
	open     map[int32]*turn   // by goroutine
	job      map[int32][]*turn // since the goroutine's last reply: the kit reuses it for further handlers
	running  int32             // the goroutine of the last statement in this step, or 0
	previous map[frame]*exectrace.Statement

	messages map[uint64]*sim.Record // by ID
	callers  map[uint64]*turn       // by the ID of a call that has not returned
	observer map[int32]bool         // the goroutines in which the grader calls GetState
}

// A frame is a function in a goroutine.
type frame struct {
	goroutine int32
	function  *ast.FuncDecl
}

// turnsOf returns the turns of a node, in the order in which they begin.
func turnsOf(t *exectrace.Trace, node int) []*turn {
	s := &splitter{
		Trace: t, open: map[int32]*turn{}, job: map[int32][]*turn{}, previous: map[frame]*exectrace.Statement{},
		messages: map[uint64]*sim.Record{}, callers: map[uint64]*turn{}, observer: map[int32]bool{},
	}
	for at, m := range t.Marks {
		rec := t.Record(at)
		if rec != nil && rec.Kind == sim.RecSend {
			s.messages[rec.ID] = rec
		}
		switch {
		case int(m.Server) != node:
		case rec != nil:
			s.record(rec, m.Goroutine)
		case m.Kind == exectrace.Idle:
			s.switchTo(0)
		case m.Kind == exectrace.Ran && !m.OfStarter:
			s.switchTo(m.Goroutine)
			s.add(m.Goroutine, at)
		}
	}
	for _, turns := range s.job {
		turns[len(turns)-1].latest = true
	}
	return slices.DeleteFunc(s.turns, func(u *turn) bool { return s.observer[u.goroutine] })
}

// precedesRunningLoop reports whether the statement at a position stands before a loop that another one is in. The tape
// can list such a statement again in each round.
func (s *splitter) precedesRunningLoop(at int, inside *exectrace.Statement) bool {
	for next := at + 1; inside != nil && next < len(s.Marks) && s.Marks[next].InBlock; next++ {
		loop := s.Statement(next)
		if (is[*ast.ForStmt](loop) || is[*ast.RangeStmt](loop)) && loop.Parent == s.Statement(at).Parent && within(inside, loop) {
			return true
		}
	}
	return false
}

func (s *splitter) add(goroutine int32, at int) {
	f := frame{goroutine, s.Statement(at).Function}
	if s.precedesRunningLoop(at, s.previous[f]) {
		return
	}
	s.previous[f] = s.Statement(at)

	u := s.open[goroutine]
	if u == nil {
		u = s.begin(goroutine)
	}
	if len(u.positions) == 0 {
		s.turns = append(s.turns, u)
		s.job[goroutine] = append(s.job[goroutine], u)
		if u.after != nil { // any later reply comes too late
			delete(s.callers, u.after.ID)
		}
	}
	u.positions = append(u.positions, at)
}

func (s *splitter) begin(goroutine int32) *turn {
	before := s.open[goroutine]
	u := &turn{goroutine: goroutine, first: before == nil}
	if before != nil && len(before.positions) > 0 {
		u.waitedAt = s.Statement(before.positions[len(before.positions)-1])
	}
	s.open[goroutine] = u
	return u
}

// switchTo ends the turn of the running goroutine, if another one takes over because it waits.
func (s *splitter) switchTo(goroutine int32) {
	if u := s.open[s.running]; u != nil && goroutine != s.running {
		wait := s.lastWait(u)
		// The simulation can pause a goroutine within Call. That turn ends only when the request leaves.
		if wait >= 0 && s.Statement(u.positions[wait]).Call("Call") == nil {
			u.positions = u.positions[:wait+1]
			s.begin(s.running)
		}
	}
	s.running = goroutine
}

// lastWait returns the index of the statement at which a turn may wait now, or -1. The tape lists simple statements
// that follow a wait, such as continue, before they have run.
func (s *splitter) lastWait(u *turn) int {
	for i, at := range slices.Backward(u.positions) {
		statement := s.Statement(at)
		if mayWait(s.Code, statement) {
			return i
		}
		if statement.Calls != nil || !s.Marks[at].InBlock {
			break
		}
	}
	return -1
}

func (s *splitter) record(rec *sim.Record, goroutine int32) {
	switch rec.Kind {
	case sim.RecObserve:
		s.observer[goroutine] = true
	case sim.RecReceive:
		if m := s.messages[rec.ID]; m != nil && isReply(m) && s.callers[m.Call] != nil {
			s.callers[m.Call].reply = m
			delete(s.callers, m.Call)
		}
	case sim.RecRespond:
		s.begin(goroutine)
		delete(s.job, goroutine)
	case sim.RecSend:
		s.send(rec, goroutine)
	}
}

func (s *splitter) send(rec *sim.Record, goroutine int32) {
	u := s.open[goroutine]
	if u == nil { // its code has no probes
		return
	}
	u.sends = rec
	if !isReply(rec) {
		u.positions = s.upToCall(u)
	}

	next := s.begin(goroutine)
	if !isReply(rec) {
		next.after = rec
		s.callers[rec.ID] = next
		return
	}

	for i, earlier := range s.job[goroutine] {
		earlier.request = s.messages[rec.Call]
		earlier.resumed = i > 0
	}
	delete(s.job, goroutine)
}

// upToCall returns the positions of a turn without the statements that can run only after its Call has returned. The
// tape lists them in the block of the Call, or of an inlined call that leads to it, if they compile to nothing.
func (s *splitter) upToCall(u *turn) (kept []int) {
	calling := map[string]bool{"Call": true} // the functions that wait for the reply
	var call *exectrace.Statement            // of such a function, in the current block
	for i, at := range u.positions {
		statement := s.Statement(at)
		if !s.Marks[at].InBlock {
			call = nil
		}

		hasReturned := i == 0 && u.after != nil
		waits := slices.ContainsFunc(statement.Calls, func(c *ast.CallExpr) bool { return calling[exectrace.Callee(c)] })
		switch {
		case waits && !hasReturned:
			call = statement
			calling[statement.Function.Name.Name] = true
		case call != nil && statement.Function == call.Function && statement.Node.Pos() > call.Node.Pos():
			continue
		}
		kept = append(kept, at)
	}
	return kept
}

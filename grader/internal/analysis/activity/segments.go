package activity

import (
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/sim"
)

// A segment is one execution of a path.
type segment struct {
	goroutine int32
	positions []int                // of its statements in the tape
	isFirst   bool                 // of its goroutine
	isLast    bool                 // of its goroutine, and not the end of a handler
	waitedAt  *exectrace.Statement // the end of the turn before, or nil

	request      *sim.Record // the call that its handler goes on to answer, or nil
	resumed      bool        // an earlier turn has begun to handle request
	returnedCall *sim.Record // the goroutine's own call that has just returned, or nil
	reply        *sim.Record // to after; nil if that call has failed
	sentMessage  *sim.Record // the call or reply with which it ends, or nil
}

// involves reports whether a turn handles a message from a node, or sends one to it.
func (seg *segment) involves(node int) bool {
	return (seg.request != nil && seg.request.Node == node) || (seg.returnedCall != nil && seg.returnedCall.Peer == node) ||
		(seg.sentMessage != nil && seg.sentMessage.Peer == node)
}

func isReply(send *sim.Record) bool { return sim.MsgKind(send.Term) == sim.MsgReply }

// A splitter divides the statements of one node into turns.
type splitter struct {
	*exectrace.Trace
	segments   []*segment
	open       map[int32]*segment   // by goroutine
	sinceReply map[int32][]*segment // since the goroutine's last reply: the kit reuses it for further handlers
	running    int32                // the goroutine of the last statement in this step, or 0
	previous   map[frame]*exectrace.Statement

	messages   map[uint64]*sim.Record // by ID
	callers    map[uint64]*segment    // by the ID of a call that has not returned
	isObserver map[int32]bool         // the goroutines in which the grader calls GetState
}

// A frame is a function in a goroutine.
type frame struct {
	goroutine int32
	function  *ast.FuncDecl
}

// splitIntoSegments returns the turns of a node, in the order in which they begin.
func splitIntoSegments(t *exectrace.Trace, node int) []*segment {
	s := &splitter{
		Trace: t, open: map[int32]*segment{}, sinceReply: map[int32][]*segment{}, previous: map[frame]*exectrace.Statement{},
		messages: map[uint64]*sim.Record{}, callers: map[uint64]*segment{}, isObserver: map[int32]bool{},
	}
	for at, m := range t.Marks {
		rec := t.Record(at)
		if rec != nil && rec.Kind == sim.RecSend {
			s.messages[rec.ID] = rec
		}
		switch {
		case int(m.Server) != node:
		case rec != nil:
			s.handleRecord(rec, m.Goroutine)
		case m.Kind == exectrace.Idle:
			s.switchTo(0)
		case m.Kind == exectrace.Ran && !m.RunsInParent:
			s.switchTo(m.Goroutine)
			s.add(m.Goroutine, at)
		}
	}
	for _, segments := range s.sinceReply {
		segments[len(segments)-1].isLast = true
	}
	return slices.DeleteFunc(s.segments, func(seg *segment) bool { return s.isObserver[seg.goroutine] })
}

// precedesRunningLoop reports whether the statement at a position stands before a loop that another one is in. The tape
// can list such a statement again in each round.
func (s *splitter) precedesRunningLoop(at int, inside *exectrace.Statement) bool {
	for next := at + 1; inside != nil && next < len(s.Marks) && s.Marks[next].InBlock; next++ {
		loop := s.Statement(next)
		if (is[*ast.ForStmt](loop) || is[*ast.RangeStmt](loop)) && loop.Parent == s.Statement(at).Parent && isInside(inside, loop) {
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

	seg := s.open[goroutine]
	if seg == nil {
		seg = s.begin(goroutine)
	}
	if len(seg.positions) == 0 {
		s.segments = append(s.segments, seg)
		s.sinceReply[goroutine] = append(s.sinceReply[goroutine], seg)
		if seg.returnedCall != nil { // any later reply comes too late
			delete(s.callers, seg.returnedCall.ID)
		}
	}
	seg.positions = append(seg.positions, at)
}

func (s *splitter) begin(goroutine int32) *segment {
	before := s.open[goroutine]
	seg := &segment{goroutine: goroutine, isFirst: before == nil}
	if before != nil && len(before.positions) > 0 {
		seg.waitedAt = s.Statement(before.positions[len(before.positions)-1])
	}
	s.open[goroutine] = seg
	return seg
}

// switchTo ends the turn of the running goroutine, if another one takes over because it waits.
func (s *splitter) switchTo(goroutine int32) {
	if seg := s.open[s.running]; seg != nil && goroutine != s.running {
		wait := s.lastWait(seg)
		// The simulation can pause a goroutine within Call. That turn ends only when the request leaves.
		if wait >= 0 && s.Statement(seg.positions[wait]).Call("Call") == nil {
			seg.positions = seg.positions[:wait+1]
			s.begin(s.running)
		}
	}
	s.running = goroutine
}

// lastWait returns the index of the statement at which a turn may wait now, or -1. The tape lists simple statements
// that follow a wait, such as continue, before they have run.
func (s *splitter) lastWait(seg *segment) int {
	for i, at := range slices.Backward(seg.positions) {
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

func (s *splitter) handleRecord(rec *sim.Record, goroutine int32) {
	switch rec.Kind {
	case sim.RecObserve:
		s.isObserver[goroutine] = true
	case sim.RecReceive:
		if m := s.messages[rec.ID]; m != nil && isReply(m) && s.callers[m.Call] != nil {
			s.callers[m.Call].reply = m
			delete(s.callers, m.Call)
		}
	case sim.RecRespond:
		s.begin(goroutine)
		delete(s.sinceReply, goroutine)
	case sim.RecSend:
		s.handleSend(rec, goroutine)
	}
}

func (s *splitter) handleSend(rec *sim.Record, goroutine int32) {
	seg := s.open[goroutine]
	if seg == nil { // its code has no probes
		return
	}
	seg.sentMessage = rec
	if !isReply(rec) {
		seg.positions = s.trimAfterCall(seg)
	}

	next := s.begin(goroutine)
	if !isReply(rec) {
		next.returnedCall = rec
		s.callers[rec.ID] = next
		return
	}

	for i, earlier := range s.sinceReply[goroutine] {
		earlier.request = s.messages[rec.Call]
		earlier.resumed = i > 0
	}
	delete(s.sinceReply, goroutine)
}

// trimAfterCall returns the positions of a turn without the statements that can run only after its Call has returned. The
// tape lists them in the block of the Call, or of an inlined call that leads to it, if they compile to nothing.
func (s *splitter) trimAfterCall(seg *segment) (kept []int) {
	calling := map[string]bool{"Call": true} // the functions that wait for the reply
	var call *exectrace.Statement            // of such a function, in the current block
	for i, at := range seg.positions {
		statement := s.Statement(at)
		if !s.Marks[at].InBlock {
			call = nil
		}

		hasReturned := i == 0 && seg.returnedCall != nil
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

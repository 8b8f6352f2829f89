package activity

// This file cuts a node's execution trace into segments. A segment is the work of one goroutine between two blocking
// operations, together with the messages that the goroutine handles and sends. A trace position (usually named "at")
// is an index into Trace.Marks.
//
// The trace lists all statements of a basic block as soon as the block begins, so it can list statements too early, or
// statements that never ran. Several functions here remove such statements.

import (
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
)

// A segment holds the statements that a goroutine runs until it blocks or sends a message. It is one execution of a
// Path.
type segment struct {
	goroutine int32
	positions []int                // the statements, as indexes into Trace.Marks
	isFirst   bool                 // the goroutine's first segment
	isLast    bool                 // the goroutine's last segment; false if the segment finishes handling a request
	waitedAt  *exectrace.Statement // the last statement of the goroutine's previous segment, or nil

	isObserver bool // the grader calls GetState in this goroutine
	isCutShort bool // the last statement never finished

	request      *sim.Record // the RPC request being handled; nil if there is none
	resumed      bool        // the handler of this request already began in an earlier segment
	returnedCall *sim.Record // the outgoing call whose return begins the segment, or nil
	reply        *sim.Record // the reply to returnedCall; nil if the call failed
	sentMessage  *sim.Record // the call or reply that ends the segment, or nil
}

// involves reports whether the segment handles a message from node or sends a message to it.
func (seg *segment) involves(node int) bool {
	handlesRequest := seg.request != nil && seg.request.Node == node
	return handlesRequest || goesTo(seg.returnedCall, node) || goesTo(seg.sentMessage, node)
}

// goesTo reports whether a message, which may be nil, is addressed to the given node.
func goesTo(message *sim.Record, node int) bool { return message != nil && message.Peer == node }

// A splitter divides the statements of one node into segments.
type splitter struct {
	*exectrace.Trace
	segments []*segment
	open     map[int32]*segment             // the current segment of each goroutine
	latest   map[int32]*segment             // the last segment of each goroutine that has statements
	running  int32                          // the goroutine that is running; 0 if the node is idle
	previous map[frame]*exectrace.Statement // the statement that ran last in each frame

	messages   map[uint64]*sim.Record // by ID
	callers    map[uint64]*segment    // by the ID of a pending call: the segment that begins when it returns
	isObserver map[int32]bool         // the goroutines in which the grader calls GetState
}

// A frame identifies one function running in one goroutine.
type frame struct {
	goroutine int32
	function  *ast.FuncDecl
}

// splitIntoSegments returns the segments of a node, in the order in which they begin.
func splitIntoSegments(t *exectrace.Trace, node int) []*segment {
	s := &splitter{
		Trace: t, open: map[int32]*segment{}, latest: map[int32]*segment{}, previous: map[frame]*exectrace.Statement{},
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

	for goroutine, seg := range s.latest {
		seg.isLast = s.Goroutine(goroutine).Answered < seg.positions[0]
	}
	for _, seg := range s.segments {
		seg.isObserver = s.isObserver[seg.goroutine]
	}
	return s.segments
}

// precedesRunningLoop detects a false entry in the trace. In "x := 0; for ... { ... }", the trace can list "x := 0"
// again in each iteration. The result is true if the statement at s.Marks[at] is written just above a loop that is
// already running. `inside` is the statement that ran last in the same function.
func (s *splitter) precedesRunningLoop(at int, inside *exectrace.Statement) bool {
	for next := at + 1; inside != nil && next < len(s.Marks) && s.Marks[next].InBlock; next++ {
		loop := s.Statement(next)
		if isLoop(loop) && loop.Parent == s.Statement(at).Parent && isInside(inside, loop) {
			return true
		}
	}
	return false
}

// add appends the statement at a trace position to the goroutine's current segment.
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
		seg.request = s.handledRPC(at)
		seg.resumed = seg.request != nil && s.latest[goroutine] != nil
		s.latest[goroutine] = seg
		if seg.returnedCall != nil {
			// The goroutine is running again, so its call is over. Ignore any reply that arrives later.
			delete(s.callers, seg.returnedCall.ID)
		}
	}
	seg.positions = append(seg.positions, at)
}

// handledRPC returns the request of the RPC whose handler runs at a trace position, or nil.
func (s *splitter) handledRPC(at int) *sim.Record {
	g := s.GoroutineAt(at)
	handlesRPC := g.Request != nil && g.Request.From >= 0 // a request of the test has no sender
	hasAnswered := 0 <= g.Answered && g.Answered < at
	if !handlesRPC || hasAnswered {
		return nil
	}
	return s.Record(g.Request.Sent)
}

// begin ends the goroutine's current segment and returns a new, empty one.
func (s *splitter) begin(goroutine int32) *segment {
	before := s.open[goroutine]
	seg := &segment{goroutine: goroutine, isFirst: before == nil}
	if before != nil && len(before.positions) > 0 {
		seg.waitedAt = s.Statement(before.positions[len(before.positions)-1])
	}
	s.open[goroutine] = seg
	return seg
}

// switchTo records that the given goroutine runs next; 0 means that the node is idle. If the previous goroutine
// stopped at a blocking statement, its segment ends there.
func (s *splitter) switchTo(goroutine int32) {
	if seg := s.open[s.running]; seg != nil && goroutine != s.running {
		wait := s.lastWait(seg)
		// The simulator can pause a goroutine inside an RPC's Call, before the request is sent. So a segment that
		// stops in Call stays open until handleSend ends it.
		if wait >= 0 && s.Statement(seg.positions[wait]).Call("Call") == nil {
			seg.positions = seg.positions[:wait+1]
			s.begin(s.running)
		}
	}
	s.running = goroutine
}

// lastWait returns the index in seg.positions of the statement in which the goroutine may be blocked, or -1. This need
// not be the last index. If a simple statement such as "continue" follows the blocking statement, the trace lists both
// before the goroutine blocks.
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
		s.begin(goroutine)
	case sim.RecReceive:
		if m := s.messages[rec.ID]; exectrace.IsReply(m) && s.callers[m.Call] != nil {
			s.callers[m.Call].reply = m
			delete(s.callers, m.Call)
		}
	case sim.RecRespond:
		s.begin(goroutine)
	case sim.RecSend:
		s.handleSend(rec, goroutine)
	}
}

// handleSend ends the segment of a goroutine that sends a request or a reply.
func (s *splitter) handleSend(rec *sim.Record, goroutine int32) {
	seg := s.open[goroutine]
	if seg == nil { // the goroutine ran no traced code
		return
	}
	seg.sentMessage = rec
	if !exectrace.IsReply(rec) {
		seg.positions = s.trimAfterCall(seg)
	}

	next := s.begin(goroutine)
	if !exectrace.IsReply(rec) {
		next.returnedCall = rec
		s.callers[rec.ID] = next
	}
}

// trimAfterCall takes a segment that ends by sending an RPC request. It returns seg.positions without the statements
// that can run only after the reply arrives. The trace lists such statements too early if they compile to no
// instructions: they then share a basic block with the call of Call, or of an inlined wrapper such as sendRequestVote.
func (s *splitter) trimAfterCall(seg *segment) (kept []int) {
	calling := map[string]bool{"Call": true} // Call and its wrappers, which all wait for the reply
	var call *exectrace.Statement            // the current block's statement that calls one of them, or nil
	for i, at := range seg.positions {
		statement := s.Statement(at)
		if !s.Marks[at].InBlock {
			call = nil
		}

		hasReturned := i == 0 && seg.returnedCall != nil
		waits := callsAny(statement, calling)
		switch {
		case waits && !hasReturned:
			call = statement
			calling[statement.Function.Name.Name] = true
		case call != nil && isBelow(statement, call):
			continue
		}
		kept = append(kept, at)
	}
	return kept
}

package exectrace

import (
	"encoding/binary"
	"testing"

	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/internal/sim"
)

// The events of an RPC from node 0 to node 1. The request is message 1, and its reply message 2.
var (
	requestSent    = sim.Record{Kind: sim.RecSend, Node: 0, Peer: 1, ID: 1, Term: uint64(sim.MsgCall)}
	requestArrives = sim.Record{Kind: sim.RecReceive, Node: 1, Peer: 0, ID: 1}
	replySent      = sim.Record{Kind: sim.RecSend, Node: 1, Peer: 0, ID: 2, Call: 1, Term: uint64(sim.MsgReply)}
	replyArrives   = sim.Record{Kind: sim.RecReceive, Node: 0, Peer: 1, ID: 2}
)

func TestFateOfARequest(t *testing.T) {
	drop := func(id uint64, why string) sim.Record { return sim.Record{Kind: sim.RecDrop, ID: id, Name: why} }
	crash := func(node int) sim.Record { return sim.Record{Kind: sim.RecCrash, Node: node} }
	duplicate := sim.Record{Kind: sim.RecDup, ID: 1}

	for _, c := range []struct {
		name   string
		events []sim.Record
		want   Fate
	}{
		{"the reply arrives", []sim.Record{requestArrives, replySent, replyArrives}, Answered},
		{"the handler still works", []sim.Record{requestArrives}, InFlight},
		{"the trace ends before the reply arrives", []sim.Record{requestArrives, replySent}, InFlight},
		{"the request is lost", []sim.Record{drop(1, sim.DropLoss)}, Dropped},
		{"the reply is lost", []sim.Record{requestArrives, replySent, drop(2, sim.DropLoss)}, Dropped},
		{"one of two copies is lost", []sim.Record{drop(1, sim.DropLoss), duplicate}, InFlight},
		{"a copy is lost after the answer", []sim.Record{
			duplicate, requestArrives, replySent, replyArrives, drop(1, sim.DropCut),
		}, Answered},
		{"the link is cut", []sim.Record{drop(1, sim.DropCut)}, CutOff},
		{"the handler crashes", []sim.Record{requestArrives, crash(1)}, Crashed},
		{"the callee crashes after its reply", []sim.Record{requestArrives, replySent, crash(1)}, InFlight},
		{"the caller crashes", []sim.Record{requestArrives, crash(0)}, Crashed},
	} {
		r := NewRecorder(parseSource(), 2, sim.Never, 1000)
		for _, event := range append([]sim.Record{requestSent}, c.events...) {
			r.Watch(&event)
		}
		if got := r.Trace().RPC(1).Fate; got != c.want {
			t.Errorf("%s: got the fate %d, want %d", c.name, got, c.want)
		}
	}
}

func TestACallReturnsWithTheFirstCopyOfItsReply(t *testing.T) {
	r := NewRecorder(parseSource(), 2, sim.Never, 1000)
	for _, event := range []sim.Record{requestSent, requestArrives, replySent, {Kind: sim.RecDup, ID: 2}, replyArrives} {
		r.Watch(&event)
	}
	first := len(r.Trace().Marks) - 1
	r.Watch(new(replyArrives))
	if got := r.Trace().RPC(1).Returned; got != first {
		t.Errorf("the call returns at %d, want %d", got, first)
	}
}

// probedServer returns node 1 of a trace. Its basic block i has only the statement on the line lines[i].
func probedServer(lines ...int) *tracedServer {
	code := parseSource()
	code.goStatements = make([]*Statement, len(lines))
	code.inAssignment, code.unpacks = make([]bool, len(lines)), make([]bool, len(lines))
	for _, line := range lines {
		code.blocks = append(code.blocks, []*Statement{code.At("raft.go", line)})
	}
	r := NewRecorder(code, 2, sim.Never, 1000)
	return &tracedServer{program: silentProgram{}, r: r, node: 1, goroutines: map[uint32]int32{}, log: newLogWatcher()}
}

// A silentProgram prints nothing.
type silentProgram struct{ host.Probed }

func (silentProgram) Printed() uint64 { return 0 }

// words returns a memory whose words begin at the address wordSize.
func words(values ...uint64) plainMemory {
	m := make(plainMemory, wordSize)
	for _, v := range values {
		m = binary.LittleEndian.AppendUint64(m, v)
	}
	return m
}

func TestAReusedGoroutineHandlesEachRequestUnderANewID(t *testing.T) {
	const worker, child = 100, 200 // addresses of goroutines
	s := probedServer(3, 10)
	trace := s.r.Trace()

	for _, id := range []uint64{1, 3} {
		s.r.Watch(&sim.Record{Kind: sim.RecSend, Node: 0, Peer: 1, ID: id, Term: uint64(sim.MsgCall)})
		s.r.Watch(&sim.Record{Kind: sim.RecReceive, Node: 1, Peer: 0, ID: id})
		s.probe(words(0, 0, id), instrument.ProbeServeCall, worker, wordSize)
		s.probe(nil, instrument.ProbeBlock+1, worker, 0)
		s.probe(words(0, worker, 0, 0, child), instrument.ProbeGo, 0, wordSize)
		s.probe(nil, instrument.ProbeBlock, child, 0)
		s.probe(nil, instrument.ProbeExit, child, 0)
		s.probe(nil, instrument.ProbeEffect, worker, 0)
		s.r.Watch(&sim.Record{Kind: sim.RecSend, Node: 1, Peer: 0, ID: id + 1, Call: id, Term: uint64(sim.MsgReply)})

		// The last three marks are the handler's go statement, the child's statement, and the reply.
		q, started := trace.RPC(id), len(trace.Marks)-3
		want := Goroutine{First: started, Last: started, Started: -1, Request: q, Answered: started + 2}
		if got := trace.Goroutine(q.HandlerOf(q.Arrived)); got != want {
			t.Errorf("request %d: got the handler %+v, want %+v", id, got, want)
		}
		if !trace.Exited[q.HandlerOf(q.Arrived)] {
			t.Errorf("request %d: the handler hasn't ended with its reply", id)
		}
		if got := trace.GoroutineAt(started + 1).Started; got != started {
			t.Errorf("request %d: the child was started at %d, want %d", id, got, started)
		}
		if got := trace.RequestAt(started + 1); got != q {
			t.Errorf("request %d: the child works for %+v, want %+v", id, got, q)
		}
	}
}

func TestEachCopyOfARequestHasItsOwnHandler(t *testing.T) {
	s := probedServer(3)
	trace := s.r.Trace()
	s.r.Watch(&requestSent)
	s.r.Watch(&sim.Record{Kind: sim.RecDup, ID: 1})

	// The first handler hangs, and the second one answers. Both have to grow their stacks.
	var arrivals []int
	for _, worker := range []uint32{100, 200} {
		s.r.Watch(&requestArrives)
		arrivals = append(arrivals, len(trace.Marks)-1)
		s.probe(words(0, 0, 1), instrument.ProbeServeCall, worker, wordSize)
		s.probe(words(0, 0, 1), instrument.ProbeServeCall, worker, wordSize)
		s.probe(nil, instrument.ProbeBlock, worker, 0)
	}
	s.probe(nil, instrument.ProbeEffect, 200, 0)
	s.r.Watch(&replySent)

	q := trace.RPC(1)
	for i, answered := range []int{-1, q.Answered} {
		want := Goroutine{First: arrivals[i] + 1, Last: arrivals[i] + 1, Started: -1, Request: q, Answered: answered}
		if got := trace.Goroutine(q.HandlerOf(arrivals[i])); got != want {
			t.Errorf("copy %d: got the handler %+v, want %+v", i+1, got, want)
		}
	}
}

func TestAnRPCBelongsToTheOperationInProgress(t *testing.T) {
	s := probedServer(3)
	trace := s.r.Trace()
	send := func(id uint64) *Request {
		s.r.Watch(&sim.Record{Kind: sim.RecSend, Node: 1, Peer: 0, ID: id, Term: uint64(sim.MsgCall)})
		return trace.RPC(id)
	}

	s.r.Watch(&sim.Record{Kind: sim.RecRequest, Node: 1, ID: 7})
	s.beginHandler(100, requestID{7, true})
	operation := trace.Requests[0]
	if got := send(1).During; got != operation {
		t.Errorf("got an RPC during %+v, want %+v", got, operation)
	}

	s.r.Watch(&sim.Record{Kind: sim.RecRequest, Node: 1, ID: 8, Name: "dump"})
	s.beginHandler(200, requestID{8, true})
	s.r.Watch(&sim.Record{Kind: sim.RecRespond, Node: 1, ID: 8})
	if got := send(3).During; got != operation {
		t.Errorf("after a dump, got an RPC during %+v, want %+v", got, operation)
	}

	s.r.Watch(&sim.Record{Kind: sim.RecFault, Node: 1})
	if want := len(trace.Marks) - 1; operation.Crash != want {
		t.Errorf("got the panic at %d, want %d", operation.Crash, want)
	}
	if got := send(2).During; got != nil {
		t.Errorf("after the operation, got an RPC during %+v, want none", got)
	}
}

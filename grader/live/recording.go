package live

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// recording has what a run's servers did in the sandbox.
type recording map[incarnationID]*history

// A incarnationID is one start of a node.
type incarnationID struct{ node, incarnation int }

type history struct {
	replay wire.Replay
	steps  []step
}

type step struct {
	begin  sim.Time
	place  string // the first line of the student's code, such as raft/raft.go:42
	caller int    // whose request the step handles, or -1
	busy   bool   // a loop ran again and again without waiting
	stops  uint64 // breakpoints, one per bit
}

// factory wraps the factory of a program that was built with Options.Record.
func (r recording) factory(newServer sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		h := new(history)
		r[incarnationID{node, incarnation}] = h
		return &recordedServer{newServer(node, incarnation, seed), h}
	}
}

type recordedServer struct {
	sim.Server
	*history
}

func (r *recordedServer) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	fx, next := r.Server.Step(now, ev, fx)
	r.steps = append(r.steps, step{begin: now})
	r.replay.Turns = append(r.replay.Turns, nil)
	r.replay.Choices = append(r.replay.Choices, nil)
	last := len(r.steps) - 1
	s := &r.steps[last]
	turns := &r.replay.Turns[last]
	choices := &r.replay.Choices[last]
	s.caller = -1
	if ev.Kind == sim.Receive && ev.Msg.Kind == sim.MsgCall {
		s.caller = ev.From
	}
	fx = slices.DeleteFunc(fx, func(e sim.Effect) bool {
		s.busy = s.busy || e.Kind == sim.Busy
		if e.Kind != sim.Note {
			return false
		}
		switch e.Text {
		case wire.NoteRandom:
			r.replay.Random = append(r.replay.Random, binary.LittleEndian.Uint64(e.Data))
		case wire.NoteTurns:
			*turns = decodeUint16s(e.Data)
		case wire.NoteChoices:
			*choices = decodeUint16s(e.Data)
		case wire.NotePlace:
			s.place = string(e.Data)
		default:
			return false
		}
		return true
	})
	return fx, next
}

func decodeUint16s(b []byte) (list []uint16) {
	for ; len(b) > 1; b = b[2:] {
		list = append(list, binary.LittleEndian.Uint16(b))
	}
	return list
}

// maxStops is the number of bits in wire.DebugStep.Stops.
const maxStops = 64

// setBreakpoints sets the breakpoints for a failure, and returns them with their places. Each event leads to the
// first line of the student's code in the step in which it happened.
func (r recording) setBreakpoints(f *grader.Failure) (stops []Stop, places []string) {
	add := func(s *step, place string, e grader.TimelineEvent) {
		if s == nil || (place == "" && s.place == "") {
			return
		}
		place = cmp.Or(place, s.place)
		k := slices.Index(places, place)
		if k < 0 {
			k = len(places)
			places = append(places, place)
		}
		if k >= maxStops || s.stops&(1<<k) != 0 {
			return
		}
		s.stops |= 1 << k
		stops = append(stops, Stop{e, place})
	}
	if c := f.Cause; c != nil && f.Kind != check.Fault {
		for _, l := range c.Lines {
			what := i18n.Sprintf("%v, on server %d: %v", "%v，服务器 %d：%v", c.Title, l.Server, cmp.Or(l.Role, i18n.Verbatim(l.Text)))
			if l.Breakpoint > 0 {
				e := grader.TimelineEvent{Time: l.Time, Server: l.Server, Peer: -1, What: what}
				add(r.stepAt(l.Server, l.Time), fmt.Sprintf("%s:%d", l.File, l.Breakpoint), e)
			}
		}
	}
	if f.Kind == check.Safety || f.Kind == check.Fault { // the steps of other failures are summaries
		for _, e := range f.Steps {
			add(r.stepAt(e.Server, e.Time), "", e)
		}
	}
	for _, o := range f.History {
		var client int
		if n, _ := fmt.Sscanf(o.Client, "C%d", &client); n == 1 {
			node := f.Servers + client
			add(r.stepAt(node, o.Call), "", grader.TimelineEvent{Time: o.Call, Server: node, Peer: -1, What: i18n.Sprintf(
				"client %d: %s", "客户端 %d：%s", client, o.Operation)})
		}
	}
	for at, h := range r {
		for i := range h.steps {
			if s := &h.steps[i]; s.busy {
				add(s, "", grader.TimelineEvent{Time: s.begin, Server: at.node, Peer: -1, What: i18n.Sprintf(
					"server %d runs a loop that never waits", "服务器 %d 在运行一个从不等待的循环", at.node)})
				break // others are the same loop
			}
		}
	}
	add(r.stepAt(f.Server, f.Time), f.Code, grader.TimelineEvent{Time: f.Time, Server: f.Server, Peer: -1, What: f.Message})
	if s, node := r.lastRequest(f); len(stops) == 0 && s != nil {
		add(s, "", grader.TimelineEvent{Time: s.begin, Server: node, Peer: -1, What: i18n.Sprintf(
			"server %d handles the last request before the failure", "服务器 %d 处理失败前的最后一个请求", node)})
	}
	slices.SortStableFunc(stops, func(a, b Stop) int { return cmp.Compare(a.Event.Time, b.Event.Time) })
	return stops, places[:min(len(places), maxStops)]
}

// lastRequest returns the last step before a failure that handles a request, and its node. If the test has
// clients, only their requests count.
func (r recording) lastRequest(f *grader.Failure) (found *step, node int) {
	for at, h := range r {
		for i := range h.steps {
			s := &h.steps[i]
			later := found == nil || s.begin > found.begin || (s.begin == found.begin && at.node < node)
			if s.caller >= f.Servers && s.place != "" && s.begin <= f.Time && later {
				found, node = s, at.node
			}
		}
	}
	return found, node
}

// stepAt returns the step of a node at a virtual time; nil if it took none. Within a step, each look at the
// clock takes 1 ns.
func (r recording) stepAt(node int, t sim.Time) (found *step) {
	for at, h := range r {
		if at.node != node {
			continue
		}
		for i := range h.steps {
			s := &h.steps[i]
			if max(t-s.begin, s.begin-t) < sim.Microsecond && (found == nil || s.begin >= found.begin) {
				found = s
			}
		}
	}
	return found
}

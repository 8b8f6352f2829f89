package debug

// This file records a run in the WebAssembly sandbox, so that native servers can replay it. It also chooses the
// automatic breakpoints. Each breakpoint is enabled for only one step, which is a server's handling of one event.

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// histories holds what each server did during a run. A server gets a new history each time that it restarts.
type histories map[incarnationID]*history

// An incarnationID identifies a node between one start and the next crash.
type incarnationID struct{ node, incarnation int }

// A history records one server from its start until it crashes or the run ends.
type history struct {
	replay wire.Replay // its random numbers, goroutine order and select choices
	steps  []step
}

// A step is a server's handling of one event.
type step struct {
	begin  sim.Time
	place  string // the first line of the student's code that ran, such as raft/raft.go:42
	caller int    // the node whose RPC request the step handles, or -1
	busy   bool   // the step ran a busy loop
	stops  uint64 // bit k enables a breakpoint at places[k], where places is the result of setBreakpoints
}

// incarnations returns the keys of r, sorted by node and then from oldest to newest.
func (r histories) incarnations() []incarnationID {
	return slices.SortedFunc(maps.Keys(r), func(a, b incarnationID) int {
		return cmp.Or(cmp.Compare(a.node, b.node), cmp.Compare(a.incarnation, b.incarnation))
	})
}

// factory returns a factory that creates servers with newServer, and records in r how they handle each event. The
// program must be built with build.Options.Record.
func (r histories) factory(newServer sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		h := new(history)
		r[incarnationID{node, incarnation}] = h
		return &recordedServer{newServer(node, incarnation, seed), h}
	}
}

// A recordedServer wraps a server in the sandbox, and records how it handles each event.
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

	// Among the server's outputs (fx), notes report the Go runtime's random numbers and scheduling decisions. Store
	// these notes for the replay, and hide them from the simulator.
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

// maxStops is the maximum number of source lines with automatic breakpoints. Each line takes one bit in
// wire.DebugStep.Stops.
const maxStops = 64

// setBreakpoints sets breakpoints for the events that led to the failure f. Each breakpoint is active only during one
// "step", in which a server handles that event. setBreakpoints returns the breakpoints in order of time, and their
// distinct source lines.
func (r histories) setBreakpoints(f *grader.Failure) (stops []Stop, places []string) {
	// reached orders the stops. The events' own times can't, because the cause comes from another build of the program,
	// whose clock may differ by nanoseconds.
	reached := map[Stop]sim.Time{}

	// add sets a breakpoint for the event e in step s. An empty place means the first line of the student's code that
	// ran in the step.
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
		reached[Stop{e, place}] = s.begin
		if place != s.place {
			reached[Stop{e, place}]++ // after the step's first line
		}
	}

	// Stop at the source lines that the grader blames for the failure.
	if c := f.Cause; c != nil && f.Kind != check.Fault {
		for _, l := range c.Lines {
			role := cmp.Or(l.Role, i18n.Verbatim(l.Text))
			what := i18n.Sprintf("%v, on %v: %v", "%v，在%v 上：%v", c.Title, check.NodeName(l.Server, f.Servers), role)
			if l.Breakpoint > 0 {
				e := grader.TimelineEvent{Time: l.Time, Server: l.Server, Peer: -1, What: what}
				add(r.stepAt(l.Server, l.Time), fmt.Sprintf("%s:%d", l.File, l.Breakpoint), e)
			}
		}
	}

	// For a safety violation or a fault such as a panic, stop at each event in the report's timeline. The timelines of
	// other failures contain summaries instead of single events.
	if f.Kind == check.Safety || f.Kind == check.Fault {
		for _, e := range f.Steps {
			add(r.stepAt(e.Server, e.Time), "", e)
		}
	}

	// Stop at the start of each client operation that the failure lists.
	for _, o := range f.History {
		var client int
		if n, _ := fmt.Sscanf(o.Client, "C%d", &client); n == 1 {
			node := f.Servers + client
			add(r.stepAt(node, o.Call), "", grader.TimelineEvent{Time: o.Call, Server: node, Peer: -1, What: i18n.Sprintf(
				"client %d: %s", "客户端 %d：%s", client, o.Operation)})
		}
	}

	// For each node, stop at the first busy loop after each start.
	for _, at := range r.incarnations() {
		h := r[at]
		for i := range h.steps {
			if s := &h.steps[i]; s.busy {
				add(s, "", grader.TimelineEvent{Time: s.begin, Server: at.node, Peer: -1, What: i18n.Sprintf(
					"%v runs a loop that never waits", "%v 在运行一个从不等待的循环", check.NodeName(at.node, f.Servers))})
				break // later busy steps are usually the same loop
			}
		}
	}

	// Stop at the failure itself.
	failure := grader.TimelineEvent{Time: f.Time, Server: f.Server, Peer: -1, What: f.Message}
	add(r.stepAt(f.Server, f.Time), f.Code, failure)

	// As a fallback, stop where a server handles the last RPC request before the failure. A service's wrong answer
	// without a known cause needs that too, because its other stops are in the clerk and in Raft.
	isUnexplainedAnswer := f.Servers > 0 && f.Kind == check.Safety && f.Cause == nil
	if s, node := r.lastRequest(f); s != nil && (len(stops) == 0 || isUnexplainedAnswer) {
		add(s, "", grader.TimelineEvent{Time: s.begin, Server: node, Peer: -1, What: i18n.Sprintf(
			"server %d handles the last request before the failure", "服务器 %d 处理失败前的最后一个请求", node)})
	}

	slices.SortStableFunc(stops, func(a, b Stop) int { return cmp.Compare(reached[a], reached[b]) })
	return stops, places[:min(len(places), maxStops)]
}

// lastRequest finds the last RPC request that was handled before the failure f. It returns the recording of how it was
// handled, and the node that handled it. If the test has clients, only requests from clients count.
func (r histories) lastRequest(f *grader.Failure) (found *step, node int) {
	for _, at := range r.incarnations() {
		h := r[at]
		for i := range h.steps {
			s := &h.steps[i]
			later := found == nil || s.begin > found.begin
			// f.Servers is the first client's ID, or 0 in a test without clients.
			if s.caller >= f.Servers && s.place != "" && s.begin <= f.Time && later {
				found, node = s, at.node
			}
		}
	}
	return found, node
}

// stepAt returns the recording of the event that a node handled at virtual time t, or nil. It tolerates a difference
// below 1 µs, because the clock advances by 1 ns each time that the server reads it.
func (r histories) stepAt(node int, t sim.Time) (found *step) {
	for _, at := range r.incarnations() {
		h := r[at]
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

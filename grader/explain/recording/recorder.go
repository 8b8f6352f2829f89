package recording

import (
	"cmp"
	"math"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A recorder collects the data for a Recording during one run. It wraps each server to see its steps (a step is the
// handling of one event), and reads the student's variables after each step. It also watches the simulator's records
// for messages and crashes.
type recorder struct {
	from        sim.Time // steps before this virtual time are not recorded
	span        *span    // range of steps in which to read the variables; nil means all steps
	keepDetails bool     // whether to fill Step.details
	keepOutput  bool     // whether to fill Step.output
	messages    *timeline.Messages
	lines       map[string]string
	timeline    *timeline.Timeline
	position    int // index of the first timeline event that collectEvents has not seen yet

	servers  int
	running  []sim.Server   // indexed by server; nil while the server is down
	state    [][]host.Field // each server's variables as last read; nil before the span begins
	steps    []Step
	sent     []sentMessage
	last     sim.Record   // the simulator's most recent record
	printing []sim.Effect // the effects of the most recent step, if its output is kept
	records  int          // number of records so far

	// If elementPath is set, the only variable that the recorder reads is this element on the server elementServer.
	elementServer int
	elementPath   []string

	// After dumpStep steps, the recorder stores the goroutine stacks of server dumpServer in `dump`. A dumpStep of 0
	// turns this off.
	dumpStep, dumpServer int
	dump                 string
}

// prepare initializes r for a run with the given number of servers.
func (r *recorder) prepare(servers int) {
	r.servers = servers
	r.running = make([]sim.Server, servers)
	r.span = cmp.Or(r.span, &span{to: math.MaxInt})
	r.span.state = make([][]host.Field, servers)
}

// enterSpan reports whether the next step lies in r.span, the range of steps in which variables are recorded. At the
// start of that range, it reads the initial variables of all servers.
func (r *recorder) enterSpan() bool {
	inSpan := r.span.contains(len(r.steps))
	if inSpan && r.state == nil {
		for node := range r.running {
			r.span.state[node] = r.readState(node)
		}
		r.state = slices.Clone(r.span.state)
	}
	return inSpan
}

// Watch implements sim.Watcher. It tracks the messages in flight, and adds a step for each crash of a server.
func (r *recorder) Watch(rec *sim.Record) {
	r.last = *rec
	r.records++

	switch rec.Kind {
	case sim.RecCrash:
		if rec.Flag && r.printing != nil && rec.Node == r.steps[len(r.steps)-1].Server {
			// The server crashed in the middle of its step. Keep only the prints among its first rec.Index effects.
			r.steps[len(r.steps)-1].setOutput(r.printing, int(rec.Index))
		}
	case sim.RecSend:
		what := i18n.Verbatim(rec.Name)
		if exectrace.IsReply(rec) {
			what = i18n.Sprintf("%s reply", "%s 的回复", rec.Name)
		}
		r.sent = append(r.sent, sentMessage{
			Message: Message{From: rec.Node, To: rec.Peer, Sent: rec.T, What: what},
			body:    rec.Data, id: rec.ID, from: len(r.steps), to: -1,
		})
	case sim.RecReceive, sim.RecDrop:
		for i := len(r.sent) - 1; i >= 0; i-- {
			if r.sent[i].id == rec.ID {
				r.sent[i].to = len(r.steps)
				if rec.T > r.sent[i].Sent && rec.T >= r.from {
					// The message was still in flight after the most recent step.
					r.sent[i].to++
				}
				break
			}
		}
	}

	stops := rec.Kind == sim.RecCrash || rec.Kind == sim.RecFault
	if !stops || rec.Node >= r.servers {
		return
	}
	_, running := r.running[rec.Node].(host.Inspector)
	r.running[rec.Node] = nil
	if running && rec.Kind == sim.RecCrash && len(r.steps) > 0 {
		r.collectEvents()
		if r.enterSpan() {
			r.state[rec.Node] = nil
		}
		r.steps = append(r.steps, Step{
			Time: rec.T, Server: rec.Node, Down: true, Cause: i18n.New("stops", "停止"), record: r.records - 1,
		})
	}
}

// wrap returns a factory whose servers report their steps to r.
func (r *recorder) wrap(factory sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		s := factory(node, incarnation, seed)
		if node >= r.servers {
			return s // clients are not recorded
		}
		r.running[node] = s
		return &recordedServer{s, node, r}
	}
}

// readState returns the variables of a server, or nil if the server isn't running or can't be inspected.
func (r *recorder) readState(node int) []host.Field {
	s, ok := r.running[node].(host.Inspector)
	switch {
	case ok && r.elementPath == nil:
		return s.State()
	case ok && node == r.elementServer:
		return []host.Field{{Value: s.Element(r.elementPath)}}
	}
	return nil
}

// collectEvents attaches the timeline's new events to the most recent step.
func (r *recorder) collectEvents() {
	events, next := r.timeline.Since(r.position, r.messages)
	r.position = next
	if n := len(r.steps); n > 0 {
		r.steps[n-1].Events = append(r.steps[n-1].Events, events...)
	}
}

// describeEvent returns a description of ev, such as "runs Start(7)". For a received message, `detail` lists its
// fields.
func (r *recorder) describeEvent(ev *sim.Event) (what i18n.Text, detail string) {
	from := check.NodeName(ev.From, r.servers)
	switch ev.Kind {
	case sim.Boot:
		return i18n.New("starts", "启动"), ""
	case sim.Receive:
		detail = r.messages.Fields(ev.Msg.Body)
		if ev.Msg.Kind == sim.MsgReply {
			return i18n.Sprintf("gets the reply to %s from %v", "收到%[2]v 对 %[1]s 的回复", ev.Msg.Method, from), detail
		}
		return i18n.Sprintf("handles %s from %v", "处理%[2]v 的 %[1]s", ev.Msg.Method, from), detail
	case sim.CallFailed:
		return i18n.Sprintf("learns that its call of %s to %v failed", "得知它对%[2]v 的 %[1]s 调用失败", ev.Msg.Method, from), ""
	case sim.RequestOp:
		switch request.Op(ev.Req.Op) {
		case request.Start:
			return i18n.Sprintf("runs Start(%s)", "执行 Start(%s)", wire.CommandText(ev.Req.Data)), ""
		case request.Snapshot:
			return i18n.Sprintf("runs Snapshot(%d)", "执行 Snapshot(%d)", ev.Req.Index), ""
		case request.Pause, request.Resume, request.Dump, request.Kill, request.BeginHolds, request.EndHolds:
			// The generic text below is enough for these requests.
		}
		return i18n.Sprintf("is asked to %s", "收到请求：%s", ev.Req.Op), ""
	}
	if ev.Thawed {
		return i18n.New("continues after a freeze", "冻结结束后继续"), ""
	}
	return i18n.New("continues after a timer", "计时器到期后继续"), ""
}

// receives reports whether an event is the arrival of a message of the given kind: a request or a reply.
func receives(ev *sim.Event, kind sim.MsgKind) bool {
	return ev.Kind == sim.Receive && ev.Msg.Kind == kind
}

// sends reports whether an effect sends a message of the given kind.
func sends(e sim.Effect, kind sim.MsgKind) bool { return e.Kind == sim.Send && e.Msg.Kind == kind }

// A recordedServer wraps a server and adds each of its steps to a recorder.
type recordedServer struct {
	sim.Server
	node int
	r    *recorder
}

func (s *recordedServer) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	r := s.r
	// The grader's request for goroutine stacks runs none of the student's code, so it doesn't count as a step.
	isDump := ev.Kind == sim.RequestOp && request.Dump.Is(ev.Req.Op)
	if now < r.from || isDump {
		return s.Server.Step(now, ev, fx)
	}

	inSpan := r.enterSpan()
	if len(r.steps) == 0 {
		// Discard the timeline's events from before the first recorded step.
		_, r.position = r.timeline.Since(r.position, nil)
	}

	r.collectEvents()
	step := Step{Time: now, Server: s.node, record: r.records}
	if r.last.T == now && r.last.Node == s.node {
		step.record-- // the most recent record is the event that triggered this step
	}
	step.Cause, step.Detail = r.describeEvent(ev)
	if receives(ev, sim.MsgCall) {
		step.Code = r.lines[ev.Msg.Method]
	}

	before := len(fx)
	fx, next := s.Server.Step(now, ev, fx)
	if r.keepDetails {
		step.details = stepDetails{*ev, slices.Clone(fx[before:])}
	}
	r.printing = nil
	if inSpan && r.keepOutput {
		r.printing = slices.Clone(fx[before:])
		step.setOutput(r.printing, math.MaxInt)
	}
	if inSpan {
		after := r.readState(s.node)
		step.Changes = diffStates(r.state[s.node], after)
		r.state[s.node] = after
	}
	r.steps = append(r.steps, step)

	if len(r.steps) == r.dumpStep {
		if d, ok := r.running[r.dumpServer].(host.Inspector); ok {
			r.dump = d.Goroutines()
		}
	}
	return fx, next
}

// diffStates returns the variables whose values differ between two states of a server, in the order in which the later
// state lists them. The variables that no longer exist follow.
func diffStates(before, after []host.Field) []Change {
	var out []Change
	for i, f := range after {
		old := ""
		if i < len(before) && before[i].Name == f.Name {
			old = before[i].Value
		} else if k := slices.IndexFunc(before, func(g host.Field) bool { return g.Name == f.Name }); k >= 0 {
			old = before[k].Value
		}
		if old != f.Value {
			out = append(out, Change{Field: f.Name, Before: old, After: f.Value})
		}
	}

	// A pointer that is nil has a value but no fields, and any other has only fields. If nothing at all can be read,
	// the program has ended, and its last values stay.
	for _, f := range before {
		if after != nil && !slices.ContainsFunc(after, func(g host.Field) bool { return g.Name == f.Name }) {
			out = append(out, Change{Field: f.Name, Before: f.Value})
		}
	}
	return out
}

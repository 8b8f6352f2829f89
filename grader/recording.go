package grader

import (
	"context"
	"fmt"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/host"
	"github.com/raftlab/raftlab/grader/internal/request"
	"github.com/raftlab/raftlab/grader/internal/tape"
	"github.com/raftlab/raftlab/grader/internal/timeline"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A Recording is a run with the values of the student's variables after every step. The run
// is the same as without recording.
type Recording struct {
	Outcome *Outcome
	Test    *TestResult
	Steps   []Step

	program  *Program
	test     *script.Test
	initial  [][]host.Field // of each server, before the first step
	messages []sentMessage
	decoder  *timeline.Messages
}

// A Message is on its way between two nodes.
type Message struct {
	From, To int
	Sent     sim.Time
	What     i18n.Text
	Detail   string
}

// sentMessage knows the steps between which a message was on its way.
type sentMessage struct {
	Message
	body     []byte // decoded for Detail only when the message is shown, which most never are
	id       uint64
	from, to int // numbers of steps; to is -1 if the message never arrived
}

// InFlight returns the messages that are on their way after the first n steps.
func (r *Recording) InFlight(n int) []Message {
	var out []Message
	for _, m := range r.messages {
		if m.from <= n && (m.to < 0 || m.to > n) {
			m.Detail = r.decoder.Fields(m.body)
			out = append(out, m.Message)
		}
	}
	return out
}

// Servers returns the number of servers.
func (r *Recording) Servers() int { return len(r.initial) }

// State returns the variables of each server after the first n steps; nil for a server that
// isn't running.
func (r *Recording) State(n int) [][]host.Field {
	state := r.initial
	for i := range n {
		state = r.Apply(state, i)
	}
	return state
}

// Apply returns the state after step i, which state comes before.
func (r *Recording) Apply(state [][]host.Field, i int) [][]host.Field {
	s := &r.Steps[i]
	if len(s.Changes) == 0 && !s.Down {
		return state
	}
	state = slices.Clone(state)
	if s.Down {
		state[s.Server] = nil
		return state
	}
	fields := slices.Clone(state[s.Server])
	for _, c := range s.Changes {
		if i := slices.IndexFunc(fields, func(f host.Field) bool { return f.Name == c.Field }); i >= 0 {
			fields[i].Value = c.After
		} else {
			fields = append(fields, host.Field{Name: c.Field, Value: c.After})
		}
	}
	state[s.Server] = fields
	return state
}

// A Step is what a server did without waiting, after a message, a timer or a request.
type Step struct {
	Time    sim.Time        `json:"time"`
	Server  int             `json:"server"`
	Cause   i18n.Text       `json:"cause"`
	Detail  string          `json:"detail,omitempty"` // fields of the message
	Code    string          `json:"code,omitempty"`   // the line of the RPC handler that ran
	Down    bool            `json:"down,omitempty"`   // the server stopped instead
	Changes []Change        `json:"changes,omitempty"`
	Events  []TimelineEvent `json:"events,omitempty"` // what followed, also outside of the server

	record  int // number of the record in the trace after which Changes hold
	details details
}

// A Change is a new value of a variable. Before is "" if the server has just started.
type Change struct {
	Field  string `json:"field"`
	Before string `json:"before"`
	After  string `json:"after"`
	// Code is the place of the statement that wrote the value, and Source its text. FindLines sets them.
	Code   string `json:"code,omitempty"`
	Source string `json:"source,omitempty"`
}

// Record repeats a run, and records the state of the servers from a moment on. For a
// program without a module there is nothing to see: its recording has no changes.
func (p *Program) Record(ctx context.Context, r Run, from sim.Time) (*Recording, error) {
	t, err := p.lab.test(r.Part, r.Test)
	if err != nil {
		return nil, err
	}
	rec, _, err := p.record(ctx, t, r.Seed, &recorder{from: from})
	return rec, err
}

// RecordReplay is Record for a saved failure, from its start.
func RecordReplay(ctx context.Context, p *Program, r *Reproducer) (*Recording, error) {
	p, t, err := r.target(p)
	if err != nil {
		return nil, err
	}
	rec, _, err := p.record(ctx, t, r.Seed, &recorder{})
	return rec, err
}

// FindLines repeats the run with probes. It adds the line that wrote each value, as far as it is known, and the
// cause of the failure.
func (r *Recording) FindLines(ctx context.Context) {
	r.program.findCauses(ctx, []*TestResult{r.Test}, nil)
	if len(r.program.Sources()) == 0 {
		return
	}
	taper, err := r.program.taper(ctx)
	if err != nil {
		return // the steps are right without their lines
	}
	defer taper.close()
	t := taper.repeat(ctx, r.test, &r.Outcome.Run, sim.Never, 5*causesCost)
	if t == nil {
		return
	}
	for _, step := range r.Steps {
		from := t.Of(step.record)
		for i, c := range step.Changes {
			name := tape.Variable(c.Field)
			at := t.Last(step.Server, from, t.StepEnd(from), func(s *tape.Statement) bool { return s.Sets(name) != nil })
			if at >= 0 {
				file, line := t.Position(t.Statement(at).Node.Pos())
				step.Changes[i].Code, step.Changes[i].Source = fmt.Sprintf("%s:%d", file, line), t.Text(file, line)
			}
		}
	}
}

// Goroutines repeats a recorded run up to a step, and returns the locks that the server
// held after it, an empty line, and where each of its goroutines was.
func (r *Recording) Goroutines(ctx context.Context, step, server int) (string, error) {
	_, dump, err := r.program.record(ctx, r.test, r.Outcome.Run.Seed, &recorder{dumpAt: step, dumpOf: server})
	return r.program.studentStack(dump), err
}

func (p *Program) record(ctx context.Context, t *script.Test, seed uint64, rec *recorder) (*Recording, string, error) {
	rec.messages, rec.servers = p.messages(), t.Servers
	if p.rpcLines != nil {
		rec.lines = p.rpcLines()
	}
	rec.live, rec.initial = make([]sim.Server, t.Servers), make([][]host.Field, t.Servers)
	out, err := p.run(ctx, t, seed, runOptions{record: true, recorder: rec})
	if err != nil {
		return nil, "", err
	}
	rec.follow()
	return &Recording{
		Outcome: out, Test: testResult(t, out), Steps: rec.steps,
		program: p, test: t, initial: rec.initial, messages: rec.sent, decoder: rec.messages,
	}, rec.dump, nil
}

// A recorder watches the servers of one run.
type recorder struct {
	from     sim.Time
	details  bool // keep those of each step
	messages *timeline.Messages
	lines    RPCLines
	timeline *timeline.Timeline
	position int // in the timeline

	servers int
	live    []sim.Server
	initial [][]host.Field // see Recording
	state   [][]host.Field // of each server, as last seen
	steps   []Step
	sent    []sentMessage
	last    sim.Record // in the trace
	records int        // in the trace so far

	// dumpAt is the number of the step after which dump gets the goroutines of a server.
	dumpAt, dumpOf int
	dump           string
}

// Watch follows messages, and notices servers that stop.
func (r *recorder) Watch(rec *sim.Record) {
	r.last = *rec
	r.records++

	switch rec.Kind {
	case sim.RecSend:
		what := i18n.Verbatim(rec.Name)
		if sim.MsgKind(rec.Term) == sim.MsgReply {
			what = i18n.Sprintf("%s reply", "%s 的回复", rec.Name)
		}
		r.sent = append(r.sent, sentMessage{Message{From: rec.Node, To: rec.Peer, Sent: rec.T, What: what}, rec.Data, rec.ID, len(r.steps), -1})
	case sim.RecReceive, sim.RecDrop:
		for i := len(r.sent) - 1; i >= 0; i-- {
			if r.sent[i].id == rec.ID {
				r.sent[i].to = len(r.steps)
				if rec.T > r.sent[i].Sent && rec.T >= r.from { // it was still on its way after the last step
					r.sent[i].to++
				}
				break
			}
		}
	}
	if (rec.Kind != sim.RecCrash && rec.Kind != sim.RecFault) || rec.Node >= r.servers {
		return
	}
	r.live[rec.Node] = nil
	if r.state != nil && r.state[rec.Node] != nil {
		r.follow()
		r.state[rec.Node] = nil
		r.steps = append(r.steps, Step{Time: rec.T, Server: rec.Node, Down: true, Cause: i18n.New("stops", "停止"), record: r.records - 1})
	}
}

func (r *recorder) wrap(factory sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		s := factory(node, incarnation, seed)
		if node >= r.servers {
			return s // a client
		}
		r.live[node] = s
		return &recordedServer{s, node, r}
	}
}

type recordedServer struct {
	sim.Server
	node int
	r    *recorder
}

func (s *recordedServer) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	r := s.r
	if now < r.from {
		return s.Server.Step(now, ev, fx)
	}
	if r.state == nil {
		for node := range r.live {
			r.initial[node] = r.look(node)
		}
		r.state = slices.Clone(r.initial)
		_, r.position = r.timeline.Since(r.position, nil)
	}

	r.follow()
	step := Step{Time: now, Server: s.node, record: r.records}
	if r.last.T == now && r.last.Node == s.node {
		step.record-- // the cause is in the trace
	}
	step.Cause, step.Detail = r.cause(ev)
	if ev.Kind == sim.Receive && ev.Msg.Kind == sim.MsgCall {
		step.Code = r.lines[ev.Msg.Method]
	}
	before := len(fx)
	fx, next := s.Server.Step(now, ev, fx)
	if r.details {
		step.details = details{*ev, slices.Clone(fx[before:])}
	}
	after := r.look(s.node)
	step.Changes = changes(r.state[s.node], after)
	r.state[s.node] = after
	r.steps = append(r.steps, step)
	if len(r.steps) == r.dumpAt {
		if d, ok := r.live[r.dumpOf].(host.Inspector); ok {
			r.dump = d.Goroutines()
		}
	}
	return fx, next
}

// look returns the state of a server; nil if it isn't running, or if it can't be inspected.
func (r *recorder) look(node int) []host.Field {
	if s, ok := r.live[node].(host.Inspector); ok {
		return s.State()
	}
	return nil
}

// follow adds to the last step what has happened since.
func (r *recorder) follow() {
	events, next := r.timeline.Since(r.position, r.messages)
	r.position = next
	if n := len(r.steps); n > 0 {
		r.steps[n-1].Events = append(r.steps[n-1].Events, events...)
	}
}

// cause says what a server reacts to.
func (r *recorder) cause(ev *sim.Event) (what i18n.Text, detail string) {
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
		case request.Pause, request.Resume, request.Dump, request.Kill, request.BeginHolds, request.EndHolds: // their names say enough
		}
		return i18n.Sprintf("is asked to %s", "收到请求：%s", ev.Req.Op), ""
	}
	return i18n.New("continues after a timer", "定时器到期后继续"), ""
}

// changes compares two states. Fields keep their order.
func changes(before, after []host.Field) []Change {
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
	return out
}

// RPCLines leads from RPCs to the student's code: "Raft.RequestVote" to the line
// of the handler, "call Raft.RequestVote" to the first line that makes the call.
type RPCLines map[string]string

package grader

import (
	"context"
	"fmt"
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/analysis/timeline"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// A Recording is a run with the values of the student's variables after every step. The run
// is the same as without recording.
type Recording struct {
	Outcome *Outcome
	Test    *TestResult
	Steps   []Step

	program   *Program
	test      *script.Test
	spans     []span                                          // of steps whose Changes are known
	loadSpan  func(n int)                                     // adds a span that has step n; nil if none is missing
	execTrace *exectrace.Trace                                // nil without FindLines
	nodeTrace func(node int, until sim.Time) *exectrace.Trace // records one node; nil without FindLines
	messages  []sentMessage
	decoder   *timeline.Messages
}

// A span has the variables of each server after the first from steps. The steps up to to have their Changes.
type span struct {
	from, to int
	state    [][]host.Field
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
func (r *Recording) Servers() int { return r.test.Servers }

// Clients returns the number of clients.
func (r *Recording) Clients() int { return r.test.Clients }

// State returns the variables of each server after the first n steps; nil for a server that
// isn't running.
func (r *Recording) State(n int) [][]host.Field {
	s := r.spanOf(max(0, n-1))
	state := s.state
	for i := s.from; i < n; i++ {
		state = r.Apply(state, i)
	}
	return state
}

// spanOf returns the span that has step i, and reads its variables if necessary.
func (r *Recording) spanOf(i int) span {
	if k := slices.IndexFunc(r.spans, func(s span) bool { return s.from <= i && i < s.to }); k >= 0 {
		return r.spans[k]
	}
	r.loadSpan(i)
	return r.spans[len(r.spans)-1]
}

// Apply returns the state after step i, which state comes before.
func (r *Recording) Apply(state [][]host.Field, i int) [][]host.Field {
	r.spanOf(i)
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
	details stepDetails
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
	return p.record(ctx, t, r.Seed, &recorder{from: from})
}

// firstSpan is how many steps RecordOnDemand reads at first. Each look at a server copies its memory.
const firstSpan = 200

// RecordOnDemand is like Record from the start, but reads the variables only around the steps that State and Apply are
// asked for. Each time, it repeats the run, so the program must stay open. The other steps have no Changes yet.
func (p *Program) RecordOnDemand(ctx context.Context, run Run) (*Recording, error) {
	t, err := p.lab.test(run.Part, run.Test)
	if err != nil {
		return nil, err
	}
	r, err := p.record(ctx, t, run.Seed, &recorder{span: &span{}})
	if err != nil {
		return nil, err
	}
	r.spans = nil
	r.loadSpan = func(i int) {
		reach := firstSpan << min(len(r.spans), 4) // a search for a value goes on and on
		rec := &recorder{span: &span{from: max(0, i-reach), to: i + reach}}
		r.repeat(ctx, rec)
		for k := rec.span.from; k < min(rec.span.to, len(rec.steps), len(r.Steps)); k++ {
			r.Steps[k].Changes = rec.steps[k].Changes
			r.addLines(k)
		}
		r.spans = append(r.spans, *rec.span)
	}
	return r, nil
}

// repeat shows the run to another recorder, until that has seen its span.
func (r *Recording) repeat(ctx context.Context, rec *recorder) {
	rec.prepare(r.test.Servers)
	rec.timeline = timeline.New(r.test.Servers, r.test.Clients) // stays empty, because the steps have their events
	run := &r.Outcome.Run
	factory, _ := r.program.start(ctx, Run{r.test.Part.Name, r.test.Name, run.Seed}, Spec{}.runFuel(r.test))
	r.program.watch(ctx, r.test, run, rec.wrap(factory), rec.Watch, func() bool { return len(rec.steps) >= rec.span.to })
}

// RecordReplay is Record for a saved failure, from its start.
func RecordReplay(ctx context.Context, p *Program, r *Reproducer) (*Recording, error) {
	p, t, err := r.resolveTest(p)
	if err != nil {
		return nil, err
	}
	return p.record(ctx, t, r.Seed, &recorder{})
}

// FindLines repeats the run with probes. It adds the line that wrote each value, as far as it is known, and the
// cause of the failure.
func (r *Recording) FindLines(ctx context.Context) {
	r.program.findCauses(ctx, []*TestResult{r.Test}, nil)
	if len(r.program.Sources()) == 0 {
		return
	}
	tracer, err := r.program.newTracer(ctx)
	if err != nil {
		return // the steps are right without their lines
	}
	defer tracer.close()
	r.execTrace = tracer.repeat(ctx, r.test, &r.Outcome.Run, traceExtent{until: sim.Never, limit: debuggerCost})
	r.nodeTrace = func(node int, until sim.Time) *exectrace.Trace { return r.traceNode(ctx, node, until) }
	for i := range r.Steps {
		r.addLines(i)
	}
}

func (r *Recording) addLines(i int) {
	for k := range r.Steps[i].Changes {
		c := &r.Steps[i].Changes[k]
		sets := func(s *exectrace.Statement) bool { return s.Sets(exectrace.Variable(c.Field)) != nil }
		if writes := r.findWrites(i, c.Field, sets); writes != nil {
			c.Code = writes[0].Code
			c.Source = writes[0].Source
		}
	}
}

// Assignments returns the statements in Steps[i] that assign to a field of the server, even if its value stays the
// same. The last one comes first, and none has Before or After. It needs FindLines.
func (r *Recording) Assignments(i int, field string) []Change {
	return r.findWrites(i, field, func(s *exectrace.Statement) bool { return s.SetsOwn(exectrace.Variable(field)) })
}

func (r *Recording) findWrites(i int, field string, sets func(*exectrace.Statement) bool) (list []Change) {
	t, step := r.execTrace, &r.Steps[i]
	if t == nil || step.Down {
		return nil
	}
	from := t.Of(step.record)
	for at := t.Last(step.Server, from, t.StepEnd(from), sets); at >= 0; at = t.Last(step.Server, from, at-1, sets) {
		file, line := t.Position(t.Statement(at).Node.Pos())
		c := Change{Field: field, Code: fmt.Sprintf("%s:%d", file, line), Source: t.Text(file, line)}
		if !slices.Contains(list, c) {
			list = append(list, c)
		}
	}
	return list
}

// Goroutines repeats a recorded run up to a step, and returns the locks that the server
// held after it, an empty line, and where each of its goroutines was.
func (r *Recording) Goroutines(ctx context.Context, step, server int) (string, error) {
	rec := &recorder{span: &span{from: step, to: step}, dumpStep: step, dumpServer: server}
	r.repeat(ctx, rec)
	return r.program.studentStack(rec.dump), ctx.Err()
}

func (p *Program) record(ctx context.Context, t *script.Test, seed uint64, rec *recorder) (*Recording, error) {
	rec.prepare(t.Servers)
	rec.messages = p.messages()
	if p.rpcLines != nil {
		rec.lines = p.rpcLines()
	}
	out, err := p.run(ctx, t, seed, runOptions{record: true, recorder: rec})
	if err != nil {
		return nil, err
	}
	rec.collectEvents()
	return &Recording{
		Outcome: out, Test: testResult(t, out), Steps: rec.steps,
		program: p, test: t, spans: []span{*rec.span}, messages: rec.sent, decoder: rec.messages,
	}, nil
}

// RPCLines leads from RPCs to the student's code: "Raft.RequestVote" to the line
// of the handler, "call Raft.RequestVote" to the first line that makes the call.
type RPCLines map[string]string

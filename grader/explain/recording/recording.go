// Package recording repeats a run, and reads the student's variables after each event. It restores the server's memory
// after each reading, so the run stays the same. The debugger, the HTML replay and oral exams are based on recordings.
//
// [NewLog] describes a whole run as a list of rows, and [LoadWithProbes] prepares a program whose variables the website
// reads while it runs. The package serves raftlab's front ends, and changes freely.
package recording

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/grader/explain/internal/scan"
	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Recording is a run with the values of the student's variables after every [Step].
type Recording struct {
	Outcome *grader.Outcome
	Test    *grader.TestResult
	Steps   []Step

	program *grader.Program
	test    *script.Test
	from    sim.Time // Steps omits the steps before this virtual time

	// spans lists the ranges of steps whose variables were read.
	spans []span

	// loadSpan repeats the run, reads the variables in the steps around step n, and appends that range to r.spans. It
	// is nil if the variables of all steps were already read during the first run.
	loadSpan func(n int)

	// execTrace lists the statements that the run executed. It is nil until Trace succeeds.
	execTrace *exectrace.Trace

	// nodeTrace repeats the run and returns the execution trace of one node. It is nil until Trace succeeds.
	nodeTrace func(node int, until sim.Time) *exectrace.Trace

	// serviceTrace repeats the run once, for a service's states. It is nil for a test of Raft, and until Trace succeeds.
	serviceTrace func() *exectrace.Trace

	messages []sentMessage
	decoder  *timeline.Messages
}

// A span is a range of steps, Steps[from:to], whose Changes are known.
type span struct {
	from, to int
	state    [][]host.Field // each server's variables before Steps[from]
}

func (s span) contains(step int) bool { return s.from <= step && step < s.to }

// A Message is a request or a reply in flight between two nodes.
type Message struct {
	From, To int
	Sent     sim.Time
	What     i18n.Text // name of the RPC, followed by "reply" for a reply
	Detail   string    // the decoded fields
}

// A sentMessage is a Message with the range of steps during which it was in flight.
type sentMessage struct {
	Message
	body []byte // decoded into Detail on demand, because most messages are never shown
	id   uint64
	// The message is in flight after n steps if from <= n < to. If it is still in flight when the run ends, `to` is
	// -1.
	from, to int
}

// InFlight returns the messages that are in flight after the first n steps.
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

// spanOf returns a range of steps that contains step i, and whose variables are loaded. If there is none yet, it
// repeats the run to load the variables.
func (r *Recording) spanOf(i int) span {
	if k := slices.IndexFunc(r.spans, func(s span) bool { return s.contains(i) }); k >= 0 {
		return r.spans[k]
	}
	r.loadSpan(i)
	return r.spans[len(r.spans)-1]
}

// Apply takes the servers' variables before step i, and returns the variables after that step. It doesn't modify its
// argument.
func (r *Recording) Apply(state [][]host.Field, i int) [][]host.Field {
	r.spanOf(i) // loads the step's Changes if necessary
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
		switch i := slices.IndexFunc(fields, func(f host.Field) bool { return f.Name == c.Field }); {
		case i < 0:
			fields = append(fields, host.Field{Name: c.Field, Value: c.After})
		case c.After == "":
			fields = slices.Delete(fields, i, i+1)
		default:
			fields[i].Value = c.After
		}
	}
	state[s.Server] = fields
	return state
}

// A Step is a server's handling of one event, such as a message, a timer or a call of Start. It ends when all of the
// server's goroutines are waiting.
type Step struct {
	Time    sim.Time               `json:"time"`
	Server  int                    `json:"server"`
	Cause   i18n.Text              `json:"cause"`            // the event, such as "continues after a timer"
	Detail  string                 `json:"detail,omitempty"` // fields of the received message
	Code    string                 `json:"code,omitempty"`   // the line of the RPC handler that ran
	Down    bool                   `json:"down,omitempty"`   // the step is a crash of the server
	Changes []Change               `json:"changes,omitempty"`
	Events  []grader.TimelineEvent `json:"events,omitempty"` // events in the whole cluster until the next step

	record  int // index of the simulator event (sim.Record) at which the Changes take effect
	details stepDetails

	output    []byte // the end of what the server printed; loaded on demand, together with Changes
	outputCut bool
}

// A Change is a new value of a variable. Before is "" if the server has just started. A field behind a nil pointer
// has no value either, so Before or After is "" if that pointer changes.
type Change struct {
	Field  string `json:"field"`
	Before string `json:"before"`
	After  string `json:"after"`

	// Code is the "file:line" of the statement that wrote the value, and Source is its text. Trace sets both.
	Code   string `json:"code,omitempty"`
	Source string `json:"source,omitempty"`
}

// New repeats a run, and records the servers' steps and variables. Steps before the given virtual time are omitted.
// Variables can be read only from a WebAssembly module, so the steps of other programs have no Changes.
func New(ctx context.Context, p *grader.Program, r grader.Run, from sim.Time) (*Recording, error) {
	return record(ctx, p, r, &recorder{from: from})
}

// firstSpan sets the size of OnDemand's first load: it reads the variables for this many steps before and after
// the requested step. The number is small, because each reading copies the server's memory.
const firstSpan = 200

// OnDemand is like New for the whole run, but reads the variables lazily. The Changes of a step are filled in
// when [Recording.State] or [Recording.Apply] is called for that step or a nearby step. Such a call may repeat the
// run, so the program must stay open.
func OnDemand(ctx context.Context, p *grader.Program, run grader.Run) (*Recording, error) {
	r, err := record(ctx, p, run, &recorder{span: &span{}})
	if err != nil {
		return nil, err
	}

	r.loadOnDemand(ctx, recorder{})
	return r, nil
}

// loadOnDemand discards r's variables, and arranges to read them when they are needed, each time with a copy of the
// given recorder.
func (r *Recording) loadOnDemand(ctx context.Context, template recorder) {
	r.spans = nil
	r.loadSpan = func(i int) {
		// Each load repeats the run from its beginning, and a search in the debugger can visit many steps. To need
		// fewer loads, double the number of loaded steps each time, up to 16 times the first number.
		reach := firstSpan << min(len(r.spans), 4)
		rec := template
		rec.keepOutput = rec.elementPath == nil
		rec.span = &span{from: max(0, i-reach), to: i + reach}
		r.repeat(ctx, &rec)
		for k := rec.span.from; k < min(rec.span.to, len(rec.steps), len(r.Steps)); k++ {
			r.Steps[k].Changes = rec.steps[k].Changes
			r.Steps[k].output, r.Steps[k].outputCut = rec.steps[k].output, rec.steps[k].outputCut
			r.addLines(k)
		}
		r.spans = append(r.spans, *rec.span)
	}
}

// Element returns a function that reads a value inside a server's variable after the first n steps. Unlike
// [Recording.State], it also reaches the middle of a long slice. The path is the variable's name followed by indexes,
// map keys and field names, such as "log", "3", "Term".
//
// The function returns "" while the server isn't running, "(absent)" if the element doesn't exist, and "(unknown)" if
// the program is too old to look it up. It may repeat the run, so the program must stay open.
func (r *Recording) Element(ctx context.Context, server int, path ...string) func(n int) string {
	only := &Recording{Outcome: r.Outcome, Steps: slices.Clone(r.Steps), program: r.program, test: r.test}
	for i := range only.Steps {
		only.Steps[i].Changes = nil
	}
	only.loadOnDemand(ctx, recorder{from: r.from, elementServer: server, elementPath: path})

	return func(n int) string {
		if fields := only.State(n)[server]; len(fields) > 0 {
			return fields[0].Value
		}
		return ""
	}
}

// repeat executes the run again with rec attached, and stops at the end of rec.span.
func (r *Recording) repeat(ctx context.Context, rec *recorder) {
	rec.prepare(r.test.Servers)
	rec.timeline = timeline.New(r.test.Servers, r.test.Clients) // stays empty, because r.Steps already has the events
	r.program.Rerun(ctx, grader.Rerun{
		Test: r.test, Run: &r.Outcome.Run, Watch: rec.Watch, Done: func() bool { return len(rec.steps) >= rec.span.to },
		Wrap: func(servers sim.Factory, _ func() int64) sim.Factory { return rec.wrap(servers) },
	})
}

// OfSaved is like [New], but records the whole run of a saved failure.
func OfSaved(ctx context.Context, p *grader.Program, saved *grader.Reproducer) (*Recording, error) {
	p, run, err := saved.On(p)
	if err != nil {
		return nil, err
	}
	return New(ctx, p, run, 0)
}

// Program returns the program that was recorded.
func (r *Recording) Program() *grader.Program { return r.program }

// Trace repeats the run statement by statement. Where possible, it adds to each Change the source line that made it.
// [Recording.Activity] then shows the code of the given layer.
func (r *Recording) Trace(ctx context.Context, layer tracer.Layer) {
	if !r.HasSource() {
		return
	}

	t, err := tracer.New(ctx, r.program, tracer.Raft)
	if err != nil {
		return // the recording is still usable without source lines
	}
	defer t.Close()

	r.execTrace = t.Repeat(ctx, r.test, &r.Outcome.Run, tracer.Extent{Until: sim.Never, Limit: tracer.WholeRunCost})
	r.nodeTrace = func(node int, until sim.Time) *exectrace.Trace {
		return r.traceAgain(ctx, layer, tracer.Extent{Until: until, Only: []int{node}, Stacks: true})
	}
	if r.test.Clients > 0 {
		whole := tracer.Extent{Until: sim.Never}
		r.serviceTrace = sync.OnceValue(func() *exectrace.Trace { return r.traceAgain(ctx, tracer.Service, whole) })
	}
	for i := range r.Steps {
		r.addLines(i)
	}
}

// HasSource reports whether the program's source code is known. Without it, Trace and Activity find nothing.
func (r *Recording) HasSource() bool { return len(r.program.Sources()) > 0 }

// addLines sets Code and Source in each Change of step i to the last statement that wrote the variable.
func (r *Recording) addLines(i int) {
	for k := range r.Steps[i].Changes {
		c := &r.Steps[i].Changes[k]
		if writes := r.findWrites(i, c.Field, setting(c.Field)); writes != nil {
			c.Code = writes[0].Code
			c.Source = writes[0].Source
		}
	}
}

// Assignments returns the statements in Steps[i] that assign to the given field of the server, even if the value stays
// the same. The most recent statement comes first. Change.Before and Change.After are left empty. Trace must be
// called first.
func (r *Recording) Assignments(i int, field string) []Change {
	list := r.findWrites(i, field, func(s *exectrace.Statement) bool { return s.SetsOwn(exectrace.Variable(field)) })
	return r.addInnerWrites(list, &r.Steps[i], field)
}

// findWrites returns one Change for each distinct statement in step i that writes the given field, most recent first.
// The predicate `sets` decides whether a statement writes the field.
func (r *Recording) findWrites(i int, field string, sets func(*exectrace.Statement) bool) (list []Change) {
	t := r.execTrace
	step := &r.Steps[i]
	if t == nil || step.Down {
		return nil
	}

	from := t.PositionAtOrAfter(step.record)
	for at := t.Last(step.Server, from, t.StepEnd(from), sets); at >= 0; at = t.Last(step.Server, from, at-1, sets) {
		file, line := t.Position(t.Statement(at).Node.Pos())
		c := Change{Field: field, Code: fmt.Sprintf("%s:%d", file, line), Source: t.Text(file, line)}
		if !slices.Contains(list, c) {
			list = append(list, c)
		}
	}
	return list
}

// Goroutines repeats the run for the given number of steps, and describes a server at that point. The text lists the
// held locks, followed by an empty line and the stack of each goroutine.
func (r *Recording) Goroutines(ctx context.Context, step, server int) (string, error) {
	rec := &recorder{span: &span{from: step, to: step}, dumpStep: step, dumpServer: server}
	r.repeat(ctx, rec)
	return r.program.StudentStack(rec.dump), ctx.Err()
}

func record(ctx context.Context, p *grader.Program, r grader.Run, rec *recorder) (*Recording, error) {
	decisive, err := p.WithWatcher(nil).Run(ctx, r)
	if err != nil {
		return nil, err
	}
	return recordAgain(ctx, p, r, decisive, rec)
}

// recordAgain repeats the simulation that had the outcome `before`, with rec attached. A run can take several
// simulations, and a recorder can follow only one.
func recordAgain(
	ctx context.Context, p *grader.Program, r grader.Run, before *grader.Outcome, rec *recorder,
) (*Recording, error) {
	t, err := p.Lab().Test(r.Part, r.Test)
	if err != nil {
		return nil, err
	}
	rec.prepare(t.Servers)
	rec.messages = timeline.MessagesOf(p)
	rec.lines = scan.RPCLines(p.Sources())
	rec.timeline = timeline.For(p, t)

	out, err := p.WithServers(rec.wrap).Repeat(ctx, r, before, rec.timeline, rec)
	if err != nil {
		return nil, err
	}
	if len(rec.steps) > 0 {
		rec.collectEvents()
	}
	return &Recording{
		Outcome: out, Test: out.TestResult(), Steps: rec.steps,
		program: p, test: t, from: rec.from, spans: []span{*rec.span}, messages: rec.sent, decoder: rec.messages,
	}, nil
}

// stepDetails holds the event that a server handled in a step, and the effects that it produced.
type stepDetails struct {
	event   sim.Event
	effects []sim.Effect
}

// Activity repeats the run, and describes what a server or client did in the interval [from, to]: all code paths that
// it took, and the lines at which it waits at the end. Trace must be called first. If the run can't be traced that
// far, Activity returns nil and the latest time that can be traced.
func (r *Recording) Activity(node int, from, to sim.Time) (a *grader.Activity, end sim.Time) {
	if r.nodeTrace == nil {
		return nil, 0
	}
	trace := r.nodeTrace(node, to)
	if trace == nil {
		return nil, 0
	}
	if trace.Full {
		return nil, trace.End
	}

	a = &grader.Activity{Node: node, Peer: -1, Since: from, Waits: activity.FinalWaits(trace, node)}
	var cause *grader.Cause
	// Rank the code paths by their relevance to the failure. If the interval is a single instant (from == to), keep
	// their original order instead.
	if f := r.Test.Failure; f != nil && from < to {
		cause = f.Cause
		for _, stuck := range f.Activity {
			if stuck.Node == node {
				a.Peer = stuck.Peer
			} else if stuck.Peer == node {
				a.Peer = stuck.Node
			}
		}
	}

	q := activity.Query{
		Node: node, Peer: a.Peer, From: from, To: to, Servers: r.test.Servers, Decode: r.decoder.Values,
		Detailed: true, Idle: from < to,
	}
	a.Paths = activity.RankedPaths(trace, q, cause)
	return a, to
}

// traceAgain repeats the run and returns another execution trace, or nil if that fails.
func (r *Recording) traceAgain(ctx context.Context, layer tracer.Layer, extent tracer.Extent) *exectrace.Trace {
	t, err := tracer.New(ctx, r.program, layer)
	if err != nil {
		return nil
	}
	defer t.Close()
	extent.Limit = tracer.WholeRunCost
	return t.Repeat(ctx, r.test, &r.Outcome.Run, extent)
}

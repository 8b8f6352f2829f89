package grader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/diagnosis"
	"github.com/raftlab/raftlab/grader/internal/analysis/timeline"
	"github.com/raftlab/raftlab/grader/internal/protocol/schema"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// Run names one run of one test.
type Run struct {
	Part string `json:"part"`
	Test string `json:"test"`
	Seed uint64 `json:"seed"`
}

// Run runs one test once and records the trace. The same run always has the same
// outcome.
func (p *Program) Run(ctx context.Context, r Run) (*Outcome, error) {
	t, err := p.lab.test(r.Part, r.Test)
	if err != nil {
		return nil, err
	}
	return p.run(ctx, t, r.Seed, runOptions{record: true})
}

// Outcome is what one run came to.
type Outcome struct {
	Run     RunResult `json:"run"`
	Failure *Failure  `json:"failure,omitempty"`
	Trace   *Trace    `json:"-"` // nil if the run was not recorded
	// Work says which part of Raft a failed run has found unwritten.
	Work diagnosis.Work `json:"work"`
	// Deadlines has the shortest time that the test has allowed for each thing that it waited for.
	Deadlines map[i18n.Text]sim.Time `json:"-"`
	// Latent is set if the run has failed for a mistake that did no harm under the test's own faults.
	Latent *LatentMistake `json:"latent,omitempty"`

	strict, needsStrict bool // see script.RunConfig and script.Outcome
	rollback            bool // see check.Violation
	targetedStep        *WrongStep
	targetedFaults      []script.Strike
	messageSchema       *schema.Schema
}

// Repeat runs a test again that had this outcome before, perhaps on another program.
func (p *Program) Repeat(ctx context.Context, r Run, before *Outcome) (*Outcome, error) {
	t, err := p.lab.test(r.Part, r.Test)
	if err != nil {
		return nil, err
	}
	if p.kind == "native" { // it can't be experimented on, but the test must aim its faults as before
		p = p.withSchema(before.messageSchema)
	}
	o := runOptions{record: true}.forRepeat(before)
	if p.kind == "native" { // without source files, only the earlier outcome tells whether a panic is excused
		o.adjust = func(c *script.RunConfig) { c.OwnPanic = func(string) bool { return before.Run.Excused != "" } }
	}
	return p.runOnce(ctx, t, r.Seed, o)
}

type runOptions struct {
	record        bool           // keep the trace
	fuel          int64          // limit; 0 is the default
	recorder      *recorder      // sees every step, unless it is nil
	strict        bool           // see script.RunConfig
	targetedFault *script.Strike // likewise
	noPauses      bool           // likewise

	allowRollback bool // likewise

	adjust func(*script.RunConfig) // has the last word, unless it is nil
}

// forRepeat returns the options that lead to an earlier outcome again.
func (o runOptions) forRepeat(before *Outcome) runOptions {
	o.strict = before.strict
	o.targetedFault = before.Run.Strike
	o.noPauses = before.Run.NoHolds
	return o
}

// run returns the outcome of a test with one seed. A run that passes may be repeated in two ways: without holds, if
// they have excused a violation, and with a strike at each wrong step. If a repetition fails, that is the outcome.
func (p *Program) run(ctx context.Context, t *script.Test, seed uint64, o runOptions) (*Outcome, error) {
	if o.recorder != nil { // it can follow only one run
		first, err := p.run(ctx, t, seed, runOptions{fuel: o.fuel})
		if err != nil {
			return nil, err
		}
		return p.runOnce(ctx, t, seed, o.forRepeat(first))
	}
	out, err := p.runToFailure(ctx, t, seed, o)
	if err != nil {
		return nil, err
	}
	if out.Failure != nil {
		return p.markLatentRollback(ctx, t, seed, o, out)
	}

	// A scenario is a recorded failure, and its holds are a part of that.
	if out.Run.Excused != "" && t.Scenario == nil {
		o.noPauses = true
		unpaused, err := p.runToFailure(ctx, t, seed, o)
		if err != nil {
			return nil, err
		}
		if unpaused.Failure != nil {
			return p.markLatentRollback(ctx, t, seed, o, unpaused)
		}
	}

	targeted, err := p.tryTargetedFaults(ctx, t, seed, out.targetedFaults, o.record)
	if err != nil {
		return nil, err
	}
	if targeted == nil {
		return out, nil
	}
	targeted.Latent = &LatentMistake{Kind: string(targeted.targetedStep.Rule), Passed: out.Run}
	return targeted, nil
}

// runToFailure runs a test once. If all that happened is that a server broke a rule, it repeats the run up to
// that moment.
func (p *Program) runToFailure(ctx context.Context, t *script.Test, seed uint64, o runOptions) (*Outcome, error) {
	out, err := p.runOnce(ctx, t, seed, o)
	if err == nil && out.needsStrict {
		o.strict = true
		return p.runOnce(ctx, t, seed, o)
	}
	return out, err
}

func (p *Program) runOnce(ctx context.Context, t *script.Test, seed uint64, o runOptions) (*Outcome, error) {
	name := t.Part.Name + "/" + t.Name
	if err := p.messageSchema().Err(); err != nil {
		return nil, fmt.Errorf("%w: learning the messages: %v", ErrEngine, err)
	}
	rec := sim.NewRecorder(o.record)
	events := timeline.New(t.Servers, t.Clients)
	events.GroupSize = t.Config.GroupSize
	events.OnReference = p.edition.OnReference
	if o.fuel == 0 {
		o.fuel = Spec{Fuel: DefaultFuel}.runFuel(t)
	}
	factory, fuel := p.start(ctx, Run{t.Part.Name, t.Name, seed}, o.fuel)
	behavior := newBehaviorHash()
	watch := []sim.Watcher{rec, events, behavior}
	if r := o.recorder; r != nil {
		r.timeline, factory, watch = events, r.wrap(factory), append(watch, r)
	}
	out := p.runTest(t, o.adjustConfig(script.RunConfig{
		Seed: seed, Factory: factory, Watch: watch, Strict: o.strict, Strike: o.targetedFault, NoHolds: o.noPauses,
		AllowRollback: o.allowRollback, Reference: p.kind == "core", Cancelled: func() bool { return ctx.Err() != nil },
	}))

	var mistake *script.Error
	switch {
	case errors.Is(out.Err, script.ErrCancelled):
		return nil, cmp.Or(ctx.Err(), out.Err)
	case errors.As(out.Err, &mistake):
		return nil, fmt.Errorf("test %s, seed %d: %w", name, seed, out.Err)
	case out.Err != nil:
		return nil, fmt.Errorf("%w: test %s, seed %d: %v", ErrEngine, name, seed, out.Err)
	}

	res := &Outcome{strict: o.strict, needsStrict: out.Earlier, messageSchema: p.messageSchema(), Deadlines: out.Deadlines, Run: RunResult{
		Seed: seed, Status: Passed, Hash: rec.Hash().String(), Behavior: behavior.String(),
		Virtual: out.Virtual, Steps: out.Steps, Records: rec.Records(), RPCs: out.RPCs, Bytes: out.Bytes, Applied: out.Applied,
		Fuel: uint64(max(0, fuel())), Output: events.Printed(), Budgets: out.Budgets, Undecided: out.Undecided,
		Undeclared: out.Undeclared, WrongSteps: out.WrongSteps, NoHolds: o.noPauses,
	}}
	if out.Excused != nil {
		res.Run.Excused = out.Excused.Property
	}
	res.targetedFaults = out.Strikes
	for _, stack := range out.Busy {
		if at := p.firstStudentLine(stack); !slices.Contains(res.Run.BusyLoops, at) {
			res.Run.BusyLoops = append(res.Run.BusyLoops, at)
		}
	}
	if out.Violation == nil {
		res.Run.Harmless = p.harmlessViolations(out.Harmless)
	} else {
		out.Violation = p.blameUnshared(out.Violation)
		res.rollback = out.Violation.Rollback
		res.targetedStep = out.Struck
		res.Run.Status, res.Work.Seen = Failed, events.Seen()
		res.Failure, res.Work.Missing = p.newFailure(t, seed, out, events)
		if out.Struck != nil {
			res.Run.Strike = o.targetedFault
			res.Failure.Evidence = slices.Insert(res.Failure.Evidence, 0, targetedFaultNote(out.Struck))
		}
		if out.Violation.Property == check.Work {
			limit := i18n.Text{En: fmt.Sprintf("%g million", millions(o.fuel)), Zh: fmt.Sprintf("%g 亿", float64(o.fuel)/1e8)}
			res.Failure.Expected = i18n.Sprintf("at most %s loop iterations in this run", "这次运行最多 %s次循环", limit)
			res.Failure.Found = i18n.New("more, so the run was stopped", "超出了上限，运行被中止")
		}
	}
	if o.record {
		res.Trace = &Trace{rec: rec, header: sim.Header{
			Engine: Version(), Lab: p.lab.Name, Test: name, Seed: seed, Servers: t.Servers, Clients: t.Clients,
			GroupSize: t.Config.GroupSize,
			Module:    p.ModuleHash(), Go: p.goRelease(), Types: p.describeTypes(),
			Failure: failureText(res.Failure), Lines: out.Lines, Extra: encodeHistory(res.Failure),
		}}
	}
	return res, nil
}

func (o runOptions) adjustConfig(c script.RunConfig) script.RunConfig {
	if o.adjust != nil {
		o.adjust(&c)
	}
	return c
}

// runTest runs a test with the program's vocabulary. Tests aim their faults with it, so p.lab.Run alone may give
// another run.
func (p *Program) runTest(t *script.Test, c script.RunConfig) *script.Outcome {
	c.LeaderTerm = p.leaderTerm
	if t.CourseTest != "" && !p.forbidsRollback { // the course's own tester accepts it
		c.AllowRollback = true
	}
	if c.OwnPanic == nil {
		c.OwnPanic = p.isOwnPanic
	}
	if v := p.messageSchema(); v != nil {
		c.Watch = append(slices.Clip(c.Watch), v)
	}
	return p.lab.Run(t, c)
}

// leaderTerm is the LeaderTerm of script.RunConfig.
func (p *Program) leaderTerm(method string, body []byte) (uint64, bool) {
	if p.types == nil {
		return 0, false
	}
	return p.messageSchema().LeaderTerm(method, body)
}

// tryTargetedFaults repeats a run that has passed with each strike, and returns the first outcome that shows harm, or nil.
// It stops when the repetitions together have done the work that one run may do by default.
func (p *Program) tryTargetedFaults(ctx context.Context, t *script.Test, seed uint64, faults []script.Strike, record bool) (*Outcome, error) {
	// Students may work on the first parts while their persistence is unfinished.
	mayRestart := t.Part.UsesDisk() && !p.isAbsent(t.Part)
	fuel := Spec{}.runFuel(t)
	for _, s := range faults {
		if s.Restart && !mayRestart {
			continue
		}
		out, err := p.runToFailure(ctx, t, seed, runOptions{record: record, targetedFault: &s})
		if err != nil || out.confirmsWrongStep() {
			return out, err
		}
		fuel -= int64(out.Run.Fuel)
		if fuel <= 0 {
			break
		}
	}
	return nil, nil
}

// confirmsWrongStep reports whether a strike has led to a safety violation or a panic. Time and work don't count, because
// the test's limits were not made for a longer run. Nor does a strike that needs the code of a later part.
func (o *Outcome) confirmsWrongStep() bool {
	fair := o.Run.Strike != nil && o.Run.Undeclared == i18n.Text{}
	return fair && (o.Failure.Kind == check.Safety || o.Failure.Property == string(check.NoPanic))
}

// decisiveVariant returns how the run that decides the outcome of a seed departs from its test: with a strike, or
// without holds. It sets no other options.
func (p *Program) decisiveVariant(ctx context.Context, t *script.Test, seed uint64) (runOptions, error) {
	if t.Scenario != nil {
		return runOptions{}, nil
	}
	out, err := p.run(ctx, t, seed, runOptions{})
	if err != nil {
		return runOptions{}, err
	}
	return runOptions{targetedFault: out.Run.Strike, noPauses: out.Run.NoHolds}, nil
}

// targetedFaultNote says why a run has left its test.
func targetedFaultNote(step *WrongStep) i18n.Text {
	return i18n.Sprintf(
		"The test's own faults did no harm. But server %d took a wrong step at %.3f s, so grade repeated the run and "+
			"caused other faults from there.",
		"测试本身的故障没有造成损害。但服务器 %d 在 %.3f 秒走错了一步，因此 grade 重复了这次运行，并从那里开始制造其他故障。",
		step.Server, float64(step.Time)/float64(sim.Second))
}

package grader

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/internal/roles"
	"github.com/raftlab/raftlab/grader/internal/tape"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// A Cause is the step at which a run went wrong, with up to three of the student's lines.
type Cause = diagnosis.Cause

// Limits for the runs that FindCauses repeats, in the units of tape.Recorder. A million take less than a second.
// They count work and not time, so that a report is the same on every machine.
const (
	causesCost = 1_000_000 // for all failing runs, but see costLimit
	floodCost  = 400_000   // for one that has exceeded a budget, and so repeats itself
	sampleCost = 80_000    // for each further run that confirms the roles of variables
)

// FindCauses repeats failing runs with probes, and adds the first wrong step and its lines to their failures.
// It then does the same for advice: see RunResult.Causes. It changes no verdict, and does nothing if all tests pass
// without advice. Its work is limited: of many failures, it takes each distinct symptom before any comes twice.
// The only error is that of ctx.
func FindCauses(ctx context.Context, p *Program, res *Result) error {
	var failed, passed []*TestResult
	for _, part := range res.Parts {
		for i, t := range part.Tests {
			if t.Failure != nil {
				failed = append(failed, &part.Tests[i])
			} else if t.Status == Passed {
				passed = append(passed, &part.Tests[i])
			}
		}
	}
	p.findCauses(ctx, slices.Clone(failed), p.advisedRuns(passed))
	for _, t := range failed {
		p.lab.addTestHints(t)
	}
	return ctx.Err()
}

// needsTape reports whether a tape can say more about a test's failure.
func (p *Program) needsTape(t *TestResult) bool {
	test, err := p.lab.test(t.Part, t.Name)
	f := t.Failure
	if err != nil || f == nil || !p.lab.findsCauses() {
		return false
	}
	broken := check.Property(f.Property)
	hasRules := f.Time > 0 && test.Groups() == 1 && diagnosis.Explains(broken, p.lab.Service.Model != "")
	if f.hasBadIndex() {
		return p.lab.Service.Model == ""
	}
	return !f.explained() && (hasRules || broken == check.NoDeadlock)
}

// hasBadIndex reports whether the program has stopped with an index out of range, at a known line.
func (f *Failure) hasBadIndex() bool {
	stopped := f.Cause != nil && f.Cause.What.IsZero()
	return stopped && f.Property == string(check.NoPanic) && diagnosis.IsBadIndex(f.Found.En)
}

// explained reports whether the first run has already said what there is to say.
func (f *Failure) explained() bool {
	if f.Cause != nil {
		return f.Cause.Lines != nil && f.Property != string(check.NoDeadlock) // a tape knows when the lock was taken
	}
	return f.Unfinished || !f.Conclusion.IsZero()
}

// FindCause is FindCauses for the outcome of a single run.
func FindCause(ctx context.Context, p *Program, r Run, out *Outcome) error {
	t := TestResult{Part: r.Part, Name: r.Test, Runs: []RunResult{out.Run}, Failure: out.Failure}
	return FindCauses(ctx, p, &Result{Parts: []PartResult{{Tests: []TestResult{t}}}})
}

func (p *Program) findCauses(ctx context.Context, failed []*TestResult, advised []advisedRun) {
	if !slices.ContainsFunc(failed, p.needsTape) { // there is time for only one module with probes
		p.findServiceCauses(ctx, failed)
	}
	failed = slices.DeleteFunc(failed, func(t *TestResult) bool { return !p.needsTape(t) })
	if len(failed)+len(advised) == 0 || len(p.Sources()) == 0 {
		return
	}
	taper, err := p.taper(ctx)
	if err != nil {
		for _, t := range failed {
			t.Failure.Unread = notFollowed(err)
		}
		return
	}
	defer taper.close()
	taper.explainAdvice(ctx, advised, taper.explainFailures(ctx, failed))
}

// explainFailures adds causes to the failures. It returns the roles that their runs show, or nil without any run.
func (t *taper) explainFailures(ctx context.Context, failed []*TestResult) *roles.Roles {
	var runs []tapedRun
	failed, symptoms := bySymptom(failed)
	for i, test := range failed {
		limit := costLimit(i, symptoms, t.cost)
		test.Failure.analyze(func() { runs = append(runs, t.repeatFailure(ctx, test, limit)...) })
	}
	if len(runs) == 0 {
		return nil
	}
	p, known := t.program, new(roles.Roles)
	runs[0].failure.analyze(func() { known = t.inferRoles(ctx, runs) })
	for _, run := range runs {
		f := run.failure
		f.analyze(func() {
			if f.Property == string(check.NoDeadlock) {
				p.fill(f, nil, diagnosis.Deadlock(run.tape, f.Stack, f.Server))
				return
			}
			f.Unread = known.Gaps()
			if f.hasBadIndex() {
				p.fill(f, nil, diagnosis.BadIndex(run.tape, known, p.vocabulary(), f.Cause))
				return
			}
			p.fill(f, nil, diagnosis.Find(run.tape, known, p.vocabulary(), f.symptom()))
		})
	}
	return known
}

func (f *Failure) symptom() diagnosis.Symptom {
	return diagnosis.Symptom{Property: check.Property(f.Property), Server: f.Server}
}

// A tapedRun is a run that was repeated with probes.
type tapedRun struct {
	test    *script.Test
	seed    uint64
	failure *Failure // nil if it has passed
	tape    *tape.Tape
}

// repeatFailure returns the failing run of a test, or none if the limit for the work is reached.
func (t *taper) repeatFailure(ctx context.Context, failed *TestResult, limit int) []tapedRun {
	f := failed.Failure
	test, err := t.program.lab.test(failed.Part, failed.Name)
	i := slices.IndexFunc(failed.Runs, func(r RunResult) bool { return r.Seed == f.Seed })
	if err != nil || i < 0 || limit < sampleCost {
		return nil
	}
	if f.Kind == check.Budget {
		limit = min(limit, floodCost)
	}
	taped := t.repeat(ctx, test, &failed.Runs[i], f.Time, limit)
	if taped == nil {
		f.Unread = []i18n.Text{i18n.New("The run takes another course when it is followed line by line, so no line is named.",
			"逐行跟踪时这次运行的过程会改变，因此没有指出代码行。")}
		return nil
	}
	return []tapedRun{{test, f.Seed, f, taped}}
}

// inferRoles names the program's variables. If the runs don't suffice, it records further ones.
func (t *taper) inferRoles(ctx context.Context, runs []tapedRun) *roles.Roles {
	var tapes []*tape.Tape
	for _, run := range runs {
		tapes = append(tapes, run.tape)
	}
	known := roles.Infer(tapes, t.program.vocabulary())
	// The first test of a part is its simplest one, so even a program with bugs gets far in it.
	failing, simplest := runs[0].test, runs[0].test.Part.Tests[0]
	for i, test := range []*script.Test{failing, simplest, simplest, failing} {
		if !known.Complete() {
			taped, _ := t.record(ctx, test, runs[0].seed+uint64(i)+1, sim.Never, sampleCost)
			tapes = append(tapes, taped)
			known = roles.Infer(tapes, t.program.vocabulary())
		}
	}
	return known
}

// WithoutLines returns the result without the lines of its causes and races, for a course that withholds them.
func (t *TestResult) WithoutLines() *TestResult {
	out := *t
	out.Runs = slices.Clone(t.Runs)
	for i := range out.Runs {
		run := &out.Runs[i]
		run.Causes, run.Harmless = nil, slices.Clone(run.Harmless)
		for k := range run.Harmless {
			run.Harmless[k].Cause = nil
		}
	}
	out.Races = nil
	for _, r := range t.Races {
		out.Races = append(out.Races, r.WithoutLines())
	}
	if t.Failure == nil || t.Failure.Cause == nil {
		return &out
	}
	f, c := *t.Failure, *t.Failure.Cause
	out.Failure, f.Cause, c.Lines, c.Others = &f, &c, nil, nil
	if c.What.IsZero() {
		f.Cause = nil
	}
	return &out
}

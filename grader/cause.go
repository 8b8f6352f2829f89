package grader

// This file decides which failures FindCauses examines, in which order, and how much work each may take. To examine a
// failure, the grader repeats its run with probes in the compiled code. That yields an execution trace: each executed
// statement and each change of a variable. The symptom of a failure is the information available without that trace,
// such as the violated property.

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/diagnosis"
	"github.com/raftlab/raftlab/grader/internal/analysis/timeline"
)

// A Cause describes the moment at which a run went wrong, with up to three lines of the student's code.
type Cause = diagnosis.Cause

// These constants limit the cost of repeating runs statement by statement. One unit takes about as long as one call
// from the instrumented code to the tracer, and a million take less than a second. The limits count work and not time,
// so that a report is the same on every machine.
const (
	causesCost   = 1_000_000 // shared by all runs in one call of FindCauses, with exceptions in costLimit
	shardsCost   = 8_000_000 // for the first failure of a sharded service, which has many servers and long runs
	floodCost    = 400_000   // for a run that exceeded a budget, such as RPCs; such runs are repetitive
	debuggerCost = 5_000_000 // for a run that a student examines in the debugger
	sampleCost   = 80_000    // for each extra run that identifies variables such as the term; also the smallest useful limit
)

// FindCauses repeats the failing runs of res statement by statement. To each Failure, it adds the first mistake that a
// server made, with its source lines. It then does the same for passing runs with advice (remarks that cost no
// points), and fills their [RunResult.Causes]. That includes a loop whose short sleeps slowed down the grading. It
// changes no verdict.
//
// The total work is limited. If there are many failures, FindCauses first examines those that look different, for
// example because they violate different properties. It returns an error only if ctx is done.
func FindCauses(ctx context.Context, p *Program, res *Result) error {
	var failed, passed []*TestResult
	for _, part := range res.Parts {
		for i, t := range part.Tests {
			if t.Failure != nil && t.Failure.Kind != check.Engine {
				failed = append(failed, &part.Tests[i])
			} else if t.Status == Passed {
				passed = append(passed, &part.Tests[i])
			}
		}
	}

	p.findCauses(ctx, failed, p.advisedRuns(passed))
	new(Failure).analyze(func() { p.findPolling(ctx, passed) }) // analyze recovers from a panic
	for _, t := range failed {
		p.lab.addTestHints(t)
	}
	return ctx.Err()
}

// needsRaftTrace reports whether tracing the student's Raft statement by statement can help to explain why t failed.
func (p *Program) needsRaftTrace(t *TestResult) bool {
	test, err := p.lab.test(t.Part, t.Name)
	f := t.Failure
	if err != nil || f == nil || f.Unfinished || !p.lab.findsCauses() {
		return false
	}

	broken := check.Property(f.Property)
	hasRules := f.Time > 0 && test.Groups() == 1 && diagnosis.Explains(broken, p.lab.Service.Model != "")
	if f.hasBadIndex() {
		return p.lab.Service.Model == "" // the lab tests only Raft, without a service
	}
	return hasRules || broken == check.NoDeadlock
}

// hasBadIndex reports whether the program panicked with an index out of range, and only the line of the panic is known
// so far.
func (f *Failure) hasBadIndex() bool {
	stopped := f.Cause != nil && f.Cause.What.IsZero()
	return stopped && f.Property == string(check.NoPanic) && timeline.IsBadIndex(f.Found.En)
}

func (f *Failure) isDeadlock() bool { return f.Property == string(check.NoDeadlock) }

// isExplained reports whether the cause of f is known without tracing the run statement by statement. Tracing then
// only adds source lines to the events in f.Steps.
func (f *Failure) isExplained() bool {
	if f.Cause != nil {
		// A deadlock still needs a trace, which shows when the lock was taken.
		return f.Cause.Lines != nil && !f.isDeadlock()
	}
	return !f.Conclusion.IsZero()
}

// FindCause is FindCauses for the outcome of a single run.
func FindCause(ctx context.Context, p *Program, r Run, out *Outcome) error {
	t := TestResult{Part: r.Part, Name: r.Test, Runs: []RunResult{out.Run}, Failure: out.Failure}
	return FindCauses(ctx, p, &Result{Parts: []PartResult{{Tests: []TestResult{t}}}})
}

func (f *Failure) symptom() diagnosis.Symptom {
	return diagnosis.Symptom{Property: check.Property(f.Property), Server: f.Server}
}

// Failures have the same "symptom" if they look alike (see symptomKey). FindCauses examines up to maxSymptoms
// different symptoms, even if the first failure uses up all of causesCost.
const maxSymptoms = 12

// sortBySymptom orders failed tests so that each symptom appears once before any symptom repeats. For example, the
// symptoms A A B B C become A B C A B. It also returns the number of distinct symptoms.
//
// The first test stays first. The tests that introduce the other symptoms (the first B and C) are sorted by the length
// of their runs, shortest first. That leaves as much of the shared cost limit as possible for later tests.
func sortBySymptom(failed []*TestResult) (sorted []*TestResult, symptoms int) {
	var rounds [][]*TestResult // rounds[n] holds the nth test with each symptom
	seen := map[string]int{}
	for _, t := range failed {
		key := t.symptomKey()
		if seen[key] == len(rounds) {
			rounds = append(rounds, nil)
		}
		rounds[seen[key]] = append(rounds[seen[key]], t)
		seen[key]++
	}

	if len(rounds) > 0 {
		slices.SortStableFunc(rounds[0][1:], func(a, b *TestResult) int {
			return cmp.Compare(a.failingRun().Records, b.failingRun().Records)
		})
	}
	return slices.Concat(rounds...), len(seen)
}

// costLimit returns the maximum cost of the execution trace for one failure. Its parameters are:
//
//   - kind: the kind of the failure
//   - groups: the number of Raft groups in the failed test
//   - i: the index of the test in the result of sortBySymptom
//   - symptoms: the number of distinct symptoms among all failures
//   - spent: the total cost of the earlier traces
func costLimit(kind check.Kind, groups, i, symptoms, spent int) int {
	if i == 0 && kind != check.Budget && groups > 1 {
		return shardsCost
	}

	limit := causesCost - spent
	symptoms = min(symptoms, maxSymptoms)
	if 0 < i && i < symptoms { // leave an equal share for each remaining symptom
		limit = max(limit/(symptoms-i), sampleCost)
	}

	if kind == check.Budget {
		return min(limit, floodCost)
	}
	return limit
}

// symptomKey returns a string that is equal for failures that look alike: they violate the same property at the same
// source line, and the servers broke the same rules of Raft during their runs.
func (t *TestResult) symptomKey() string {
	f := t.Failure
	key := []string{string(f.explainedProperty()), f.Code}
	for _, step := range t.failingRun().WrongSteps {
		key = append(key, string(step.Rule))
	}
	slices.Sort(key[2:])
	return strings.Join(key, "\n")
}

// failingRun returns the run that t.Failure describes, or the zero RunResult if t.Runs lacks that run.
func (t *TestResult) failingRun() RunResult {
	if i := slices.IndexFunc(t.Runs, func(r RunResult) bool { return r.Seed == t.Failure.Seed }); i >= 0 {
		return t.Runs[i]
	}
	return RunResult{}
}

// needsServiceTrace reports whether it can help to trace only the service and its clients, and not Raft, to explain
// why t failed.
func (p *Program) needsServiceTrace(t *TestResult) bool {
	test, err := p.lab.test(t.Part, t.Name)
	f := t.Failure
	inService := err == nil && f != nil && (test.Clients > 0 || test.Config.Component != "")
	if !inService || !p.lab.findsCauses() || f.Time == 0 || f.Unfinished {
		return false
	}
	broken := f.explainedProperty()
	return diagnosis.ExplainsService(broken) || broken == check.LogSize || broken == check.ShardAssignment
}

// noteWrongStep advises the student to check Raft first, if f is the failure of a service and the underlying Raft
// broke one of its rules earlier in the same run.
func (f *Failure) noteWrongStep(runs []RunResult) {
	for _, run := range runs {
		if run.Seed == f.Seed && len(run.WrongSteps) > 0 && run.WrongSteps[0].Time <= f.Time {
			f.Evidence = slices.Insert(slices.Clip(f.Evidence), 0, i18n.Sprintf(
				"Raft breaks a rule in this run, so grade the Raft lab first. %v",
				"这次运行中 Raft 违反了规则，请先为 Raft 实验评分。%v", run.WrongSteps[0].What))
		}
	}
}

func tracingFailedNote(err error) []i18n.Text {
	return []i18n.Text{i18n.Sprintf("The run could not be traced line by line (%v), so no source line is shown.",
		"无法逐行跟踪这次运行（%v），因此没有指出代码行。", err)}
}

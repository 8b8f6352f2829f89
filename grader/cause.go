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

// A Cause is the step at which a run went wrong, with up to three of the student's lines.
type Cause = diagnosis.Cause

// Cost limits for execution traces. One unit takes about as long as one probe, and a million take less than a second.
// The limits count work and not time, so that a report is the same on every machine.
const (
	causesCost   = 1_000_000 // shared by all runs in one call of FindCauses, with exceptions in costLimit
	shardsCost   = 8_000_000 // for the first wrong answer of a sharded service, which has many servers and long runs
	floodCost    = 400_000   // for a run that exceeded a budget, such as RPCs; such runs are repetitive
	debuggerCost = 5_000_000 // for a run that a student examines in the debugger
	sampleCost   = 80_000    // for each extra run that helps to identify variables; also the smallest useful limit
)

// FindCauses repeats the failing runs of res statement by statement, and adds the first wrong step and its source
// lines to each Failure. It then does the same for advice, which fills [RunResult.Causes]. It changes no verdict, and
// does nothing if all tests passed without advice.
//
// The total work is limited. If there are many failures, FindCauses first examines one failure with each distinct
// symptom. It returns an error only if ctx is done.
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

	p.findCauses(ctx, failed, p.advisedRuns(passed))
	for _, t := range failed {
		p.lab.addTestHints(t)
	}
	return ctx.Err()
}

// needsRaftTrace reports whether an execution trace that includes the Raft code can help to explain the test's
// failure.
func (p *Program) needsRaftTrace(t *TestResult) bool {
	test, err := p.lab.test(t.Part, t.Name)
	f := t.Failure
	if err != nil || f == nil || f.Unfinished || !p.lab.findsCauses() {
		return false
	}

	broken := check.Property(f.Property)
	hasRules := f.Time > 0 && test.Groups() == 1 && diagnosis.Explains(broken, p.lab.Service.Model != "")
	if f.hasBadIndex() {
		return p.lab.Service.Model == ""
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

// isExplained reports whether the cause of f is known without an execution trace. In that case, a trace only serves to
// add source lines to f.Steps.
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

// maxSymptoms is the number of distinct symptoms that FindCauses examines in any case, even if the first failure uses
// up the shared limit causesCost.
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
	if i == 0 && kind == check.Safety && groups > 1 {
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

// symptomKey returns a string that is equal for failures with the same property, source line and kinds of wrong steps.
func (t *TestResult) symptomKey() string {
	f := t.Failure
	key := []string{f.Property, f.Code}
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

// needsServiceTrace reports whether an execution trace of the service and its clients, without Raft, can help to
// explain the test's failure.
func (p *Program) needsServiceTrace(t *TestResult) bool {
	test, err := p.lab.test(t.Part, t.Name)
	f := t.Failure
	inService := err == nil && f != nil && (test.Clients > 0 || test.Config.Component != "")
	return inService && p.lab.findsCauses() && f.Time > 0 && !f.Unfinished &&
		diagnosis.ExplainsService(check.Property(f.Property))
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

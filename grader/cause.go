package grader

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

// Limits for the runs that FindCauses repeats, in the units of tape.Recorder. A million take less than a second.
// They count work and not time, so that a report is the same on every machine.
const (
	causesCost   = 1_000_000 // for all failing runs, but see costLimit
	shardsCost   = 8_000_000 // for the first wrong answer of a sharded service, which has many servers and long runs
	floodCost    = 400_000   // for one that has exceeded a budget, and so repeats itself
	debuggerCost = 5_000_000 // for one that a student examines in the debugger
	sampleCost   = 80_000    // for each further run that confirms the roles of variables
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
	p.findCauses(ctx, failed, p.advisedRuns(passed))
	for _, t := range failed {
		p.lab.addTestHints(t)
	}
	return ctx.Err()
}

// needsRaftTrace reports whether a tape can say more about a test's failure.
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

// hasBadIndex reports whether the program has stopped with an index out of range, at a known line.
func (f *Failure) hasBadIndex() bool {
	stopped := f.Cause != nil && f.Cause.What.IsZero()
	return stopped && f.Property == string(check.NoPanic) && timeline.IsBadIndex(f.Found.En)
}

func (f *Failure) isDeadlock() bool { return f.Property == string(check.NoDeadlock) }

// isExplained reports whether the first run has already named the cause. Then a tape only completes the steps.
func (f *Failure) isExplained() bool {
	if f.Cause != nil {
		return f.Cause.Lines != nil && !f.isDeadlock() // a tape knows when the lock was taken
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

// maxSymptoms is how many distinct symptoms are examined even if the first one has used up causesCost.
const maxSymptoms = 12

// sortBySymptom sorts failed tests so that each symptom comes once before any comes again, and counts the symptoms.
// The first test stays first. The other symptoms begin with the shortest run, which leaves most for the rest.
func sortBySymptom(failed []*TestResult) (sorted []*TestResult, symptoms int) {
	var rounds [][]*TestResult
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

// costLimit returns how much the run at position i of sortBySymptom's order may cost, if those before it have cost spent.
// kind is the kind of its failure, and groups the number of its Raft groups.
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

// symptomKey returns a text that is equal for tests whose failing runs look the same without a tape.
func (t *TestResult) symptomKey() string {
	f := t.Failure
	key := []string{f.Property, f.Code}
	for _, step := range t.failingRun().WrongSteps {
		key = append(key, string(step.Rule))
	}
	slices.Sort(key[2:])
	return strings.Join(key, "\n")
}

// failingRun returns the run that a test's failure describes, or an empty one.
func (t *TestResult) failingRun() RunResult {
	if i := slices.IndexFunc(t.Runs, func(r RunResult) bool { return r.Seed == t.Failure.Seed }); i >= 0 {
		return t.Runs[i]
	}
	return RunResult{}
}

func (p *Program) needsServiceTrace(t *TestResult) bool {
	test, err := p.lab.test(t.Part, t.Name)
	f := t.Failure
	inService := err == nil && f != nil && (test.Clients > 0 || test.Config.Component != "")
	return inService && p.lab.findsCauses() && f.Time > 0 && !f.Unfinished && diagnosis.ExplainsService(check.Property(f.Property))
}

// noteWrongStep says so if Raft has broken one of its rules before the failure.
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
	return []i18n.Text{i18n.Sprintf("The run could not be followed line by line (%v), so no line is named.",
		"无法逐行跟踪这次运行（%v），因此没有指出代码行。", err)}
}

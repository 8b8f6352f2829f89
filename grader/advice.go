package grader

// This file handles advice: remarks about a passing run, such as too many RPCs or a needless election. Advice costs no
// points unless the instructor enforces it. It has three sources: measurements above a recommended limit, violations
// that did no harm, and actions that Raft forbids (WrongStep), such as a second vote in one term.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/diagnosis"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// Advice returns the measurements, such as the number of RPCs, that exceeded a recommended limit without failing the
// test. Each measurement appears once, with its highest value over the test's runs.
func (t *TestResult) Advice() []script.Measurement {
	var list []script.Measurement
	for _, run := range t.Runs {
		for _, m := range run.Budgets {
			if !exceedsAdvisoryLimit(m) {
				continue
			}
			if i := slices.IndexFunc(list, func(o script.Measurement) bool { return o.Name == m.Name }); i < 0 {
				list = append(list, m)
			} else if m.Used > list[i].Used {
				list[i] = m
			}
		}
	}
	return list
}

func exceedsAdvisoryLimit(m script.Measurement) bool { return m.Advice != "" && m.Used > m.Limit }

// harmlessViolations converts violations that did not fail a run to the type that results store. If a violation has a
// stack trace, the responsible line is looked up there.
func (p *Program) harmlessViolations(violations []*check.Violation) (list []HarmlessViolation) {
	for _, v := range violations {
		h := HarmlessViolation{
			Property: v.Property, Time: v.Time, Server: v.Server, Message: v.Message, Expected: v.Expected, Found: v.Found,
		}
		if v.Stack != "" && p.lab.findsCauses() {
			// Failure.analyze recovers from panics in the analysis. The Failure itself is not needed.
			new(Failure).analyze(func() { h.Cause = p.causeInStack(v) })
		}
		list = append(list, h)
	}
	return list
}

// causeInStack returns the cause that the violation's stack trace shows, or nil.
func (p *Program) causeInStack(v *check.Violation) *Cause {
	if v.Property == check.StartReturns {
		// Start is blocked, and v.Stack lists all goroutines of the server.
		return diagnosis.SendsWithLock(p.code(), p.studentStack(host.Dump([]byte(v.Stack))), v.Server, v.Time)
	}
	return diagnosis.Stopped(p.code(), p.studentStack(v.Stack), v.Server, v.Time)
}

// firstAdvice returns the first remark about a passing run, such as too many RPCs, or nil. If the instructor makes
// such remarks cost points, this one is reported as the test's failure.
func (run RunResult) firstAdvice() *HarmlessViolation {
	if i := slices.IndexFunc(run.Budgets, exceedsAdvisoryLimit); i >= 0 {
		v := run.Budgets[i].Violation(run.Budgets[i].Advice)
		return &HarmlessViolation{
			Property: v.Property, Time: run.Virtual, Server: -1, Message: v.Message, Expected: v.Expected, Found: v.Found,
		}
	}
	if len(run.Harmless) > 0 {
		return &run.Harmless[0]
	}
	return nil
}

// withWorkAdvice adds a remark to a passing run that used more loop iterations than are allowed for Raft groups of
// three servers. Such a run can still pass, because larger groups are allowed more.
func (s Spec) withWorkAdvice(t *script.Test, run RunResult) RunResult {
	usual := s.groupFuel() * int64(t.Groups())
	if run.Status == Passed && int64(run.Fuel) > usual {
		run.Budgets = append(slices.Clip(run.Budgets), script.Measurement{
			Name: i18n.New("loop iterations of all servers in one run", "所有服务器在一次运行中的循环次数"),
			Used: millions(int64(run.Fuel)), Limit: millions(usual), Unit: i18n.New("million", "百万次"),
			Advice: check.Work,
		})
	}
	return run
}

func millions(fuel int64) float64 { return float64(fuel) / 1e6 }

// EnforceAdvice returns a test's result for a course in which advice (remarks such as "too many RPCs") costs points.
// If t passed with advice or a data race, it returns a failed copy with the same runs. Otherwise it returns t. The
// failure is never of the kind Safety, so it doesn't trigger the course's point cap for safety violations.
func (l *Lab) EnforceAdvice(t *TestResult) *TestResult {
	for _, run := range t.Runs {
		v := run.firstAdvice()
		if v == nil || t.Status != Passed {
			continue
		}

		h := l.hints[string(v.Property)]
		failed := *t
		failed.Status = Failed
		failed.Points = 0
		failed.SameMistakeAs, failed.Waived, failed.WaivedRuns = "", nil, nil
		failed.Failure = &Failure{
			Kind: check.Budget, Property: string(v.Property), Section: h.Section, Seed: run.Seed, Time: v.Time,
			Server: -1, Cause: v.Cause, Message: v.Message, Expected: v.Expected, Found: v.Found,
			Hints: l.limitHints(h.Hints), Replay: replayCommand(t.Part, t.Name, run.Seed),
		}
		return &failed
	}
	return l.enforceRaces(t)
}

// An advisedRun pairs a passing run with one remark about it (advice), such as an unsaved vote. FindCauses repeats the
// run to find the responsible source lines.
type advisedRun struct {
	test *script.Test
	run  *RunResult

	// At most one of these two fields is set. If both are nil, the advice is about wasted messages.
	step      *WrongStep
	violation *HarmlessViolation
}

// endTime returns the virtual time up to which the run must be repeated to explain the advice.
func (a advisedRun) endTime() sim.Time {
	switch {
	case a.step != nil:
		return a.step.Time
	case a.violation != nil:
		return a.violation.Time
	}
	return a.run.Virtual
}

// estimateRecords estimates the number of simulator events up to endTime, as a measure of the cost of repeating the
// run.
func (a advisedRun) estimateRecords() float64 {
	return float64(a.run.Records) * float64(a.endTime()) / float64(max(1, a.run.Virtual))
}

func (a advisedRun) hasCause() bool {
	if a.violation != nil {
		return a.violation.Cause != nil
	}
	return a.run.Causes != nil
}

// advisedRuns chooses the passing runs to repeat in order to find the source lines behind their remarks. It returns
// the shortest run for each kind of forbidden action or harmless violation, followed by one run of each test that
// wastes messages. It omits runs whose causes are already known.
func (p *Program) advisedRuns(passed []*TestResult) []advisedRun {
	if p.lab.Service.Model != "" || !p.lab.findsCauses() {
		return nil
	}

	var steps, waste []advisedRun
	position := map[string]int{} // index in steps, by kind of advice
	keepShortest := func(kind string, a advisedRun) {
		if k, ok := position[kind]; !ok {
			position[kind] = len(steps)
			steps = append(steps, a)
		} else if a.estimateRecords() < steps[k].estimateRecords() {
			steps[k] = a
		}
	}

	for _, t := range passed {
		test, err := p.lab.test(t.Part, t.Name)
		if err != nil || test.Groups() > 1 {
			continue
		}

		if i := slices.IndexFunc(t.Runs, wastesMessages); i >= 0 {
			waste = append(waste, advisedRun{test: test, run: &t.Runs[i]})
		}
		for i, run := range t.Runs {
			for _, step := range run.WrongSteps {
				keepShortest(string(step.Rule), advisedRun{test: test, run: &t.Runs[i], step: &step})
			}
			for k, v := range run.Harmless {
				if diagnosis.Explains(v.Property, false) {
					keepShortest(string(v.Property), advisedRun{test: test, run: &t.Runs[i], violation: &run.Harmless[k]})
				}
			}
		}
	}

	return slices.DeleteFunc(append(steps, waste...), advisedRun.hasCause)
}

func wastesMessages(run RunResult) bool {
	return slices.ContainsFunc(run.Budgets, func(m script.Measurement) bool {
		return exceedsAdvisoryLimit(m) && (m.Advice == check.RPCBudget || m.Advice == check.ByteBudget)
	})
}

package script

// This file implements targeted fault injection. A "wrong step" is a step of a server that Raft forbids, such as
// granting a vote without saving it. It often has no consequences unless a fault follows immediately.
//
// A normal run collects its wrong steps and proposes faults in Outcome.Strikes. The grader then repeats the run with
// one of them as RunConfig.Strike. The repeated run stops the test at that wrong step, and calls a Starlark function
// of the lab that tries to provoke a violation, for example by restarting the server.

import (
	"fmt"
	"slices"

	"go.starlark.net/starlark"
	"go.starlark.net/starlarkstruct"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/internal/protocol/observer"
)

// A Strike is a targeted fault. It selects one of a run's wrong steps (steps that Raft forbids), and the Starlark
// function that injects a fault there. Up to that step, the run is identical to the run without the fault.
type Strike struct {
	Step int    `json:"step"` // position among the run's wrong steps, starting at 1
	Name string `json:"name"` // name of the lab's Starlark function
	// Restart is true if the function may restart servers, which requires a program with persistence.
	Restart bool `json:"restart,omitempty"`
}

// A targetedFault is a fault function that a lab declares with on_wrong_step(...).
type targetedFault struct {
	fn      *starlark.Function
	rules   []string // kinds of wrong steps to which it applies, such as "vote-unsaved"
	restart bool     // fn may restart servers
	crash   bool     // crash the server in the middle of the wrong step, before it can save anything else
	test    string   // if not "", the fault applies only to tests with this name
}

// These kinds of wrong steps are detected by package check instead of package observer. A fault can target them only
// if Test.OnlyHarm is set, because otherwise they already fail the run.
const (
	termBack    observer.Rule = "term-back"    // a server's term was not saved, or it decreased
	earlyCommit observer.Rule = "early-commit" // a server committed an entry without a known majority
)

// targetRules lists all kinds of wrong steps that a fault can target.
var targetRules = slices.Concat(observer.Rules, []observer.Rule{termBack, earlyCommit})

// addFaultTarget takes a violation that did not fail the run. If a fault could turn it into real damage,
// addFaultTarget registers it as a wrong step, at which a later run can inject that fault.
func (r *runner) addFaultTarget(v *check.Violation) {
	step := observer.WrongStep{Time: v.Time, Server: v.Server, What: v.Message}
	switch v.Property {
	case check.DurableTerm, check.TermMonotonicity:
		step.Rule = termBack
		r.observer.ReportTarget(step, 0)
	case check.CommitWithoutMajority:
		step.Rule = earlyCommit
		r.observer.ReportTarget(step, int64(r.checker.Committed()))
	}
}

// declareTargetedFault implements on_wrong_step(...).
func (ld *loader) declareTargetedFault(
	_ *starlark.Thread, b *starlark.Builtin, args starlark.Tuple, kw []starlark.Tuple,
) (starlark.Value, error) {
	fault := new(targetedFault)
	var rules starlark.Value
	err := starlark.UnpackArgs(b.Name(), args, kw, "run", &fault.fn, "rules", &rules,
		"restart?", &fault.restart, "crash?", &fault.crash, "test?", &fault.test)
	if err != nil {
		return nil, err
	}

	fault.rules, err = stringList("rules", rules)
	if err != nil {
		return nil, err
	}
	for _, rule := range fault.rules {
		if !slices.Contains(targetRules, observer.Rule(rule)) {
			return nil, fmt.Errorf("rules: expected some of %q, found %q", targetRules, rule)
		}
	}

	switch name := fault.fn.Name(); {
	case fault.fn.NumParams() != 2:
		return nil, fmt.Errorf("expected a function of two arguments, the cluster and the step; %s takes %d",
			name, fault.fn.NumParams())
	case name == "lambda" || ld.lab.findTargetedFault(name) != nil:
		return nil, fmt.Errorf("each targeted fault needs a function with its own name, found %s", name)
	}

	fault.restart = fault.restart || fault.crash
	ld.lab.targetedFaults = append(ld.lab.targetedFaults, fault)
	return starlark.None, nil
}

func (ld *loader) loadTargetedFaults() error {
	l := ld.lab
	if l.StrikeFile == "" {
		if len(l.targetedFaults) > 0 {
			return &Error{"lab.star", `a file calls on_wrong_step, so name it in lab(strikes = "FILE")`}
		}
		return nil
	}

	if _, err := ld.load(l.StrikeFile); err != nil {
		return err
	}
	if len(l.targetedFaults) == 0 {
		return &Error{l.StrikeFile, "expected a call of on_wrong_step(function, rules), found none"}
	}
	return nil
}

func (l *Lab) findTargetedFault(name string) *targetedFault {
	for _, fault := range l.targetedFaults {
		if fault.fn.Name() == name {
			return fault
		}
	}
	return nil
}

// A faultPlan holds the wrong steps of a run, and the state of its targeted fault.
type faultPlan struct {
	targets []observer.Target // the wrong steps so far, in order
	fault   *targetedFault    // the fault to inject, or nil in a normal run
	due     bool              // the fault must be injected now, at the most recent wrong step
	begun   bool              // the fault function was started
}

// maxTargets limits the number of stored wrong steps, to bound the memory for a program that takes them constantly.
const maxTargets = 4096

// watchWrongSteps starts collecting the steps of the run that Raft forbids. If a targeted fault is given, the
// collection stops at wrong step number plan.Step, and the fault is marked as due.
func (r *runner) watchWrongSteps(plan *Strike) error {
	state := &r.faultPlan
	if plan != nil {
		state.fault = r.lab.findTargetedFault(plan.Name)
		if state.fault == nil {
			return &Error{"lab.star", fmt.Sprintf("the lab has no targeted fault named %q", plan.Name)}
		}
	}

	// A test that mirrors an MIT test gets no targeted faults. An instructor may count only such tests, so they must
	// not demand more than MIT's versions.
	if len(r.lab.targetedFaults) == 0 || r.test.CourseTest != "" {
		return nil
	}

	r.observer.OnTarget = func(t observer.Target) {
		if state.due || state.begun || len(state.targets) == maxTargets {
			return
		}

		state.targets = append(state.targets, t)
		state.due = plan != nil && plan.Step == len(state.targets)
		if state.due && state.fault.crash {
			r.recordCrash(t)
			r.cluster.Interrupt()
		}
	}
	return nil
}

// effectOf maps each kind of wrong step to the server's action that reveals it. The values are arguments for
// c.crash_on.
var effectOf = map[observer.Rule]string{
	observer.EntryDropped:  "save",
	observer.LogGap:        "save",
	observer.VoteForgotten: "save",
	observer.AppliedEarly:  "apply",
	observer.EntryUnsaved:  "reply",
	observer.VoteUnsaved:   "reply",
	observer.SecondVote:    "reply",
	observer.VoteForOldLog: "reply",
	earlyCommit:            "apply",
}

// recordCrash records the crash at the wrong step t for a scenario file. It uses an ordinary cluster method, because
// scenario files have no targeted faults.
func (r *runner) recordCrash(t observer.Target) {
	if effect := effectOf[t.Rule]; effect == "" {
		// This kind of wrong step is detected only when the step is over, so a plain crash is equivalent.
		r.recordInner(fmt.Sprintf("c.crash(%d)", t.Server))
	} else if r.recorder != nil {
		// Call c.crash_on 1 ns before the wrong step, so that the crash interrupts that step.
		r.recorder.Line(t.Time-1, fmt.Sprintf("c.crash_on(%d, %q)", t.Server, effect))
	}
}

// injectTargetedFault runs the planned fault function. The test's threads must already be stopped.
func (r *runner) injectTargetedFault(cancelled func() bool) {
	state := &r.faultPlan
	state.due = false
	if r.endedByViolation() || r.outcome.Err != nil {
		return
	}

	t := state.targets[len(state.targets)-1]
	state.begun = true
	r.outcome.Struck = &t.WrongStep
	r.timeLimit = r.cluster.Now() + r.test.TimeLimit

	step := starlarkstruct.FromStringDict(starlark.String("step"), starlark.StringDict{
		"server": starlark.MakeInt(t.Server), "peer": starlark.MakeInt(t.Peer),
		"index": starlark.MakeInt64(t.Index), "without": intList(t.Without),
	})
	r.loop(r.spawn(state.fault.fn.Name(), state.fault.fn, starlark.Tuple{&clusterValue{r}, step}, nil), cancelled)
	r.stopThreads()
}

// stepsPerRule is the maximum number of wrong steps of one kind for which a run proposes faults.
const stepsPerRule = 6

// listTargetedFaults returns the faults to try at this run's wrong steps. It starts with the most dangerous steps,
// which leave an entry missing from a majority of the servers. If there are too many steps of one kind, it picks an
// evenly spaced sample.
func (r *runner) listTargetedFaults() (list []Strike) {
	countByRule := map[observer.Rule]int{}
	for _, endangers := range []bool{true, false} {
		for _, rule := range targetRules {
			var steps []int
			for i, t := range r.faultPlan.targets {
				if t.Rule == rule && endangers == (2*len(t.Without) > r.test.Servers) {
					steps = append(steps, i+1)
				}
			}

			n := min(len(steps), stepsPerRule-countByRule[rule])
			countByRule[rule] += n
			for k := range n {
				for _, fault := range r.lab.targetedFaults {
					if slices.Contains(fault.rules, string(rule)) && (fault.test == "" || fault.test == r.test.Name) {
						list = append(list, Strike{Step: steps[k*len(steps)/n], Name: fault.fn.Name(), Restart: fault.restart})
					}
				}
			}
		}
	}
	return list
}

package script

// This file implements targeted faults. An action that Raft forbids, such as granting a vote without saving it, often
// does no damage unless a fault follows immediately. Names in the code call such an action a "wrong step".
//
// A normal run collects the forbidden actions, and proposes faults for them in Outcome.Strikes. The grader then
// repeats the run with one proposal as RunConfig.Strike. The repeated run stops the test at the forbidden action, and
// calls a Starlark function that tries to provoke a violation, for example by restarting the server.

import (
	"fmt"
	"slices"

	"go.starlark.net/starlark"
	"go.starlark.net/starlarkstruct"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/protocol/observer"
)

// A Strike is a plan to inject a fault right after a server does something that Raft forbids. For example, it restarts
// a server that just granted a vote without saving it. Up to that point, the run is the same as without the fault.
type Strike struct {
	Step int    `json:"step"` // 1 for the run's first forbidden action, 2 for the second, and so on
	Name string `json:"name"` // the lab's Starlark function that injects the fault
	// Restart is true if the function may restart servers, which requires a program with persistence.
	Restart bool `json:"restart,omitempty"`
}

// A targetedFault is a Starlark function that injects a fault right after a server does something that Raft forbids. A
// lab declares it with on_wrong_step(...).
type targetedFault struct {
	fn      *starlark.Function
	rules   []string // the wrong steps that trigger this fault, such as "vote-unsaved"
	restart bool     // fn may restart servers
	crash   bool     // crash the server immediately, before it can save anything else
	test    string   // if not "", the fault applies only to tests with this name
}

// Package observer detects most actions that Raft forbids, but package check detects these two. Unless Test.OnlyHarm
// is set, they fail the run by themselves, and no fault is injected after them.
const (
	termBack    observer.Rule = "term-back"    // a server's term was not saved, or it decreased
	earlyCommit observer.Rule = "early-commit" // a server committed an entry without a known majority
)

// targetRules lists all kinds of forbidden action after which a lab can inject a fault.
var targetRules = append(observer.TargetRules(), termBack, earlyCommit)

// addFaultTarget is called for a violation that did not fail the run, such as an unsaved term. If a fault at this
// moment could cause real damage, it records the moment, so that a later run can inject the fault there.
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

// declareTargetedFault implements the Starlark function on_wrong_step(...).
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

// A faultPlan collects the actions in a run that Raft forbids, and tracks the fault to inject after one of them.
type faultPlan struct {
	targets []observer.Target // the forbidden actions so far, in order
	fault   *targetedFault    // the fault to inject, or nil in a normal run
	due     bool              // the fault must be injected now, after the last element of targets
	begun   bool              // the fault function was started
}

// maxTargets limits the length of faultPlan.targets, to bound the memory if a program breaks Raft's rules constantly.
const maxTargets = 4096

// watchWrongSteps starts collecting the servers' actions that Raft forbids. If plan is not nil, it stops after
// plan.Step such actions, and sets r.faultPlan.due so that the planned fault is injected.
func (r *runner) watchWrongSteps(plan *Strike) error {
	state := &r.faultPlan
	if plan != nil {
		state.fault = r.lab.findTargetedFault(plan.Name)
		if state.fault == nil {
			return &Error{"lab.star", fmt.Sprintf("the lab has no targeted fault named %q", plan.Name)}
		}
	}

	// Inject no additional faults into our versions of MIT's tests. An instructor may count only these tests, so they
	// must not be harder than the originals.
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

// effectOf tells what a server is doing when it is caught breaking each rule of Raft. For example, an unsaved vote is
// noticed when the server sends its reply. The values are arguments for the Starlark method c.crash_on.
var effectOf = map[observer.Rule]string{
	observer.EntryDropped:  "save",
	observer.LogGap:        "save",
	observer.VoteForgotten: "save",
	observer.AppliedEarly:  "apply",
	observer.EntryUnsaved:  "reply",
	observer.VoteUnsaved:   "reply",
	observer.SecondVote:    "reply",
	observer.VoteForOldLog: "reply",
	observer.TailKept:      "save",
	observer.NoMatch:       "reply",
	observer.WrongRequest:  "send",
	observer.WrongCommit:   "send",
	earlyCommit:            "apply",
}

// recordCrash records that a server was crashed at the forbidden action t, so that a scenario file can replay the run.
// Scenario files can't react to such actions, so it records a call of c.crash or c.crash_on.
func (r *runner) recordCrash(t observer.Target) {
	if effect := effectOf[t.Rule]; effect == "" {
		// This mistake is detected only after the server has finished handling its event, so a plain crash has the
		// same effect.
		r.recordInner(fmt.Sprintf("c.crash(%d)", t.Server))
	} else if r.recorder != nil {
		// Call c.crash_on 1 ns early, so that the crash is already armed when the server takes the forbidden action.
		r.recorder.Line(t.Time-1, fmt.Sprintf("c.crash_on(%d, %q)", t.Server, effect))
	}
}

// injectTargetedFault runs the Starlark function that injects the planned fault. The threads of the lab's test must
// already be stopped.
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

// stepsPerRule limits the extra runs. If a run breaks the same rule of Raft many times, faults are proposed for at
// most this many of the occurrences.
const stepsPerRule = 6

// listTargetedFaults proposes faults to inject when this run is repeated. Each fault follows an action that broke a
// rule of Raft. The most dangerous actions come first: those that leave a log entry missing on a majority of the
// servers. If a rule was broken more than stepsPerRule times, the function picks evenly spaced occurrences.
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

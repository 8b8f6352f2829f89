package script

import (
	"fmt"
	"slices"

	"go.starlark.net/starlark"
	"go.starlark.net/starlarkstruct"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/internal/protocol/observer"
)

// A Strike says where a run leaves its test, and how it goes on. Up to that step, it equals the run without a strike.
type Strike struct {
	Step int    `json:"step"` // counts the run's wrong steps, from 1
	Name string `json:"name"` // of the lab's function
	// Restart is set if the function may restart servers, so the program must be able to survive that.
	Restart bool `json:"restart,omitempty"`
}

// A targetedFault is a function that a lab has declared with on_wrong_step.
type targetedFault struct {
	fn      *starlark.Function
	rules   []string
	restart bool
	crash   bool   // the server crashes before its step can repair anything
	test    string // the name of the tests to which it is limited, or ""
}

// The checks find these wrong steps. They end the run, unless the lab has only_harm.
const (
	termBack    observer.Rule = "term-back"
	earlyCommit observer.Rule = "early-commit"
)

var targetRules = slices.Concat(observer.Rules, []observer.Rule{termBack, earlyCommit})

// addFaultTarget makes a harmless violation the target of strikes, if a fault could turn it into harm.
func (r *runner) addFaultTarget(v *check.Violation) {
	step := observer.WrongStep{Time: v.Time, Server: v.Server, What: v.Message}
	switch v.Property {
	case check.DurableTerm, check.TermMonotonicity:
		step.Rule = termBack
		r.observer.Aim(step, 0)
	case check.CommitWithoutMajority:
		step.Rule = earlyCommit
		r.observer.Aim(step, int64(r.checker.Committed()))
	}
}

func (ld *loader) declareTargetedFault(
	_ *starlark.Thread, b *starlark.Builtin, args starlark.Tuple, kw []starlark.Tuple,
) (starlark.Value, error) {
	s := new(targetedFault)
	var rules starlark.Value
	err := starlark.UnpackArgs(b.Name(), args, kw, "run", &s.fn, "rules", &rules, "restart?", &s.restart, "crash?", &s.crash,
		"test?", &s.test)
	if err != nil {
		return nil, err
	}
	s.rules, err = stringList("rules", rules)
	if err != nil {
		return nil, err
	}
	for _, rule := range s.rules {
		if !slices.Contains(targetRules, observer.Rule(rule)) {
			return nil, fmt.Errorf("rules: expected some of %q, found %q", targetRules, rule)
		}
	}
	switch name := s.fn.Name(); {
	case s.fn.NumParams() != 2:
		return nil, fmt.Errorf("expected a function of two arguments, the cluster and the step; %s takes %d", name, s.fn.NumParams())
	case name == "lambda" || ld.lab.findTargetedFault(name) != nil:
		return nil, fmt.Errorf("each strike needs a function with its own name, found %s", name)
	}
	s.restart = s.restart || s.crash
	ld.lab.targetedFaults = append(ld.lab.targetedFaults, s)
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
	for _, s := range l.targetedFaults {
		if s.fn.Name() == name {
			return s
		}
	}
	return nil
}

// A faultPlan holds the wrong steps of a run, and the strike that it is to make.
type faultPlan struct {
	targets []observer.Target
	fault   *targetedFault // or nil
	due     bool           // the run has reached the step, which is the last of targets
	begun   bool
}

// maxTargets limits the memory for a program that takes wrong steps all the time.
const maxTargets = 4096

// watchWrongSteps collects the run's wrong steps, up to that of plan. plan may be nil.
func (r *runner) watchWrongSteps(plan *Strike) error {
	s := &r.faultPlan
	if plan != nil {
		s.fault = r.lab.findTargetedFault(plan.Name)
		if s.fault == nil {
			return &Error{"lab.star", fmt.Sprintf("the lab has no strike named %q", plan.Name)}
		}
	}
	// A course may count only its own tests. Those must not demand more than their namesakes.
	if len(r.lab.targetedFaults) == 0 || r.test.CourseTest != "" {
		return nil
	}
	r.observer.OnTarget = func(t observer.Target) {
		if s.due || s.begun || len(s.targets) == maxTargets {
			return
		}
		s.targets = append(s.targets, t)
		s.due = plan != nil && plan.Step == len(s.targets)
		if s.due && s.fault.crash {
			r.recordCrash(t)
			r.cluster.Interrupt()
		}
	}
	return nil
}

// effectOf names the effect in which a wrong step shows, as crash_on does.
var effectOf = map[observer.Rule]string{
	observer.EntryDropped: "save", observer.LogGap: "save", observer.VoteForgotten: "save", observer.AppliedEarly: "apply",
	observer.EntryUnsaved: "reply", observer.VoteUnsaved: "reply", observer.SecondVote: "reply", observer.VoteForOldLog: "reply",
	earlyCommit: "apply",
}

// recordCrash records a crash point that interrupts the same step, because a scenario has no strikes.
func (r *runner) recordCrash(t observer.Target) {
	if effect := effectOf[t.Rule]; effect == "" { // it shows at the end of a step
		r.recordInner(fmt.Sprintf("c.crash(%d)", t.Server))
	} else if r.recorder != nil {
		r.recorder.Line(t.Time-1, fmt.Sprintf("c.crash_on(%d, %q)", t.Server, effect))
	}
}

// injectTargetedFault runs the planned function, after the test's threads have stopped.
func (r *runner) injectTargetedFault(cancelled func() bool) {
	s := &r.faultPlan
	s.due = false
	if r.endedByViolation() || r.outcome.Err != nil {
		return
	}
	t := s.targets[len(s.targets)-1]
	s.begun = true
	r.outcome.Struck = &t.WrongStep
	r.timeLimit = r.cluster.Now() + r.test.TimeLimit
	step := starlarkstruct.FromStringDict(starlark.String("step"), starlark.StringDict{
		"server": starlark.MakeInt(t.Server), "peer": starlark.MakeInt(t.Peer),
		"index": starlark.MakeInt64(t.Index), "without": intList(t.Without),
	})
	r.loop(r.spawn(s.fault.fn.Name(), s.fault.fn, starlark.Tuple{&clusterValue{r}, step}, nil), cancelled)
	r.stopThreads()
}

// stepsPerRule limits the wrong steps of one kind that get strikes in a run.
const stepsPerRule = 6

// listTargetedFaults returns the lab's strikes for the run's wrong steps. Steps that endanger an entry come
// first. If a rule has too many, it takes them from all over the run.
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
				for _, s := range r.lab.targetedFaults {
					if slices.Contains(s.rules, string(rule)) && (s.test == "" || s.test == r.test.Name) {
						list = append(list, Strike{steps[k*len(steps)/n], s.fn.Name(), s.restart})
					}
				}
			}
		}
	}
	return list
}

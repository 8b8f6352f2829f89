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

// A labStrike is a function that a lab has declared with on_wrong_step.
type labStrike struct {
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

var strikeRules = slices.Concat(observer.Rules, []observer.Rule{termBack, earlyCommit})

// aimAt makes a harmless violation the target of strikes, if a fault could turn it into harm.
func (r *runner) aimAt(v *check.Violation) {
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

func (ld *loader) strikeCall(
	_ *starlark.Thread, b *starlark.Builtin, args starlark.Tuple, kw []starlark.Tuple,
) (starlark.Value, error) {
	s := new(labStrike)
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
		if !slices.Contains(strikeRules, observer.Rule(rule)) {
			return nil, fmt.Errorf("rules: expected some of %q, found %q", strikeRules, rule)
		}
	}
	switch name := s.fn.Name(); {
	case s.fn.NumParams() != 2:
		return nil, fmt.Errorf("expected a function of two arguments, the cluster and the step; %s takes %d", name, s.fn.NumParams())
	case name == "lambda" || ld.lab.strikeNamed(name) != nil:
		return nil, fmt.Errorf("each strike needs a function with its own name, found %s", name)
	}
	s.restart = s.restart || s.crash
	ld.lab.strikes = append(ld.lab.strikes, s)
	return starlark.None, nil
}

func (ld *loader) loadStrikes() error {
	l := ld.lab
	if l.StrikeFile == "" {
		if len(l.strikes) > 0 {
			return &Error{"lab.star", `a file calls on_wrong_step, so name it in lab(strikes = "FILE")`}
		}
		return nil
	}
	if _, err := ld.load(l.StrikeFile); err != nil {
		return err
	}
	if len(l.strikes) == 0 {
		return &Error{l.StrikeFile, "expected a call of on_wrong_step(function, rules), found none"}
	}
	return nil
}

func (l *Lab) strikeNamed(name string) *labStrike {
	for _, s := range l.strikes {
		if s.fn.Name() == name {
			return s
		}
	}
	return nil
}

// A striker holds the wrong steps of a run, and the strike that it is to make.
type striker struct {
	targets []observer.Target
	planned *labStrike // or nil
	due     bool       // the run has reached the step, which is the last of targets
	begun   bool
}

// maxTargets limits the memory for a program that takes wrong steps all the time.
const maxTargets = 4096

// watchWrongSteps collects the run's wrong steps, up to that of plan. plan may be nil.
func (r *runner) watchWrongSteps(plan *Strike) error {
	s := &r.striker
	if plan != nil {
		s.planned = r.lab.strikeNamed(plan.Name)
		if s.planned == nil {
			return &Error{"lab.star", fmt.Sprintf("the lab has no strike named %q", plan.Name)}
		}
	}
	// A course may count only its own tests. Those must not demand more than their namesakes.
	if len(r.lab.strikes) == 0 || r.test.CourseTest != "" {
		return nil
	}
	r.observer.OnTarget = func(t observer.Target) {
		if s.due || s.begun || len(s.targets) == maxTargets {
			return
		}
		s.targets = append(s.targets, t)
		s.due = plan != nil && plan.Step == len(s.targets)
		if s.due && s.planned.crash {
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

// strike runs the planned function, after the test's threads have stopped.
func (r *runner) strike(cancelled func() bool) {
	s := &r.striker
	s.due = false
	if r.violated() || r.outcome.Err != nil {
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
	r.loop(r.spawn(s.planned.fn.Name(), s.planned.fn, starlark.Tuple{&clusterValue{r}, step}, nil), cancelled)
	r.stopThreads()
}

// stepsPerRule limits the wrong steps of one kind that get strikes in a run.
const stepsPerRule = 6

// possibleStrikes returns the lab's strikes for the run's wrong steps. Steps that endanger an entry come
// first. If a rule has too many, it takes them from all over the run.
func (r *runner) possibleStrikes() (list []Strike) {
	taken := map[observer.Rule]int{}
	for _, endangers := range []bool{true, false} {
		for _, rule := range strikeRules {
			var steps []int
			for i, t := range r.striker.targets {
				if t.Rule == rule && endangers == (2*len(t.Without) > r.test.Servers) {
					steps = append(steps, i+1)
				}
			}
			n := min(len(steps), stepsPerRule-taken[rule])
			taken[rule] += n
			for k := range n {
				for _, s := range r.lab.strikes {
					if slices.Contains(s.rules, string(rule)) && (s.test == "" || s.test == r.test.Name) {
						list = append(list, Strike{steps[k*len(steps)/n], s.fn.Name(), s.restart})
					}
				}
			}
		}
	}
	return list
}

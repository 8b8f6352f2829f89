package script

// This file separates harm from advice, in a lab with only_harm.

import (
	"errors"
	"fmt"
	"slices"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/sim"
)

// stallTimeout is the time after which slow progress counts as none. It allows for two calls in a row that each
// take 7 s to fail, and for several elections.
const stallTimeout = 20 * sim.Second

// assertions are the methods that take the argument harm.
var assertions = []string{
	"budget", "catch_up", "expect", "fail", "no_busy_loop", "no_leader", "not_applied", "same_term", "stable_leader",
	"wait_applied", "wait_leader",
}

// errAdviceOnly ends a claim whose failure is only advice.
var errAdviceOnly = errors.New("the claim has failed without harm")

// callAssertion calls a method that takes the argument harm. If it fails without harm, the result is None.
func (r *runner) callAssertion(m method, a call) (starlark.Value, error) {
	i := slices.IndexFunc(a.kw, func(pair starlark.Tuple) bool { return pair[0] == starlark.String("harm") })
	if i < 0 {
		return m(r, a)
	}
	harm, ok := a.kw[i][1].(starlark.Bool)
	if !ok {
		return nil, fmt.Errorf("%s: harm is True or False, found %s", a.name, a.kw[i][1])
	}
	a.kw = slices.Concat(a.kw[:i], a.kw[i+1:])

	th := r.running
	th.adviceOnly = r.test.OnlyHarm && !bool(harm)
	defer func() { th.adviceOnly = false }()
	v, err := m(r, a)
	if errors.Is(err, errAdviceOnly) {
		return starlark.None, nil
	}
	return v, err
}

// isAdviceOnly reports whether the running thread is in a claim whose failure is only advice.
func (r *runner) isAdviceOnly() bool { return r.running != nil && r.running.adviceOnly }

// advise notes a violation that doesn't end the run. It keeps the first one for each property.
func (r *runner) advise(v *check.Violation) {
	known := slices.ContainsFunc(r.outcome.Harmless, func(o *check.Violation) bool { return o.Property == v.Property })
	if !known && !r.pauses.mayCause(v) && r.checker.Violation() == nil {
		v.Time = r.cluster.Now()
		r.outcome.Harmless = append(r.outcome.Harmless, v)
	}
}

// hasRelaxedLimits reports whether the course's limits are only advice, because the course has no test like this one.
func (r *runner) hasRelaxedLimits() bool {
	return r.test.OnlyHarm && r.test.CourseTest == "" && r.test.Scenario == nil
}

// A deadline has the time that something should take, and the time after which the test fails.
type deadline struct {
	soft, hard sim.Time
	noRetry    bool // a second try would do something twice
}

// unset is the value of a duration that the test has not passed.
const unset duration = -1

// chooseDeadline returns the limits for a method's argument within. usual is the course's limit.
func (r *runner) chooseDeadline(within duration, courseLimit sim.Time) deadline {
	switch {
	case within != unset:
		return deadline{soft: sim.Time(within), hard: sim.Time(within)}
	case r.hasRelaxedLimits():
		return deadline{soft: courseLimit, hard: stallTimeout}
	}
	return deadline{soft: courseLimit, hard: courseLimit}
}

// enforceDeadline calls try, which reports whether it has succeeded until a time. missed describes a failure after so long.
func (r *runner) enforceDeadline(d deadline, try func(until sim.Time) (bool, error), missed func(sim.Time) *check.Violation) error {
	if r.pauses.active() && !d.noRetry {
		if ok, err := try(r.cluster.Now() + min(d.soft, pausedTimeout)); err != nil || ok {
			return err
		}
	}
	return r.withoutPauses(func() error { return r.enforceDeadlineUnpaused(d, try, missed) })
}

// enforceDeadlineUnpaused is meet while no goroutine is held.
func (r *runner) enforceDeadlineUnpaused(d deadline, try func(sim.Time) (bool, error), missed func(sim.Time) *check.Violation) error {
	begin := r.cluster.Now()
	ok, err := try(begin + d.soft)
	if err == nil && !ok && d.hard > d.soft {
		r.advise(missed(d.soft))
		r.resumeServices()
		ok, err = try(begin + d.hard)
	}
	if err != nil || ok {
		return err
	}
	return r.violate(missed(d.hard))
}

// resumeServices lets all services read applyCh again. A server that waits for its service is slow, but not stuck.
func (r *runner) resumeServices() {
	for n := range r.cluster.Servers() {
		if r.checker.Unread(n) {
			r.recordInner(fmt.Sprintf("c.resume_apply(%d)", n))
			r.cluster.Request(n, string(request.Resume), 0, nil, nil)
		}
	}
}

package script

// This file decides whether a failed assertion or a missed time limit fails the test, or is only advice: a remark that
// costs no points. The distinction applies only if Test.OnlyHarm is set.

import (
	"errors"
	"fmt"
	"slices"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
)

// stallTimeout is the time after which a cluster counts as stuck and not just slow. It allows for two consecutive RPCs
// that each take 7 s to fail, and for several elections.
const stallTimeout = 20 * sim.Second

// assertions lists the Starlark methods, such as c.expect, that accept the argument harm = False. With it, a failed
// assertion only adds a remark to the report ("advice"), and costs no points.
var assertions = []string{
	"budget", "catch_up", "expect", "fail", "no_busy_loop", "no_leader", "not_applied", "same_term", "stable_leader",
	"wait_applied", "wait_leader",
}

// errAdviceOnly aborts a failed assertion without ending the test.
var errAdviceOnly = errors.New("the assertion failed, but is only advice")

// callAssertion calls the assertion m. If the test script passed harm = False and Test.OnlyHarm is set, a failure only
// adds a remark to the report. The result is then None, and the script continues.
func (r *runner) callAssertion(m method, a call) (starlark.Value, error) {
	i := slices.IndexFunc(a.kw, func(pair starlark.Tuple) bool { return pair[0] == starlark.String("harm") })
	if i < 0 {
		return m(r, a)
	}

	harm, ok := a.kw[i][1].(starlark.Bool)
	if !ok {
		return nil, fmt.Errorf("%s: harm must be True or False, found %s", a.name, a.kw[i][1])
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

// isAdviceOnly reports whether the test script is executing an assertion that may fail without costing points.
func (r *runner) isAdviceOnly() bool { return r.running != nil && r.running.adviceOnly }

// advise stores v as advice, which costs no points. It ignores v if the same check of the same property has already
// given advice, if the test may have caused v by pausing goroutines, or if the run already failed.
func (r *runner) advise(v *check.Violation) {
	known := slices.ContainsFunc(r.outcome.Harmless, func(o *check.Violation) bool {
		return o.Property == v.Property && o.Check == v.Check
	})
	if !known && !r.pauses.mayCause(v) && r.checker.Violation() == nil {
		v.Time = r.cluster.Now()
		r.outcome.Harmless = append(r.outcome.Harmless, v)
	}
}

// hasRelaxedLimits reports whether a program that exceeds MIT's limits for time or log size gets only a remark,
// instead of failing. That is never so in a test that imitates one of MIT's tests, or in a scenario file.
func (r *runner) hasRelaxedLimits() bool {
	return r.test.OnlyHarm && r.test.CourseTest == "" && r.test.Scenario == nil
}

// A deadline holds two time limits, as durations. Missing the soft limit adds a remark to the report, and missing the
// hard limit fails the test. The two may be equal.
type deadline struct {
	soft, hard sim.Time
	noRetry    bool // the operation has side effects, so it must be attempted only once
}

// unset marks a duration argument that the test omitted.
const unset duration = -1

// chooseDeadline returns the time limits for a Starlark call such as c.commit. `within` is the time limit that the
// test script passed, or the constant `unset`. courseLimit is the time limit in MIT's tests.
func (r *runner) chooseDeadline(within duration, courseLimit sim.Time) deadline {
	switch {
	case within != unset:
		return deadline{soft: sim.Time(within), hard: sim.Time(within)}
	case r.hasRelaxedLimits():
		return deadline{soft: courseLimit, hard: stallTimeout}
	}
	return deadline{soft: courseLimit, hard: courseLimit}
}

// enforceDeadline attempts an operation, and reports a violation unless it succeeds within d.
//
// It may call `try` several times. The function `missed` returns the violation for a timeout after the given duration.
func (r *runner) enforceDeadline(d deadline, try attempt, missed func(sim.Time) *check.Violation) error {
	// Some tests pause the servers' goroutines on purpose, which can delay even a correct server. So try once with
	// these pauses, and if that times out, try again without them.
	if r.pauses.active() && !d.noRetry {
		if ok, err := try(r.cluster.Now() + min(d.soft, pausedTimeout)); err != nil || ok {
			return err
		}
	}
	return r.withoutPauses(func() error { return r.enforceDeadlineUnpaused(d, try, missed) })
}

// enforceDeadlineUnpaused is the part of enforceDeadline that runs once the test has stopped pausing the servers'
// goroutines.
func (r *runner) enforceDeadlineUnpaused(d deadline, try attempt, missed func(sim.Time) *check.Violation) error {
	begin := r.cluster.Now()
	tryFor := func(limit sim.Time) (bool, error) {
		if d.noRetry { // tryWithin may call `try` again, so such an attempt allows for freezes itself
			return try(begin + limit)
		}
		return r.tryWithin(begin, limit, try)
	}

	ok, err := tryFor(d.soft)
	if err == nil && !ok && d.hard > d.soft {
		r.advise(missed(d.soft))
		r.resumeServices()
		ok, err = tryFor(d.hard)
	}

	if err != nil || ok {
		return err
	}
	return r.violate(missed(d.hard))
}

// resumeServices makes all services read applyCh again, undoing c.pause_apply. Otherwise a server that is merely
// blocked on applyCh would count as stuck.
func (r *runner) resumeServices() {
	for n := range r.cluster.Servers() {
		if r.checker.Unread(n) {
			r.recordInner(fmt.Sprintf("c.resume_apply(%d)", n))
			r.cluster.Request(n, string(request.Resume), 0, nil, nil)
		}
	}
}

package hunt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
)

// CallLog records the calls that a lab's test makes on the cluster during one run, such as c.crash(1). A failing run
// can then be converted into a standalone script (a scenario), and that script can be shortened. CallLog implements
// script.CallRecorder.
type CallLog struct {
	Service    script.Service // the service of the test's lab
	lines      []recordedLine // sorted by time; one call, such as c.commit, can add several lines
	calls      []recordedCall // in the order in which the calls began
	inCall     bool           // the last call has not returned yet
	concurrent bool           // the test ran several threads, or its calls overlapped
}

// A recordedLine is a line of Starlark with the virtual time at which it took effect.
type recordedLine struct {
	at   sim.Time
	line string
}

// A recordedCall is one call of a cluster method by the test.
type recordedCall struct {
	at, end sim.Time
	line    string // the call as Starlark; empty for calls that only observe or sleep
}

// Begin records the start of a call.
func (l *CallLog) Begin(at sim.Time, method string) {
	l.concurrent = l.concurrent || l.inCall || method == "spawn"
	l.calls = append(l.calls, recordedCall{at: at, end: at})
	l.inCall = true
}

// End records the end of the latest call.
func (l *CallLog) End(at sim.Time) {
	l.calls[len(l.calls)-1].end = at
	l.inCall = false
}

// Line records a line of Starlark that took effect at the given time, which may lie in the past.
//
// A call of c.start is first recorded with "wait = False". If the server's Start method then never returns, Line is
// called again without that argument, and the new line replaces the first version.
func (l *CallLog) Line(at sim.Time, line string) {
	noWait := recordedLine{at, strings.TrimSuffix(line, ")") + ", wait = False)"}

	// The first line that is recorded during a call is the text of the call itself. If a line took effect before the
	// current call began, or no call is running, the test's calls cannot be replayed one after the other.
	if k := len(l.calls) - 1; !l.inCall || at < l.calls[k].at {
		l.concurrent = true
	} else if c := &l.calls[k]; c.line == "" || c.line == noWait.line {
		c.line = line
	}

	i := len(l.lines)
	for i > 0 && l.lines[i-1].at > at {
		i--
	}
	if k := slices.Index(l.lines[:i], noWait); k >= 0 {
		l.lines[k].line = line
		return
	}
	l.lines = slices.Insert(l.lines, i, recordedLine{at, line})
}

// Scenarios returns up to three scenarios that may reproduce the violation v of the recorded run, the most promising
// one first:
//
//   - The recorded faults and commands at their recorded times. Calls that wait, such as c.wait_leader(), are left
//     out.
//   - The same, but ending with the last call that waits, because that call may be what failed. For a liveness
//     violation, this scenario comes first.
//   - All calls of the test in sequence, including the calls that wait. This scenario also reproduces failures that
//     depend on the exact timing.
func (l *CallLog) Scenarios(t *script.Test, seed uint64, v *check.Violation) []*Scenario {
	candidates := []*Scenario{l.timedScenario(t, seed, v, false)}
	if wait := l.timedScenario(t, seed, v, true); wait != nil {
		candidates = append(candidates, wait)
		if check.KindOf(v.Property) == check.Liveness {
			slices.Reverse(candidates)
		}
	}
	if sc := l.exactScenario(t, seed, v); sc != nil {
		candidates = append(candidates, sc)
	}
	return candidates
}

// emptyScenario returns a scenario with the test's settings and without actions.
func (l *CallLog) emptyScenario(t *script.Test, seed uint64) *Scenario {
	return &Scenario{
		Seed: t.ClusterSeed(seed), Servers: t.Servers, Net: t.Link,
		ServerConfig: t.ServerConfig(seed), Service: l.Service, Clients: t.Clients, OnlyHarm: t.OnlyHarm,
	}
}

// exactScenario returns a scenario that repeats the test call by call, including the calls that wait. It returns nil
// if calls overlapped. It also returns nil for a service such as a key/value store, because the CallLog does not
// record when the test waits for a client.
func (l *CallLog) exactScenario(t *script.Test, seed uint64, v *check.Violation) *Scenario {
	if l.concurrent || l.Service.Model != "" {
		return nil
	}

	sc := l.emptyScenario(t, seed)
	now := sim.Time(0)
	for _, c := range l.calls {
		if c.line == "" {
			continue // the call only observed or slept, so its duration is added to the next action's Pause
		}
		a := recordedLine{c.at, c.line}.action()
		a.At = 0
		a.Pause = c.at - now
		now = c.end
		if a.NoWait {
			now = c.at
		}
		sc.Actions = append(sc.Actions, a)
	}

	if v.Time >= now {
		sc.Actions = append(sc.Actions, Action{Pause: v.Time + 1 - now, Op: Wait})
	}
	return sc
}

// timedScenario returns a scenario with the recorded faults and commands at their absolute times.
//
// If the parameter `wait` is false, the scenario ends just after the violation v. Otherwise it ends with the test's
// last waiting call, such as c.wait_leader(), and the result is nil if the test made no waiting call.
func (l *CallLog) timedScenario(t *script.Test, seed uint64, v *check.Violation, wait bool) *Scenario {
	sc := l.emptyScenario(t, seed)

	last := -1 // the index in l.lines of the waiting call that ends the scenario, or -1
	for i, e := range l.lines {
		if wait && isWaitLine(e.line) {
			last = i
		}
	}

	for i, e := range l.lines {
		if i == last || !isWaitLine(e.line) {
			sc.Actions = append(sc.Actions, e.action())
		}
		if i == last {
			// The remaining lines are commands that this call, such as c.commit(), sent while it waited. It will send
			// them again when the scenario runs.
			return sc
		}
	}

	if wait {
		return nil
	}
	sc.Actions = append(sc.Actions, Action{At: v.Time + 1, Op: Wait})
	return sc
}

// action converts the line to an Action. "c.start(..., wait = False)" becomes a Start action, which the Shrinker can
// merge and simplify. Any other line becomes a Line action, which just holds the text.
func (e recordedLine) action() Action {
	a := Action{At: e.at, Op: Start, NoWait: true}
	if n, _ := fmt.Sscanf(e.line, "c.start(%d, %d", &a.A.N, &a.Value); n < 2 {
		// The command may be a string such as "7:abc". Keep its leading number too, so that the Shrinker can replace
		// the string by that number.
		fmt.Sscanf(e.line, "c.start(%d, %q", &a.A.N, &a.Text)
		fmt.Sscanf(a.Text, "%d:", &a.Value)
	}

	// The parsed action is correct only if it prints as the original line.
	if slices.Equal(a.lines(0), []string{e.line}) {
		return a
	}
	return Action{At: e.at, Op: Line, Text: e.line}
}

// isWaitLine reports whether a line calls a method that waits for a condition, such as c.wait_leader. Some of these
// methods, such as c.commit, also send commands, which are recorded as separate lines.
func isWaitLine(line string) bool {
	for _, m := range []string{"wait_", "catch_up(", "commit(", "not_applied(", "no_leader(", "stable_leader(", "same_term(",
		"short_log(", "quiet("} {
		if len(line) > 2+len(m) && line[2:2+len(m)] == m { // the method name follows "c."
			return true
		}
	}
	return false
}

// WithPauses returns a copy in which each action has a delay since the previous action (Pause) instead of an absolute
// time (At). The Shrinker can shorten only such delays.
func (sc *Scenario) WithPauses() *Scenario {
	o := sc.clone()
	now := sim.Time(0)
	for i := range o.Actions {
		a := &o.Actions[i]
		if a.At > 0 {
			a.Pause = max(a.At-now, 0)
			now = max(a.At, now)
			a.At = 0
		}
	}
	return o
}

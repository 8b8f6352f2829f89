package hunt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// CallLog records what a test does in a run, to create scenarios from it. It is a
// script.CallRecorder.
type CallLog struct {
	Service    script.Service // the service of the test's lab
	lines      []recordedLine
	calls      []recordedCall
	inCall     bool // the last call has not returned yet
	concurrent bool // calls overlapped
}

type recordedLine struct {
	at   sim.Time
	line string
}

// recordedCall is a method call of the test.
type recordedCall struct {
	at, end sim.Time
	line    string // empty if the call was not recorded
}

// Begin records the start of a call.
func (l *CallLog) Begin(at sim.Time, method string) {
	l.concurrent = l.concurrent || l.inCall || method == "spawn"
	l.calls = append(l.calls, recordedCall{at: at, end: at})
	l.inCall = true
}

// End records the end of the call.
func (l *CallLog) End(at sim.Time) {
	l.calls[len(l.calls)-1].end = at
	l.inCall = false
}

// Line records a line of code. If a Start turns out not to return, its line replaces the earlier
// one without waiting.
func (l *CallLog) Line(at sim.Time, line string) {
	noWait := recordedLine{at, strings.TrimSuffix(line, ")") + ", wait = False)"}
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

// Scenarios returns scenarios that may reproduce the recorded run, the most likely one first.
// They contain the same faults and commands at the same times, but do not wait for anything. One
// of them ends with the test's last wait, which may be what failed. The last one contains all
// calls of the test one after the other, including the waits. It keeps failing if the exact
// timing matters.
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

// exactScenario contains the run call by call. It is nil if calls overlapped.
func (l *CallLog) exactScenario(t *script.Test, seed uint64, v *check.Violation) *Scenario {
	if l.concurrent || l.Service.Model != "" { // client operations are recorded without waiting
		return nil
	}
	sc := l.emptyScenario(t, seed)
	now := sim.Time(0)
	for _, c := range l.calls {
		if c.line == "" {
			continue // observing and sleeping become a pause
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

// timedScenario contains the recorded faults and commands. It ends with the last wait if wait is true,
// and otherwise at the time of v. It is nil if wait is true but the test has not waited.
func (l *CallLog) timedScenario(t *script.Test, seed uint64, v *check.Violation, wait bool) *Scenario {
	sc := l.emptyScenario(t, seed)
	last := -1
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
			return sc // the wait itself causes the following lines
		}
	}
	if wait {
		return nil
	}
	sc.Actions = append(sc.Actions, Action{At: v.Time + 1, Op: Wait})
	return sc
}

// action converts a line to an Action. Commands that are numbers, or strings that start with one,
// can be simplified later.
func (e recordedLine) action() Action {
	a := Action{At: e.at, Op: Start, NoWait: true}
	if n, _ := fmt.Sscanf(e.line, "c.start(%d, %d", &a.A.N, &a.Value); n < 2 {
		fmt.Sscanf(e.line, "c.start(%d, %q", &a.A.N, &a.Text)
		fmt.Sscanf(a.Text, "%d:", &a.Value)
	}
	if slices.Equal(a.lines(0), []string{e.line}) {
		return a
	}
	return Action{At: e.at, Op: Line, Text: e.line}
}

// isWaitLine reports whether a line only waits for something, or itself causes the lines that are
// recorded after it.
func isWaitLine(line string) bool {
	for _, m := range []string{"wait_", "catch_up(", "commit(", "not_applied(", "no_leader(", "stable_leader(", "same_term(",
		"short_log(", "quiet("} {
		if len(line) > 2+len(m) && line[2:2+len(m)] == m {
			return true
		}
	}
	return false
}

// WithPauses returns a copy with pauses instead of absolute times. Pauses can be shortened.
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

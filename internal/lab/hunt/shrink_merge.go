package hunt

// This file shortens a failing scenario by merging commands. For example, fifty actions that each send one command to
// the same server become one action that sends fifty.

import (
	"regexp"

	"github.com/raftlab/raftlab/internal/sim"
)

// mergeAll tries a scenario in which every series of commands is merged into one action. A series consists of
// consecutive commands to the same server or client. mergeAll reports whether the merged scenario still fails.
func (s *Shrinker) mergeAll() bool {
	all := func(spaced bool) []*Scenario {
		sc := s.best
		for i := 0; i < sc.fixedTailStart(); i++ {
			sc = sc.merged(i, sc.endOfSeries(i), spaced)
		}
		if sc.Size() == s.best.Size() {
			return nil
		}
		return withOtherSeeds(sc)
	}
	return s.try(append(all(true), all(false)...)) >= 0
}

// merge tries to replace consecutive commands to the same server or client with a single action. It first tries all
// such series together, and then one series at a time.
func (s *Shrinker) merge() {
	if s.mergeAll() {
		return
	}

	for i := 0; i < s.best.fixedTailStart() && s.hasBudget(); i++ {
		end := s.best.endOfSeries(i)
		if end == i+1 {
			continue
		}

		candidates := append(withOtherSeeds(s.best.merged(i, end, true)), s.best.merged(i, end, false))
		if half := i + (end-i)/2; half > i+1 {
			candidates = append(candidates, s.best.merged(i, half, true))
		}
		if s.try(candidates) < 0 {
			i = end - 1
		}
	}
}

// endOfSeries returns the largest index `end` for which sc.Actions[i:end] can be merged into one action.
func (sc *Scenario) endOfSeries(i int) int {
	end := i + 1
	for end < sc.fixedTailStart() && sc.Actions[end].canMergeInto(sc.Actions[i]) {
		end++
	}
	return end
}

// merged returns a scenario in which one action replaces the commands in Actions[i:j]. If `spaced` is true, the new
// action spreads the commands evenly over their original duration. Otherwise it sends them without pauses.
func (sc *Scenario) merged(i, j int, spaced bool) *Scenario {
	if j == i+1 {
		return sc
	}

	o := sc.without(i+1, j)
	a := &o.Actions[i]
	added := 0
	duration := sim.Time(0)
	for _, b := range sc.Actions[i+1 : j] {
		added += max(b.Count, 1)
		duration += b.Pause + b.By*sim.Time(max(b.Count, 1))
	}
	if a.At > 0 {
		duration = sc.Actions[j-1].At - a.At
	}
	a.Count = max(a.Count, 1) + added

	// A client runs its operations one at a time, so they need no spacing. Each appended value must stay unique, so
	// "<7>" becomes "<7.0>", "<7.1>" and so on.
	if a.Op == ClientCall {
		a.Text = appendArgs.ReplaceAllString(a.Text, `${1}.%d>" % i`)
		return o
	}

	a.Size = max(a.Size, len(a.Text))
	a.Text = ""
	a.By = 0
	if spaced {
		a.By = duration / sim.Time(added) / sim.Millisecond * sim.Millisecond
		// The call of sc.without above added the pauses of the removed actions to the next action. The merged action
		// now spends that time itself, so subtract it again.
		if i+1 < len(o.Actions) && a.At == 0 {
			next := &o.Actions[i+1]
			next.Pause = max(next.Pause-a.By*sim.Time(a.Count), 0)
		}
	}
	return o
}

// appendArgs matches the arguments of a single append, `"a", "<7>"`, or of a merged series, `"a", "<7.%d>" % i`. In
// both cases, it captures `"a", "<7`.
var appendArgs = regexp.MustCompile(`^("[^"]*", "<[^>%]*?)(?:\.%d>" % i|>")$`)

// canMergeInto reports whether the action can join the series of commands that begins with the action `first`.
func (a *Action) canMergeInto(first Action) bool {
	if a.Op == ClientCall && first.Op == ClientCall {
		return a.A == first.A && a.What == "append" && first.What == "append" && appendArgs.MatchString(a.Text) &&
			appendArgs.MatchString(first.Text)
	}
	return a.Op == Start && first.Op == Start && a.A == first.A && a.NoWait && first.NoWait &&
		(a.Size+len(a.Text) > 0) == (first.Size+len(first.Text) > 0)
}

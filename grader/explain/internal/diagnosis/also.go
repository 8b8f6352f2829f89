package diagnosis

// This file lists further mistakes next to a cause. A real program often has several, and a run shows only that each
// can have led to the failure, not which one did.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
)

// maxAlso is the maximum length of Failure.Also.
const maxAlso = 2

// addAlso lists another mistake from the same trace next to c, unless the list is full or has that mistake already.
// The caller must make sure that `other` is wrong by itself, because correct code breaks rules too after a mistake.
// A list consists of sentences, so addAlso does nothing if either cause lacks one.
func (c *Cause) addAlso(other *Cause) {
	if len(c.also) == maxAlso || c.What.IsZero() || other.What.IsZero() {
		return
	}
	if !c.isSameAs(other) && !slices.ContainsFunc(c.also, other.isSameAs) {
		c.also = append(c.also, other)
	}
}

// isSameAs reports whether two causes have the same title or mark the same line. One repair then covers both.
func (c *Cause) isSameAs(other *Cause) bool {
	title, _ := TitleOf(c.Rule)
	otherTitle, _ := TitleOf(other.Rule)
	return title == otherTitle || (c.Place != nil && other.Place != nil && c.Place.String() == other.Place.String())
}

// storedAlso returns the value of Failure.Also for the cause c.
func (c *Cause) storedAlso() (list []grader.Cause) {
	for _, other := range c.also {
		list = append(list, *other.Stored())
	}
	return list
}

// listedHints returns the hints of the rules that found c and the mistakes listed with it. In a list, each hint names
// its row. c may be nil.
func (c *Cause) listedHints() (hints []i18n.Text) {
	if c == nil {
		return nil
	}
	for i, row := range slices.Concat([]*Cause{c}, c.also) {
		switch hint := row.ownHint(); {
		case hint.IsZero():
		case c.also == nil:
			hints = append(hints, hint)
		default:
			hints = append(hints, i18n.Sprintf("For problem %d: %v", "关于问题 %d：%v", i+1, hint))
		}
	}
	return hints
}

// hasHint reports whether a hint is that of the rule of c, or of a mistake listed with it.
func (c *Cause) hasHint(hint i18n.Text) bool {
	return c.ownHint() == hint || slices.ContainsFunc(c.also, func(other *Cause) bool { return other.hasHint(hint) })
}

// list returns the finding that best explains a failure, followed by the earliest finding of each other title that can
// have led to the failure too. The list is empty if no rule explains the failure. `sure` is as for choose.
func (r *replay) list(symptom Symptom) (list []*finding, sure bool) {
	best, sure := r.choose(symptom)
	switch {
	case best == nil:
		return nil, false
	case !sure:
		return []*finding{best}, false
	}

	var relevant topic
	for _, t := range topicsOf(symptom.Property, r.endsWithLeader()) {
		relevant |= t
	}

	list = []*finding{best}
	listed := map[string]bool{best.titleID(): true}
	isEarliest := true
	for _, f := range r.findings {
		if f.topics&relevant == 0 || r.isHarmless(f) || !r.isLinked(f, symptom) {
			continue
		}

		isIndependent := !f.canFollow && slices.Contains(ownStalls, f.rule)
		if !f.rule.isStall() {
			// No known mistake precedes the earliest forbidden step, so that step is no consequence.
			isObedient := slices.ContainsFunc(f.obeys, func(c *call) bool { return !c.Refused() })
			isIndependent = isEarliest || !(f.canFollow || isObedient)
			isEarliest = false
		}
		if isIndependent && !listed[f.titleID()] {
			list, listed[f.titleID()] = append(list, f), true
		}
	}
	return list, true
}

// ownStalls lists the stalls in which a server has everything that it needs, and still doesn't act. Other stalls are
// the usual result of another mistake, so they are never listed next to a cause.
var ownStalls = []*rule{votesIgnored, commitIgnored, notApplied}

// consequences lists the sentences about forbidden steps that correct code also takes after another mistake. They judge
// a server by more than its own variables and inputs. If that depends on the run, the sentence's rule sets
// finding.canFollow instead.
var consequences = []string{
	// After a wrong commit, correct code announces it and applies the entry.
	"announces-unsaved-commit", "applies-unsaved-entry", "applies-uncommitted",
	// A lost vote makes a correct server vote again, and a wrong role makes it accept commands.
	"votes-twice", "saves-without-vote", "accepts-command-unelected", "start-succeeds-unelected",
	// A follower stores the entries and the snapshots that it gets, and passes them on.
	"has-foreign-entry", "saves-wrong-entry-term", "saves-out-of-order", "keeps-entries-after-snapshot",
	"saves-conflicting-tail", "saves-wrong-snapshot", "saves-gap", "sends-wrong-snapshot", "misstates-snapshot-index",
	// Package observer judges by earlier messages and saves, which differ from the variables after a missing save.
	"accepts-outdated-request", "installs-outdated-snapshot", "accepts-without-saved-previous", "confirms-conflicting-entry",
	"removes-saved-entry", "removes-applied-entry", "misstates-last-index", "misstates-entry-term", "sends-changed-entry",
	// The step at which the check fails shows any damage to the log or the snapshot.
	"applies-out-of-order", "applies-old-snapshot", "applies-wrong-snapshot", "applies-same-command", "start-returns",
}

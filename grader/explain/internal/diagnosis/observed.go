package diagnosis

// This file turns the wrong steps of package observer into findings. The observer sees only messages and saves, and
// the rules here also see the servers' variables. Either can miss what the other detects, so both report under the
// rules in observer.Rules.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/protocol/observer"
	"github.com/raftlab/raftlab/internal/protocol/schema"
)

// handleWrongStep is called when package observer detects an action that Raft forbids.
func (r *replay) handleWrongStep(step observer.WrongStep, e observer.Evidence) {
	rule := ruleNamed(string(step.Rule))
	s := r.servers[step.Server]
	switch {
	case r.skipRules || !slices.Contains(r.rules, rule) || observer.IsConsequence(step):
	case rule.onWrongStep != nil && rule.name == string(step.Rule):
		rule.onWrongStep(ruleContext{r, rule}, s, wrongStep{step, e.Index, r.newCall(r.calls.Of(r.Record(r.now).ID))})
	default:
		ruleContext{r, rule}.reportObserved(s, step, e)
	}
}

// reportObserved adds the finding for a wrong step whose rule has nothing to add to the observer's evidence.
func (r ruleContext) reportObserved(s *server, step observer.WrongStep, e observer.Evidence) {
	at := r.now
	c := r.newCall(e.Call)
	f := r.reportSentence(s, at, func() []Line { return r.showObserved(step, e, at) }, step.Sentence)
	f.marking(func() *place.Place { return r.placeObserved(step, e, at) })
	f.observed = step.Rule

	switch {
	case step.Rule == observer.LeaderRefused:
		f.delaying(s)
	case r.rule.isStall():
	case r.rule.needsRestart:
		f.isHarmless = func() bool { return !s.restartsBeforeSave(at) }
	case c != nil && c.isVote():
		// A rule that is broken during a vote can elect the wrong candidate, or prevent all elections.
		f.topics |= leaderless
		f.inTerm(c.term()).isHarmless = func() bool { return r.harmlessIfUnelected(c)() && r.endsWithLeader() }
	case e.Index > 0:
		// The mistake concerns an entry or the next one, and is over once the follower has correctly applied them.
		follower := s
		if c != nil {
			follower = r.servers[c.To]
		}
		f.isHarmless = func() bool {
			return follower.applied >= e.Index && r.violatedIndex != e.Index && r.violatedIndex != e.Index+1
		}
	}
}

// dropRepeatedSteps removes the observer's findings from the point at which their rule detects the mistake in the
// variables too. The rule's own findings are more precise about the position and about the damage.
func (r *replay) dropRepeatedSteps() {
	first, last := map[*rule]int{}, map[*rule]int{}
	for _, f := range slices.Backward(r.findings) {
		if f.observed == "" {
			first[f.rule] = f.at
			last[f.rule] = max(last[f.rule], f.at)
		}
	}
	r.findings = slices.DeleteFunc(r.findings, func(f *finding) bool {
		at, detected := first[f.rule]
		if f.observed == "" || !detected {
			return false
		}

		// A stall counts only near the end of the run, so an earlier finding can't replace a later one.
		isLaterStall := f.rule.isStall() && r.Time(f.at) > r.Time(last[f.rule])
		return at < r.afterPause(f.at) && !isLaterStall
	})
}

// showObserved returns the source lines of a wrong step that the observer noticed at trace position `at`.
func (r *replay) showObserved(step observer.WrongStep, e observer.Evidence, at int) []Line {
	s := r.servers[step.Server]
	c := r.newCall(cmp.Or(e.Call, r.calls.Of(r.Record(at).ID)))
	switch step.Rule.Row().Subject {
	case observer.TermHandling:
		if c.Returned > 0 {
			return r.showReplyCheck(c, r.replyHandlingEnd(c))
		}
		return r.blameTermComparison(c)()
	case observer.Answer:
		if c.isAppend() && c.Accepted() {
			return r.showConsistencyCheck(c)
		}
		return r.showAction(r.findAnswer(c))
	case observer.Request:
		return r.showWrongRequest(c, cmp.Or(e.Field, "Entries"))
	case observer.SavedTerm:
		return r.showUnsaved(s, r.Named.Term, at)
	case observer.SavedVote:
		return append(r.showUnsaved(s, r.Named.Vote, at), r.showChange(s.id, r.Named.Term, at)...)
	case observer.SavedLog:
		return r.showLogWrite(s, at)
	case observer.SavedSnapshot:
		return r.showSnapshotUpdate(s, at)
	}
	return r.showChange(s.id, r.Named.Commit, at)
}

// placeObserved returns the place of a wrong step that the observer noticed at trace position `at`.
func (r *replay) placeObserved(step observer.WrongStep, e observer.Evidence, at int) *place.Place {
	c := r.newCall(cmp.Or(e.Call, r.calls.Of(r.Record(at).ID)))
	switch step.Rule {
	case observer.TermIgnored:
		return r.markIgnoredTerm(c, step.Server == c.From)()
	case observer.TermHidden:
		return r.markHiddenTerm(c)()
	case observer.OldRequest, observer.NoMatch, observer.VoteForOldLog:
		return r.placeAcceptance(c)
	case observer.VoteRefused, observer.LeaderRefused:
		return r.placeRefusal(c)
	case observer.WrongRequest, observer.WrongCommit:
		return r.placeWrongRequest(c, cmp.Or(e.Field, "Entries"))
	}

	switch step.Rule.Row().Subject {
	case observer.SavedTerm:
		return r.placeRecentChange(step.Server, r.Named.Term, at)
	case observer.SavedVote:
		return r.placeRecentChange(step.Server, r.Named.Vote, at)
	case observer.SavedLog:
		return r.placeRecentChange(step.Server, r.Named.Log, at)
	}
	return nil
}

// placeWrongRequest returns the statement that filled in the wrong field of request c, or the one that stored the value
// if the request only passes it on.
func (r *replay) placeWrongRequest(c *call, field string) *place.Place {
	switch q := c.request; {
	case field == q.LogTerm.Name():
		return r.markLogTerm(c, r.committed[c.index()], r.namesSnapshot(c))()
	case r.passesOnCommit(c, field):
		return r.placeChange(c.From, r.Named.Commit, allElements, c.Sent)
	}
	return r.placeRequestField(c, field)
}

// namesSnapshot reports whether the entry that request c names is no longer in its sender's log.
func (r *replay) namesSnapshot(c *call) bool {
	log := r.stateAt(c.From, c.Sent).log
	return log.Known && !log.Has(c.index())
}

// passesOnCommit reports whether a field of request c is leaderCommit, and its sender had committed that entry.
func (r *replay) passesOnCommit(c *call, field string) bool {
	return field == c.request.Commit.Name() && r.Number(c.From, r.Named.Commit, c.Sent) >= c.commit()
}

// showWrongRequest returns the line that filled in the wrong field of request c, and the line that stored the value if
// the request only passes it on.
func (r *replay) showWrongRequest(c *call, field string) []Line {
	lines := r.showRequestField(c, field)
	switch q := c.request; {
	case field == q.LogTerm.Name():
		return r.blameLogTerm(c, r.committed[c.index()], r.namesSnapshot(c))()
	case r.passesOnCommit(c, field):
		return r.showChange(c.From, r.Named.Commit, c.Sent)
	case q.Kind == schema.Snapshot:
		return append(lines, r.showSnapshotUpdate(r.servers[c.From], c.Sent)...)
	}
	return lines
}

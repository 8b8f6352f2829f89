package diagnosis

// This file decides which finding a report shows, and why it beats the others. A failure is examined twice: first from
// its events and the source code, and then, unless that has settled it (BeatsTrace), with an execution trace. Choose
// picks among the analyses each time. The two analyses of execution traces have many rules each, and their order
// follows: first for Raft, then for a service.
//
// Two analyses have a single finding, which they select themselves: FailedRun.Unwritten takes the first missing feature
// in the order in which students write them, and keyhistory.Build takes the earliest mistake in a key's history.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Choose returns the failure f with the findings added. It is the only function that writes the facts and the
// explanation of a run. f may already have some, from an earlier call. Neither argument is changed.
func Choose(lab *grader.Lab, f grader.Failure, found Findings) grader.Failure {
	f.Facts = found.addFacts(f.Facts)
	f.Explanation = found.addNotes(f.Explanation)

	// The conclusion is the most specific sentence: a cause names the wrong step, the timeline names the wrong RPC, and a
	// history without a mark only states a contradiction.
	history, fact := chooseHistory(f.Cause, found)
	f.KeyHistory = cmp.Or(history, f.KeyHistory)
	if x := found.Timeline; x != nil {
		f.Steps, f.Conclusion = x.Steps, x.Conclusion
	}
	f.Conclusion = cmp.Or(f.Conclusion, fact)

	c := ChooseCause(f.Cause, found)
	if c != nil {
		f.Cause, f.Also = c.Stored(), c.storedAlso()
		f.Conclusion = cmp.Or(c.What, f.Conclusion)
		f.Steps = firstList(c.steps, f.Steps) // the events that prove the cause, instead of those near the violation
	}
	f.Steps = firstList(found.Steps, f.Steps) // the same events, now with their code

	f.Unfinished = f.Cause.Is(grader.CauseUnwritten)
	if f.Unfinished {
		f.Activity = nil // the goroutines only wait for the missing code
	}
	f.Hints, f.GeneralHints = chooseHints(lab, &f, c, found)
	if slices.Contains(f.Hints, found.RPCHint) {
		f.EvidenceWithLines = append(slices.Clip(f.EvidenceWithLines), found.RPCHint)
	}
	return f
}

// ChooseCause returns the best of the causes that were found. It returns nil if there is none, or if none beats
// `earlier`, which is the result of an earlier choice, or nil.
func ChooseCause(earlier *grader.Cause, found Findings) *Cause {
	withoutTrace := cmp.Or(
		// Most programs are unfinished, and until the missing code is written, every other finding is a symptom.
		found.Unwritten,
		// A clerk's result that its replies don't support is wrong, whatever else happened.
		found.Evident,
		// A crash ended the run at this very code.
		found.InStack,
		// A field that labgob drops makes correct code break Raft's rules, so it comes before those.
		found.Unexported,
		// Without a trace, nothing links a broken rule to the failure.
		found.Observed,
	)
	withTrace := cmp.Or(
		// This is looked for only if no cause has a sentence, or if the leader is idle. It then tells what the server
		// waits for, while the others only show that it waits.
		found.StuckHandler,
		tracedCause(earlier, found),
	)

	// A trace is analyzed only if the first examination left something open (see BeatsTrace).
	return cmp.Or(withTrace, withoutTrace)
}

// BeatsTrace reports whether f's explanation says more than the analysis of an execution trace could. That analysis is
// then left out, and the trace only adds code to f's events.
func BeatsTrace(f *grader.Failure) bool {
	switch {
	case f.Unfinished:
		return true
	case HasOnlyStack(f):
		return false // the stack shows where the program stopped, and the trace shows how it got there
	case f.Cause != nil:
		// A cause that needed no trace, such as a field that labgob drops, makes correct code misbehave. The trace would
		// find only those consequences. But a cause without lines leaves the student nothing to read.
		return f.Cause.Lines != nil
	case f.StuckOperation != 0 && f.KeyHistory == nil:
		return false // a sentence about a stuck client's requests doesn't tell whose code is at fault, but a history may
	}
	// The timeline draws a conclusion only if the messages prove it, for example that no request ever gets a reply.
	return !f.Conclusion.IsZero()
}

// tracedCause returns found.Traced, unless that says less than the earlier cause.
func tracedCause(earlier *grader.Cause, found Findings) *Cause {
	// The sentence about an idle leader says more than lines without a sentence.
	if c := found.Traced; c != nil && c.What.IsZero() && IsIdleLeader(earlier) {
		return nil
	}
	return found.Traced
}

// chooseHistory returns as much of the key's history as belongs next to the cause from the same trace, and the history's
// conclusion. Both are empty if the cause explains the failure better.
func chooseHistory(earlier *grader.Cause, found Findings) (*grader.KeyHistory, i18n.Text) {
	h, c := found.History.History, earlier
	if traced := tracedCause(earlier, found); traced != nil {
		c = &traced.Cause
	}
	if h == nil || c == nil {
		return h, found.History.Fact
	}

	hasMark := !h.Heading.IsZero()
	isComplete := BreaksLaw(c) || (!c.What.IsZero() && c.Lines != nil)
	switch {
	case BreaksLaw(c) && hasMark:
		return nil, i18n.Text{} // a law holds for every key, and a wrong step in the history is listed next to it
	case IsSilentRaft(c):
		return nil, i18n.Text{} // nothing reaches the service, so Raft's messages explain more
	case isComplete && !hasMark && !IsFromHistory(c):
		return withoutCode(h), found.History.Fact // the history's code would distract from the cause's
	}
	return h, found.History.Fact
}

// chooseHints returns the hints for f, the most specific first, and whether the first fits every failure of its kind.
// c is the newly chosen cause, or nil.
func chooseHints(lab *grader.Lab, f *grader.Failure, c *Cause, found Findings) (hints []i18n.Text, areGeneral bool) {
	defaults, defaultsAreGeneral := lab.HintsFor(string(ExplainedProperty(f)))
	hints, areGeneral = f.Hints, f.GeneralHints

	// The default hints of the Raft lab hold in every run. Those of a service may not fit this test.
	others := defaults
	isService := lab.Service.Model != ""
	if isService && found.Timeline == nil {
		others = f.Hints
	}
	if c != nil && c.hints != nil {
		others = c.hints
	}

	if x := found.Timeline; x != nil {
		// Hints that fit the cause replace those that fit the events, which replace the property's. A warning of labgob
		// (First) may be unrelated, so it only goes in front. The place of the RPC says nothing about what to change, so
		// it comes last.
		fitted := x.Advice
		if c != nil && c.hints != nil {
			fitted = c.hints
		}
		switch {
		case fitted != nil:
			hints = fitted
			if isService {
				others = fitted
			}
		case !x.First.IsZero():
			hints = slices.Concat([]i18n.Text{x.First}, defaults)
		default:
			hints = defaults
		}
		if !found.RPCHint.IsZero() && !f.Unfinished {
			hints = append(slices.Clip(hints), found.RPCHint)
		}
	}

	own := c.listedHints()
	if own != nil {
		hints = slices.Concat(own, slices.DeleteFunc(slices.Clone(others), c.hasHint))
	}
	if len(hints) > 0 && (found.Timeline != nil || own != nil) {
		areGeneral = (defaultsAreGeneral && slices.Contains(defaults, hints[0])) || isGeneralHint(hints[0], f.Cause)
	}

	// A test that looks for one specific mistake knows best why its limit was exceeded.
	if len(found.TestHints) > 0 && !slices.Contains(hints, found.TestHints[0]) {
		hints, areGeneral = slices.Concat(found.TestHints, hints), false
	}
	hints = LimitHints(lab, hints)
	return hints, areGeneral && len(hints) > 0
}

// choose returns the finding that best explains a failure, or nil. The result `sure` is false if the finding is an
// action that Raft forbids, but nothing in the run links it to the failure.
func (r *replay) choose(symptom Symptom) (f *finding, sure bool) {
	slices.SortStableFunc(r.findings, func(a, b *finding) int { return cmp.Compare(a.position(), b.position()) })
	found := slices.DeleteFunc(slices.Clone(r.findings), r.isHarmless)
	linked := slices.DeleteFunc(slices.Clone(found), func(f *finding) bool { return !r.isLinked(f, symptom) })

	topics := topicsOf(symptom.Property, r.endsWithLeader())
	if f := bestFinding(linked, topics); f != nil {
		return f, true
	}
	return bestFinding(found, topics), false
}

// topicsOf returns the categories of mistakes that can explain the violation of a property, in order of preference.
// They follow from the subject in the property's row. hasLeader is true if the run ends with a leader.
//
// Causes come before their consequences. A forbidden step can make correct code apply a wrong entry or get stuck, and
// without a leader nothing is replicated. A message on applyCh that is out of order is the exception: no mistake in an
// election or in replication explains it, so the code that sends it comes first.
func topicsOf(broken check.Property, hasLeader bool) []topic {
	const forbidden = terms | votes | logs | snapshots
	switch check.SubjectOf(broken) {
	case check.AboutTerms:
		return []topic{terms}
	case check.AboutVotes:
		return []topic{terms | votes}
	case check.AboutAppliedCommands, check.AboutLostEntries:
		return []topic{forbidden, applying}
	case check.AboutStartResults:
		return []topic{forbidden, starting, applying}
	case check.AboutEarlyCommits:
		return []topic{forbidden, committing}
	case check.AboutApplyChannel:
		return []topic{snapshots, applying, forbidden}
	case check.AboutMissingLeader:
		// Only a wrong term keeps a cluster from electing anybody. Other forbidden steps make it elect too many.
		return []topic{terms, leaderless, unstable, forbidden, stuck}
	case check.AboutLeaderChanges:
		return []topic{terms | votes, unstable}
	case check.AboutReplication:
		if !hasLeader {
			return []topic{terms, leaderless, forbidden, unstable, stuck}
		}
		// There is a leader, so elections explain the least. Replication that never advances explains more than slow
		// replication, which may still miss the deadline.
		return []topic{forbidden, stuck, wasteful, unstable, leaderless}
	case check.AboutCost:
		return []topic{logs | snapshots, stuck, wasteful}
	case check.AboutSlowStart:
		return []topic{blocked}
	}
	return nil
}

// bestFinding tries the topics (categories of mistakes) in order, and returns a finding of the first topic that has
// any, or nil. Within a topic, the earliest action that Raft forbids wins. If all findings only show a lack of
// progress, their rules' order in the list `stalls` decides.
func bestFinding(found []*finding, topics []topic) *finding {
	for _, t := range topics {
		var best *finding
		count := map[*rule]int{}
		for _, f := range found {
			count[f.rule]++
			switch {
			case f.topics&t == 0, count[f.rule] < f.rule.minCount:
			case !f.rule.isStall():
				return f
			case best == nil, slices.Index(stalls, f.rule) < slices.Index(stalls, best.rule):
				best = f
			}
		}
		if best != nil {
			return best
		}
	}
	return nil
}

// wrongSteps lists the diagnosis rules for behavior that Raft or the lab forbids. If two of them report the same
// event, the earlier rule in the list wins, so a rule about a wrong variable precedes the rules about the messages that
// result from it. Otherwise the order doesn't matter, because the earliest event wins.
var wrongSteps = []*rule{
	termFalls, termLost, voteLost, oldRequest, notElected, oldVote, notLeader, oldSnapshot, entryDropped, noMatch,
	tailKept, wrongEntry, logGap, uncommitted, wrongSnapshot, unreadableSnapshot, entryLost, wrongRequest, matchTooHigh,
	oldReply, leaderCommit, followerCommit, entryUnsaved, appliedEarly, voteUnsaved, voteForgotten, secondVote,
	voteForOldLog, applyOrder, wrongCommand, startResult, termUnsaved,
}

// The list `stalls` holds the rules for behavior that a correct server may show for a while. These rules can explain
// only a lack of progress. The order matters: each mistake can cause the mistakes that follow it in the list.
var stalls = []*rule{
	// A server whose Make or Start is blocked does nothing else either.
	noReturn,
	// Elections come first, because nothing is replicated without a leader. A server that mishandles a message makes the
	// timers of all servers expire needlessly, so the rules about timers follow those about messages.
	termIgnored, votesIgnored, voteRefused, notAsked, leaderRefused,
	noElection, timerRestarted, splitVotes,
	// Then the way of an entry, backward from applyCh. Any follower may lag for a while, but an entry that has got as far
	// as a later stage shows that the earlier stages work.
	commitIgnored, notApplied, notCommitted, sameRequest, notSent,
	// Needless elections only delay an entry. A leader that is silent or resigns makes the followers time out rightly.
	leaderStands, silentLeader, earlyElection, stepsDown,
	// Replication that is merely wasteful still advances.
	slowBackUp, sentAgain,
}

// findCause tries those rules for services that can explain the violated property.
func (r *serviceRun) findCause() *Cause {
	switch s := r.symptom; {
	case s.Property == check.Memory:
		return nil // the history of the growing variable says all that is known
	case s.Property == check.LogSize:
		return r.explainBy(applierStops) // a server that applies nothing takes no snapshots either
	case s.Mistake != nil:
		// The history has linked its mistake to the failure, whatever the property is.
	case !isAboutOperations(s.Property):
		return r.explainBy(serviceLaws...) // the other rules need an operation on a key or a lock
	case len(r.operations) == 0:
		r.symptom.Mistake = r.findSkippedSnapshot() // a test of package rsm has no key, and so no history
	}
	return r.explainBy(serviceRules...)
}

// serviceRules lists all rules for services. The first one with a finding wins, and listMistakes adds the others that
// don't follow from it.
var serviceRules = slices.Concat(
	// After a broken law, correct code does the things that the later rules detect, such as losing a write.
	serviceLaws,
	// If Raft delivers nothing, no repair of the service would end the stall.
	[]*rule{raftSilent},
	// These steps are certainly wrong, but are only near the failure: on the same key, or in the same shard.
	serviceWrongSteps,
	// A correct service may do these things too, so they count only for the operations in the failure. Equal IDs come
	// first, because they make a correct server answer from its table of duplicates, without calling Start.
	[]*rule{sameNumbers, notStarted, tokenErased},
	// These rules only quote code, so any sentence beats them. A lock is taken by the client, whatever the server answers.
	// A handler that loops keeps its client waiting.
	[]*rule{lockTaken, answerSource, handlerLoops, clientWaits},
)

// serviceLaws lists the rules that check a law of a replicated service or of a lock. Each reports only a violation that
// can cause the failure, so its finding is a wrong step even in a stall. They follow the layers from the bottom up,
// because each layer relies on the one below it.
var serviceLaws = []*rule{
	commandsDiffer,            // Raft
	applierStops, entryShared, // the goroutine that reads applyCh
	foreignResult, notAwaited, // the handlers; the first also tells where the early answer comes from
	versionIgnored,           // the key/value operations
	lockFreed, leaseCutShort, // the lock
}

// serviceWrongSteps lists the rules for behavior that never occurs in a correct service. The key's history comes first,
// because it may show damage, which can't be listed next to another cause. A clerk's return can.
var serviceWrongSteps = slices.Concat(markRules, []*rule{noReply})

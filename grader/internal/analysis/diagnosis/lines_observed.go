package diagnosis

// This file finds the source lines for the wrong steps of package observer that no diagnosis rule reports. For a failure,
// the rules find most of these mistakes more precisely in the servers' variables. Advice needs only the lines.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/internal/protocol/observer"
	"github.com/raftlab/raftlab/grader/internal/protocol/schema"
)

// showObserved returns the source lines of a wrong step that the observer noticed at trace position `at`.
func (r *replay) showObserved(step observer.WrongStep, e observer.Evidence, at int) []Line {
	s := r.servers[step.Server]
	c := newCall(e.Call)
	switch step.Rule {
	case observer.OldRequest:
		return r.showTermHandling(c, at)
	case observer.TermHidden:
		field := c.Reply().Term.Name()
		sets := r.Last(s.id, c.Arrived, at, r.settingField(field))
		skips := r.findBlockingTest(s.id, c.Arrived, at, r.settingField(field))
		return slices.Concat(r.show(roleSets(field), sets), r.show(roleCondition, skips), r.showTermHandling(c, at))
	case observer.TermIgnored:
		if c.Returned > 0 {
			return r.showReplyTermHandling(c)
		}
		return r.showTermHandling(c, at)
	case observer.TermUnsaved:
		return r.showUnsaved(s, r.Named.Term, at)
	case observer.OwnVoteUnsaved:
		return append(r.showUnsaved(s, r.Named.Vote, at), r.showChange(s.id, r.Named.Term, at)...)
	case observer.VoteRefused:
		return r.showVoteRefusal(c)
	case observer.NoMatch:
		return r.showConsistencyCheck(c)
	case observer.LeaderRefused:
		return r.showReply(c)
	case observer.WrongEntry, observer.ConflictKept, observer.EntryDropped:
		return r.showLogWrite(s, at)
	case observer.WrongRequest:
		return r.showWrongRequest(c, e)
	case observer.WrongCommit:
		if commit := r.Named.Commit; commit != "" && r.Number(s.id, commit, at) >= c.commit() {
			return r.showAssignment(commit, r.findWrite(s.id, commit, allElements, at))
		}
		return r.showFieldAndSend(c, e.Field)
	case observer.WrongSnapshot:
		return append(firstLines(2, r.showFieldAndSend(c, e.Field)), r.showSnapshotUpdate(s, at)...)
	case observer.SnapshotUnsaved:
		return append(firstLines(1, r.showSnapshotUpdate(s, at)), r.showUnsaved(s, r.Named.Log, at)...)
	}
	return nil
}

// showTermHandling returns the lines at which the receiver of c dealt with terms, up to trace position `at`: its last
// condition and its last statement with the current term, and the handler's first line with the request's term.
func (r *replay) showTermHandling(c *call, at int) []Line {
	if c.Answered > 0 {
		at = min(at, c.Answered)
	}
	usesOwn := func(s *statement) bool {
		return s.Uses(nameOf(r.Named.Term)) && s.Call("Encode") == nil && !inFunction("GetState")(s)
	}
	compares := r.Last(c.To, c.Arrived, at, func(s *statement) bool { return s.Tests && usesOwn(s) })
	first := r.findNext(c.To, c.Arrived, func(s *statement) bool {
		return inFunction(c.Method)(s) && s.Uses(c.request.Term.Name())
	})
	if first > at {
		first = -1
	}

	// A helper such as becomeFollower serves all handlers, so the handler's own line comes first.
	return r.show(roleCondition, first, compares, r.Last(c.To, c.Arrived, at, usesOwn))
}

// showReplyTermHandling returns the conditions that examined the reply to c, and the line that sent the request.
func (r *replay) showReplyTermHandling(c *call) []Line {
	end := r.replyHandlingEnd(c)
	tests := r.showTests(c.From, c.Returned, end, c.Reply().Term.Name(), c.Reply().AnswerName)
	first := r.findNext(c.From, c.Returned, func(s *statement) bool {
		return s.Tests && s.Uses(nameOf(r.Named.Term))
	})
	if first <= end {
		tests = append(r.show(roleCondition, first), tests...)
	}
	return append(firstLines(2, tests), r.show(roleSends, r.findSend(c))...)
}

// showConsistencyCheck returns the conditions that test prevLogTerm and prevLogIndex. It adds the lines that decided the
// reply, because a handler may leave the comparison to a helper.
func (r *replay) showConsistencyCheck(c *call) []Line {
	tests := func(n schema.Number) []Line { return r.showTests(c.To, c.Arrived, c.Answered, n.Name()) }
	return slices.Concat(firstLines(2, tests(c.request.LogTerm)), firstLines(1, r.showReply(c)),
		firstLines(1, tests(c.request.Index)), r.showReply(c))
}

// showLogWrite returns the last statement that changed the log of s up to trace position `at`, with its condition.
func (r *replay) showLogWrite(s *server, at int) []Line {
	log := r.Named.Log
	w := r.findWrite(s.id, log, allElements, at)
	if w < 0 {
		w = r.findCaller(r.findOnServer(at, isSave))
	}
	return slices.Concat(r.showWrite(log, w), r.show(roleCondition, r.findGuard(w)), r.showAssignment(log, w))
}

// showWrongRequest returns the lines that filled in the wrong field of request c, or its entries.
func (r *replay) showWrongRequest(c *call, e observer.Evidence) []Line {
	switch e.Field {
	case "":
		return append(firstLines(2, r.showRequestField(c, "Entries")), r.showFieldAndSend(c, c.request.Index.Name())...)
	case c.request.LogTerm.Name():
		log := r.stateAt(c.From, c.Sent).log
		return r.blameLogTerm(c, r.committed[c.index()], log.Known && !log.Has(c.index()))()
	}
	return r.showFieldAndSend(c, e.Field)
}

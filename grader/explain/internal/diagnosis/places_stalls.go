package diagnosis

// This file finds the places of the rules about a step that didn't happen. That is the condition that skipped the step,
// in the code that should have taken it. places.go explains the conventions.

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A search returns the last statement that matches a filter in some part of the trace, up to the position `to`.
type search func(to int, ok filter) int

// onServer returns a search through all goroutines of a server, between two trace positions.
func (r *replay) onServer(server, from, until int) search {
	return func(to int, ok filter) int { return r.Last(server, from, min(to, until), ok) }
}

// inHandler returns a search through the statements that the receiver of request c ran while it handled c.
func (r *replay) inHandler(c *call) search {
	return func(to int, ok filter) int { return r.findInHandlerUpTo(c, to, ok) }
}

// afterReply returns a search through the statements with which the sender of c handled the reply.
func (r *replay) afterReply(c *call) search { return r.afterReplyUpTo(c, r.replyHandlingEnd(c)) }

func (r *replay) afterReplyUpTo(c *call, end int) search {
	// If the sending goroutine handles the reply itself, the others serve other followers, or send the next heartbeat.
	if !r.handlesOwnReply(c, r.findLatest(c.Sent, end)) {
		return r.onServer(c.From, c.Returned, end)
	}
	return func(to int, ok filter) int {
		if at := r.LastInGoroutine(c.Sent, min(to, end), ok); at > c.Returned {
			return at
		}
		return -1
	}
}

// placeSkip returns the place of the last condition that skipped a step, among the statements that `in` searches. If
// package place can't prove that condition's verb, the result is nil. placeSkip doesn't try earlier conditions then,
// because they probably skipped a statement that the stall doesn't need.
func (r *replay) placeSkip(in search, step place.Step) *place.Place {
	guards := step.Guards(r.Code)
	isCandidate := func(s *statement) bool { return guards(s) && !onlyExcludesSelf(s) }

	// A stall repeats itself, so older conditions add nothing.
	const maxCandidates = 30
	at := len(r.Marks)
	for range maxCandidates {
		at = in(at-1, isCandidate)
		if at < 0 {
			break
		}
		if step.SkippedAt(r.Trace, at) != nil {
			return place.Skips(r.Trace, at, step)
		}
	}
	return nil
}

// onlyExcludesSelf reports whether s is a condition such as "peer != rf.me". It skips a step in every correct run.
func onlyExcludesSelf(s *statement) bool {
	isOtherField := func(name string) bool { return name[0] == '.' && name != ".me" }
	return s.Uses("me") && !slices.ContainsFunc(s.Names, isOtherField)
}

// updateOf returns the step that gives v a computed value. A statement such as "rf.next[i] = 1" only resets or clamps v.
func updateOf(v variable) place.Step {
	return place.Assignment(nameOf(v), func(s *statement) bool {
		n, ok := s.Node.(*ast.AssignStmt)
		if !ok || n.Tok != token.ASSIGN {
			return true
		}
		_, isLiteral := s.Assigns("." + nameOf(v)).(*ast.BasicLit)
		return !isLiteral
	})
}

// placeUpdate is for a variable that didn't get the value that it needs. It returns the assignment that gave it another
// value, or else the condition that skipped the assignment.
func (r *replay) placeUpdate(in search, v variable) *place.Place {
	if at := in(len(r.Marks), r.setting(v)); at >= 0 && !r.MayBeSkipped(at) {
		return place.Assigns(r.Trace, at, nameOf(v))
	}
	return r.placeSkip(in, updateOf(v))
}

// placeRefusal returns the statement that made the handler of c say no.
func (r *replay) placeRefusal(c *call) *place.Place {
	field := c.Reply().AnswerName
	// A computed answer may be another refusal.
	accepts := place.Assignment(field, func(s *statement) bool { return exectrace.Name(r.fieldValue(s, field)) == "true" })
	if p := r.placeSkip(r.inHandler(c), accepts); p != nil {
		return p
	}

	// Many handlers begin with "reply.Success = false", which decides nothing.
	at := r.findInHandler(c, r.settingField(field))
	if at < 0 || (r.Statement(at).Parent == nil && r.assignsFalse(r.Statement(at), field)) {
		return nil
	}
	return place.Assigns(r.Trace, at, field)
}

func (r *replay) markRefusal(c *call) placeFinder {
	return func() *place.Place { return r.placeRefusal(c) }
}

// markIgnoredTerm returns a placeFinder for a server that didn't adopt the term of request c, or of its reply.
func (r *replay) markIgnoredTerm(c *call, inReply bool) placeFinder {
	return func() *place.Place {
		in := r.inHandler(c)
		if inReply {
			in = r.afterReply(c)
		}
		adopts := func(s *statement) bool { return !r.raisesTerm(s) }
		return r.placeSkip(in, place.Assignment(nameOf(r.Named.Term), adopts))
	}
}

// markHiddenTerm returns a placeFinder for a handler that didn't put its term into the reply to c.
func (r *replay) markHiddenTerm(c *call) placeFinder {
	return func() *place.Place { return r.placeUpdate(r.inHandler(c), variable(c.request.Term.Name())) }
}

// markNextIndex returns a placeFinder for the leader's update of nextIndex after the reply to c.
func (r *replay) markNextIndex(c *call) placeFinder {
	return func() *place.Place { return r.placeUpdate(r.afterReplyUpTo(c, r.findNextRequest(c)), r.Named.Next) }
}

// markSameNextIndex is like markNextIndex, for a leader that repeats request c. An assignment explains that only if it
// leaves the follower's nextIndex as it was, or sets it back to where c began.
func (r *replay) markSameNextIndex(c *call) placeFinder {
	return func() *place.Place {
		p := r.markNextIndex(c)()
		if p == nil || isSkip(p) {
			return p
		}

		before := r.Version(c.From, r.Named.Next, c.Returned)
		after := r.Version(c.From, r.Named.Next, max(r.findNextRequest(c), r.BlockEnd(p.At())))
		next := after.Element(c.To)
		switch {
		case len(before.Value) != r.Servers:
			return nil // the elements may not stand for servers
		case next == before.Element(c.To):
			return p.Noting(i18n.Sprintf("it stays %d for server %d", "服务器 %[2]d 的值仍是 %[1]d", next, c.To))
		case c.Refused() && next == c.index()+1:
			return p.Noting(i18n.Sprintf("it becomes %d, where the refused request began",
				"它变成 %d，正是被拒绝的请求的起点", next))
		}
		return nil
	}
}

func isSkip(p *place.Place) bool { return p != nil && p.Stored().Verb == grader.Skips }

// leaderValue matches the value of a role variable in a leader, as in "rf.role = Leader" or "rf.isLeader = true".
var leaderValue = regexp.MustCompile(`(?i)leader|^true$`)

// markVoteCount returns a placeFinder for a candidate that didn't become leader after the reply to c.
func (r *replay) markVoteCount(c *call) placeFinder {
	return func() *place.Place {
		promotes := func(s *statement) bool {
			return slices.ContainsFunc(exectrace.Names(r.valueFor(s, r.Named.Role)), leaderValue.MatchString)
		}
		return r.placeSkip(r.afterReply(c), place.Assignment(nameOf(r.Named.Role), promotes))
	}
}

// placeMissedCommit is for a leader that doesn't commit, although the reply to `ack` has completed a majority. `quoted`
// is the condition that the report quotes, or -1.
func (r *replay) placeMissedCommit(ack *call, quoted int) *place.Place {
	// The quoted execution may be a later one, which only handles a failed call. It counts if it does the same.
	p := r.placeLeaderCommit(r.afterReply(ack))
	inQuote := r.placeLeaderCommit(r.onServer(ack.From, quoted, r.StepEnd(quoted)))
	if p == nil || r.Statement(p.At()) == r.Statement(inQuote.At()) {
		return inQuote
	}
	return p
}

// placeLeaderCommit is placeUpdate for the commit index of a leader. Other code assigns that variable too, for example
// after a snapshot. So a condition counts only in a function that looks at the followers' matchIndex.
func (r *replay) placeLeaderCommit(in search) *place.Place {
	p := r.placeUpdate(in, r.Named.Commit)
	if !isSkip(p) || r.Named.Match == "" {
		return p
	}
	counters := r.FunctionsReaching(func(s *statement) bool { return s.Uses(nameOf(r.Named.Match)) })
	if !counters[p.Stored().Function] {
		return nil
	}
	return p
}

// placeMissedApply is for a server that doesn't apply committed entries. The parameters are those of showMissedApply.
func (r *replay) placeMissedApply(s *server, c *call, index int64) *place.Place {
	commit, applied := r.Named.Commit, r.Named.Applied
	switch {
	case r.lacksCommit(s, c):
		return r.placeUpdate(r.inHandler(c), commit)
	case r.Number(s.id, applied, r.now) >= index:
		return r.placeChange(s.id, applied, allElements, r.now)
	case commit == "":
		return nil
	}

	// Before the commit, the applier was right to skip the send.
	committed := r.findChange(s.id, commit, allElements, r.now)
	return r.placeSkip(r.onServer(s.id, committed, r.now), place.ChannelSend(r.isApply))
}

// markSilence returns a placeFinder for a leader s that has sent nothing to a follower since request c, which may be
// nil.
func (r *replay) markSilence(s *server, c *call, since int) placeFinder {
	at := r.now
	return func() *place.Place {
		method := "Raft.AppendEntries"
		if c != nil && c.isAppend() {
			method = r.Record(c.Sent).Name
		}
		// Right after a heartbeat, a leader is right to wait.
		overdue := r.Since(r.Time(at) - (r.Time(at)-r.Time(since))/2)
		return r.placeSkip(r.onServer(s.id, overdue, at), place.RPC(method))
	}
}

// placeMissedElection returns the condition that kept s from starting an election when that was overdue.
func (r *replay) placeMissedElection(s *server) *place.Place {
	overdue := r.Since((r.Time(s.timeoutStart) + r.End) / 2)
	return r.placeSkip(r.onServer(s.id, overdue, r.now), place.Assignment(nameOf(r.Named.Term), r.raisesTerm))
}

package diagnosis

// This file contains the diagnosis rules about Raft's interface to its service: Make, Start and applyCh.
// rule.go explains how a rule works.
//
// r.report adds a finding, and fills in the message's first %d with the server's ID. A finding is dropped if its
// isHarmless function returns true after the replay. Values such as r.now and `at` are indexes into the trace, and
// r.age(at) is the time since then in ms. r.renumbers is set if the indexes on applyCh differ from those in the log.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/sim"
)

// noReturn detects a call of Make or Start that is still blocked at the end of the run.
var noReturn = &rule{
	name: "no-return", topics: blocked | leaderless, hint: hintReturn, vetChecks: []string{"missingunlock", "lockacross"},
	title: title{en: "Make or Start blocks", zh: "Make 或 Start 阻塞"},
	onEnd: func(r ruleContext, s *server, _ struct{}) {
		reportBlocked := func(function string, called int) {
			// With an adapter, the student's function may have another name.
			if !slices.ContainsFunc(r.Statements, inFunction(function)) {
				return
			}
			r.report(s, called, func() []Line { return r.showStuckCall(s, function, called) }, "has-not-returned",
				"On server %d, %s is called. It has not returned after %d ms.",
				"在服务器 %d 上，%s 被调用，过了 %d ms 仍未返回。", function, r.age(called)).isHarmless = never
		}

		if !s.initialized && r.age(s.boot) > longWait {
			reportBlocked("Make", s.boot)
		}

		for _, c := range r.starts.All {
			pending := c.Server == s.id && c.Returned == 0 && c.Called > s.boot
			if pending && r.age(c.Called) > longestPause {
				reportBlocked("Start", c.Called)
				break
			}
		}
	},
}

// startResult detects a call of Start that returns a wrong index or term.
var startResult = &rule{
	name: "start-result", topics: starting, hint: hintCommand,
	title: title{en: "Start returns the wrong index or term", zh: "Start 返回了错误的索引或任期"},
	onCommand: func(r ruleContext, s *server, c *start) {
		log := r.stateAt(s.id, r.now).log
		index, found := log.Find(c.Command)
		// Command 0 is a no-op. A server may skip no-ops when it numbers entries for its service, so Start's index may
		// then differ from the index in the log.
		_, hasNoOps := log.Find(0)
		located := found && !c.Repeated
		comparable := !hasNoOps && log.Base >= 0

		switch {
		case located && comparable && index != c.Index:
			r.report(s, r.now, r.blameStartResult(c), "start-returns-wrong-index",
				"Server %d puts a command at index %d of its log, but Start returns index %d.",
				"服务器 %d 把命令放在日志的索引 %d，Start 却返回索引 %d。", index, c.Index,
			).marking(r.markStartResult(c)).isHarmless = func() bool { return r.renumbers }
		case r.Term != "" && r.neverHadDuring(s, c, r.Term, c.Term):
			// A lab may tolerate a wrong term, so it explains only a failure at this very call.
			returned := r.Time(r.now)
			r.report(s, r.now, r.blameStartResult(c), "start-returns-wrong-term",
				"On server %d, Start returns term %d, but %s is %d.",
				"在服务器 %d 上，Start 返回了任期 %d，但 %s 是 %d。", c.Term, nameOf(r.Term), r.Number(s.id, r.Term, r.now),
			).marking(r.markStartResult(c)).isHarmless = func() bool { return returned < r.End }
		case r.hasTwoLeaders(c.Term):
			// A correct Start fails the check too if another leader of its term has used the index.
		case r.ViolatedAfter(r.now):
			r.report(s, r.now, r.blameStartResult(c), "start-returns",
				"Server %d accepts a command, and Start returns index %d and term %d.",
				"服务器 %d 接受了命令，Start 返回索引 %d 和任期 %d。", c.Index, c.Term,
			).marking(r.markStartResult(c))
		}
	},
}

// neverHadDuring reports whether the variable v of s never held the given term during a call of Start.
func (r *replay) neverHadDuring(s *server, c *start, v variable, term int64) bool {
	return term < r.Number(s.id, v, c.Called) || term > r.Number(s.id, v, c.Returned)
}

// mayBeWrongTerm reports whether a term, which a call of Start returned or gave its entry, may not be that of s.
func (r *replay) mayBeWrongTerm(s *server, c *start, term int64) bool {
	if v := r.Named.Term; v != "" {
		return r.neverHadDuring(s, c, v, term)
	}
	return term != s.reportedTerm
}

// The rule `uncommitted` finds the source lines that applied an entry before it was committed. It fires for every
// message on applyCh that violates any property. It needs no further check, because its finding is used only if that
// property is check.CommitWithoutMajority.
var uncommitted = &rule{
	name: "uncommitted", topics: committing, hint: hintCommit,
	title: titleUncommitted,
	onFailedApply: func(r ruleContext, s *server, m applyMsg) {
		f := r.report(s, r.now, r.blameEarlyApply(s, m.index, r.blameWrite(s, r.Named.Commit, allElements)),
			"applies-uncommitted",
			"Server %d applies entry %d before any leader may commit it.", "服务器 %d 应用了条目 %d，而此时还没有领导者可以提交它。", m.index,
		).marking(r.markEarlyApply(s, m.index))
		r.traceToMatchIndex(f, s, m.index)
	},
}

// isOutOfOrder reports whether m carries a command with an index other than s.applied+1. It returns false if the
// program uses different indexes on applyCh than in its log.
func (r *replay) isOutOfOrder(s *server, m applyMsg) bool {
	return m.Kind == sim.RecApply && m.index != s.applied+1 && !r.renumbers
}

// applyOrder detects an entry or a snapshot that is sent on applyCh out of order.
var applyOrder = &rule{
	name: "apply-order", topics: applying, hint: hintApply,
	title: title{en: "Entries or snapshots are applied out of order", zh: "条目或快照没有按顺序应用"},
	onFailedApply: func(r ruleContext, s *server, m applyMsg) {
		at := r.now
		before := s.appliedAt
		order := func() []Line { return r.showApplyOrder(s, before, at) }
		var f *finding
		switch {
		case m.isWrongSnapshot(): // the rule wrongSnapshot reports this case
			return
		case m.Kind == sim.RecApplySnapshot && m.index < s.applied:
			f = r.report(s, at, order, "applies-old-snapshot",
				"Server %d hands its service a snapshot up to index %d, but the service is already at index %d.",
				"服务器 %d 把截至索引 %d 的快照交给服务，但服务已经到了索引 %d。", m.index, s.applied,
			).marking(r.markApply(s))
		case r.isOutOfOrder(s, m) && r.findUnreadableSnapshot(s) < 0:
			f = r.report(s, at, order, "applies-out-of-order",
				"Server %d sends index %d on applyCh, but the next index must be %d.",
				"服务器 %d 向 applyCh 发送了索引 %d，但下一个索引应该是 %d。", m.index, s.applied+1,
			).marking(r.markApply(s))
		default:
			return
		}

		j := r.findJump(s, m)
		if j != nil {
			r.traceToJump(f, s, j)
		} else if r.findOtherSender(before, at) >= 0 {
			f.hint = hintOneSender
		}

		if c := r.findOutdatedSnapshot(s, m.index); c != nil && m.Kind == sim.RecApplySnapshot {
			rest := f.lines
			f.lines = func() []Line {
				reads := r.showAction(r.findNext(s.id, c.Arrived, func(st *statement) bool { return st.Uses(c.request.Index.Name()) }))
				for i := range reads {
					reads[i].spot.IsOrigin = true
				}
				return append(reads, rest()...)
			}
			f.hint = hintAppliedSnapshot
		}
	},
}

// findOutdatedSnapshot returns the last request that brought s the snapshot up to an index, if s had already committed
// that index whenever the snapshot arrived. Otherwise it returns nil.
func (r *replay) findOutdatedSnapshot(s *server, index int64) (last *call) {
	for _, c := range s.snapshots {
		if !c.request.Index.Is(index) {
			continue
		}
		if r.Number(s.id, r.Named.Commit, c.Arrived) < index {
			return nil
		}
		last = c
	}
	return last
}

// wrongCommand detects a message on applyCh that has the expected index but the wrong command.
var wrongCommand = &rule{
	name: "wrong-command", topics: applying, hint: hintCommand,
	title: title{en: "The wrong command is applied", zh: "应用了错误的命令"},
	onFailedApply: func(r ruleContext, s *server, m applyMsg) {
		at := r.now
		comparable := r.SameIndexes || m.command == 0
		switch {
		case m.Kind != sim.RecApply || r.isOutOfOrder(s, m):
		case m.differs && comparable && !r.renumbers:
			r.report(s, at, func() []Line { return r.showField(at, "Command") }, "applies-other-command",
				"Server %d hands its service a command for index %d that differs from the one in its log.",
				"服务器 %d 为索引 %d 交给服务的命令，与它日志中该处的命令不同。", m.index,
			).marking(r.markCommand(s))
		case m.command != 0 && m.command == s.command:
			r.report(s, at, func() []Line {
				return append(r.showChange(s.id, r.Named.Log, at), r.showField(at, "Command")...)
			}, "applies-same-command", "Server %d hands its service the same command for the indexes %d and %d.",
				"服务器 %d 为索引 %d 和 %d 交给服务的是同一条命令。", s.applied, m.index,
			).marking(r.markApply(s))
		case len(r.starts.All) == 0:
			r.report(s, at, func() []Line {
				return append(r.showField(at, "Command"), r.showChange(s.id, r.Named.Log, at)...)
			}, "applies-unstarted-command",
				"Server %d hands its service entry %d as a command, although nobody has called Start.",
				"服务器 %d 把条目 %d 当作命令交给了服务，但还没有人调用过 Start。", m.index,
			).marking(r.markApply(s))
		}
	},
}

// findUnapplied looks for an entry that s hasn't applied, although s has known for at least longWait milliseconds that
// the entry is committed. c is the first request that marked the entry as committed, or nil if there is no such entry.
// `at` is the index in the execution trace at which s sent or accepted c.
func (r *replay) findUnapplied(s *server) (c *call, at int) {
	i := slices.IndexFunc(s.commitNotices, func(c *call) bool { return committedBy(c) > s.applied })
	commitsAreKnown := r.SameIndexes && !r.CommitIsAhead
	if i < 0 || !commitsAreKnown || s.servicePaused {
		return nil, 0
	}

	c = s.commitNotices[i]
	at = max(c.Sent, c.Answered)
	if r.age(at) < longWait {
		return nil, 0
	}
	return c, at
}

// ignoresCommit reports whether follower s has a lower commit index than it should have after accepting request c. It
// returns false if the student's variable for the commit index is unknown (r.Commit == "").
func (r *replay) ignoresCommit(s *server, c *call) bool {
	return c.To == s.id && r.Commit != "" && s.commit < committedBy(c)
}

// commitIgnored detects a follower that doesn't advance its commit index to leaderCommit.
var commitIgnored = &rule{
	name: "commit-ignored", topics: stuck, hint: hintFollowerCommit,
	title: title{en: "A follower ignores leaderCommit", zh: "跟随者忽略了 leaderCommit"},
	onEnd: func(r ruleContext, s *server, _ struct{}) {
		if c, at := r.findUnapplied(s); c != nil && r.ignoresCommit(s, c) {
			f := r.report(s, at, func() []Line { return r.showMissedCommit(c) }, "ignores-commit",
				"Server %d accepts a request which says that entry %d is committed, but its %s stays at %d.",
				"服务器 %d 接受的请求表明条目 %d 已经提交，它的 %s 却停在 %d。", committedBy(c), nameOf(r.Commit), s.commit,
			).marking(func() *place.Place { return r.placeUpdate(r.inHandler(c), r.Commit) })
			f.isHarmless = never
			f.canFollow = !r.stateAt(s.id, at).log.Has(committedBy(c)) // a correct follower commits only entries that it has
		}
	},
}

// notApplied detects a server that doesn't send a committed entry on applyCh.
var notApplied = &rule{
	name: "not-applied", topics: stuck, hint: hintApplier,
	title: title{en: "A committed entry isn't applied", zh: "已提交的条目没有被应用"},
	onEnd: func(r ruleContext, s *server, _ struct{}) {
		report := func(c *call, index int64, at int) {
			f := r.report(s, at, func() []Line { return r.showMissedApply(s, c, index) }, "never-applies",
				"Server %d knows that entry %d is committed, but its service gets no further than index %d.",
				"服务器 %d 知道条目 %d 已经提交，但它的服务一直停在索引 %d。", index, s.applied,
			).marking(func() *place.Place { return r.placeMissedApply(s, c, index) })
			f.isHarmless = never
			f.canFollow = !s.log.Has(s.applied+1) || !s.log.Has(index) // a correct applier needs the entries
		}

		switch c, at := r.findUnapplied(s); {
		case c == nil && r.withholdsOwnCommit(s):
			report(nil, s.commit, r.Version(s.id, r.Commit, r.now).At)
		case c != nil && !r.ignoresCommit(s, c):
			report(c, committedBy(c), at)
		}
	},
}

// withholdsOwnCommit reports whether leader s committed a command at least longWait milliseconds ago, and hasn't applied
// it. No request shows that commit if the leader's heartbeats name no entry.
func (r *replay) withholdsOwnCommit(s *server) bool {
	canApply := r.SameIndexes && !r.renumbers && !s.servicePaused
	isCommand := s.log.Has(s.commit) && s.log.Command(s.commit) != 0
	if !s.leads || !canApply || !isCommand {
		return false
	}
	return s.commit > s.applied && r.age(r.Version(s.id, r.Commit, r.now).At) >= longWait
}

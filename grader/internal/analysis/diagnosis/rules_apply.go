package diagnosis

// Rules about Make, Start and applyCh.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/sim"
)

var noReturn = &rule{
	name: "no-return", topics: blocked | leaderless, hint: hintReturn, vet: []string{"missingunlock", "lockacross"},
	ended: func(r judge, s *server, _ struct{}) {
		note := func(function string, called int) {
			r.note(s, called, func() []Line { return r.stuckIn(s, function, called) },
				"On server %d, %s has not returned after %d ms.",
				"在服务器 %d 上，%s 过了 %d ms 仍未返回。", function, r.age(called)).healed = never
		}
		// Only a tape with statements shows when Make returns.
		if !s.made && len(r.Statements) > 0 && r.age(s.boot) > longWait {
			note("Make", s.boot)
		}
		for _, c := range r.starts.All {
			pending := c.Server == s.id && c.Returned == 0 && c.Called > s.boot
			if pending && r.age(c.Called) > longestPause {
				note("Start", c.Called)
				break
			}
		}
	},
}

var startResult = &rule{
	name: "start-result", topics: starting, hint: hintCommand,
	accepted: func(r judge, s *server, c *start) {
		log := r.stateAt(s.id, r.now).log
		index, found := log.Find(c.Command)
		_, hasNoOps := log.Find(0) // the service doesn't count them
		located := found && !c.Repeated
		comparable := !hasNoOps && log.Base >= 0
		switch {
		case located && comparable && index != c.Index:
			r.note(s, r.now, r.startReturns(c), "Server %d puts a command at index %d of its log, but Start returns index %d.",
				"服务器 %d 把命令放在日志的索引 %d，Start 却返回索引 %d。", index, c.Index,
			).healed = func() bool { return r.renumbers }
		case r.Broke(r.now):
			r.note(s, r.now, r.startReturns(c), "Server %d accepts a command, and Start returns index %d and term %d.",
				"服务器 %d 接受了命令，Start 返回索引 %d 和任期 %d。", c.Index, c.Term)
		}
	},
}

// uncommitted has no condition, because only a failure of Commit Without Majority has its topic.
var uncommitted = &rule{
	name: "uncommitted", topics: committing, hint: hintCommit,
	applied: func(r judge, s *server, m applyMsg) {
		r.note(s, r.now, r.appliedEarly(s, m.index, r.wrote(s, r.Named.Commit, whole)),
			"Server %d applies entry %d before any leader may commit it.", "服务器 %d 应用了条目 %d，而此时还没有领导者可以提交它。", m.index)
	},
}

// skips reports whether a command is certain not to be the one that the service needs next.
func (r *replay) skips(s *server, m applyMsg) bool {
	return m.Kind == sim.RecApply && m.index != s.applied+1 && !r.renumbers
}

var applyOrder = &rule{
	name: "apply-order", topics: applying, hint: hintApply,
	applied: func(r judge, s *server, m applyMsg) {
		at, before := r.now, s.appliedAt
		order := func() []Line { return r.ordered(s, before, at) }
		switch {
		case m.isWrongSnapshot():
		case m.Kind == sim.RecApplySnapshot && m.index < s.applied:
			r.note(s, at, order, "Server %d hands its service a snapshot up to index %d, but the service is already at index %d.",
				"服务器 %d 把截至索引 %d 的快照交给服务，但服务已经到了索引 %d。", m.index, s.applied)
		case r.skips(s, m):
			r.note(s, at, order, "Server %d hands its service entry %d, but the service is at index %d.",
				"服务器 %d 把条目 %d 交给服务，但服务目前在索引 %d。", m.index, s.applied)
		}
	},
}

var wrongCommand = &rule{
	name: "wrong-command", topics: applying, hint: hintCommand,
	applied: func(r judge, s *server, m applyMsg) {
		at := r.now
		comparable := r.SameIndexes || m.command == 0
		switch {
		case m.Kind != sim.RecApply || r.skips(s, m):
		case m.differs && comparable && !r.renumbers:
			r.note(s, at, func() []Line {
				return slices.Concat(r.filled(at, "Command"), r.filled(at, "CommandIndex"), r.applied(r.before(at, r.applies)))
			}, "Server %d hands its service another command for index %d than its log has there.",
				"服务器 %d 为索引 %d 交给服务的命令，与它日志中该处的命令不同。", m.index)
		case m.command != 0 && m.command == s.command:
			r.note(s, at, func() []Line {
				return slices.Concat(top(1, r.changed(s.id, r.Named.Log, at)), top(1, r.filled(at, "CommandIndex")), r.filled(at, "Command"))
			}, "Server %d hands its service the same command for the indexes %d and %d.",
				"服务器 %d 为索引 %d 和 %d 交给服务的是同一条命令。", s.applied, m.index)
		case len(r.starts.All) == 0:
			r.note(s, at, func() []Line { return append(top(1, r.filled(at, "Command")), r.changed(s.id, r.Named.Log, at)...) },
				"Server %d hands its service entry %d as a command, although nobody has called Start.",
				"服务器 %d 把条目 %d 当作命令交给了服务，但还没有人调用过 Start。", m.index)
		}
	},
}

// unapplied returns the first call from which a server has long known that more is committed than it has applied.
// at is the position at which it has learned that. c is nil if there is no such call.
func (r *replay) unapplied(s *server) (c *call, at int) {
	i := slices.IndexFunc(s.known, func(c *call) bool { return committedBy(c) > s.applied })
	if i < 0 || !r.SameIndexes || s.unread {
		return nil, 0
	}
	c = s.known[i]
	at = max(c.Sent, c.Answered)
	if r.age(at) < longWait {
		return nil, 0
	}
	return c, at
}

// ignoresCommit reports whether a follower's commit index is still behind a request that it has accepted.
func (r *replay) ignoresCommit(s *server, c *call) bool {
	return c.To == s.id && r.Commit != "" && s.commit < committedBy(c)
}

var commitIgnored = &rule{
	name: "commit-ignored", topics: stuck, hint: hintFollowerCommit,
	ended: func(r judge, s *server, _ struct{}) {
		if c, at := r.unapplied(s); c != nil && r.ignoresCommit(s, c) {
			r.note(s, at, func() []Line { return r.leftUncommitted(c) },
				"Server %d accepts a request which says that entry %d is committed, but its %s stays at %d.",
				"服务器 %d 接受的请求表明条目 %d 已经提交，它的 %s 却停在 %d。", committedBy(c), nameOf(r.Commit), s.commit).healed = never
		}
	},
}

var notApplied = &rule{
	name: "not-applied", topics: stuck, hint: hintApplier,
	ended: func(r judge, s *server, _ struct{}) {
		if c, at := r.unapplied(s); c != nil && !r.ignoresCommit(s, c) {
			r.note(s, at, func() []Line { return r.leftUnapplied(s, c) },
				"Server %d knows that entry %d is committed, but its service gets no further than index %d.",
				"服务器 %d 知道条目 %d 已经提交，但它的服务一直停在索引 %d。", committedBy(c), s.applied).healed = never
		}
	},
}

package diagnosis

// Rules about what a leader sends and counts, and about commits.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/protocol/observer"
)

// wrongRequest compares a request with all that its sender has had in the term, because it may have built the
// request long before.
var wrongRequest = &rule{
	name: "wrong-request", topics: logs, hint: hintRequest, vetChecks: []string{"sharedlog"},
	onCampaign: func(r ruleContext, s *server, c *call) {
		last, term, known := r.lastEntry(s.state)
		if !known || !c.namesEntry() || r.leaderships[c.term()] != nil {
			return
		}
		if said := c.request.LogTerm; term > 0 && c.logTerm() != term {
			f := r.report(s, r.now, r.blameLogTerm(c, term, !s.log.Has(last)),
				"Server %d asks for votes with %s %d, but its last entry, number %d, has term %d.",
				"服务器 %d 请求投票时 %s 为 %d，但它的最后一个条目 %d 属于任期 %d。", said.Name(), c.logTerm(), last, term)
			f.topics |= leaderless
			f.isHarmless = func() bool { // too high a term can win an election, and too low a term can prevent one
				if c.logTerm() > term {
					return r.harmlessIfUnelected(c)()
				}
				return r.endsWithLeader()
			}
		}
	},
	onLeaderRequest: func(r ruleContext, s *server, c *call) {
		o := r.leadershipOf(s, c.term())
		commit := c.request.Commit
		if o == nil {
			return
		}
		aboveOwn := r.Named.Commit != "" && c.commit() > r.Number(s.id, r.Named.Commit, r.now)
		if r.SameIndexes && aboveOwn && r.lacksMajority(s, o, c.commit()) {
			r.report(s, r.now, func() []Line { return r.showFieldAndSend(c, commit.Name()) },
				"Server %d sends %s %d, although no majority has that entry.",
				"服务器 %d 发出的 %s 为 %d，但该条目还没有复制到多数派。", commit.Name(), c.commit())
		}
		if c.namesEntry() {
			r.checkPreviousTerm(s, o, c)
			r.checkSentEntries(s, o, c)
		}
	},
}

// checkPreviousTerm notes a request that gives the entry at its index another term than the leader has there.
func (r ruleContext) checkPreviousTerm(s *server, o *leadership, c *call) {
	q := c.request
	peer := r.servers[c.To]
	i := c.index()
	want := o.log[c.index()]
	if want == 0 && i <= o.commit {
		want = r.committed[i]
	}
	if i <= 0 || want <= 0 || want == c.logTerm() {
		return
	}
	r.report(s, r.now, r.blameLogTerm(c, want, i == s.log.Base), "Server %d sends %s with %s %d, but its entry %d has term %d.",
		"服务器 %d 发出的 %s 中 %s 为 %d，但它的条目 %d 属于任期 %d。", c.Method, q.LogTerm.Name(), c.logTerm(), i, want,
	).isHarmless = func() bool {
		bareHeartbeat := c.logTerm() <= 0 && len(q.Entries) == 0
		caughtUp := o.confirmed[c.To] > i || peer.applied > i
		return c.isAppend() && (caughtUp || (bareHeartbeat && peer.applied == i))
	}
}

// checkSentEntries notes the first entry in a request that the leader has with another term.
func (r ruleContext) checkSentEntries(s *server, o *leadership, c *call) {
	for k, e := range c.request.Entries {
		i := c.index() + 1 + int64(k)
		if want := o.log[i]; e.Term > 0 && want > 0 && want != e.Term {
			r.report(s, r.now, func() []Line { return r.showFieldAndSend(c, "Entries") },
				"Server %d sends an entry of term %d for index %d. In its log as the leader of term %d, that entry has term %d.",
				"服务器 %d 为索引 %[3]d 发出了任期 %[2]d 的条目，但在它领导任期 %[4]d 时的日志里，该条目属于任期 %[5]d。", e.Term, i, c.term(), want,
			).isHarmless = r.harmlessIfRegained(r.servers[c.To], i, want)
			return
		}
	}
}

// lacksMajority reports whether it is certain that no majority has or has confirmed an entry of a leader.
func (r *replay) lacksMajority(s *server, o *leadership, i int64) bool {
	isUncommitted := o.log[i] > 0 && r.committed[i] == 0
	return isUncommitted && !r.unreadable && !r.hasMajority(s, func(peer *server) bool {
		return o.confirmed[peer.id] >= i || !peer.log.Lacks(i, o.log[i])
	})
}

// A miscount is an entry that a leader records for a follower, although that has neither confirmed nor stored it.
type miscount struct {
	peer       int
	index      int64
	confirmed  int64
	kept       bool  // the leader has had that value since before its election
	reply      *call // the last one from the peer, or nil
	stale      bool  // that reply has come after the election, to a request of an earlier term
	isHarmless func() bool
}

// findMiscounts returns those that a server has just made.
func (r *replay) findMiscounts(s *server, old state) (found []miscount) {
	o := r.leadershipOf(s, s.term)
	if o == nil || !s.leads || r.unreadable {
		return nil
	}
	now := r.Version(s.id, r.Match, s.at)
	before := r.Version(s.id, r.Match, old.at)
	for _, peer := range r.servers {
		i := now.Element(peer.id)
		c := s.links[peer.id].lastReturned
		term := r.termAt(s.log, i)
		kept := i == before.Element(peer.id)
		beyondLeaderLog := s.log.Lacks(i, 0) // not even the leader has it
		switch {
		case peer == s || i <= o.confirmed[peer.id]:
		case old.leads && kept: // it was judged when it was set
		case !old.leads && i <= s.commit: // counting a committed entry commits nothing
		case beyondLeaderLog || peer.log.Lacks(i, term):
			ofOldTerm := c != nil && !c.asksForVote() && c.term() < s.term
			found = append(found, miscount{
				peer: peer.id, index: i, confirmed: o.confirmed[peer.id], kept: kept, reply: c,
				stale: ofOldTerm && c.Returned > o.since,
				isHarmless: func() bool {
					return o.confirmed[peer.id] >= i || (!beyondLeaderLog && r.harmlessIfRegained(peer, i, term)())
				},
			})
		}
	}
	return found
}

var matchTooHigh = &rule{
	name: "match-too-high", topics: logs, hint: hintMatchIndex, vetChecks: []string{"replyreuse"}, canRecur: true,
	onChange: func(r ruleContext, s *server, old state) {
		at := s.at
		for _, m := range r.findMiscounts(s, old) {
			if m.kept {
				r.report(s, at, func() []Line { return r.showLeaderSetup(s, old.at, at) },
					"Server %d begins to lead term %d with %s still at %d for server %d, which has confirmed nothing in this term.",
					"服务器 %d 开始领导任期 %d 时，服务器 %[5]d 的 %[3]s 仍是 %[4]d，而对方在本任期还没有确认过任何条目。", s.term, nameOf(r.Match), m.index, m.peer,
				).isHarmless = func() bool { // another goroutine may reset it right away
					return m.isHarmless() || r.Version(s.id, r.Match, r.afterPause(at)).Element(m.peer) < m.index
				}
			} else if !m.stale {
				r.report(s, r.Version(s.id, r.Match, at).At, r.blameMatchIndex(s, m.peer, m.reply),
					"Server %d records that server %d has entry %d, but server %[2]d has confirmed %[4]v.",
					"服务器 %d 记下服务器 %d 已有条目 %d，但服务器 %[2]d %[4]v。", m.peer, m.index, confirmedText(m.confirmed)).isHarmless = m.isHarmless
			}
		}
	},
}

func confirmedText(index int64) i18n.Text {
	if index == 0 {
		return i18n.New("nothing in this term", "在本任期还没有确认过任何条目")
	}
	return i18n.Sprintf("only the entries up to %d", "只确认到条目 %d", index)
}

var oldReply = &rule{
	name: "old-reply", topics: logs, hint: hintOldReply, vetChecks: []string{"staleterm"}, canRecur: true,
	onChange: func(r ruleContext, s *server, old state) {
		at := r.Version(s.id, r.Match, s.at).At
		for _, m := range r.findMiscounts(s, old) {
			if m.stale && !m.kept {
				r.report(s, at, func() []Line { return r.showReplyChecks(m.reply, at) },
					"Server %d leads term %d. After a reply to a request of term %d, it records that server %d has entry %d.",
					"服务器 %d 是任期 %d 的领导者。它收到任期 %d 的请求的回复后，就记下服务器 %d 已有条目 %d。",
					s.term, m.reply.term(), m.peer, m.index).isHarmless = m.isHarmless
			}
		}
	},
}

// harmlessIfKept returns the healed of a finding about an early commit: a majority applies the entry, and nobody
// has a later one in its place.
func (r *replay) harmlessIfKept(i, term int64) func() bool {
	keeps := func(p *server) bool { return p.applied >= i && !p.log.Lacks(i, term) }
	replaces := func(p *server) bool { return p.log.Term(i) > term || (p.applied >= i && p.log.Lacks(i, term)) }
	return func() bool { return r.hasMajority(nil, keeps) && !slices.ContainsFunc(r.servers, replaces) }
}

var leaderCommit = &rule{
	name: "leader-commit", topics: logs, hint: hintCommit,
	onChange: func(r ruleContext, s *server, old state) {
		o := r.leadershipOf(s, s.term)
		i, ok := r.newCommit(s, old)
		if !ok || o == nil || !r.hasUncommitted(s, i) {
			return
		}
		term, at, wrote := s.log.Term(i), r.Version(s.id, r.Commit, s.at).At, r.blameWrite(s, r.Commit, allElements)
		// An old entry is safe if all servers have it (§5.4.2).
		atRisk := term != s.term && slices.ContainsFunc(r.servers, func(p *server) bool { return p.log.Lacks(i, term) })
		ownConfirmed := r.hasMajority(s, func(peer *server) bool { return o.log[o.confirmed[peer.id]] == s.term })
		switch {
		case r.lacksMajority(s, o, i):
			r.report(s, at, wrote, "Server %d commits entry %d, although no majority has it.",
				"服务器 %d 提交了条目 %d，但该条目还没有复制到多数派。", i).isHarmless = r.harmlessIfKept(i, term)
		case atRisk && !ownConfirmed && !r.unreadable:
			r.report(s, at, wrote, "Server %d commits entry %d of term %d before a majority has confirmed any entry of its own term %d.",
				"服务器 %d 提交了任期 %[3]d 的条目 %[2]d，但多数派还没有确认它自己任期 %[4]d 的任何条目。", i, term, s.term).isHarmless = r.harmlessIfKept(i, term)
		}
	},
}

var followerCommit = &rule{
	name: "follower-commit", topics: logs, hint: hintFollowerCommit,
	onChange: func(r ruleContext, s *server, old state) {
		i, ok := r.newCommit(s, old)
		term := s.log.Term(i)
		if !ok || !r.commitsAsFollower(s, old, i) || r.mayBeCommitted(i, term) {
			return
		}
		// Such an entry is safe, although its leader doesn't know that yet.
		if term == s.term && r.hasMajority(s, func(peer *server) bool { return peer.log.Term(i) == term }) {
			return
		}
		var request i18n.Text
		lines := r.blameWrite(s, r.Commit, allElements)
		if c := s.lastRequest; c != nil && c.request.Commit.Known() && c.namesEntry() {
			request = i18n.Sprintf(" Its last request has %s %d, and reaches up to entry %d.",
				"它最近收到的请求中 %s 为 %d，只涉及到条目 %d。", c.request.Commit.Name(), c.commit(), c.end())
			if wrote, at := lines, s.at; c.index() < i && i <= committedBy(c) { // it has brought the right entry
				lines = func() []Line {
					return append(firstLines(2, wrote()), r.show(roleCondition, r.findBlockingTest(s.id, c.Arrived, at, r.setting(r.Named.Log)))...)
				}
			}
		}
		r.report(s, s.at, lines, "Server %d, a follower, commits its entry %d of term %d, which no leader has committed.%v",
			"跟随者服务器 %d 提交了自己任期 %[3]d 的条目 %[2]d，但没有领导者提交过它。%[4]v", i, term, request).isHarmless = r.harmlessIfKept(i, term)
	},
	onRestart: func(r ruleContext, s *server, c crash) {
		if s.commit > max(c.old.commit, c.saved.commit) && r.hasUncommitted(s, s.commit) {
			r.report(s, s.at, r.blameWrite(s, r.Commit, allElements), "Server %d restarts with %s at %d, but no leader has committed that entry.",
				"服务器 %d 重启后 %s 为 %d，但没有领导者提交过该条目。", nameOf(r.Commit), s.commit)
		}
	},
}

// mayBeCommitted reports whether some leader has committed an entry, or a snapshot that may contain it.
func (r *replay) mayBeCommitted(i, term int64) bool {
	for _, o := range r.leaderships {
		inSnapshot := o.log[i] == 0 && r.committed[i] == 0
		if o.commit >= i && (o.log[i] == term || inSnapshot) {
			return true
		}
	}
	return false
}

var appliedEarly = &rule{
	name: string(observer.AppliedEarly), topics: logs, hint: hintCommit,
	onWrongStep: func(r ruleContext, s *server, w wrongStep) {
		if s.log.Known && r.Commit != "" && r.Role != "" {
			return // leaderCommit and entryLost tell a wrong count from a missing save
		}
		o := r.leadershipOf(s, s.term)
		lines := r.blameWrite(s, r.Named.Commit, allElements)
		for peer := range r.Servers {
			counted := peer != s.id && w.index <= r.Version(s.id, r.Named.Match, r.now).Element(peer)
			if o != nil && counted && o.confirmed[peer] < w.index {
				lines = r.blameWrite(s, r.Named.Match, peer)
			}
		}
		r.reportText(s, r.now, r.blameEarlyApply(s, w.index, lines), w.What)
	},
}

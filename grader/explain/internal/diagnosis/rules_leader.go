package diagnosis

// This file contains the diagnosis rules about a leader's requests, its matchIndex, and commits.
// rule.go explains how a rule works.
//
// The rules read the following data:
//
//   - leader.log[i] is the term of entry i in the leader's log, or 0 if it is unknown.
//   - leader.confirmed[p] is the highest index that follower p acknowledged to the leader.
//   - r.committed[i] is the term of the committed entry i, or 0 if none is known.
//   - r.Match and r.Commit are the student's names for matchIndex and commitIndex, or "" if they are unknown.
//   - r.Version(server, variable, at) is a variable's value at the point `at` of the recording.
//   - r.unreadable is set if some message could not be decoded, so an acknowledgment may have been missed.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/observer"
)

// wrongRequest detects a request that misstates the sender's log or commit index. A leader may build a request long
// before sending it, so the request is compared with all entries that the leader had during its term.
var wrongRequest = &rule{
	name: string(observer.WrongRequest), topics: logs, hint: hintRequest, vetChecks: []string{"sharedlog"},
	title: title{en: "A request misstates the sender's log", zh: "请求与发送者的日志不符"},
	onCampaign: func(r ruleContext, s *server, c *call) {
		last, term, known := r.lastEntry(s.state)
		if !known || !c.namesEntry() || r.leaderships[c.term()] != nil {
			return
		}

		if field := c.request.LogTerm; term > 0 && c.logTerm() != term {
			f := r.report(s, r.now, r.blameLogTerm(c, term, !s.log.Has(last)), "misstates-last-term",
				"Server %d asks for votes with %s %d, but its last entry, number %d, has term %d.",
				"服务器 %d 请求投票时 %s 为 %d，但它的最后一个条目 %d 属于任期 %d。", field.Name(), c.logTerm(), last, term)
			f.marking(r.markLogTerm(c, term, !s.log.Has(last)))
			f.topics |= leaderless
			f.isHarmless = func() bool {
				// A lastLogTerm that is too high matters only if the candidate wins the election. A lastLogTerm that
				// is too low matters only if the run ends without a leader.
				if c.logTerm() > term {
					return r.harmlessIfUnelected(c)()
				}
				return r.endsWithLeader()
			}
		}
	},
	onLeaderRequest: func(r ruleContext, s *server, c *call) {
		leader := r.leadershipOf(s, c.term())
		commit := c.request.Commit
		if leader == nil {
			return
		}

		isComparable := r.SameIndexes && r.Named.Commit != "" && !r.CommitIsAhead
		aboveOwn := c.commit() > r.Number(s.id, r.Named.Commit, r.now)
		if isComparable && aboveOwn && r.lacksMajority(s, leader, c.commit()) {
			r.report(s, r.now, func() []Line { return r.showRequestField(c, commit.Name()) }, "sends-early-commit",
				"Server %d sends %s %d, although no majority has that entry.",
				"服务器 %d 发出的 %s 为 %d，但该条目还没有复制到多数派。", commit.Name(), c.commit(),
			).marking(r.markRequestField(c, commit.Name())).upTo(c.commit())
		}

		if c.namesEntry() {
			r.checkPreviousTerm(s, leader, c)
			r.checkSentEntries(s, leader, c)
		}
	},
}

// checkPreviousTerm reports a finding if the request's prevLogTerm or lastIncludedTerm differs from the term of the
// leader's entry at that index.
func (r ruleContext) checkPreviousTerm(s *server, leader *leadership, c *call) {
	q := c.request
	peer := r.servers[c.To]
	i := c.index()
	want := leader.log[c.index()]
	if want == 0 && i <= leader.commit {
		want = r.committed[i]
	}
	if i <= 0 || want <= 0 || want == c.logTerm() {
		return
	}

	r.report(s, r.now, r.blameLogTerm(c, want, i == s.log.Base), "misstates-previous-term",
		"Server %d sends %s with %s %d, but its entry %d has term %d.",
		"服务器 %d 发出的 %s 中 %s 为 %d，但它的条目 %d 属于任期 %d。", c.Method, q.LogTerm.Name(), c.logTerm(), i, want,
	).marking(r.markLogTerm(c, want, i == s.log.Base)).isHarmless = func() bool {
		bareHeartbeat := c.logTerm() <= 0 && len(q.Entries) == 0
		caughtUp := leader.confirmed[c.To] > i || peer.applied > i
		return c.isAppend() && (caughtUp || (bareHeartbeat && peer.applied == i))
	}
}

// checkSentEntries compares the terms of the entries in an AppendEntries request with the leader's own log, and
// reports the first mismatch.
func (r ruleContext) checkSentEntries(s *server, leader *leadership, c *call) {
	for k, e := range c.request.Entries {
		i := c.index() + 1 + int64(k)
		if want := leader.log[i]; e.Term > 0 && want > 0 && want != e.Term {
			r.report(s, r.now, func() []Line { return r.showRequestField(c, "Entries") }, "sends-wrong-entry-term",
				"Server %d sends an entry of term %d for index %d. In its log as the leader of term %d, that entry has term %d.",
				"服务器 %d 为索引 %[3]d 发出了任期 %[2]d 的条目，但在它担任任期 %[4]d 的领导者时的日志里，该条目属于任期 %[5]d。", e.Term, i, c.term(), want,
			).marking(r.markRequestField(c, "Entries")).isHarmless = r.harmlessIfRegained(r.servers[c.To], i, want)
			return
		}
	}
}

// lacksMajority reports whether entry i of the leader s is certainly not on a majority of the servers. A follower
// counts as having the entry if it stores the entry now, or acknowledged it earlier.
func (r *replay) lacksMajority(s *server, leader *leadership, i int64) bool {
	isUncommitted := leader.log[i] > 0 && r.committed[i] == 0
	return isUncommitted && !r.unreadable && !r.hasMajority(s, func(peer *server) bool {
		return leader.confirmed[peer.id] >= i || !peer.log.Lacks(i, leader.log[i])
	})
}

// A miscount is a value of matchIndex that is too high: the follower neither acknowledged nor stores that entry.
type miscount struct {
	peer       int
	index      int64 // the value of matchIndex[peer]
	confirmed  int64 // the highest index that the peer really acknowledged in this term
	kept       bool  // whether the value is left over from before the election
	reply      *call // the last reply from the peer, or nil
	stale      bool  // whether that reply is for an earlier term, but arrived after the election
	isHarmless func() bool
}

// findMiscounts returns the elements of the leader's matchIndex that are too high. If s was already the leader in the
// state `old`, only the elements that changed since then are checked.
func (r *replay) findMiscounts(s *server, old state) (found []miscount) {
	leader := r.leadershipOf(s, s.term)
	if leader == nil || !s.leads || r.unreadable {
		return nil
	}

	now := r.Version(s.id, r.Match, s.at)
	before := r.Version(s.id, r.Match, old.at)
	for _, peer := range r.servers {
		i := now.Element(peer.id)
		c := s.links[peer.id].lastReturned
		term := r.termAt(s.log, i)
		kept := i == before.Element(peer.id)
		beyondLeaderLog := s.log.Lacks(i, 0) // term 0 matches any term

		switch {
		case peer == s || i <= leader.confirmed[peer.id]:
		case old.leads && kept: // the value was already checked when it was set
		case !old.leads && i <= s.commit: // harmless, because the entry is already committed
		case beyondLeaderLog || peer.log.Lacks(i, term):
			ofOldTerm := c != nil && !c.asksForVote() && c.term() < s.term
			found = append(found, miscount{
				peer: peer.id, index: i, confirmed: leader.confirmed[peer.id], kept: kept, reply: c,
				stale: ofOldTerm && c.Returned > leader.since,
				isHarmless: func() bool {
					return leader.confirmed[peer.id] >= i || (!beyondLeaderLog && r.harmlessIfRegained(peer, i, term)())
				},
			})
		}
	}
	return found
}

// matchTooHigh detects a matchIndex that exceeds what the follower acknowledged. The rule oldReply covers the case in
// which a stale reply is to blame.
var matchTooHigh = &rule{
	name: "match-too-high", topics: logs, hint: hintMatchIndex, vetChecks: []string{"replyreuse"}, canRecur: true,
	title: title{en: "matchIndex exceeds what the follower acknowledged", zh: "matchIndex 超过了跟随者确认的位置"},
	onChange: func(r ruleContext, s *server, old state) {
		at := s.at
		for _, m := range r.findMiscounts(s, old) {
			if m.kept {
				r.report(s, at, func() []Line { return r.showAction(r.findWrite(s.id, r.Role, allElements, at)) },
					"keeps-old-match",
					"Server %d begins to lead term %d with %s still at %d for server %d, which has confirmed nothing in this term.",
					"服务器 %d 成为任期 %d 的领导者时，服务器 %[5]d 的 %[3]s 仍是 %[4]d，而对方在本任期还没有确认过任何条目。",
					s.term, nameOf(r.Match), m.index, m.peer,
				).marking(r.markPromotion(s, s.term)).upTo(m.index).isHarmless = func() bool {
					// Another goroutine may reset matchIndex right after the election.
					return m.isHarmless() || r.Version(s.id, r.Match, r.afterPause(at)).Element(m.peer) < m.index
				}
			} else if !m.stale {
				r.report(s, r.Version(s.id, r.Match, at).At, r.blameMatchIndex(s, m.peer, m.reply), "overcounts",
					"Server %d records that server %d has entry %d, but server %[2]d has confirmed %[4]v.",
					"服务器 %d 记下服务器 %d 已有条目 %d，但服务器 %[2]d %[4]v。", m.peer, m.index, confirmedText(m.confirmed),
				).marking(r.markChange(s, r.Match, m.peer)).upTo(m.index).isHarmless = m.isHarmless
			}
		}
	},
}

func confirmedText(index int64) sentence.Sentence {
	if index == 0 {
		return sentence.New("nothing-confirmed", "nothing in this term", "在本任期还没有确认过任何条目")
	}
	return sentence.New("confirmed-up-to", "only the entries up to %d", "只确认到条目 %d", index)
}

// oldReply detects a leader that raises matchIndex because of a reply to a request from an earlier term.
var oldReply = &rule{
	name: "old-reply", topics: logs, hint: hintOldReply, vetChecks: []string{"staleterm"}, canRecur: true,
	title: titleOldReply,
	onChange: func(r ruleContext, s *server, old state) {
		at := r.Version(s.id, r.Match, s.at).At
		for _, m := range r.findMiscounts(s, old) {
			if m.stale && !m.kept {
				r.report(s, at, func() []Line { return r.showReplyCheck(m.reply, at) }, "counts-old-reply",
					"Server %d leads term %d. After a reply to a request of term %d, it records that server %d has entry %d.",
					"服务器 %d 是任期 %d 的领导者。它收到任期 %d 的请求的回复后，就记下服务器 %d 已有条目 %d。",
					s.term, m.reply.term(), m.peer, m.index,
				).marking(r.markChange(s, r.Match, m.peer)).upTo(m.index).isHarmless = m.isHarmless
			}
		}
	},
}

// harmlessIfKept is for a server that committed entry i too early. The returned function reports whether that did no
// damage: by the end of the run, a majority applied the entry, and no server replaced it or applied another one.
func (r *replay) harmlessIfKept(i, term int64) func() bool {
	keeps := func(p *server) bool { return p.applied >= i && !p.log.Lacks(i, term) }
	replaces := func(p *server) bool { return p.log.Term(i) > term || (p.applied >= i && p.log.Lacks(i, term)) }
	return func() bool { return r.hasMajority(nil, keeps) && !slices.ContainsFunc(r.servers, replaces) }
}

// leaderCommit detects a leader that commits an entry without a majority, or commits an entry from an earlier term by
// counting replicas (§5.4.2).
var leaderCommit = &rule{
	name: "leader-commit", topics: logs, hint: hintCommit,
	title: title{en: "A leader commits an entry too early", zh: "领导者过早提交条目"},
	onChange: func(r ruleContext, s *server, old state) {
		leader := r.leadershipOf(s, s.term)
		i, ok := r.newCommit(s, old)
		if !ok || leader == nil || !r.hasUncommitted(s, i) {
			return
		}

		term := s.log.Term(i)
		at := r.Version(s.id, r.Commit, s.at).At
		wrote, commits := r.blameWrite(s, r.Commit, allElements), r.markChange(s, r.Commit, allElements)
		// Committing an entry of an earlier term is safe if all servers have the entry (§5.4.2).
		atRisk := term != s.term && slices.ContainsFunc(r.servers, func(p *server) bool { return p.log.Lacks(i, term) })
		ownConfirmed := r.hasMajority(s, func(peer *server) bool { return leader.log[leader.confirmed[peer.id]] == s.term })

		switch {
		case r.lacksMajority(s, leader, i):
			f := r.report(s, at, wrote, "commits-without-majority",
				"Server %d commits entry %d, although no majority has it.",
				"服务器 %d 提交了条目 %d，但该条目还没有复制到多数派。", i,
			).marking(commits).upTo(i)
			f.isHarmless = r.harmlessIfKept(i, term)
			// A correct leader commits whatever its matchIndex allows.
			match := r.Version(s.id, r.Match, s.at)
			f.canFollow = r.Match == "" || r.hasMajority(s, func(peer *server) bool { return match.Element(peer.id) >= i })
			r.traceToMatchIndex(f, s, i)
		case atRisk && !ownConfirmed && !r.unreadable:
			r.report(s, at, wrote, "commits-old-term",
				"Server %d commits entry %d of term %d before a majority has confirmed any entry of its own term %d.",
				"服务器 %d 提交了任期 %[3]d 的条目 %[2]d，但多数派还没有确认它自己任期 %[4]d 的任何条目。", i, term, s.term,
			).marking(commits).upTo(i).isHarmless = r.harmlessIfKept(i, term)
		}
	},
}

// followerCommit detects a follower that commits an entry that no leader committed.
var followerCommit = &rule{
	name: "follower-commit", topics: logs, hint: hintFollowerCommit,
	title: title{en: "A follower commits an entry that no leader committed", zh: "跟随者提交了领导者没有提交的条目"},
	onChange: func(r ruleContext, s *server, old state) {
		i, ok := r.newCommit(s, old)
		term := s.log.Term(i)
		if !ok || !r.commitsAsFollower(s, old, i) || r.mayBeCommitted(i, term) {
			return
		}

		// An entry of the current term is safe once a majority stores it, even if the leader doesn't know that yet.
		if term == s.term && r.hasMajority(s, func(peer *server) bool { return peer.log.Term(i) == term }) {
			return
		}

		var request sentence.Sentence
		lines := r.blameWrite(s, r.Commit, allElements)
		if c := s.lastRequest; c != nil && c.request.Commit.Known() && c.namesEntry() {
			request = sentence.New("last-request", " Its last request has %s %d, and reaches up to entry %d.",
				"它最近收到的请求中 %s 为 %d，只涉及到条目 %d。", c.request.Commit.Name(), c.commit(), c.end())
			if c.index() < i && i <= committedBy(c) {
				// The request carried the correct entry for index i. Also show why the follower did not store it.
				wrote := lines
				at := s.at
				lines = func() []Line {
					return append(wrote(), r.showAction(r.findBlockingTest(s.id, c.Arrived, at, r.setting(r.Named.Log)))...)
				}
			}
		}
		f := r.report(s, s.at, lines, "commits-alone",
			"Server %d, a follower, commits its entry %d of term %d, which no leader has committed.%v",
			"跟随者服务器 %d 提交了自己任期 %[3]d 的条目 %[2]d，但没有领导者提交过它。%[4]v", i, term, request,
		).marking(r.markChange(s, r.Commit, allElements)).upTo(i)
		f.isHarmless = r.harmlessIfKept(i, term)
		f.canFollow = r.unreadable
		for _, c := range s.requests {
			if c.mayCommit(i) {
				f.obeys = append(f.obeys, c)
			}
		}
	},
	onRestart: func(r ruleContext, s *server, c crash) {
		if s.commit > max(c.old.commit, c.saved.commit) && r.hasUncommitted(s, s.commit) {
			r.report(s, s.at, r.blameWrite(s, r.Commit, allElements), "restarts-committed",
				"Server %d restarts with %s at %d, but no leader has committed that entry.",
				"服务器 %d 重启后 %s 为 %d，但没有领导者提交过该条目。", nameOf(r.Commit), s.commit,
			).marking(r.markAssignmentInMake(s, r.Commit))
		}
	},
}

// mayCommit reports whether request c may have told its receiver to commit the entry with index i.
func (c *call) mayCommit(i int64) bool {
	switch {
	case c.asksForVote():
		return false
	case !c.isAppend() || !c.namesEntry() || !c.request.Commit.Known():
		return true
	}
	return i <= committedBy(c)
}

// mayBeCommitted reports whether some leader may have committed the entry with index i and the given term. If that
// index is inside the leader's snapshot and its term is unknown, any term matches.
func (r *replay) mayBeCommitted(i, term int64) bool {
	for _, leader := range r.leaderships {
		inSnapshot := leader.log[i] == 0 && r.committed[i] == 0
		if leader.commit >= i && (leader.log[i] == term || inSnapshot) {
			return true
		}
	}
	return false
}

// appliedEarly detects a server that applies an entry before a majority has saved it.
var appliedEarly = &rule{
	name: string(observer.AppliedEarly), topics: logs, hint: hintCommit,
	title: titleUncommitted,
	onWrongStep: func(r ruleContext, s *server, w wrongStep) {
		if s.log.Known && r.Commit != "" && r.Role != "" {
			// We know which of the student's variables hold the log, the commit index and the role. So leave this
			// mistake to the rules leaderCommit and entryLost, which can tell miscounted replicas from a missing save.
			return
		}

		lines := r.blameEarlyApply(s, w.index, r.blameWrite(s, r.Named.Commit, allElements))
		f := r.reportSentence(s, r.now, lines, w.Sentence).marking(r.markEarlyApply(s, w.index)).upTo(w.index)
		r.traceToMatchIndex(f, s, w.index)
	},
}

// traceToMatchIndex completes a finding about a leader s that has just committed or applied entry i too early. A correct
// leader commits whatever its matchIndex allows. So if that counts a follower which has not confirmed the entry, the
// place is the statement that last assigned the follower's element.
func (r *replay) traceToMatchIndex(f *finding, s *server, i int64) {
	leader, v, at := r.leadershipOf(s, s.term), r.Named.Match, r.now
	match := r.Version(s.id, v, at)
	isCounted := func(peer *server) bool { return match.Element(peer.id) >= i }
	skipsCommit := r.Named.Commit != "" && r.Number(s.id, r.Named.Commit, at) < i
	if leader == nil || r.unreadable || skipsCommit || !r.hasMajority(s, isCounted) {
		return
	}

	peer := slices.IndexFunc(r.servers, func(p *server) bool { return p != s && isCounted(p) && leader.confirmed[p.id] < i })
	if peer < 0 {
		return
	}
	commits := f.lines
	f.lines = func() []Line { return append(r.showWrite(r.findWrite(s.id, v, peer, at)), commits()...) }
	f.hint = hintMatchIndex
	f.marking(func() *place.Place {
		return r.placeChange(s.id, v, peer, at).Noting(i18n.Sprintf(
			"it becomes %d for server %d, which has not confirmed entry %d",
			"服务器 %[2]d 的值变成 %[1]d，但对方没有确认过条目 %[3]d", match.Element(peer), peer, i))
	})
}

package diagnosis

// This file contains the diagnosis rules about a leader that makes no progress in replicating or committing entries.
// rule.go explains how a rule works.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/schema"
)

// A leader counts as stalled after this many replies that bring no progress. Lost and reordered messages can cause a
// few such replies even in a correct program.
const (
	manyRepeats    = 6  // requests for the same index
	manyHeartbeats = 12 // empty heartbeats; more than a second's worth, at the lab's limit of ten per second
	manyStepsBack  = 12 // decrements of nextIndex; more than any test requires of a leader that skips whole terms
)

// harmlessIfProgress is for a leader s that makes no progress with the follower c.To. The returned function is called
// at the end of the run, and reports whether that stall was harmless: either the follower acknowledged more entries
// later, or the stall happened long ago in a term that has ended.
func (r *replay) harmlessIfProgress(s *server, c *call) func() bool {
	leader := r.leadershipOf(s, c.term())
	confirmed := leader.confirmed[c.To]
	return func() bool {
		return leader.confirmed[c.To] > confirmed || (s.term != c.term() && r.isLongAgo(c.Returned))
	}
}

// notSent detects a leader that keeps sending empty heartbeats to a follower that lacks entries.
var notSent = &rule{
	name: "not-sent", topics: stuck, hint: hintBackUp,
	title: title{en: "A leader doesn't send the entries that a follower lacks", zh: "领导者没有发送跟随者缺少的条目"},
	onReplyReceived: func(r ruleContext, s *server, c *call) {
		// Report this only once, when the number of useless heartbeats reaches manyHeartbeats.
		if s.links[c.To].isNthSetback(sentNothing, manyHeartbeats) {
			f := r.report(s, r.now, func() []Line { return r.showRequestField(c, "Entries") }, "sends-no-entries",
				"Server %d keeps sending %s without entries to server %d, which lacks entry %d.",
				"服务器 %d 不断向服务器 %[3]d 发送不带条目的 %[2]s，而对方缺少条目 %[4]d。", c.Method, c.To, s.log.Last())
			f.marking(r.markRequestField(c, "Entries")).withLink(s.id, c.To).delaying(r.servers[c.To])
			f.isHarmless = r.harmlessIfProgress(s, c)
		}
	},
}

// slowBackUp detects a leader that lowers nextIndex by only one entry per refusal.
var slowBackUp = &rule{
	name: "slow-back-up", topics: wasteful, hint: hintSkip,
	title: title{en: "nextIndex goes back by only one entry at a time", zh: "nextIndex 每次只回退一个条目"},
	onReplyReceived: func(r ruleContext, s *server, c *call) {
		if s.links[c.To].isNthSetback(wentBackOne, manyStepsBack) {
			r.report(s, r.now, r.blameNextIndex(c), "backs-up-slowly",
				"Server %d has gone back by a single entry after each of %d refusals from server %d.",
				"服务器 %d 被服务器 %[3]d 拒绝了 %[2]d 次，每次只回退一个条目。", manyStepsBack, c.To,
			).marking(r.markNextIndex(c)).withLink(s.id, c.To).delaying(r.servers[c.To]).isHarmless = never
		}
	},
}

// sameRequest detects a leader that keeps sending a follower requests for the same index.
var sameRequest = &rule{
	name: "same-request", topics: stuck, hint: hintBackUp,
	title: title{en: "A leader repeats a request without making progress", zh: "领导者重复同一个请求，没有进展"},
	onReplyReceived: func(r ruleContext, s *server, c *call) {
		if !s.links[c.To].isNthSetback(sentSame, manyRepeats) {
			return
		}

		follower := r.servers[c.To]
		if c.Accepted() {
			f := r.report(s, r.now, r.blameNextIndex(c), "repeats-snapshot",
				"Server %d sends its snapshot up to index %d again and again, although server %d has answered it.",
				"服务器 %d 反复发送截至索引 %d 的快照，尽管服务器 %d 已经回复过。", c.index(), c.To)
			f.marking(r.markSameNextIndex(c)).withLink(s.id, c.To).delaying(follower)
			f.isHarmless = r.harmlessIfProgress(s, c)
			f.hint = hintSnapshotReply
			return
		}

		// Going further back can't help if the follower has compacted the previous entry.
		base, needsSnapshot := r.stateAt(c.To, c.Arrived).log.Base, r.beginsInOwnSnapshot(c)
		if c.isAppend() && c.namesEntry() && 0 < base && c.index() < base && !needsSnapshot {
			lines := func() []Line { return append(r.showAction(r.findAnswer(c)), r.blameNextIndex(c)()...) }
			f := r.report(follower, c.Answered, lines, "refuses-inside-snapshot",
				"Server %d keeps refusing server %d's %s with %s %d, an index that its own snapshot already covers.",
				"服务器 %d 一再拒绝服务器 %d 发来的 %[4]s 为 %[5]d 的 %[3]s，而它自己的快照已经包含了该索引。",
				s.id, c.Method, c.request.Index.Name(), c.index())
			f.marking(r.markRefusal(c)).withLink(c.To, s.id).delaying(follower)
			f.isHarmless = r.harmlessIfProgress(s, c)
			f.hint = hintInsideSnapshot
			return
		}

		f := r.report(s, r.now, r.blameNextIndex(c), "repeats-refused-request",
			"Server %d sends %s with %s %d again and again, and server %d refuses it each time.",
			"服务器 %d 反复发送 %[3]s 为 %[4]d 的 %[2]s，服务器 %[5]d 每次都拒绝。",
			c.Method, c.request.Index.Name(), c.index(), c.To)
		f.marking(r.markRefusal(c)).withLink(c.To, s.id).delaying(follower)
		f.isHarmless = r.harmlessIfProgress(s, c)
		if c.request.Kind == schema.Snapshot { // the leader has nothing earlier to send
			f.lines = func() []Line { return append(r.showAction(r.findAnswer(c)), r.blameNextIndex(c)()...) }
			f.hint = hintRefusedSnapshot
		} else if needsSnapshot { // the follower is not at fault, and the code that sends the snapshot may be missing
			f.lines = func() []Line { return r.showRequestField(c, c.request.Index.Name()) }
			f.marking(nil).withLink(s.id, c.To)
		} else if c.index() <= 0 { // the leader can't back up any further
			f.lines = func() []Line { return r.showAction(r.findAnswer(c), r.findRequest(c)) }
			f.hint = hintMatch
		} else if earlier := r.leadershipOf(s, c.term()).confirmedBy[c.To]; earlier != nil && earlier.end() >= c.index() {
			// The follower contradicts its own answer, which the exchange that repeats doesn't include.
			f.message = f.message.Add(sentence.New("already-acknowledged",
				" That follower has already acknowledged %s up to index %d.",
				"该跟随者此前已确认过截至索引 %[2]d 的 %[1]s。", earlier.Method, earlier.end()))
			f.lines = func() []Line { return r.showAction(r.findAnswer(earlier), r.findAnswer(c)) }
			f.hint = hintMatch
			if !earlier.isAppend() {
				f.hint = hintSnapshotReply
			}
		} else { // the follower may be right to refuse, and then it is the leader that must go further back
			f.marking(r.markSameNextIndex(c))
		}
	},
}

// beginsInOwnSnapshot reports whether c is an AppendEntries whose previous entry its sender has already compacted. A
// correct leader sends the snapshot instead.
func (r *replay) beginsInOwnSnapshot(c *call) bool {
	base := r.stateAt(c.From, c.Sent).log.Base
	return c.isAppend() && c.namesEntry() && 0 < base && c.index() < base
}

// sentAgain detects a leader that resends entries that the follower already acknowledged.
var sentAgain = &rule{
	name: "sent-again", topics: wasteful, hint: hintMatchIndex, minCount: 10,
	title: title{en: "A leader resends acknowledged entries", zh: "领导者重发已确认的条目"},
	onLeaderRequest: func(r ruleContext, s *server, c *call) {
		leader := r.leadershipOf(s, c.term())
		q := c.request
		if leader == nil || !q.Index.Known() || len(q.Entries) == 0 {
			return
		}

		if c.index() < leader.confirmed[c.To] && r.age(leader.confirmedAt[c.To]) > longestPause {
			r.report(s, r.now, func() []Line {
				return append(r.showRequestField(c, q.Index.Name()), r.showWrite(r.findWrite(s.id, r.Named.Next, c.To, c.Sent))...)
			}, "resends-confirmed",
				"Server %d sends server %d the entries from index %d on, although that server has confirmed them up to %d.",
				"服务器 %d 向服务器 %d 发送从索引 %d 开始的条目，但对方已经确认到了 %d。", c.To, c.index()+1, leader.confirmed[c.To],
			).marking(r.markRequestField(c, q.Index.Name()))
		}
	},
}

// notCommitted detects a leader that doesn't commit an entry of its current term, although a majority acknowledged the
// entry.
var notCommitted = &rule{
	name: "not-committed", topics: stuck, hint: hintCommit,
	title:      title{en: "A leader doesn't commit an entry that a majority has", zh: "领导者没有提交多数派已有的条目"},
	onTestCall: func(r ruleContext, s *server, _ struct{}) { r.reportUncommitted(s, longWait) },
	onEnd:      func(r ruleContext, s *server, _ struct{}) { r.reportUncommitted(s, longestPause) },
}

// reportUncommitted reports a finding if s is a leader and still hasn't committed an entry minAge milliseconds after a
// majority acknowledged it.
func (r ruleContext) reportUncommitted(s *server, minAge int) {
	leader := r.leadershipOf(s, s.term)
	commitVariable := r.Named.Commit
	if leader == nil || !s.leads || commitVariable == "" {
		return
	}
	now := r.now
	commit := r.Number(s.id, commitVariable, r.now)

	// The leader may commit later in the run. The delay then explains the failure only if that commit is close to the
	// end of the run.
	later := r.Versions(s.id, commitVariable, len(r.Marks))[len(r.Versions(s.id, commitVariable, now)):]
	advance := slices.IndexFunc(later, func(version exectrace.Version) bool { return version.Element(0) > commit })
	if advance >= 0 && r.isLongAgo(later[advance].At) {
		return
	}

	for peer, i := range leader.confirmed {
		at := leader.confirmedAt[peer]
		isCommittable := i > max(commit, s.applied) && leader.log[i] == s.term
		hadConfirmed := func(p *server) bool { return leader.confirmed[p.id] >= i && leader.confirmedAt[p.id] <= at }
		if !isCommittable || r.age(at) < minAge || !r.hasMajority(s, hadConfirmed) {
			continue
		}

		ack := leader.confirmedBy[peer]
		findCount := func() int { return r.findBlockingTest(s.id, at, now, r.setting(commitVariable)) }
		lines := func() []Line {
			return r.showAction(findCount(), r.Last(s.id, at, r.StepEnd(at), r.setting(r.Named.Match)))
		}

		var f *finding
		if advance < 0 {
			f = r.report(s, at, lines, "never-commits",
				"Server %d leads term %d, and a majority has acknowledged its entry %d, but %s stays at %d.",
				"服务器 %d 是任期 %d 的领导者，多数派也已确认它的条目 %d，%s 却停在 %d。", s.term, i, nameOf(commitVariable), commit)
		} else {
			f = r.report(s, at, lines, "commits-late",
				"Server %d leads term %d, and a majority has acknowledged its entry %d, but %s stays at %d until %.3f s.",
				"服务器 %d 是任期 %d 的领导者，多数派也已确认它的条目 %d，%s 却停在 %d，直到 %.3f s。",
				s.term, i, nameOf(commitVariable), commit, r.seconds(later[advance].At))
		}
		f.marking(func() *place.Place { return r.placeMissedCommit(ack, findCount()) })
		f.withLink(s.id, peer).isHarmless = never
	}
}

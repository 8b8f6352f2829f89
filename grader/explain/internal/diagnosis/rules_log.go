package diagnosis

// This file contains the diagnosis rules about changes to a server's log, and about a follower's replies to
// AppendEntries.
// rule.go explains how a rule works.
//
// A leadership describes the leader of one term. Its field `log`, like r.committed, maps a log index to the entry's
// term, and gives 0 for an entry that was never seen. A log's Base is the index before its first entry.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/protocol/observer"
	"github.com/raftlab/raftlab/internal/roles"
)

// entryDropped detects a server that removes an entry although the entry matches the leader's log. That is a mistake
// if the server is the leader, or has committed or acknowledged the entry.
var entryDropped = &rule{
	name: string(observer.EntryDropped), topics: logs, hint: hintKeepEntries,
	title: title{en: "Log entries are removed without a conflict", zh: "删除了没有冲突的日志条目"},
	onChange: func(r ruleContext, s *server, old state) {
		leader := r.leaderships[s.term]
		i := firstDifference(old.log, s.log)
		if !r.logsKnown(s, old) || leader == nil || !old.log.Has(i) {
			return
		}

		reliedOn := s.leads || i <= old.commit || i <= s.ackedIndex(s.term)
		if term := old.log.Term(i); leader.log[i] == term && reliedOn {
			lacksEntry := func(l roles.Log) bool { return l.Lacks(i, term) }
			f := r.report(s, r.firstLogChange(s, old.at, s.at), r.blameLogChange(s, old), "removes-entry",
				"Server %d removes entry %d from its log, although the entry doesn't conflict with the leader's log.",
				"服务器 %d 从日志中删除了条目 %d，但该条目与领导者的日志并不冲突。", i,
			).marking(r.markLogChange(s, old, lacksEntry))
			// The removal is harmless if the server has the entry again at the end of the run.
			f.isHarmless = r.harmlessIfRegained(s, i, term)
			f.canFollow = s.lastRequest.contradicts(i, term)
		}
	},
	onWrongStep: func(r ruleContext, s *server, w wrongStep) {
		// onChange reports the same mistake more precisely, unless the log variable can't be read.
		at := r.now
		switch {
		case !s.initialized: // Make saves before it has restored the log
			lines := func() []Line { return r.showAction(r.findCaller(r.findInGoroutine(at, isSave))) }
			r.reportSentence(s, at, lines, w.Sentence).isHarmless = func() bool { return !s.restartsBeforeSave(at) }
		case !s.log.Known:
			lines := func() []Line { return r.showLogWrite(s, at) }
			f := r.reportSentence(s, at, lines, w.Sentence).marking(r.markLogWrite(s))
			f.isHarmless = func() bool { return s.applied >= w.index }
		}
	},
}

// contradicts reports whether request c has another entry at index i than one of the given term. A follower that accepts
// the request must then remove its own entry. c may be nil.
func (c *call) contradicts(i, term int64) bool {
	if c == nil {
		return false
	}
	k, entries := i-c.index()-1, c.request.Entries
	return 0 <= k && k < int64(len(entries)) && entries[k].Term != term
}

// tailKept detects a follower that overwrites a conflicting entry, and keeps the entries after it.
var tailKept = &rule{
	name: string(observer.TailKept), topics: logs, hint: hintStore,
	title: titleWrongEntry,
	onWrongStep: func(r ruleContext, s *server, w wrongStep) {
		at := r.now
		r.reportSentence(s, at, func() []Line { return r.showLogWrite(s, at) }, w.Sentence).marking(r.markLogWrite(s))
	},
}

// wrongEntry detects a server that stores a wrong entry in its log, or acknowledges an entry without storing it.
var wrongEntry = &rule{
	name: string(observer.WrongEntry), topics: logs, hint: hintStore,
	title: titleWrongEntry,
	onChange: func(r ruleContext, s *server, old state) {
		if !r.logsKnown(s, old) {
			return
		}

		// If a snapshot conflicts with the server's entry at the snapshot's last index, the server must also discard
		// the entries after that index.
		from := firstDifference(old.log, s.log)
		base := s.log.Base
		want := r.committed[base]
		conflicts := old.log.Has(base) && want > 0 && old.log.Term(base) != want
		keptNext := from > base+1
		if conflicts && keptNext {
			r.report(s, s.at, r.blameLogChange(s, old), "keeps-entries-after-snapshot",
				"Server %d keeps the entries after index %d, although its entry there conflicts with the snapshot.",
				"服务器 %d 保留了索引 %d 之后的条目，但它在该处的条目与快照冲突。", base,
			).marking(r.markLogChange(s, old, func(roles.Log) bool { return true }))
		}

		for i := from; i <= s.log.Last(); i++ {
			if r.checkNewEntry(s, old, i) {
				break
			}
		}
	},
	onReplySent: func(r ruleContext, s *server, c *call) {
		if !r.confirmsAll(c) || r.acceptsMismatch(c) {
			return
		}

		after := r.stateAt(s.id, c.Answered).log
		for k, e := range c.request.Entries {
			i := c.index() + 1 + int64(k)
			lacks := func(l roles.Log) bool { return l.Lacks(i, e.Term) }
			if lacks(after) && r.holdsDuringCall(c, lacks) {
				lines := func() []Line {
					test := r.findBlockingTestIn(c, r.setting(r.Named.Log))
					return r.showAction(firstFound(test, r.findAnswer(c)))
				}
				stores := func() *place.Place {
					return cmp.Or(r.placeUpdate(r.inHandler(c), r.Named.Log), r.placeAcceptance(c))
				}
				r.report(s, r.now, lines, "confirms-missing-entry",
					"Server %d confirms server %d's entry %d, but it has not put that entry into its log.",
					"服务器 %d 确认了服务器 %d 的条目 %d，却没有把它放进日志。", c.From, i,
				).marking(stores).isHarmless = r.harmlessIfRegained(s, i, e.Term)
				return
			}
		}
	},
}

// checkNewEntry examines the new entry at index i in the log of s. It adds a finding and returns true in two cases: s
// is the leader and gave the entry a wrong term, or the leader of the entry's term had no such entry at that index.
func (r ruleContext) checkNewEntry(s *server, old state, i int64) bool {
	term := s.log.Term(i)
	leader := r.leaderships[term]
	keepsLeading := s.leads && old.leads && old.term == s.term

	var f *finding
	switch {
	case keepsLeading && term != s.term:
		f = r.report(s, s.at, r.blameLogChange(s, old), "gives-wrong-term",
			"Server %d leads term %d, but it gives its new entry %d term %d.",
			"服务器 %d 是任期 %d 的领导者，却把新条目 %d 的任期设为 %d。", s.term, i, term)
	case leader != nil && r.neverHad(leader, i, term):
		lines := r.blameLogChange(s, old)
		if r.Version(s.id, r.Named.Log, s.at).At <= old.at { // the entry stayed, and the log's first index moved
			lines = r.blameWrite(s, r.Named.Base, allElements)
		}
		f = r.report(s, s.at, lines, "has-foreign-entry",
			"Server %d now has an entry of term %d at index %d, where the leader of that term has no such entry.",
			"服务器 %d 现在在索引 %[3]d 有一个任期 %[2]d 的条目，但该任期的领导者在那里没有这样的条目。", term, i)
	default:
		return false
	}

	f.marking(r.markLogChange(s, old, func(l roles.Log) bool { return l.Has(i) && l.Term(i) == term }))

	// The mistake is harmless if the entry is gone at the end of the run. It is also harmless if the leader turns out
	// to have the same entry, and s is a follower that applied entries beyond it.
	f.isHarmless = func() bool {
		leaderHasIt := leader != nil && leader.log[i] == term
		accepted := !s.leads && leaderHasIt && s.applied > i
		return s.log.Lacks(i, term) || accepted
	}
	return true
}

// neverHad reports whether the given leader certainly never had an entry with index i and this term, in its log or its
// snapshot.
func (r *replay) neverHad(leader *leadership, i, term int64) bool {
	known := len(leader.log) > 0 && r.servers[leader.leader].log.Known
	// A committed entry that was never seen in the leader's log may be in the leader's snapshot.
	inSnapshot := leader.log[i] <= 0 && r.committed[i] == term
	return known && leader.log[i] != term && !inSnapshot
}

// appendsFromLeader reports whether c is an AppendEntries from the current leader, with known prevLogIndex and
// prevLogTerm.
func (r *replay) appendsFromLeader(c *call) bool {
	return r.isFromLeader(c) && c.isAppend() && c.namesEntry()
}

// confirmsAll reports whether a follower acknowledged all entries in request c from its leader. A reply marked
// Qualified doesn't count, because its "yes" may cover only some of the entries.
func (r *replay) confirmsAll(c *call) bool {
	return r.appendsFromLeader(c) && c.Accepted() && !c.Reply().Qualified
}

// acceptsMismatch reports whether the accepted request c should have failed the consistency check. That is certain
// only if the follower lacked the previous entry at every point at which the handler could have checked it.
func (r *replay) acceptsMismatch(c *call) bool {
	index := c.index()
	term := c.logTerm()
	lacks := func(l roles.Log) bool { return term > 0 && index > 0 && l.Lacks(index, term) }
	return lacks(r.stateAt(c.To, c.Arrived).log) && (r.isOnlyWriter(c) || r.holdsDuringCall(c, lacks))
}

// isOnlyWriter reports whether the handler of c was the only goroutine on its server that changed variables between
// the request and the reply.
func (r *replay) isOnlyWriter(c *call) bool {
	handler := r.Marks[c.Answered].Goroutine
	return !slices.ContainsFunc(r.Marks[c.Arrived:c.Answered], func(m exectrace.Mark) bool {
		return m.Kind == exectrace.Wrote && int(m.Server) == c.To && m.Goroutine != handler
	})
}

// noMatch detects a follower that accepts AppendEntries although its log doesn't match at prevLogIndex.
var noMatch = &rule{
	name: string(observer.NoMatch), topics: logs, hint: hintMatch,
	title: title{en: "AppendEntries is accepted although the logs don't match", zh: "日志不匹配却接受了 AppendEntries"},
	onReplySent: func(r ruleContext, s *server, c *call) {
		if !r.confirmsAll(c) || !r.acceptsMismatch(c) {
			return
		}

		q := c.request
		regains := r.harmlessIfRegained(s, c.index(), c.logTerm())
		r.report(s, r.now, func() []Line { return r.showConsistencyCheck(c) }, "accepts-without-previous",
			"Server %d accepts server %d's %s, although it lacks the previous entry, number %d of term %d.",
			"服务器 %d 接受了服务器 %d 的 %s，但它没有前一个条目，即任期 %[5]d 的条目 %[4]d。", c.From, c.Method, c.index(), c.logTerm(),
		).marking(r.markAcceptance(c)).beginningAt(c.Arrived).isHarmless = func() bool {
			return len(q.Entries) == 0 && (regains() || !r.wasReliedOn(c))
		}
	},
	onFailedApply: func(r ruleContext, s *server, m applyMsg) {
		mismatches := func(c *call) bool {
			lacksAt := func(at int) bool { return r.stateAt(s.id, at).log.Lacks(c.index(), c.logTerm()) }
			return c.namesEntry() && c.index() > 0 && c.logTerm() > 0 && lacksAt(c.Arrived) && lacksAt(r.now)
		}
		if c := r.findUnansweredCommit(s, m.index, mismatches); c != nil {
			r.report(s, r.lastCommit(s), func() []Line { return append(r.showConsistencyCheck(c), r.showMissedCommit(c)...) },
				"commits-without-previous",
				"Server %d commits while it handles server %d's %s, although it lacks the previous entry, number %d of term %d.",
				"服务器 %d 在处理服务器 %d 的 %s 时提交了条目，但它没有前一个条目，即任期 %[5]d 的条目 %[4]d。", c.From, c.Method, c.index(), c.logTerm(),
			).marking(r.markEarlyApply(s, m.index)).beginningAt(c.Arrived)
		}
	},
}

// findUnansweredCommit is for a run that ends because follower s applies the entry at an index. The applier can overtake
// the reply to the request that committed the entry, and then no rule has seen that request. findUnansweredCommit
// returns the request, if all requests that s was handling at the commit are invalid. Otherwise it returns nil.
func (r *replay) findUnansweredCommit(s *server, index int64, invalid func(*call) bool) (unanswered *call) {
	commit := r.Version(s.id, r.Commit, r.now)
	if commit.Element(0) < index || r.Number(s.id, r.Commit, commit.At-1) >= index || r.stateAt(s.id, commit.At).leads {
		return nil
	}

	for _, c := range s.requests {
		switch {
		case c.asksForVote() || c.Arrived > commit.At || (c.Answered > 0 && c.Answered < commit.At):
		case !c.isAppend() || !invalid(c):
			return nil
		case c.Answered == 0:
			unanswered = c
		}
	}
	return unanswered
}

// lastCommit returns the position at which the commit index of s last changed.
func (r *replay) lastCommit(s *server) int { return r.Version(s.id, r.Commit, r.now).At }

// wasReliedOn reports whether the wrongly accepted heartbeat c had consequences: the follower committed a wrong entry,
// or the leader raised matchIndex to an entry that the follower lacks.
func (r *replay) wasReliedOn(c *call) bool {
	end := c.end()
	counted := func(v version) bool {
		laterInTerm := v.At > c.Answered && r.Number(c.From, r.Term, v.At) == c.term()
		return laterInTerm && v.Element(c.To) >= end && r.stateAt(c.To, v.At).log.Lacks(end, c.logTerm())
	}

	after := r.stateAt(c.To, c.Answered)
	committedWrongEntry := after.commit > r.Number(c.To, r.Commit, c.Arrived) &&
		after.log.Lacks(after.commit, r.committed[after.commit])
	return committedWrongEntry || slices.ContainsFunc(r.Versions(c.From, r.Match, r.now), counted)
}

// leaderRefused detects a follower that refuses AppendEntries although its log matches at prevLogIndex.
var leaderRefused = &rule{
	name: string(observer.LeaderRefused), topics: stuck | unstable, hint: hintMatch, minCount: 3,
	title: title{en: "AppendEntries is refused although the logs match", zh: "日志匹配却拒绝了 AppendEntries"},
	onReplySent: func(r ruleContext, s *server, c *call) {
		if !r.appendsFromLeader(c) || !c.Refused() {
			return
		}

		index := c.index()
		term := c.logTerm()
		bothEmpty := !r.starts.AnyAccepted() && index <= 0
		matches := func(l roles.Log) bool {
			reaches := l.Known && index >= l.Base
			return reaches && term > 0 && r.termAt(l, index) == term
		}
		if !bothEmpty && !r.holdsDuringCall(c, matches) {
			return
		}

		atSnapshot := s.log.Base > 0 && s.log.Base == index
		f := r.report(s, r.now, func() []Line {
			// If the previous entry is the snapshot's last one, begin with the line that stored the snapshot's term.
			if atSnapshot {
				return append(r.showSnapshotTerm(s.id, c.Arrived, term), r.showAction(r.findAnswer(c))...)
			}
			return r.showAction(r.findAnswer(c))
		}, "refuses-matching-request",
			"Server %d refuses the %s of its leader, server %d, although their logs agree up to index %d, where the request begins.",
			"服务器 %d 拒绝了领导者（服务器 %[3]d）的 %[2]s，但直到请求开始处的索引 %[4]d，两者的日志都一致。", c.Method, c.From, index)
		f.withLink(s.id, c.From).delaying(s).marking(func() *place.Place {
			if v, _ := r.findWrongSnapshotTerm(s.id, c.Arrived, term); atSnapshot && v != "" {
				return r.placeSnapshotTerm(s.id, v, c.Arrived)
			}
			return r.placeRefusal(c)
		})
	},
}

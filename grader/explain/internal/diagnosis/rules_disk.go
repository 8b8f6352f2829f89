package diagnosis

// This file contains the diagnosis rules about persistence, restarts and snapshots.
// rule.go explains how a rule works.
//
// For a crash c, c.old is the server's state when it crashed, and c.saved is its state at its last save. Fields such
// as r.Term and r.Vote name the student's variable with that role. Variables named `at` are indexes into the execution
// trace.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/observer"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// reportLoss reports that s lost the value of variable v in a crash. The parameter `what` describes the value, such as
// "term 3".
//
// wasSaved is true if the server already had the value at its last save, so the mistake is in encoding or decoding.
// Otherwise a save is missing. In that case, `confirmed` is the RPC in which the server acknowledged the value, or
// nil.
func (r ruleContext) reportLoss(
	s *server, c crash, v variable, what sentence.Sentence, wasSaved bool, confirmed *call,
) *finding {
	if wasSaved {
		return r.reportNotRestored(s, v, what)
	}

	lines := func() []Line {
		if confirmed != nil {
			return append(r.showUnsaved(s, v, c.old.at), r.showAction(r.findAnswer(confirmed))...)
		}
		return r.showUnsaved(s, v, c.old.at)
	}
	f := r.report(s, max(0, r.Version(s.id, v, c.old.at).At), lines, "loses-unsaved",
		"Server %d doesn't save %v, and loses it in a crash at %.3f s.",
		"服务器 %d 没有保存%v，在 %.3f s 崩溃时把它丢失了。", what, r.seconds(r.bootOf(s.at)))
	f.lost = v
	return f.marking(func() *place.Place { return r.placeLastChange(s, v, c.old.at) })
}

// reportNotRestored reports that s restarts without a value that its variable v had at the last save.
func (r ruleContext) reportNotRestored(s *server, v variable, what sentence.Sentence) *finding {
	at := s.at
	lastSave := slices.Max(append(slices.Clip(s.saves), -1))
	lines := func() []Line { return r.showAction(r.findRestore(s, v, at), r.findEncode(v, lastSave)) }

	var f *finding
	if s.savedInMake {
		// The trace has no values until Make returns, so the server may have saved before it restored v.
		f = r.report(s, at, lines, "restarts-without", "Server %d restarts without %v, which it had before a crash.",
			"服务器 %d 重启后丢失了%v，而它崩溃前还有。", what)
	} else {
		f = r.report(s, at, lines, "restarts-without-saved",
			"Server %d restarts without %v, which it had when it last saved its state.",
			"服务器 %d 重启后丢失了%v，而它最后一次保存状态时还有。", what)
	}
	f.lost = v
	f.omission = func() *grader.Omission { return r.findOmission(s, v, at) }
	return f.marking(func() *place.Place { return r.placeRestore(s, v, at) })
}

// diskAt decodes the save at index `at` of the trace. It can be ahead of the server's variables, because a server may
// save a new value first, and assign it afterwards.
func (r *replay) diskAt(at int) schema.State { return r.schema.State(r.Record(at).Data) }

// savedTerm reports whether the last save before the crash had the term. The disk's numbers have no names, so one may
// equal the term by chance. They overrule the variable only if its value is not among them.
func (c crash) savedTerm(term int64) bool {
	return c.saved.term >= term || (c.disk.MayHaveTerm(term) && !c.disk.MayHaveTerm(c.saved.term))
}

// savedVote is like savedTerm, for a vote.
func (c crash) savedVote(term, vote int64) bool {
	if c.saved.term == term && c.saved.vote == vote {
		return true
	}
	return c.disk.MayHaveVote(term, int(vote)) && !c.disk.MayHaveVote(c.saved.term, int(c.saved.vote))
}

// termLost detects a server that restarts with a lower term than it used in a message before the crash.
var termLost = &rule{
	name: "term-lost", topics: terms, hint: hintSave,
	title: titleTermLost,
	onRestart: func(r ruleContext, s *server, c crash) {
		if s.term < s.sentTerm {
			wasSaved := c.savedTerm(s.sentTerm)
			f := r.reportLoss(s, c, r.Term, sentence.New("term", "term %d", "任期 %d", s.sentTerm), wasSaved, nil)
			f.term, f.lostTerm = s.term, s.sentTerm
			if !wasSaved {
				f.latentRule = termUnsaved
			}
		}
	},
}

// termUnsaved detects a server that sends a message before saving its term. That matters only if a crash follows, so
// this rule alone never explains a failure. But once termLost has explained one, this rule finds the other places that
// forget to save the term.
var termUnsaved = &rule{
	name: string(observer.TermUnsaved), hint: hintSave,
	title: titleTermLost,
	onTermSent: func(r ruleContext, s *server, term int64) {
		at := r.now
		if !r.mayHaveSavedTerm(s, term) {
			r.report(s, at, func() []Line { return r.showUnsaved(s, r.Term, at) }, "sends-unsaved-term",
				"Server %d sends a message in term %d, but it has not saved that term.",
				"服务器 %d 在任期 %d 发出了消息，却还没有保存该任期。", term,
			).marking(func() *place.Place { return r.placeLastChange(s, r.Term, at) })
		}
	},
}

// mayHaveSavedTerm reports whether the latest save of s has the term, according to its variable or to its disk.
func (r *replay) mayHaveSavedTerm(s *server, term int64) bool {
	if len(s.saves) == 0 {
		return term <= 0
	}
	latest := s.saves[len(s.saves)-1]
	if r.Number(s.id, r.Term, latest) >= term {
		return true
	}
	disk := r.diskAt(latest)
	return disk.MayHaveTerm(term)
}

// voteLost detects a server that restarts in the same term, but without the vote that it granted.
var voteLost = &rule{
	name: "vote-lost", topics: votes, hint: hintSave, needsSecondLeader: true,
	title: titleVoteLost,
	onRestart: func(r ruleContext, s *server, c crash) {
		term := s.term
		vote := c.old.vote
		if r.Vote == "" || term < s.sentTerm || term != c.old.term {
			return
		}

		if given := s.votes[term]; len(given) > 0 && vote == int64(given[0].From) && s.vote != vote {
			what := sentence.New("vote",
				"its vote for server %d in term %d", "任期 %[2]d 投给服务器 %[1]d 的一票", vote, term)
			wasSaved := c.savedVote(term, vote)
			r.reportLoss(s, c, r.Vote, what, wasSaved, nil).inTerm(term).isHarmless = func() bool { return !s.votedTwice(term) }
		}
	},
}

// A loss is a log entry that a server lacks after a restart. It is the last entry that the server had committed or
// acknowledged.
type loss struct {
	index, term int64
	snapshot    bool // whether the server also lost the index of its snapshot
}

// findLoss returns an entry that s lost in crash c although the cluster relies on it, or nil.
func (r *replay) findLoss(s *server, c crash) *loss {
	old := c.old
	saved := c.saved
	ack := s.highestAck
	savedKnown := saved.at < 0 || saved.log.Known // saved.at is -1 if the server never saved
	if !old.log.Known || !savedKnown {
		return nil
	}

	i := old.commit
	// Acknowledged entries must survive too, with two exceptions. If the server saved a later term, that term's leader
	// may have replaced the entries. And a Qualified reply may have acknowledged only some of the entries.
	if ack != nil && saved.term <= old.term && !ack.Reply().Qualified {
		i = max(i, s.ackedIndex(old.term))
	}
	i = min(i, old.log.Last())
	term := r.termAt(old.log, i)

	// A follower may lose a committed entry that it never acknowledged, as long as a majority still has the entry.
	confirmed := i > old.commit || (ack != nil && ack.end() >= i)
	keptElsewhere := r.hasMajority(nil, func(peer *server) bool { return !peer.log.Lacks(i, term) })
	if !s.log.Lacks(i, term) || (keptElsewhere && !confirmed) {
		return nil
	}

	movedBack := s.log.Base < old.log.Base
	return &loss{index: i, term: term, snapshot: movedBack && (saved.log.Base > s.log.Base || i == old.log.Base)}
}

// entryLost detects a server that restarts without an entry that it committed or acknowledged.
var entryLost = &rule{
	name: "entry-lost", topics: logs, hint: hintSave,
	title: titleEntryLost,
	onRestart: func(r ruleContext, s *server, c crash) {
		l := r.findLoss(s, c)
		if l == nil || l.snapshot {
			return
		}

		var confirmed *call
		if p := s.highestAck; p != nil && p.term() == c.old.term {
			confirmed = p
		}
		inMemory := c.saved.log.Known && !c.saved.log.Lacks(l.index, l.term)
		onDisk := r.observer.HasEntry(&c.disk, l.index, l.term)
		wasSaved := inMemory || onDisk
		f := r.reportLoss(s, c, r.Named.Log, sentence.New("entry", "entry %d", "条目 %d", l.index), wasSaved, confirmed)
		f.term, f.lastIndex = c.old.term, l.index
		f.isHarmless = r.harmlessIfRegained(s, l.index, l.term)
		if !wasSaved {
			f.latentRule = entryUnsaved
		} else if !onDisk && !c.disk.Opaque {
			blameSave(f)
		}
	},
}

// blameSave changes a result of reportNotRestored if the saved bytes seem to lack the value, for example because the log
// was encoded too early. The restart is then not at fault: it gets no mark, and the save is quoted first.
func blameSave(f *finding) {
	restoreThenSave := f.lines
	f.place = nil
	f.lines = func() []Line {
		lines := restoreThenSave()
		slices.Reverse(lines)
		return lines
	}
}

// entryUnsaved detects a follower that acknowledges an entry before saving it.
var entryUnsaved = &rule{
	name: string(observer.EntryUnsaved), topics: logs, hint: hintSave, needsRestart: true,
	title: titleEntryLost,
	onWrongStep: func(r ruleContext, s *server, w wrongStep) {
		at := r.now
		lines := func() []Line { return append(r.showUnsaved(s, r.Named.Log, at), r.showAction(r.findAnswer(w.call))...) }
		f := r.reportSentence(s, at, lines, w.Sentence)
		f.marking(func() *place.Place { return r.placeLastChange(s, r.Named.Log, at) })
		f.isHarmless = func() bool { return !s.restartsBeforeSave(at) }
	},
}

// logGap detects a save in which entries are missing between the snapshot and the start of the log. It has no place,
// because the trace can't tell whether the log or the snapshot is the wrong one.
var logGap = &rule{
	name: string(observer.LogGap), topics: snapshots, hint: hintSaveSnapshot, needsRestart: true,
	title: title{en: "Entries are missing between the snapshot and the log", zh: "快照与日志之间缺少条目"},
	onSave: func(r ruleContext, s *server, now save) {
		_, err := wire.ParseDigest(now.snapshot)
		readable := err == nil || len(now.snapshot) == 0
		// If there is a snapshot, allow a difference of one: the log's first element may be a placeholder for the
		// snapshot.
		gap := now.log.Base > s.snapshotIndex+min(1, s.snapshotIndex)
		if r.SameIndexes && readable && gap {
			at := r.now
			f := r.report(s, at, func() []Line { return r.showSnapshotSave(s, at) }, "saves-wrong-snapshot",
				"Server %d saves a log that begins after index %d, with %v as its snapshot.",
				"服务器 %d 保存的日志从索引 %d 之后开始，一起保存的快照却是%v。", now.log.Base, snapshotText(now.snapshot))
			r.aboutSnapshotData(f).isHarmless = func() bool { return !s.restartsBeforeSave(at) }
		}
	},
	onWrongStep: func(r ruleContext, s *server, w wrongStep) {
		at := r.now
		lines := func() []Line { return r.showSnapshotSave(s, at) }
		f := r.reportSentence(s, at, lines, w.Sentence)
		r.aboutSnapshotData(f).isHarmless = func() bool { return !s.restartsBeforeSave(at) }
	},
}

// oldSnapshot detects a server that replaces its snapshot with an older one.
var oldSnapshot = &rule{
	name: "old-snapshot", topics: snapshots, hint: hintOldSnapshot,
	title: title{en: "An older snapshot replaces a newer one", zh: "旧快照覆盖了新快照"},
	onChange: func(r ruleContext, s *server, old state) {
		if was := old.log.Base; r.logsKnown(s, old) && s.log.Base < was && was > 0 {
			at := s.at
			f := r.report(s, at, r.blameWrite(s, r.Layout.Base, allElements), "moves-log-start-back",
				"Server %d moves the start of its log back from index %d to %d.",
				"服务器 %d 把日志的起点从索引 %d 退回到了 %d。", was+1, s.log.Base+1)
			f.marking(func() *place.Place { return r.placeLastChange(s, r.Layout.Base, at) })
			f.isHarmless = func() bool { return s.log.Base > was }
		}
	},
}

// wrongSnapshot detects a snapshot whose index is lost in a restart, or whose data doesn't belong to its index. Wrong
// data has no place: it is usually stale because an assignment is missing, and the code that sends it is correct.
var wrongSnapshot = &rule{
	name: string(observer.WrongSnapshot), topics: snapshots, hint: hintSaveSnapshot,
	title: titleWrongSnapshot,
	onRestart: func(r ruleContext, s *server, c crash) {
		if l := r.findLoss(s, c); l != nil && l.snapshot {
			what := sentence.New("snapshot-index", "its snapshot's index %d", "快照的索引 %d", c.old.log.Base)
			f := r.reportLoss(s, c, r.Layout.Base, what, c.saved.log.Base > s.log.Base, nil)
			f.isHarmless = r.harmlessIfRegained(s, l.index, l.term)
		}
	},
	onLeaderRequest: func(r ruleContext, s *server, c *call) {
		q := c.request
		// A bool field, such as Done, suggests that the snapshot is sent in chunks, which can't be checked.
		chunked := slices.ContainsFunc(q.Others, func(f schema.Field) bool { return f.Bool })
		complete := q.Kind == schema.Snapshot && !chunked && c.index() > 0
		if !complete || !r.SameIndexes || r.leadershipOf(s, c.term()) == nil {
			return
		}

		data := slices.Concat(q.Blobs...)
		digest, err := wire.ParseDigest(data)
		// Don't report data that cannot be parsed, because the program may have compressed it.
		if len(data) > 0 && (err != nil || int64(digest.Index) == c.index()) {
			return
		}

		var restarted sentence.Sentence
		if len(s.crashes) > 0 {
			restarted = sentence.New("restarted-at",
				" It restarted at %.3f s.", "它在 %.3f s 重启过。", r.seconds(s.boot))
		}
		f := r.report(s, r.now,
			func() []Line { return append(r.showSnapshotUpdate(s, c.Sent), r.showRequestField(c, "Data")...) },
			"sends-wrong-snapshot",
			"Server %d sends %v as the snapshot up to index %d.%v",
			"服务器 %d 把%v当作截至索引 %d 的快照发了出去。%v", snapshotText(data), c.index(), restarted)
		r.aboutSnapshotData(f)
	},
	onFailedApply: func(r ruleContext, s *server, m applyMsg) {
		if m.isWrongSnapshot() {
			at := r.now
			lines := func() []Line { return append(r.showWrongSnapshotField(s, m, at), r.showSnapshotUpdate(s, at)...) }
			f := r.report(s, at, lines, "applies-wrong-snapshot",
				"Server %d hands its service %v as the snapshot up to index %d.",
				"服务器 %d 把%v当作截至索引 %d 的快照交给了服务。", snapshotText(m.Data), m.index)
			r.aboutSnapshotData(f)
		}
	},
}

// unreadableSnapshot detects a saved snapshot from which the test's service can't restart. The service then begins at
// index 0, so Raft's next entry only seems to be out of order.
var unreadableSnapshot = &rule{
	name: "unreadable-snapshot", topics: snapshots, hint: hintSnapshotBytes,
	title: title{en: "The service can't read the saved snapshot", zh: "服务无法读取已保存的快照"},
	onFailedApply: func(r ruleContext, s *server, m applyMsg) {
		if saved := r.findUnreadableSnapshot(s); saved >= 0 && r.isOutOfOrder(s, m) {
			// The place of the mistake is wherever the bytes came from, which the trace doesn't record.
			r.report(s, r.now, func() []Line { return r.showAction(r.findInGoroutine(saved, isSave)) },
				"restarts-with-unreadable-snapshot",
				"Server %d restarts with a saved snapshot that its service never passed to Snapshot, and can't read.",
				"服务器 %d 重启时，已保存的快照不是服务传给 Snapshot 的数据，服务无法读取。")
		}
	},
}

// findUnreadableSnapshot returns the save from which s has restarted, if its snapshot is unreadable and the service has
// received nothing since. Otherwise it returns -1.
func (r *replay) findUnreadableSnapshot(s *server) int {
	n, _ := slices.BinarySearch(s.saves, s.boot)
	if n == 0 || s.appliedAt >= 0 {
		return -1
	}
	snapshot := r.Record(s.saves[n-1]).More
	if _, err := wire.ParseDigest(snapshot); err == nil || len(snapshot) == 0 {
		return -1
	}
	return s.saves[n-1]
}

// isWrongSnapshot reports whether m carries a snapshot whose data is invalid or belongs to a different index.
func (m applyMsg) isWrongSnapshot() bool {
	digest, err := wire.ParseDigest(m.Data)
	return m.Kind == sim.RecApplySnapshot && (err != nil || int64(digest.Index) != m.index)
}

// snapshotText describes the bytes of a snapshot.
func snapshotText(data []byte) sentence.Sentence {
	if len(data) == 0 {
		return sentence.New("empty-data", "empty data", "空数据")
	}
	if d, err := wire.ParseDigest(data); err == nil {
		return sentence.New("data-for-index", "the data for index %d", "索引 %d 的数据", d.Index)
	}
	return sentence.New("foreign-data", "data that no service produced", "并非由服务生成的数据")
}

// savingRules are the rules about a missing or incomplete save. Their paths show the saves that did happen.
var savingRules = []*rule{termLost, termUnsaved, voteLost, entryLost, entryUnsaved, logGap, oldSnapshot}

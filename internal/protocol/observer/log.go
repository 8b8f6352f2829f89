package observer

import (
	"slices"

	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
)

// This file numbers the entries of a saved log, and checks the invariants of a log (§5.3). A saved state doesn't say at
// which index its log begins, so the indexes come from the results of Start.

// longestSaveDelay is how long a server may put off saving a term in which it has promised nothing.
const longestSaveDelay = 250 * sim.Millisecond

// A position identifies a log entry.
type position struct{ index, term int64 }

// A savedLog is a log whose indexes are known. The zero value is an unknown log.
type savedLog struct {
	known   bool
	base    int64          // the last index that the snapshot covers
	entries []schema.Entry // the entries after base
}

func (l savedLog) last() int64                 { return l.base + int64(len(l.entries)) }
func (l savedLog) has(index int64) bool        { return l.base < index && index <= l.last() }
func (l savedLog) at(index int64) schema.Entry { return l.entries[index-l.base-1] }

// lacks reports whether the log certainly ends before p, or has another term there.
func (l savedLog) lacks(p position) bool {
	return l.known && (p.index > l.last() || (l.has(p.index) && l.at(p.index).Term != p.term))
}

// covers reports whether p is certainly in the log or in its snapshot.
func (l savedLog) covers(p position) bool { return l.known && !l.lacks(p) }

// termAt returns the term of an entry in the log or its snapshot, or 0 if it is unknown.
func (o *Observer) termAt(l savedLog, index int64) int64 {
	if l.has(index) {
		return l.at(index).Term
	}
	if e := o.applied[index]; index <= l.base && e.isPlaced() {
		return e.term
	}
	return 0
}

// isPlaced reports whether e.index and e.term are certain. e may be nil.
func (e *entry) isPlaced() bool { return e.hasUniqueIndex() && e.placed }

// settledLog returns the saved log, or an unknown log if the server may have other entries in memory.
func (s *server) settledLog() savedLog {
	if len(s.handling) > 0 || s.pendingStarts > 0 || s.unsaved.index > 0 {
		return savedLog{}
	}
	return s.disk.log
}

// reportLog reports a wrong step that was found by comparing logs, unless it may be the consequence of another one.
func (o *Observer) reportLog(rule Rule, n int, evidence Evidence, what sentence.Sentence) {
	first := slices.IndexFunc(o.steps, func(s WrongStep) bool { return s.Rule.Row().DamagesLog })
	if o.hiddenEntries || (first >= 0 && o.steps[first].Rule != rule) {
		return
	}

	var atRisk *entry
	if c := evidence.Call; c != nil && o.servers[c.From].ledLog.has(evidence.Index) {
		atRisk = o.entries[o.servers[c.From].ledLog.at(evidence.Index).Command]
	}
	o.report(rule, n, atRisk, evidence, what)
}

// commands returns the saved entries without a leading placeholder, and the result of Start for each. ok is false if
// they can't be told apart.
func (o *Observer) commands(d *disk) (saved []schema.Entry, started []*entry, ok bool) {
	if !d.IsLog || d.Opaque {
		return nil, nil, false
	}
	if len(d.Entries) == 0 {
		return nil, nil, true
	}

	saved, started = d.Entries, d.entries
	switch first := o.entries[saved[0].Command]; {
	case first == nil:
		saved = saved[1:]
	case !first.hasUniqueIndex():
		return nil, nil, false
	case first.index <= d.snapshot: // a placeholder may keep the command of any compacted entry
		saved, started = saved[1:], started[min(1, len(started)):]
	case first.index > d.snapshot+1 || first.term != saved[0].Term:
		return nil, nil, false
	}

	if len(saved) != len(started) {
		o.hiddenEntries = true
		return nil, nil, false
	}
	return saved, started, true
}

// numberLog sets the log of the disk of server n. The log is known if its entries follow the snapshot in the order that
// Start has announced.
func (o *Observer) numberLog(n int) {
	s := &o.servers[n]
	d := &s.disk
	d.log = savedLog{}
	saved, started, ok := o.commands(d)

	// A program may keep some entries that its snapshot covers.
	for len(started) > 0 && started[0].hasUniqueIndex() && started[0].index <= d.snapshot {
		saved, started = saved[1:], started[1:]
	}
	anchored := len(saved) == 0
	for i, e := range started {
		if !e.hasUniqueIndex() {
			continue
		}
		if e.index != d.snapshot+1+int64(i) || e.term != saved[i].Term {
			return
		}
		e.placed = true
		anchored = true
	}

	if ok && anchored {
		d.log = savedLog{known: true, base: d.snapshot, entries: saved}
	}
	if d.log.covers(s.unsaved) {
		s.unsaved = position{}
	}
}

// handleNewEntry is called when Start has accepted the command of e on server n.
func (o *Observer) handleNewEntry(n int, e *entry) {
	s := &o.servers[n]
	s.unsaved = position{e.index, e.term}
	o.numberLog(n)

	// If the server's term has just changed, the entry may be right, and the result of Start wrong.
	steady := s.leads && s.term == e.term && s.startTerm == e.term
	saved, started, _ := o.commands(&s.disk)
	if last := len(saved) - 1; steady && last >= 0 && started[last] == e && e.hasUniqueIndex() {
		o.checkEntryTerm(n, e, saved[last])
	}
}

// checkEntryTerm checks that server n has saved e with the term of its leader.
func (o *Observer) checkEntryTerm(n int, e *entry, saved schema.Entry) {
	if saved.Term != e.term {
		o.reportLog(WrongEntry, n, Evidence{Index: e.index}, sentence.New("saves-wrong-entry-term",
			"Server %d has saved entry %d with term %d, but that entry was created in term %d.",
			"服务器 %d 保存的条目 %d 任期为 %d，但该条目是在任期 %d 创建的。", n, e.index, saved.Term, e.term))
	}
}

// checkSavedLog checks the log that server n has just saved. The parameter `old` is the disk before that save.
func (o *Observer) checkSavedLog(n int, old *disk) {
	s := &o.servers[n]
	s.mayBeCut = false
	o.numberLog(n)
	if !old.log.known {
		return // a mistake in this log may stem from an earlier save
	}

	if s.disk.log.known {
		o.checkTruncation(n, old.log, s.disk.log)
	} else {
		o.checkPlaces(n)
	}
}

// checkTruncation checks that a save that replaces an entry also removes the next one. By Log Matching, the leader can't
// have sent that next entry again.
func (o *Observer) checkTruncation(n int, old, now savedLog) {
	for i := max(now.base, old.base+1); i < min(old.last(), now.last()); i++ {
		term := o.termAt(now, i)
		if term == 0 || term == old.at(i).Term || now.at(i+1) != old.at(i+1) {
			continue
		}

		if i == now.base {
			o.reportLog(ConflictKept, n, Evidence{Index: i}, sentence.New("saves-conflicting-tail",
				"Server %d saves a snapshot that conflicts with its entry %d, but it keeps the entries after that one.",
				"服务器 %d 保存的快照与它的条目 %d 冲突，它却保留了其后的条目。", n, i))
		} else {
			o.reportLog(TailKept, n, Evidence{Index: i}, sentence.New("keeps-next-entry",
				"Server %d replaces its entry %d with one of term %d, but it keeps the next entry, which has term %d.",
				"服务器 %d 把条目 %d 替换成了任期 %d 的条目，却保留了其后任期为 %d 的条目。", n, i, term, now.at(i+1).Term))
		}
		return
	}
}

// checkPlaces looks for an entry that server n has saved with another term or index than its leader did.
func (o *Observer) checkPlaces(n int) {
	saved, started, _ := o.commands(&o.servers[n].disk)
	for i, e := range started {
		if !e.isPlaced() {
			continue
		}
		o.checkEntryTerm(n, e, saved[i])
		if i == 0 || !started[i-1].isPlaced() {
			continue
		}

		// In a write-ahead log, an entry of a newer term overrides the earlier ones from its index on.
		before := started[i-1]
		overrides := e.index <= before.index && e.term != before.term
		if e.index != before.index+1 && !overrides {
			o.reportLog(WrongEntry, n, Evidence{Index: e.index}, sentence.New("saves-out-of-order",
				"Server %d saves a log in which entry %d comes right after entry %d.",
				"服务器 %d 保存的日志里，条目 %d 紧跟在条目 %d 之后。", n, e.index, before.index))
			return
		}
	}
}

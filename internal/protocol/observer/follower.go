package observer

import (
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/schema"
)

// This file compares a follower's answer to AppendEntries with its saved log.

// checkAppendReply checks the answer to a request from the follower's current leader.
func (o *Observer) checkAppendReply(c *schema.Call, a arrival) {
	q := c.Request()
	index, numbered := q.StartIndex().Get()
	term := q.Term.Or(0)
	if !numbered || !q.NamesEntry() || !o.termIsAtMost(c.To, term) || o.servers[c.To].highestHeard > term {
		return
	}

	previous := position{index, q.LogTerm.Or(0)}
	mismatch := previous.term > 0 && a.log.lacks(previous)
	switch {
	case c.Confirmed() && mismatch:
		if len(q.Entries) > 0 || o.checksHeartbeats {
			o.reportLog(NoMatch, c.To, Evidence{Index: index, Call: c}, sentence.New("accepts-without-saved-previous",
				"Server %d accepts server %d's %s, although its saved log lacked the previous entry, number %d of term %d.",
				"服务器 %d 接受了服务器 %d 的 %s，但它保存的日志里没有前一个条目，即任期 %[5]d 的条目 %[4]d。",
				c.To, c.From, c.Method, index, previous.term))
		}
	case c.Confirmed():
		o.acceptsHeartbeats = o.acceptsHeartbeats || q.Empty
		o.checkEntriesStored(c, index)
		o.checkSnapshotSaved(c, index)
	case c.Refused() && mismatch:
		o.checksHeartbeats = o.checksHeartbeats || (q.Empty && o.acceptsHeartbeats && a.term == term)
	case c.Refused():
		o.checkRefusal(c, a, previous)
	}
}

// checkEntriesStored checks that a follower that has saved the last entry of a request also has the others.
func (o *Observer) checkEntriesStored(c *schema.Call, previous int64) {
	log := o.servers[c.To].disk.log
	entries := c.Request().Entries
	if len(entries) == 0 || !log.covers(lastPosition(c.Request())) {
		return
	}

	for k, e := range entries {
		if i := previous + 1 + int64(k); log.lacks(position{i, e.Term}) {
			o.reportLog(WrongEntry, c.To, Evidence{Index: i, Call: c}, sentence.New("confirms-conflicting-entry",
				"Server %d confirms entry %d of term %d, but it keeps an entry of term %d at that index.",
				"服务器 %d 确认了任期 %[3]d 的条目 %[2]d，却在该索引保留着任期 %[4]d 的条目。", c.To, i, e.Term, log.at(i).Term))
			return
		}
	}
}

// checkSnapshotSaved reports a follower that builds on a snapshot that it has installed, but that its disk lacks.
// It may never have saved the snapshot, or a later save may have replaced it. The reply to InstallSnapshot is too early
// to tell: with CondInstallSnapshot, the save always comes later.
func (o *Observer) checkSnapshotSaved(c *schema.Call, previous int64) {
	s := &o.servers[c.To]
	missing := s.disk.log.known && s.disk.log.last() < s.lastSnapshot
	if missing && previous == s.lastSnapshot && !s.paused && o.now-s.appliedAt > longestPause {
		o.reportLog(SnapshotUnsaved, c.To, Evidence{Call: c}, sentence.New("installs-unsaved-snapshot",
			"Server %d has installed the snapshot up to index %d, but its saved snapshot and log end at index %d.",
			"服务器 %d 安装了截至索引 %d 的快照，但它保存的快照和日志只到索引 %d。", c.To, s.lastSnapshot, s.disk.log.last()))
	}
}

// checkRefusal reports a follower that refuses entries that begin right at the end of its log. Valid designs refuse other
// matching requests: late ones, those that begin among committed entries, and all while a snapshot is being installed.
func (o *Observer) checkRefusal(c *schema.Call, a arrival, previous position) {
	s := &o.servers[c.To]
	q := c.Request()
	continues := a.log.known && previous.index == a.log.last() && previous.term == o.termAt(a.log, previous.index)
	current := q.Term.Is(a.term) && c.Reply().Term.Is(a.term) && !a.overtaken && o.now-a.time <= quickReply
	if !continues || previous.term <= 0 || len(q.Entries) == 0 || !current || s.paused || s.mayBeCut {
		return
	}
	for index := range s.oldSnapshots {
		if index > max(s.lastSnapshot, s.lastCommand) {
			return
		}
	}

	o.reportLog(LeaderRefused, c.To, Evidence{Call: c}, sentence.New("refuses-next-entries",
		"Server %d refuses server %d's %s, although its saved log ends with the previous entry, number %d of term %d.",
		"服务器 %d 拒绝了服务器 %d 的 %s，但它保存的日志正好止于前一个条目，即任期 %[5]d 的条目 %[4]d。",
		c.To, c.From, c.Method, previous.index, previous.term))
}

// noteUnsavedChanges records how an answered request of a leader may have changed the follower's log in memory.
func (o *Observer) noteUnsavedChanges(c *schema.Call) {
	s := &o.servers[c.To]
	q := c.Request()
	index, numbered := q.StartIndex().Get()
	log := s.disk.log
	s.mayBeCut = s.mayBeCut || index < log.last() || (log.has(index) && !q.LogTerm.Is(log.at(index).Term))

	last := lastPosition(q)
	switch {
	case q.Empty || (c.Refused() && q.Kind == schema.Append):
	case !numbered:
		o.hiddenEntries = true
	case log.covers(last):
	case last.term > s.unsaved.term || last.index > s.unsaved.index:
		s.unsaved = last
	}
}

// lastPosition returns the last entry that a leader's request covers.
func lastPosition(q *schema.Request) position {
	last := position{q.StartIndex().Or(0), q.LogTerm.Or(0)}
	if n := len(q.Entries); n > 0 {
		last = position{last.index + int64(n), q.Entries[n-1].Term}
	}
	return last
}

package observer

import (
	"slices"

	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// This file compares a request with the saved log of its sender.

// checkRequest checks a request at the moment at which it is sent.
func (o *Observer) checkRequest(c *schema.Call) {
	s := &o.servers[c.From]
	if s.killed || c.From == c.To || (o.hiddenEntries && !s.leads) {
		return // no check applies, so don't decode a request that may never arrive
	}

	q := c.Request()
	if q.Kind.FromLeader() {
		o.checkOwnVoteSaved(c)
	}
	if slices.ContainsFunc(q.Entries, func(e schema.Entry) bool { return o.entries[e.Command] == nil }) {
		o.hiddenEntries = true
	}
	index, numbered := q.StartIndex().Get()
	if !numbered || o.hiddenEntries {
		return
	}

	// A request may be sent long after it was built. But from a server's candidacy on, only another leader can replace
	// its entries.
	term := q.Term.Or(0)
	unchanged := s.highestLeader < term && s.term <= term && s.disk.MayHaveTerm(term)
	switch {
	case q.Kind == schema.Vote && unchanged && !o.hasWon(c.From, term):
		o.checkLastEntry(c, index)
	case q.Kind.FromLeader():
		if unchanged && s.disk.log.known {
			s.ledTerm, s.ledLog = term, s.disk.log
		}
		if s.ledTerm == term {
			o.checkLeaderRequest(c, index)
		}
	}
}

// checkLastEntry checks that a vote request describes the candidate's last entry.
func (o *Observer) checkLastEntry(c *schema.Call, index int64) {
	s := &o.servers[c.From]
	log := s.settledLog()
	q := c.Request()
	campaignSince := o.now
	if q.Term.Is(s.term) {
		campaignSince = s.termSince
	}

	switch {
	case log.last() == 0 || s.mayBeCut: // programs describe an empty log in many ways
	case campaignSince-s.installedAt <= longestPause: // CondInstallSnapshot may have run after the request was built
	case q.Term.Is(o.termAt(log, log.last())): // the server has just won, and has accepted a command
	case index != log.last():
		o.reportLog(WrongRequest, c.From, Evidence{Call: c, Field: q.Index.Name()}, sentence.New(
			"misstates-last-index",
			"Server %d asks for votes as if its log ended with entry %d, but its saved log ends with entry %d.",
			"服务器 %d 请求投票时声称日志止于条目 %d，但它保存的日志止于条目 %d。", c.From, index, log.last()))
	default:
		o.checkLogTerm(c, log, index)
	}
}

// checkLogTerm checks lastLogTerm, prevLogTerm or lastIncludedTerm.
func (o *Observer) checkLogTerm(c *schema.Call, log savedLog, index int64) {
	field := c.Request().LogTerm
	if term := o.termAt(log, index); term > 0 && field.Known() && !field.Is(term) {
		o.reportLog(WrongRequest, c.From, Evidence{Index: index, Call: c, Field: field.Name()}, sentence.New(
			"misstates-entry-term",
			"Server %d sends %s with %s %d, but the entry that it describes, number %d, has term %d.",
			"服务器 %d 发出的 %s 中 %s 为 %d，但它所指的条目 %d 属于任期 %d。",
			c.From, c.Method, field.Name(), field.Or(0), index, term))
	}
}

// checkLeaderRequest checks AppendEntries or InstallSnapshot against the sender's log in the request's term.
func (o *Observer) checkLeaderRequest(c *schema.Call, index int64) {
	log := o.servers[c.From].ledLog
	q := c.Request()
	if q.Kind == schema.Snapshot {
		if !q.Chunk {
			o.checkSnapshotData(c, index)
			o.checkLogTerm(c, log, index)
		}
		return
	}

	// A leader can't know the term of a compacted entry, and a heartbeat need not describe the log at all.
	if index >= log.base && (!q.Empty || (o.checksHeartbeats && q.LogTerm.Above(0))) {
		o.checkLogTerm(c, log, index)
	}
	for k, e := range q.Entries {
		if i := index + 1 + int64(k); log.has(i) && e.Term > 0 && log.at(i) != e {
			o.reportLog(WrongRequest, c.From, Evidence{Index: i, Call: c}, sentence.New("sends-changed-entry",
				"Server %d sends an entry for index %d that differs from the one that it had as the leader of term %d.",
				"服务器 %d 为索引 %d 发出的条目，与它担任任期 %d 的领导者时该处的条目不同。", c.From, i, q.Term.Or(0)))
			break
		}
	}
	o.checkLeaderCommit(c, log)
}

// checkLeaderCommit checks that a majority has the entry that a request calls committed.
func (o *Observer) checkLeaderCommit(c *schema.Call, log savedLog) {
	commit := c.Request().StartCommit()
	index := commit.Or(0)
	if !log.has(index) {
		return
	}
	e := o.entries[log.at(index).Command]
	if e.appliedIn == 0 && 2*len(o.serversWithout(e)) >= len(o.servers) {
		o.reportLog(WrongCommit, c.From, Evidence{Index: index, Call: c, Field: commit.Name()}, sentence.New(
			"announces-unsaved-commit",
			"Server %d announces that entry %d is committed, although no majority has saved it.",
			"服务器 %d 宣布条目 %d 已经提交，但多数派还没有保存它。", c.From, index))
	}
}

// checkSnapshotData checks that a snapshot belongs to lastIncludedIndex. It skips data that the program has encoded.
func (o *Observer) checkSnapshotData(c *schema.Call, index int64) {
	q := c.Request()
	if len(q.Blobs) != 1 {
		return
	}
	if d, err := wire.ParseDigest(q.Blobs[0]); err == nil && int64(d.Index) != index {
		o.reportLog(WrongSnapshot, c.From, Evidence{Call: c, Field: q.Index.Name()}, sentence.New(
			"misstates-snapshot-index",
			"Server %d sends a snapshot that ends at index %d as if it ended at index %d.",
			"服务器 %d 把截至索引 %d 的快照当作截至索引 %d 的快照发了出去。", c.From, d.Index, index))
	}
}

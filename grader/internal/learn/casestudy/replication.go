package casestudy

// This file describes the events by which a command is replicated, committed and applied.

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// appendCommand describes a successful call of Start.
func (h *history) appendCommand(s *step) {
	index, term := s.disk.lastIndex(), s.disk.term
	e := h.add(s, i18n.Sprintf("Server %d adds a client's command to its log, as entry %d of term %d.",
		"服务器 %d 把客户端的命令加入日志，作为条目 %d（任期 %d）。", s.server, index, term), "appends index %d term %d", index, term)
	e.addFact("It has the votes of %d of %d servers in this term.", "在这个任期，它得到了 %[2]d 台服务器中 %[1]d 台的选票。",
		1+len(h.voters[serverTerm{s.server, term}]), len(h.disks))

	if _, isCommitted := h.committed[index]; !isCommitted {
		e.Allowed = i18n.New("A leader may add a command to its own log before any other server has it.",
			"领导者可以先把命令加入自己的日志，不必等别的服务器。")
	}
}

// handleAppend describes the handling of an AppendEntries.
func (h *history) handleAppend(s *step) {
	m := s.received
	term, oldTerm := m.number("Term"), s.before.number("currentTerm")
	if term >= oldTerm {
		h.heard[s.server] = s.time
	}

	what, content := i18n.New("a heartbeat", "心跳"), "heartbeat"
	if first := m.number("PrevLogIndex") + 1; first == m.lastIndex() {
		what, content = i18n.Sprintf("entry %d", "条目 %d", first), "entries"
	} else if first < m.lastIndex() {
		what, content = i18n.Sprintf("entries %d to %d", "条目 %d 到 %d", first, m.lastIndex()), "entries"
	}
	e := h.add(s, i18n.Sprintf("Server %d gets %v from server %d, the leader of term %d.",
		"服务器 %[1]d 收到任期 %[4]d 的领导者服务器 %[3]d 发来的%[2]v。", s.server, what, m.from, term),
		"gets %s term %d index %d", content, term, m.lastIndex())
	e.addAppendFacts(s)
	e.Allowed = appendReason(s)
}

func (e *Event) addAppendFacts(s *step) {
	m := s.received
	if s.reply != nil {
		e.addFact("It was in term %d, and replies with Success = %t.", "它原先处于任期 %d，回复 Success = %t。",
			s.before.number("currentTerm"), s.reply.is("Success"))
	}
	if left := milliseconds(s.after.deadline() - s.time); s.restartsTimer() {
		e.addFact("Its election timer restarts, with %d ms.", "它的选举计时器重新开始计时，时长 %d ms。", left)
	} else {
		e.addFact("Its election timer keeps running, with %d ms left.", "它的选举计时器继续走，还剩 %d ms。", left)
	}

	if m.lastIndex() > 0 {
		e.addFact("The message has PrevLogIndex = %d, PrevLogTerm = %d and LeaderCommit = %d.",
			"消息里 PrevLogIndex = %d，PrevLogTerm = %d，LeaderCommit = %d。",
			m.number("PrevLogIndex"), m.number("PrevLogTerm"), m.number("LeaderCommit"))
		if entries := m.entries(); entries != nil {
			e.addFact("The entries in the message have the terms %v.", "消息里各条目的任期是 %v。", fmt.Sprint(entries))
		}
		e.addFact("From index %d on, the entries on its disk have the terms %v before the message, and %v afterwards.",
			"从索引 %d 起，它磁盘上各条目的任期在收到消息之前是 %v，之后是 %v。",
			s.disk.base+1, fmt.Sprint(s.oldDisk.terms[1:]), fmt.Sprint(s.disk.terms[1:]))
	}
	if before, after := s.before.number("votedFor"), s.after.number("votedFor"); before != after {
		e.addFact("Its votedFor changes from %v to %v.", "它的 votedFor 从 %v 变为 %v。", voteName(before), voteName(after))
	}
	if s.before["commitIndex"] != s.after["commitIndex"] {
		e.addCommitFact(s)
	}
}

// appendReason returns the reason why Raft allows the way in which a step handles an AppendEntries, if there is one.
func appendReason(s *step) i18n.Text {
	m := s.received
	term, oldTerm := m.number("Term"), s.before.number("currentTerm")
	losesVote := term <= oldTerm && s.before["votedFor"] != s.after["votedFor"]
	if s.reply == nil || losesVote || s.restartsTimer() != (term >= oldTerm) {
		return i18n.Text{}
	}

	prev := m.number("PrevLogIndex")
	fits := term >= oldTerm && s.oldDisk.termAt(prev) == m.number("PrevLogTerm")
	commit := s.before.number("commitIndex")
	if fits {
		commit = max(commit, min(m.number("LeaderCommit"), m.lastIndex()))
	}
	if s.reply.is("Success") != fits || s.after.number("commitIndex") != commit {
		return i18n.Text{}
	}

	switch {
	case term < oldTerm:
		return i18n.New("The sender's term is over, so the server refuses the message and keeps its timer running.",
			"发送者的任期已经过去，所以服务器拒绝这条消息，计时器照常走。")
	case !fits:
		return i18n.New("Its log lacks the entry at PrevLogIndex with that term, so it refuses, and commits nothing.",
			"它的日志在 PrevLogIndex 处没有那个任期的条目，所以它拒绝，也不提交任何条目。")
	case m.entries() == nil:
		return i18n.New("The sender's term is current and the logs match, so the server accepts and restarts its timer.",
			"发送者的任期没有过时，日志也对得上，所以服务器接受消息并重置计时器。")
	}
	for i, entryTerm := range m.entries() {
		if s.disk.termAt(prev+1+i) != entryTerm {
			return i18n.Text{}
		}
	}
	return i18n.New("The new entries fit its log, and they are on its disk before it confirms them.",
		"新条目接得上它的日志，而且它先写入磁盘，然后才确认。")
}

// countConfirmation describes how a leader handles a successful reply to its AppendEntries.
func (h *history) countConfirmation(s *step) {
	m, term := s.received, s.before.number("currentTerm")
	if m.request == nil || m.request.number("Term") != term || !s.after.isLeader() {
		return
	}
	key := serverTerm{s.server, term}
	if h.confirmed[key] == nil {
		h.confirmed[key] = make([]int, len(h.disks))
	}
	confirmed, index := h.confirmed[key], m.request.lastIndex()
	confirmed[m.from] = max(confirmed[m.from], index)
	confirmed[s.server] = s.disk.lastIndex()

	commit := s.before.number("commitIndex")
	majority := majorityIndex(confirmed)
	if s.disk.termAt(majority) == term {
		commit = max(commit, majority)
		for i := s.disk.base + 1; i <= majority; i++ {
			h.committed[i] = cmp.Or(h.committed[i], s.disk.termAt(i)) // a wrongly elected leader changes nothing
		}
	}

	e := h.add(s, i18n.Sprintf("Server %d, the leader of term %d, gets a reply with Success = true from server %d.",
		"任期 %[2]d 的领导者服务器 %[1]d 收到服务器 %[3]d 的回复 Success = true。", s.server, term, m.from),
		"hears term %d peer S%d index %d", term, m.from, index)
	e.addFact("The request for this reply covered the log up to index %d.", "这个回复对应的请求覆盖到日志的索引 %d。", index)
	e.addFact("From index %d on, the leader's entries have the terms %v.", "从索引 %d 起，领导者各条目的任期是 %v。",
		s.disk.base+1, fmt.Sprint(s.disk.terms[1:]))
	e.addFact("Its matchIndex is %v before the reply, and %v afterwards.", "它的 matchIndex 在收到回复之前是 %v，之后是 %v。",
		s.before["matchIndex"], s.after["matchIndex"])
	e.addCommitFact(s)

	switch {
	case !slices.Equal(s.after.matchIndex(), confirmed) || s.after.number("commitIndex") != commit:
	case commit > s.before.number("commitIndex"):
		e.Allowed = i18n.Sprintf("A majority has entry %d, which is of the leader's own term, so the leader commits it.",
			"多数派已有条目 %d，它又属于领导者自己的任期，所以领导者提交它。", commit)
	default:
		e.Allowed = i18n.New("The leader records only what the follower has confirmed, and there is nothing new to commit.",
			"领导者只记下跟随者确认过的内容，也没有新的条目可以提交。")
	}
}

func (e *Event) addCommitFact(s *step) {
	before, after := s.before.number("commitIndex"), s.after.number("commitIndex")
	if before == after {
		e.addFact("Its commitIndex stays %d.", "它的 commitIndex 仍是 %d。", after)
	} else {
		e.addFact("Its commitIndex changes from %d to %d.", "它的 commitIndex 从 %d 变为 %d。", before, after)
	}
}

// apply describes the record r, in which a server passes a command to its service.
func (h *history) apply(s *step, r sim.Record) {
	index, previous := int(r.Index), h.applied[s.server]
	h.applied[s.server] = index
	term, copies := s.disk.termAt(index), 0
	for _, d := range h.disks {
		if d.termAt(index) == term {
			copies++
		}
	}

	e := h.add(s, i18n.Sprintf("Server %d applies the command %s at index %d.", "服务器 %[1]d 应用索引 %[3]d 处的命令 %[2]s。",
		s.server, wire.CommandText(r.Data), index), "applies index %d", index)
	if previous == 0 {
		e.addFact("Its service had no command before.", "此前它的服务还没有收到任何命令。")
	} else {
		e.addFact("Its service had got as far as index %d.", "此前它的服务进行到了索引 %d。", previous)
	}
	if term > 0 {
		e.addFact("The entry is of term %d, and is on the disks of %d of %d servers.",
			"这个条目属于任期 %[1]d，%[3]d 台服务器中有 %[2]d 台把它写入了磁盘。", term, copies, len(h.disks))
	}

	if index == previous+1 && h.committed[index] == term && copies > len(h.disks)/2 {
		e.Allowed = i18n.Sprintf("Index %d is next, and its entry is committed.", "接下来正好轮到索引 %d，而且这个条目已经提交。", index)
	}
}

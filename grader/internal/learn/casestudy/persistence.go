package casestudy

// This file describes crashes, restarts and snapshots.

import "github.com/raftlab/raftlab/internal/i18n"

func (h *history) crash(s *step) {
	e := h.add(s, i18n.Sprintf("Server %d crashes.", "服务器 %d 崩溃。", s.server), "crashes")
	e.addDiskFact(h.disks[s.server])
	e.Allowed = i18n.New("A server may crash at any moment. Raft must cope with that.", "服务器随时可能崩溃，Raft 必须应付得了。")
}

func (h *history) restart(s *step) {
	hasGap := s.disk.base > 0 && s.disk.snapshot == ""
	h.applied[s.server] = s.disk.base
	if hasGap {
		h.applied[s.server] = 0
	}

	e := h.add(s, i18n.Sprintf("Server %d restarts.", "服务器 %d 重启。", s.server), "restarts")
	e.addDiskFact(s.disk)
	commit := s.after.number("commitIndex")
	e.addFact("It begins with commitIndex = %d.", "启动时它的 commitIndex = %d。", commit)

	isRestored := s.after.number("currentTerm") == s.disk.term && s.after.number("votedFor") == s.disk.vote
	if isRestored && commit == s.disk.base && !hasGap {
		e.Allowed = i18n.New("It continues with the state on its disk, and assumes nothing else.",
			"它从磁盘上的状态继续，不作任何别的假设。")
	}
}

func (e *Event) addDiskFact(d disk) {
	e.addFact("Its disk has currentTerm = %d, votedFor = %v, and a log that %v.", "它的磁盘上 currentTerm = %d，votedFor = %v，日志%v。",
		d.term, voteName(d.vote), logEnd(d.lastIndex(), d.termAt(d.lastIndex())))
	if d.base > 0 {
		e.addFact("The entries up to index %d are dropped from that log, and the snapshot has %d bytes.", "日志里索引 %d 及之前的条目已经去掉，快照有 %d 字节。",
			d.base, len(d.snapshot))
	}
}

// compact describes a step that saves a log without its first entries.
func (h *history) compact(s *step) {
	e := h.add(s, i18n.Sprintf("Server %d saves its log without the entries up to index %d.",
		"服务器 %d 保存日志，去掉了索引 %d 及之前的条目。", s.server, s.disk.base), "compacts index %d", s.disk.base)
	e.addFact("The snapshot on its disk has %d bytes before that, and %d bytes afterwards.",
		"它磁盘上的快照在此之前有 %d 字节，之后有 %d 字节。", len(s.oldDisk.snapshot), len(s.disk.snapshot))

	if s.disk.snapshot != s.oldDisk.snapshot {
		e.Allowed = i18n.New("A new snapshot on its disk replaces these entries.", "磁盘上的新快照取代了这些条目。")
	}
}

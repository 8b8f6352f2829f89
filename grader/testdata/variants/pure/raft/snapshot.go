package raft

import "time"

type InstallSnapshotArgs struct {
	Term              int
	LeaderId          int
	LastIncludedIndex int
	LastIncludedTerm  int
	Data              []byte
}

type InstallSnapshotReply struct {
	Term int
}

func (s state) takeSnapshot(index int, data []byte) state {
	if index <= s.lastIncludedIndex || index > s.commitIndex {
		return s
	}
	return s.compact(index, s.termAt(index)).withSnapshot(data)
}

// compact drops the log up to index. The entries after it stay if the log has that entry.
func (s state) compact(index, term int) state {
	log := []LogEntry{{Term: term}}
	if index <= s.lastLogIndex() && s.termAt(index) == term {
		log = append(log, s.log[index+1-s.lastIncludedIndex:]...)
	}
	s.log, s.lastIncludedIndex = log, index
	s.dirty = true
	return s
}

func (s state) withSnapshot(data []byte) state {
	s.snapshot = data
	s.dirty = true
	return s
}

func (s state) snapshotArgs() InstallSnapshotArgs {
	return InstallSnapshotArgs{
		Term:              s.currentTerm,
		LeaderId:          s.me,
		LastIncludedIndex: s.lastIncludedIndex,
		LastIncludedTerm:  s.log[0].Term,
		Data:              s.snapshot,
	}
}

func onInstallSnapshot(s state, args InstallSnapshotArgs, deadline time.Time) (state, InstallSnapshotReply) {
	if args.Term < s.currentTerm {
		return s, InstallSnapshotReply{Term: s.currentTerm}
	}
	s = s.follow(args.Term, deadline)
	reply := InstallSnapshotReply{Term: s.currentTerm}
	if args.LastIncludedIndex <= s.commitIndex {
		return s, reply
	}
	next := s.compact(args.LastIncludedIndex, args.LastIncludedTerm)
	next = next.withSnapshot(args.Data)
	next.commitIndex = args.LastIncludedIndex
	return next, reply
}

func (s state) onSnapshotReply(peer int, args InstallSnapshotArgs, reply InstallSnapshotReply) state {
	s = s.observe(reply.Term)
	if s.role != leader || args.Term != s.currentTerm {
		return s
	}
	return s.withMatch(peer, args.LastIncludedIndex)
}

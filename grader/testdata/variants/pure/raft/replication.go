package raft

import (
	"slices"
	"time"
)

type AppendEntriesArgs struct {
	Term         int
	LeaderId     int
	PrevLogIndex int
	PrevLogTerm  int
	Entries      []LogEntry
	LeaderCommit int
}

type AppendEntriesReply struct {
	Term          int
	Success       bool
	ConflictIndex int // where the leader should go on after a refusal
}

// propose adds a command to a leader's log and returns its index. The next tick sends it.
func (s state) propose(command interface{}) (next state, index int, ok bool) {
	if s.role != leader {
		return s, -1, false
	}
	index = s.lastLogIndex() + 1
	next = s.withEntries(index, LogEntry{Term: s.currentTerm, Command: command})
	return next.advanceCommit(), index, true
}

// replicate returns a request for each follower that has entries to get, or for all if a heartbeat is due.
func (s state) replicate(now time.Time) (state, []message) {
	heartbeat := !now.Before(s.heartbeatDue)
	if heartbeat {
		s.heartbeatDue = now.Add(heartbeatInterval)
	}
	var out []message
	for peer := range s.servers {
		if peer != s.me && (heartbeat || s.nextIndex[peer] <= s.lastLogIndex()) {
			var m message
			s, m = s.requestFor(peer)
			out = append(out, m)
		}
	}
	return s, out
}

// requestFor moves nextIndex past what it sends. If the request is lost, a refusal takes nextIndex back.
func (s state) requestFor(peer int) (state, message) {
	prevLogIndex := s.nextIndex[peer] - 1
	if prevLogIndex < s.lastIncludedIndex {
		return s.withNextIndex(peer, s.lastIncludedIndex+1), message{to: peer, args: s.snapshotArgs()}
	}
	args := AppendEntriesArgs{
		Term:         s.currentTerm,
		LeaderId:     s.me,
		PrevLogIndex: prevLogIndex,
		PrevLogTerm:  s.termAt(prevLogIndex),
		Entries:      slices.Clone(s.log[prevLogIndex+1-s.lastIncludedIndex:]),
		LeaderCommit: s.commitIndex,
	}
	return s.withNextIndex(peer, s.lastLogIndex()+1), message{to: peer, args: args}
}

func (s state) withNextIndex(peer, index int) state {
	s.nextIndex = replaced(s.nextIndex, peer, index)
	return s
}

func onAppendEntries(s state, args AppendEntriesArgs, deadline time.Time) (state, AppendEntriesReply) {
	if args.Term < s.currentTerm {
		return s, AppendEntriesReply{Term: s.currentTerm}
	}
	s = s.follow(args.Term, deadline)
	if conflictIndex, ok := s.matches(args.PrevLogIndex, args.PrevLogTerm); !ok {
		return s, AppendEntriesReply{Term: s.currentTerm, ConflictIndex: conflictIndex}
	}
	s = s.merge(args.PrevLogIndex, args.Entries)
	lastNewIndex := args.PrevLogIndex + len(args.Entries)
	s = s.withCommit(min(args.LeaderCommit, lastNewIndex))
	return s, AppendEntriesReply{Term: s.currentTerm, Success: true}
}

// matches reports whether the server has an entry. If not, it says where the logs may begin to differ.
func (s state) matches(index, term int) (conflictIndex int, ok bool) {
	if index > s.lastLogIndex() {
		return s.lastLogIndex() + 1, false
	}
	if index <= s.lastIncludedIndex || s.termAt(index) == term {
		return 0, true
	}
	conflictIndex = index
	for conflictIndex-1 > s.commitIndex && s.termAt(conflictIndex-1) == s.termAt(index) {
		conflictIndex--
	}
	return conflictIndex, false
}

// merge adds the leader's entries. It cuts the log only at a conflict, because the request may be an old one.
func (s state) merge(prevLogIndex int, entries []LogEntry) state {
	for i, entry := range entries {
		index := prevLogIndex + 1 + i
		if index <= s.lastIncludedIndex {
			continue
		}
		if index > s.lastLogIndex() || s.termAt(index) != entry.Term {
			return s.withEntries(index, entries[i:]...)
		}
	}
	return s
}

func (s state) withCommit(index int) state {
	if index > s.commitIndex {
		s.commitIndex = index
	}
	return s
}

func (s state) onAppendReply(peer int, args AppendEntriesArgs, reply AppendEntriesReply) state {
	s = s.observe(reply.Term)
	if s.role != leader || args.Term != s.currentTerm {
		return s
	}
	if reply.Success {
		return s.withMatch(peer, args.PrevLogIndex+len(args.Entries)).advanceCommit()
	}
	if args.PrevLogIndex <= s.matchIndex[peer] {
		return s // the follower has caught up since
	}
	return s.withNextIndex(peer, max(reply.ConflictIndex, s.matchIndex[peer]+1))
}

func (s state) withMatch(peer, index int) state {
	if index > s.matchIndex[peer] {
		s.matchIndex = replaced(s.matchIndex, peer, index)
	}
	return s
}

// advanceCommit commits the last entry of the leader's own term that a majority has (§5.4.2).
func (s state) advanceCommit() state {
	for n := s.lastLogIndex(); n > s.commitIndex; n-- {
		if s.termAt(n) == s.currentTerm && s.isMajority(s.replicas(n)) {
			return s.withCommit(n)
		}
	}
	return s
}

// replicas returns how many servers have an entry, including the leader.
func (s state) replicas(index int) int {
	count := 1
	for peer, match := range s.matchIndex {
		if peer != s.me && match >= index {
			count++
		}
	}
	return count
}

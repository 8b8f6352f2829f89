package raft

import (
	"slices"
	"time"
)

// AppendEntriesArgs carries entries, or none as a heartbeat.
type AppendEntriesArgs struct {
	Term         int
	PrevLogIndex int
	PrevLogTerm  int
	Entries      []Entry
	LeaderCommit int
}

// AppendEntriesReply is the follower's answer. After a refusal, the leader continues at ConflictIndex.
type AppendEntriesReply struct {
	Term          int
	Success       bool
	ConflictIndex int
}

// InstallSnapshotArgs carries a whole snapshot.
type InstallSnapshotArgs struct {
	Term              int
	LastIncludedIndex int
	LastIncludedTerm  int
	Data              []byte
}

// InstallSnapshotReply is the follower's answer.
type InstallSnapshotReply struct {
	Term int
}

// follow reports whether the sender of a request is the current leader, and if so becomes its follower.
func (rf *Raft) follow(term int) bool {
	rf.observe(term)
	if term < rf.currentTerm {
		return false
	}
	rf.state = follower
	rf.resetDeadline()
	return true
}

// AppendEntries handles the leader's request.
func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	isCurrent := rf.follow(args.Term)
	reply.Term = rf.currentTerm
	if !isCurrent {
		return
	}

	prev := args.PrevLogIndex
	if prev > rf.log.last() {
		reply.ConflictIndex = rf.log.last() + 1
		return
	}
	// The entries in the snapshot are committed, so they match.
	if prev > rf.log.Base && rf.log.term(prev) != args.PrevLogTerm {
		for index, term := range rf.log.backward(prev) {
			if term != rf.log.term(prev) {
				break
			}
			reply.ConflictIndex = index
		}
		return
	}

	for i, e := range args.Entries {
		index := prev + 1 + i
		if index > rf.log.last() || (index > rf.log.Base && rf.log.term(index) != e.Term) {
			rf.log.Entries = append(rf.log.Entries[:index-rf.log.Base], args.Entries[i:]...)
			rf.persist()
			break
		}
	}
	rf.commitIndex = max(rf.commitIndex, min(args.LeaderCommit, prev+len(args.Entries)))
	reply.Success = true
}

// InstallSnapshot handles the leader's request.
func (rf *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *InstallSnapshotReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	isCurrent := rf.follow(args.Term)
	reply.Term = rf.currentTerm
	if !isCurrent || args.LastIncludedIndex <= rf.commitIndex {
		return
	}
	rf.log.compact(args.LastIncludedIndex, args.LastIncludedTerm)
	rf.snapshot = args.Data
	rf.commitIndex = args.LastIncludedIndex
	rf.persist()
}

// lead polls for new entries and overdue heartbeats, until the server no longer leads the term.
func (rf *Raft) lead(term int) {
	for !rf.killed() {
		rf.mu.Lock()
		if rf.state != leader || rf.currentTerm != term {
			rf.mu.Unlock()
			return
		}
		for peer := range rf.others() {
			if rf.sentIndex[peer] < rf.log.last() || time.Since(rf.sentAt[peer]) >= heartbeatInterval {
				rf.replicate(peer)
			}
		}
		rf.mu.Unlock()
		time.Sleep(pollInterval)
	}
}

// replicate sends a follower everything from its nextIndex on.
func (rf *Raft) replicate(peer int) {
	rf.sentIndex[peer] = rf.log.last()
	rf.sentAt[peer] = time.Now()
	prev := rf.nextIndex[peer] - 1
	if base := rf.log.Base; prev < base {
		go rf.sendSnapshot(peer, &InstallSnapshotArgs{rf.currentTerm, base, rf.log.term(base), rf.snapshot})
		return
	}
	go rf.sendEntries(peer, &AppendEntriesArgs{
		Term:         rf.currentTerm,
		PrevLogIndex: prev,
		PrevLogTerm:  rf.log.term(prev),
		Entries:      slices.Clone(rf.log.Entries[prev+1-rf.log.Base:]),
		LeaderCommit: rf.commitIndex,
	})
}

func (rf *Raft) sendEntries(peer int, args *AppendEntriesArgs) {
	reply, ok := rf.call[AppendEntriesReply](peer, "Raft.AppendEntries", args)
	if !ok {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observe(reply.Term)
	if rf.state != leader || rf.currentTerm != args.Term {
		return
	}

	if reply.Success {
		rf.acknowledge(peer, args.PrevLogIndex+len(args.Entries))
	} else if next := max(reply.ConflictIndex, rf.matchIndex[peer]+1); next < rf.nextIndex[peer] {
		rf.nextIndex[peer] = next
		rf.sentIndex[peer] = next - 1
	}
}

func (rf *Raft) sendSnapshot(peer int, args *InstallSnapshotArgs) {
	reply, ok := rf.call[InstallSnapshotReply](peer, "Raft.InstallSnapshot", args)
	if !ok {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observe(reply.Term)
	if rf.state != leader || rf.currentTerm != args.Term {
		return
	}

	if args.LastIncludedIndex > rf.matchIndex[peer] {
		rf.acknowledge(peer, args.LastIncludedIndex)
		rf.sentIndex[peer] = args.LastIncludedIndex // the later entries were not in this request
	}
}

// acknowledge records that a follower's log matches up to index.
func (rf *Raft) acknowledge(peer, index int) {
	rf.matchIndex[peer] = max(rf.matchIndex[peer], index)
	rf.nextIndex[peer] = max(rf.nextIndex[peer], index+1)
	rf.advanceCommit()
}

// advanceCommit commits the last entry of the current term that a majority has.
func (rf *Raft) advanceCommit() {
	rf.matchIndex[rf.me] = rf.log.last()
	index := slices.Sorted(slices.Values(rf.matchIndex))[(len(rf.peers)-1)/2]
	if index > rf.commitIndex && rf.log.term(index) == rf.currentTerm {
		rf.commitIndex = index
	}
}

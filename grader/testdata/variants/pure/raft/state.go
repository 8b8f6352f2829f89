package raft

import (
	"slices"
	"time"

	"raftlab.example/lab/raftapi"
)

type role int

const (
	follower role = iota
	candidate
	leader
)

const nobody = -1

type LogEntry struct {
	Term    int
	Command interface{}
}

// A state is all that a server knows. Copies share their slices, so no function changes a slice that it was given.
type state struct {
	me, servers int

	currentTerm       int
	votedFor          int
	log               []LogEntry // log[0] has the term of the entry at lastIncludedIndex
	lastIncludedIndex int
	snapshot          []byte
	dirty             bool // one of the five fields above is not saved yet

	role             role
	commitIndex      int
	lastApplied      int
	electionDeadline time.Time
	votes            int

	nextIndex    []int
	matchIndex   []int
	heartbeatDue time.Time
}

// persistent is the part of a state that survives a crash.
type persistent struct {
	currentTerm       int
	votedFor          int
	lastIncludedIndex int
	log               []LogEntry
	snapshot          []byte
}

// A message is a request for the shell to send.
type message struct {
	to   int
	args interface{}
}

func newState(me, servers int, p persistent) state {
	return state{
		me:                me,
		servers:           servers,
		currentTerm:       p.currentTerm,
		votedFor:          p.votedFor,
		log:               p.log,
		lastIncludedIndex: p.lastIncludedIndex,
		snapshot:          p.snapshot,
		role:              follower,
		commitIndex:       p.lastIncludedIndex,
		lastApplied:       p.lastIncludedIndex,
		nextIndex:         make([]int, servers),
		matchIndex:        make([]int, servers),
	}
}

func (s state) toDisk() persistent {
	return persistent{
		currentTerm:       s.currentTerm,
		votedFor:          s.votedFor,
		lastIncludedIndex: s.lastIncludedIndex,
		log:               s.log,
		snapshot:          s.snapshot,
	}
}

func (s state) lastLogIndex() int     { return s.lastIncludedIndex + len(s.log) - 1 }
func (s state) lastLogTerm() int      { return s.log[len(s.log)-1].Term }
func (s state) termAt(index int) int  { return s.log[index-s.lastIncludedIndex].Term }
func (s state) isMajority(n int) bool { return n > s.servers/2 }

// replaced returns a copy of list with another value at i.
func replaced(list []int, i, value int) []int {
	list = slices.Clone(list)
	list[i] = value
	return list
}

func (s state) withDeadline(deadline time.Time) state {
	s.electionDeadline = deadline
	return s
}

// withEntries replaces the log from index on.
func (s state) withEntries(index int, entries ...LogEntry) state {
	s.log = slices.Concat(s.log[:index-s.lastIncludedIndex], entries)
	s.dirty = true
	return s
}

// observe returns a follower in term, if that term is new.
func (s state) observe(term int) state {
	if term > s.currentTerm {
		s.currentTerm = term
		s.votedFor = nobody
		s.role = follower
		s.dirty = true
	}
	return s
}

// follow returns the state after a request from the current leader.
func (s state) follow(term int, deadline time.Time) state {
	next := s.observe(term)
	next.role = follower
	next = next.withDeadline(deadline)
	return next
}

// tick does what is due at now. deadline is the next election deadline, in case it needs one.
func (s state) tick(now, deadline time.Time) (state, []message) {
	switch {
	case s.role == leader:
		return s.withDeadline(deadline).replicate(now)
	case now.After(s.electionDeadline):
		return s.withDeadline(deadline).campaign(now)
	}
	return s, nil
}

// takeCommitted returns what the service has not got yet, and counts it as applied.
func (s state) takeCommitted() (state, []raftapi.ApplyMsg) {
	var batch []raftapi.ApplyMsg
	if s.lastApplied < s.lastIncludedIndex {
		batch = append(batch, raftapi.ApplyMsg{
			SnapshotValid: true,
			Snapshot:      s.snapshot,
			SnapshotTerm:  s.log[0].Term,
			SnapshotIndex: s.lastIncludedIndex,
		})
		s.lastApplied = s.lastIncludedIndex
	}
	for s.lastApplied < s.commitIndex {
		s.lastApplied++
		batch = append(batch, raftapi.ApplyMsg{
			CommandValid: true,
			Command:      s.log[s.lastApplied-s.lastIncludedIndex].Command,
			CommandIndex: s.lastApplied,
		})
	}
	return s, batch
}

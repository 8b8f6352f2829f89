// Package raft is a Raft that polls: its goroutines sleep in loops instead of waiting for a signal. It uses generic
// methods, iterators and WaitGroup.Go, and needs Go 1.27.
package raft

import (
	"bytes"
	"iter"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"raftlab.example/lab/labgob"
	"raftlab.example/lab/labrpc"
	"raftlab.example/lab/raftapi"
	"raftlab.example/lab/tester"
)

const (
	tickInterval      = 20 * time.Millisecond
	pollInterval      = 10 * time.Millisecond
	heartbeatInterval = 110 * time.Millisecond
	electionTimeout   = 400 * time.Millisecond // plus a random time of up to the same length
)

type state int

const (
	follower state = iota
	candidate
	leader
)

// Raft is one server. mu protects the fields below it.
type Raft struct {
	peers     []*labrpc.ClientEnd
	me        int
	persister *tester.Persister
	applyCh   chan raftapi.ApplyMsg
	dead      atomic.Bool

	mu          sync.Mutex
	currentTerm int
	votedFor    int
	log         Log
	snapshot    []byte

	state       state
	deadline    time.Time // of the next election
	commitIndex int
	lastApplied int

	nextIndex  []int
	matchIndex []int
	sentIndex  []int       // the last entry that is on its way to each follower
	sentAt     []time.Time // when the leader last sent something to each follower
}

// Make starts a server.
func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan raftapi.ApplyMsg) raftapi.Raft {
	rf := &Raft{peers: peers, me: me, persister: persister, applyCh: applyCh, votedFor: -1}
	rf.log.Entries = make([]Entry, 1)
	rf.readPersist()
	rf.resetDeadline()

	go rf.ticker()
	go rf.applier()
	return rf
}

// GetState returns the current term, and whether this server is its leader.
func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.currentTerm, rf.state == leader
}

// Start appends a command to the leader's log. The next poll sends it.
func (rf *Raft) Start(command any) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.state != leader || rf.killed() {
		return -1, rf.currentTerm, false
	}
	rf.log.Entries = append(rf.log.Entries, Entry{Term: rf.currentTerm, Command: command})
	rf.persist()
	rf.advanceCommit()
	return rf.log.last(), rf.currentTerm, true
}

// Snapshot replaces the log up to index with the service's snapshot.
func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index <= rf.log.Base || index > rf.commitIndex {
		return
	}
	rf.log.compact(index, rf.log.term(index))
	rf.snapshot = snapshot
	rf.persist()
}

// PersistBytes returns the size of the saved state.
func (rf *Raft) PersistBytes() int { return rf.persister.RaftStateSize() }

// Kill stops the goroutines at their next poll.
func (rf *Raft) Kill() { rf.dead.Store(true) }

func (rf *Raft) killed() bool { return rf.dead.Load() }

// others yields the numbers of the other servers.
func (rf *Raft) others() iter.Seq[int] {
	return func(yield func(int) bool) {
		for peer := range len(rf.peers) {
			if peer != rf.me && !yield(peer) {
				return
			}
		}
	}
}

// call sends an RPC, and returns its reply and whether that arrived.
func (rf *Raft) call[R any](peer int, method string, args any) (*R, bool) {
	reply := new(R)
	ok := rf.peers[peer].Call(method, args, reply)
	return reply, ok
}

// observe makes the server a follower if term is newer than its own.
func (rf *Raft) observe(term int) {
	if term > rf.currentTerm {
		rf.currentTerm = term
		rf.votedFor = -1
		rf.state = follower
		rf.persist()
	}
}

func (rf *Raft) resetDeadline() {
	rf.deadline = time.Now().Add(electionTimeout + rand.N(electionTimeout))
}

type savedState struct {
	CurrentTerm int
	VotedFor    int
	Log         Log
}

func (rf *Raft) persist() {
	var b bytes.Buffer
	if err := labgob.NewEncoder(&b).Encode(savedState{rf.currentTerm, rf.votedFor, rf.log}); err != nil {
		panic(err)
	}
	rf.persister.Save(b.Bytes(), rf.snapshot)
}

func (rf *Raft) readPersist() {
	data := rf.persister.ReadRaftState()
	if len(data) == 0 {
		return
	}
	var saved savedState
	if err := labgob.NewDecoder(bytes.NewReader(data)).Decode(&saved); err != nil {
		panic(err)
	}
	rf.currentTerm, rf.votedFor, rf.log = saved.CurrentTerm, saved.VotedFor, saved.Log
	rf.snapshot = rf.persister.ReadSnapshot()
	rf.commitIndex = rf.log.Base
}

// applier is the only goroutine that sends on applyCh. It never holds the lock while it does.
func (rf *Raft) applier() {
	for !rf.killed() {
		for _, msg := range rf.takeCommitted() {
			rf.applyCh <- msg
		}
		time.Sleep(pollInterval)
	}
}

// takeCommitted returns the messages that the service hasn't seen yet.
func (rf *Raft) takeCommitted() []raftapi.ApplyMsg {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if base := rf.log.Base; rf.lastApplied < base {
		rf.lastApplied = base
		return []raftapi.ApplyMsg{
			{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotTerm: rf.log.term(base), SnapshotIndex: base},
		}
	}
	messages := rf.log.collect(rf.lastApplied+1, rf.commitIndex, func(index int, e Entry) raftapi.ApplyMsg {
		return raftapi.ApplyMsg{CommandValid: true, Command: e.Command, CommandIndex: index}
	})
	rf.lastApplied = rf.commitIndex
	return messages
}

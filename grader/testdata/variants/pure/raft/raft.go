// Package raft is a correct solution whose rules are pure functions. Each takes a state and returns the next one.
// This file is the shell around them. It holds the lock, reads the clock, saves and sends.
package raft

import (
	"bytes"
	"log"
	"math/rand"
	"sync"
	"sync/atomic"
	"time"

	"raftlab.example/lab/labgob"
	"raftlab.example/lab/labrpc"
	"raftlab.example/lab/raftapi"
	"raftlab.example/lab/tester"
)

const (
	tickInterval      = 10 * time.Millisecond
	heartbeatInterval = 100 * time.Millisecond
)

type Raft struct {
	peers     []*labrpc.ClientEnd
	persister *tester.Persister
	applyCh   chan raftapi.ApplyMsg
	dead      atomic.Bool

	mu      sync.Mutex
	changed *sync.Cond
	s       state
}

func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan raftapi.ApplyMsg) raftapi.Raft {
	rf := &Raft{peers: peers, persister: persister, applyCh: applyCh}
	rf.changed = sync.NewCond(&rf.mu)
	rf.s = newState(me, len(peers), rf.readPersist()).withDeadline(randomDeadline())
	go rf.ticker()
	go rf.applier()
	return rf
}

func randomDeadline() time.Time {
	return time.Now().Add(time.Duration(400+rand.Intn(400)) * time.Millisecond)
}

// advance makes next the server's state, and saves it before any message leaves. The caller holds the lock.
func (rf *Raft) advance(next state, out ...message) {
	rf.s = next
	if rf.s.dirty {
		rf.persist()
		rf.s.dirty = false
	}
	if rf.s.lastApplied < rf.s.commitIndex {
		rf.changed.Signal()
	}
	for _, m := range out {
		go rf.send(m)
	}
}

func (rf *Raft) persist() {
	p := rf.s.toDisk()
	w := new(bytes.Buffer)
	e := labgob.NewEncoder(w)
	e.Encode(p.currentTerm)
	e.Encode(p.votedFor)
	e.Encode(p.lastIncludedIndex)
	e.Encode(p.log)
	rf.persister.Save(w.Bytes(), p.snapshot)
}

func (rf *Raft) readPersist() persistent {
	data := rf.persister.ReadRaftState()
	if len(data) == 0 {
		return persistent{votedFor: nobody, log: []LogEntry{{}}}
	}
	p := persistent{snapshot: rf.persister.ReadSnapshot()}
	d := labgob.NewDecoder(bytes.NewReader(data))
	if d.Decode(&p.currentTerm) != nil || d.Decode(&p.votedFor) != nil ||
		d.Decode(&p.lastIncludedIndex) != nil || d.Decode(&p.log) != nil {
		log.Fatal("cannot decode the saved state")
	}
	return p
}

func (rf *Raft) PersistBytes() int {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.persister.RaftStateSize()
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.s.currentTerm, rf.s.role == leader
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	next, index, ok := rf.s.propose(command)
	rf.advance(next)
	return index, next.currentTerm, ok
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.advance(rf.s.takeSnapshot(index, snapshot))
}

func (rf *Raft) Kill() {
	rf.dead.Store(true)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.changed.Signal()
}

func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	next, answer := onRequestVote(rf.s, *args, randomDeadline())
	rf.advance(next)
	*reply = answer
}

func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	next, answer := onAppendEntries(rf.s, *args, randomDeadline())
	rf.advance(next)
	*reply = answer
}

func (rf *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *InstallSnapshotReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	next, answer := onInstallSnapshot(rf.s, *args, randomDeadline())
	rf.advance(next)
	*reply = answer
}

// send makes one call and handles its reply. The leader's next heartbeat finds out about lost entries.
func (rf *Raft) send(m message) {
	switch args := m.args.(type) {
	case RequestVoteArgs:
		var reply RequestVoteReply
		if rf.peers[m.to].Call("Raft.RequestVote", &args, &reply) {
			rf.mu.Lock()
			defer rf.mu.Unlock()
			next, out := rf.s.onVoteReply(args, reply, time.Now())
			rf.advance(next, out...)
		}
	case AppendEntriesArgs:
		var reply AppendEntriesReply
		if rf.peers[m.to].Call("Raft.AppendEntries", &args, &reply) {
			rf.mu.Lock()
			defer rf.mu.Unlock()
			rf.advance(rf.s.onAppendReply(m.to, args, reply))
		}
	case InstallSnapshotArgs:
		var reply InstallSnapshotReply
		if rf.peers[m.to].Call("Raft.InstallSnapshot", &args, &reply) {
			rf.mu.Lock()
			defer rf.mu.Unlock()
			rf.advance(rf.s.onSnapshotReply(m.to, args, reply))
		}
	}
}

func (rf *Raft) ticker() {
	for !rf.dead.Load() {
		rf.mu.Lock()
		next, out := rf.s.tick(time.Now(), randomDeadline())
		rf.advance(next, out...)
		rf.mu.Unlock()
		time.Sleep(tickInterval)
	}
}

func (rf *Raft) applier() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	for !rf.dead.Load() {
		next, batch := rf.s.takeCommitted()
		if len(batch) == 0 {
			rf.changed.Wait()
			continue
		}
		rf.s = next
		rf.mu.Unlock()
		for _, msg := range batch {
			rf.applyCh <- msg
		}
		rf.mu.Lock()
	}
}

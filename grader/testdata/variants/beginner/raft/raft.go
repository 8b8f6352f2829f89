// Package raft is a correct solution as a beginner writes it: it polls, sends entries only with
// heartbeats, and halves nextIndex after a refusal.
package raft

import (
	"bytes"
	"math/rand"
	"sync"
	"time"

	"raftlab.example/lab/labgob"
	"raftlab.example/lab/labrpc"
	"raftlab.example/lab/raftapi"
	"raftlab.example/lab/tester"
)

type Entry struct {
	Term    int
	Command interface{}
}

type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd
	me        int
	persister *tester.Persister
	applyCh   chan raftapi.ApplyMsg

	term            int
	votedFor        int
	role            string
	deadline        time.Time
	log             []Entry // log[0] has the index base
	base            int
	snapshot        []byte
	commit, applied int
	next, match     []int
}

func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan raftapi.ApplyMsg) raftapi.Raft {
	rf := &Raft{peers: peers, me: me, persister: persister, applyCh: applyCh}
	rf.votedFor = -1
	rf.role = "follower"
	rf.resetTimer()
	rf.log = []Entry{{}}
	rf.readPersist(persister.ReadRaftState())
	go rf.ticker()
	go rf.applier()
	return rf
}

func (rf *Raft) last() int            { return rf.base + len(rf.log) - 1 }
func (rf *Raft) termAt(index int) int { return rf.log[index-rf.base].Term }
func (rf *Raft) PersistBytes() int    { return rf.persister.RaftStateSize() }
func (rf *Raft) Kill()                {}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.term, rf.role == "leader"
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role != "leader" {
		return -1, rf.term, false
	}
	rf.log = append(rf.log, Entry{rf.term, command})
	rf.persist()
	return rf.last(), rf.term, true
}

func (rf *Raft) persist() {
	w := new(bytes.Buffer)
	e := labgob.NewEncoder(w)
	e.Encode(rf.term)
	e.Encode(rf.votedFor)
	e.Encode(rf.base)
	e.Encode(rf.log)
	rf.persister.Save(w.Bytes(), rf.snapshot)
}

func (rf *Raft) readPersist(data []byte) {
	if len(data) == 0 {
		return
	}
	d := labgob.NewDecoder(bytes.NewReader(data))
	var t, v, b int
	var l []Entry
	d.Decode(&t)
	d.Decode(&v)
	d.Decode(&b)
	d.Decode(&l)
	rf.term, rf.votedFor, rf.base, rf.log = t, v, b, l
	rf.commit, rf.applied = b, b
	rf.snapshot = rf.persister.ReadSnapshot()
}

func (rf *Raft) see(term int) {
	if term > rf.term {
		rf.term = term
		rf.role = "follower"
		rf.votedFor = -1
		rf.persist()
	}
}

func (rf *Raft) resetTimer() {
	rf.deadline = time.Now().Add(time.Duration(400+rand.Intn(300)) * time.Millisecond)
}

func (rf *Raft) ticker() {
	for {
		rf.mu.Lock()
		if rf.role != "leader" && time.Now().After(rf.deadline) {
			rf.elect()
		}
		rf.mu.Unlock()
		time.Sleep(time.Duration(50+rand.Int63n(300)) * time.Millisecond)
	}
}

type RequestVoteArgs struct{ Term, Candidate, LastIndex, LastTerm int }

type RequestVoteReply struct {
	Term    int
	Granted bool
}

func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.see(args.Term)
	reply.Term = rf.term
	lastTerm := rf.termAt(rf.last())
	upToDate := args.LastTerm > lastTerm || args.LastTerm == lastTerm && args.LastIndex >= rf.last()
	if upToDate && args.Term == rf.term && (rf.votedFor == -1 || rf.votedFor == args.Candidate) {
		rf.votedFor = args.Candidate
		rf.persist()
		reply.Granted = true
		rf.resetTimer()
	}
}

func (rf *Raft) elect() {
	rf.term++
	rf.role = "candidate"
	rf.votedFor = rf.me
	rf.persist()
	rf.resetTimer()
	args := RequestVoteArgs{rf.term, rf.me, rf.last(), rf.termAt(rf.last())}
	votes := 1
	for i := range rf.peers {
		if i == rf.me {
			continue
		}
		go func() {
			var reply RequestVoteReply
			if !rf.peers[i].Call("Raft.RequestVote", &args, &reply) {
				return
			}
			rf.mu.Lock()
			defer rf.mu.Unlock()
			rf.see(reply.Term)
			if reply.Granted && rf.role == "candidate" && rf.term == args.Term {
				votes++
				if votes > len(rf.peers)/2 {
					rf.role = "leader"
					rf.next = make([]int, len(rf.peers))
					rf.match = make([]int, len(rf.peers))
					for j := range rf.next {
						rf.next[j] = rf.last() + 1
					}
					go rf.lead(rf.term)
				}
			}
		}()
	}
}

type AppendEntriesArgs struct {
	Term, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                       []Entry
}

type Reply struct {
	Term    int
	Success bool
}

// follow reports whether a request is from the current leader.
func (rf *Raft) follow(term int, reply *Reply) bool {
	rf.see(term)
	reply.Term = rf.term
	if term < rf.term {
		return false
	}
	rf.role = "follower"
	rf.resetTimer()
	return true
}

func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	prev := args.PrevLogIndex
	if !rf.follow(args.Term, reply) || prev > rf.last() || prev > rf.base && rf.termAt(prev) != args.PrevLogTerm {
		return
	}
	for k, e := range args.Entries {
		if i := prev + 1 + k; i > rf.last() || i > rf.base && rf.termAt(i) != e.Term {
			rf.log = append(rf.log[:i-rf.base], e)
		}
	}
	rf.commit = max(rf.commit, min(args.LeaderCommit, prev+len(args.Entries)))
	rf.persist()
	reply.Success = true
}

func (rf *Raft) lead(term int) {
	for {
		rf.mu.Lock()
		if rf.term != term {
			rf.mu.Unlock()
			return
		}
		for i := range rf.peers {
			if i == rf.me {
				continue
			}
			prev := rf.next[i] - 1
			if prev < rf.base {
				args := InstallSnapshotArgs{term, rf.base, rf.termAt(rf.base), rf.snapshot}
				go rf.send(i, term, "Raft.InstallSnapshot", &args, prev, rf.base)
			} else {
				args := AppendEntriesArgs{term, prev, rf.termAt(prev), rf.commit, append([]Entry{}, rf.log[prev+1-rf.base:]...)}
				go rf.send(i, term, "Raft.AppendEntries", &args, prev, rf.last())
			}
		}
		rf.mu.Unlock()
		time.Sleep(100 * time.Millisecond)
	}
}

func (rf *Raft) send(i, term int, method string, args interface{}, prev, last int) {
	var reply Reply
	if !rf.peers[i].Call(method, args, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.see(reply.Term)
	if rf.term != term {
		return
	}
	if !reply.Success {
		rf.next[i] = max(1, prev/2)
		return
	}
	rf.match[i], rf.next[i] = last, last+1
	n := 1
	for _, m := range rf.match {
		if m >= last {
			n++
		}
	}
	if n > len(rf.peers)/2 && last > rf.commit && rf.termAt(last) == term {
		rf.commit = last
	}
}

func (rf *Raft) applier() {
	for {
		rf.mu.Lock()
		var m raftapi.ApplyMsg
		if rf.applied < rf.base {
			rf.applied = rf.base
			m = raftapi.ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotTerm: rf.termAt(rf.base), SnapshotIndex: rf.base}
		} else if rf.applied < rf.commit {
			rf.applied++
			m = raftapi.ApplyMsg{CommandValid: true, Command: rf.log[rf.applied-rf.base].Command, CommandIndex: rf.applied}
		}
		rf.mu.Unlock()
		if m.CommandValid || m.SnapshotValid {
			rf.applyCh <- m
		} else {
			time.Sleep(10 * time.Millisecond)
		}
	}
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.base {
		rf.cut(index, rf.termAt(index), snapshot)
	}
}

type InstallSnapshotArgs struct {
	Term, LastIndex, LastTerm int
	Data                      []byte
}

func (rf *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	reply.Success = rf.follow(args.Term, reply)
	if reply.Success && args.LastIndex > rf.commit {
		rf.commit = args.LastIndex
		rf.cut(args.LastIndex, args.LastTerm, args.Data)
	}
}

func (rf *Raft) cut(index, term int, snapshot []byte) {
	log := []Entry{{Term: term}}
	if index <= rf.last() && rf.termAt(index) == term {
		log = append(log, rf.log[index+1-rf.base:]...)
	}
	rf.log, rf.base, rf.snapshot = log, index, snapshot
	rf.persist()
}

// Package raft is a test server that the grader compiles and runs once for each Go release, before it grades with that
// release.
//
// On request, the server sleeps, polls the clock, spins or overflows its stack. The grader checks that the sandbox
// handles each of these cases correctly.
package raft

import (
	"sync"
	"time"

	"github.com/raftlab/raftlab/labs/kit/labrpc"
	"github.com/raftlab/raftlab/labs/kit/raftapi"
	"github.com/raftlab/raftlab/labs/kit/tester"
)

// Raft has the methods of a student's Raft server, but implements no consensus. It only runs the commands that
// [Raft.Start] documents.
type Raft struct {
	mu        sync.Mutex
	persister *tester.Persister
	ticks     int
}

// Make starts a server whose timer fires every 10 ms. This tests that the sandbox notices when a server is idle, and
// wakes it at the right time.
func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan raftapi.ApplyMsg) raftapi.Raft {
	rf := &Raft{persister: persister}
	go func() {
		for {
			time.Sleep(10 * time.Millisecond)
			rf.mu.Lock()
			rf.ticks++
			rf.mu.Unlock()
		}
	}()
	return rf
}

// Start runs one of these commands, and returns the result as index:
//
//	"ticks"  returns the number of times that the 10 ms timer fired
//	"clock"  sleeps for 25 ms, and returns the elapsed nanoseconds
//	"busy"   polls the clock for 25 ms without sleeping, and returns the elapsed nanoseconds
//	"spin"   never returns, and never yields
//	"stack"  recurses until the stack overflows
func (rf *Raft) Start(command interface{}) (index int, term int, isLeader bool) {
	switch command {
	case "ticks":
		rf.mu.Lock()
		defer rf.mu.Unlock()
		return rf.ticks, 0, false
	case "clock":
		begin := time.Now()
		time.Sleep(25 * time.Millisecond)
		return int(time.Since(begin)), 0, false
	case "busy":
		begin := time.Now()
		for time.Since(begin) < 25*time.Millisecond {
		}
		return int(time.Since(begin)), 0, false
	case "spin":
		// The grader inserts sleeps into loops that look endless. This loop looks like it counts to an end, so it gets
		// none.
		for i := 0; i >= 0; i++ {
			index += i
		}
	case "stack":
		return recurse(1), 0, false
	}
	return -1, 0, false
}

//lint:ignore SA5007 the stack has to overflow
func recurse(n int) int { return recurse(n+1) + n }

func (rf *Raft) GetState() (int, bool)               { return 0, false }
func (rf *Raft) Snapshot(index int, snapshot []byte) {}
func (rf *Raft) PersistBytes() int                   { return rf.persister.RaftStateSize() }
func (rf *Raft) Kill()                               {}

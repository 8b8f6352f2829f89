package main

// This file is the simplest service: each line becomes a command, and the servers print
// the commands that they apply.

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/labrpc"
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/raft"
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/tester"
	"github.com/raftlab/raftlab/labs/kit/raftapi"
)

var lines = service{
	name:  "raft",
	help:  "Type a line, and it becomes a command in Raft's log.",
	todo:  "If your Raft is unfinished, write part 2 next: agreement.",
	start: startLines,
	connect: func(peers []*labrpc.ClientEnd) func(string) {
		return func(line string) { submit(peers, line) }
	},
}

// Lines is one server of the service.
type Lines struct {
	rf      raftapi.Raft
	applied atomic.Int64 // the index of the last command that was applied
}

func startLines(peers []*labrpc.ClientEnd, me int, disk *tester.Persister) (raftapi.Raft, any) {
	if disk.RaftStateSize() > 0 {
		// Raft doesn't save commitIndex, and a leader commits old entries only with a new one (5.4.2).
		fmt.Println("if the old commands don't appear, type a new one")
	}

	s := new(Lines)
	applyCh := make(chan raftapi.ApplyMsg)
	go s.apply(applyCh, disk)
	s.rf = raft.Make(peers, me, disk, applyCh)
	return s.rf, s
}

func (s *Lines) apply(applyCh chan raftapi.ApplyMsg, disk *tester.Persister) {
	for msg := range applyCh {
		if !msg.CommandValid {
			continue
		}
		fmt.Printf("applied %d: %v\n", msg.CommandIndex, msg.Command)
		if msg.CommandIndex == 1 && disk.RaftStateSize() == 0 {
			fmt.Println("has saved nothing. If your Raft is unfinished, write part 3 next: persistence.")
		}
		s.applied.Store(int64(msg.CommandIndex))
	}
}

// Started is the result of Raft's Start.
type Started struct {
	Index, Term int
	IsLeader    bool
}

// Start is an RPC handler that passes a line to Raft.
func (s *Lines) Start(line string, reply *Started) {
	reply.Index, reply.Term, reply.IsLeader = s.rf.Start(line)
}

// HasApplied is an RPC handler that reports whether the server has reached an index.
func (s *Lines) HasApplied(index int, reply *bool) {
	*reply = s.applied.Load() >= int64(index)
}

const pollInterval = 50 * time.Millisecond

// submit sends a line to the leader, and waits until it is applied or the leader has changed.
func submit(peers []*labrpc.ClientEnd, line string) {
	for ; ; time.Sleep(pollInterval) {
		leader, _ := findLeader(peers)
		if leader == -1 {
			continue
		}

		var started Started
		ok := peers[leader].Call("Lines.Start", line, &started)
		if ok && !started.IsLeader {
			continue
		}
		if !ok || !awaitApplied(peers[leader], started) {
			// Sending it again could apply it twice. The key/value lab solves that problem.
			fmt.Printf("S%d no longer leads, so %q may or may not be committed.\n", leader, line)
		}
		return
	}
}

// awaitApplied reports whether the leader applies a command before it loses its term.
func awaitApplied(leader *labrpc.ClientEnd, command Started) bool {
	for ; ; time.Sleep(pollInterval) {
		var applied bool
		var status Status
		ok := leader.Call("Lines.HasApplied", command.Index, &applied) &&
			leader.Call("Monitor.Status", struct{}{}, &status)
		if !ok || status.Term != command.Term {
			return false
		}
		if applied {
			return true
		}
	}
}

package main

// This file is the simplest service: each line becomes a command, and the servers print
// the commands that they apply.

import (
	"fmt"
	"sync"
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
	started sync.Map     // by index, the lines that this server took as leader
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
		line, wasStarted := s.started.LoadAndDelete(msg.CommandIndex)
		if wasStarted && line != msg.Command {
			fmt.Printf("lost %q: another command took index %d\n", line, msg.CommandIndex)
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
	if reply.IsLeader {
		s.started.Store(reply.Index, line)
	}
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
		if !leader.IsLeader {
			continue
		}

		var started Started
		ok := peers[leader.Server].Call("Lines.Start", line, &started)
		if ok && !started.IsLeader {
			continue
		}
		if !ok || !awaitApplied(peers, leader.Server, started) {
			// Sending it again could apply it twice. The key/value lab solves that problem.
			fmt.Printf(outcomeUnknown, leader.Server, line)
		}
		return
	}
}

// awaitApplied reports whether a server applies a command while it is still the leader.
func awaitApplied(peers []*labrpc.ClientEnd, server int, command Started) bool {
	for ; ; time.Sleep(pollInterval) {
		var applied bool
		ok := peers[server].Call("Lines.HasApplied", command.Index, &applied)
		leader, _ := findLeader(peers) // a server that is cut off doesn't know of its successor
		if !ok || leader.Term > command.Term || statusOf(peers[server]).Term != command.Term {
			return false
		}
		if applied {
			return true
		}
	}
}

// Package raft stands for the learner's package, so that the program compiles in this repository.
package raft

import (
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/labrpc"
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/tester"
	"github.com/raftlab/raftlab/labs/kit/raftapi"
)

// Make has the signature that the lab requires.
func Make([]*labrpc.ClientEnd, int, *tester.Persister, chan raftapi.ApplyMsg) raftapi.Raft {
	panic("this program only runs in a learner's folder")
}

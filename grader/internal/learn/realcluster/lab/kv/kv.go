// Package kv stands for the learner's package, so that the program compiles in this repository.
package kv

import (
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/labrpc"
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/tester"
	"github.com/raftlab/raftlab/labs/kit/kvapi"
)

// StartKVServer has the signature that the lab requires.
func StartKVServer([]*labrpc.ClientEnd, int, *tester.Persister, int) kvapi.Server {
	panic("this program only runs in a learner's folder")
}

// MakeClerk has the signature that the lab requires.
func MakeClerk([]*labrpc.ClientEnd) kvapi.Clerk {
	panic("this program only runs in a learner's folder")
}

package main

// This file runs your key/value service. It is only in folders that have the key/value lab.

import (
	"fmt"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/kv"
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/labrpc"
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/tester"
	"github.com/raftlab/raftlab/labs/kit/kvapi"
	"github.com/raftlab/raftlab/labs/kit/raftapi"
)

func init() {
	newest = service{name: "kv", help: storeHelp, todo: storeTodo, start: startStore, connect: connectStore}
}

const (
	storeHelp = `Type "put KEY VALUE", "append KEY VALUE" or "get KEY".`
	storeTodo = `If package kv is unfinished, write its part 1 next: service. "go run . -raft" runs only your Raft.`
)

// maxRaftState is the size in bytes at which a server should replace its log with a snapshot.
// It is small, so that you see a snapshot after a few dozen commands.
const maxRaftState = 2000

func startStore(peers []*labrpc.ClientEnd, me int, disk *tester.Persister) (raftapi.Raft, any) {
	server := kv.StartKVServer(peers, me, disk, maxRaftState)
	go warnOfLongLog(disk)
	return server.Raft(), server
}

func warnOfLongLog(disk *tester.Persister) {
	for disk.SnapshotSize() == 0 {
		time.Sleep(time.Second)
		if disk.RaftStateSize() > 8*maxRaftState && disk.SnapshotSize() == 0 {
			fmt.Println("has a long log, but no snapshot. If package kv is unfinished, write its part 3 next: snapshots.")
			return
		}
	}
}

func connectStore(peers []*labrpc.ClientEnd) func(string) {
	clerk := kv.MakeClerk(peers)
	return func(line string) { fmt.Println(runOperation(clerk, line)) }
}

// runOperation runs a line such as "put city New York", and returns the answer.
func runOperation(clerk kvapi.Clerk, line string) string {
	verb, rest, _ := strings.Cut(line, " ")
	key, value, hasValue := strings.Cut(strings.TrimSpace(rest), " ")

	var err kvapi.Err
	switch {
	case verb == "get" && key != "" && !hasValue:
		value, _, err = clerk.Get(key)
		if err == kvapi.OK {
			return fmt.Sprintf("%q", value)
		}
	case verb == "put" && hasValue:
		err = put(clerk, key, value)
	case verb == "append" && hasValue:
		err = clerk.Append(key, value)
	default:
		return storeHelp
	}

	if err == "" {
		return "The clerk returned no result. " + storeTodo
	}
	return string(err)
}

// put sets a key. Put needs the key's version, which another client may change at any time.
func put(clerk kvapi.Clerk, key, value string) kvapi.Err {
	for {
		_, version, _ := clerk.Get(key)
		if err := clerk.Put(key, value, version); err != kvapi.ErrVersion {
			return err
		}
	}
}

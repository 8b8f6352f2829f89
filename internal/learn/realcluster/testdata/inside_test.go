package main

// TestInsideTheFolder copies this file into a learner's folder, where it can call the program's functions.

import (
	"net"
	"sync/atomic"
	"testing"

	"raftlab.example/lab/labrpc"
	"raftlab.example/lab/raftapi"
)

// serve returns a connection to a new server with the receiver's RPC handlers.
func serve(t *testing.T, receiver any) *labrpc.ClientEnd {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go labrpc.Serve(listener, "test", receiver)
	return labrpc.Dial(listener.Addr().String(), "test")
}

// electing is a Raft that wins its election just after the first call of GetState.
type electing struct {
	raftapi.Raft
	calls atomic.Int32
}

func (rf *electing) GetState() (int, bool) { return 1, rf.calls.Add(1) > 1 }

func TestAnElectionIsNoSignOfUnfinishedCode(t *testing.T) {
	peers := []*labrpc.ClientEnd{serve(t, &Monitor{new(electing)})}
	if state := lastingState(peers, nil); state != hasLeader {
		t.Errorf("got %q, want %q", state, hasLeader)
	}
}

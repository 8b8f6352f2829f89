package main

// TestInsideTheFolder copies this file into a learner's folder, where it can call the program's functions.

import (
	"log"
	"net"
	"os"
	"strings"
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

type Sizes struct{}

func (Sizes) Take(_ []byte, _ *bool)       {}
func (Sizes) Give(size int, reply *[]byte) { *reply = make([]byte, size) }

// TestInsideTheFolder lowers maxSize to 1000 bytes.
func TestLargeMessagesGetAWarning(t *testing.T) {
	var warnings strings.Builder
	log.SetOutput(&warnings)
	defer log.SetOutput(os.Stderr)

	peer := serve(t, Sizes{})
	for size, want := range map[int]bool{900: true, 1000: false} {
		if ok := peer.Call("Sizes.Take", make([]byte, size), new(bool)); ok != want {
			t.Errorf("a request of %d bytes: got %v, want %v", size, ok, want)
		}
		if ok := peer.Call("Sizes.Give", size, new([]byte)); ok != want {
			t.Errorf("a reply of %d bytes: got %v, want %v", size, ok, want)
		}
	}
	for _, method := range []string{"Sizes.Take", "Sizes.Give"} {
		if strings.Count(warnings.String(), method) != 1 {
			t.Errorf("got the warnings %q, want one about %s", &warnings, method)
		}
	}
}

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

func monitor(me int, rf raftapi.Raft) *Monitor {
	m := &Monitor{me, rf, new(atomic.Pointer[[]int])}
	m.cut.Store(new([]int))
	return m
}

// steady is a Raft whose state never changes.
type steady struct {
	raftapi.Raft
	term     int
	isLeader bool
}

func (rf steady) GetState() (int, bool) { return rf.term, rf.isLeader }

// The console can't have waited for the first two servers, because their calls never return.
func TestAMinorityIsNotAwaited(t *testing.T) {
	var peers []*labrpc.ClientEnd
	for me := range 5 {
		peers = append(peers, serve(t, monitor(me, steady{term: 2, isLeader: me == 3})))
	}
	for _, frozen := range peers[:2] {
		frozen.IsCut = func() bool { select {} }
	}

	printReplies(peers, "Monitor.Cut", []int{})
	if leader := awaitLeader(peers); leader != 3 {
		t.Errorf("got the leader %d, want 3", leader)
	}
}

func TestTheMajoritysLeaderIsFound(t *testing.T) {
	// S0 is an old leader, and S1 has held many elections while it was cut off.
	var peers []*labrpc.ClientEnd
	for me, rf := range []steady{{nil, 1, true}, {nil, 9, false}, {nil, 2, false}, {nil, 2, false}, {nil, 2, true}} {
		peers = append(peers, serve(t, monitor(me, rf)))
	}
	if leader := awaitLeader(peers); leader != 4 {
		t.Errorf("got the leader %d, want 4", leader)
	}
}

// With PreVote, the followers that are cut off stay in the term of the leader, which can't commit anything.
func TestACutIsNoSignOfUnfinishedCode(t *testing.T) {
	var peers []*labrpc.ClientEnd
	for me := range 3 {
		m := monitor(me, steady{term: 1, isLeader: me == 0})
		m.Cut([]int{1, 2}, new(Status))
		peers = append(peers, serve(t, m))
	}

	state := describeState(peers)
	for strings.HasPrefix(state, "Raft needs a majority") { // a busy machine has delayed the answers
		state = describeState(peers)
	}
	if !strings.Contains(state, "heal") {
		t.Errorf("got %q, want the advice to heal the network", state)
	}
}

// awaitLeader asks again if a busy machine has delayed the answers.
func awaitLeader(peers []*labrpc.ClientEnd) int {
	for {
		if leader, _ := findLeader(peers); leader.IsLeader {
			return leader.Server
		}
	}
}

// The leader's term never ends, so this test hangs if runAt goes on asking for it.
func TestAnAnsweredLineIsNoLongerWatched(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()

	received := make(chan string, 1)
	connect := func([]*labrpc.ClientEnd) func(string) {
		return func(line string) { received <- line }
	}
	c := cluster{service{connect: connect}, []string{listener.Addr().String()}}
	go labrpc.Serve(listener, c.id(), monitor(0, steady{term: 1, isLeader: true}))

	runAt(c, 0, "hello")
	if line := <-received; line != "hello" {
		t.Errorf("the service got %q, want hello", line)
	}
}

// electing is a Raft that wins its election just after the first call of GetState.
type electing struct {
	raftapi.Raft
	calls atomic.Int32
}

func (rf *electing) GetState() (int, bool) { return 1, rf.calls.Add(1) > 1 }

func TestAnElectionIsNoSignOfUnfinishedCode(t *testing.T) {
	peers := []*labrpc.ClientEnd{serve(t, monitor(0, new(electing)))}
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

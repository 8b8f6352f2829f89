package main

// This file runs one server, and lets the console watch it and cut it off.

import (
	"fmt"
	"log"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/labrpc"
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/tester"
	"github.com/raftlab/raftlab/labs/kit/raftapi"
)

// dataDir holds the servers' files. Its name starts with a dot, so go and grade skip it.
const dataDir = ".cluster"

// startServer starts server me in this process.
func startServer(c cluster, me int) {
	// A restart doesn't heal the network, so copy the cut from a server that is running.
	var cut atomic.Pointer[[]int]
	cut.Store(new([]int))
	if _, others := findLeader(c.dial()); len(others) > 0 {
		cut.Store(&others[0].Cut)
	}

	isCutOff := func(server int) bool { return slices.Contains(*cut.Load(), server) }
	peers := c.dial()
	for i, peer := range peers {
		peer.IsCut = func() bool { return i != me && (isCutOff(me) || isCutOff(i)) }
	}

	// The port is also the lock on the server's file: only one process can listen on it.
	listener := listen(c.addrs[me])
	disk := openDisk(c, me)

	rf, handlers := c.start(peers, me, disk)
	go announce(rf, disk)
	go func() { log.Fatal(labrpc.Serve(listener, c.id(), rf, handlers, &Monitor{me, rf, &cut})) }()
}

func listen(addr string) net.Listener {
	listener, err := net.Listen("tcp", addr)
	if err != nil {
		log.Fatalf("%v\nIs a cluster running already? Stop it, or choose other addresses with -addrs.", err)
	}
	return listener
}

func openDisk(c cluster, me int) *tester.Persister {
	dir := filepath.Join(dataDir, c.id())
	if err := os.MkdirAll(dir, 0o777); err != nil {
		log.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dataDir, ".gitignore"), []byte("*\n"), 0o666); err != nil {
		log.Fatal(err)
	}

	file := filepath.Join(dir, fmt.Sprintf("S%d", me))
	disk, err := tester.OpenDisk(file)
	if err != nil {
		// With an empty disk, the server could vote twice in a term, or lose a committed command.
		log.Fatalf("%v\nA server must not forget its vote and its log, so this one won't start.\n"+
			"To start over without any data, stop all servers and delete %s.", err, dir)
	}
	if size := disk.RaftStateSize() + disk.SnapshotSize(); size > 0 {
		fmt.Printf("read %d bytes from %s\n", size, file)
	}
	return disk
}

// announce prints a line when the server wins an election, or has a snapshot of a new size.
func announce(rf raftapi.Raft, disk *tester.Persister) {
	ledTerm, snapshotSize := -1, disk.SnapshotSize()
	for range time.Tick(50 * time.Millisecond) {
		if term, isLeader := rf.GetState(); isLeader && term != ledTerm {
			ledTerm = term
			fmt.Printf("leads term %d\n", term)
		}
		if size := disk.SnapshotSize(); size != snapshotSize {
			snapshotSize = size
			fmt.Printf("saved a snapshot of %d bytes\n", size)
		}
	}
}

// A Monitor has a server's RPC handlers for the console, whose calls pass through any cut.
type Monitor struct {
	me  int
	rf  raftapi.Raft
	cut *atomic.Pointer[[]int] // the servers that are cut off from all others
}

// Status is a server's own view of the cluster. It is zero if the server hasn't answered.
type Status struct {
	Server, Term       int
	Answered, IsLeader bool
	Cut                []int

	HasLog                 bool // the server's Raft is a logTeller
	LogLength, CommitIndex int
}

// A logTeller is a Raft with an optional method, which adds its log to the status.
type logTeller interface {
	LogStatus() (length, commitIndex int)
}

func (s Status) String() string {
	text := fmt.Sprintf("term %d", s.Term)
	if s.HasLog {
		text += fmt.Sprintf(", log length %d, commit index %d", s.LogLength, s.CommitIndex)
	}
	if s.IsLeader {
		text += ", believes that it leads"
	}
	if slices.Contains(s.Cut, s.Server) {
		text += ", is cut off"
	}
	return text
}

// Status is an RPC handler.
func (m *Monitor) Status(_ struct{}, reply *Status) {
	*reply = Status{Server: m.me, Answered: true, Cut: *m.cut.Load()}
	reply.Term, reply.IsLeader = m.rf.GetState()
	if rf, ok := m.rf.(logTeller); ok {
		reply.HasLog = true
		reply.LogLength, reply.CommitIndex = rf.LogStatus()
	}
}

// Cut is an RPC handler that replaces the list of the servers that are cut off.
func (m *Monitor) Cut(servers []int, reply *Status) {
	m.cut.Store(&servers)
	m.Status(struct{}{}, reply)
}

func ask(peer *labrpc.ClientEnd, method string, args any) (status Status) {
	peer.Call(method, args, &status)
	return status
}

func statusOf(peer *labrpc.ClientEnd) Status { return ask(peer, "Monitor.Status", struct{}{}) }

// askAll asks all servers at once, so that a frozen one delays no other answer. Receive one
// Status for each server: after 0.3 s, a zero Status stands for each that is missing.
func askAll(peers []*labrpc.ClientEnd, method string, args any) <-chan Status {
	statuses := make(chan Status, 2*len(peers))
	for _, peer := range peers {
		go func() { statuses <- ask(peer, method, args) }()
		time.AfterFunc(300*time.Millisecond, func() { statuses <- Status{} })
	}
	return statuses
}

// findLeader returns a leader as soon as a majority has reported its term, or else a zero
// Status. It also returns the answers so far.
func findLeader(peers []*labrpc.ClientEnd) (leader Status, answers []Status) {
	statuses := askAll(peers, "Monitor.Status", struct{}{})
	serversInTerm := make(map[int]int)
	for range peers {
		status := <-statuses
		if status.Answered {
			answers = append(answers, status)
			serversInTerm[status.Term]++
		}
		if status.IsLeader && status.Term >= leader.Term {
			leader = status
		}
		if leader.IsLeader && serversInTerm[leader.Term] > len(peers)/2 {
			return leader, answers
		}
	}
	return Status{}, answers
}

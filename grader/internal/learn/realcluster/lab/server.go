package main

// This file runs one server.

import (
	"fmt"
	"log"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/labrpc"
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/tester"
	"github.com/raftlab/raftlab/labs/kit/raftapi"
)

// dataDir holds the servers' files. Its name starts with a dot, so go and grade skip it.
const dataDir = ".cluster"

// startServer starts server me in this process.
func startServer(c cluster, me int) {
	// The port is also the lock on the server's file: only one process can listen on it.
	listener := listen(c.addrs[me])
	disk := openDisk(c, me)

	rf, handlers := c.start(c.dial(), me, disk)
	go announce(rf, disk)
	go func() { log.Fatal(labrpc.Serve(listener, c.id(), rf, handlers, &Monitor{rf})) }()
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

// A Monitor tells the console about a server.
type Monitor struct{ rf raftapi.Raft }

// Status is a server's own view of the cluster.
type Status struct {
	Term     int
	IsLeader bool
}

// Status is an RPC handler.
func (m *Monitor) Status(_ struct{}, reply *Status) {
	reply.Term, reply.IsLeader = m.rf.GetState()
}

// findLeader asks all servers. It returns the leader with the highest term, or -1, and
// the number of servers that answered.
func findLeader(peers []*labrpc.ClientEnd) (leader, answers int) {
	leader, term := -1, 0
	for i, peer := range peers {
		var status Status
		if !peer.Call("Monitor.Status", struct{}{}, &status) {
			continue
		}
		answers++
		if status.IsLeader && status.Term >= term {
			leader, term = i, status.Term
		}
	}
	return leader, answers
}

// Package tester has the parts of the test framework that servers may use: the
// disk, and marks on the report's timeline.
//
// This version is for "go run ." and your own unit tests. grade replaces it with
// a simulated disk.
package tester

import (
	"log"
	"sync"
)

// Later labs add functions that only work in the tests. They panic with this message.
const stub = "run the tests with grade"

// Persister is a server's disk. It holds Raft's state and the service's snapshot.
type Persister struct {
	lock            sync.Mutex
	state, snapshot string // strings, so that no caller can change the saved bytes
	file            string // "" if the disk is only in memory
}

// MakePersister returns an empty disk in memory. Only your own unit tests need it.
func MakePersister() *Persister { return new(Persister) }

// Copy returns a new disk in memory with the same contents.
func (ps *Persister) Copy() *Persister {
	ps.lock.Lock()
	defer ps.lock.Unlock()
	return &Persister{state: ps.state, snapshot: ps.snapshot}
}

// Save replaces the state and the snapshot in one atomic step. If snapshot is
// nil, the old one is deleted.
func (ps *Persister) Save(raftstate []byte, snapshot []byte) {
	ps.lock.Lock()
	defer ps.lock.Unlock()
	if ps.state == string(raftstate) && ps.snapshot == string(snapshot) {
		return
	}

	if ps.file != "" {
		// If Save returned after an error, Raft would promise something that isn't on the disk.
		if err := replaceFile(ps.file, encodeDisk(raftstate, snapshot)); err != nil {
			log.Fatalf("cannot save, so this server stops: %v", err)
		}
	}
	ps.state, ps.snapshot = string(raftstate), string(snapshot)
}

// ReadRaftState returns the state that was saved last, or nothing.
func (ps *Persister) ReadRaftState() []byte { return []byte(ps.Copy().state) }

// RaftStateSize returns the size of the state in bytes.
func (ps *Persister) RaftStateSize() int { return len(ps.Copy().state) }

// ReadSnapshot returns the snapshot that was saved last, or nothing.
func (ps *Persister) ReadSnapshot() []byte { return []byte(ps.Copy().snapshot) }

// SnapshotSize returns the size of the snapshot in bytes.
func (ps *Persister) SnapshotSize() int { return len(ps.Copy().snapshot) }

// Annotate adds a mark to the report's timeline: the text desp in the row tag,
// with details. Outside the tests, it does nothing.
func Annotate(tag, desp, details string) {}

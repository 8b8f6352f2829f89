package tester

import "sync"

// Persister is a server's disk. It holds the Raft state and the service's snapshot,
// and Save replaces both atomically.
type Persister struct {
	mu       sync.Mutex
	state    []byte
	snapshot []byte
	save     func(state, snapshot []byte)
}

// MakePersister returns an empty Persister.
func MakePersister() *Persister { return &Persister{} }

// OpenPersister returns a Persister that contains state and snapshot, without copying them. Before each change, the
// Persister passes the new contents to the callback `save`, which must not retain them.
func OpenPersister(state, snapshot []byte, save func(state, snapshot []byte)) *Persister {
	return &Persister{state: state, snapshot: snapshot, save: save}
}

// Save replaces the Raft state and the snapshot. Passing a nil snapshot deletes the saved snapshot.
func (ps *Persister) Save(raftstate []byte, snapshot []byte) {
	if ps.save != nil {
		ps.save(raftstate, snapshot)
	}
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.state, ps.snapshot = clone(raftstate), clone(snapshot)
}

// ReadRaftState returns the Raft state, or an empty slice if there is none.
func (ps *Persister) ReadRaftState() []byte {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return clone(ps.state)
}

// RaftStateSize returns the size of the Raft state in bytes.
func (ps *Persister) RaftStateSize() int {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return len(ps.state)
}

// ReadSnapshot returns the snapshot, or an empty slice if there is none.
func (ps *Persister) ReadSnapshot() []byte {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return clone(ps.snapshot)
}

// SnapshotSize returns the size of the snapshot in bytes.
func (ps *Persister) SnapshotSize() int {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return len(ps.snapshot)
}

// Copy returns a Persister with the same content. Data saved to the copy does not survive a crash.
func (ps *Persister) Copy() *Persister {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return &Persister{state: clone(ps.state), snapshot: clone(ps.snapshot)}
}

// Checkpoint is the same as Copy. MIT's tester uses this name since 2026.
func (ps *Persister) Checkpoint() *Persister { return ps.Copy() }

func clone(b []byte) []byte {
	return append(make([]byte, 0, len(b)), b...)
}

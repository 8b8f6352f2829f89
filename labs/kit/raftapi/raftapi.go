package raftapi

// Raft is one server of a cluster that agrees on a log of commands.
type Raft interface {
	// Start proposes a command and returns immediately. It returns the index that the command will have if it is
	// committed, the current term, and whether this server believes that it is the leader. A server that is not the
	// leader ignores the command.
	Start(command interface{}) (index int, term int, isLeader bool)

	// GetState returns the current term, and whether this server believes that it is the leader.
	GetState() (term int, isLeader bool)

	// Snapshot passes a snapshot of the service's state up to and including index. Raft can
	// discard the log up to there.
	Snapshot(index int, snapshot []byte)

	// PersistBytes returns the size of the saved state, without the snapshot.
	PersistBytes() int

	// Kill tells the server that it is no longer needed.
	Kill()
}

// ApplyMsg is a message that Raft sends to the service on the apply channel. If CommandValid is set, it contains a
// committed command. If SnapshotValid is set, it contains a snapshot, which replaces the commands up to SnapshotIndex.
type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int

	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}

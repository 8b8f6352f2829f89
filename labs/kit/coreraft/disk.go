package coreraft

import (
	"bytes"

	"github.com/raftlab/raftlab/labs/kit/labgob"
	"github.com/raftlab/raftlab/raft"
)

// State is the Raft state that a server saves in its Persister, next to the snapshot.
type State struct {
	Term          int
	VotedFor      int // -1 if the server did not vote in Term
	SnapshotIndex int
	SnapshotTerm  int
	Log           []Entry // the entries after SnapshotIndex
}

// save saves the whole state, because a tester.Persister cannot save parts.
func (rf *Raft) save() {
	st, snapshot := rf.core.Status(), rf.core.Snapshot()
	s := State{
		Term: int(st.Term), VotedFor: server(st.Vote),
		SnapshotIndex: int(snapshot.Index), SnapshotTerm: int(snapshot.Term),
	}
	if st.Last >= st.First {
		s.Log = rf.entries(rf.core.Entries(st.First, st.Last))
	}

	// Use an encoder, as students do. Unlike labgob.Marshal, it can pad the state to its size in encoding/gob.
	var b bytes.Buffer
	err := labgob.NewEncoder(&b).Encode(&s)
	if err != nil {
		panic("raft: the log cannot be saved with this command: " + err.Error())
	}
	rf.persister.Save(b.Bytes(), snapshot.Data)
}

// savedState returns the state that was saved before a restart.
func (rf *Raft) savedState() (d raft.Disk) {
	b := rf.persister.ReadRaftState()
	if len(b) == 0 {
		return
	}
	var s State
	if err := labgob.Unmarshal(b, &s); err != nil {
		panic("raft: the saved state cannot be read: " + err.Error())
	}
	d.State = raft.State{Term: uint64(s.Term), Vote: id(s.VotedFor)}
	if s.SnapshotIndex > 0 {
		d.Snapshot = raft.Snapshot{
			Index: uint64(s.SnapshotIndex), Term: uint64(s.SnapshotTerm),
			Members: *members(len(rf.peers)), Data: rf.persister.ReadSnapshot(),
		}
	}
	d.Entries = rf.addCommands(d.Snapshot.Index, s.Log)
	return d
}

package raft

// Effects lists what the caller has to do, in the order of the fields. Later
// fields rely on earlier ones, and a crash may happen between any two.
//
// The slices are reused by the next call of Server.Effects. The entries in them
// and their data are never modified.
type Effects struct {
	// Write these to disk before sending Messages (section 5.2).
	//
	// If Snapshot is not nil, write Snapshot, State and Append in one atomic step.
	// They replace everything on disk. Otherwise write State (if Save is set) and
	// Append in one atomic step. Append replaces the saved log from
	// Append[0].Index to its end.
	Snapshot *Snapshot
	Save     bool
	State    State
	Append   []Entry

	// Messages to send. The network may lose, duplicate and reorder them.
	Messages []Message

	// If Restore is set, replace the service's state by Snapshot.Data. It is set
	// only for a snapshot from the leader. At a restart, the caller must load
	// Disk.Snapshot.Data without being asked (see New).
	Restore bool

	// Apply holds committed entries. In order, apply those whose Kind is Command,
	// and skip the others. Until it restarts, the server returns no index twice.
	Apply []Entry

	// Reads answers calls to Server.ReadIndex. By now, the service's state is
	// recent enough for every read that is OK.
	Reads []Read
}

// Durable reports whether there is anything to write to disk.
func (fx *Effects) Durable() bool { return fx.Snapshot != nil || fx.Save || len(fx.Append) > 0 }

// Effects returns what has to happen because of the inputs since the last call.
// A leader packs pending entries into messages only here.
func (s *Server) Effects() *Effects {
	if s.role == Leader {
		s.advanceCommit() // a single-server cluster receives no replies
		for _, p := range s.peers {
			s.replicate(p)
		}
		s.sentRound = s.round
	}

	fx := &s.fx
	state := State{Term: s.term, Vote: s.vote}
	fx.Save, fx.State = state != s.written, state
	s.written = state

	fx.Snapshot, fx.Restore = nil, false
	if s.saveSnapshot {
		snapshot := s.snapshot
		fx.Snapshot, fx.Restore, fx.Save = &snapshot, s.restoreSnapshot, true
		s.log.saved = s.log.base.Index
		s.saveSnapshot, s.restoreSnapshot = false, false
	}

	fx.Append = s.log.slice(s.log.saved+1, s.log.last())
	s.log.saved = s.log.last()

	fx.Messages, s.out = s.out, fx.Messages[:0]

	fx.Apply = nil
	if s.log.commit > s.log.applied {
		fx.Apply = s.log.slice(s.log.applied+1, s.log.commit)
		s.log.applied = s.log.commit
	}

	s.answerReads()
	fx.Reads, s.answered = s.answered, fx.Reads[:0]
	return fx
}

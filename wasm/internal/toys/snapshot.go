package toys

// This file handles the snapshots and the disk of a Raft server (type replica), and formats its log entries. Functions
// append their effects for the simulator to fx, and return the slice.

import (
	"strconv"
	"time"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/raft"
)

// maybeCompact takes a snapshot if the log contains at least SnapshotEvery applied entries. It reports whether it took
// one.
func (s *replica) maybeCompact() bool {
	every := uint64(s.settings.SnapshotEvery)
	if every == 0 || s.applied < s.core.Status().First+every-1 {
		return false
	}
	return s.core.Compact(s.applied, s.service.snapshot(s.settings.Sessions == SessionsSaved)) == nil
}

// startCore starts the core from the saved state.
//
// A restart without persistence ignores the disk, but doesn't erase it, and shared links depend on that. So new records
// can follow old data that they don't fit, such as entry 1 after a snapshot at index 5. startCore then skips the oldest
// writes until the rest is valid. It never skips a write made since that restart, because those are valid on their own.
func (s *replica) startCore(saved sim.Disk, now time.Duration) error {
	for {
		disk, err := raft.ReadDisk(saved.State, saved.Snapshot, saved.WAL)
		if err == nil {
			s.core, err = raft.New(s.cfg, disk, now)
		}
		if err == nil || len(saved.WAL) == 0 {
			return err
		}

		if len(saved.State) > 0 {
			saved.State, saved.Snapshot = nil, nil
		} else {
			saved.WAL = saved.WAL[1:]
		}
	}
}

// restoreFromDisk runs when the server boots. It restores the service from the saved snapshot, and reports the saved
// log to the simulator.
func (s *replica) restoreFromDisk(fx []sim.Effect) []sim.Effect {
	st := s.core.Status()
	if snap := s.core.Snapshot(); snap.Index > 0 {
		s.applied = snap.Index
		s.service.restore(snap.Data)
		fx = append(fx, sim.Effect{Kind: sim.LogCompact, Index: snap.Index, Term: snap.Term})
		fx = s.noteValue(fx)
	}
	if st.Last >= st.First {
		fx = reportLogWrite(fx, st.First, s.core.Entries(st.First, st.Last))
	}
	return fx
}

// save appends the disk writes that Raft's output requires, and reports the log's changes to the simulator. A snapshot
// rewrites the whole disk. Any other change is appended to the write-ahead log.
func save(fx []sim.Effect, out *raft.Effects) []sim.Effect {
	if !out.Durable() {
		return fx
	}

	if snap := out.Snapshot; snap != nil {
		fx = append(fx,
			sim.Effect{Kind: sim.Save, Data: raft.AppendImage(nil, out), More: snap.Data},
			sim.Effect{Kind: sim.LogCompact, Index: snap.Index, Term: snap.Term})
	} else {
		fx = append(fx, sim.Effect{Kind: sim.WriteAhead, Data: raft.AppendRecord(nil, out)})
	}
	if len(out.Append) > 0 {
		fx = reportLogWrite(fx, out.Append[0].Index, out.Append)
	}
	return fx
}

// entryText returns the display text of a log entry. A command is returned unchanged. A membership entry becomes
// "members 5", or "members 3+5" during joint consensus.
func entryText(e *raft.Entry) []byte {
	if e.Kind != raft.MembershipChange {
		return e.Data
	}
	m, err := e.Membership()
	if err != nil {
		return e.Data
	}

	b := []byte("members ")
	if m.Joint() {
		b = append(strconv.AppendInt(b, int64(len(m.Outgoing)), 10), '+')
	}
	return strconv.AppendInt(b, int64(len(m.Voters)), 10)
}

// firstServers returns the Raft IDs 1 to n.
func firstServers(n int) []raft.ID {
	ids := make([]raft.ID, n)
	for i := range ids {
		ids[i] = raft.ID(i + 1)
	}
	return ids
}

// formatInterval formats a time interval in milliseconds, such as "1200-3200".
func formatInterval(from, to time.Duration) string {
	return strconv.FormatInt(from.Milliseconds(), 10) + "-" + strconv.FormatInt(to.Milliseconds(), 10)
}

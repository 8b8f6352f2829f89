package toys

import (
	"strconv"
	"time"

	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/raft"
)

// maybeCompact replaces the log by a snapshot if it is time, and reports whether it did.
func (s *replica) maybeCompact() bool {
	every := uint64(s.settings.SnapshotEvery)
	if every == 0 || s.applied < s.core.Status().First+every-1 {
		return false
	}
	return s.core.Compact(s.applied, s.service.snapshot(s.settings.Sessions == SessionsSaved)) == nil
}

// restoreFromDisk loads the service from the snapshot on disk, and shows the log there.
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

// save writes to disk what the core wants there, and shows how the log changes.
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

// entryText is what an entry shows: a command as it is, a membership as "members 5",
// and "members 3+5" while the change is under way.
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

func firstServers(n int) []raft.ID {
	ids := make([]raft.ID, n)
	for i := range ids {
		ids[i] = raft.ID(i + 1)
	}
	return ids
}

// formatInterval writes a stretch of time as "1200-3200", in milliseconds.
func formatInterval(from, to time.Duration) string {
	return strconv.FormatInt(from.Milliseconds(), 10) + "-" + strconv.FormatInt(to.Milliseconds(), 10)
}

package guest

import (
	"github.com/raftlab/raftlab/labs/kit/sched"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// service is what runs on the student's Raft. It applies commands and takes snapshots.
// Its state is a digest of the commands.
type service struct {
	s      *server
	every  int // take a snapshot at each index that this number divides; 0: never
	digest wire.Digest
	paused bool
	wake   chan struct{} // tells run that paused has changed
	buf    []byte
	env    *Env // for what differs between years
}

func (v *service) pause(p bool) {
	v.paused = p
	hide()
	select {
	case v.wake <- struct{}{}:
	default:
	}
	show()
}

// run reads the apply channel. Like the lab's service, it calls Snapshot itself, so a
// server that holds its lock while it sends to the channel gets stuck.
func (v *service) run(recv func(wake <-chan struct{}) (Msg, Received)) {
	v.unwrap()
	for {
		for v.paused && !v.env.AlwaysReads {
			<-v.wake
		}
		m, got := recv(v.wake)
		switch got {
		case Woken:
			continue
		case Closed:
			return
		}
		sched.Point()
		switch {
		case v.isSnapshot(&m):
			v.restore(&m)
		case m.CommandValid:
			v.apply(&m)
		}
	}
}

// isSnapshot reads the flags of a message as the course's tester does, which matters if both are set. In tests with
// snapshots, that tester looks at SnapshotValid first. In the others, it only looks at CommandValid.
func (v *service) isSnapshot(m *Msg) bool {
	withSnapshots := v.every != 0 || len(m.Snapshot) > 0
	return m.SnapshotValid && (withSnapshots || !m.CommandValid)
}

// bothFlags returns the Flag of the frame that reports m: 1 if it claims to be both a command and a snapshot.
func bothFlags(m *Msg) byte {
	if m.CommandValid && m.SnapshotValid {
		return 1
	}
	return 0
}

// unwrap restores a saved snapshot to which Raft has added its own data. Only the year that redelivers commands
// allows that, because its tests never read the saved snapshot.
func (v *service) unwrap() {
	if !v.env.Redelivers || v.digest.Index > 0 {
		return
	}
	if d, ok := wire.FindDigest(v.env.Snapshot); ok {
		v.digest = d
		v.s.emit(&wire.Frame{Kind: wire.FxApplySnapshot, A: d.Index, X: d.Append(nil)})
	}
}

func (v *service) apply(m *Msg) {
	index := m.CommandIndex
	if v.env.Redelivers && index >= 0 && uint64(index) <= v.digest.Index {
		return
	}
	v.buf = wire.AppendCommand(v.buf[:0], m.Command)
	v.digest.Apply(v.buf)
	v.digest.Index = positive(index)
	v.s.emit(&wire.Frame{Kind: wire.FxApply, Flag: bothFlags(m), A: uint64(index), X: v.buf})
	if v.every == 0 || index%v.every != 0 {
		return
	}
	<-v.s.ready
	if rf, ok := v.s.node.Raft.(snapshotter); ok {
		rf.Snapshot(index, v.digest.Append(nil))
	}
}

func (v *service) restore(m *Msg) {
	if ask := v.env.CondInstall; ask != nil {
		<-v.s.ready
		if !ask(v.s.node.Raft, m.SnapshotTerm, m.SnapshotIndex, m.Snapshot) {
			return
		}
	}
	if d, err := wire.ParseDigest(m.Snapshot); err == nil {
		v.digest = d
	}
	v.s.emit(&wire.Frame{
		Kind: wire.FxApplySnapshot, Flag: bothFlags(m),
		A: uint64(m.SnapshotIndex), B: positive(m.SnapshotTerm), X: m.Snapshot,
	})
}

package script

// This file checks that an rsm's snapshot for index i has the state after entry i.
//
// The kit's state machine numbers its writes. The kit reports the log index of a write when its Submit returns, and the
// index and the number of writes of a snapshot when Raft saves it. A snapshot with n writes is right if write n is at
// or before its index, and write n+1 is after it. That holds with any number of no-ops, reads and batches in the log.

import (
	"strconv"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/history"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/tester"
)

// A machineID identifies the state machine of a server between two restarts.
type machineID struct {
	server      int
	incarnation int
}

// A machineIndex is the log index of a write or a snapshot of one state machine.
type machineIndex struct {
	machineID
	index uint64
}

// A snapshotChecker compares snapshots with writes, which it may get in any order.
type snapshotChecker struct {
	writes    map[uint64]machineIndex   // by the write's number, from 1
	snapshots map[uint64][]machineIndex // by their number of writes
	gapless   uint64                    // all writes up to this number are known
	diverged  bool                      // two writes got the same number, so numbers no longer identify writes
}

func newSnapshotChecker() *snapshotChecker {
	return &snapshotChecker{writes: map[uint64]machineIndex{}, snapshots: map[uint64][]machineIndex{}}
}

func (c *snapshotChecker) addWrite(number uint64, write machineIndex) *check.Violation {
	c.diverged = c.diverged || c.writes[number].index != 0
	c.writes[number] = write

	// A write that closes a gap makes the later ones count for all machines.
	last := number
	for c.writes[c.gapless+1].index != 0 {
		c.gapless++
		last = c.gapless
	}
	for count := number - 1; count <= last; count++ {
		for _, snapshot := range c.snapshots[count] {
			if v := c.judge(count, snapshot); v != nil {
				return v
			}
		}
	}
	return nil
}

func (c *snapshotChecker) addSnapshot(count uint64, snapshot machineIndex) *check.Violation {
	c.snapshots[count] = append(c.snapshots[count], snapshot)
	return c.judge(count, snapshot)
}

// indexOf returns the index of a write, or 0 if it isn't known for this machine. After a gap in the numbers, the
// leader's machine may have miscounted, and the other machines must not be blamed for that.
func (c *snapshotChecker) indexOf(number uint64, machine machineID) uint64 {
	write := c.writes[number]
	if c.diverged || (number > c.gapless && write.machineID != machine) {
		return 0
	}
	return write.index
}

// judge returns a violation if a snapshot with `count` writes is known not to match its index. The text doesn't say
// which write is missing or extra, because the machine may have skipped or repeated any earlier entry.
func (c *snapshotChecker) judge(count uint64, snapshot machineIndex) *check.Violation {
	var message, found i18n.Text
	last, next := c.indexOf(count, snapshot.machineID), c.indexOf(count+1, snapshot.machineID)
	switch {
	case last > snapshot.index:
		message = i18n.Sprintf(
			"server %d's snapshot for index %d contains too many writes",
			"服务器 %d 为索引 %d 生成的快照包含了多余的写入", snapshot.server, snapshot.index)
		found = i18n.Sprintf(
			"a write count of %d, which the log reaches only at entry %d",
			"写入次数为 %d，而日志到条目 %d 才达到这个次数", count, last)
	case next != 0 && next <= snapshot.index:
		message = i18n.Sprintf(
			"server %d's snapshot for index %d contains too few writes",
			"服务器 %d 为索引 %d 生成的快照缺少写入", snapshot.server, snapshot.index)
		found = i18n.Sprintf(
			"a write count of %d, which the log already exceeds at entry %d",
			"写入次数为 %d，而日志到条目 %d 就已超过这个次数", count, next)
	default:
		return nil
	}
	return &check.Violation{
		Property: check.SnapshotIntegrity, Check: tester.SnapshotIndex, Server: snapshot.server, Peer: -1,
		Message: message, Found: found,
		Expected: i18n.Sprintf("the state right after entry %d", "刚应用完条目 %d 时的状态", snapshot.index),
	}
}

// A snapshotWatcher checks each saved snapshot whose index the kit knows.
type snapshotWatcher struct{ r *runner }

func (w snapshotWatcher) Watch(rec *sim.Record) {
	if rec.Kind == sim.RecSave && rec.Index != 0 {
		machine := machineID{rec.Node, w.r.cluster.Incarnation(rec.Node)}
		w.r.reportSnapshot(w.r.snapshots.addSnapshot(rec.Term, machineIndex{machine, rec.Index}))
	}
}

// checkSnapshotsAround checks the snapshots next to a write whose Submit has returned on this machine.
func (r *runner) checkSnapshotsAround(o *history.Operation, machine machineID) {
	if o.Op != "append" || len(o.Results) != 2 || o.GotVersion > r.lastOperationID {
		return
	}
	if index, err := strconv.ParseUint(o.Results[1], 10, 64); err == nil {
		r.reportSnapshot(r.snapshots.addWrite(o.GotVersion, machineIndex{machine, index}))
	}
}

// reportSnapshot reports v unless it is nil. The run continues if RunConfig.Tolerate lists the check.
func (r *runner) reportSnapshot(v *check.Violation) {
	if v != nil {
		v.Time = r.cluster.Now()
		r.checker.Report(v)
	}
}

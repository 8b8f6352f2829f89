package script

import (
	"bytes"
	"fmt"
	"strings"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/history"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// shortLogWrites is the maximum number of small writes that c.short_log makes while it waits for the logs to shrink.
// It allows for several snapshots, because Raft may ignore a snapshot that comes too early.
const shortLogWrites = 50

// mShortLog implements c.short_log, which checks that snapshots keep each server's saved state within a limit in
// bytes. It first writes at least that many bytes, so that a log without snapshots would exceed the limit.
func (r *runner) mShortLog(a call) (starlark.Value, error) {
	limit := 0
	if err := a.unpack("limit", &limit); err != nil {
		return nil, err
	}
	// If the test doesn't ask the servers to take snapshots, the log may have any size.
	if r.test.Config.SnapshotEvery+r.test.Config.MaxRaftState == 0 {
		return starlark.None, r.checkNoSnapshots()
	}

	r.recordInner("c.calm()")
	if _, err := r.mCalm(call{name: a.name}); err != nil {
		return nil, err
	}

	if err := r.fillLog(limit); err != nil {
		return nil, err
	}

	// Make small writes until every server has shortened its log.
	writes := shortLogWrites
	if r.has(wire.AllowsLongLog) && r.lab.Service.Model == "" && !r.has(wire.CourseWorkloads) {
		writes = max(writes, limit/courseCommandSize)
	}
	for k := 0; k < writes && r.maxStateSize() > limit; k++ {
		if err := r.growLog(0); err != nil {
			return nil, err
		}
		soon := r.cluster.Now() + 10*sim.Millisecond
		if _, err := r.wait(soon, func() bool { return r.cluster.Now() >= soon }); err != nil {
			return nil, err
		}
	}

	for n := 0; n < r.cluster.Servers(); n++ {
		// In a test that MIT's course doesn't have, an oversized log may get just a remark ("advice") instead of
		// failing. But the server must have a snapshot, or else a program that never takes snapshots would pass.
		advice := r.hasRelaxedLimits() && limit == r.lab.MaxLog && len(r.cluster.Disk(n).Snapshot) > 0
		_, err := r.mBudget(call{name: a.name, args: starlark.Tuple{
			starlark.String(check.LogSize), textValue{r.nameOfStateSize(n)},
			starlark.MakeInt(r.stateSize(n)), starlark.MakeInt(limit), starlark.String("bytes"), starlark.Bool(advice),
		}})
		if err != nil {
			return nil, err
		}
	}
	return starlark.None, nil
}

// fillLog adds at least `limit` bytes to every server's log.
func (r *runner) fillLog(limit int) error {
	if r.has(wire.CourseWorkloads) && r.lab.Service.Model == "" {
		return r.commitCourseCommands(limit)
	}

	size := limit
	if r.lab.Service.Model != "" {
		// This lab tests a service on top of Raft, which takes a snapshot when Raft's state reaches maxraftstate
		// bytes. As in MIT's tests, `limit` is usually 8 * maxraftstate, so a write of limit/8 bytes triggers a
		// snapshot.
		size = limit / 8
	}
	for written := 0; written < limit; written += size {
		if err := r.growLog(size); err != nil {
			return err
		}
	}
	return nil
}

// nameOfStateSize names the measurement of server n's saved state.
func (r *runner) nameOfStateSize(n int) i18n.Text {
	disk := r.cluster.Disk(n)
	if r.has(wire.SnapshotOfAll) && len(disk.Snapshot) > 0 && bytes.Contains(disk.State, disk.Snapshot) {
		return i18n.Sprintf(
			"size of server %d's saved state, which contains a copy of the snapshot",
			"服务器 %d 保存的状态（其中含有快照的副本）的大小", n)
	}
	return i18n.Sprintf("size of server %d's saved state without the snapshot", "服务器 %d 保存的状态（不含快照）的大小", n)
}

// checkNoSnapshots checks that a service took no snapshots in a test that sets no maxraftstate. It does nothing in a
// lab that tests only Raft.
func (r *runner) checkNoSnapshots() error {
	for n := 0; r.lab.Service.Model != "" && n < r.cluster.Servers(); n++ {
		if size := len(r.cluster.Disk(n).Snapshot); size > 0 {
			v := &check.Violation{
				Property: check.LogSize, Server: n, Peer: -1,
				Message: i18n.Sprintf(
					"server %d saved a snapshot although maxraftstate is -1",
					"maxraftstate 为 -1，但服务器 %d 保存了快照", n),
				Expected: i18n.New("no snapshot", "没有快照"),
				Found:    i18n.Sprintf("a snapshot of %d bytes", "%d 字节的快照", size),
			}
			if !r.hasRelaxedLimits() {
				return r.violate(v)
			}
			r.advise(v)
		}
	}
	return nil
}

// growLog adds at least the given number of bytes to every server's log.
func (r *runner) growLog(size int) error {
	// Start the text with the current simulated time. That makes it unique, yet the same when the run is replayed from
	// a scenario file.
	text := fmt.Sprintf("%d:%s", r.cluster.Now()/sim.Microsecond, strings.Repeat(".", size))
	switch {
	case r.lab.Service.Model == "": // the lab tests only Raft, so call Start
		_, err := r.mCommit(call{name: "commit",
			args: starlark.Tuple{starlark.String(text), starlark.MakeInt(r.cluster.Servers())}})
		return err
	case r.test.Config.Component != "": // the test runs the replicated state machine without clients, so call Submit
		leader, err := r.mWaitLeader(call{name: "wait_leader"})
		if err == nil {
			_, err = r.mSubmit(call{name: "submit", args: starlark.Tuple{leader, starlark.String(text)}})
		}
		return err
	}

	// The lab has a service with clients, so write through client 0. Put needs the key's current version.
	get := &history.Operation{Op: "get", Key: "log"}
	r.recordInner(`c.get(0, "log", wait = False)`)
	if err := r.clerkCall(get, 0, get.Key); err != nil {
		return err
	}

	put := &history.Operation{Op: "put", Key: get.Key, Value: text, Version: get.GotVersion}
	r.recordInner(fmt.Sprintf(`c.put(0, "log", %q, %d, wait = False)`, put.Value, put.Version))
	return r.clerkCall(put, 0, put.Key, put.Value)
}

// recordInner adds a line of Starlark to the script that will replay this run. It is for actions that a method such as
// c.short_log takes internally. It does nothing if the run is not being recorded.
func (r *runner) recordInner(line string) {
	if r.recorder != nil {
		r.recorder.Line(r.cluster.Now(), line)
	}
}

func (r *runner) maxStateSize() int {
	longest := 0
	for n := 0; n < r.cluster.Servers(); n++ {
		longest = max(longest, r.stateSize(n))
	}
	return longest
}

// stateSize returns the size in bytes of a server's saved state without the snapshot.
func (r *runner) stateSize(n int) int {
	d := r.cluster.Disk(n)
	size := len(d.State)
	for _, rec := range d.WAL {
		size += len(rec)
	}
	return size
}

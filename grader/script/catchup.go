package script

import (
	"fmt"
	"slices"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/sim"
)

// catchUpTimeout is longer than a call to an unreachable server can take to fail. A leader may
// wait for that before it calls the server again.
const catchUpTimeout = 20 * sim.Second

// briefCatchUpWait is how long catch_up waits before it gives a command to a leader that is known to repair
// logs only with new commands. It is no limit: no test fails when it has passed.
const briefCatchUpWait = 500 * sim.Millisecond

// mCatchUp waits until every reachable server has applied what the leader has applied. No new
// command helps them, because it would also repair a follower that is stuck.
//
// Some leaders always wait for a new command. That is one mistake, for which agreement/lossy_link takes
// points. So they get a command here, and the test goes on. A test must therefore not count on the log's length or
// on the leader after this call.
func (r *runner) mCatchUp(a call) (starlark.Value, error) {
	within := duration(catchUpTimeout)
	if err := a.unpack("within?", &within); err != nil {
		return nil, err
	}
	return starlark.None, r.withoutPauses(func() error { return r.requireCatchUp(sim.Time(within), r.checker.KnownCommitted) })
}

// A targetIndex returns the index that all servers must apply under a leader.
type targetIndex func(leader int) uint64

// requireCatchUp does the work of mCatchUp.
func (r *runner) requireCatchUp(within sim.Time, index targetIndex) error {
	r.noteTimeLimit(forCatchUp, duration(within))
	wait := r.catchUp
	if r.lazyRepair {
		wait = r.catchUpBriefly
	}
	leader, err := wait(within, index)
	if err != nil || (leader >= 0 && len(r.serversBehind(index(leader))) == 0) {
		return err
	}
	v := r.catchUpViolation(leader, within, index)
	if leader < 0 || r.lab.Service.Model != "" {
		return r.violate(v)
	}
	v.Time = r.cluster.Now()
	v = r.findDeadlock(v)
	if v.Property == check.Recovery {
		repaired, err := r.commitNewCommand()
		if err == nil && repaired && !r.lazyRepair {
			r.lazyRepair, err = r.repairsLazily(leader)
		}
		if err != nil || (repaired && r.lazyRepair) {
			return err
		}
	}
	return r.report(v)
}

// catchUp waits until every reachable server has reached the goal, and returns
// the leader. After a timeout, some are still behind, or the leader is -1.
func (r *runner) catchUp(within sim.Time, index targetIndex) (leader int, err error) {
	_, err = r.wait(r.cluster.Now()+within, func() bool {
		leader = r.settledLeader()
		return leader >= 0 && len(r.serversBehind(index(leader))) == 0
	})
	return leader, err
}

// catchUpBriefly is like catchUp, but after briefCatchUpWait it waits only for a leader.
func (r *runner) catchUpBriefly(within sim.Time, index targetIndex) (leader int, err error) {
	end := r.cluster.Now() + within
	leader, err = r.catchUp(min(briefCatchUpWait, within), index)
	if err == nil && leader < 0 {
		_, err = r.wait(end, func() bool { return r.settledLeader() >= 0 })
		leader = r.settledLeader()
	}
	return leader, err
}

// commitNewCommand gives the leader a new command, and reports whether all reachable servers apply it.
func (r *runner) commitNewCommand() (bool, error) {
	// The time makes the text unique. A scenario that repeats this run generates the same text.
	cmd, err := r.encodeCommand(starlark.String(fmt.Sprintf("%d:", r.cluster.Now()/sim.Microsecond)))
	if err != nil {
		return false, err
	}
	return r.commitBefore(&commitCall{cmd: cmd, servers: len(r.reachable()), retry: true}, r.cluster.Now()+commitTimeout)
}

// repairsLazily reports whether a follower that was cut off stays behind until there is a new command,
// although nothing else has happened to it.
func (r *runner) repairsLazily(leader int) (bool, error) {
	reach := r.reachable()
	if len(reach) <= r.cluster.Servers()/2+1 {
		return false, nil
	}
	follower := reach[0]
	if follower == leader {
		follower = reach[1]
	}
	server := starlark.Tuple{starlark.MakeInt(follower)}
	r.recordInner(fmt.Sprintf("c.isolate(%d)", follower))
	if _, err := r.mIsolate(call{name: "isolate", args: server}); err != nil {
		return false, err
	}
	term := r.cluster.Status(follower).Term
	if ok, err := r.commitNewCommand(); err != nil || !ok {
		return false, err
	}
	// In a new term, the next leader doesn't know yet what this server lacks.
	_, err := r.wait(r.cluster.Now()+5*sim.Second, func() bool { return r.cluster.Status(follower).Term > term })
	if err != nil {
		return false, err
	}
	r.recordInner(fmt.Sprintf("c.rejoin(%d)", follower))
	if _, err := r.mRejoin(call{name: "rejoin", args: server}); err != nil {
		return false, err
	}
	leader, err = r.catchUp(8*sim.Second, r.checker.KnownCommitted) // a call to the server that was cut off may last 7 s
	if err != nil || leader < 0 || !slices.Contains(r.serversBehind(r.checker.KnownCommitted(leader)), follower) {
		return false, err
	}
	return r.commitNewCommand()
}

// catchUpViolation returns the violation for servers that are still behind, or that don't follow a leader.
func (r *runner) catchUpViolation(leader int, within sim.Time, target targetIndex) *check.Violation {
	if leader < 0 {
		return &check.Violation{
			Property: check.LeaderElected, Server: -1, Peer: -1,
			Message: i18n.Sprintf(
				"after %d ms, the servers %v still don't follow one leader",
				"%d 毫秒之后，服务器 %v 仍没有跟随同一个领导者", within/sim.Millisecond, r.reachable()),
			Expected: i18n.New("one leader, and all servers in its term", "只有一个领导者，所有服务器都处于它的任期"),
			Found:    r.describeServers(r.reachable()),
		}
	}
	index := target(leader)
	late := r.serversBehind(index)
	v := &check.Violation{
		Property: check.Recovery, Server: late[0], Peer: leader,
		Message: i18n.Sprintf(
			"server %d has not caught up within %d ms, although it can reach server %d, the leader, which has "+
				"applied index %d",
			"服务器 %d 在 %d 毫秒内没有追上进度，尽管它能联系到领导者服务器 %d，后者已应用到索引 %d",
			late[0], within/sim.Millisecond, leader, index),
		Expected: i18n.Sprintf(
			"all servers apply index %d, also without a new command",
			"即使没有新命令，所有服务器也会应用到索引 %d", index),
		Found: i18n.Sprintf("%v; %v", "%v；%v", r.describeApplied(), r.describeServers(r.reachable())),
	}
	if r.lazyRepair { // then only the limit for the new command counts
		v.Message = i18n.Sprintf(
			"server %d has not caught up, although it can reach server %d, the leader, which has applied index %d",
			"服务器 %d 没有追上进度，尽管它能联系到领导者服务器 %d，后者已应用到索引 %d", late[0], leader, index)
		v.Expected = i18n.Sprintf(
			"all servers apply index %d, at the latest %d s after the next command",
			"最迟在下一条命令之后 %[2]d 秒，所有服务器都应用到索引 %[1]d", index, commitTimeout/sim.Second)
	}
	if slices.Contains(late, leader) {
		v.Server, v.Peer = leader, -1
		v.Message = i18n.Sprintf(
			"server %d, the leader, has not applied index %d, although it was committed in its term",
			"领导者服务器 %d 没有应用索引 %d，尽管该索引已在它的任期内提交", leader, index)
	}
	return v
}

// settledLeader returns the leader that all reachable servers know of, as far as their terms
// show, or -1.
func (r *runner) settledLeader() int {
	reach := r.reachable()
	leader := r.leaderAmong(reach)
	for _, n := range reach {
		if leader >= 0 && r.cluster.Status(n).Term != r.cluster.Status(leader).Term {
			return -1
		}
	}
	return leader
}

// serversBehind returns the reachable servers that have not applied an index.
func (r *runner) serversBehind(index uint64) []int {
	var late []int
	for _, n := range r.reachable() {
		if r.checker.Applied(n) < index {
			late = append(late, n)
		}
	}
	return late
}

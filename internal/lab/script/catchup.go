package script

// This file implements the Starlark method c.catch_up, which checks that lagging followers catch up without a new
// command.
//
// Some leaders repair a follower's log only when they get a new command. This "lazy repair" is a single mistake, and
// only the test agreement/lossy_link should fail for it. c.catch_up could avoid failing by always submitting a
// command, but that would hide other bugs that leave a follower stuck. So it tolerates a lagging follower only after
// an experiment shows that the program always repairs lazily.

import (
	"fmt"
	"slices"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// catchUpTimeout is the default time limit of c.catch_up. It exceeds the time that an RPC to an unreachable server can
// take to fail, because a leader may wait for that failure before it retries.
const catchUpTimeout = 20 * sim.Second

// briefCatchUpWait is how long c.catch_up waits before it submits a command, if the program is known to repair logs
// only on new commands. Exceeding it does not fail the test.
const briefCatchUpWait = 500 * sim.Millisecond

// mCatchUp waits until every reachable server applies all entries that the leader applied. If a follower stays behind,
// mCatchUp may commit commands and isolate a follower to find out why. So the log's length and the leader can change
// during the call.
func (r *runner) mCatchUp(a call) (starlark.Value, error) {
	within := duration(catchUpTimeout)
	if err := a.unpack("within?", &within); err != nil {
		return nil, err
	}
	return starlark.None, r.withoutPauses(func() error {
		return r.requireCatchUp(sim.Time(within), r.checker.KnownCommitted)
	})
}

// A targetIndex returns the log index that all servers must apply, given the current leader.
type targetIndex func(leader int) uint64

// requireCatchUp waits until every reachable server applies the target index. It reports a violation on timeout,
// unless the program's only flaw is that it needs a new command to repair a follower's log.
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
	// Fail immediately if there is no leader, or if the lab tests a service on top of Raft.
	if leader < 0 || r.lab.Service.Model != "" {
		return r.violate(v)
	}

	v.Time = r.cluster.Now()
	v = r.findDeadlock(v)
	if v.Property == check.Recovery {
		// There is no deadlock. Tolerate the lag if the followers catch up after a new command, and an experiment
		// confirms that the program always needs a new command for that.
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

// catchUp waits until every reachable server applies the target index, and returns the leader. A timeout is not an
// error: the caller must check whether the leader is -1 or servers are still behind.
func (r *runner) catchUp(within sim.Time, index targetIndex) (leader int, err error) {
	_, err = r.waitWithin(within, func() bool {
		leader = r.settledLeader()
		return leader >= 0 && len(r.serversBehind(index(leader))) == 0
	})
	return leader, err
}

// catchUpBriefly is like catchUp, but gives the followers only briefCatchUpWait to catch up. It waits for the full
// duration `within` only if there is no leader.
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
	// The command is the current virtual time. That makes it unique, and a scenario file that repeats this run
	// generates the same command.
	cmd, err := r.encodeCommand(starlark.String(fmt.Sprintf("%d:", r.cluster.Now()/sim.Microsecond)))
	if err != nil {
		return false, err
	}
	return r.commitBefore(&commitCall{cmd: cmd, servers: len(r.reachable()), retry: true}, r.cluster.Now()+commitTimeout)
}

// repairsLazily tests whether the program repairs logs only on new commands. It isolates a follower, commits a
// command, and reconnects the follower. It reports whether the follower then stays behind until the next command.
func (r *runner) repairsLazily(leader int) (bool, error) {
	reach := r.reachable()
	// The experiment needs a majority without the isolated follower.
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

	// Wait until the follower starts a new term. Its return then forces an election, and the new leader does not know
	// which entries the follower lacks.
	_, err := r.wait(r.cluster.Now()+5*sim.Second, func() bool { return r.cluster.Status(follower).Term > term })
	if err != nil {
		return false, err
	}
	r.recordInner(fmt.Sprintf("c.rejoin(%d)", follower))
	if _, err := r.mRejoin(call{name: "rejoin", args: server}); err != nil {
		return false, err
	}

	// Wait for 8 s, because an RPC that was sent while the follower was isolated can take 7 s to fail.
	leader, err = r.catchUp(8*sim.Second, r.checker.KnownCommitted)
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
			"all servers apply index %d, even without a new command",
			"即使没有新命令，所有服务器也会应用到索引 %d", index),
		Found: i18n.Sprintf("%v; %v", "%v；%v", r.describeApplied(), r.describeServers(r.reachable())),
	}

	// If the program repairs logs only on new commands, requireCatchUp submits a command and waits for commitTimeout.
	// The message must then state that time instead of `within`.
	if r.lazyRepair {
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

// settledLeader returns the leader if all reachable servers are in its term, and -1 otherwise.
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
	return slices.DeleteFunc(r.reachable(), func(n int) bool { return r.checker.Applied(n) >= index })
}

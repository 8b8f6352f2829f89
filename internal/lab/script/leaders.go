package script

// This file implements the cluster methods with which a lab's tests check elections: they wait for leaders and
// compare terms. The Go method mWaitLeader implements c.wait_leader in Starlark, and so on.

import (
	"fmt"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// leaderAmong finds the highest term among the running servers in ns, and returns the one of them that leads that
// term. It returns -1 if none does.
func (r *runner) leaderAmong(ns []int) int {
	top, lead := uint64(0), -1
	for _, n := range ns {
		if !r.cluster.Up(n) {
			continue
		}
		st := r.cluster.Status(n)
		if st.Term > top {
			top, lead = st.Term, -1
		}
		if st.Term == top && st.Role == sim.Leader {
			lead = n
		}
	}
	return lead
}

func (r *runner) mLeader(a call) (starlark.Value, error) {
	var among starlark.Value
	var otherwise starlark.Value = starlark.None
	if err := a.unpack("among?", &among, "otherwise?", &otherwise); err != nil {
		return nil, err
	}
	ns, err := r.parseServers(among, r.reachable())
	if err != nil {
		return nil, err
	}

	if l := r.leaderAmong(ns); l >= 0 {
		return starlark.MakeInt(l), nil
	}
	return otherwise, nil
}

func (r *runner) mWaitLeader(a call) (starlark.Value, error) {
	var among starlark.Value
	within := unset
	if err := a.unpack("among?", &among, "within?", &within); err != nil {
		return nil, err
	}
	ns, err := r.parseServers(among, nil)
	if err != nil {
		return nil, err
	}

	limit := r.chooseDeadline(within, 5*sim.Second)
	r.noteTimeLimit(forLeader, duration(limit.hard))
	servers := func() []int {
		if ns != nil {
			return ns
		}
		return r.reachable()
	}

	err = r.enforceDeadline(limit,
		func(until sim.Time) (bool, error) {
			return r.wait(until, func() bool { return r.leaderAmong(servers()) >= 0 })
		},
		func(after sim.Time) *check.Violation { return r.noLeaderViolation(servers(), after) })
	if err != nil {
		return nil, err
	}

	r.lastLeader = r.leaderAmong(servers())
	return starlark.MakeInt(r.lastLeader), nil
}

// noLeaderViolation returns the violation for servers that have elected no leader in time.
func (r *runner) noLeaderViolation(servers []int, within sim.Time) *check.Violation {
	v := &check.Violation{
		Property: check.LeaderElected, Server: -1, Peer: -1,
		Message: i18n.Sprintf(
			"no leader for %d ms, although servers %v could reach each other",
			"%d 毫秒内没有领导者，尽管服务器 %v 可以互相通信", within/sim.Millisecond, servers),
		Expected: i18n.Sprintf(
			"one of the servers %v becomes leader within %d ms",
			"服务器 %v 之一在 %d 毫秒内成为领导者", servers, within/sim.Millisecond),
		Found: r.describeServers(servers),
	}
	if r.noRPCs() {
		v.Message = i18n.Sprintf(
			"no server sent an RPC within %d ms, so no server became leader",
			"%d 毫秒内没有服务器发出 RPC，因此没有产生领导者", r.cluster.Now()/sim.Millisecond)
		v.Expected = electionExpected
	}
	return v
}

// electionExpected describes the expected behavior in the failure message for servers that never sent an RPC.
var electionExpected = i18n.New(
	"a server that hears from no leader for an election timeout starts a new term and sends RequestVote to all "+
		"other servers (§5.2)",
	"服务器如果在一个选举超时内没有收到领导者的消息，就开始新任期，并向其他所有服务器发送 RequestVote（§5.2）")

// noRPCs reports whether no server has sent an RPC yet, probably because elections are not
// implemented.
func (r *runner) noRPCs() bool {
	for n := 0; n < r.cluster.Servers(); n++ {
		if r.cluster.Stats(n).Calls > 0 {
			return false
		}
	}
	return true
}

// mNoLeader checks that none of the given servers becomes leader for some time.
func (r *runner) mNoLeader(a call) (starlark.Value, error) {
	var among starlark.Value
	d := duration(2 * sim.Second)
	if err := a.unpack("among", &among, "during?", &d); err != nil {
		return nil, err
	}
	ns, err := r.parseServers(among, nil)
	if err != nil {
		return nil, err
	}

	seen, err := r.wait(r.cluster.Now()+sim.Time(d), func() bool { return r.leaderAmong(ns) >= 0 })
	if err != nil || !seen {
		return starlark.None, err
	}

	l := r.leaderAmong(ns)
	return nil, r.violate(&check.Violation{
		Property: check.ElectionSafety, Server: l, Peer: -1,
		Message: i18n.Sprintf(
			"server %d became leader, although it could talk to only %d of the %d other servers",
			"服务器 %d 成为领导者，但在其他 %[3]d 台服务器中，它只能与 %[2]d 台通信", l, r.countConnected(l)-1, r.cluster.Servers()-1),
		Expected: i18n.New("a leader needs votes from a majority of all servers", "领导者需要全部服务器中多数派的选票"),
		Found:    r.describeServers(ns),
	})
}

// mStableLeader checks that the leader and its term do not change for some time.
func (r *runner) mStableLeader(a call) (starlark.Value, error) {
	d := duration(2 * sim.Second)
	if err := a.unpack("during?", &d); err != nil {
		return nil, err
	}

	reach := r.reachable()
	l := r.leaderAmong(reach)
	if l < 0 {
		return nil, r.violate(&check.Violation{
			Property: check.LeaderStability, Server: -1, Peer: -1,
			Message:  i18n.New("the leader stepped down although nothing failed", "没有发生故障，领导者却退位了"),
			Expected: i18n.New("a stable leader", "稳定的领导者"),
			Found:    r.describeServers(reach),
		})
	}

	term := r.cluster.Status(l).Term
	changed, err := r.wait(r.cluster.Now()+sim.Time(d), func() bool {
		return r.leaderAmong(reach) != l || r.cluster.Status(l).Term != term
	})
	if err != nil || !changed {
		return starlark.MakeInt(l), err
	}
	return nil, r.violate(&check.Violation{
		Property: check.LeaderStability, Server: l, Peer: -1,
		Message: i18n.Sprintf(
			"server %d led term %d, but it stepped down or a new election began, although nothing failed",
			"服务器 %d 是任期 %d 的领导者；没有发生故障，它却退位了，或者又开始了新的选举", l, term),
		Expected: i18n.Sprintf("server %d remains leader of term %d", "服务器 %d 一直是任期 %d 的领导者", l, term),
		Found:    r.describeServers(reach),
	})
}

func (r *runner) mTerm(a call) (starlark.Value, error) {
	n, err := r.unpackServer(a)
	if err != nil {
		return nil, err
	}
	return starlark.MakeUint64(r.cluster.Status(n).Term), nil
}

// mSameTerm waits until the given servers are in the same nonzero term, and returns that term.
func (r *runner) mSameTerm(a call) (starlark.Value, error) {
	var among starlark.Value
	within := duration(2 * sim.Second)
	if err := a.unpack("among?", &among, "within?", &within); err != nil {
		return nil, err
	}
	ns, err := r.parseServers(among, r.reachable())
	if err != nil {
		return nil, err
	}
	if len(ns) == 0 {
		return nil, fmt.Errorf("same_term: no server is reachable")
	}

	r.noteTimeLimit(forTerm, within)
	agree := func() bool {
		for _, n := range ns {
			if r.cluster.Status(n).Term != r.cluster.Status(ns[0]).Term {
				return false
			}
		}
		return true
	}

	done := func() bool { return agree() && r.cluster.Status(ns[0]).Term != 0 }
	err = r.await(sim.Time(within), done, func() error {
		message := i18n.Sprintf("servers %v do not agree on the current term", "服务器 %v 的当前任期不一致", ns)
		if agree() {
			message = i18n.Sprintf("servers %v are in term 0, but the first election starts term 1",
				"服务器 %v 处于任期 0，但第一次选举的任期应当是 1", ns)
		}
		return r.violate(&check.Violation{
			Property: check.LeaderStability, Server: -1, Peer: -1, Message: message,
			Expected: i18n.New(
				"all connected servers are in the same term, at least 1, once there is a leader",
				"产生领导者之后，所有连通的服务器处于同一任期，且至少为 1"),
			Found: r.describeServers(ns),
		})
	})
	if err != nil {
		return nil, err
	}
	return starlark.MakeUint64(r.cluster.Status(ns[0]).Term), nil
}

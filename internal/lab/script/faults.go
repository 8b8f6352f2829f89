package script

// This file implements the cluster methods that inject and end faults: crashes, partitions and delayed messages. The
// Go method mCrashOn implements c.crash_on in Starlark, and so on. In calls such as r.cluster.Cut(n, -1), the node ID
// -1 stands for all nodes.

import (
	"cmp"
	"fmt"
	"slices"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
)

// messageKinds maps the names that tests use for kinds of messages to the simulator's constants.
var messageKinds = map[string]sim.MsgKind{"any": 0, "call": sim.MsgCall, "reply": sim.MsgReply}

// The Starlark call c.hold(until = ...) delays messages until their receiver enters a new term or is elected.
// receiverChanges maps the values of `until` to the simulator's constants.
var receiverChanges = map[string]sim.Change{"": 0, "new term": sim.NewTerm, "elected": sim.Elected}

// mHold delays the next messages from one server to another.
func (r *runner) mHold(a call) (starlark.Value, error) {
	var from, to int
	what := "reply"
	by := duration(0)
	skip := 0
	count := 1
	until := ""
	if err := a.unpack("source", &from, "target", &to, "what?", &what, "by?", &by, "skip?", &skip,
		"count?", &count, "until?", &until); err != nil {
		return nil, err
	}

	if err := cmp.Or(r.checkServer(from), r.checkServer(to)); err != nil {
		return nil, err
	}
	kind, ok := messageKinds[what]
	if !ok || skip < 0 || count < 1 {
		return nil, fmt.Errorf("hold: expected \"reply\", \"call\" or \"any\", skip >= 0 and count >= 1, "+
			"found %q, %d and %d", what, skip, count)
	}
	change, ok := receiverChanges[until]
	if !ok {
		return nil, fmt.Errorf("hold: until is \"new term\" or \"elected\", found %q", until)
	}

	switch {
	case by != 0:
	case change != 0:
		by = duration(5 * sim.Second)
	default:
		by = duration(300 * sim.Millisecond)
	}
	r.cluster.DelayNext(from, to, sim.DelayRule{Kind: kind, By: sim.Time(by), Skip: skip, Count: count, Until: change})
	return starlark.None, nil
}

// mCalm ends all faults for the given servers, by default for all servers. Afterwards these servers are up and
// connected to each other and to the clients, and their services read applyCh again. Each remaining server is cut off
// from all other servers. All planned crashes (c.crash_on) and message delays are removed, and all freezes end.
func (r *runner) mCalm(a call) (starlark.Value, error) {
	var v starlark.Value
	if err := a.unpack("servers?", &v); err != nil {
		return nil, err
	}

	all := make([]int, r.cluster.Servers())
	for i := range all {
		all[i] = i
	}
	healthy, err := r.parseServers(v, all)
	if err != nil {
		return nil, err
	}

	clear(r.isolated)
	r.cluster.ClearDelays()
	r.cluster.Unblock(-1, -1)
	r.cluster.SetLink(-1, -1, sim.Reliable)

	for _, n := range all {
		r.cluster.SetCrashPoint(n, nil)
		for _, to := range all {
			switch bothHealthy := slices.Contains(healthy, n) && slices.Contains(healthy, to); {
			case n == to:
			case bothHealthy:
				r.cluster.Heal(n, to)
			default:
				r.cluster.Cut(n, to)
			}
		}
		// The nodes after the servers are the clients.
		for i := r.cluster.Servers(); i < r.cluster.Nodes(); i++ {
			r.cluster.Heal(n, i)
			r.cluster.Heal(i, n)
		}

		if !slices.Contains(healthy, n) {
			r.isolated[n] = true
			continue
		}
		if r.cluster.Up(n) {
			r.cluster.Request(n, string(request.Resume), 0, nil, nil)
		} else {
			r.boot(n)
		}
	}
	r.thawAll()
	return starlark.None, nil
}

// unpackServer returns the server ID that is the only argument of a call.
func (r *runner) unpackServer(a call) (int, error) {
	var n int
	if err := a.unpack("server", &n); err != nil {
		return 0, err
	}
	return n, r.checkServer(n)
}

// mPostpone keeps servers from booting at the start of a run. They stay down until the test script restarts them.
func (r *runner) mPostpone(a call) (starlark.Value, error) {
	var list starlark.Value
	if err := a.unpack("servers", &list); err != nil {
		return nil, err
	}
	servers, err := r.parseServers(list, nil)
	if err != nil {
		return nil, err
	}

	for _, n := range servers {
		if !r.cluster.Postpone(n) {
			return nil, fmt.Errorf("postpone: server %d has already started. Call it before the test first waits", n)
		}
	}
	return starlark.None, nil
}

func (r *runner) mCrash(a call) (starlark.Value, error) {
	n, err := r.unpackServer(a)
	if err == nil {
		err = r.crash(n)
		r.shutdown.racesWithStart = r.shutdown.racesWithStart || len(r.threads) > 1
	}
	return starlark.None, err
}

func (r *runner) mRestart(a call) (starlark.Value, error) {
	n, err := r.unpackServer(a)
	if err == nil {
		err = r.crash(n)
	}
	if err == nil {
		r.boot(n)
	}
	return starlark.None, err
}

// mKill calls Kill on a server's Raft, but leaves the server's process running. Kill is called only for the years of
// MIT's course whose tests rely on it. The result tells whether it was called.
func (r *runner) mKill(a call) (starlark.Value, error) {
	n, err := r.unpackServer(a)
	if err != nil {
		return nil, err
	}

	r.cluster.Thaw(n) // a frozen server could not answer
	called := false
	r.cluster.Request(n, string(request.Kill), 0, nil, func(e *sim.Effect) { called = e.Flag })
	return starlark.Bool(called), nil
}

func (r *runner) mUp(a call) (starlark.Value, error) {
	n, err := r.unpackServer(a)
	if err != nil {
		return nil, err
	}
	return starlark.Bool(r.cluster.Up(n)), nil
}

// crashPoints lists the actions of a server at which c.crash_on can crash it.
var crashPoints = map[string]sim.CrashPoint{
	"save":  {Effect: sim.Save},
	"send":  {Effect: sim.Send},
	"reply": {Effect: sim.Send, Reply: true},
	"apply": {Effect: sim.Apply},
}

// mCrashOn plans a crash: the server will crash just before or after it saves, sends, replies or applies.
func (r *runner) mCrashOn(a call) (starlark.Value, error) {
	var n int
	var what string
	when := "after"
	var skip int
	var inStep, again bool
	if err := a.unpack("server", &n, "what", &what, "when?", &when, "skip?", &skip,
		"in_step?", &inStep, "again?", &again); err != nil {
		return nil, err
	}
	if err := r.checkServer(n); err != nil {
		return nil, err
	}
	p, ok := crashPoints[what]
	if !ok || (when != "after" && when != "before") || skip < 0 {
		return nil, fmt.Errorf("crash_on: expected \"save\", \"send\", \"reply\" or \"apply\", "+
			"and \"before\" or \"after\", found %q and %q", what, when)
	}

	// With again = True, the server restarts after each crash. Record that the test thus relies on persistence.
	if again {
		r.noteFeatureUse(featureDisk)
	}
	p.Before = when == "before"
	p.Skip = skip
	p.InStep = inStep
	p.Again = again
	r.cluster.SetCrashPoint(n, &p)
	return starlark.None, nil
}

// mDisarm cancels the crash that c.crash_on planned for a server.
func (r *runner) mDisarm(a call) (starlark.Value, error) {
	n, err := r.unpackServer(a)
	if err == nil {
		r.cluster.SetCrashPoint(n, nil)
	}
	return starlark.None, err
}

func (r *runner) mWaitCrash(a call) (starlark.Value, error) {
	var n int
	within := duration(5 * sim.Second)
	if err := a.unpack("server", &n, "within?", &within); err != nil {
		return nil, err
	}
	if err := r.checkServer(n); err != nil {
		return nil, err
	}

	ok, err := r.wait(r.cluster.Now()+sim.Time(within), func() bool { return !r.cluster.Up(n) })
	return starlark.Bool(ok), err
}

// unpackLinkEnds returns the two node IDs that are the arguments of a call. Each is a server or a client.
func (r *runner) unpackLinkEnds(a call) (from, to int, err error) {
	if err := a.unpack("from", &from, "to", &to); err != nil {
		return 0, 0, err
	}
	return from, to, cmp.Or(r.checkNode(from), r.checkNode(to))
}

func (r *runner) mCut(a call) (starlark.Value, error) {
	from, to, err := r.unpackLinkEnds(a)
	if err == nil {
		r.cluster.Cut(from, to)
	}
	return starlark.None, err
}

func (r *runner) mHeal(a call) (starlark.Value, error) {
	if len(a.args)+len(a.kw) == 0 {
		clear(r.isolated)
		r.cluster.Heal(-1, -1)
		return starlark.None, nil
	}

	from, to, err := r.unpackLinkEnds(a)
	if err == nil {
		r.cluster.Heal(from, to)
	}
	return starlark.None, err
}

func (r *runner) mIsolate(a call) (starlark.Value, error) {
	n, err := r.unpackServer(a)
	if err == nil {
		r.isolated[n] = true
		r.cluster.Cut(n, -1)
		r.cluster.Cut(-1, n)
	}
	return starlark.None, err
}

func (r *runner) mRejoin(a call) (starlark.Value, error) {
	n, err := r.unpackServer(a)
	if err == nil {
		// Links to other isolated servers stay cut.
		delete(r.isolated, n)
		for i := range r.cluster.Nodes() {
			if i != n && !r.isolated[i] {
				r.cluster.Heal(n, i)
				r.cluster.Heal(i, n)
			}
		}
	}
	return starlark.None, err
}

func (r *runner) mPartition(a call) (starlark.Value, error) {
	var groups [][]int
	seen := map[int]bool{}
	for _, v := range a.args {
		g, err := r.parseServers(v, nil)
		if err != nil {
			return nil, err
		}
		for _, n := range g {
			if seen[n] {
				return nil, fmt.Errorf("partition: server %d is in two groups", n)
			}
			seen[n] = true
		}
		groups = append(groups, g)
	}

	clear(r.isolated)

	// side maps each server to its side of the partition. A server that is in no group gets a unique negative number,
	// which isolates it. The links of clients do not change.
	side := make([]int, r.cluster.Servers())
	for n := range side {
		side[n] = -1 - n
	}
	for g, servers := range groups {
		for _, n := range servers {
			side[n] = g
		}
	}

	for a := range side {
		for b := range side {
			switch {
			case a == b:
			case side[a] == side[b]:
				r.cluster.Heal(a, b)
			default:
				r.cluster.Cut(a, b)
			}
		}
	}
	return starlark.None, nil
}

func (r *runner) mNetwork(a call) (starlark.Value, error) {
	var l linkValue
	from, to := -1, -1
	if err := a.unpack("link", &l, "source?", &from, "target?", &to); err != nil {
		return nil, err
	}
	for _, n := range []int{from, to} {
		if n >= 0 {
			if err := r.checkNode(n); err != nil {
				return nil, err
			}
		}
	}

	r.cluster.SetLink(from, to, l.Link)
	return starlark.None, nil
}

func (r *runner) mReachable(a call) (starlark.Value, error) {
	return intList(r.reachable()), a.unpack()
}

// sendRequest sends op to the server whose ID is the only argument of the Starlark call. It does not wait for an
// answer.
func (r *runner) sendRequest(a call, op request.Op) (starlark.Value, error) {
	n, err := r.unpackServer(a)
	if err == nil {
		r.cluster.Request(n, string(op), 0, nil, nil)
	}
	return starlark.None, err
}

// mSnapshot makes a server's service take a snapshot at the index lastApplied - back. If the server already has a
// snapshot that covers this index, nothing happens. With late = True, the service takes the snapshot anyway, as if it
// had not yet learned of the server's newer snapshot.
func (r *runner) mSnapshot(a call) (starlark.Value, error) {
	var n, back int
	var late bool
	if err := a.unpack("server", &n, "back?", &back, "late?", &late); err != nil {
		return nil, err
	}
	if err := r.checkServer(n); err != nil {
		return nil, err
	}

	r.noteFeatureUse(featureSnapshots)
	index := int64(r.checker.Applied(n)) - int64(back)
	if back >= 0 && index > 0 && (late || index > int64(r.checker.SnapshotIndex(n))) {
		r.cluster.Request(n, string(request.Snapshot), uint64(index), r.snapshotAt(uint64(index)), nil)
	}
	return starlark.None, nil
}

func (r *runner) mPauseApply(a call) (starlark.Value, error) { return r.sendRequest(a, request.Pause) }

func (r *runner) mResumeApply(a call) (starlark.Value, error) {
	return r.sendRequest(a, request.Resume)
}

package script

// This file defines the cluster object that a Starlark test receives as its argument c. Each Starlark method is
// implemented by a Go method of the type runner, whose name starts with "m". For example, mWaitUntil implements
// c.wait_until.

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"go.starlark.net/starlark"
	"go.starlark.net/starlarkstruct"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// clusterValue is the Starlark value of the cluster object.
type clusterValue struct{ r *runner }

var (
	_ starlark.HasAttrs = (*clusterValue)(nil)
	_ starlark.Value    = (*clusterValue)(nil)
)

func (c *clusterValue) String() string {
	return fmt.Sprintf("cluster(%d servers)", c.r.cluster.Servers())
}
func (c *clusterValue) Type() string          { return "cluster" }
func (c *clusterValue) Freeze()               {}
func (c *clusterValue) Truth() starlark.Bool  { return true }
func (c *clusterValue) Hash() (uint32, error) { return 0, errors.New("unhashable: cluster") }

// A call holds the name and the arguments of one call of a cluster method.
type call struct {
	name string
	args starlark.Tuple
	kw   []starlark.Tuple
}

func (a call) unpack(pairs ...any) error {
	return starlark.UnpackArgs(a.name, a.args, a.kw, pairs...)
}

// A method is the Go implementation of a cluster method.
type method func(r *runner, a call) (starlark.Value, error)

// methods maps the name of each Starlark method of the cluster to its implementation. docs/lab-authors/reference.md
// describes them.
var methods = map[string]method{
	// time and threads
	"sleep":      (*runner).mSleep,
	"until":      (*runner).mUntil,
	"spawn":      (*runner).mSpawn,
	"wait_until": (*runner).mWaitUntil,
	"rand":       (*runner).mRand,
	"chance":     (*runner).mChance,
	"pick":       (*runner).mPick,
	"shuffle":    (*runner).mShuffle,

	// rounds
	"round":          (*runner).mRound,
	"describe_round": (*runner).mDescribeRound,

	// servers and network
	"crash":        (*runner).mCrash,
	"restart":      (*runner).mRestart,
	"postpone":     (*runner).mPostpone,
	"kill":         (*runner).mKill,
	"crash_on":     (*runner).mCrashOn,
	"wait_crash":   (*runner).mWaitCrash,
	"disarm":       (*runner).mDisarm,
	"intercept":    (*runner).mIntercept,
	"up":           (*runner).mUp,
	"hold":         (*runner).mHold,
	"calm":         (*runner).mCalm,
	"cut":          (*runner).mCut,
	"heal":         (*runner).mHeal,
	"isolate":      (*runner).mIsolate,
	"rejoin":       (*runner).mRejoin,
	"goroutines":   (*runner).mGoroutines,
	"no_usurper":   (*runner).mNoUsurper,
	"partition":    (*runner).mPartition,
	"network":      (*runner).mNetwork,
	"reachable":    (*runner).mReachable,
	"pause_apply":  (*runner).mPauseApply,
	"resume_apply": (*runner).mResumeApply,
	"snapshot":     (*runner).mSnapshot,

	// long pauses of goroutines and servers
	"freeze":          (*runner).mFreeze,
	"thaw":            (*runner).mThaw,
	"hold_goroutines": (*runner).mHoldGoroutines,
	"quiet":           (*runner).mQuiet,

	// precise timing of messages and faults
	"block":         (*runner).mBlock,
	"unblock":       (*runner).mUnblock,
	"deliver":       (*runner).mDeliver,
	"repeat":        (*runner).mRepeat,
	"gather":        (*runner).mGather,
	"wait_risk":     (*runner).mWaitRisk,
	"wait_messages": (*runner).mWaitMessages,
	"requests":      (*runner).mRequests,

	// commands and the replicated log
	"command":      (*runner).mCommand,
	"start":        (*runner).mStart,
	"commit":       (*runner).mCommit,
	"wait_applied": (*runner).mWaitApplied,
	"catch_up":     (*runner).mCatchUp,
	"not_applied":  (*runner).mNotApplied,
	"applied":      (*runner).mApplied,
	"value":        (*runner).mValue,
	"last_applied": (*runner).mLastApplied,

	// clients of the service
	"get":           (*runner).mGet,
	"put":           (*runner).mPut,
	"append":        (*runner).mAppend,
	"test_and_set":  (*runner).mTestAndSet,
	"acquire":       (*runner).mAcquire,
	"ask":           (*runner).mAsk,
	"release":       (*runner).mRelease,
	"guarded_write": (*runner).mGuardedWrite,
	"guarded_read":  (*runner).mGuardedRead,
	"client":        (*runner).mClient,
	"new_clerk":     (*runner).mNewClerk,
	"use_clerk":     (*runner).mUseClerk,
	"reach":         (*runner).mReach,
	"submit":        (*runner).mSubmit,
	"machine":       (*runner).mMachine,

	// leaders and terms
	"wait_leader":   (*runner).mWaitLeader,
	"no_leader":     (*runner).mNoLeader,
	"leader":        (*runner).mLeader,
	"stable_leader": (*runner).mStableLeader,
	"term":          (*runner).mTerm,
	"same_term":     (*runner).mSameTerm,

	// measurements and assertions
	"rpcs":          (*runner).mRPCs,
	"client_rpcs":   (*runner).mClientRPCs,
	"bytes":         (*runner).mBytes,
	"state_size":    (*runner).mStateSize,
	"snapshot_size": (*runner).mSnapshotSize,
	"heap_size":     (*runner).mHeapSize,
	"short_log":     (*runner).mShortLog,
	"budget":        (*runner).mBudget,
	"no_busy_loop":  (*runner).mNoBusyLoop,
	"fail":          (*runner).mFail,
	"expect":        (*runner).mExpect,
}

func (c *clusterValue) AttrNames() []string {
	names := []string{"servers", "clients", "now", "majority", "versions", "year", "course", "checkout"}
	names = slices.AppendSeq(names, maps.Keys(methods))
	slices.Sort(names)
	return names
}

// Attr implements starlark.HasAttrs. It wraps each method with the work that all calls share, such as tracking the
// current line of the test script and recording the call.
func (c *clusterValue) Attr(name string) (starlark.Value, error) {
	r := c.r
	switch name {
	case "servers":
		return starlark.MakeInt(r.cluster.Servers()), nil
	case "clients":
		return starlark.MakeInt(r.cluster.Nodes() - r.cluster.Servers()), nil
	case "majority":
		return starlark.MakeInt(r.cluster.Servers()/2 + 1), nil
	case "versions": // whether the service's keys have versions
		features, err := r.askClerkFeatures()
		return starlark.Bool(!features["plain"]), err
	case "year":
		year, err := r.clerkYear()
		return starlark.MakeInt(year), err
	case "course":
		return starlark.Bool(r.has(wire.CourseWorkloads)), nil
	case "checkout": // every test imitates some habit of MIT's tester in a checkout of MIT's labs, and none elsewhere
		return starlark.Bool(r.test.Config.Habits != 0), nil
	case "now":
		return starlark.MakeInt64(int64(r.cluster.Now())), nil
	}

	m := methods[name]
	if m == nil {
		return nil, nil
	}
	return starlark.NewBuiltin(name, func(st *starlark.Thread, b *starlark.Builtin, args starlark.Tuple,
		kw []starlark.Tuple) (starlark.Value, error) {
		if r.hasEnded() {
			return nil, errEnded
		}

		r.setLine(st)
		a := call{name: b.Name(), args: args, kw: kw}
		if r.recorder != nil {
			r.recorder.Begin(r.cluster.Now(), name)
			defer func() { r.recorder.End(r.cluster.Now()) }()
			if !notRecorded[name] {
				r.recorder.Line(r.cluster.Now(), r.callText(a))
			}
		}

		do := m
		if clientCalls[name] {
			do = func(r *runner, a call) (starlark.Value, error) { return r.clientCall(m, a) }
		}
		if slices.Contains(assertions, name) {
			do = func(r *runner, a call) (starlark.Value, error) { return r.callAssertion(m, a) }
		}

		v, err := do(r, a)
		if n, ok := v.(starlark.Int); ok && costMethods[name] {
			value, _ := n.Int64()
			r.readings = append(r.readings, reading{at: r.cluster.Now(), text: r.callText(a), value: value})
		}
		if err == nil && r.hasEnded() {
			err = errEnded
		}
		return v, err
	}), nil
}

// duration is a Starlark argument that holds a span of virtual time, in nanoseconds.
type duration sim.Time

// Unpack implements starlark.Unpacker.
func (d *duration) Unpack(v starlark.Value) error {
	switch v := v.(type) {
	case starlark.Int:
		if n, ok := v.Int64(); ok && n >= 0 && n <= int64(3600*sim.Second) {
			*d = duration(n)
			return nil
		}
	case starlark.Float:
		if v >= 0 && v <= starlark.Float(3600*sim.Second) {
			*d = duration(v)
			return nil
		}
	}
	return fmt.Errorf("expected a time from 0 to 3600*s, such as 50*ms, found %s", v)
}

func (r *runner) checkServer(n int) error {
	if n < 0 || n >= r.cluster.Servers() {
		return fmt.Errorf("there is no server %d: they are 0 to %d", n, r.cluster.Servers()-1)
	}
	return nil
}

// checkNode returns an error unless n is the node ID of a server or a client.
func (r *runner) checkNode(n int) error {
	if n >= r.cluster.Servers() && n < r.cluster.Nodes() {
		return nil
	}
	return r.checkServer(n)
}

// parseServers converts a server ID or a list of server IDs. It returns fallback if v is None or was omitted.
func (r *runner) parseServers(v starlark.Value, fallback []int) ([]int, error) {
	if v == nil || v == starlark.None {
		return fallback, nil
	}
	return parseNodes(v, r.checkServer)
}

// parseNodes converts a node ID or a list of node IDs, and validates each ID with the given function.
func parseNodes(v starlark.Value, check func(int) error) ([]int, error) {
	if n, err := starlark.AsInt32(v); err == nil {
		return []int{n}, check(n)
	}

	it, ok := v.(starlark.Iterable)
	if !ok {
		return nil, fmt.Errorf("expected servers, found %s", v.Type())
	}
	var out []int
	for x := range starlark.Elements(it) {
		n, err := starlark.AsInt32(x)
		if err != nil {
			return nil, fmt.Errorf("expected the number of a server, found %s", x)
		}
		if err := check(n); err != nil {
			return nil, err
		}
		out = append(out, n)
	}
	return out, nil
}

func intList(ns []int) starlark.Value {
	l := make([]starlark.Value, len(ns))
	for i, n := range ns {
		l[i] = starlark.MakeInt(n)
	}
	return starlark.NewList(l)
}

// reachable returns the servers that could become leader: each is running, and is connected in both directions to a
// majority that includes itself.
func (r *runner) reachable() []int {
	var out []int
	n := r.cluster.Servers()
	for i := range n {
		if !r.isResponsive(i) {
			continue
		}
		if r.countConnected(i) > n/2 {
			out = append(out, i)
		}
	}
	return out
}

// countConnected returns the number of running servers that are connected to server i in both directions, including i
// itself.
func (r *runner) countConnected(i int) int {
	open := func(from, to int) bool { return !r.cluster.LinkOf(from, to).Cut && !r.cluster.Blocked(from, to) }
	k := 1
	for j := range r.cluster.Servers() {
		if j != i && r.isResponsive(j) && open(i, j) && open(j, i) {
			k++
		}
	}
	return k
}

func (r *runner) mSleep(a call) (starlark.Value, error) {
	var d duration
	if err := a.unpack("d", &d); err != nil {
		return nil, err
	}

	end := r.cluster.Now() + sim.Time(d)
	_, err := r.wait(end, func() bool { return r.cluster.Now() >= end })
	return starlark.None, err
}

// mUntil implements c.until(t, steps), which waits until all events up to and including time t are processed. The
// optional `steps` lets it stop between several events at time t: it returns once the nodes have handled that many
// events since the start of the run.
func (r *runner) mUntil(a call) (starlark.Value, error) {
	var t duration
	steps := uint64(math.MaxUint64)
	if err := a.unpack("t", &t, "steps?", &steps); err != nil {
		return nil, err
	}

	// Using t as the deadline of r.wait would resume the thread after the first event at time t, although more may
	// follow. So wait without a deadline, and schedule an empty event to ensure that the clock reaches t.
	r.cluster.At(sim.Time(t), func() {})
	_, err := r.wait(sim.Never, func() bool {
		next := r.cluster.Next()
		return next > sim.Time(t) || (next == sim.Time(t) && r.totalSteps() >= steps)
	})
	r.cluster.SkipTo(sim.Time(t))
	return starlark.None, err
}

// totalSteps returns the number of events that all servers and clients have handled so far.
func (r *runner) totalSteps() (sum uint64) {
	for n := range r.cluster.Nodes() {
		sum += r.cluster.Stats(n).Steps
	}
	return sum
}

// mSpawn implements c.spawn. It starts a thread, and returns an object whose method join waits for the thread's
// result.
func (r *runner) mSpawn(a call) (starlark.Value, error) {
	if len(a.args) == 0 {
		return nil, errors.New("spawn: expected a function and its arguments")
	}
	var fn callback
	if err := fn.Unpack(a.args[0]); err != nil {
		return nil, fmt.Errorf("spawn: %w", err)
	}
	if len(r.threads) >= 1000 {
		return nil, errors.New("spawn: a test has at most 1000 threads")
	}

	th := r.spawn(fn.Name(), fn.Callable, a.args[1:], a.kw)
	join := starlark.NewBuiltin("join", func(*starlark.Thread, *starlark.Builtin, starlark.Tuple,
		[]starlark.Tuple) (starlark.Value, error) {
		if _, err := r.wait(sim.Never, func() bool { return th.done }); err != nil {
			return nil, err
		}
		if th.lastResult != 0 {
			r.running.lastResult = th.lastResult
		}
		if th.value == nil {
			return starlark.None, nil
		}
		return th.value, nil
	})
	return starlarkstruct.FromStringDict(starlark.String("thread"), starlark.StringDict{"join": join}), nil
}

// mWaitUntil implements c.wait_until. It polls a Starlark function, and returns whether the function returned true in
// time.
func (r *runner) mWaitUntil(a call) (starlark.Value, error) {
	var fn callback
	within := duration(5 * sim.Second)
	every := duration(10 * sim.Millisecond)
	if err := a.unpack("fn", &fn, "within?", &within, "every?", &every); err != nil {
		return nil, err
	}

	end := r.cluster.Now() + sim.Time(within)
	for {
		v, err := starlark.Call(r.running.starlarkThread, fn.Callable, nil, nil)
		if err != nil {
			return nil, err
		}
		var met condition
		if err := met.Unpack(v); err != nil {
			return nil, fmt.Errorf("wait_until: the result of %s: %w", fn.Name(), err)
		}
		if met {
			return starlark.True, nil
		}
		if r.cluster.Now() >= end {
			return starlark.False, nil
		}

		next := min(r.cluster.Now()+max(sim.Time(every), sim.Microsecond), end)
		if _, err := r.wait(next, func() bool { return r.cluster.Now() >= next }); err != nil {
			return nil, err
		}
	}
}

func (r *runner) mRand(a call) (starlark.Value, error) {
	var lo, hi int64
	if err := a.unpack("lo", &lo, "hi", &hi); err != nil {
		return nil, err
	}
	if hi < lo {
		return nil, fmt.Errorf("rand: expected lo <= hi, found %d and %d", lo, hi)
	}
	return starlark.MakeInt64(lo + r.rng.N(hi-lo+1)), nil
}

func (r *runner) mChance(a call) (starlark.Value, error) {
	var p float64
	if err := a.unpack("p", &p); err != nil {
		return nil, err
	}
	return starlark.Bool(r.rng.Chance(p)), nil
}

func (r *runner) unpackList(a call) ([]starlark.Value, error) {
	var it starlark.Iterable
	if err := a.unpack("list", &it); err != nil {
		return nil, err
	}

	return slices.Collect(starlark.Elements(it)), nil
}

func (r *runner) mPick(a call) (starlark.Value, error) {
	l, err := r.unpackList(a)
	if err != nil {
		return nil, err
	}
	if len(l) == 0 {
		return nil, errors.New("pick: nothing to pick from")
	}
	return l[r.rng.N(int64(len(l)))], nil
}

func (r *runner) mShuffle(a call) (starlark.Value, error) {
	l, err := r.unpackList(a)
	if err != nil {
		return nil, err
	}
	r.rng.Shuffle(len(l), func(i, j int) { l[i], l[j] = l[j], l[i] })
	return starlark.NewList(l), nil
}

// describeServers returns a summary for failure messages, such as "S0 is down, S1 is in term 3".
func (r *runner) describeServers(ns []int) i18n.Text {
	var parts []i18n.Text
	for _, n := range ns {
		st := r.cluster.Status(n)
		switch {
		case !r.cluster.Up(n):
			parts = append(parts, i18n.Sprintf("S%d is down", "S%d 已宕机", n))
		case r.cluster.Frozen(n):
			parts = append(parts, i18n.Sprintf("S%d is frozen", "S%d 已被冻结", n))
		case st.Role == sim.Leader:
			// A server whose GetState is blocked may have been deposed since its last answer.
			parts = append(parts, i18n.Sprintf("S%d last claimed to lead term %d", "S%d 最近一次自称是任期 %d 的领导者", n, st.Term))
		case r.cluster.Servers() == 1 && st.Term == 0: // a single server without Raft has no term
			parts = append(parts, i18n.Sprintf("S%d is running", "S%d 在运行", n))
		default:
			parts = append(parts, i18n.Sprintf("S%d is in term %d", "S%d 处于任期 %d", n, st.Term))
		}
	}
	return i18n.Join(parts, i18n.New(", ", "，"))
}

func (r *runner) encodeCommand(v starlark.Value) ([]byte, error) {
	switch v := v.(type) {
	case starlark.Int:
		if n, ok := v.Int64(); ok && n == int64(int32(n)) {
			return wire.AppendCommand(nil, int(n)), nil
		}
	case starlark.String:
		return wire.AppendCommand(nil, string(v)), nil
	}
	return nil, fmt.Errorf("a command is an integer of 32 bits or a string, found %s", v)
}

func (r *runner) decodeCommand(b []byte) starlark.Value {
	switch v, _ := wire.ParseCommand(b); v := v.(type) {
	case int:
		return starlark.MakeInt(v)
	case string:
		return starlark.String(v)
	}
	return starlark.String(wire.CommandText(b))
}

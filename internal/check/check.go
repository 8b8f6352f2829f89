package check

import (
	"slices"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/limits"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/internal/sim/tester"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// This file contains the Checker, which receives each event of the simulator as a sim.Record. A step is a server's
// handling of one event. An incarnation lasts from a server's boot to its next crash. The service is the state
// machine that reads the server's applyCh.

// Settings configure a Checker. Zero values mean the default.
type Settings struct {
	// TicksPerSecond limits how often a server's timers fire. A server above the limit is polling with sleeps that are
	// too short. Default: 20,000.
	TicksPerSecond int
	// CallsPerSecond limits the RPCs that a server sends, regardless of a test's own budget. Default: 3,000.
	CallsPerSecond int
	// Strict ends the run as soon as a server breaks a rule of Raft, for example by leading without enough votes. By
	// default the run continues, because the consequences make a clearer report.
	Strict bool
	// Pause is an upper bound on the short delays that the simulation inserts between a server's statements. For
	// example, the checks assume that a correct server saves a new term within this time after setting it. Default: 50
	// ms.
	Pause sim.Time
	// LeaderTerm decodes an RPC request and returns its term, or 0 if the term is unknown. ok reports whether only the
	// leader of that term may send the request: true for AppendEntries, false for RequestVote. LeaderTerm is nil if
	// messages cannot be decoded.
	LeaderTerm func(method string, body []byte) (term uint64, ok bool)
	// NoUsurper makes it a violation if a server sends an RPC such as AppendEntries in a term whose leader is another
	// server.
	NoUsurper bool
	// AllowRollback lets a run continue if a server delivers a snapshot that is older than the service's state. The
	// violation goes to the callback Harmless, and the server must apply the entries after the snapshot again, in
	// order. AllowRollback has no effect if that callback is nil.
	AllowRollback bool
	// Tolerate lists checks whose violations go to the callback Harmless, and let the run continue. It has no effect if
	// that callback is nil.
	Tolerate []tester.Check
	// GroupSize is the number of servers in each Raft group, or 0 if all servers form one group. Each group is checked
	// separately.
	GroupSize int
	// Harmless is called for each violation that does not affect the service by itself, such as a term that decreases.
	// The run then continues. If Harmless is nil, these violations count like any other.
	Harmless func(*Violation)
}

// Checker watches a cluster and keeps the first violation.
type Checker struct {
	n         int        // number of servers in all groups
	groupSize int        // number of servers in one Raft group
	groups    []*Checker // one Checker for each group, or nil if there is only one group
	settings  Settings

	servers []server
	leaders map[uint64]int // term -> leader

	maxTerm       uint64                     // highest term of any server so far
	log           []committedEntry           // the applied entries; log[0] has index 1
	starts        map[string]*commandHistory // by encoded command
	assigned      map[logPosition]string     // the command for which Start returned this term and index
	pendingStarts map[uint64]pendingStart    // by request ID
	placeholder   []byte                     // the command that this program uses for no-op entries, or nil
	lastAssigned  uint64                     // highest index that Start has returned

	busy         []*Violation // busy loops so far; only a test script can turn them into failures
	secondLeader *Violation   // the first RPC by which a second server acted as leader in a term
	causal       causality
	votes        voteTracker
	first        *Violation    // the violation that ends the run, or nil
	hidden       hiddenEntries // turns checkCommit off if leaders may append entries without a Start
	brokenRule   *Violation    // the first breach of Raft's rules that did not end the run, or nil
	onFirst      func(*Violation)
}

// A committedEntry is a log entry that at least one server applied.
type committedEntry struct {
	cmd       []byte
	appliedBy int         // the first server that applied the entry
	term      uint64      // highest term of any server when the entry was first applied
	digest    wire.Digest // digest of the service's state after this entry
}

type logPosition struct{ term, index uint64 }

// A commandHistory records the calls of Start for one command value, and where the command was applied. A test may
// pass the same value to Start several times.
type commandHistory struct {
	started  int      // calls of Start
	pending  int      // calls that have not returned, including those lost in a crash
	rejected int      // calls that returned isLeader = false
	returned []uint64 // indexes returned by Start
	applied  []uint64 // indexes at which the command was applied
}

// mayBeAppliedAgain reports whether the accepted and pending calls of Start outnumber the indexes at which the command
// was applied.
func (c *commandHistory) mayBeAppliedAgain() bool { return c.started-c.rejected > len(c.applied) }

// A pendingStart is a call of Start that has not returned yet.
type pendingStart struct {
	server int
	cmd    string
}

// A server is the externally visible state of one server.
type server struct {
	restarted   bool
	crashed     bool
	failedCalls int // RPCs that failed since callStart

	term             uint64
	leader           bool
	observed         bool     // GetState has reported the term and role since the last boot
	highestTerm      uint64   // highest term that the server reported in this incarnation
	termSince        sim.Time // when the server reached its term
	mustRestore      uint64   // highest term that the server revealed to others, and so must restore after a crash
	ledTerm          uint64   // highest term in which the server was leader, in any incarnation
	ledBefore        uint64   // the value of ledTerm at the last boot
	applied          uint64   // last index in the service's state, from an entry or a snapshot
	lastAppliedEntry uint64   // last index applied in this incarnation, not counting snapshots
	appliedBefore    uint64   // highest index in the service's state in any earlier incarnation
	snapshotIndex    uint64   // last index covered by the saved snapshot
	wrappedIndex     uint64   // like snapshotIndex, for a snapshot that the student's Raft wrapped in its own data
	applyPaused      bool     // the test keeps the service from reading applyCh
	longPauses       bool     // the test may pause goroutines for longer than Settings.Pause
	thawedAt         sim.Time // when its last freeze ended, or 0
	ticks            int      // timer events since tickStart
	tickStart        sim.Time
	calls            int // RPCs sent since callStart
	callStart        sim.Time
}

// defaultPause exceeds the delays of goroutines by preemption, and those after a freeze.
const defaultPause = 50 * sim.Millisecond

// New returns a Checker for a cluster of n servers. onFirst, which may be nil, is called at the
// first violation.
func New(n int, set Settings, onFirst func(*Violation)) *Checker {
	if set.TicksPerSecond == 0 {
		set.TicksPerSecond = limits.TicksPerSecond
	}
	if set.CallsPerSecond == 0 {
		set.CallsPerSecond = limits.CallsPerSecond
	}
	if set.Pause == 0 {
		set.Pause = defaultPause
	}

	if set.AllowRollback {
		set.Tolerate = append(slices.Clip(set.Tolerate), tester.Rollback)
	}

	size := n
	if set.GroupSize > 0 {
		size = set.GroupSize
	}
	c := newChecker(n, size, set, onFirst)
	for range n / size {
		if size < n {
			c.groups = append(c.groups, newChecker(n, size, set, c.Report))
		}
	}
	return c
}

// newChecker returns a Checker for one Raft group of the given size. The servers keep their cluster-wide IDs, which
// range from 0 to n-1.
func newChecker(n, size int, set Settings, onFirst func(*Violation)) *Checker {
	return &Checker{
		n:             n,
		groupSize:     size,
		settings:      set,
		servers:       make([]server, n),
		leaders:       map[uint64]int{},
		starts:        map[string]*commandHistory{},
		assigned:      map[logPosition]string{},
		pendingStarts: map[uint64]pendingStart{},
		causal:        causality{n: n, groupSize: size, followerBounds: map[follower]uint64{}},
		votes:         newVoteTracker(n),
		hidden:        hiddenEntries{servers: make([]saveHistory, n)},
		onFirst:       onFirst,
	}
}

// Violation returns the first violation, or nil.
func (c *Checker) Violation() *Violation { return c.first }

// Report records a violation, unless there was one before, or Settings.Tolerate lists its check.
func (c *Checker) Report(v *Violation) {
	if c.tolerates(v.Check) {
		c.settings.Harmless(v)
		return
	}
	if c.first != nil {
		return
	}
	c.first = v
	if c.onFirst != nil {
		c.onFirst(v)
	}
}

// Withdraw discards the recorded violation. The caller uses it when the violation turns out not to be the program's
// fault.
func (c *Checker) Withdraw() { c.first = nil }

// BrokenRule returns the first breach of Raft's rules, such as becoming leader without enough votes. A run continues
// after such a breach, so that the report can show its consequences instead. BrokenRule returns nil if no rule was
// broken, or if another violation was reported.
func (c *Checker) BrokenRule() *Violation {
	if c.first != nil {
		return nil
	}
	for _, group := range c.groups {
		if group.brokenRule != nil && (c.brokenRule == nil || group.brokenRule.Time < c.brokenRule.Time) {
			c.brokenRule = group.brokenRule
		}
	}
	return c.brokenRule
}

// breakRule records an action that no correct server takes. Unless Settings.Strict is set, the run continues so that
// the consequences can show, and BrokenRule returns the violation later.
func (c *Checker) breakRule(v *Violation) {
	if c.settings.Strict || c.tolerates(v.Check) {
		c.Report(v)
	} else if c.brokenRule == nil {
		c.brokenRule = v
	}
}

// violate reports a violation by server r.Node, and returns it so that the caller can add details. peer is another
// server that is involved, or -1.
func (c *Checker) violate(r *sim.Record, p Property, peer int, message i18n.Text) *Violation {
	return c.violateCheck("", r, p, peer, message)
}

// violateCheck is like violate, for a check that Settings.Tolerate may list. The run may therefore continue, so the
// caller must leave the Checker in a consistent state.
func (c *Checker) violateCheck(check tester.Check, r *sim.Record, p Property, peer int, message i18n.Text) *Violation {
	v := &Violation{Property: p, Check: check, Time: r.T, Server: r.Node, Peer: peer, Message: message}
	c.Report(v)
	return v
}

// Busy returns the busy loops of servers and clients, in the order of their detection. The Checker does not report
// them itself, because a program with a busy loop can still be checked for other properties. A test may report them as
// violations of No Busy Loop.
func (c *Checker) Busy() []*Violation { return c.busy }

// Usurper returns a violation if two servers acted as leaders of the same term, and otherwise nil. It describes the
// first RPC that the second of them sent as leader. It fails the run only if Settings.NoUsurper is set, or if the test
// script reports it.
func (c *Checker) Usurper() *Violation { return c.secondLeader }

// Committed returns the number of indexes that at least one server has applied.
func (c *Checker) Committed() uint64 { return uint64(len(c.log)) }

// Value returns the command applied at index. It returns false if no server has applied one.
func (c *Checker) Value(index uint64) ([]byte, bool) {
	if index < 1 || index > uint64(len(c.log)) {
		return nil, false
	}
	return c.log[index-1].cmd, true
}

// Applied returns the last index that server n has applied since it booted.
func (c *Checker) Applied(n int) uint64 { return c.servers[n].applied }

// KnownCommitted returns the index of the last entry that server n applied since it booted, which n therefore knows to
// be committed. Snapshots don't count, because a server may restore one without raising its commit index.
func (c *Checker) KnownCommitted(n int) uint64 { return c.servers[n].lastAppliedEntry }

// Unread reports whether the test script has paused the reading of server n's applyCh.
func (c *Checker) Unread(n int) bool { return c.servers[n].applyPaused }

// SnapshotIndex returns the last index that the snapshot on a server's disk contains, or 0.
func (c *Checker) SnapshotIndex(n int) uint64 {
	return max(c.servers[n].snapshotIndex, c.servers[n].wrappedIndex)
}

// Digest returns a digest of the service's state after all commands up to index. index must be between 1 and
// Committed().
func (c *Checker) Digest(index uint64) wire.Digest { return c.log[index-1].digest }

// Watch implements sim.Watcher. It checks one event of the simulator.
func (c *Checker) Watch(r *sim.Record) {
	// For a busy loop, r.Name is the RPC method that the loop calls, if any.
	if r.Kind == sim.RecBusy && r.Name != "" {
		c.reportPolling(r)
		return
	}
	if r.Kind == sim.RecBusy {
		c.busy = append(c.busy, &Violation{
			Property: NoBusyLoop, Time: r.T, Server: r.Node, Peer: -1, Stack: string(r.Data),
			Message: i18n.Sprintf(
				"%v runs the same code again and again without waiting, possibly in a busy loop",
				"%v 反复运行同一段代码，从不等待，可能是忙循环", NodeName(r.Node, c.n)),
			Expected: i18n.New("it waits with time.Sleep, a channel or a sync.Cond", "用 time.Sleep、通道或 sync.Cond 等待"),
		})
		return
	}

	// Nodes from c.n on are clients. They are checked only for crashes of their program (RecFault).
	if r.Node < 0 || (r.Node >= c.n && r.Kind != sim.RecFault) {
		return
	}
	if c.groups != nil && r.Node < c.n {
		c.groups[r.Node/c.groupSize].Watch(r)
		return
	}

	// Reporting a violation emits a new record, which overwrites *r, so work on a copy.
	copied := *r
	r = &copied
	if r.Node >= c.n {
		c.reportFault(r)
		return
	}

	s := &c.servers[r.Node]
	switch r.Kind {
	case sim.RecTick, sim.RecReceive, sim.RecCallFailed, sim.RecRequest:
		c.hidden.beginStep(r, s.leader)
		c.votes.beginStep(r.Node)
	}

	switch r.Kind {
	case sim.RecBoot:
		*s = server{
			mustRestore:   s.mustRestore,
			ledTerm:       s.ledTerm,
			ledBefore:     s.ledTerm,
			snapshotIndex: s.snapshotIndex,
			wrappedIndex:  s.wrappedIndex,
			applied:       s.snapshotIndex,
			appliedBefore: max(s.appliedBefore, s.applied),
			restarted:     r.ID > 1, // r.ID counts the server's boots
		}
		c.votes.boot(r.Node)
		c.hidden.boot(r.Node)
	case sim.RecSave:
		before := s.snapshotIndex
		s.snapshotIndex = 0
		s.wrappedIndex = 0
		// r.More is the saved snapshot. In the Raft lab, a snapshot is a digest of the applied commands.
		if d, err := wire.ParseDigest(r.More); err == nil {
			s.snapshotIndex = d.Index
		} else if d, ok := wire.FindDigest(r.More); ok && c.toleratesHarmless() {
			s.wrappedIndex = d.Index
		}
		c.hidden.save(r, s.snapshotIndex != before)
	case sim.RecThaw:
		s.thawedAt = r.T
	case sim.RecCallFailed:
		s.failedCalls++
	case sim.RecTick:
		c.checkTickRate(r, s)
	case sim.RecObserve:
		c.checkStatus(r, s)
	case sim.RecSend:
		// The message reveals the sender's term. If the sender had enough time to save that term, it must still know
		// the term after a crash.
		delayed := s.longPauses || (s.thawedAt > 0 && r.T-s.thawedAt < defaultPause)
		if s.observed && !delayed && r.T-s.termSince >= c.settings.Pause {
			s.mustRestore = max(s.mustRestore, s.term)
		}
		if c.sameGroupOrClient(r.Node, r.Peer) {
			c.causal.send(r.Node, r.ID)
			c.votes.send(r.Node, r.Peer, r.ID)
			// In a RecSend, the field Term holds the kind of message.
			if r.Peer < c.n && sim.MsgKind(r.Term) == sim.MsgCall {
				q := sentCall{id: r.ID, method: r.Name, body: r.Data}
				c.votes.call(r.Node, q)
				c.hidden.call(r.Node, q, c.termOf)
			}
		}
		if sim.MsgKind(r.Term) == sim.MsgCall {
			c.checkCallRate(r, s)
			c.checkSecondLeader(r, s)
		}
	case sim.RecReceive:
		if c.sameGroupOrClient(r.Node, r.Peer) {
			c.votes.receive(r.Node, r.Peer, r.ID)
			if c.causal.receive(r.Node, r.ID) {
				c.updateCommitBound(r.Node)
			}
		}
	case sim.RecRequest:
		switch request.Op(r.Name) {
		case request.Start:
			c.recordStartCall(r)
		case request.Pause, request.Resume:
			s.applyPaused = request.Pause.Is(r.Name)
		case request.BeginHolds, request.EndHolds:
			s.longPauses = request.BeginHolds.Is(r.Name)
			s.termSince = r.T
		case request.Snapshot, request.Dump, request.Kill: // no property depends on these calls
		}
	case sim.RecRespond:
		c.checkStartResult(r, s)
	case sim.RecApply:
		c.checkFlags(r)
		c.checkApply(r, s)
	case sim.RecApplySnapshot:
		c.checkFlags(r)
		c.checkSnapshot(r, s)
	case sim.RecCrash:
		s.crashed = true
		c.abandonPendingStarts(r.Node)
	case sim.RecFault:
		c.abandonPendingStarts(r.Node)
		c.reportFault(r)
	}
}

// sameGroupOrClient reports whether node b is in the Raft group of server a, or is a client.
func (c *Checker) sameGroupOrClient(a, b int) bool { return a/c.groupSize == b/c.groupSize || b >= c.n }

// checkTickRate counts a timer event, and reports a server whose timers fire too often within 100 ms.
func (c *Checker) checkTickRate(r *sim.Record, s *server) {
	if r.T-s.tickStart >= sim.Second/10 {
		s.tickStart = r.T
		s.ticks = 0
	}

	s.ticks++
	if s.ticks == c.settings.TicksPerSecond/10+1 {
		c.reportHarmless(r, NoBusyLoop, i18n.Sprintf(
			"server %d woke up %d times within %d ms, possibly because it polls with very short sleeps",
			"服务器 %d 在 %[3]d 毫秒内醒来 %[2]d 次，可能是轮询时每次睡眠的时间太短",
			r.Node, s.ticks, (r.T-s.tickStart)/sim.Millisecond))
	}
}

// checkCallRate counts an RPC, and reports a server that sends too many within a second. This violation always ends
// the run. Otherwise a flood of messages could keep the simulator busy, because only the servers' own computation is
// limited.
func (c *Checker) checkCallRate(r *sim.Record, s *server) {
	if r.T-s.callStart >= sim.Second {
		s.callStart = r.T
		s.calls = 0
		s.failedCalls = 0
	}

	s.calls++
	if s.calls > c.settings.CallsPerSecond {
		var failed i18n.Text
		if 2*s.failedCalls > s.calls {
			failed = i18n.Sprintf(". It keeps repeating calls that fail: %d have failed in that time",
				"。它不断重复失败的调用：这段时间里有 %d 次调用失败", s.failedCalls)
		}
		v := c.violate(r, RPCBudget, -1, i18n.Sprintf(
			"server %d sent %d RPCs within %d ms, most recently %s%v",
			"服务器 %d 在 %[3]d 毫秒内发出 %[2]d 次 RPC，最近一次是 %[4]s%[5]v",
			r.Node, s.calls, (r.T-s.callStart)/sim.Millisecond+1, r.Name, failed))
		v.Expected = i18n.Sprintf(
			"at most %d RPCs per second, even while logs are repaired",
			"每秒最多 %d 次 RPC，修复日志时也一样", c.settings.CallsPerSecond)
		v.Found = i18n.Sprintf("%d RPCs", "%d 次 RPC", s.calls)
	}
}

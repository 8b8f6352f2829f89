package check

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/internal/sandbox/limits"
	"github.com/raftlab/raftlab/grader/sim"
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
	snapshotIndex    uint64   // last index covered by the saved snapshot
	wrappedIndex     uint64   // like snapshotIndex, for a snapshot that the student's Raft wrapped in its own data
	applyPaused      bool     // the test keeps the service from reading applyCh
	longPauses       bool     // the test may pause goroutines for longer than Settings.Pause
	ticks            int      // timer events since tickStart
	tickStart        sim.Time
	calls            int // RPCs sent since callStart
	callStart        sim.Time
}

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
		set.Pause = 50 * sim.Millisecond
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

// Report records a violation, unless there was one before.
func (c *Checker) Report(v *Violation) {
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
	if c.settings.Strict {
		c.Report(v)
	} else if c.brokenRule == nil {
		c.brokenRule = v
	}
}

// violate reports a violation by server r.Node, and returns it so that the caller can add details. peer is another
// server that is involved, or -1.
func (c *Checker) violate(r *sim.Record, p Property, peer int, message i18n.Text) *Violation {
	v := &Violation{Property: p, Time: r.T, Server: r.Node, Peer: peer, Message: message}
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
				"%v is in a busy loop: it runs again and again without waiting, and takes a whole processor core",
				"%v 陷入忙循环：循环反复运行，从不等待，占满一个处理器核心", NodeName(r.Node, c.n)),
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
	case sim.RecCallFailed:
		s.failedCalls++
	case sim.RecTick:
		c.checkTickRate(r, s)
	case sim.RecObserve:
		c.checkStatus(r, s)
	case sim.RecSend:
		// The message reveals the sender's term. If the sender had enough time to save that term, it must still know
		// the term after a crash.
		if s.observed && !s.longPauses && r.T-s.termSince >= c.settings.Pause {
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
			"server %d woke up %d times within %d ms: it polls with sleeps that are far too short",
			"服务器 %d 在 %[3]d 毫秒内醒来 %[2]d 次：轮询时每次睡眠的时间太短",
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

// checkSecondLeader detects a server that sends a leader's RPC, such as AppendEntries, in a term that another server
// leads.
func (c *Checker) checkSecondLeader(r *sim.Record, s *server) {
	// A leader's RPCs normally need no check. But s.leader is updated only after the server has handled an event, so
	// the server may already have stepped down and adopted a newer term. Therefore, check a leader's RPCs too if a
	// newer term exists.
	//
	// This applies only with NoUsurper. In other labs, it could change the RPC that a saved failure reports when it is
	// replayed.
	mayBeDeposed := c.settings.NoUsurper && s.term < c.maxTerm
	if (s.leader && !mayBeDeposed) || c.secondLeader != nil || c.settings.LeaderTerm == nil {
		return
	}

	term, ok := c.settings.LeaderTerm(r.Name, r.Data)
	if leader, known := c.leaders[term]; ok && known && leader != r.Node {
		c.secondLeader = &Violation{
			Property: ElectionSafety, Time: r.T, Server: r.Node, Peer: leader,
			Message: i18n.Sprintf(
				"server %d sent %s in term %d, although the leader of that term is server %d",
				"服务器 %d 在任期 %[3]d 发送了 %[2]s，但该任期的领导者是服务器 %[4]d", r.Node, r.Name, term, leader),
			Expected: i18n.Sprintf(
				"only server %d sends %s in term %d",
				"只有服务器 %d 在任期 %[3]d 发送 %[2]s", leader, r.Name, term),
			Found: i18n.Sprintf("a call from server %d to server %d", "服务器 %d 对服务器 %d 的调用", r.Node, r.Peer),
		}
		if c.settings.NoUsurper {
			c.breakRule(c.secondLeader)
		}
	}
}

// checkStatus checks a server's reported term and role.
func (c *Checker) checkStatus(r *sim.Record, s *server) {
	st := r.Status
	if s.observed && st.Term < s.term {
		v := c.reportHarmless(r, TermMonotonicity, i18n.Sprintf(
			"server %d's term went back from %d to %d without a restart",
			"服务器 %d 没有重启，任期却从 %d 退回到 %d", r.Node, s.term, st.Term))
		v.Expected = i18n.Sprintf("term >= %d", "任期 >= %d", s.term)
		v.Found = i18n.Sprintf("term %d", "任期 %d", st.Term)
	}

	if durable := max(s.mustRestore, s.ledTerm); !s.observed && st.Term < durable {
		v := c.reportHarmless(r, DurableTerm, i18n.Sprintf(
			"server %d restarted in term %d, but it had already told other servers about term %d before it crashed",
			"服务器 %d 重启后处于任期 %d，但它在崩溃前已经把任期 %d 告诉了其他服务器", r.Node, st.Term, durable))
		v.Expected = i18n.Sprintf("term >= %d, restored from the persister", "任期 >= %d，从 persister 恢复", durable)
		v.Found = i18n.Sprintf("term %d", "任期 %d", st.Term)
	}

	if !s.observed || st.Term != s.term {
		s.termSince = r.T
	}
	// A student's GetState may briefly report a lower term, such as 0 when it gives up waiting. If it reports the
	// terms 11, 0 and 11, the server is still in the election of term 11, and its earlier vote requests still count.
	// So only a term above highestTerm begins a new election.
	c.votes.observe(r.Node, s.observed && st.Term > s.highestTerm)
	s.highestTerm = max(s.highestTerm, st.Term)

	wasLeader := s.leader && s.term == st.Term
	s.term = st.Term
	s.leader = st.Role == sim.Leader
	s.observed = true
	c.maxTerm = max(c.maxTerm, s.term)

	if s.leader && !wasLeader {
		resumes := c.tolerateResumedTerm(r, s)
		c.recordLeader(r, s, s.term)
		if !resumes {
			c.checkVoteMajority(r, s)
		}
	}
}

// termOf returns the term in an RPC request, or 0 if the request cannot be decoded.
func (c *Checker) termOf(q sentCall) (term uint64) {
	if c.settings.LeaderTerm != nil {
		term, _ = c.settings.LeaderTerm(q.method, q.body)
	}
	return term
}

// checkVoteMajority checks that a new leader exchanged enough messages in its term to have a majority of votes.
func (c *Checker) checkVoteMajority(r *sim.Record, s *server) {
	older := func(q sentCall) bool {
		term := c.termOf(q)
		return term > 0 && term < s.term
	}
	votes := c.votes.maxVotes(r.Node, older)
	majority := c.groupSize/2 + 1
	if votes >= majority {
		return
	}

	var since i18n.Text
	if s.restarted {
		since = i18n.New(" since its restart", "（从它重启时算起）")
	}
	c.breakRule(&Violation{
		Property: ElectionSafety, Time: r.T, Server: r.Node, Peer: -1,
		Message: i18n.Sprintf(
			"server %d became leader of term %d, but at most %d of %d servers could have sent it a vote in that term%v",
			"服务器 %d 成为任期 %d 的领导者，但在该任期内，它最多只可能收到 %[4]d 台服务器中 %[3]d 台的选票%[5]v",
			r.Node, s.term, votes, c.groupSize, since),
		Expected: i18n.Sprintf("votes from at least %d servers", "至少 %d 台服务器的选票", majority),
		Found:    i18n.Sprintf("at most %d votes, its own included", "最多 %d 张选票，包括它自己的", votes),
	})
}

// recordLeader records that a server claims to lead term. It reports a violation if the term already has another
// leader.
func (c *Checker) recordLeader(r *sim.Record, s *server, term uint64) {
	if other, ok := c.leaders[term]; ok && other != r.Node {
		v := c.violate(r, ElectionSafety, other, i18n.Sprintf(
			"term %d has two leaders: server %d and server %d",
			"任期 %d 有两个领导者：服务器 %d 和服务器 %d", term, other, r.Node))
		v.Expected = i18n.New("at most one leader per term", "每个任期最多一个领导者")
		v.Found = i18n.Sprintf("servers %d and %d both lead term %d", "服务器 %d 和 %d 都是任期 %d 的领导者", other, r.Node, term)
		return
	}
	c.leaders[term] = r.Node
	s.ledTerm = max(s.ledTerm, term)
}

// recordStartCall records a call of Start.
func (c *Checker) recordStartCall(r *sim.Record) {
	key := string(r.Data)
	cmd := c.starts[key]
	if cmd == nil {
		cmd = &commandHistory{}
		c.starts[key] = cmd
	}

	c.causal.start(key, r.Node, cmd.mayBeAppliedAgain())
	cmd.started++
	cmd.pending++
	c.pendingStarts[r.ID] = pendingStart{server: r.Node, cmd: key}
}

// checkStartResult checks the result of Start.
func (c *Checker) checkStartResult(r *sim.Record, s *server) {
	start, ok := c.pendingStarts[r.ID]
	if !ok {
		return
	}

	delete(c.pendingStarts, r.ID)
	cmd := c.starts[start.cmd]
	cmd.pending--
	cmdText := wire.CommandText([]byte(start.cmd))
	if !r.Flag { // Start returned isLeader = false
		cmd.rejected++
		return
	}

	validTerm := int64(r.Term) >= 1 || (r.Term == 0 && c.toleratesHarmless())
	if int64(r.Index) < 1 || !validTerm {
		v := c.violate(r, StartContract, -1, i18n.Sprintf(
			"Start(%s) on server %d returned index %d and term %d, but both start at 1",
			"服务器 %[2]d 上的 Start(%[1]s) 返回索引 %[3]d、任期 %[4]d，但两者都从 1 开始",
			cmdText, r.Node, int64(r.Index), int64(r.Term)))
		v.Expected = i18n.New("index >= 1 and term >= 1, or isLeader = false", "索引 >= 1 且任期 >= 1，或 isLeader = false")
		v.Found = i18n.Sprintf("index %d, term %d", "索引 %d，任期 %d", int64(r.Index), int64(r.Term))
		return
	}
	c.maxTerm = max(c.maxTerm, r.Term)

	// Check whether Start claimed a term that another server leads. If GetState makes the same claim, there really are
	// two leaders, which recordLeader reports below. Otherwise, only the result of Start is wrong.
	if l, ok := c.leaders[r.Term]; ok && l != r.Node && !(s.leader && s.term == r.Term) {
		v := c.violate(r, StartContract, l, i18n.Sprintf(
			"Start(%s) on server %d returned isLeader = true for term %d, but the leader of that term is server %d",
			"服务器 %[2]d 上的 Start(%[1]s) 对任期 %[3]d 返回 isLeader = true，但该任期的领导者是服务器 %[4]d",
			cmdText, r.Node, r.Term, l))
		v.Expected = i18n.Verbatim("isLeader = false")
		v.Found = i18n.Verbatim("isLeader = true")
		return
	}
	c.recordLeader(r, s, r.Term)

	position := logPosition{r.Term, r.Index}
	if other, ok := c.assigned[position]; ok && other != start.cmd {
		v := c.violate(r, StartContract, -1, i18n.Sprintf(
			"Start returned index %d in term %d for two commands: %s and %s",
			"在任期 %[2]d，Start 为两条命令返回了同一个索引 %[1]d：%[3]s 和 %[4]s",
			r.Index, r.Term, wire.CommandText([]byte(other)), cmdText))
		v.Expected = i18n.New("a new index for each command", "每条命令都有新的索引")
		v.Found = i18n.Sprintf("index %d twice", "索引 %d 出现两次", r.Index)
		return
	}

	c.assigned[position] = start.cmd
	cmd.returned = append(cmd.returned, r.Index)
	c.lastAssigned = max(c.lastAssigned, r.Index)
	c.causal.addStartResult(start.cmd, startResult{r.Node, r.Term, r.Index})
	c.updateCommitBound(r.Node)

	if r.Index <= uint64(len(c.log)) {
		// The index is already committed. A deposed leader may not know that, but a leader that was elected after the
		// commit must have the entry.
		if e := &c.log[r.Index-1]; !bytes.Equal(e.cmd, []byte(start.cmd)) && r.Term > e.term {
			committed := wire.CommandText(e.cmd)
			v := c.violate(r, LeaderCompleteness, e.appliedBy, i18n.Sprintf(
				"server %d, the leader of term %d, assigned index %d to %s, but %s had been committed there "+
					"before that term",
				"服务器 %d（任期 %d 的领导者）把索引 %d 分配给 %s，但在该任期之前，那里已经提交了 %s",
				r.Node, r.Term, r.Index, cmdText, committed))
			v.Expected = i18n.Sprintf(
				"every later leader has %s at index %d",
				"之后的每个领导者在索引 %[2]d 处都有 %[1]s", committed, r.Index)
			v.Found = i18n.Sprintf("server %d's log ended before index %d", "服务器 %d 的日志没有到达索引 %d", r.Node, r.Index)
		}
	}
	c.checkAppliedIndexes(r, cmd, cmdText)
}

// checkAppliedIndexes checks that a command was applied only at indexes that Start returned for it.
func (c *Checker) checkAppliedIndexes(r *sim.Record, cmd *commandHistory, cmdText string) {
	if cmd.pending > 0 {
		return // a pending Start may still return the missing index
	}
	for _, i := range cmd.applied {
		if slices.Contains(cmd.returned, i) {
			continue
		}
		v := c.violate(r, StartContract, -1, i18n.Sprintf(
			"%s was applied at index %d, but Start had not returned that index for it",
			"%s 在索引 %d 处被应用，但 Start 没有为它返回过这个索引", cmdText, i))
		v.Expected = i18n.Sprintf("index %v, as Start returned", "索引 %v，与 Start 的返回值一致", cmd.returned)
		v.Found = i18n.Sprintf("index %d", "索引 %d", i)
	}
}

// checkApply checks a command that a server applied.
func (c *Checker) checkApply(r *sim.Record, s *server) {
	cmdText := wire.CommandText(r.Data)
	if r.Index != s.applied+1 {
		v := c.violate(r, ApplyOrder, -1, i18n.Sprintf(
			"server %d applied index %d right after index %d",
			"服务器 %d 在应用索引 %[3]d 之后直接应用了索引 %[2]d", r.Node, int64(r.Index), s.applied))
		v.Expected = i18n.Sprintf(
			"index %d: each index once, in order, without gaps",
			"索引 %d：每个索引一次，按顺序，没有间隔", s.applied+1)
		v.Found = i18n.Sprintf("index %d (%s)", "索引 %d（%s）", int64(r.Index), cmdText)
		return
	}
	s.applied = r.Index
	s.lastAppliedEntry = r.Index

	if r.Index <= uint64(len(c.log)) {
		if e := &c.log[r.Index-1]; !bytes.Equal(e.cmd, r.Data) {
			v := c.violate(r, StateMachineSafety, e.appliedBy, i18n.Sprintf(
				"two servers applied different commands at index %d: server %d applied %s, server %d applied %s",
				"两台服务器在索引 %d 处应用了不同的命令：服务器 %d 应用了 %s，服务器 %d 应用了 %s",
				r.Index, e.appliedBy, wire.CommandText(e.cmd), r.Node, cmdText))
			v.Expected = i18n.Verbatim(wire.CommandText(e.cmd))
			v.Found = i18n.Verbatim(cmdText)
		}
		return
	}

	// This server is the first to apply the index.
	digest := wire.NewDigest()
	if n := len(c.log); n > 0 {
		digest = c.log[n-1].digest
	}
	digest.Apply(r.Data)
	c.log = append(c.log, committedEntry{cmd: r.Data, appliedBy: r.Node, term: c.maxTerm, digest: digest})

	cmd := c.starts[string(r.Data)]
	if cmd == nil && c.tolerateEmptyEntry(r) {
		return
	}
	if cmd == nil {
		v := c.violate(r, ApplyIntegrity, -1, i18n.Sprintf(
			"server %d applied %s at index %d, but that command was never passed to Start",
			"服务器 %d 在索引 %[3]d 处应用了 %[2]s，但这条命令从未传给 Start", r.Node, cmdText, r.Index))
		v.Expected = i18n.New("a command that was passed to Start", "传给过 Start 的命令")
		v.Found = i18n.Verbatim(cmdText)
		return
	}

	cmd.applied = append(cmd.applied, r.Index)
	if accepted := cmd.started - cmd.rejected; len(cmd.applied) > accepted {
		v := c.violate(r, ApplyIntegrity, -1, i18n.Sprintf(
			"%s was applied at indexes %v, but Start accepted it only %d times",
			"%s 在索引 %v 处被应用，但 Start 只接受了它 %d 次", cmdText, cmd.applied, accepted))
		v.Expected = i18n.New("each accepted command at one index", "每条被接受的命令只占一个索引")
		v.Found = i18n.Sprintf("indexes %v", "索引 %v", cmd.applied)
		return
	}
	c.checkAppliedIndexes(r, cmd, cmdText)

	majority := c.groupSize/2 + 1
	if know, tracked := c.causal.knownCopies(string(r.Data), r.Node); tracked && know < majority {
		v := c.violate(r, CommitWithoutMajority, -1, i18n.Sprintf(
			"server %d applied %s at index %d, but it can know of at most %d of %d servers that have it",
			"服务器 %d 在索引 %[3]d 处应用了 %[2]s，但它最多只能确认 %[5]d 台服务器中的 %[4]d 台有这个条目",
			r.Node, cmdText, r.Index, know, c.groupSize))
		v.Expected = i18n.Sprintf(
			"it knows that at least %d servers have the entry", "它已确认至少 %d 台服务器有这个条目", majority)
		v.Found = i18n.Sprintf(
			"it can know of at most %d of %d servers", "它最多只能确认 %[2]d 台服务器中的 %[1]d 台", know, c.groupSize)
	}

	if !cmd.mayBeAppliedAgain() {
		c.causal.markCommitted(string(r.Data))
	}
	c.checkCommit(r, cmdText)
}

// updateCommitBound recomputes the highest index that a correct leader could have committed so far. It is called when
// server n may have learned more about the copies of an entry.
func (c *Checker) updateCommitBound(n int) { c.causal.updateBounds(n, c.servers[n].term) }

// checkCommit checks an entry that is applied for the first time against §5.4.2 of the Raft paper. Some leader must
// have replicated an entry of its own term to a majority, at this index or a later one. The check allows a follower to
// learn of that majority before the leader does.
func (c *Checker) checkCommit(r *sim.Record, cmdText string) {
	bound := c.causal.maxCommitIndex(r.Node, c.servers)
	if len(c.pendingStarts) > 0 {
		// The indexes of the pending calls of Start are unknown. To avoid a false positive, assume that the calls got
		// the next free indexes, and that those are committed.
		bound = max(bound, c.lastAssigned+uint64(len(c.pendingStarts)))
	}
	if r.Index <= bound || c.causal.gaveUp || c.hidden.mayExist() {
		return
	}

	report := c.breakRule
	if c.toleratesHarmless() {
		report = c.settings.Harmless
	}
	report(&Violation{
		Property: CommitWithoutMajority, Time: r.T, Server: r.Node, Peer: -1,
		Message: i18n.Sprintf(
			"server %d applied %s at index %d, but no leader could have committed it yet: no majority had confirmed "+
				"this entry, or a later one, to the leader in whose term it was started",
			"服务器 %d 在索引 %[3]d 处应用了 %[2]s，但还没有领导者能够提交它："+
				"该条目或更后的条目，还没有在其任期内由多数派向该任期的领导者确认",
			r.Node, cmdText, r.Index),
		Expected: i18n.New(
			"a server applies an entry only after a leader has committed it",
			"领导者提交条目之后，服务器才能应用它"),
		Found: i18n.Sprintf(
			"index %d was committed, but only indexes up to %d can be",
			"索引 %d 已提交，但最多只能提交到索引 %d", r.Index, bound),
	})
}

// checkSnapshot checks a snapshot that a server passed to its service.
func (c *Checker) checkSnapshot(r *sim.Record, s *server) {
	digest, err := wire.ParseDigest(r.Data)
	idx := digest.Index
	switch {
	case err != nil:
		c.violate(r, SnapshotIntegrity, -1, i18n.Sprintf(
			"server %d delivered a snapshot of %d bytes that the service never took",
			"服务器 %d 交付的快照（%d 字节）不是服务生成的", r.Node, len(r.Data)))
	case idx != r.Index:
		v := c.violate(r, SnapshotIntegrity, -1, i18n.Sprintf(
			"server %d delivered a snapshot with SnapshotIndex = %[3]d, but its state ends at index %[2]d",
			"服务器 %d 交付的快照标为 SnapshotIndex = %[3]d，但其状态只到索引 %[2]d", r.Node, idx, int64(r.Index)))
		v.Expected = i18n.Verbatim(fmt.Sprintf("SnapshotIndex = %d", idx))
		v.Found = i18n.Verbatim(fmt.Sprintf("SnapshotIndex = %d", int64(r.Index)))
	case idx > uint64(len(c.log)) || (idx > 0 && c.log[idx-1].digest != digest):
		c.violate(r, SnapshotIntegrity, -1, i18n.Sprintf(
			"server %d delivered a snapshot up to index %d, but its state doesn't match the commands applied up "+
				"to there",
			"服务器 %d 交付了截至索引 %d 的快照，但其状态与到那里为止应用的命令不一致", r.Node, idx))
	case idx < s.applied:
		c.reportRollback(r, s)
	default:
		s.applied = idx
	}
}

// reportRollback reports a snapshot that is older than the state of the server's service.
func (c *Checker) reportRollback(r *sim.Record, s *server) {
	v := &Violation{
		Property: ApplyOrder, Time: r.T, Server: r.Node, Peer: -1, Rollback: true,
		Message: i18n.Sprintf(
			"server %d delivered a snapshot up to index %d after it had applied index %d: the service would go "+
				"back in time",
			"服务器 %d 已应用到索引 %[3]d，之后又交付了截至索引 %[2]d 的快照：服务的状态会倒退", r.Node, r.Index, s.applied),
		Expected: i18n.Sprintf("a snapshot beyond index %d, or none", "索引 %d 之后的快照，或没有快照", s.applied),
		Found:    i18n.Sprintf("index %d", "索引 %d", r.Index),
	}

	if !c.settings.AllowRollback || !c.toleratesHarmless() {
		c.Report(v)
		return
	}
	c.settings.Harmless(v)
	s.applied = r.Index
}

// abandonPendingStarts forgets the unanswered calls of Start on server n, which just stopped. Their commands may still
// be committed.
func (c *Checker) abandonPendingStarts(n int) {
	// Assume that each pending call appended an entry at the next free index.
	last := c.lastAssigned + uint64(len(c.pendingStarts))
	for id, start := range c.pendingStarts {
		if start.server == n {
			delete(c.pendingStarts, id) // commandHistory.pending still counts the call
			c.lastAssigned = last
			c.causal.commitBound = max(c.causal.commitBound, last)
		}
	}
}

// reportFault reports that the program of a server or client ended, for example with a panic.
func (c *Checker) reportFault(r *sim.Record) {
	stack := r.Data
	p, ok := faultProperties[r.Name]
	if !ok {
		v := c.violate(r, Property("Engine"), -1, i18n.Sprintf(
			"the grader itself failed: %s",
			"评分器自身出错：%s", firstLine(stack)))
		v.Stack = string(stack)
		return
	}

	node := NodeName(r.Node, c.n)
	reason := reasonOf(stack)
	cause, hasCause := causeOf(firstLine(stack))
	if hasCause { // the stack trace starts after the line with the cause
		_, stack, _ = bytes.Cut(stack, []byte("\n"))
		stack = bytes.TrimLeft(stack, "\n")
	}
	message := faultMessage(r, node, reason, cause, hasCause)
	if hasCause && r.Name != sim.FaultProtocol {
		message = i18n.Sprintf("%v. %v", "%v。%v", message, cause)
	}

	// The onFirst callback may read the stack to decide whether a panic counts, so fill in all fields before reporting
	// the violation.
	v := &Violation{Property: p, Time: r.T, Server: r.Node, Peer: -1, Message: message, Stack: string(stack)}
	if KindOf(p) == Fault {
		v.Found = i18n.Verbatim(firstLine(stack))
	}
	c.Report(v)
}

// faultMessage describes why a node's program ended. `reason` is the first line of r.Data. If hasCause is set, that
// line is a known error code, and `cause` is its explanation.
func faultMessage(r *sim.Record, node i18n.Text, reason string, cause i18n.Text, hasCause bool) i18n.Text {
	switch r.Name {
	case sim.FaultStack:
		return i18n.Sprintf("%v ran out of stack: infinite recursion", "%v 的栈溢出：无限递归", node)
	case sim.FaultProtocol:
		if !hasCause {
			cause = i18n.Verbatim(reason)
		}
		return i18n.Sprintf("%v misused the lab's framework: %v", "%v 错误地使用了实验框架：%v", node, cause)
	case sim.FaultExit:
		return i18n.Sprintf("%v exited with code %d", "%v 退出，退出码 %d", node, r.Index)
	case sim.FaultSpin:
		return i18n.Sprintf(
			"%v is stuck in a busy loop: the loop never sleeps or waits, so no other goroutine can run",
			"%v 陷入忙循环：循环既不睡眠也不等待，其他 goroutine 无法运行", node)
	case sim.FaultWork:
		return i18n.Sprintf(
			"the servers did too much work: they used up the budget of a whole run in %.3f s of virtual time",
			"服务器的工作量太大：只用了 %.3f 秒虚拟时间，就用完了整次运行的预算", float64(r.T)/float64(sim.Second))
	case sim.FaultMemory:
		return i18n.Sprintf("%v ran out of memory", "%v 内存不足", node)
	case sim.FaultDeadlock:
		return i18n.Sprintf("%v is deadlocked: every goroutine is waiting", "%v 发生死锁：所有 goroutine 都在等待", node)
	case sim.FaultOutput:
		return i18n.Sprintf("%v printed too much", "%v 输出过多", node)
	}
	return i18n.Sprintf("%v panicked: %s", "%v 发生 panic：%s", node, reason)
}

// maxReason limits the length of a panic message in a report, in bytes.
const maxReason = 1000

// reasonOf returns the first line of a crashed program's error output, without Go's prefix "panic: " or "fatal error:
// ".
func reasonOf(stack []byte) string {
	s := firstLine(stack)
	for _, head := range []string{"panic: ", "fatal error: "} {
		s = strings.TrimPrefix(s, head)
	}
	if len(s) > maxReason {
		s = strings.ToValidUTF8(s[:maxReason], "") + "…"
	}
	return s
}

func firstLine(b []byte) string {
	if i := bytes.IndexByte(b, '\n'); i >= 0 {
		b = b[:i]
	}
	return string(b)
}

package timeline

// This file guesses which nodes are stuck when a run makes no progress. The report then shows the code that these
// nodes run (package activity).

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
)

// Stuck identifies the nodes to examine after a liveness violation.
type Stuck struct {
	Server, Client int      // node IDs; each is -1 if there is no such node
	Peer           int      // the other node of the stall: a client, or a follower or leader; -1 for none
	Since          sim.Time // the beginning of the period to examine
	// Leader is the leader of Server's group. It is set only if Server is a follower in a group that serves shards.
	// Such a follower may reject requests because its leader is missing a configuration or a shard.
	Leader *int
	// ClientFirst is set if Server answers each request with a result. The client is then the first suspect, but the
	// results may be wrong.
	ClientFirst bool
	// Idle is set if the leader of Server's group can't commit its log.
	Idle *IdleLeader
}

// An IdleLeader has uncommitted entries of earlier terms, and none of its own term. Raft must not commit those entries
// until the service starts another one (§5.4.2).
type IdleLeader struct {
	Server             int
	Time               sim.Time // of its last heartbeat
	Term, Commit, Last int64    // Last is the highest index in its heartbeats
}

// When a client's operation never returns, only the last stallWindow of the run is examined. That is long enough for a
// few elections or retries. A longer period would include activity from before the stall.
const stallWindow = 2 * sim.Second

// stuckOperation returns the client of a stalled operation, and the last server that this client reached. If the
// client recently reached several servers, it prefers servers that store shards to the shard controller (group 0), and
// then leaders to followers.
func (x *explainer) stuckOperation(o operation) Stuck {
	invoke := &x.events[o.invoked]
	stuck := Stuck{Server: -1, Client: invoke.node, Peer: invoke.node, Since: max(invoke.t, x.violation.Time-stallWindow)}
	if invoke.node < x.servers {
		// The operation started on a server. This happens in tests of the replicated state machine (rsm), which have
		// no clients.
		return Stuck{Server: invoke.node, Client: -1, Peer: -1, Since: invoke.t}
	}

	// Ignore the client's RPCs that never arrived.
	tries := slices.DeleteFunc(x.triesOf(o), func(c exchange) bool { return c.arrived < 0 })
	if len(tries) == 0 {
		stuck.Since = invoke.t
		return stuck
	}

	tries = x.recentTries(tries)
	tries = prefer(tries, func(c exchange) bool { return x.groupOf(x.events[c.sent].peer) > 0 })
	tries = prefer(tries, x.reachesLeader)

	call := &x.events[tries[len(tries)-1].sent]
	stuck.Since = min(stuck.Since, call.t)
	stuck.Server = call.peer
	if !slices.ContainsFunc(tries, x.lacksResult) {
		// An example is a lock's Acquire that reads the key again and again.
		stuck.ClientFirst = true
		return stuck
	}

	group := x.groupOf(call.peer)
	if leader := x.finalLeader(group); leader != nil {
		// A leader that the client doesn't ask has no reason to start an entry, unless it has shards to move.
		if call.peer == *leader || group > 0 {
			stuck.Idle = x.findIdleLeader(*leader)
		}
		if group > 0 && !x.nodes[call.peer].leads {
			stuck.Leader = leader
		}
	}
	return stuck
}

// findIdleLeader returns nil unless all of a leader's requests in the last stallWindow, and its saved log, show that it
// is an IdleLeader. The requests alone would also fit a Raft that fails to send its new entries.
func (x *explainer) findIdleLeader(server int) *IdleLeader {
	from, term := x.startOfLast(stallWindow), int64(x.nodes[server].term)
	saved := x.schema.State(x.nodes[server].state)
	mayBeOwn := func(e schema.Entry) bool { return e.Term >= term }
	if len(saved.Entries) == 0 || slices.ContainsFunc(saved.Entries, mayBeOwn) {
		return nil
	}

	idle := &IdleLeader{Server: server, Term: term}
	for _, e := range x.events[from:] {
		switch {
		case e.node != server:
		case e.kind == sim.RecObserve:
			return nil // its role or term has only just changed
		case e.isCall() && x.schema.KindOf(e.name) == schema.Append:
			q := x.schema.Request(e.name, e.data)
			isOld := q.LogTerm.Below(term) && !slices.ContainsFunc(q.Entries, mayBeOwn)
			if !isOld || !q.Term.Is(term) || !q.Commit.Known() {
				return nil
			}
			// Equal terms also confirm that the saved entries are the log, and that their terms are readable.
			if q.Empty && q.LogTerm.Above(0) && q.LogTerm.Is(saved.Entries[len(saved.Entries)-1].Term) {
				idle.Time, idle.Commit, idle.Last = e.t, q.Commit.Or(0), max(idle.Last, q.Index.Or(0))
			}
		}
	}
	if idle.Commit >= idle.Last {
		return nil
	}
	return idle
}

// recentTries returns the RPCs that show where a client is stuck now: those of the last stallWindow, and those to a
// current leader in the client's last rounds over the servers. A single RPC to the leader can outlast the window, if
// its handler waits for a timeout.
func (x *explainer) recentTries(tries []exchange) (recent []exchange) {
	last := tries[len(tries)-1]
	lastRounds := len(tries) - 2*cmp.Or(x.GroupSize, x.servers)
	for i, c := range tries {
		call := &x.events[c.sent]
		// If the last RPC has no reply, the client waits for that server, whatever its role.
		awaitsLeader := last.replied >= 0 && i >= lastRounds && x.reachesLeader(c) && x.nodes[call.peer].leads
		if awaitsLeader || call.t >= x.events[last.sent].t-stallWindow {
			recent = append(recent, c)
		}
	}
	return recent
}

// lacksResult reports whether a server failed to answer a client's RPC with the result of a Get or a Put. A reply such as
// ErrWrongLeader is no result.
func (x *explainer) lacksResult(c exchange) bool {
	return c.replied < 0 || !hasResult(x.messages.decode(&x.events[c.replied]))
}

// hasResult reports whether a reply, which may be nil, has the result of a Get or a Put.
func hasResult(reply *payload.Value) bool {
	isResult := func(f payload.Field) bool {
		return f.Name == "Err" && slices.Contains([]string{`"OK"`, `"ErrNoKey"`, `"ErrVersion"`}, f.Value.Text)
	}
	return reply != nil && slices.ContainsFunc(reply.Fields, isResult)
}

// finalLeader returns the leader with the highest term in a group at the end of the run, or nil.
func (x *explainer) finalLeader(group int) (leader *int) {
	for id, n := range x.nodes {
		if x.groupOf(id) == group && n.leads && (leader == nil || n.term > x.nodes[*leader].term) {
			leader = &id
		}
	}
	return leader
}

// prefer returns the RPCs in the list for which ok returns true, or the whole list if none matches. It may modify the
// list.
func prefer(list []exchange, ok func(exchange) bool) []exchange {
	if !slices.ContainsFunc(list, ok) {
		return list
	}
	return slices.DeleteFunc(list, func(c exchange) bool { return !ok(c) })
}

// stuckServer chooses the server to examine for a stall that began at x.events[from].
//
// If a command was never applied, `accepted` is the event at which the leader accepted it, and `behind` is the lagging
// follower or -1. stuckServer chooses that follower if the leader has done its part. Otherwise it chooses the leader,
// whose activity also shows the follower's replies. If `accepted` is nil, it chooses the server that the violation
// names, or else the last server that sent a request.
func (x *explainer) stuckServer(accepted *event, behind, from int) Stuck {
	stuck := Stuck{Client: -1, Peer: behind}
	if len(x.events) > 0 {
		stuck.Since = x.events[min(from, len(x.events)-1)].t
	}

	call := findLast(x.events, func(e *event) bool { return e.isCall() && e.node < x.servers })
	switch {
	case accepted != nil && x.onlyLacksApply(behind, accepted, from):
		stuck.Server, stuck.Peer = behind, accepted.node
	case accepted != nil:
		stuck.Server = accepted.node
	case x.violation.Server >= 0:
		stuck.Server = x.violation.Server
	case call >= 0:
		stuck.Server = x.events[call].node
	}
	return stuck
}

// onlyLacksApply reports whether the leader has applied the command that it accepted, and the follower has confirmed in
// x.events[from:] that it has the entry.
func (x *explainer) onlyLacksApply(follower int, accepted *event, from int) bool {
	leader, index := accepted.node, accepted.index
	applies := func(e *event) bool { return e.kind == sim.RecApply && e.node == leader && e.index >= index }
	if findLast(x.events, applies) < 0 {
		return false
	}

	calls := x.exchanges(from, len(x.events), func(e *event) bool { return e.node == leader && e.peer == follower })
	return slices.ContainsFunc(calls[max(0, len(calls)-maxGrouped):], func(c exchange) bool {
		call := &x.events[c.sent]
		request := x.schema.Request(call.name, call.data)
		hasEntry := request.Kind == schema.Append && request.End().Above(int64(index)-1)
		return hasEntry && c.replied >= 0 && x.schema.Reply(request, x.events[c.replied].data).Answer == schema.Yes
	})
}

// isDisturbance reports whether the event is the beginning or the end of an injected fault.
func (e *event) isDisturbance() bool {
	kinds := []sim.RecordKind{sim.RecBoot, sim.RecCrash, sim.RecCut, sim.RecHeal, sim.RecFreeze, sim.RecThaw}
	return slices.Contains(kinds, e.kind)
}

// LastDisturbance returns the time from which nothing kept a stuck operation from returning. That is the operation's
// call, or else the test's last crash, restart, freeze, change of the network or call of a controller.
func (tl *Timeline) LastDisturbance(operationID uint64) sim.Time {
	last := findLast(tl.events, func(e *event) bool {
		if e.kind == sim.RecInvoke {
			return e.id == operationID || e.name == "ask"
		}
		return e.isDisturbance()
	})
	if last < 0 {
		return 0
	}
	return tl.events[last].t
}

// An operation counts as stalled if nothing has hindered it for minStall, or if leaders have sent it minFlood results.
// A correct clerk needs about one result for each change of leader.
const (
	minStall = 5 * sim.Second
	minFlood = 30
)

// StallBehind returns the stall during which a service used up its work budget, or nil. The retries of waiting clerks
// make Raft do most of that work, so the stall explains the failure better than the code that ran last.
func (tl *Timeline) StallBehind(v *check.Violation, m *Messages) *check.Violation {
	if v.Property != check.Work {
		return nil
	}
	for _, o := range tl.Summarize(v, m).Operations {
		call := &tl.events[o.positions.invoked]
		if !tl.isPending(o.positions) || call.mayBlock() {
			continue
		}
		// In a sharded service, a correct clerk gets a result for each request that reads the configuration.
		results := slices.DeleteFunc(o.Tries, func(t *Try) bool {
			return !t.AtLeader || !t.Heard || !hasResult(m.decode(t.reply)) || (tl.GroupSize > 0 && t.Group == 0)
		})
		if v.Time-tl.LastDisturbance(o.ID) >= minStall || (o.Key != "" && len(results) >= minFlood) {
			return &check.Violation{
				Property: check.ClientProgress, Time: v.Time, Server: -1, Peer: -1, OperationID: o.ID,
				Message: i18n.Sprintf("By then, %s had been waiting for %s.", "此时 %s 已经等待了 %s。",
					shorten(string(call.data), maxDetail), formatMillis(v.Time-o.Begin)),
			}
		}
	}
	return nil
}

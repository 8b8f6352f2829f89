package timeline

import (
	"slices"

	"github.com/raftlab/raftlab/grader/sim"
)

// Stuck names the nodes to look at in a stall.
type Stuck struct {
	Server, Client int // or -1
	Peer           int // the client or the follower that waits for Server, or -1
	Since          sim.Time
	// Leader is nil unless Server is a follower in a group that serves shards. Such a follower can refuse a request
	// because its leader doesn't get a configuration or a shard.
	Leader *int
}

// stallWindow is long enough for a few elections or retries. A longer time would add paths from before the stall.
const stallWindow = 2 * sim.Second

// stuckOperation returns the client of an operation, and the server that should serve it. That is the last one that
// it has reached, with a preference for leaders, and for other groups than the shard controller.
func (x *explainer) stuckOperation(o operation) Stuck {
	invoke := &x.events[o.invoked]
	stuck := Stuck{Server: -1, Client: invoke.node, Peer: invoke.node, Since: max(invoke.t, x.violation.Time-stallWindow)}
	if invoke.node < x.servers { // a test of rsm calls the server itself
		return Stuck{Server: invoke.node, Client: -1, Peer: -1, Since: invoke.t}
	}
	tries := slices.DeleteFunc(x.triesOf(o), func(c exchange) bool { return c.arrived < 0 })
	if len(tries) == 0 {
		stuck.Since = invoke.t
		return stuck
	}

	latest := x.events[tries[len(tries)-1].sent].t
	tries = prefer(tries, func(c exchange) bool { return x.events[c.sent].t >= latest-stallWindow })
	tries = prefer(tries, func(c exchange) bool { return x.groupOf(x.events[c.sent].peer) > 0 })
	tries = prefer(tries, x.reachesLeader)

	call := &x.events[tries[len(tries)-1].sent]
	stuck.Server = call.peer
	stuck.Since = min(stuck.Since, call.t)
	if group := x.groupOf(call.peer); group > 0 && !x.nodes[call.peer].leads {
		stuck.Leader = x.finalLeader(group)
	}
	return stuck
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

// prefer returns the exchanges that ok accepts, or all if it accepts none.
func prefer(list []exchange, ok func(exchange) bool) []exchange {
	if !slices.ContainsFunc(list, ok) {
		return list
	}
	return slices.DeleteFunc(list, func(c exchange) bool { return !ok(c) })
}

// stuckServer returns the leader of a command that isn't applied, because its paths also have the replies of the
// follower that is behind. If leader is -1, it returns the violation's server, or else the last one that has made a
// call. The stall has begun at the position from.
func (x *explainer) stuckServer(leader, behind, from int) Stuck {
	stuck := Stuck{Client: -1, Peer: behind}
	if len(x.events) > 0 {
		stuck.Since = x.events[min(from, len(x.events)-1)].t
	}

	call := findLast(x.events, func(e *event) bool { return e.isCall() && e.node < x.servers })
	switch {
	case leader >= 0:
		stuck.Server = leader
	case x.violation.Server >= 0:
		stuck.Server = x.violation.Server
	case call >= 0:
		stuck.Server = x.events[call].node
	}
	return stuck
}

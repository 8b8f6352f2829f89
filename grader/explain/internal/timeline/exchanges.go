package timeline

// This file shows the RPCs of a period, such as a stall (a period without progress), and draws no conclusions from
// them. A period can contain thousands of calls, so similar calls are grouped, and the explanation shows an example
// from each group. An event is identified by its index in explainer.events.

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// screenRows is the number of explanation rows that fit on one screen together with the rest of a report.
const screenRows = 8

// An exchange is one RPC. It holds the indexes of four events: the request was sent, the request arrived, the reply was
// sent, and a reply arrived. An index is -1 if that event didn't happen.
type exchange struct{ sent, arrived, replied, heard int }

func (c exchange) end() int { return max(c.sent, c.arrived, c.replied) }

// allExchanges returns the RPCs that were sent in x.events[from:to] and for which ok returns true.
func (x *explainer) allExchanges(from, to int, ok func(call *event) bool) (list []exchange) {
	requests, replies := map[uint64]int{}, map[uint64]int{} // indexes into list, by message ID
	for i := from; i < len(x.events); i++ {
		switch e := &x.events[i]; {
		case e.isCall():
			if i < to && ok(e) && !x.isHidden(e) {
				requests[e.id] = len(list)
				list = append(list, exchange{sent: i, arrived: -1, replied: -1, heard: -1})
			}
		case e.kind == sim.RecReceive:
			if k, ok := requests[e.id]; ok && list[k].arrived < 0 {
				list[k].arrived = i
			} else if k, ok := replies[e.id]; ok && list[k].heard < 0 {
				list[k].heard = i
			}
		case e.isReply():
			if k, ok := requests[e.call]; ok && list[k].arrived >= 0 {
				replies[e.id] = k
				if list[k].replied < 0 {
					list[k].replied = i
				}
			}
		}
	}
	return list
}

// exchanges is like allExchanges, but omits RPCs whose outcome is still open: requests in flight, and unanswered
// requests that arrived less than a second before the violation.
func (x *explainer) exchanges(from, to int, ok func(call *event) bool) []exchange {
	return slices.DeleteFunc(x.allExchanges(from, to, ok), func(c exchange) bool {
		if c.arrived < 0 {
			return !x.events[c.sent].flag // for a sent message, flag means that it was lost
		}
		return c.replied < 0 && x.violation.Time-x.events[c.arrived].t < sim.Second
	})
}

// A pattern is a group of similar RPCs. They may differ only in their servers, in the values of non-zero numbers, and
// in the contents of non-empty lists. For example, rejected RequestVotes for terms 1 to 5 form one pattern.
type pattern struct {
	first, last exchange
	count       int
}

// nonZero matches a non-zero number or a non-empty list in a formatted message.
var nonZero = regexp.MustCompile(`[1-9]\d*|\[[^\]]+\]`)

// maxGrouped limits the number of RPCs that groupSimilar decodes. A buggy program can make hundreds of thousands of
// calls.
const maxGrouped = 400

// groupSimilar groups RPCs into patterns, in the order of their first occurrence. If the list is very long, it skips
// the middle.
func (x *explainer) groupSimilar(list []exchange) (patterns []*pattern) {
	if len(list) > maxGrouped {
		list = slices.Concat(list[:maxGrouped/2], list[len(list)-maxGrouped/2:])
	}

	type shape struct {
		method, fields  string
		group           int
		arrived, leader bool
	}
	known := map[shape]*pattern{}
	for _, c := range list {
		call := &x.events[c.sent]
		key := shape{
			method: call.name, fields: nonZero.ReplaceAllString(x.fieldsOf(c), "1"), group: x.groupOf(call.peer),
			arrived: c.arrived >= 0, leader: x.reachesLeader(c),
		}
		if known[key] == nil {
			known[key] = &pattern{first: c}
			patterns = append(patterns, known[key])
		}
		known[key].last = c
		known[key].count++
	}
	return patterns
}

// fieldsOf returns the fields of a call and of its reply.
func (x *explainer) fieldsOf(c exchange) string {
	fields := x.messageText(&x.events[c.sent])
	if c.replied >= 0 {
		fields += "→" + x.messageText(&x.events[c.replied])
	}
	return fields
}

// reachesLeader reports whether a client's call arrives at a leader.
func (x *explainer) reachesLeader(c exchange) bool {
	return x.events[c.sent].node >= x.servers && c.arrived >= 0 && x.events[c.arrived].leads
}

// groupOf returns the number of a server's Raft group, or -1 for a client.
func (tl *Timeline) groupOf(node int) int {
	if node >= tl.servers {
		return -1
	}
	return node / cmp.Or(tl.GroupSize, tl.servers)
}

// addTypicalExchanges groups similar RPCs, and shows the first RPC of each group until the screen is full. It prefers
// client requests that reach a leader, and then the groups that occurred most recently. If room is left, it also shows
// the last RPC of each group, so that the reader sees how the numbers changed.
func (x *explainer) addTypicalExchanges(list []exchange) {
	// Omit lost requests, unless all requests were lost.
	list = prefer(list, func(c exchange) bool { return c.arrived >= 0 })

	rank := func(p *pattern) int {
		if x.reachesLeader(p.first) {
			return len(x.events) + p.last.sent
		}
		return p.last.sent
	}
	patterns := x.groupSimilar(list)
	slices.SortStableFunc(patterns, func(a, b *pattern) int { return rank(b) - rank(a) })

	hasRoom := func() bool { return len(x.rows)+2 <= screenRows }
	for _, p := range patterns {
		if hasRoom() {
			x.addExchange(p.first)
			x.addRepeats(p, len(list) > maxGrouped)
		}
	}
	for _, p := range patterns {
		if hasRoom() && x.fieldsOf(p.first) != x.fieldsOf(p.last) {
			x.addExchange(p.last)
		}
	}
}

func (x *explainer) addExchange(c exchange) {
	x.addSend(c.sent)
	x.addOutcome(c)
}

// addOutcome adds a row for the reply to a request, or for the fact that the request arrived but was never answered.
func (x *explainer) addOutcome(c exchange) {
	switch call := &x.events[c.sent]; {
	case c.replied >= 0:
		x.addSend(c.replied)
	case c.arrived >= 0:
		x.addRow(c.arrived, "%v gets %v's %s, and never replies", "%v 收到%v 的 %s，但始终没有回复",
			x.node(call.peer), x.node(call.node), call.name)
	}
}

// addRepeats appends "similar calls: N more" to the last row that shows the RPC p.first. Pass true for `uncounted` if
// groupSimilar skipped some RPCs, so that N is only a lower bound.
func (x *explainer) addRepeats(p *pattern, uncounted bool) {
	i := slices.IndexFunc(x.rows, func(r row) bool { return r.position == p.first.end() })
	last := &x.rows[i]
	switch n := p.count - 1; {
	case n == 0:
	case uncounted:
		last.What = i18n.Sprintf("%v; similar calls: at least %d more", "%v；结果类似的调用至少还有 %d 次", last.What, n)
	default:
		last.What = i18n.Sprintf("%v; similar calls: %d more", "%v；结果类似的调用还有 %d 次", last.What, n)
	}
}

// explainStall explains a liveness violation. If a client is stuck, it shows the RPCs of that client's operation.
// Otherwise it shows the servers' RPCs since the last injected fault.
func (x *explainer) explainStall() {
	if ops := x.operations(); x.violation.Property == check.ClientProgress && len(ops) > 0 {
		o := x.findStalledOperation(ops)
		x.out.Stuck = x.stuckOperation(o)
		x.addOperation(o)
		return
	}

	// Cover at least two seconds, because the test may inject faults until the very end.
	from := min(findLast(x.events, (*event).isDisturbance)+1, x.startOfLast(2*sim.Second))

	aboutLeaders := x.violation.Property == check.LeaderElected || x.violation.Property == check.LeaderStability
	server := -1
	var accepted *event
	if start, behind := x.findUnappliedCommand(from); start >= 0 && !aboutLeaders {
		x.addAccepted(x.events[start].data, x.events[start].index, start+1)
		from = max(from, start)
		server = behind
		accepted = &x.events[start]
	}

	// Show the last election of the period.
	if won := findLast(x.events, (*event).becomesLeader); won >= from {
		x.addLeader(won)
	}

	x.out.Stuck = x.stuckServer(accepted, server, from)
	x.addServerCalls(server, from)
}

// addServerCalls shows the RPCs in x.events[from:] that a server sent or received. If the server is -1, it shows the
// RPCs of all nodes.
func (x *explainer) addServerCalls(server, from int) {
	involvesServer := func(e *event) bool { return server < 0 || e.involves(server) }
	list := x.exchanges(from, len(x.events), involvesServer)
	if len(list) == 0 || findLast(x.events[x.startOfLast(sim.Second):], (*event).isCall) < 0 {
		x.addSilence()
	}
	x.addTypicalExchanges(list)
}

// addSilence shows the last request of the run. If no request was sent in the last second, it adds a row that points
// this out.
func (x *explainer) addSilence() {
	// x.events may be restricted to the violating server's Raft group. In that case, don't claim that no RPC was sent,
	// because other groups may have sent some.
	oneGroup := x.GroupSize > 0 && x.violation.Server >= 0
	if at := findLast(x.events, (*event).isCall); at >= 0 {
		x.addSend(at)
		if x.violation.Time-x.events[at].t < sim.Second || oneGroup {
			return
		}
		x.addSummary(-1, "no RPC was sent after %.3f s", "%.3f s 之后没有再发送 RPC", float64(x.events[at].t)/float64(sim.Second))
	} else if x.dropped == 0 && !oneGroup {
		x.addSummary(-1, "no RPC was sent", "没有发送过任何 RPC")
	}
}

// findUnappliedCommand looks for a command that the latest leader accepted but that isn't applied everywhere. It
// examines the period x.events[from:], and returns -1, -1 if there is no such command.
//
// The result `behind` is the follower that has applied the fewest entries, or -1. Only followers that heard from the
// leader during the period count.
//
// The result `start` is the index in x.events at which Start accepted the command. If several commands are still
// unapplied on the leader or on that follower, the period's first one is chosen. If Start accepted no command during
// the period, the last earlier command is checked instead.
func (x *explainer) findUnappliedCommand(from int) (start, behind int) {
	start = findLast(x.events, (*event).acceptsCommand)
	behind = -1
	if start < 0 {
		return -1, -1
	}

	leader := x.events[start].node
	applied := make([]uint64, len(x.nodes))
	for i := range x.events {
		if e := &x.events[i]; e.usesApplyCh() {
			applied[e.node] = e.index
		}
	}

	least := applied[leader]
	for _, e := range x.events[from:] {
		hearsLeader := e.kind == sim.RecReceive && e.peer == leader
		if hearsLeader && (behind < 0 || applied[e.node] < applied[behind]) {
			behind = e.node
			least = min(least, applied[e.node])
		}
	}

	for i := min(from, start); i <= start; i++ {
		if e := &x.events[i]; e.acceptsCommand() && e.node == leader && e.index > least {
			return i, behind
		}
	}
	return -1, -1
}

package timeline

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/sim"
)

// This file shows a part of the run as it was: calls with their fields, and what became of them. It judges nothing.

// screenRows is how many steps fit on a screen with the rest of a report.
const screenRows = 8

// An exchange has the positions of a call, its arrival and its reply. Those that haven't happened are -1.
type exchange struct{ sent, arrived, replied int }

func (c exchange) end() int { return max(c.sent, c.arrived, c.replied) }

// exchanges returns the calls between two positions that ok accepts. It leaves out those that may still get a reply.
func (x *explainer) exchanges(from, to int, ok func(call *event) bool) (list []exchange) {
	byID := map[uint64]int{}
	for i := from; i < len(x.events); i++ {
		switch e := &x.events[i]; {
		case e.isCall():
			if i < to && ok(e) && !x.isHidden(e) {
				byID[e.id] = len(list)
				list = append(list, exchange{i, -1, -1})
			}
		case e.kind == sim.RecReceive:
			if k, ok := byID[e.id]; ok && list[k].arrived < 0 {
				list[k].arrived = i
			}
		case e.kind == sim.RecSend && e.msg == sim.MsgReply:
			if k, ok := byID[e.call]; ok && list[k].arrived >= 0 && list[k].replied < 0 {
				list[k].replied = i
			}
		}
	}
	return slices.DeleteFunc(list, func(c exchange) bool {
		if c.arrived < 0 {
			return !x.events[c.sent].flag
		}
		return c.replied < 0 && x.violation.Time-x.events[c.arrived].t < sim.Second
	})
}

// A pattern stands for exchanges that differ only in their servers, in numbers other than 0, and in lists that
// aren't empty.
type pattern struct {
	first, last exchange
	count       int
}

var nonZero = regexp.MustCompile(`[1-9]\d*|\[[^\]]+\]`)

// maxGrouped limits how many exchanges are decoded. A flood of calls can have hundreds of thousands.
const maxGrouped = 400

// groupSimilar returns the patterns of some exchanges, in the order in which they begin.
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

// groupOf returns the number of a server's group. Clients are in none.
func (tl *Timeline) groupOf(node int) int {
	if node >= tl.servers {
		return -1
	}
	return node / cmp.Or(tl.GroupSize, tl.servers)
}

// addTypicalExchanges adds the first exchange of each pattern, as far as there is room. Those that go on longest come first, and
// for a client those with a leader. If room is left, it shows what has become of the numbers.
func (x *explainer) addTypicalExchanges(list []exchange) {
	// Lost calls say little, unless all are lost.
	if arrived := slices.DeleteFunc(slices.Clone(list), func(c exchange) bool { return c.arrived < 0 }); len(arrived) > 0 {
		list = arrived
	}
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

// addOutcome adds the reply to a call, or says that the call gets no reply.
func (x *explainer) addOutcome(c exchange) {
	switch call := &x.events[c.sent]; {
	case c.replied >= 0:
		x.addSend(c.replied)
	case c.arrived >= 0:
		x.addRow(c.arrived, "%v gets %v's %s, and never replies", "%v 收到%v 的 %s，但始终没有回复", x.node(call.peer), x.node(call.node), call.name)
	}
}

// addRepeats tells the last step of a pattern's first exchange for how many others it stands.
func (x *explainer) addRepeats(p *pattern, uncounted bool) {
	i := slices.IndexFunc(x.rows, func(r row) bool { return r.position == p.first.end() })
	switch last, n := &x.rows[i], p.count-1; {
	case n == 0:
	case uncounted:
		last.What = i18n.Sprintf("%v; similar calls: at least %d more", "%v；结果类似的调用至少还有 %d 次", last.What, n)
	default:
		last.What = i18n.Sprintf("%v; similar calls: %d more", "%v；结果类似的调用还有 %d 次", last.What, n)
	}
}

// explainStall follows the first request that is never served or, without one, the servers since the last fault.
func (x *explainer) explainStall() {
	if ops := x.operations(); x.violation.Property == check.ClientProgress && len(ops) > 0 {
		o := x.findStalledOperation(ops)
		x.out.Stuck = x.stuckOperation(o)
		x.addOperation(o)
		return
	}
	isFault := func(e *event) bool {
		return slices.Contains([]sim.RecordKind{sim.RecCut, sim.RecHeal, sim.RecCrash, sim.RecBoot}, e.kind)
	}
	from := min(findLast(x.events, isFault)+1, x.startOfLast(2*sim.Second)) // faults may go on to the end
	aboutLeaders := x.violation.Property == check.LeaderElected || x.violation.Property == check.LeaderStability
	server, leader := -1, -1
	if start, behind := x.findUnappliedCommand(from); start >= 0 && !aboutLeaders {
		x.addAccepted(x.events[start].data, x.events[start].index, start+1)
		from = max(from, start)
		server = behind
		leader = x.events[start].node
	}
	if won := findLast(x.events, func(e *event) bool { return e.kind == sim.RecObserve && e.flag }); won >= from {
		x.addRow(won, "%v becomes leader of term %d", "%v 成为任期 %d 的领导者", x.node(x.events[won].node), x.events[won].term)
	}
	x.out.Stuck = x.stuckServer(leader, server, from)
	x.addServerCalls(server, from)
}

// addServerCalls follows the calls to and from a server, or those of all nodes for -1.
func (x *explainer) addServerCalls(server, from int) {
	list := x.exchanges(from, len(x.events), func(e *event) bool { return server < 0 || e.node == server || e.peer == server })
	if len(list) == 0 || findLast(x.events[x.startOfLast(sim.Second):], (*event).isCall) < 0 {
		x.addSilence()
	}
	x.addTypicalExchanges(list)
}

// addSilence adds the last call of the run, and says so if that was long ago.
func (x *explainer) addSilence() {
	oneGroup := x.GroupSize > 0 && x.violation.Server >= 0 // the events of the others may be left out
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

// findUnappliedCommand returns the follower that has applied least among those that the leader reaches from a position on, and
// the first Start since then whose index it lacks. That may also be the last Start before. Either can be -1.
func (x *explainer) findUnappliedCommand(from int) (start, behind int) {
	accepts := func(e *event) bool { return e.kind == sim.RecRespond && e.leads }
	start = findLast(x.events, accepts)
	behind = -1
	if start < 0 {
		return -1, -1
	}
	leader := x.events[start].node
	applied := make([]uint64, len(x.nodes))
	for i := range x.events {
		if e := &x.events[i]; e.kind == sim.RecApply || e.kind == sim.RecApplySnapshot {
			applied[e.node] = e.index
		}
	}
	least := applied[leader]
	for _, e := range x.events[from:] {
		if e.kind == sim.RecReceive && e.peer == leader && (behind < 0 || applied[e.node] < applied[behind]) {
			behind = e.node
			least = min(least, applied[e.node])
		}
	}
	for i := min(from, start); i <= start; i++ {
		if e := &x.events[i]; accepts(e) && e.node == leader && e.index > least {
			return i, behind
		}
	}
	return -1, -1
}

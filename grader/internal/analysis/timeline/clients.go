package timeline

// This file explains the failures of a service by showing its clients' operations, such as Get and Put, and the RPCs
// that they made. An event is identified by its index in explainer.events.

import (
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/sim"
)

// findStalledOperation chooses the client operation to show when a run stops making progress. It prefers the
// unfinished operation that x.violation refers to, and then the oldest unfinished one. If all have finished, it
// returns the last operation of the node that x.violation names, or else the last of all.
func (x *explainer) findStalledOperation(ops []operation) operation {
	crashed := map[int]int{} // the event index of each node's last crash
	for i := range x.events {
		if e := &x.events[i]; e.kind == sim.RecCrash {
			crashed[e.node] = i
		}
	}

	open := slices.DeleteFunc(slices.Clone(ops), func(o operation) bool {
		return o.returned >= 0 || crashed[x.events[o.invoked].node] > o.invoked
	})
	if len(open) == 0 {
		own := slices.DeleteFunc(slices.Clone(ops), func(o operation) bool { return x.events[o.invoked].node != x.violation.Server })
		if len(own) > 0 {
			return own[len(own)-1]
		}
		return ops[len(ops)-1]
	}

	named := slices.IndexFunc(open, func(o operation) bool {
		e := &x.events[o.invoked]
		return e.node == x.violation.Server || e.id == x.violation.OperationID
	})
	return open[max(0, named)]
}

// triesOf returns the RPCs that a client sent during an operation.
func (x *explainer) triesOf(o operation) []exchange {
	end := o.returned
	if end < 0 {
		end = len(x.events)
	}
	return x.exchanges(o.invoked, end, func(e *event) bool { return e.node == x.events[o.invoked].node })
}

func (x *explainer) addInvoke(o operation) {
	e := &x.events[o.invoked]
	x.addRow(o.invoked, "%v calls %s", "%v 调用 %s", x.node(e.node), shorten(string(e.data), maxDetail))
}

func (x *explainer) addOperation(o operation) {
	x.addInvoke(o)
	x.addTypicalExchanges(x.triesOf(o))
}

// firstQuoted matches the key in an operation such as Get("a").
var firstQuoted = regexp.MustCompile(`"[^"]*"`)

// explainHistory explains a wrong result of a service. It shows the servers' replies to the operations that the
// violation lists. For a sharded service, it also shows how the operations' key moved between groups.
func (x *explainer) explainHistory() {
	ops := slices.DeleteFunc(x.operations(), func(o operation) bool {
		id := x.events[o.invoked].id
		return !slices.ContainsFunc(x.violation.History, func(h check.Operation) bool { return h.ID == id })
	})
	if len(ops) == 0 {
		return
	}

	key := string(firstQuoted.Find(x.events[ops[0].invoked].data))
	x.addMoves(key, ops[0].invoked)
	for _, o := range slices.Backward(ops) {
		tries := slices.DeleteFunc(x.triesOf(o), func(c exchange) bool {
			call := &x.events[c.sent]
			toController := x.GroupSize > 0 && x.groupOf(call.peer) == 0
			return c.arrived < 0 || toController || call.node < x.servers
		})
		// If any request reached a leader, omit the requests to other servers. Their replies are only rejections.
		if slices.ContainsFunc(tries, x.reachesLeader) {
			tries = slices.DeleteFunc(tries, func(c exchange) bool { return !x.reachesLeader(c) })
		}

		// Show one example of each group of similar RPCs, as far as they fit on the screen.
		patterns := x.groupSimilar(tries)
		room := screenRows - len(x.rows) - 1
		if room < 1 {
			return
		}
		x.addInvoke(o)
		for _, p := range patterns[max(0, len(patterns)-room):] {
			x.addOutcome(p.first)
			x.addRepeats(p, len(tries) > maxGrouped)
		}
	}
}

// addMoves shows the last messages in x.events[from:] that carried the given key into or out of a replica group.
func (x *explainer) addMoves(key string, from int) {
	const maxMoves = 2
	var moves []int
	route := [2]int{}
	for i := from; i < len(x.events) && x.GroupSize > 0; i++ {
		e := &x.events[i]
		// For a send, e.flag means that the message was lost.
		if e.kind != sim.RecSend || e.flag || x.isHidden(e) {
			continue
		}

		groups := [2]int{x.groupOf(e.node), x.groupOf(e.peer)}
		// Ignore group 0, which is the shard controller. Don't ignore clients: in MIT's labs since 2025, a client
		// carries the shards from one group to the next.
		crosses := groups[0] != groups[1] && groups[0] != 0 && groups[1] != 0
		if !crosses || !x.messages.hasKey(e, key) {
			continue
		}

		// If consecutive messages have the same sending and receiving groups, keep only the last message. The earlier
		// ones may have been rejected.
		if groups == route {
			moves = moves[:len(moves)-1]
		}
		moves = append(moves, i)
		route = groups
	}

	for _, at := range moves[max(0, len(moves)-maxMoves):] {
		x.addSend(at)
		added := &x.rows[len(x.rows)-1]
		added.What = i18n.Sprintf("the key %s leaves or enters a group: %v", "键 %s 随消息离开或进入一个组：%v", key, added.What)
	}
}

// An operation is a client's call of a service, such as a Get. It holds the event indexes of the call and of the
// return. The second index is -1 if the operation hasn't returned.
type operation struct{ invoked, returned int }

func (x *explainer) operations() []operation {
	var out []operation
	open := map[uint64]int{}
	for i := range x.events {
		switch e := &x.events[i]; e.kind {
		case sim.RecInvoke:
			open[e.id] = len(out)
			out = append(out, operation{invoked: i, returned: -1})
		case sim.RecReturn:
			if k, ok := open[e.id]; ok {
				out[k].returned = i
			}
		}
	}
	return out
}

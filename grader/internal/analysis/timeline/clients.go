package timeline

import (
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/sim"
)

// This file follows the operations of a service's clients.

// findStalledOperation returns the operation that the violation names, or the first one that is still open, or else the last one.
func (x *explainer) findStalledOperation(ops []operation) operation {
	crashed := map[int]int{} // the last position, by node
	for i := range x.events {
		if e := &x.events[i]; e.kind == sim.RecCrash {
			crashed[e.node] = i
		}
	}
	open := slices.DeleteFunc(slices.Clone(ops), func(o operation) bool {
		return o.returned >= 0 || crashed[x.events[o.invoked].node] > o.invoked
	})
	if len(open) == 0 {
		return ops[len(ops)-1]
	}
	named := slices.IndexFunc(open, func(o operation) bool {
		e := &x.events[o.invoked]
		return e.node == x.violation.Server || e.id == x.violation.OperationID
	})
	return open[max(0, named)]
}

// triesOf returns the calls that an operation makes.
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

// explainHistory shows who has answered the operations of a wrong history, and how their key has moved between groups.
func (x *explainer) explainHistory() {
	ops := slices.DeleteFunc(x.operations(), func(o operation) bool {
		return !slices.ContainsFunc(x.violation.History, func(h check.Operation) bool { return h.ID == x.events[o.invoked].id })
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
		if slices.ContainsFunc(tries, x.reachesLeader) { // then the others have only refused
			tries = slices.DeleteFunc(tries, func(c exchange) bool { return !x.reachesLeader(c) })
		}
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

// addMoves adds the last messages from a position on that take a key from one group to another.
func (x *explainer) addMoves(key string, from int) {
	const maxMoves = 2
	var moves []int
	route := [2]int{}
	for i := from; i < len(x.events) && x.GroupSize > 0; i++ {
		e := &x.events[i]
		if e.kind != sim.RecSend || e.flag || x.isHidden(e) {
			continue
		}
		groups := [2]int{x.groupOf(e.node), x.groupOf(e.peer)}
		// Since 2025, a client carries the shard. Group 0 is the controller's.
		if crosses := groups[0] != groups[1] && groups[0] != 0 && groups[1] != 0; !crosses || !x.messages.hasKey(e, key) {
			continue
		}
		if groups == route { // the earlier one may have been refused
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

// operation holds the positions of a client operation's call and return. returned is -1 if it has
// not returned.
type operation struct{ invoked, returned int }

func (x *explainer) operations() []operation {
	var out []operation
	open := map[uint64]int{}
	for i := range x.events {
		switch e := &x.events[i]; e.kind {
		case sim.RecInvoke:
			open[e.id] = len(out)
			out = append(out, operation{i, -1})
		case sim.RecReturn:
			if k, ok := open[e.id]; ok {
				out[k].returned = i
			}
		}
	}
	return out
}

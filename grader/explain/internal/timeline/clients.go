package timeline

// This file explains the failures of a service by showing its clients' operations, such as Get and Put, and the RPCs
// that they made. An event is identified by its index in explainer.events.

import (
	"slices"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
)

// findStalledOperation chooses the client operation to show when a run stops making progress. It prefers the
// unfinished operation that x.violation refers to, and then the oldest unfinished one. If all have finished, it
// returns the last operation of the node that x.violation names, or else the last of all.
func (x *explainer) findStalledOperation(ops []operation) operation {
	open := slices.DeleteFunc(slices.Clone(ops), func(o operation) bool { return !x.isPending(o) })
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

// isPending reports whether an operation has neither returned nor ended in a crash.
func (tl *Timeline) isPending(o operation) bool {
	crashes := func(e event) bool { return e.kind == sim.RecCrash && e.node == tl.events[o.invoked].node }
	return o.returned < 0 && !slices.ContainsFunc(tl.events[o.invoked:], crashes)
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

// explainHistory explains a wrong result of a service. It shows the servers' replies to the operations that the
// violation lists.
func (x *explainer) explainHistory() {
	ops := slices.DeleteFunc(x.operations(), func(o operation) bool {
		id := x.events[o.invoked].id
		return !slices.ContainsFunc(x.violation.History, func(h check.Operation) bool { return h.ID == id })
	})
	if len(ops) == 2 && x.events[ops[0].invoked].name == "acquire" {
		slices.SortFunc(ops, func(a, b operation) int { return a.returned - b.returned })
		x.explainLock(ops[0], ops[1])
		return
	}

	for _, o := range slices.Backward(ops) {
		tries := slices.DeleteFunc(x.triesOf(o), func(c exchange) bool {
			call := &x.events[c.sent]
			toController := x.GroupSize > 0 && x.groupOf(call.peer) == 0
			return c.arrived < 0 || toController || call.node < x.servers
		})
		// If any request reached a leader, omit the requests to other servers. Their replies are only rejections.
		tries = prefer(tries, x.reachesLeader)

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

package timeline

// This file explains the failure of a lock by its clients' operations.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/sim"
)

// explainLock shows two calls of Acquire that contradict each other, and the last Release that ran between them. The
// last two RPCs of an operation usually read and write the lock's key.
func (x *explainer) explainLock(first, second operation) {
	shown := []operation{second}
	for _, o := range slices.Backward(x.operations()) {
		if x.events[o.invoked].name == "release" && (o.returned < 0 || o.returned > first.returned) {
			shown = append(shown, o)
			break
		}
	}

	x.addInvoke(first)
	for _, o := range shown {
		x.addInvoke(o)
		tries := prefer(x.triesOf(o), func(c exchange) bool { return c.arrived >= 0 })
		if n := len(tries); n > 1 && o == second {
			x.addOutcome(tries[n-2])
			x.addExchange(tries[n-1])
		} else if n > 0 {
			x.addSend(tries[n-1].sent)
		}
	}

	holder, rival := &x.events[first.returned], &x.events[second.returned]
	x.addRow(first.returned, "%v gets the lock", "%v 得到锁", x.node(holder.node))
	x.addRow(second.returned, "%v gets the lock, %s after %v", "%v 得到锁，比%[3]v 晚 %[2]s",
		x.node(rival.node), formatMillis(rival.t-holder.t), x.node(holder.node))

	// Only a lock with leases returns a token, and only such a lock needs a clock.
	if string(holder.data) != "()" && holder.node != rival.node {
		ahead := x.nodes[rival.node].clockOffset - x.nodes[holder.node].clockOffset
		x.addSummary(rival.node, "the clock of %v differs from that of %v by %+d ms", "%v 的时钟与%v 的相差 %+d ms",
			x.node(rival.node), x.node(holder.node), int(ahead/sim.Millisecond))
	}
}

package timeline

// This file explains the failure of a lock by its clients' operations.

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/sim"
)

// maxLockOperations is the number of operations whose RPCs fit into an explanation.
const maxLockOperations = 3

// explainLock shows two calls of Acquire that contradict each other, and the last calls of that lock's Release between
// them. The last two RPCs of an operation usually read and write the lock's key.
func (x *explainer) explainLock(first, second operation) {
	lock := bytes.TrimPrefix(x.events[first.invoked].data, []byte("Acquire"))
	shown := []operation{first}
	writes := func(o operation) bool { return slices.ContainsFunc(x.triesOf(o), x.isAcceptedWrite) }
	for _, o := range x.operations() {
		call := &x.events[o.invoked]
		if call.name != "release" || !bytes.HasSuffix(call.data, lock) || o.invoked > second.returned {
			continue
		}
		// A Release that changes nothing would only distract. But the messages may not reveal which ones do.
		inTime := max(o.invoked, o.returned) > first.returned || x.isPending(o)
		if inTime && (writes(o) || !writes(first)) {
			shown = append(shown, o)
		}
	}
	shown = append(shown, second)

	x.addInvoke(first)
	for _, o := range shown[max(0, len(shown)-maxLockOperations):] {
		x.addInvoke(o)
		tries := prefer(x.triesOf(o), func(c exchange) bool { return c.arrived >= 0 })
		if o != second {
			tries = prefer(tries, x.isAcceptedWrite)
		}
		if n := len(tries); n > 1 && o == second {
			x.addOutcome(tries[n-2])
			x.addExchange(tries[n-1])
		} else if n > 0 {
			x.addSend(tries[n-1].sent)
		}
	}

	x.addLockWrites(first, second, lock)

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

// writeName matches the method or the fields of a request that writes a key.
var writeName = regexp.MustCompile(`(?i)\b(put|testandset|append)\b`)

// addLockWrites shows the successful writes of all clients of a lock, from the one with which `first` took it until
// `second` returns. `lock` is the end of the operations' texts, such as ("l").
func (x *explainer) addLockWrites(first, second operation, lock []byte) {
	const maxWrites = 4
	var writes []exchange
	from := first.returned
	for _, o := range x.operations() {
		if !bytes.HasSuffix(x.events[o.invoked].data, lock) || (0 <= o.returned && o.returned < first.invoked) {
			continue
		}
		seen := map[string]bool{}
		for _, c := range x.triesOf(o) {
			if call := &x.events[c.sent]; c.replied < second.returned && !seen[string(call.data)] && x.isAcceptedWrite(c) {
				seen[string(call.data)] = true
				writes = append(writes, c)
				if o == first {
					from = c.replied
				}
			}
		}
	}

	writes = slices.DeleteFunc(writes, func(c exchange) bool { return c.replied < from })
	slices.SortFunc(writes, func(a, b exchange) int { return a.replied - b.replied })
	for _, c := range writes[:min(maxWrites, len(writes))] {
		x.addSend(c.sent)
	}
}

func (x *explainer) isAcceptedWrite(c exchange) bool {
	call := &x.events[c.sent]
	return c.replied >= 0 && writeName.MatchString(call.name+" "+x.messageText(call)) &&
		strings.Contains(x.messageText(&x.events[c.replied]), `"OK"`)
}

package timeline

// This file analyzes the RPCs of a run that made no progress, or that sent too many RPCs or bytes. If it recognizes a
// common mistake, it adds a concluding sentence and hints to the failure report.
//
// Events are identified by their index in x.events, and -1 means "none". Node IDs below x.servers are servers, and the
// others are clients.

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
)

// checkSlowOperations examines only the client operations that began within slowWindow before the failure.
const slowWindow = 5 * sim.Second

// startOfLast returns the index of the first event whose time is at least x.violation.Time - d.
func (x *explainer) startOfLast(d sim.Time) int {
	from, _ := slices.BinarySearchFunc(x.events, x.violation.Time-d, func(e event, t sim.Time) int {
		return cmp.Compare(e.t, t)
	})
	return from
}

// concludeFromTraffic checks a stalled run for common mistakes. The first mistake that it finds is described in the
// failure report's concluding sentence.
func (x *explainer) concludeFromTraffic() {
	if x.GroupSize > 0 { // there are several Raft groups, but the checks assume a single leader and log
		return
	}
	if x.violation.Property == check.ClientProgress {
		x.checkIgnoredReplies()
		x.checkSlowOperations()
	}
	x.checkSinglePeer()
}

// checkSinglePeer looks for a server that makes several simultaneous calls to one peer and never calls the other
// peers. This happens if the server's goroutines share one loop variable.
func (x *explainer) checkSinglePeer() {
	type callKey struct {
		node   int
		method string
	}
	type calls struct {
		callKey
		peer, n int
		at      sim.Time // time of the last call
		repeats bool     // peer got several calls at the same time
		others  bool     // another peer got a call too
	}

	if x.servers <= 2 || x.dropped > 0 {
		return
	}

	var all []*calls // not a map, so that the order is deterministic
	for i := range x.events {
		e := &x.events[i]
		if !e.isCall() {
			continue
		}
		if kind := x.schema.KindOf(e.name); kind != schema.Vote && kind != schema.Append {
			continue // other RPCs may legitimately go to a single peer
		}

		k := slices.IndexFunc(all, func(c *calls) bool { return c.callKey == callKey{e.node, e.name} })
		if k < 0 {
			k = len(all)
			all = append(all, &calls{callKey: callKey{e.node, e.name}, peer: e.peer, at: -1})
		}

		c := all[k]
		c.repeats = c.repeats || (c.at == e.t && c.peer == e.peer)
		c.others = c.others || c.peer != e.peer
		c.at = e.t
		c.n++
	}

	for _, c := range all {
		if c.repeats && !c.others {
			x.conclude(c.method, adviceOnePeer,
				"All %[2]d calls of %[3]s from %[1]v went to %[4]v, and none to the others.",
				"%v 的 %d 次 %s 调用全部发给了%v，其他服务器一次也没有收到。", x.node(c.node), c.n, c.method, x.node(c.peer))
			return
		}
	}
}

// mayBlock reports whether an operation may wait for other clients, as operations on locks do.
func (e *event) mayBlock() bool { return e.name == "acquire" || e.name == "release" }

// checkIgnoredReplies looks for a client whose operation never returns, although the leader keeps replying to it.
func (x *explainer) checkIgnoredReplies() {
	for _, o := range x.operations() {
		if e := &x.events[o.invoked]; o.returned >= 0 || e.node < x.servers || e.mayBlock() {
			continue
		}

		client := x.events[o.invoked].node
		replies := map[int]int{} // by server
		var reply *event
		for _, c := range x.triesOf(o) {
			if c.heard >= 0 && x.events[c.replied].leads {
				reply = &x.events[c.replied]
				replies[reply.node]++
			}
		}
		// A correct leader may refuse once or twice while it is being replaced.
		if reply == nil || replies[reply.node] < 3 {
			continue
		}

		x.conclude(reply.name, adviceIgnoredReply,
			"The leader, %v, replied %d times to %v's %s%s, but %s did not return.",
			"领导者%v 已 %d 次回复%v 的 %s%s，但 %s 仍未返回。",
			x.node(reply.node), replies[reply.node], x.node(client), reply.name, x.messageText(reply),
			shorten(string(x.events[o.invoked].data), maxDetail))
		return
	}
}

// checkSlowOperations handles a run in which operations succeed but take too long. It also detects a leader that waits
// for a timer, such as the heartbeat, before it replicates a new command.
func (x *explainer) checkSlowOperations() {
	ops := x.operations()
	from := x.startOfLast(slowWindow)
	ops = slices.DeleteFunc(ops, func(o operation) bool { return o.invoked < from })

	const enough = 5 // operations needed for a meaningful average
	if len(ops) < enough || slices.ContainsFunc(ops[:len(ops)-1], func(o operation) bool { return o.returned < 0 }) {
		return
	}

	isRefusedOrBlocking := func(o operation) bool {
		refused := o.returned >= 0 && x.events[o.invoked].node < x.servers &&
			!bytes.HasPrefix(x.events[o.returned].data, []byte("OK"))
		return refused || x.events[o.invoked].mayBlock()
	}
	if slices.ContainsFunc(ops, isRefusedOrBlocking) {
		return
	}

	if x.isStuckAfter(ops[len(ops)-1], ops[0]) {
		return
	}

	if x.out.Conclusion.IsZero() {
		x.out.Advice = []i18n.Text{hintRoundTrips, hintSleeps}
		if x.servers == 1 { // there is neither a leader nor a majority
			x.out.Advice = []i18n.Text{hintSleeps}
		}
	}

	// The loop computes these values for the n operations that it examines:
	//   - total: the sum of their durations
	//   - idle: the sum of the delays between a request's arrival and the server's next outgoing call
	//   - timers: the number of these outgoing calls that a timer triggered
	var total, idle sim.Time
	n := 0
	timers := 0
	server := -1
	method := ""
	for _, o := range ops {
		tries := x.triesOf(o)
		if o.returned < 0 || len(tries) == 0 {
			continue
		}

		// Find the server's first call after the arrival of the request that completed the operation.
		last := tries[len(tries)-1]
		for i := last.arrived; i < last.replied; i++ {
			if e := &x.events[i]; e.node == x.events[last.arrived].node && e.isCall() {
				idle += e.t - x.events[last.arrived].t
				server, method = e.node, e.name
				if k := stepStart(x.events, i); k >= 0 && x.events[k].kind == sim.RecTick {
					timers++
				}
				break
			}
		}

		total += x.events[o.returned].t - x.events[o.invoked].t
		n++
	}

	// The reference Raft isn't the student's code, so its timers are not the student's mistake.
	mostlyAwaitsTimer := timers > n/2 && idle >= total/2
	if x.OnReference || !mostlyAwaitsTimer {
		return
	}
	x.conclude(method, adviceLateSend,
		"An operation took %s on average. For %s of that, %v had the operation but sent nothing to the other "+
			"servers until a timer fired.",
		"一次操作平均用时 %s。其中有 %s，%v 已经收到操作，却直到计时器触发才向其他服务器发送消息。",
		formatMillis(total/sim.Time(n)), formatMillis(idle/sim.Time(n)), x.node(server))
}

// isStuckAfter reports whether the operation `last` has waited longer than all operations from `first` on took
// together. These operations were then quick, and only the last one is stuck.
func (x *explainer) isStuckAfter(last, first operation) bool {
	began := x.events[last.invoked].t
	return last.returned < 0 && x.violation.Time-began > began-x.events[first.invoked].t
}

// explainTrafficBudget explains a run that sent too many RPCs or bytes. It groups the RPCs by sender, receiver and
// method, and reports the largest group. It covers the period in which the lab's test counted the traffic or, by
// default, the last second.
func (x *explainer) explainTrafficBudget() {
	period := min(cmp.Or(x.violation.Period, sim.Second), x.violation.Time)
	type route struct {
		node, peer int
		method     string
	}
	type traffic struct {
		route
		calls, bytes int
	}

	var all []traffic
	calls := 0
	for _, e := range x.events[x.startOfLast(period):] {
		if !e.isCall() {
			continue
		}
		k := slices.IndexFunc(all, func(t traffic) bool { return t.route == route{e.node, e.peer, e.name} })
		if k < 0 {
			k = len(all)
			all = append(all, traffic{route: route{e.node, e.peer, e.name}})
		}
		all[k].calls++
		all[k].bytes += len(e.data)
		calls++
	}

	slices.SortStableFunc(all, func(a, b traffic) int {
		if x.violation.Property == check.ByteBudget {
			return b.bytes - a.bytes
		}
		return b.calls - a.calls
	})

	byMethod := map[string]int{}
	for i, t := range all {
		if i == 0 {
			x.addSummary(t.node,
				"in the last %s %v made %d calls of %s to %v, with %d bytes",
				"最近 %s 内，%v 向%[5]v 发起 %[3]d 次 %[4]s 调用，共 %[6]d 字节",
				durationText(period), x.node(t.node), t.calls, t.method, x.node(t.peer), t.bytes)
			onRoute := func(e *event) bool { return t.route == route{e.node, e.peer, e.name} }
			x.addTypicalExchanges(x.exchanges(x.startOfLast(period), len(x.events), onRoute))
		}
		byMethod[t.method] += t.calls
		if byMethod[t.method] > calls/2 {
			x.out.Method = t.method
			x.out.Caller = true
		}
	}

	// If most calls failed, the server probably retries them in a loop.
	failed := 0
	for _, e := range x.events[x.startOfLast(period):] {
		if e.isOn(x.violation.Server, sim.RecCallFailed) {
			failed++
		}
	}
	if x.violation.Server < x.servers && 2*failed > calls {
		x.out.Advice = adviceRetries
	}
}

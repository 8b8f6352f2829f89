package sim

// This file lets a node keep running after it has left its cluster, like a server that MIT's tester has "crashed".

import (
	"maps"
	"slices"
)

// LeaveAlone continues the simulation with only node n, which must be running. All other nodes stop without a record.
// Requests that are on their way to n still arrive. Replies don't, and every call of n fails within 100 ms.
func (c *Cluster) LeaveAlone(n int) {
	for i := range c.nodes {
		if i != n {
			c.nodes[i].up, c.nodes[i].booting = false, false
		}
	}
	nd := &c.nodes[n]
	nd.crashPoint = nil
	c.delays, c.blocks, c.blockedMessages = nil, nil, nil
	c.reqs = map[uint64]openRequest{}
	c.cfg.CutNotice = [2]Time{Millisecond, 100 * Millisecond}
	c.Reseed(nd.seed + uint64(c.now))

	// Each call counts one copy, which is lost below.
	calls := map[uint64]*pendingCall{}
	for id, call := range nd.calls {
		calls[id] = &pendingCall{to: call.to, method: call.method, copies: 1}
	}
	nd.calls = calls

	scheduled := c.q.sorted()
	c.q = queue{}
	for _, it := range scheduled {
		isRequest := it.kind == qMessage && it.msg.Kind != MsgReply
		if it.node == n && (isRequest || it.kind == qTimer) {
			c.q.push(it)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(calls)) {
		c.noteLostCopy(n, nd.incarnation, id, DropCut)
	}
}

// A detachable Server can stop sharing state, such as a budget, with the other servers of its simulation.
type detachable interface{ Detach() }

// SplitOff crashes node n, but moves its Server to a new cluster without watchers, which the caller must close. That
// cluster continues as c would after LeaveAlone(n), and c continues as after Crash(n). The result is nil if n is down
// or frozen, or if its Server has no method Detach.
func (c *Cluster) SplitOff(n int) *Cluster {
	server, ok := c.nodes[n].server.(detachable)
	if !ok || c.Frozen(n) {
		c.Crash(n)
		return nil
	}

	alone := &Cluster{
		cfg: c.cfg, now: c.now, seq: c.seq, msgID: c.msgID, reqID: c.reqID, nodes: make([]node, len(c.nodes)),
		q: c.q, // LeaveAlone copies the items into a new queue
	}
	for _, links := range c.links {
		alone.links = append(alone.links, slices.Clone(links))
	}
	alone.nodes[n] = c.nodes[n]
	alone.nodes[n].disk = c.Disk(n)
	alone.nodes[n].incomingCalls = slices.Clone(c.nodes[n].incomingCalls)
	alone.LeaveAlone(n)
	server.Detach()

	c.nodes[n].server = nil
	c.Crash(n)
	return alone
}

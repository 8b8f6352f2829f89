package sim

// This file freezes a node, as SIGSTOP or a long garbage collection does. A frozen node takes no step, but keeps its
// memory, and its clock goes on. Unlike behind a cut link, nothing is lost, so calls to the node just wait.

// A freeze holds the events that wait for a frozen node.
type freeze struct {
	backlog []queueItem // messages, failed calls and requests (as qFunc), oldest first
}

// Freeze stops node n until Thaw, but at most for the duration d. It does nothing if n is down, booting or frozen.
func (c *Cluster) Freeze(n int, d Time) {
	nd := &c.nodes[n]
	if !nd.up || c.Frozen(n) {
		return
	}

	f := new(freeze)
	nd.freeze = f
	c.emit(Record{Kind: RecFreeze, Node: n, Peer: -1})
	c.At(c.now+d, func() {
		if nd.freeze == f {
			c.Thaw(n)
		}
	})
}

// Frozen reports whether node n is frozen.
func (c *Cluster) Frozen(n int) bool { return c.nodes[n].freeze != nil }

// LastFrozen returns the latest time at which any node was frozen, or 0.
func (c *Cluster) LastFrozen() Time {
	for n := range c.nodes {
		if c.Frozen(n) {
			return c.now
		}
	}
	return c.lastFreezeEnd
}

// Thaw lets node n continue, if it is frozen. The node handles its overdue timers and waiting events concurrently.
// Until then, its messages count as in flight, so those on a link that is now cut are lost.
func (c *Cluster) Thaw(n int) {
	if !c.Frozen(n) {
		return
	}

	backlog := c.endFreeze(n)
	c.emit(Record{Kind: RecThaw, Node: n, Peer: -1})

	nd := &c.nodes[n]
	nd.thawing = true
	c.deliverBacklog(backlog)
	nd.thawing = false

	if nd.up {
		c.emit(Record{Kind: RecTick, Node: n, Peer: -1})
		c.step(n, &Event{Kind: Tick, Thawed: true})
	}
}

// deliverBacklog delivers events that waited for a frozen node. If the node is down by now, they are lost as usual.
func (c *Cluster) deliverBacklog(events []queueItem) {
	for _, it := range events {
		switch it.kind {
		case qMessage:
			c.arrive(&it)
		case qCallFailed:
			c.deliverCallFailure(&it)
		case qFunc:
			it.fn()
		}
	}
}

// endFreeze returns the backlog of the frozen node n, which is then no longer frozen.
func (c *Cluster) endFreeze(n int) []queueItem {
	nd := &c.nodes[n]
	backlog := nd.freeze.backlog
	nd.freeze = nil
	c.lastFreezeEnd = c.now
	return backlog
}

// keepUntilThaw adds an event to the backlog of its node, which must be frozen.
func (c *Cluster) keepUntilThaw(it queueItem) {
	f := c.nodes[it.node].freeze
	f.backlog = append(f.backlog, it)
}

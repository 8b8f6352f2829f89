package sim

import "slices"

// This file lets a test control the order in which messages arrive. The test blocks a link, so that the link's
// messages are held back. It then delivers them one by one, or releases them all.

// A block holds back the messages of one kind on one link.
type block struct {
	from, to int
	kind     MsgKind // 0 for any
}

func (b block) matches(it queueItem) bool {
	return it.from == b.from && it.node == b.to && (b.kind == 0 || b.kind == it.msg.Kind)
}

// Block holds back the messages of the given kind from one node to another, including those in flight. A kind of 0
// means all messages. Unlike on a cut link, nothing is lost and no call fails.
func (c *Cluster) Block(from, to int, kind MsgKind) {
	if b := (block{from, to, kind}); !slices.Contains(c.blocks, b) {
		c.blocks = append(c.blocks, b)
		c.emit(Record{Kind: RecArm, Node: from, Peer: to, Name: "block each " + kindNames[kind]})
	}
}

// Blocked reports whether the link from one node to another is blocked for all kinds of messages.
func (c *Cluster) Blocked(from, to int) bool { return slices.Contains(c.blocks, block{from, to, 0}) }

// Unblock undoes Block. The messages that were held back arrive after MinDelay, in order. Pass -1 as `from` or `to` to
// match every node.
func (c *Cluster) Unblock(from, to int) {
	isSelected := func(a, b int) bool { return (from < 0 || from == a) && (to < 0 || to == b) }
	c.blocks = slices.DeleteFunc(c.blocks, func(b block) bool { return isSelected(b.from, b.to) })
	c.blockedMessages = slices.DeleteFunc(c.blockedMessages, func(it queueItem) bool {
		if isSelected(it.from, it.node) {
			c.push(c.now+MinDelay, it)
		}
		return isSelected(it.from, it.node)
	})
}

// holdIfBlocked adds a message to c.blockedMessages if a block matches it, and reports whether it did.
func (c *Cluster) holdIfBlocked(it *queueItem) bool {
	for _, b := range c.blocks {
		if b.matches(*it) {
			it.until = 0
			c.blockedMessages = append(c.blockedMessages, *it)
			return true
		}
	}
	return false
}

// Deliver immediately delivers the oldest or the newest message that is held back on a link. A kind of 0 matches any
// message. Deliver reports whether it found a message.
func (c *Cluster) Deliver(from, to int, kind MsgKind, newest bool) bool {
	order := slices.All(c.blockedMessages)
	if newest {
		order = slices.Backward(c.blockedMessages)
	}

	for i, it := range order {
		if (block{from, to, kind}).matches(it) {
			c.blockedMessages = slices.Delete(c.blockedMessages, i, i+1)
			c.arrive(&it)
			return true
		}
	}
	return false
}

// DeliverCopy immediately delivers a duplicate of an earlier request, even on a blocked link. The reply to the
// duplicate is dropped.
func (c *Cluster) DeliverCopy(from, to int, m Message) {
	c.emit(Record{Kind: RecDup, ID: m.ID, Node: from, Peer: to})
	c.arrive(&queueItem{kind: qMessage, node: to, from: from, incarnation: -1, msg: m})
}

// Gather makes node n handle several events concurrently. From now on, the node only queues its incoming messages and
// the calls of Start and Snapshot. When the simulation continues, the node handles all of them together.
func (c *Cluster) Gather(n int) {
	nd := &c.nodes[n]
	nd.gathering = true
	c.At(c.now, func() {
		nd.gathering = false
		if nd.up && !c.Frozen(n) {
			c.emit(Record{Kind: RecTick, Node: n, Peer: -1})
			c.step(n, &Event{Kind: Tick})
		}
	})
}

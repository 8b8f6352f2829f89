package sim

import "slices"

// A block keeps the messages of one kind on a link waiting at their receiver.
type block struct {
	from, to int
	kind     MsgKind // 0 for any
}

func (b block) matches(it queueItem) bool {
	return it.from == b.from && it.node == b.to && (b.kind == 0 || b.kind == it.msg.Kind)
}

// Block lets the messages from one node to another wait, including those in flight. kind is 0 for all
// messages. Unlike on a cut link, nothing is lost and no call fails.
func (c *Cluster) Block(from, to int, kind MsgKind) {
	if b := (block{from, to, kind}); !slices.Contains(c.blocks, b) {
		c.blocks = append(c.blocks, b)
		c.emit(Record{Kind: RecArm, Node: from, Peer: to, Name: "block each " + kindNames[kind]})
	}
}

// Blocked reports whether all messages from one node to another wait.
func (c *Cluster) Blocked(from, to int) bool { return slices.Contains(c.blocks, block{from, to, 0}) }

// Unblock undoes Block. The messages that wait arrive next, in their order. -1 stands for every node.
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

// holdIfBlocked reports whether a message has to wait. If so, it keeps the message.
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

// Deliver lets the oldest or the newest message that waits on a link arrive now. kind is 0 for any
// message. It reports whether there was one.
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

// DeliverCopy lets a copy of a request that was sent earlier arrive now, also on a blocked link. Nobody
// waits for its reply.
func (c *Cluster) DeliverCopy(from, to int, m Message) {
	c.emit(Record{Kind: RecDup, ID: m.ID, Node: from, Peer: to})
	c.arrive(&queueItem{kind: qMessage, node: to, from: from, incarnation: -1, msg: m})
}

// Gather lets node n handle in one step the messages, commands and snapshots that it gets before
// the simulation continues. Their goroutines then run at the same time.
func (c *Cluster) Gather(n int) {
	nd := &c.nodes[n]
	nd.gathering = true
	c.At(c.now, func() {
		nd.gathering = false
		if nd.up {
			c.emit(Record{Kind: RecTick, Node: n, Peer: -1})
			c.step(n, &Event{Kind: Tick})
		}
	})
}

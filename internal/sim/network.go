package sim

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Link describes how the network treats messages from one node to another.
type Link struct {
	// A message takes between Min and Max, chosen uniformly, but at least MinDelay.
	Min, Max Time
	// Loss is the probability that a message is lost.
	Loss float64
	// Dup is the probability that a message arrives twice.
	Dup float64
	// Late is the probability that a message takes between LateMin and LateMax
	// instead, so that later messages overtake it.
	Late             float64
	LateMin, LateMax Time
	// LateReplies applies Late only to replies.
	LateReplies bool
	// If Course is set, replies are delayed as in the network of MIT's labs. A normal reply takes exactly Min. The
	// delay of a late reply is skewed toward LateMin.
	Course bool
	// Cut drops every message, including those in flight.
	Cut bool
}

// MinDelay is the shortest time that a message takes. It guarantees that virtual time
// advances, even if servers answer each other immediately.
const MinDelay = 10 * Microsecond

func (l Link) String() string {
	if l.Cut {
		return "cut"
	}
	s := fmt.Sprintf("delay %d-%dus", l.Min/Microsecond, l.Max/Microsecond)
	if l.Loss > 0 {
		s += fmt.Sprintf(" loss %g", l.Loss)
	}
	if l.Dup > 0 {
		s += fmt.Sprintf(" dup %g", l.Dup)
	}
	if l.Late > 0 {
		s += fmt.Sprintf(" late %g %d-%dus", l.Late, l.LateMin/Microsecond, l.LateMax/Microsecond)
	}
	if l.Course {
		s += " course"
	}
	return s
}

// ParseLink is the inverse of Link.String, for the Data of a RecLink. The text lacks Link.LateReplies.
func ParseLink(text string) (l Link) {
	// Each option is a keyword with its values. Sscanf leaves the fields alone if the option is missing.
	scan := func(keyword, format string, fields ...any) {
		_, values, _ := strings.Cut(text, keyword)
		fmt.Sscanf(values, format, fields...)
	}
	scan("delay ", "%d-%dus", &l.Min, &l.Max)
	scan("loss ", "%g", &l.Loss)
	scan("dup ", "%g", &l.Dup)
	scan("late ", "%g %d-%dus", &l.Late, &l.LateMin, &l.LateMax)
	for _, t := range []*Time{&l.Min, &l.Max, &l.LateMin, &l.LateMax} {
		*t *= Microsecond
	}
	l.Course, l.Cut = strings.HasSuffix(text, " course"), text == "cut"
	return l
}

// Network presets.
//
// CourseUnreliable is the unreliable network of the MIT course: requests take up to 26 ms, and 10% of the requests and
// replies are lost. CourseReordering also delays two thirds of the replies by 200-2200 ms, on average 700 ms.
// Unreliable and LongReordering are these two networks without Link.Course, so their normal replies take as long as
// requests.
var (
	Reliable       = Link{Min: 100 * Microsecond, Max: 1 * Millisecond}
	Unreliable     = Link{Min: 100 * Microsecond, Max: 26 * Millisecond, Loss: 0.1}
	LongReordering = Link{Min: 100 * Microsecond, Max: 26 * Millisecond, Loss: 0.1,
		Late: 2.0 / 3, LateMin: 200 * Millisecond, LateMax: 2200 * Millisecond, LateReplies: true}
	CourseUnreliable = Link{Min: 100 * Microsecond, Max: 26 * Millisecond, Loss: 0.1, Course: true}
	CourseReordering = Link{Min: 100 * Microsecond, Max: 26 * Millisecond, Loss: 0.1, Course: true,
		Late: 2.0 / 3, LateMin: 200 * Millisecond, LateMax: 2200 * Millisecond, LateReplies: true}
)

// Reasons for dropping a message, in the Name of RecDrop. They are IDs, although they read like phrases: run hashes
// and stored traces contain them, so they must not change.
const (
	DropLoss  = "lost"
	DropCut   = "cut"
	DropDown  = "receiver down"
	DropStale = "nobody waits for it" // a duplicate reply, or the caller restarted since the call
	DropAsked = "dropped by hand"
)

// A pendingCall is an RPC whose sender is waiting for the reply. The network can duplicate messages, so `copies`
// counts the copies of the request and the reply that are in flight or being handled. When the count reaches 0, no
// reply can arrive any more, and the sender gets a CallFailed event.
type pendingCall struct {
	to     int
	method string
	copies int
}

// incomingCall is a MsgCall that its receiver has not answered yet.
type incomingCall struct {
	id                uint64 // the request's message ID, which the receiver puts into the Call of its reply
	from, incarnation int    // the caller's node, and its boot count when it made the call
	call              uint64 // the caller's number for the call
}

// send handles a Send effect of node n.
func (c *Cluster) send(n int, e *Effect) {
	c.msgID++
	m := e.Msg
	m.ID = c.msgID
	to := e.To
	if to < 0 || to >= len(c.nodes) {
		c.stopWithFault(n, FaultProtocol, wire.Cause("wrong-peer", strconv.Itoa(to), strconv.Itoa(len(c.nodes))))
		return
	}

	nd := &c.nodes[n]
	c.emit(Record{
		Kind: RecSend, Node: n, Peer: to, ID: m.ID, Call: m.Call,
		Term: uint64(m.Kind), Name: m.Method, Data: m.Body,
	})
	nd.stats.Sent++
	nd.stats.Bytes += uint64(len(m.Body))

	incarnation := nd.incarnation
	switch m.Kind {
	case MsgCall:
		nd.stats.Calls++
		nd.calls[m.Call] = &pendingCall{to: to, method: m.Method}
	case MsgReply:
		// The callee identifies a call by the request's message ID, but the caller expects its own call number in the
		// reply, so translate the number. Also look up the caller's boot count (incarnation). It stays -1 if the call
		// is unknown, and the reply is then dropped.
		incarnation = -1
		for i, s := range nd.incomingCalls {
			if s.from == to && s.id == m.Call {
				incarnation = s.incarnation
				m.Call = s.call
				nd.incomingCalls = append(nd.incomingCalls[:i], nd.incomingCalls[i+1:]...)
				break
			}
		}

		pc := c.findPendingCall(to, incarnation, m.Call)
		if pc == nil {
			c.emit(Record{Kind: RecDrop, ID: m.ID, Node: n, Peer: to, Name: DropStale})
			return
		}
		pc.copies-- // the request is handled; sendCopy counts the reply instead
	}

	l := &c.links[n][to]
	c.sendCopy(n, to, incarnation, m, l)
	if l.Dup > 0 && c.networkRNG.Chance(l.Dup) {
		c.emit(Record{Kind: RecDup, ID: m.ID, Node: n, Peer: to})
		c.sendCopy(n, to, incarnation, m, l)
	}
}

// findPendingCall returns an outgoing call of node n, or nil if n is no longer waiting for the reply. `incarnation` is
// the boot count of n when it made the call, so the result is nil after a restart.
func (c *Cluster) findPendingCall(n, incarnation int, call uint64) *pendingCall {
	nd := &c.nodes[n]
	if nd.incarnation != incarnation || !nd.up {
		return nil
	}
	return nd.calls[call]
}

// sendCopy puts one copy of m on the network, or drops it. The parameter `incarnation` is the boot count of the node
// that made the call, even if m is the reply.
func (c *Cluster) sendCopy(from, to, incarnation int, m Message, l *Link) {
	caller := from
	if m.Kind == MsgReply {
		caller = to
	}
	if m.Kind != MsgOneWay {
		if pc := c.findPendingCall(caller, incarnation, m.Call); pc != nil {
			pc.copies++
		}
	}

	it := queueItem{kind: qMessage, node: to, from: from, incarnation: incarnation, msg: m}
	switch {
	case l.Cut:
		c.drop(&it, DropCut)
		return
	case l.Loss > 0 && c.networkRNG.Chance(l.Loss):
		c.drop(&it, DropLoss)
		return
	}

	minDelay := l.Min
	delay := c.networkRNG.Between(l.Min, l.Max)
	courseReply := l.Course && m.Kind == MsgReply
	if courseReply {
		delay = l.Min
	}
	if l.Late > 0 && (m.Kind == MsgReply || !l.LateReplies) && c.networkRNG.Chance(l.Late) {
		minDelay = l.LateMin
		delay = c.networkRNG.Between(l.LateMin, l.LateMax)
		if courseReply {
			delay = c.networkRNG.Between(l.LateMin, delay)
		}
	}

	if len(c.delays) > 0 {
		var extra Time
		extra, it.until = c.applyDelayRules(from, to, m.Kind)
		minDelay += extra
		delay += extra
	}

	it.earliest = c.now + max(minDelay, MinDelay)
	c.push(c.now+max(delay, MinDelay), it)
}

// receiveWithTimerChance is the probability that a timer fires at the same time as a
// message arrives.
const receiveWithTimerChance = 0.5

// maybeReceiveWithTimer is called when the timer of node n fires. If a message is on its way to n, it randomly decides
// whether to deliver the message now. It reports whether n handled a message.
//
// The server then handles the timer and the message together, so their goroutines interleave. This exposes code that
// does not recheck its state after it wakes up. Such timing would almost never occur by chance.
func (c *Cluster) maybeReceiveWithTimer(n int) bool {
	next := c.findDeliverableMessage(n)
	if next == nil || !c.overlapRNG.Chance(receiveWithTimerChance) {
		return false
	}
	steps := c.nodes[n].stats.Steps
	c.deliverNow(next)
	return c.nodes[n].stats.Steps > steps
}

// findDeliverableMessage returns the next message to node n that has been in flight for at least its minimum delay, or
// nil if there is none.
func (c *Cluster) findDeliverableMessage(n int) *queueItem {
	var next *queueItem
	for _, it := range c.q.heap {
		if it.kind == qMessage && it.node == n && it.earliest <= c.now && (next == nil || it.before(next)) {
			next = it
		}
	}
	return next
}

// deliverNow removes a message from the queue and delivers it ahead of its scheduled time.
func (c *Cluster) deliverNow(message *queueItem) {
	for _, it := range c.q.remove(func(it *queueItem) bool { return it == message }) {
		c.deliver(&it)
	}
}

// maybeJoinMessage is called right before node n gets a message or a request. If Config.Together is set, it may also
// deliver another message that is on its way to n, so that n handles both concurrently. Without this, two handlers
// would never overlap in a program whose goroutines rarely wait.
func (c *Cluster) maybeJoinMessage(n int) {
	if !c.cfg.Together || c.joining || !c.overlapRNG.Chance(0.5) {
		return
	}
	if next := c.findDeliverableMessage(n); next != nil {
		c.joining = true
		c.deliverNow(next)
		c.joining = false
	}
}

// drop discards one copy of a message. If that was the last copy of a call's request or reply, the call fails.
func (c *Cluster) drop(it *queueItem, why string) {
	c.emit(Record{Kind: RecDrop, ID: it.msg.ID, Node: it.from, Peer: it.node, Name: why})
	caller := it.from
	if it.msg.Kind == MsgReply {
		caller = it.node
	}
	if it.msg.Kind != MsgOneWay {
		c.noteLostCopy(caller, it.incarnation, it.msg.Call, why)
	}
}

// noteLostCopy counts one copy of a call's request or reply as lost. If no copy is left, it schedules a CallFailed
// event. The last argument is one of the Drop constants.
func (c *Cluster) noteLostCopy(caller, incarnation int, call uint64, why string) {
	pc := c.findPendingCall(caller, incarnation, call)
	if pc == nil {
		return
	}
	pc.copies--
	if pc.copies > 0 {
		return
	}

	// The caller notices a lost message quickly, but an unreachable server only after a long timeout.
	d := c.networkRNG.Between(c.cfg.LossNotice[0], c.cfg.LossNotice[1])
	if why == DropCut || why == DropDown {
		d = c.networkRNG.Between(c.cfg.CutNotice[0], c.cfg.CutNotice[1])
	}
	c.push(c.now+max(d, MinDelay), queueItem{kind: qCallFailed, node: caller, from: pc.to, incarnation: incarnation,
		msg: Message{Kind: MsgCall, Call: call, Method: pc.method}})
}

// deliver delivers a message to its receiver, unless Cluster.Block holds the message back.
func (c *Cluster) deliver(it *queueItem) {
	if !c.holdIfBlocked(it) {
		c.arrive(it)
	}
}

// arrive delivers a message, even on a link that Cluster.Block blocked. It drops the message if the link is cut, the
// receiver is down, or the message is a reply that nobody is waiting for.
func (c *Cluster) arrive(it *queueItem) {
	nd := &c.nodes[it.node]
	switch {
	case c.links[it.from][it.node].Cut:
		c.drop(it, DropCut)
	case !nd.up:
		c.drop(it, DropDown)
	case c.Frozen(it.node):
		c.keepUntilThaw(*it)
	case it.msg.Kind == MsgReply:
		pc := c.findPendingCall(it.node, it.incarnation, it.msg.Call)
		if pc == nil {
			c.drop(it, DropStale)
			return
		}
		delete(nd.calls, it.msg.Call)
		c.receive(it)
	default:
		if it.msg.Kind == MsgCall {
			nd.incomingCalls = append(nd.incomingCalls, incomingCall{
				id: it.msg.ID, from: it.from, incarnation: it.incarnation, call: it.msg.Call,
			})
		}
		c.receive(it)
	}
}

// receive records the arrival of a message, and lets the receiver handle it.
func (c *Cluster) receive(it *queueItem) {
	nd := &c.nodes[it.node]
	c.maybeJoinMessage(it.node)
	if !nd.up {
		return
	}

	nd.stats.Received++
	c.emit(Record{
		Kind: RecReceive, Node: it.node, Peer: it.from, ID: it.msg.ID, Call: it.msg.Call, Name: it.msg.Method,
	})
	c.ev = Event{Kind: Receive, From: it.from, Msg: it.msg, More: c.joining || nd.gathering || nd.thawing}
	if it.msg.Kind == MsgCall {
		// The receiver identifies the call by its message ID, which is unique even across the caller's restarts.
		c.ev.Msg.Call = it.msg.ID
	}
	c.step(it.node, &c.ev)
}

// deliverCallFailure tells the sender of a call that no reply will come.
func (c *Cluster) deliverCallFailure(it *queueItem) {
	pc := c.findPendingCall(it.node, it.incarnation, it.msg.Call)
	if pc == nil || pc.copies > 0 {
		return
	}
	if c.Frozen(it.node) {
		c.keepUntilThaw(*it)
		return
	}

	delete(c.nodes[it.node].calls, it.msg.Call)
	c.emit(Record{Kind: RecCallFailed, Node: it.node, Peer: it.from, Call: it.msg.Call, Name: it.msg.Method})
	c.ev = Event{Kind: CallFailed, From: it.from, Msg: it.msg, More: c.nodes[it.node].thawing}
	c.step(it.node, &c.ev)
}

// SetLink changes the link from one node to another. An argument of -1 stands for every node. A link that was cut
// stays cut.
func (c *Cluster) SetLink(from, to int, l Link) {
	c.emit(Record{Kind: RecLink, Node: from, Peer: to, Data: []byte(l.String())})
	c.eachLink(from, to, func(a, b int) {
		cut := c.links[a][b].Cut
		c.links[a][b] = l
		c.links[a][b].Cut = cut || l.Cut
	})
}

// LinkOf returns the link from one node to another.
func (c *Cluster) LinkOf(from, to int) Link { return c.links[from][to] }

// Cut drops all messages from one node to another, including those in flight. An argument of -1 stands for every node.
func (c *Cluster) Cut(from, to int) { c.setCut(from, to, true, RecCut) }

// Heal undoes Cut.
func (c *Cluster) Heal(from, to int) { c.setCut(from, to, false, RecHeal) }

func (c *Cluster) setCut(from, to int, cut bool, kind RecordKind) {
	c.eachLink(from, to, func(a, b int) {
		if c.links[a][b].Cut != cut {
			c.links[a][b].Cut = cut
			c.emit(Record{Kind: kind, Node: a, Peer: b})
		}
	})
}

// eachLink calls f for each link from the given sender to the given receiver. An argument of -1 stands for every node.
// A node's link to itself is skipped.
func (c *Cluster) eachLink(from, to int, f func(a, b int)) {
	for a := range c.nodes {
		for b := range c.nodes {
			if a != b && (from < 0 || from == a) && (to < 0 || to == b) {
				f(a, b)
			}
		}
	}
}

// Partition cuts all links except those within a group. A node in no group is isolated.
func (c *Cluster) Partition(groups ...[]int) {
	group := make([]int, len(c.nodes))
	for i := range group {
		group[i] = -1 - i
	}
	for g, nodes := range groups {
		for _, n := range nodes {
			group[n] = g
		}
	}

	c.eachLink(-1, -1, func(a, b int) {
		if group[a] == group[b] {
			c.Heal(a, b)
		} else {
			c.Cut(a, b)
		}
	})
}

// Flight is a message in flight.
type Flight struct {
	From, To int
	Msg      Message
	Arrives  Time
}

// InFlight returns the messages in flight, in the order in which they will arrive.
func (c *Cluster) InFlight() []Flight {
	var fl []Flight
	for _, it := range c.q.sorted() {
		if it.kind == qMessage {
			fl = append(fl, Flight{From: it.from, To: it.node, Msg: it.msg, Arrives: it.at})
		}
	}
	return fl
}

// DropMessage drops all copies of a message in flight. It reports whether there were any.
func (c *Cluster) DropMessage(id uint64) bool {
	return c.replaceInFlight(id, func(it queueItem) { c.drop(&it, DropAsked) })
}

// DelayMessage delays all copies of a message in flight by d. It reports whether there
// were any.
func (c *Cluster) DelayMessage(id uint64, d Time) bool {
	return c.replaceInFlight(id, func(it queueItem) {
		it.earliest = max(it.at+d, c.now+MinDelay)
		c.push(it.earliest, it)
	})
}

// DuplicateMessage adds a copy of a message in flight, which arrives d after the original. It reports whether the
// message was in flight.
func (c *Cluster) DuplicateMessage(id uint64, d Time) bool {
	done := false
	return c.replaceInFlight(id, func(it queueItem) {
		c.push(it.at, it)
		if done {
			return
		}
		done = true

		c.emit(Record{Kind: RecDup, ID: id, Node: it.from, Peer: it.node})
		caller := it.from
		if it.msg.Kind == MsgReply {
			caller = it.node
		}
		if it.msg.Kind != MsgOneWay {
			if pc := c.findPendingCall(caller, it.incarnation, it.msg.Call); pc != nil {
				pc.copies++
			}
		}

		it.earliest = it.at + max(d, MinDelay)
		c.push(it.earliest, it)
	})
}

// replaceInFlight removes the copies of a message from the queue and calls f for each. It
// reports whether there were any.
func (c *Cluster) replaceInFlight(id uint64, f func(it queueItem)) bool {
	hits := c.q.remove(func(it *queueItem) bool { return it.kind == qMessage && it.msg.ID == id })
	for _, it := range hits {
		f(it)
	}
	return len(hits) > 0
}

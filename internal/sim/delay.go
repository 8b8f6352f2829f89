package sim

import "fmt"

// A DelayRule delays future messages in one direction of a link. For example, {Kind: MsgReply, Skip: 1, Count: 2, By:
// Second} lets one reply pass, and delays the next two by an extra second. Scenarios use it to delay exactly the
// message that matters, such as the deciding vote.
type DelayRule struct {
	Kind  MsgKind // 0 for any
	By    Time
	Skip  int
	Count int // at least 1
	// Until, if not 0, ends the delay as soon as the receiver goes through this change. For example, NewTerm delivers
	// an old vote during the receiver's next election, whatever timeouts the program uses.
	Until Change
}

// Change is a change of a server's term or role that can end a message's delay.
type Change uint8

// Kinds of Change.
const (
	NewTerm Change = iota + 1 // the server reports a higher term, or its first nonzero term after a boot
	Elected                   // the server becomes leader
)

func (c Change) String() string { return [...]string{"", " until a new term", " until elected"}[c] }

var kindNames = map[MsgKind]string{0: "message", MsgOneWay: "one-way message", MsgCall: "call", MsgReply: "reply"}

func (r DelayRule) String() string {
	return fmt.Sprintf("hold %d %s by %dus skip %d%v", r.Count, kindNames[r.Kind], r.By/Microsecond, r.Skip, r.Until)
}

// A linkDelay is an active DelayRule on one link. Its Skip and Count decrease as messages are sent.
type linkDelay struct {
	from, to int
	DelayRule
}

// DelayNext adds a rule to the link from one node to another.
func (c *Cluster) DelayNext(from, to int, rule DelayRule) {
	rule.Count = max(rule.Count, 1)
	c.delays = append(c.delays, linkDelay{from, to, rule})
	c.emit(Record{Kind: RecArm, Node: from, Peer: to, Name: rule.String()})
}

// ClearDelays removes all rules. Messages that are already delayed stay delayed.
func (c *Cluster) ClearDelays() { c.delays = nil }

// deliverDelayed is called when node n enters a new term or is elected. It releases the delayed messages to n that
// were waiting for this change (DelayRule.Until).
func (c *Cluster) deliverDelayed(n int, change Change) {
	for _, it := range c.q.remove(func(it *queueItem) bool { return it.until == change && it.node == n }) {
		it.until = 0
		it.earliest = c.now + MinDelay
		c.push(it.earliest, it)
	}
}

// applyDelayRules applies the matching delay rules to a new message, and removes the rules that are used up. It
// returns the message's extra delay, and the DelayRule.Until that can end the delay early, or 0.
func (c *Cluster) applyDelayRules(from, to int, kind MsgKind) (d Time, until Change) {
	for i := 0; i < len(c.delays); i++ {
		rule := &c.delays[i]
		if rule.from != from || rule.to != to || (rule.Kind != 0 && rule.Kind != kind) {
			continue
		}
		if rule.Skip > 0 {
			rule.Skip--
			continue
		}

		d = d + rule.By
		until = max(until, rule.Until)
		rule.Count--
		if rule.Count == 0 {
			c.delays = append(c.delays[:i], c.delays[i+1:]...)
			i--
		}
	}
	return d, until
}

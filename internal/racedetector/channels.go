package racedetector

// This file creates the happens-before edges of channels, and detects races between a send and a close. The detector
// calls its hooks at the entry or exit of these functions of Go's runtime:
//
//	makechan(type, size) channel
//	chansend(channel, elem, block, pc) sent
//	chanrecv(channel, elem, block) selected
//	closechan(channel)
//	selectgo(cases, order, pcs, sends, receives, block) chosen
//
// A function's arguments and then its results lie in memory at the address args, and d.word(args, n) reads word n. For
// example, word 2 of makechan is the new channel.
//
// Each case of a select takes two words, of which the first is the channel. The send cases come first.

import "github.com/raftlab/raftlab/internal/sandbox/goruntime"

// A channel holds the vector clocks of a Go channel. The detector assumes that every send that has begun happens
// before the end of a receive. Once more values were sent than the buffer holds, it also assumes that every receive
// that has begun happens before the end of a send. Go guarantees less than this. Assuming more can hide a race, but
// cannot cause a false positive.
type channel struct {
	sent, received clock
	sends          uint32 // the number of completed sends
	madeByKit      bool   // the lab framework made the channel; only closing it counts as synchronization
}

// Word offsets in runtime.hchan, the struct behind a channel.
const (
	channelCapacity = 1
	// The detector treats sends and closes as accesses to this word, which only the runtime really touches.
	channelBuffer = 2
)

// channelCalls contains the hooks that run when the student's code sends on a channel or closes it, keyed by the
// runtime function that is called. A send on a closed channel panics, so a send and a close must not race. As in Go's
// own detector, the hooks record a send as a read of the channel, and a close as a write. They run just before the
// call, and so before the operation creates its happens-before edges.
var channelCalls = map[string]hook{
	goruntime.SendStatement: (*detector).accessForSend,
	goruntime.SendOrDefault: (*detector).accessForSend,
	goruntime.Select:        (*detector).accessForSelect,
	goruntime.Closechan:     func(d *detector, t *task, args uint32) { d.accessChannel(t, d.word(args, 0), write) },
}

// accessForSend records a send as a read (mode 0) of the channel.
func (d *detector) accessForSend(t *task, args uint32) { d.accessChannel(t, d.word(args, 0), 0) }

// accessForSelect treats every send case of a select as a read of its channel, because with different timing any of
// them could be chosen.
func (d *detector) accessForSelect(t *task, args uint32) {
	cases := d.word(args, 0)
	sends := int(min(d.word(args, 3), maxCases))
	for i := range sends {
		d.accessChannel(t, d.word(cases, 2*i), 0)
		d.workLeft--
	}
}

func (d *detector) accessChannel(t *task, address uint32, m mode) {
	if address != 0 {
		d.access(t, address+channelBuffer*wordSize, wordSize, origin{t.site, m | ofChannel})
	}
}

func (d *detector) channel(address uint32) *channel {
	if d.channels[address] == nil {
		d.channels[address] = new(channel)
		d.reserve(objectWords)
	}
	return d.channels[address]
}

// onMakeChannel resets the state for a new channel, whose address may have belonged to an earlier channel.
func (d *detector) onMakeChannel(_ *task, args uint32) {
	c := d.channel(d.word(args, 2))
	*c = channel{sent: c.sent[:0], received: c.received[:0], madeByKit: d.callerRole(args) == kit}
}

// beginTransfer is called before goroutine t sends or receives. It merges t's vector clock into the channel's, so that
// everything t did so far happens before the other side continues.
func (d *detector) beginTransfer(t *task, address uint32, send bool) {
	switch c := d.channel(address); {
	case c.madeByKit:
	case send:
		d.releaseTo(t, &c.sent)
	default:
		d.releaseTo(t, &c.received)
	}
}

// endTransfer is called after goroutine t sent or received. It merges the senders' vector clock into a receiver's. It
// merges the receivers' clock into a sender's only if the buffer could have been full.
func (d *detector) endTransfer(t *task, address uint32, send bool) {
	c := d.channel(address)
	if !send {
		d.join(&t.clock, c.sent)
		return
	}

	c.sends++
	if c.sends > d.word(address, channelCapacity) {
		d.join(&t.clock, c.received)
	}
}

// transferHooks returns the callbacks for the entry and exit of runtime.chansend or runtime.chanrecv. Both functions
// return a bool that tells whether the operation took place. That bool is stored `result` words after their first
// argument.
func transferHooks(send bool, result int) hooks {
	return hooks{
		entry: func(d *detector, t *task, args uint32) { d.beginTransfer(t, d.word(args, 0), send) },
		exit: func(d *detector, t *task, args uint32) {
			if d.flag(args, result) {
				d.endTransfer(t, d.word(args, 0), send)
			}
		},
	}
}

// maxCases is Go's limit on the number of cases in a select.
const maxCases = 1 << 16

// beginSelect calls beginTransfer for every channel of a select statement, because the chosen case is not known yet.
func (d *detector) beginSelect(t *task, args uint32) {
	cases := d.word(args, 0)
	before := cap(t.cases)
	t.cases = t.cases[:0]
	t.sends = int(min(d.word(args, 3), maxCases))

	for i := 0; i < t.sends+int(min(d.word(args, 4), maxCases)) && d.clockWords <= maxClockWords; i++ {
		t.cases = append(t.cases, d.word(cases, 2*i))
		d.beginTransfer(t, t.cases[i], i < t.sends)
		d.workLeft--
	}
	d.reserve(cap(t.cases) - before)
}

// endSelect calls endTransfer for the case that a select statement chose. Word 6 holds that case's index, or -1 for
// the default case.
func (d *detector) endSelect(t *task, args uint32) {
	if i := int(int32(d.word(args, 6))); i >= 0 && i < len(t.cases) {
		d.endTransfer(t, t.cases[i], i < t.sends)
	}
}

// onCloseChannel records that closing a channel happens before later receives from it.
func (d *detector) onCloseChannel(t *task, args uint32) {
	c := d.channel(d.word(args, 0))
	d.releaseTo(t, &c.sent)
	if !c.madeByKit || d.makeClock != nil {
		return
	}

	// The lab framework (the "kit") closes one of its channels for the first time, which signals that the student's
	// Make has returned. Record that Make happens before all later calls from the framework into the student's code.
	d.makeClock = clock{}
	d.join(&d.makeClock, c.sent)
	for _, other := range d.tasks {
		if d.roleAt(other.creator) == kit {
			d.join(&other.clock, d.makeClock)
		}
	}
}

package racedetector

import "github.com/raftlab/raftlab/grader/internal/sandbox/goruntime"

// A channel orders each receive after all sends that have begun. Once it has had more sends than it holds, it also
// orders each send after all receives that have begun.
type channel struct {
	sent, received clock
	sends          uint32
	madeByKit      bool // it orders nothing, except by closing
}

// Words in Go's description of a channel.
const (
	channelCapacity = 1
	channelBuffer   = 2 // only the runtime uses it, so it can stand for the channel in accesses
)

// channelCalls has the hooks for the calls with which the student's code sends on a channel or closes it. As in Go's
// own detector, a send reads the channel and a close writes it, because a send on a closed channel panics.
// These hooks run before those of the callee, so an access precedes the edges of its operation.
var channelCalls = map[string]hook{
	goruntime.SendStatement: (*detector).accessForSend,
	goruntime.SendOrDefault: (*detector).accessForSend,
	goruntime.Select:        (*detector).accessForSelect,
	goruntime.Closechan:     func(d *detector, t *task, args uint32) { d.accessChannel(t, d.word(args, 0), write) },
}

func (d *detector) accessForSend(t *task, args uint32) { d.accessChannel(t, d.word(args, 0), 0) }

// accessForSelect counts each case that sends, because another schedule could choose it.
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

func (d *detector) onMakeChannel(_ *task, args uint32) {
	c := d.channel(d.word(args, 2))
	*c = channel{sent: c.sent[:0], received: c.received[:0], madeByKit: d.callerRole(args) == kit}
}

func (d *detector) beginTransfer(t *task, address uint32, send bool) {
	switch c := d.channel(address); {
	case c.madeByKit:
	case send:
		d.releaseTo(t, &c.sent)
	default:
		d.releaseTo(t, &c.received)
	}
}

func (d *detector) endTransfer(t *task, address uint32, send bool) {
	c := d.channel(address)
	if !send {
		d.join(&t.clock, c.sent)
	} else if c.sends++; c.sends > d.word(address, channelCapacity) {
		d.join(&t.clock, c.received)
	}
}

// transferHooks returns the hooks for a send or a receive. The word result says whether it has happened.
func transferHooks(send bool, result int) hooks {
	return hooks{
		func(d *detector, t *task, args uint32) { d.beginTransfer(t, d.word(args, 0), send) },
		func(d *detector, t *task, args uint32) {
			if d.flag(args, result) {
				d.endTransfer(t, d.word(args, 0), send)
			}
		},
	}
}

// maxCases is Go's limit for a select.
const maxCases = 1 << 16

func (d *detector) beginSelect(t *task, args uint32) {
	cases, before := d.word(args, 0), cap(t.cases)
	t.cases, t.sends = t.cases[:0], int(min(d.word(args, 3), maxCases))
	for i := 0; i < t.sends+int(min(d.word(args, 4), maxCases)) && d.clockWords <= maxClockWords; i++ {
		t.cases = append(t.cases, d.word(cases, 2*i))
		d.beginTransfer(t, t.cases[i], i < t.sends)
		d.workLeft--
	}
	d.reserve(cap(t.cases) - before)
}

func (d *detector) endSelect(t *task, args uint32) {
	if i := int(int32(d.word(args, 6))); i >= 0 && i < len(t.cases) {
		d.endTransfer(t, t.cases[i], i < t.sends)
	}
}

// onCloseChannel also orders Make before all that the kit calls later. The kit closes its first channel when Make
// has returned.
func (d *detector) onCloseChannel(t *task, args uint32) {
	c := d.channel(d.word(args, 0))
	d.releaseTo(t, &c.sent)
	if !c.madeByKit || d.makeClock != nil {
		return
	}
	d.makeClock = clock{}
	d.join(&d.makeClock, c.sent)
	for _, other := range d.tasks {
		if d.roleAt(other.creator) == kit {
			d.join(&other.clock, d.makeClock)
		}
	}
}

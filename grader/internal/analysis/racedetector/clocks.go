package racedetector

import (
	"slices"

	"github.com/raftlab/raftlab/grader/internal/sandbox/host/instrument"
)

// A clock has the latest epoch of each slot that happened before.
type clock []uint32

func (c clock) at(slot int) uint32 {
	if slot < len(c) {
		return c[slot]
	}
	return 0
}

// A task is a goroutine, or one event that a goroutine of the kit handles.
type task struct {
	clock        clock
	slot         int    // its place in all clocks; noSlot before its first access
	lastAccess   uint32 // the epoch of its last access
	site         int32  // its last probe in the student's code
	isRuntime    bool   // it belongs to Go's runtime, so its accesses don't count
	inLockMethod bool   // it is inside a lock of the kit, whose atomics would order too much

	creator instrument.PC // its go statement, which may be in a library
	// Places in the student's code, or 0: its first access, what has started it, and what starts its next child.
	firstProbe, startedAt, childStartedAt instrument.PC
	locks                                 []heldLock

	lock  uint32   // that it is inside of
	cases []uint32 // the channels of a select, beginning with its sends
	sends int
}

const noSlot = -1

// objectWords is about what a task, a channel or an empty clock takes, with its place in a map.
const objectWords = 40

// wordsPerProbe is how many words of a clock take as long as a probe.
const wordsPerProbe = 64

// reserve counts memory that stays in use until the server ends.
func (d *detector) reserve(words int) {
	d.clockWords += words
	d.reservedWords += words
}

// grow makes room for n slots.
func (d *detector) grow(c *clock, n int) {
	if before := cap(*c); n > len(*c) {
		*c = append(*c, make(clock, n-len(*c))...)
		d.reserve(cap(*c) - before)
	}
}

func (d *detector) join(c *clock, other clock) {
	d.grow(c, len(other))
	d.workLeft -= int64(len(other) / wordsPerProbe)
	mine := (*c)[:len(other)]
	for i, epoch := range other {
		mine[i] = max(mine[i], epoch)
	}
}

// releaseTo orders what t has done so far before any task that joins c later.
func (d *detector) releaseTo(t *task, c *clock) {
	d.join(c, t.clock)
	if t.slot != noSlot {
		t.clock[t.slot]++
	}
}

func (d *detector) release(t *task, key uint32) {
	c := d.clocks[key]
	if c == nil {
		c = new(clock)
		d.clocks[key] = c
		d.reserve(objectWords)
	}
	d.releaseTo(t, c)
}

func (d *detector) acquire(t *task, key uint32) {
	if c := d.clocks[key]; c != nil {
		d.join(&t.clock, *c)
	}
}

// A freeSlot belonged to a task that has ended.
type freeSlot struct {
	slot              int
	lastAccess, epoch uint32
}

// quarantine is how many slots wait before one goes to a task that isn't ordered after its last owner.
// That orders the two, which can hide a race. Without it, clocks would grow with each RPC.
const quarantine = 48

func (d *detector) takeSlot(t *task) {
	d.workLeft -= int64(len(d.freeSlots) / wordsPerProbe)
	i := slices.IndexFunc(d.freeSlots, func(f freeSlot) bool { return t.clock.at(f.slot) >= f.lastAccess })
	if i < 0 && len(d.freeSlots) >= quarantine {
		i = 0
	}
	f := freeSlot{slot: d.slots}
	if i >= 0 {
		f = d.freeSlots[i]
		d.freeSlots = slices.Delete(d.freeSlots, i, i+1)
	} else {
		d.slots++
	}
	d.grow(&t.clock, f.slot+1)
	t.slot, t.clock[f.slot] = f.slot, f.epoch+1
}

func (d *detector) freeSlot(t *task) {
	if t.slot != noSlot {
		d.freeSlots = append(d.freeSlots, freeSlot{t.slot, t.lastAccess, t.clock[t.slot]})
		t.slot = noSlot
	}
}

// resetTask turns t into a task that nothing has happened before.
func (d *detector) resetTask(t *task, creator instrument.PC) {
	d.freeSlot(t)
	*t = task{clock: t.clock[:0], cases: t.cases[:0], slot: noSlot, creator: creator, isRuntime: d.roleAt(creator) == goRuntime}
}

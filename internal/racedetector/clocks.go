package racedetector

// This file implements vector clocks. Each task (roughly, a goroutine) that accesses memory has a counter, called its
// "epoch". The counter grows whenever the task signals to others, for example with Unlock. Every clock stores that
// counter at the same index, called the task's "slot".
//
// Each memory access is stamped with the slot and the epoch of its task. If epoch <= u.clock[slot] for a task u, then
// the access happens before everything that u does from now on.
//
// The slots of finished tasks are reused to keep the clocks short.

import (
	"slices"

	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
)

// A clock is a vector clock, with one counter per goroutine. If c[2] is 5, then everything that goroutine 2 did while
// its own counter was at most 5 happens before the next action of c's owner. Elements beyond the end count as 0.
type clock []uint32

func (c clock) at(slot int) uint32 {
	if slot < len(c) {
		return c[slot]
	}
	return 0
}

// A task is a thread of execution with its own clock. Usually it is a goroutine. But the kit (our code inside the
// student's program) reuses its goroutines for many events, such as RPCs, and each event counts as a new task.
type task struct {
	clock        clock
	slot         int    // the task's index in all clocks; noSlot before its first access
	lastAccess   uint32 // the value of clock[slot] at the task's latest memory access
	site         int32  // identifies the latest instrumented instruction that the task ran in the student's code
	isRuntime    bool   // the task belongs to Go's runtime, so its accesses are ignored
	inLockMethod bool   // the task is inside Lock or Unlock, whose internal synchronization is ignored

	creator instrument.PC // the go statement that created the goroutine, which may be in a library

	// Addresses in the student's code for the report, or 0 if they are unknown.
	firstProbe     instrument.PC // the first instrumented instruction that the task ran
	startedAt      instrument.PC // the go statement or the timer that started the task
	childStartedAt instrument.PC // startedAt for the next goroutine that this task creates

	locks []heldLock // tracked only in the second pass, which collects details for the report

	// The detector sets these fields when the task enters a Lock, Unlock or select, and reads them when the task
	// leaves it.
	lock  uint32   // the address of the mutex that is being locked or unlocked
	cases []uint32 // the channel addresses of the current select, with the sends first
	sends int      // the number of sends in cases
}

const noSlot = -1

// objectWords is the approximate size of a task, a channel or an empty clock, including its map entry. The unit is a
// word of 4 bytes.
const objectWords = 40

// wordsPerProbe converts a loop over a clock to units of pass.workLeft, the detector's budget. Processing this many
// elements takes about as long as handling one instrumented instruction (a probe), which costs one unit.
const wordsPerProbe = 64

// reserve counts memory toward maxClockWords until the detector is closed.
func (d *detector) reserve(words int) {
	d.clockWords += words
	d.reservedWords += words
}

// grow extends c with zeros to a length of at least n.
func (d *detector) grow(c *clock, n int) {
	if before := cap(*c); n > len(*c) {
		*c = append(*c, make(clock, n-len(*c))...)
		d.reserve(cap(*c) - before)
	}
}

// join sets c to the element-wise maximum of c and other.
func (d *detector) join(c *clock, other clock) {
	d.grow(c, len(other))
	d.workLeft -= int64(len(other) / wordsPerProbe)
	mine := (*c)[:len(other)]
	for i, epoch := range other {
		mine[i] = max(mine[i], epoch)
	}
}

// releaseTo merges t's clock into c, as an Unlock does with the clock of its mutex. It then increments t's own
// counter. All earlier accesses of t thus happen before any task that later acquires c.
func (d *detector) releaseTo(t *task, c *clock) {
	d.join(c, t.clock)
	if t.slot != noSlot {
		t.clock[t.slot]++
	}
}

// release records an operation such as Unlock. It merges t's clock into the clock of the object at the address `key`,
// and creates that clock if necessary.
func (d *detector) release(t *task, key uint32) {
	c := d.clocks[key]
	if c == nil {
		c = new(clock)
		d.clocks[key] = c
		d.reserve(objectWords)
	}
	d.releaseTo(t, c)
}

// acquire records an operation such as Lock on the object at the address `key`. All earlier releases of that object
// happen before whatever t does next.
func (d *detector) acquire(t *task, key uint32) {
	if c := d.clocks[key]; c != nil {
		d.join(&t.clock, *c)
	}
}

// A freeSlot is an index into the vector clocks that a finished task no longer needs. lastAccess is the task's counter
// at its last memory access, and epoch is the counter's final value.
type freeSlot struct {
	slot              int
	lastAccess, epoch uint32
}

// quarantine limits the unused indexes in the vector clocks. Once there are this many, takeSlot gives the oldest one
// to the next task. That task then seems to run after the index's previous owner, which can hide a race. But without
// reuse, the clocks would grow with each RPC.
const quarantine = 48

// takeSlot gives t its own index in the vector clocks. It prefers the index of a finished task whose accesses all
// happen before t anyway, because reusing that index hides no race.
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
	t.slot = f.slot
	t.clock[f.slot] = f.epoch + 1
}

func (d *detector) freeSlot(t *task) {
	if t.slot != noSlot {
		d.freeSlots = append(d.freeSlots, freeSlot{slot: t.slot, lastAccess: t.lastAccess, epoch: t.clock[t.slot]})
		t.slot = noSlot
	}
}

// resetTask turns t into a new task with an empty clock, so that it is not ordered after any other task.
func (d *detector) resetTask(t *task, creator instrument.PC) {
	d.freeSlot(t)
	*t = task{
		clock:     t.clock[:0],
		cases:     t.cases[:0],
		slot:      noSlot,
		creator:   creator,
		isRuntime: d.roleAt(creator) == goRuntime,
	}
}

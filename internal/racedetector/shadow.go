package racedetector

// This file implements the shadow memory, which remembers up to four recent accesses to each 8-byte word of the
// server's memory. Each new access is compared with them to find data races.
//
// Accesses are made by tasks. A task is a goroutine, or the handling of one event such as an RPC. Each task has a
// vector clock, in which its own counter is at the index task.slot.

import (
	"math/bits"
	"sync"

	"github.com/raftlab/raftlab/internal/sim/limits"
)

// A mode is a set of flags that describe an access. Zero is a plain read.
type mode uint8

const (
	write mode = 1 << iota
	atomically
	byCodec   // made by labgob, the RPC codec
	byLibrary // made by a library such as slices or math/rand
	ofChannel // a channel send, or a close if write is also set
)

// An origin identifies the code that made a memory access, so that a race between the same two places is recorded only
// once.
type origin struct {
	// site numbers the last instrumented instruction that the goroutine passed in the student's code. For an atomic
	// operation, it is the return address.
	site int32
	mode mode
}

// A shadowAccess is a remembered access to some bytes of one word.
type shadowAccess struct {
	epoch  uint32 // the accessing task's own counter in its vector clock
	serial uint32 // a sequence number that identifies the access when the run is repeated
	site   int32  // the place in the code, as in origin.site
	slot   uint16 // the accessing task's index in all vector clocks; maxClockWords keeps it within 16 bits
	mask   uint8  // one bit for each accessed byte; 0 marks an unused entry
	mode   mode
}

// conflicts reports whether two unsynchronized accesses to the same bytes are a data race. At least one must write,
// and they must not both be atomic. They also must not both come from labgob, the RPC codec: labgob shares its buffers
// safely through a sync.Pool, but the detector ignores that synchronization.
func (r *shadowAccess) conflicts(other *shadowAccess) bool {
	return (r.mode|other.mode)&write != 0 && r.mode&other.mode&(atomically|byCodec) == 0
}

// replaces reports whether the access r makes it unnecessary to remember `old`, which happens before r. That is so if
// every future access that races with `old` also races with r.
func (r *shadowAccess) replaces(old *shadowAccess) bool {
	return old.mask&^r.mask == 0 && // r covers all bytes of old
		old.mode&^r.mode&write == 0 && // r writes if old does
		r.mode&^old.mode&atomically == 0 // r is atomic only if old is
}

// pageSize is the number of bytes of the server's memory that one page describes.
const pageSize = 1 << 10

// A cell holds the recent accesses to one word. If it is full, a new access evicts an old one.
type cell [4]shadowAccess

type page [pageSize / wordSize]cell

var sparePages = sync.Pool{New: func() any { return new(page) }}

// pageWork is what clearing one page deducts from the detector's computation budget (pass.workLeft).
const pageWork = 8

// clearShadow forgets all accesses.
func (d *detector) clearShadow() {
	d.workLeft -= int64(len(d.shadow) / wordsPerProbe)
	for i, p := range d.shadow {
		if p != nil {
			*p = page{}
			d.shadow[i] = nil
			sparePages.Put(p)
			d.pages--
			d.workLeft -= pageWork
		}
	}
}

// cell returns the cell for an address, and allocates its page if necessary.
func (d *detector) cell(address uint32) *cell {
	n := int(address / pageSize)
	if n >= len(d.shadow) {
		d.shadow = append(d.shadow, make([]*page, n+1-len(d.shadow))...)
	}
	if d.shadow[n] == nil {
		if d.pages >= maxPages {
			d.clearShadow()
		}
		d.shadow[n] = sparePages.Get().(*page)
		d.pages++
	}
	return &d.shadow[n][address%pageSize/wordSize]
}

// maxRange limits the check of a large access, such as copying a slice. Only the first maxRange bytes are checked.
const maxRange = 16 << 10

// access checks whether a memory access by t races with an earlier access, and remembers it. It ignores the
// goroutine's own stack. It does nothing while the run is repeated to collect details about known races (d.collector
// != nil).
func (d *detector) access(t *task, address, size uint32, from origin) {
	if t.isRuntime || size == 0 || address >= limits.Memory || d.collector != nil || d.onStack(d.g, address) {
		return
	}

	if t.slot == noSlot {
		d.takeSlot(t)
	}
	t.lastAccess = t.clock[t.slot]
	size = min(size, maxRange)
	d.workLeft -= int64(size / (4 * wordSize))

	now := shadowAccess{epoch: t.lastAccess, serial: d.serial, site: from.site, slot: uint16(t.slot), mode: from.mode}
	for end := address + size; address < end; {
		offset := address % wordSize
		n := min(end-address, wordSize-offset)
		now.mask = uint8((1<<n - 1) << offset)
		d.accessWord(t, address-offset, &now)
		address += n
	}
}

// accessWord compares the current access (the parameter `now`) with the remembered accesses to one word, and then
// remembers the current access too.
func (d *detector) accessWord(t *task, address uint32, now *shadowAccess) {
	c := d.cell(address)
	var unused *shadowAccess
	for i := range c {
		old := &c[i]
		switch shared := old.mask & now.mask; {
		case shared == 0:
		case old.epoch > t.clock.at(int(old.slot)): // the old access does not happen before the current one
			if now.conflicts(old) {
				d.addConflict(address+uint32(bits.TrailingZeros8(shared)), *old, *now)
			}
		case now.replaces(old):
			old.mask = 0
		}
		if old.mask == 0 && unused == nil {
			unused = old
		}
	}

	// If the cell is full, evict its entries round-robin. Writes reveal more races than reads, so if the chosen entry
	// is a write, evict the next entry instead.
	if unused == nil {
		d.evictions++
		unused = &c[d.evictions%len(c)]
		if unused.mode&write != 0 {
			unused = &c[(d.evictions+1)%len(c)]
		}
	}
	*unused = *now
}

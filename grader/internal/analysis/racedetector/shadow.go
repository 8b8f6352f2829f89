package racedetector

import (
	"math/bits"
	"sync"

	"github.com/raftlab/raftlab/grader/internal/sandbox/limits"
)

// A mode says how memory is used. 0 is a plain read.
type mode uint8

const (
	write mode = 1 << iota
	atomically
	byCodec   // labgob
	byLibrary // such as slices or math/rand
	ofChannel // a send, or with write a close
)

// An origin tells the accesses of different code apart.
type origin struct {
	site int32 // see task.site; for an atomic, its return address
	mode mode
}

// A shadowAccess is an access to some bytes of a word.
type shadowAccess struct {
	epoch  uint32
	serial uint32 // of its probe
	site   int32
	slot   uint16 // maxClockWords keeps it small
	mask   uint8  // the bytes; 0 if the record is unused
	mode   mode
}

// conflicts reports whether two accesses to the same bytes need an order. labgob shares its own memory
// through a pool whose edges don't count.
func (r *shadowAccess) conflicts(other *shadowAccess) bool {
	return (r.mode|other.mode)&write != 0 && r.mode&other.mode&(atomically|byCodec) == 0
}

// replaces reports whether r is in every race that an access before it can still be in.
func (r *shadowAccess) replaces(old *shadowAccess) bool {
	return old.mask&^r.mask == 0 && old.mode&^r.mode&write == 0 && r.mode&^old.mode&atomically == 0
}

const pageSize = 1 << 10

// A cell has the latest accesses to a word. Further ones replace them.
type cell [4]shadowAccess

type page [pageSize / wordSize]cell

var sparePages = sync.Pool{New: func() any { return new(page) }}

// pageWork is how many probes take as long as clearing a page.
const pageWork = 8

// clearShadow drops all accesses.
func (d *detector) clearShadow() {
	d.workLeft -= int64(len(d.shadow) / wordsPerProbe)
	for i, p := range d.shadow {
		if p != nil {
			*p, d.shadow[i] = page{}, nil
			sparePages.Put(p)
			d.pages--
			d.workLeft -= pageWork
		}
	}
}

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

// maxRange is how many bytes of a large copy are checked.
const maxRange = 16 << 10

// access checks and records that t uses some memory. The second pass already knows the conflicts.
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

func (d *detector) accessWord(t *task, address uint32, now *shadowAccess) {
	c := d.cell(address)
	var unused *shadowAccess
	for i := range c {
		old := &c[i]
		switch shared := old.mask & now.mask; {
		case shared == 0:
		case old.epoch > t.clock.at(int(old.slot)):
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
	if unused == nil { // keep a write, if there is a read to replace
		d.evictions++
		unused = &c[d.evictions%len(c)]
		if unused.mode&write != 0 {
			unused = &c[(d.evictions+1)%len(c)]
		}
	}
	*unused = *now
}

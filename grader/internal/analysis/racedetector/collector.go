package racedetector

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/sandbox/host/instrument"
)

// A collector watches the second pass. It knows the probes of the conflicts in advance, and notes what would be too
// slow to note for every access.
type collector struct {
	addresses  map[uint32][]uint32 // the addresses of the conflicts, by serial
	lastSerial uint32              // the highest serial

	locations   []location // sorted
	allocations map[location]allocation

	details map[uint32]*accessDetails // by serial
}

// An allocation has made the memory at a location.
type allocation struct {
	address, size, typ uint32        // typ may be 0, or the type of each element
	at                 instrument.PC // in the student's code, or 0
}

// A accessDetails is what a witness has seen at an access.
type accessDetails struct {
	site    *site
	callers []instrument.PC
	locks   []heldLock
	objects map[uint32]object // by address

	creator, firstProbe, startedAt instrument.PC // see task
}

// An object says what is at an address.
type object struct {
	value
	inServer    bool          // the path begins at the server, and not at the allocation
	inHeap      bool          // otherwise it is in a variable of a package
	allocatedAt instrument.PC // see allocation.at
}

type heldLock struct {
	address uint32
	reading bool
	at      instrument.PC // a call that names it, or 0
}

// Limits for what a witness notes.
const (
	maxFrames = 64
	maxLocks  = 4
	maxRoots  = 8
)

func compareLocations(a, b location) int {
	return cmp.Or(cmp.Compare(a.incarnation, b.incarnation), cmp.Compare(a.address, b.address))
}

func newCollector(conflicts []conflict) *collector {
	w := &collector{addresses: map[uint32][]uint32{}, allocations: map[location]allocation{}, details: map[uint32]*accessDetails{}}
	for _, c := range conflicts {
		w.locations = append(w.locations, c.location)
		for _, r := range c.accesses {
			w.addresses[r.serial] = append(w.addresses[r.serial], c.address)
			w.lastSerial = max(w.lastSerial, r.serial)
		}
	}
	slices.SortFunc(w.locations, compareLocations)
	w.locations = slices.Compact(w.locations)
	return w
}

// onProbe is called at each probe.
func (w *collector) onProbe(d *detector, t *task) {
	addresses := w.addresses[d.serial]
	if addresses == nil {
		return
	}
	m := &accessDetails{
		site: d.site, callers: slices.Collect(d.callers), locks: slices.Clone(t.locks), objects: map[uint32]object{},
		creator: t.creator, firstProbe: t.firstProbe, startedAt: t.startedAt,
	}
	for _, address := range addresses {
		m.objects[address] = w.objectAt(d, address)
	}
	w.details[d.serial] = m
	d.stopped = d.serial == w.lastSerial
}

func (w *collector) objectAt(d *detector, address uint32) (o object) {
	a, inHeap := w.allocations[location{d.incarnation, address}]
	o.inHeap = inHeap
	o.allocatedAt = a.at
	s := pathSearch{memory: d.memory, target: address}
	o.value, o.inServer = s.findFrom(d.roots, d.source().declares)
	if o.inServer || !inHeap {
		return o
	}
	o.value = (value{address: a.address, typ: a.typ})
	if a.size != d.size(a.typ) {
		o.value = s.element(o.value, a.address, a.typ)
	}
	o.value = s.narrow(o.value)
	return o
}

// callers yields the addresses of the calls that have led to the current probe, the innermost first.
func (d *detector) callers(yield func(instrument.PC) bool) {
	sp := d.server.StackPointer()
	switch d.site.Kind {
	case instrument.SiteLoad, instrument.SiteStore:
		sp += d.symbols.At(d.site.First).FrameSize
	case instrument.SiteExit:
		sp -= wordSize
	}
	for i := 0; i < maxFrames && d.onStack(d.g, sp); i++ {
		call := instrument.PC(d.word(sp, 0)) - 1
		f := d.symbols.At(call)
		if f == nil || !yield(call) {
			return
		}
		sp += wordSize + f.FrameSize
	}
}

// The following functions do nothing in the first pass.

// studentCaller returns the innermost call in the student's code, or 0.
func (d *detector) studentCaller() instrument.PC {
	if d.collector != nil {
		for pc := range d.callers {
			if d.roleAt(pc) == studentCode {
				return pc
			}
		}
	}
	return 0
}

func (d *detector) onAllocated(_ *task, args uint32) {
	w := d.collector
	if w == nil {
		return
	}
	a := allocation{address: d.word(args, 3), size: d.word(args, 0), typ: d.word(args, 1)}
	from, _ := slices.BinarySearchFunc(w.locations, location{d.incarnation, a.address}, compareLocations)
	to, _ := slices.BinarySearchFunc(w.locations, location{d.incarnation, a.address + a.size}, compareLocations)
	if from < to {
		a.at = d.studentCaller()
		for _, l := range w.locations[from:to] {
			w.allocations[l] = a
		}
	}
}

// addRoot takes an interface with a pointer to a server.
func (d *detector) addRoot(_ *task, args uint32) {
	if d.collector != nil && len(d.roots) < maxRoots {
		d.roots = append(d.roots, value{address: d.word(args, 1), typ: d.elem(d.word(args, 0))})
	}
}

func (d *detector) noteGo(t *task, _ uint32) {
	if !t.isRuntime { // the scheduler has the place of its timer
		t.childStartedAt = d.studentCaller()
	}
}

func (d *detector) notePlace(address uint32, pc instrument.PC) {
	if d.collector != nil && len(d.setAt) < maxClockWords/objectWords {
		d.setAt[address] = pc
	}
}

// noteLock notes that t has taken a lock. If Cond.Wait has done that, an earlier call names the lock.
func (d *detector) noteLock(t *task, l heldLock, returnAddress instrument.PC) {
	if d.collector == nil || len(t.locks) == maxLocks {
		return
	}
	if d.roleAt(returnAddress) == studentCode {
		d.notePlace(l.address, returnAddress-1)
	}
	l.at = d.setAt[l.address]
	t.locks = append(t.locks, l)
}

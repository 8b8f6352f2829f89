package racedetector

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
)

// A collector gathers the details for race reports: stacks, held locks and variables. That would be too slow for every
// memory access, so the run is executed twice. The first pass only finds the racing accesses (conflicts). The
// collector watches the identical second pass, in which each access has the same serial number as in the first.
type collector struct {
	addresses  map[uint32][]uint32 // the addresses with conflicts, by the serial number of the access
	lastSerial uint32              // the highest key in addresses; the pass stops there

	locations   []location              // the memory locations of all conflicts, sorted
	allocations map[location]allocation // the latest heap allocation that covers each of the locations

	details map[uint32]*accessDetails // the results, by the serial number of the access
}

// An allocation is a block of heap memory.
type allocation struct {
	address, size, typ uint32        // typ is the address of the type descriptor (the element type for a slice), or 0
	at                 instrument.PC // the call in the student's code that led to the allocation, or 0
}

// accessDetails is the state of a goroutine at one conflicting access.
type accessDetails struct {
	site    *site
	callers []instrument.PC // the call stack, innermost first
	locks   []heldLock
	objects map[uint32]object // the variables with conflicts, by address

	creator, firstProbe, startedAt instrument.PC // copied from the fields of the same names in the type task
}

// An object describes the variable that two goroutines race on.
type object struct {
	value
	inServer    bool          // value.path starts at the server's struct; otherwise it starts at the allocated block
	inHeap      bool          // false for a package-level variable
	allocatedAt instrument.PC // the call in the student's code that allocated the memory, or 0
}

type heldLock struct {
	address uint32
	reading bool          // the lock was taken with RLock
	at      instrument.PC // a Lock call in the student's code, whose line provides the lock's name; or 0
}

// Limits on the collected details.
const (
	maxFrames = 64 // frames per stack
	maxLocks  = 4  // held locks per goroutine
	maxRoots  = 8  // entries in detector.roots
)

func compareLocations(a, b location) int {
	return cmp.Or(cmp.Compare(a.incarnation, b.incarnation), cmp.Compare(a.address, b.address))
}

func newCollector(conflicts []conflict) *collector {
	w := &collector{
		addresses:   map[uint32][]uint32{},
		allocations: map[location]allocation{},
		details:     map[uint32]*accessDetails{},
	}
	for _, c := range conflicts {
		w.locations = append(w.locations, c.location)
		for _, access := range c.accesses {
			w.addresses[access.serial] = append(w.addresses[access.serial], c.address)
			w.lastSerial = max(w.lastSerial, access.serial)
		}
	}

	slices.SortFunc(w.locations, compareLocations)
	w.locations = slices.Compact(w.locations)
	return w
}

// onProbe is called for every watched memory access or call. If the access is known to be part of a race, it saves the
// details.
func (w *collector) onProbe(d *detector, t *task) {
	addresses := w.addresses[d.serial]
	if addresses == nil {
		return
	}

	details := &accessDetails{
		site: d.site, callers: slices.Collect(d.callers), locks: slices.Clone(t.locks), objects: map[uint32]object{},
		creator: t.creator, firstProbe: t.firstProbe, startedAt: t.startedAt,
	}
	for _, address := range addresses {
		details.objects[address] = w.objectAt(d, address)
	}
	w.details[d.serial] = details
	d.stopped = d.serial == w.lastSerial
}

// objectAt describes the variable at an address. It prefers a path from the server's struct, such as rf.log[3].Term,
// and otherwise uses the path within the allocated block.
func (w *collector) objectAt(d *detector, address uint32) (o object) {
	a, inHeap := w.allocations[location{d.incarnation, address}]
	o.inHeap = inHeap
	o.allocatedAt = a.at

	s := pathSearch{memory: d.memory, target: address}
	o.value, o.inServer = s.findFrom(d.roots, d.source().declares)
	if o.inServer || !inHeap {
		return o
	}

	o.value = value{address: a.address, typ: a.typ}
	// If the block's size differs from the size of its type, the block is an array of that type.
	if a.size != d.size(a.typ) {
		o.value = s.element(o.value, a.address, a.typ)
	}
	o.value = s.narrow(o.value)
	return o
}

// callers walks the current goroutine's stack, and yields the address of each call, the innermost first.
func (d *detector) callers(yield func(instrument.PC) bool) {
	// Move sp to the innermost return address. At a load or store, it lies above the function's frame. At a function's
	// exit, it lies one word below the stack pointer.
	sp := d.server.StackPointer()
	switch d.site.Kind {
	case instrument.SiteLoad, instrument.SiteStore:
		sp += d.symbols.At(d.site.First).FrameSize
	case instrument.SiteExit:
		sp -= wordSize
	}

	for i := 0; i < maxFrames && d.onStack(d.g, sp); i++ {
		call := instrument.PC(d.word(sp, 0)) - 1 // the call precedes its return address
		f := d.symbols.At(call)
		if f == nil || !yield(call) {
			return
		}
		sp += wordSize + f.FrameSize
	}
}

// The following functions collect details only when the run is repeated for the report. Until then, d.collector is
// nil.

// studentCaller returns the address of the innermost call in the student's code on the current stack, or 0.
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

// onAllocated runs when runtime.mallocgc(size, type, needzero) returns the address of a new block. It remembers the
// block if it contains an address that is known to have a race.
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

// addRoot runs when the RPC handlers of a server or a service are registered, and adds the server's struct to d.roots.
// `args` is the address of an interface value that holds the server: a pointer type, followed by the pointer.
func (d *detector) addRoot(_ *task, args uint32) {
	if d.collector != nil && len(d.roots) < maxRoots {
		d.roots = append(d.roots, value{address: d.word(args, 1), typ: d.elem(d.word(args, 0))})
	}
}

// noteGo runs at a go statement. It remembers where the student's code starts the new goroutine.
func (d *detector) noteGo(t *task, _ uint32) {
	// If t is Go's scheduler, it is starting the goroutine of a timer. onRunTimer has then already saved the place
	// where the student's code set the timer.
	if !t.isRuntime {
		t.childStartedAt = d.studentCaller()
	}
}

// notePlace remembers where a mutex was last locked, or where a timer was last set. `address` identifies the mutex or
// timer, and pc is the call.
func (d *detector) notePlace(address uint32, pc instrument.PC) {
	if d.collector != nil && len(d.setAt) < maxClockWords/objectWords {
		d.setAt[address] = pc
	}
}

// noteLock adds l to the locks that t holds. The report takes the lock's name from the line of the Lock call. If that
// call is outside of the student's code, as in Cond.Wait, the student's latest Lock call on the same mutex is used
// instead.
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

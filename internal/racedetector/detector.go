package racedetector

// This file receives the probes of a running server. A probe is a callback in the compiled code that reports a load, a
// store or a synchronizing call. A site is the location of a probe in the code. Loads and stores are checked against
// the shadow memory (shadow.go). Synchronizing calls are passed to hooks, which update the vector clocks (edges.go).
//
// A task is the detector's state for one goroutine. A pass is one execution of the run: the first pass finds the
// races, and the second collects details for the report.

import (
	"github.com/raftlab/raftlab/internal/sandbox/goruntime"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/internal/sim"
)

// A detector finds the races in one incarnation (from start to crash) of a server or a client.
type detector struct {
	*pass
	memory
	server          host.Probed
	incarnation     int // identifies this start of the node; no other start of any node has the same number
	node            int
	servers         int // the size of the cluster; node IDs from here up are clients
	now             sim.Time
	stepStartSerial uint32 // the count of probes when the server began to handle the current event

	site   *site  // the site of the current probe
	g      uint32 // the current goroutine, as the address of its runtime.g
	task   *task  // caches tasks[g]; nil before the first probe
	length uint32 // the size in bytes of the next bulk copy or fill, from an instrument.SiteLength probe

	tasks         map[uint32]*task    // by goroutine address
	clocks        map[uint32]*clock   // the clocks of locks, atomics, semaphores, timers and pooled objects, by address
	channels      map[uint32]*channel // by address
	makeClock     clock               // the clock at which the student's Make returned; nil until then
	slots         int                 // the number of vector clock indexes handed out to goroutines so far
	freeSlots     []freeSlot          // indexes of finished goroutines, for reuse; oldest first
	reservedWords int                 // this detector's share of pass.clockWords

	shadow       []*page         // indexed by address / pageSize; nil for pages without accesses
	evictions    int             // counts the evictions from shadow memory, to choose the next entry round-robin
	loopCounters map[uint32]bool // the addresses of the counters that the grader adds to the student's loops

	// The following fields are filled only when the run is repeated to collect details for the report.
	roots []value                  // the structs of the Raft server and its services
	setAt map[uint32]instrument.PC // by address of a lock or a timer: the student's call that last locked or set it
}

func newDetector(p *pass, server host.Probed, node int) *detector {
	p.incarnations++
	return &detector{
		pass: p, server: server, incarnation: p.incarnations, node: node,
		tasks: map[uint32]*task{}, clocks: map[uint32]*clock{}, channels: map[uint32]*channel{},
		loopCounters: map[uint32]bool{}, setAt: map[uint32]instrument.PC{},
	}
}

// close frees the detector's memory, so that it no longer counts toward the memory limits that all detectors share.
func (d *detector) close() {
	d.clearShadow()
	d.clockWords -= d.reservedWords
	*d = detector{pass: d.pass}
}

// probe is called whenever goroutine g reaches a probe, a callback that was inserted into the compiled code. `number`
// identifies the probe. Depending on the kind of probe, `value` is the accessed address, a length, or the address of a
// call's arguments.
func (d *detector) probe(m host.Memory, number int, g, value uint32) {
	d.serial++
	d.workLeft--
	exhausted := d.workLeft < 0 || d.clockWords > maxClockWords || d.serial-d.stepStartSerial >= maxStepProbes
	if d.stopped || exhausted || number >= len(d.sites) {
		d.stopped = true
		// Removing the callback ends the program at its next probe. Otherwise the rest of the event could take very
		// long, because probes don't count toward the sandbox's CPU limit (fuel).
		d.server.SetProbe(nil)
		return
	}

	if g != d.g || d.task == nil {
		d.g = g
		d.task = d.taskOf(g)
	}
	s := &d.sites[number]
	t := d.task
	d.Memory = m
	d.site = s

	if s.role == studentCode {
		t.site = int32(number)
		if t.firstProbe == 0 {
			t.firstProbe = s.First
		}
	}
	if d.collector != nil {
		d.collector.onProbe(d, t)
	}

	size := s.Size
	if size == 0 {
		size = d.length
	}
	switch s.Kind {
	case instrument.SiteLoad:
		d.access(t, value+s.Offset, size, origin{t.site, s.mode()})
	case instrument.SiteStore:
		d.access(t, value+s.Offset, size, origin{t.site, s.mode() | write})
	case instrument.SiteLength:
		d.length = value
	default:
		s.hook(d, t, value)
	}
}

// mode returns flags that tell whether the accesses at this code location are made by labgob or by another library. It
// returns 0 for all other code.
func (s *site) mode() mode {
	switch s.role {
	case encoder, decoder:
		return byCodec
	case library:
		return byLibrary
	}
	return 0
}

// taskOf returns the detector's state for goroutine g, and creates it if necessary. A new goroutine counts as part of
// Go's runtime until the detector sees its go statement, because only the scheduler's goroutines start without one.
func (d *detector) taskOf(g uint32) *task {
	if d.tasks[g] == nil {
		d.tasks[g] = &task{slot: noSlot, isRuntime: true}
		d.reserve(objectWords)
	}
	return d.tasks[g]
}

// callerRole returns the kind of code that made a call, such as the student's code or a library. `args` is the address
// of the call's arguments.
func (d *detector) callerRole(args uint32) role { return d.roleAt(d.returnAddress(args)) }

// returnAddress returns the return address of a call, which lies on the stack just below the arguments.
func (d *detector) returnAddress(args uint32) instrument.PC { return instrument.PC(d.word(args, -1)) }

// accessCopy records the read and the write that a runtime function, such as memmove, performs for its caller. If the
// caller is labgob's encoder, only the read counts. If it is labgob's decoder, only the write counts.
func (d *detector) accessCopy(t *task, c goruntime.Copy) {
	if c.From != 0 && d.site.role != decoder {
		d.access(t, c.From, c.Size, origin{t.site, d.site.mode()})
	}
	if c.To != 0 && d.site.role != encoder {
		d.access(t, c.To, c.Size, origin{t.site, d.site.mode() | write})
	}
}

// addConflict records two unordered accesses to an address. Each pair of code locations is recorded only once, and
// memory that does not belong to the student is ignored.
func (d *detector) addConflict(address uint32, old, now shadowAccess) {
	key := [2]origin{{old.site, old.mode}, {now.site, now.mode}}
	if d.seen[key] || d.loopCounters[address] || len(d.conflicts) == maxConflicts || d.worksOnPooledMemory() {
		return
	}

	d.seen[key] = true
	d.seen[[2]origin{key[1], key[0]}] = true

	c := conflict{
		location: location{d.incarnation, address},
		accesses: [2]shadowAccess{old, now},
		server:   d.node,
		client:   -1,
		time:     d.now,
	}
	if d.node >= d.servers {
		c.server = -1
		c.client = d.node - d.servers
	}
	d.conflicts = append(d.conflicts, c)
}

// worksOnPooledMemory reports whether a library makes the current access on behalf of fmt or labgob. For example,
// fmt.Errorf sorts a slice with package slices. Goroutines share such memory safely through a sync.Pool. But the
// detector ignores synchronization inside fmt and labgob, so the accesses would look like a race.
func (d *detector) worksOnPooledMemory() bool {
	if d.site.role != library {
		return false
	}
	for pc := range d.callers {
		d.workLeft--
		if r := d.roleAt(pc); r != library {
			return r == noEdges
		}
	}
	return false
}

package racedetector

import (
	"github.com/raftlab/raftlab/grader/internal/sandbox/goruntime"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/grader/sim"
)

// A detector watches one life of a server.
type detector struct {
	*pass
	memory
	server                     host.Probed
	incarnation, node, servers int
	now                        sim.Time
	stepStartSerial            uint32 // pass.serial at that moment

	site   *site  // of the current probe
	g      uint32 // its goroutine
	task   *task  // of g, or nil
	length uint32 // see instrument.SiteLength

	tasks         map[uint32]*task  // by goroutine
	clocks        map[uint32]*clock // of locks, atomics, semaphores, timers and objects in pools
	channels      map[uint32]*channel
	makeClock     clock // when Make returned
	slots         int
	freeSlots     []freeSlot
	reservedWords int // its share of pass.words

	shadow       []*page
	evictions    int             // chooses the record to replace
	loopCounters map[uint32]bool // the kit's, in the student's loops

	// Only a witness needs these.
	roots []value                  // the server and its services
	setAt map[uint32]instrument.PC // where the student's code has locked a lock, or set a timer
}

func newDetector(p *pass, server host.Probed, node int) *detector {
	p.incarnations++
	return &detector{
		pass: p, server: server, incarnation: p.incarnations, node: node,
		tasks: map[uint32]*task{}, clocks: map[uint32]*clock{}, channels: map[uint32]*channel{},
		loopCounters: map[uint32]bool{}, setAt: map[uint32]instrument.PC{},
	}
}

// close gives the detector's memory back to the pass.
func (d *detector) close() {
	d.clearShadow()
	d.clockWords -= d.reservedWords
	*d = detector{pass: d.pass}
}

// probe is a host.Probe.
func (d *detector) probe(m host.Memory, number int, g, value uint32) {
	d.serial++
	d.workLeft--
	exhausted := d.workLeft < 0 || d.clockWords > maxClockWords || d.serial-d.stepStartSerial >= maxStepProbes
	if d.stopped || exhausted || number >= len(d.sites) {
		d.stopped = true
		d.server.SetProbe(nil) // probes burn no fuel, so the rest of the step could take very long
		return
	}
	if g != d.g || d.task == nil {
		d.g, d.task = g, d.taskOf(g)
	}
	s, t := &d.sites[number], d.task
	d.Memory, d.site = m, s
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

func (s *site) mode() mode {
	switch s.role {
	case encoder, decoder:
		return byCodec
	case library:
		return byLibrary
	}
	return 0
}

// taskOf returns the task of a goroutine. If no go statement has made it, it is the scheduler's.
func (d *detector) taskOf(g uint32) *task {
	if d.tasks[g] == nil {
		d.tasks[g] = &task{slot: noSlot, isRuntime: true}
		d.reserve(objectWords)
	}
	return d.tasks[g]
}

// callerRole returns the role of the function that has called the one with these arguments.
func (d *detector) callerRole(args uint32) role { return d.roleAt(d.returnAddress(args)) }

func (d *detector) returnAddress(args uint32) instrument.PC { return instrument.PC(d.word(args, -1)) }

// accessCopy notes what the runtime does for the current site.
func (d *detector) accessCopy(t *task, c goruntime.Copy) {
	if c.From != 0 && d.site.role != decoder {
		d.access(t, c.From, c.Size, origin{t.site, d.site.mode()})
	}
	if c.To != 0 && d.site.role != encoder {
		d.access(t, c.To, c.Size, origin{t.site, d.site.mode() | write})
	}
}

// addConflict notes a conflict, unless the same code has had one before.
func (d *detector) addConflict(address uint32, old, now shadowAccess) {
	key := [2]origin{{old.site, old.mode}, {now.site, now.mode}}
	if d.seen[key] || d.loopCounters[address] || len(d.conflicts) == maxConflicts || d.worksOnPooledMemory() {
		return
	}
	d.seen[key], d.seen[[2]origin{key[1], key[0]}] = true, true
	c := conflict{location{d.incarnation, address}, [2]shadowAccess{old, now}, d.node, -1, d.now}
	if d.node >= d.servers {
		c.server = -1
		c.client = d.node - d.servers
	}
	d.conflicts = append(d.conflicts, c)
}

// worksOnPooledMemory reports whether the current access is that of a library on behalf of fmt or labgob. For example,
// fmt.Errorf sorts a slice with package slices. That memory passes between goroutines through a pool whose edges
// don't count, so its accesses only seem unordered.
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

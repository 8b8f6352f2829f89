package racedetector

// This file checks a run for data races in two passes. The first pass finds pairs of memory accesses that no
// synchronization orders. The second repeats the same run to collect the stacks and locks of just these accesses. The
// program reports its accesses and its synchronization through "probes", calls that the function Prepare inserted into
// its code.

import (
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
)

// These limits apply to all servers of a run together. They measure work instead of time, so that a report is the same
// on every machine.
const (
	maxClockWords = 8 << 20 // memory for vector clocks, in words of 4 bytes; the check stops beyond it
	maxPages      = 6 << 10 // memory for past accesses, in pages of 8 KiB; beyond it, a detector forgets them
	maxConflicts  = 200
	// maxStepProbes limits how many accesses and synchronizations a server may report while it handles one event. In a
	// browser, further reports are dropped. A dropped synchronization would cause false races, so the check stops
	// first.
	maxStepProbes = host.MaxProbes - 1
)

// A Runner runs a test on servers created from Program.Wasm. It must create the servers with wrap(factory), which
// attaches the detectors, and should stop as soon as enough() returns true. Every call must produce exactly the same
// run.
type Runner func(wrap func(sim.Factory) sim.Factory, enough func() bool)

// A Report lists the races of one run.
type Report struct {
	Races []Race // one for each variable and pair of lines, in their order in the run
	// Cut means that the check stopped early, for example because it used up its budget of work or memory. It then
	// covers only the beginning of the run.
	Cut bool
}

// Check returns the races of a run. It calls the Runner once, and a second time if it finds a race. The parameter
// `limit` bounds the work of each call. Checking one memory access costs about one unit, and ten million units take
// about a second.
func (p *Program) Check(run Runner, limit uint32) Report {
	first := &pass{Program: p, workLeft: int64(limit), seen: map[[2]origin]bool{}}
	run(first.wrap, func() bool { return first.stopped })
	if len(first.conflicts) == 0 {
		return Report{Cut: first.stopped}
	}

	second := &pass{Program: p, workLeft: int64(limit), collector: newCollector(first.conflicts)}
	run(second.wrap, func() bool { return second.stopped })
	return Report{Races: p.describe(first.conflicts, second.collector), Cut: first.stopped}
}

// A pass is one execution of the run. It holds the state that the detectors of all servers share.
type pass struct {
	*Program
	serial       uint32 // counts the probes so far, and so identifies the same access in both passes
	incarnations int    // the number of server starts so far, including restarts
	workLeft     int64  // the remaining budget, in probes
	clockWords   int    // the memory in use that counts toward maxClockWords
	pages        int    // the number of shadow memory pages in use
	stopped      bool   // a limit was reached, or the second pass collected everything

	conflicts []conflict
	seen      map[[2]origin]bool // the pairs of code locations that already have a conflict
	collector *collector         // nil in the first pass
}

// A conflict is a race in raw form: an address and two accesses, without names or source lines.
type conflict struct {
	location
	accesses       [2]shadowAccess // the earlier access first
	server, client int             // the server or the client with the race; the other field is -1
	time           sim.Time
}

// A location is an address in the memory of one incarnation (from start to crash) of a server.
type location struct {
	incarnation int // unique among all servers of the run
	address     uint32
}

// wrap returns a factory that attaches a new detector to each server that it creates.
func (p *pass) wrap(factory sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		s := factory(node, incarnation, seed)
		d := newDetector(p, s.(host.Probed), node)
		d.server.SetProbe(d.probe)
		return &watchedServer{s, d}
	}
}

// A watchedServer is a server that tells its detector when each event begins, and when the server is closed.
type watchedServer struct {
	sim.Server
	detector *detector
}

func (s *watchedServer) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	d := s.detector
	d.now = now
	d.stepStartSerial = d.serial
	if ev.Kind == sim.Boot {
		d.servers = ev.Boot.Servers
	}
	return s.Server.Step(now, ev, fx)
}

func (s *watchedServer) Close() {
	s.detector.close()
	s.Server.Close()
}

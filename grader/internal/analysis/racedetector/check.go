package racedetector

import (
	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
	"github.com/raftlab/raftlab/grader/sim"
)

// Limits for all servers of a run. They count work and not time, so that a report is the same on every machine.
const (
	maxClockWords = 8 << 20 // of 4 bytes
	maxPages      = 6 << 10 // of 8 KiB; then a server forgets its accesses
	maxConflicts  = 200
	// maxStepProbes ends the check before an engine drops a probe, and with it an edge.
	maxStepProbes = host.MaxProbes - 1
)

// A Runner runs a test on servers of Program.Wasm, which it passes through wrap. It should stop as soon as enough
// returns true. Each call must be the same run.
type Runner func(wrap func(sim.Factory) sim.Factory, enough func() bool)

// A Report has the races of a run.
type Report struct {
	Races []Race // one for each variable and pair of lines, in their order in the run
	// Cut means that the run has reached a limit, and only its beginning was checked.
	Cut bool
}

// Check returns the races of a run. limit bounds the detector's work, in probes. Ten million take about a second.
// If there is a race, Check repeats the run.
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

// A pass has what the detectors of all servers share during a run.
type pass struct {
	*Program
	serial       uint32 // of the current probe
	incarnations int    // servers that have started
	workLeft     int64  // work
	clockWords   int    // in clocks
	pages        int
	stopped      bool

	conflicts []conflict
	seen      map[[2]origin]bool
	collector *collector // nil in the first pass
}

// A conflict is a race as the detector sees it.
type conflict struct {
	location
	accesses       [2]shadowAccess
	server, client int // one is -1
	time           sim.Time
}

// A location is an address during one life of one server.
type location struct {
	incarnation int
	address     uint32
}

func (p *pass) wrap(factory sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		s := factory(node, incarnation, seed)
		d := newDetector(p, s.(host.Probed), node)
		d.server.SetProbe(d.probe)
		return &watchedServer{s, d}
	}
}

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

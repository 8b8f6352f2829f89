// Package sampler reads the servers' variables at two moments of a run: at a failure, and shortly before it. Each reading
// copies a server's memory, which takes far longer than a step, so a report can't afford one after every step.
package sampler

import (
	"slices"

	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Sampler follows one run. It must wrap the run's servers, and watch its records.
type Sampler struct {
	// Earlier and Last hold each server's variables at the two moments, or nil for a server that was down.
	Earlier, Last [][]host.Field

	earlier, failure sim.Time
	running          []host.Inspector // nil for a server that is down
	done             bool
}

// New returns a Sampler for the given number of servers, and the two moments.
func New(servers int, earlier, failure sim.Time) *Sampler {
	return &Sampler{
		Last: make([][]host.Field, servers), running: make([]host.Inspector, servers), earlier: earlier, failure: failure,
	}
}

// Done reports whether the run has passed the failure.
func (s *Sampler) Done() bool { return s.done }

// Wrap returns a factory whose servers s can read.
func (s *Sampler) Wrap(factory sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		server := factory(node, incarnation, seed)
		inspector, ok := server.(host.Inspector)
		if !ok || node >= len(s.running) { // clients have no column in the table
			return server
		}
		s.running[node] = inspector
		return &sampledServer{server, node, s}
	}
}

// Watch implements sim.Watcher.
func (s *Sampler) Watch(r *sim.Record) {
	s.advance(r.T)
	switch {
	case r.Kind == sim.RecViolation && r.T == s.failure:
		s.readAll()
	case r.Kind == sim.RecCrash && r.Node < len(s.running) && !s.done:
		s.running[r.Node], s.Last[r.Node] = nil, nil
	}
}

// advance takes the readings that are due before something happens at the time `now`.
func (s *Sampler) advance(now sim.Time) {
	if s.Earlier == nil && now > s.earlier {
		s.readAll()
		s.Earlier = slices.Clone(s.Last)
	}
	if now > s.failure {
		s.readAll()
		s.done = true
	}
}

func (s *Sampler) readAll() {
	for node := range s.running {
		s.read(node)
	}
}

// read updates the variables of a server. Those of a program that has ended stay as they were.
func (s *Sampler) read(node int) {
	if server := s.running[node]; server != nil && !s.done {
		if fields := server.State(); fields != nil {
			s.Last[node] = fields
		}
	}
}

type sampledServer struct {
	sim.Server
	node    int
	sampler *Sampler
}

func (s *sampledServer) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	s.sampler.advance(now)
	if now == s.sampler.failure {
		s.sampler.read(s.node) // the step may end the program
		defer s.sampler.read(s.node)
	}
	return s.Server.Step(now, ev, fx)
}

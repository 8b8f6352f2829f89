package racedetector

import (
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A Killer calls Kill on the servers of a finished run, as MIT's tester does at the end of each test in some course
// years. It finds the races that involve Kill, also in extra tests and in servers that have crashed.
//
// The Killer works outside of the simulation, and discards the servers' messages and other output. So the run stays
// the same, and nothing that happens after Kill can fail a test. The zero value is ready to use. Call Close at the
// end.
type Killer struct {
	servers []*keptServer // by node ID: the most recently started instance of each server, or nil
}

// A keptServer is a server that ignores the simulation's call of Close, so that the Killer can still use it.
type keptServer struct {
	sim.Server
	now, deadline sim.Time // the time of the server's last event, and of its next timer
}

func (s *keptServer) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	s.now = now
	fx, s.deadline = s.Server.Step(now, ev, fx)
	return fx, s.deadline
}

func (s *keptServer) Close() {}

// Wrap returns a factory whose servers stay open until their node restarts, or until k.Close.
func (k *Killer) Wrap(factory sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		for len(k.servers) <= node {
			k.servers = append(k.servers, nil)
		}
		if earlier := k.servers[node]; earlier != nil {
			earlier.Server.Close()
		}
		k.servers[node] = &keptServer{Server: factory(node, incarnation, seed)}
		return k.servers[node]
	}
}

// afterKill is how long a server keeps running after Kill. That lets a goroutine wake up from an election timeout,
// and notice that it was killed.
const afterKill = sim.Second

// Kill calls Kill on each server, including crashed ones, and then fires the server's timers for the duration
// afterKill. It stops as soon as enough() returns true.
func (k *Killer) Kill(enough func() bool) {
	for _, s := range k.servers {
		if s == nil || enough() {
			continue
		}
		kill := &sim.Request{Op: string(request.Kill), Index: wire.KillSilently}
		s.Step(s.now, &sim.Event{Kind: sim.RequestOp, Req: kill}, nil)

		for end := s.now + afterKill; s.deadline <= end && !enough(); {
			s.Step(max(s.deadline, s.now+sim.Microsecond), &sim.Event{Kind: sim.Tick}, nil)
		}
	}
}

// Close closes the servers.
func (k *Killer) Close() {
	for _, s := range k.servers {
		if s != nil {
			s.Server.Close()
		}
	}
	k.servers = nil
}

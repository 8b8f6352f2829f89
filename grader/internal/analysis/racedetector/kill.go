package racedetector

import (
	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/sim"
)

// A Killer calls Kill on the servers of a finished run, as the course's tester does at the end of each test.
// The simulation never calls Kill, except in a few tests of 2025, so the detector would miss all races with it.
//
// The Killer works outside of the simulation, and discards the servers' effects. So the run stays the same, and
// nothing that happens after Kill can fail a test. The zero value is ready to use. Call Close at the end.
type Killer struct {
	servers []*keptServer // the last incarnation of each node, or nil
}

// A keptServer stays open after the simulation has closed it.
type keptServer struct {
	sim.Server
	now, deadline sim.Time // of its last step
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

// atEndOfTest is the Index of a Kill request that follows a finished run. Such a request also reaches a service,
// works in every year, and gets no answer.
const atEndOfTest = 1

// Kill calls Kill on each server, also on a crashed one. It stops as soon as enough returns true.
func (k *Killer) Kill(enough func() bool) {
	for _, s := range k.servers {
		if s == nil || enough() {
			continue
		}
		kill := &sim.Request{Op: string(request.Kill), Index: atEndOfTest}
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

package session

import (
	"bytes"
	"errors"
	"fmt"
	"time"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/wasm/internal/toys"
)

// A Session is a running simulated cluster, together with the script that reproduces it. Node IDs start at 0 with the
// servers, and the clients follow.
type Session struct {
	script   *Script // the setup and the actions executed so far
	cluster  *sim.Cluster
	settings toys.Settings // shared with all nodes, which hold a pointer to it
	link     sim.Link      // the latency of all links, and the loss rate of links between servers

	hasher *sim.Recorder // hashes the run
	recent *sim.Recorder // keeps the records since the last call of Take
	safety *safetyChecker
	reads  *readChecker

	busy           map[int]bool // by node ID: whether the client has an operation in progress
	workGeneration map[int]int  // by node ID: the number of calls of startWork for the client
	rng            *sim.RNG     // chooses the random operations of the action "work"
	lastOp         uint64       // the ID of the latest client operation
	servers        []sim.Server // by node ID, including clients; nil while the node is down
}

// New creates the cluster of a script, and runs it up to script.Until or the last action, whichever is later. It
// returns an error if that takes more than maxReplaySteps events, because a shared link must not keep a browser busy
// for minutes.
func New(script *Script) (*Session, error) {
	s := &Session{
		script: &Script{Kind: script.Kind, Servers: script.Servers, Clients: script.Clients,
			Seed: script.Seed, Exact: script.Exact, FromZero: script.FromZero, Set: script.Set, Load: script.Load},
		settings:       toys.Default(),
		link:           sim.Link{Min: 10 * sim.Millisecond, Max: 20 * sim.Millisecond},
		hasher:         sim.NewRecorder(false),
		recent:         sim.NewRecorder(true),
		busy:           map[int]bool{},
		workGeneration: map[int]int{},
		rng:            sim.NewRNG(script.Seed, workStream),
		servers:        make([]sim.Server, script.Servers+script.Clients),
	}

	s.settings.FromZero = script.FromZero
	for _, w := range script.Set {
		if err := s.changeSetting(w); err != nil {
			return nil, err
		}
	}
	if err := s.validateSettings(); err != nil {
		return nil, err
	}

	s.safety = newSafetyChecker(script.Servers)
	s.reads = newReadChecker(script.Servers)
	s.cluster = sim.New(sim.Config{
		Servers: script.Servers, Clients: script.Clients, Seed: script.Seed, Exact: script.Exact,
		Link: s.link, New: s.trackServers(toys.New(script.Kind, script.Servers, &s.settings)),
	}, hashFilter{s.hasher}, recentWatcher{s}, s.safety, s.reads)
	s.applyLinks(false)
	for _, l := range script.Load {
		if err := s.startLoad(l); err != nil {
			return nil, err
		}
	}
	s.cluster.BootAll()

	left := maxReplaySteps
	for _, a := range script.Actions {
		if err := s.replay(a.At, &left, script); err != nil {
			return nil, err
		}
		if _, err := s.Act(a.Line); err != nil {
			s.Close()
			return nil, err
		}
	}
	if err := s.replay(script.Until, &left, script); err != nil {
		return nil, err
	}
	return s, nil
}

// maxReplaySteps limits the number of events that the function New simulates. That many events take about ten seconds
// in a browser, and cover hours of virtual time.
const maxReplaySteps = 3_000_000

// replay runs the cluster up to virtual time t, and deducts the number of simulated events from *stepsLeft. If
// *stepsLeft is used up, replay closes the session and returns an error.
func (s *Session) replay(t sim.Time, stepsLeft *int, script *Script) error {
	exhausted := false
	s.Advance(t, func() bool {
		*stepsLeft -= stopCheckInterval
		exhausted = *stepsLeft <= 0
		return exhausted
	})
	if !exhausted {
		return nil
	}

	end := script.Until
	if n := len(script.Actions); n > 0 {
		end = max(end, script.Actions[n-1].At)
	}
	at := s.Now()
	s.Close()
	return fmt.Errorf("script: the run lasts %v of virtual time, but reaches the limit of %d steps at %v: share a shorter run",
		time.Duration(end).Round(time.Second), maxReplaySteps, time.Duration(at).Round(time.Second))
}

// recentWatcher forwards records to the recorder Session.recent. The cluster can't hold that recorder directly,
// because each call of Session.Take replaces the recorder.
type recentWatcher struct{ s *Session }

func (w recentWatcher) Watch(r *sim.Record) { w.s.recent.Watch(r) }

// Close releases the cluster.
func (s *Session) Close() { s.cluster.Close() }

// trackServers wraps a factory so that s.servers always contains the nodes that are currently running.
func (s *Session) trackServers(factory sim.Factory) sim.Factory {
	return func(node, life int, seed uint64) sim.Server {
		s.servers[node] = factory(node, life, seed)
		return trackedServer{s.servers[node], func() { s.servers[node] = nil }}
	}
}

// A trackedServer calls onClose when the simulator closes the server, for example in a crash.
type trackedServer struct {
	sim.Server
	onClose func()
}

func (r trackedServer) Close() {
	r.onClose()
	r.Server.Close()
}

// States returns the state of each server, with nil for a server that is down.
func (s *Session) States() []*toys.State {
	states := make([]*toys.State, s.script.Servers)
	for i := range states {
		if s.servers[i] != nil {
			st := toys.StateOf(s.servers[i])
			states[i] = &st
		}
	}
	return states
}

// Now returns the virtual time.
func (s *Session) Now() sim.Time { return s.cluster.Now() }

// Script returns the script that leads to the current state.
func (s *Session) Script() string {
	c := *s.script
	c.Until = s.cluster.Now()
	return c.String()
}

// Hash returns the hash of the run so far.
func (s *Session) Hash() string { return s.hasher.Hash().String() }

// stopCheckInterval is the number of events after which Advance checks whether it should stop early.
const stopCheckInterval = 64

// Advance runs the cluster up to and including virtual time t. If the callback `stop` is not nil, Advance calls it
// periodically, and returns early once the callback returns true.
//
// Advance never stops between two events with the same time. A script stores only the time of an action, so a replay
// could not place an action between those events.
func (s *Session) Advance(t sim.Time, stop func() bool) {
	for n := 1; s.cluster.Next() <= t; n++ {
		s.cluster.Step()
		s.emitViolations()
		if stop != nil && n%stopCheckInterval == 0 && stop() {
			s.finishInstant()
			return
		}
	}
	// No events are left up to t, so this only moves the clock.
	s.cluster.RunUntil(t)
}

// Step advances to the time of the next event, and handles all events that are due at that time.
func (s *Session) Step() {
	if s.cluster.Next() == sim.Never {
		return
	}
	s.cluster.Step()
	s.emitViolations()
	s.finishInstant()
}

// finishInstant handles the remaining events that are due at the current virtual time.
func (s *Session) finishInstant() {
	for s.cluster.Next() <= s.cluster.Now() {
		s.cluster.Step()
		s.emitViolations()
	}
}

// emitViolations adds new violations to the trace.
func (s *Session) emitViolations() {
	for _, v := range s.safety.takeViolations() {
		s.cluster.Emit(v)
	}
	for _, v := range s.reads.takeViolations() {
		s.cluster.Emit(v)
	}
}

// Take returns the records since the last Take, encoded as in a trace file, or nil if there are none. The encoding
// stores time differences, and the first record's time is relative to 0.
func (s *Session) Take() []byte {
	if s.recent.Records() == 0 {
		return nil
	}
	b := s.recent.Kept()
	s.recent = sim.NewRecorder(true)
	return b
}

// Flights returns the messages in flight. Each message is two consecutive numbers: its ID and its arrival time in ns.
func (s *Session) Flights() []float64 {
	var list []float64
	for _, f := range s.cluster.InFlight() {
		list = append(list, float64(f.Msg.ID), float64(f.Arrives))
	}
	return list
}

// startLoad makes a client repeat the operation in l, starting at virtual time 100 ms.
func (s *Session) startLoad(l Load) error {
	client, err := s.resolve(l.Client)
	if err != nil || client < s.script.Servers {
		return errors.New("script: load " + l.Client + ": expected a client")
	}

	var again func()
	again = func() {
		scheduleNext := func() { s.cluster.At(s.cluster.Now()+l.Every, again) }
		started := s.invoke(client, l.Op, l.Value, -1, scheduleNext)
		if !started {
			// The client is busy with another operation, such as one that the learner started.
			scheduleNext()
		}
	}
	s.cluster.At(100*sim.Millisecond, again)
	return nil
}

// invoke starts a client operation, and returns false if the client is down or busy. firstServer is the server to
// contact first, or -1 to let the client choose. The optional callback `done` is called when the operation returns.
func (s *Session) invoke(client int, op, arg string, firstServer int, done func()) bool {
	if s.busy[client] || !s.cluster.Up(client) {
		return false
	}

	s.lastOp++
	id := s.lastOp
	s.busy[client] = true
	s.cluster.Emit(sim.Record{Kind: sim.RecInvoke, Node: -1, Peer: client, ID: id, Name: op, Data: []byte(arg)})
	s.cluster.Request(client, op, uint64(firstServer+1), []byte(arg), func(e *sim.Effect) {
		s.busy[client] = false
		s.cluster.Emit(sim.Record{Kind: sim.RecReturn, Node: -1, Peer: client, ID: id, Data: e.Data})
		if done != nil {
			done()
		}
	})
	return true
}

// Trace returns the run as a trace file. The trace's hash equals s.Hash(). Trace must be called before any call of
// Take, because Take discards records.
func (s *Session) Trace() []byte {
	var b bytes.Buffer
	head := sim.Header{Engine: Engine, Lab: s.script.Kind, Seed: s.script.Seed, Servers: s.script.Servers,
		Clients: s.script.Clients}
	write := func(r *sim.Recorder) {
		b.Reset()
		if err := r.WriteTrace(&b, head); err != nil {
			panic(err) // can't happen: the recorder keeps its records, and a Buffer accepts all writes
		}
	}

	// A recorder stores its records in encoded form. Decode them, and copy the records that count toward the hash into
	// a new recorder.
	write(s.recent)
	all, err := sim.DecodeTrace(b.Bytes())
	if err != nil {
		panic(err)
	}
	run := sim.NewRecorder(true)
	for i := range all.Records {
		hashFilter{run}.Watch(&all.Records[i])
	}
	write(run)
	return b.Bytes()
}

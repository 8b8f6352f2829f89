package session

import (
	"bytes"
	"errors"
	"fmt"
	"time"

	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/lessons/toys"
)

// ErrNobody is returned if a name in an action, such as leader or follower1, currently stands for
// no node. The action was not executed, and can be tried again later.
var ErrNobody = errors.New("nobody")

// Session is a live cluster.
type Session struct {
	script   *Script
	cluster  *sim.Cluster
	settings toys.Settings
	link     sim.Link // of pairs of servers; clients' links lose nothing

	hasher         *sim.Recorder // hashes the run
	recent         *sim.Recorder // keeps the records since the last Take
	safety         *safetyChecker
	reads          *readChecker
	busy           map[int]bool // clients whose operation has not returned
	workGeneration map[int]int  // how often a client was told to work by itself, or to stop
	rng            *sim.RNG     // what clients that work by themselves do
	lastOp         uint64
	servers        []sim.Server // those that run, by node
}

// New creates the cluster of a script and runs it until Until, or past the last action if that is
// later. It returns an error if the script takes more than maxReplaySteps steps, because a shared link
// must not keep a page busy for minutes.
func New(script *Script) (*Session, error) {
	s := &Session{
		script: &Script{Kind: script.Kind, Servers: script.Servers, Clients: script.Clients,
			Seed: script.Seed, Exact: script.Exact, FromZero: script.FromZero, Set: script.Set, Load: script.Load},
		settings: toys.Default(), link: sim.Link{Min: 10 * sim.Millisecond, Max: 20 * sim.Millisecond},
		hasher: sim.NewRecorder(false), recent: sim.NewRecorder(true), busy: map[int]bool{},
		workGeneration: map[int]int{}, rng: sim.NewRNG(script.Seed, workStream),
		servers: make([]sim.Server, script.Servers+script.Clients),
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
	s.safety, s.reads = newSafetyChecker(script.Servers), newReadChecker(script.Servers)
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

// maxReplaySteps limits the steps of the simulation that a script may take. They take about ten seconds
// in a page, and cover hours of virtual time.
const maxReplaySteps = 3_000_000

// replay runs until the virtual time t, with at most left steps.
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
	return fmt.Errorf("script: it goes on to %v of the cluster's time, and %d steps, the limit, lead only to %v: share a shorter run",
		time.Duration(end).Round(time.Second), maxReplaySteps, time.Duration(at).Round(time.Second))
}

// hashFilter passes those records to the recorder that a run's hash covers. Notes about a store's
// values follow from the others, and links from before there were such notes must stay valid.
type hashFilter struct{ *sim.Recorder }

func (h hashFilter) Watch(r *sim.Record) {
	if r.Kind != sim.RecNote || r.Name != toys.NoteValue {
		h.Recorder.Watch(r)
	}
}

// recentWatcher passes records to the current recorder, which Take replaces.
type recentWatcher struct{ s *Session }

func (w recentWatcher) Watch(r *sim.Record) { w.s.recent.Watch(r) }

// Close releases the cluster.
func (s *Session) Close() { s.cluster.Close() }

// trackServers remembers the servers that a factory makes for as long as they run.
func (s *Session) trackServers(factory sim.Factory) sim.Factory {
	return func(node, life int, seed uint64) sim.Server {
		s.servers[node] = factory(node, life, seed)
		return trackedServer{s.servers[node], func() { s.servers[node] = nil }}
	}
}

type trackedServer struct {
	sim.Server
	onClose func()
}

func (r trackedServer) Close() {
	r.onClose()
	r.Server.Close()
}

// States returns the states of the servers, nil for those that are down.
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

// stopCheckInterval is the number of steps after which Advance calls stop.
const stopCheckInterval = 64

// Advance runs the cluster up to and including the virtual time t. It returns earlier if stop,
// which it calls from time to time, returns true. It always finishes the current instant, so that
// the next action comes after everything that happens at Now.
func (s *Session) Advance(t sim.Time, stop func() bool) {
	for n := 1; s.cluster.Next() <= t; n++ {
		s.cluster.Step()
		s.emitViolations()
		if stop != nil && n%stopCheckInterval == 0 && stop() {
			s.finishInstant()
			return
		}
	}
	s.cluster.RunUntil(t) // nothing happens any more: only the clock moves
}

// Step runs the cluster to the end of the next instant at which something happens.
func (s *Session) Step() {
	if s.cluster.Next() == sim.Never {
		return
	}
	s.cluster.Step()
	s.emitViolations()
	s.finishInstant()
}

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

// Take returns the records since the last Take in the format of traces. The time of the first one
// is relative to 0.
func (s *Session) Take() []byte {
	if s.recent.Records() == 0 {
		return nil
	}
	b := s.recent.Kept()
	s.recent = sim.NewRecorder(true)
	return b
}

// Flights returns the messages on their way, each as two numbers: the ID and the time of arrival
// in ns.
func (s *Session) Flights() []float64 {
	var list []float64
	for _, f := range s.cluster.InFlight() {
		list = append(list, float64(f.Msg.ID), float64(f.Arrives))
	}
	return list
}

// startLoad starts an operation that a client repeats.
func (s *Session) startLoad(l Load) error {
	client, err := s.resolve(l.Client)
	if err != nil || client < s.script.Servers {
		return errors.New("script: load " + l.Client + ": expected a client")
	}
	var again func()
	again = func() {
		if !s.invoke(client, l.Op, l.Value, -1, func() { s.cluster.At(s.cluster.Now()+l.Every, again) }) {
			s.cluster.At(s.cluster.Now()+l.Every, again) // the client is still busy with an operation of the learner
		}
	}
	s.cluster.At(100*sim.Millisecond, again)
	return nil
}

// invoke starts an operation of a client. It returns false if the client is down or busy.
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

// Trace returns the run as a trace file with the hash of the run. It must be called before Take.
func (s *Session) Trace() []byte {
	var b bytes.Buffer
	head := sim.Header{Engine: Engine, Lab: s.script.Kind, Seed: s.script.Seed, Servers: s.script.Servers,
		Clients: s.script.Clients}
	write := func(r *sim.Recorder) {
		b.Reset()
		if err := r.WriteTrace(&b, head); err != nil {
			panic(err) // a Recorder that keeps, and a Buffer: neither fails
		}
	}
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

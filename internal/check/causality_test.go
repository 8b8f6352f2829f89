package check

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

// A scenario feeds handwritten simulator events to a Checker. At the start, server 0 leads term 1. An event that omits
// Node or Peer refers to server 0.
type scenario struct {
	*Checker
	id uint64
}

func newScenario(servers int) *scenario {
	s := &scenario{Checker: New(servers, Settings{}, nil)}
	s.servers[0] = server{term: 1, leader: true, observed: true}
	s.hidden.anySave = true // the commit rule is checked only for programs that save their state
	return s
}

// callStart begins a call of Start on server 0, and returns a function that completes the call. For example,
// s.callStart("x")(1) is a call of Start("x") that returns index 1.
func (s *scenario) callStart(cmd string) func(index uint64) {
	s.id++
	id := s.id
	term := s.servers[0].term
	s.Watch(&sim.Record{Kind: sim.RecRequest, Name: "start", ID: id, Data: []byte(cmd)})
	return func(index uint64) {
		s.Watch(&sim.Record{Kind: sim.RecRespond, ID: id, Flag: true, Term: term, Index: index})
	}
}

// roundTrip delivers a message from server 0 to each peer, and a message back.
func (s *scenario) roundTrip(peers ...int) {
	for _, peer := range peers {
		for _, link := range [][2]int{{0, peer}, {peer, 0}} {
			s.id++
			s.Watch(&sim.Record{Kind: sim.RecSend, Node: link[0], Peer: link[1], ID: s.id})
			s.Watch(&sim.Record{Kind: sim.RecReceive, Node: link[1], Peer: link[0], ID: s.id})
		}
	}
}

func (s *scenario) apply(cmd string, index uint64) {
	s.Watch(&sim.Record{Kind: sim.RecApply, Index: index, Data: []byte(cmd)})
}

func TestCommitsWithMajorityPass(t *testing.T) {
	for name, tell := range map[string]func(*scenario){
		"a command is started again between its two entries": func(s *scenario) {
			s.callStart("x")(1)
			s.callStart("x")(2)
			s.roundTrip(1)
			s.apply("x", 1)
			s.callStart("x")(3)
			s.apply("x", 2)
		},
		"the second entry of a command is confirmed after the first is applied": func(s *scenario) {
			s.callStart("x")(1)
			s.roundTrip(1)
			s.callStart("x")(2)
			s.apply("x", 1)
			s.roundTrip(1)
			s.apply("x", 2)
		},
		"a command is started again after too many others": func(s *scenario) {
			s.callStart("x")(1)
			s.roundTrip(1)
			for i := range uint64(maxTracked) {
				s.callStart(fmt.Sprint(i))(2 + i)
			}
			s.callStart("x")(2 + maxTracked)
			s.apply("x", 1)
		},
		"the leader applies what a follower has committed, and has announced as leader": func(s *scenario) {
			s.callStart("x")(1)
			s.id++
			s.Watch(&sim.Record{Kind: sim.RecSend, Peer: 1, ID: s.id})
			s.Watch(&sim.Record{Kind: sim.RecReceive, Node: 1, ID: s.id})
			s.servers[1].ledTerm = 2
			s.servers[0].term = 3
			s.roundTrip(1)
			s.apply("x", 1)
		},
		"that follower commits a later entry early too": func(s *scenario) {
			tell := func() {
				s.id++
				s.Watch(&sim.Record{Kind: sim.RecSend, Peer: 1, ID: s.id})
				s.Watch(&sim.Record{Kind: sim.RecReceive, Node: 1, ID: s.id})
			}
			s.callStart("x")(1)
			tell()
			s.servers[1].ledTerm = 2
			s.servers[0].term = 3
			s.roundTrip(1)
			s.callStart("y")(2)
			tell()
			s.apply("x", 1)
		},
		"Start returns after the leader has stepped down": func(s *scenario) {
			returns := s.callStart("x")
			s.roundTrip(1)
			s.Watch(&sim.Record{Kind: sim.RecObserve, Status: &sim.Status{Term: 2}})
			returns(1)
			s.apply("x", 1)
		},
	} {
		s := newScenario(3)
		tell(s)
		if v, rule := s.Violation(), s.BrokenRule(); v != nil || rule != nil {
			t.Errorf("%s: the violation is %+v, the broken rule is %+v", name, v, rule)
		}
	}
}

func TestSameCommandNeedsMajorityAgain(t *testing.T) {
	s := newScenario(3)
	s.callStart("x")(1)
	s.roundTrip(1)
	s.apply("x", 1)
	s.callStart("x")(2)
	s.apply("x", 2)
	if v := s.Violation(); v == nil || v.Property != CommitWithoutMajority {
		t.Errorf("the violation is %+v", v)
	}
}

// All four servers may have the entry, but the leader received only one reply. The text of the violation must say that
// the leader knows of two copies, and not that only two copies exist.
func TestMessageSaysWhatTheServerKnows(t *testing.T) {
	s := newScenario(4)
	s.callStart("x")(1)
	s.roundTrip(1)
	for peer := 2; peer < 4; peer++ {
		s.id++
		s.Watch(&sim.Record{Kind: sim.RecSend, Peer: peer, ID: s.id})
		s.Watch(&sim.Record{Kind: sim.RecReceive, Node: peer, ID: s.id})
	}

	s.apply("x", 1)
	if v := s.Violation(); v == nil || !strings.HasSuffix(v.Message.En, "2 of 4 servers have it, which is not a majority") {
		t.Errorf("the violation is %+v", v)
	}
}

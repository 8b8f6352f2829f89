package observer

import (
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

// A timedScenario feeds messages to an Observer, and lets virtual time pass between them.
type timedScenario struct {
	*Observer
	clock sim.Time
	ids   uint64
}

func (s *timedScenario) wait(ms int) { s.clock += sim.Time(ms) * sim.Millisecond }

func (s *timedScenario) send(r sim.Record, body any) sim.Record {
	s.ids++
	r.Kind = sim.RecSend
	r.T = s.clock
	r.ID = s.ids
	r.Data = encoded(body)
	s.Watch(&r)
	return r
}

func (s *timedScenario) deliver(m sim.Record) {
	s.Watch(&sim.Record{Kind: sim.RecReceive, T: s.clock, Node: m.Peer, Peer: m.Node, ID: m.ID})
}

func (s *timedScenario) request(from, to int, method string, args any) sim.Record {
	return s.send(sim.Record{Node: from, Peer: to, Term: uint64(sim.MsgCall), Name: "Raft." + method}, args)
}

// ask sends a vote request.
func (s *timedScenario) ask(from, to, term int) sim.Record {
	return s.request(from, to, "RequestVote", voteArgs{Term: term})
}

// answer delivers the request q, and sends the given reply.
func (s *timedScenario) answer(q sim.Record, a answer) sim.Record {
	s.deliver(q)
	return s.send(sim.Record{Node: q.Peer, Peer: q.Node, Call: q.ID, Term: uint64(sim.MsgReply), Name: q.Name}, a)
}

// The Observer must notice a server that grants a vote without resetting its election timer (TimerKept). In each case,
// server 2 gets a heartbeat and later starts an election. Server 1 answers the vote request, and later starts an
// election itself.
func TestTimerKept(t *testing.T) {
	nothing := func(*timedScenario) {}
	for name, c := range map[string]struct {
		timeout, wait int                  // milliseconds before the election of server 2, and before that of server 1
		refuses       bool                 // server 1 refuses the vote
		between       func(*timedScenario) // runs right after server 1 answers
		want          bool                 // server 1 must be reported for not resetting its timer
	}{
		"an election soon after a vote": {timeout: 400, wait: 80, between: nothing, want: true},
		"a refusal in between": {timeout: 400, wait: 80, want: true, between: func(s *timedScenario) {
			s.answer(s.ask(0, 1, 2), answer{2, false})
		}},
		"a refusal of a newer candidate": {timeout: 400, wait: 80, between: func(s *timedScenario) {
			s.answer(s.ask(0, 1, 3), answer{3, false})
		}},
		"a whole timeout":            {timeout: 400, wait: 150, between: nothing},
		"a timer that fires at once": {timeout: 400, wait: 20, between: nothing},
		"short timeouts":             {timeout: 120, wait: 80, between: nothing},
		"no timeout to compare with": {wait: 80, between: nothing},
		"a refused vote":             {timeout: 400, wait: 80, refuses: true, between: nothing},
		"a failed run":               {timeout: 400, wait: 80, between: func(s *timedScenario) { s.Stop() }},
		"a restart": {timeout: 400, wait: 80, between: func(s *timedScenario) {
			s.Watch(&sim.Record{Kind: sim.RecBoot, T: s.clock, Node: 1})
		}},
		"a message that may ask for an election": {timeout: 400, wait: 80, between: func(s *timedScenario) {
			s.deliver(s.request(0, 1, "TimeoutNow", 2))
		}},
		"a late reply to its own request": {timeout: 400, wait: 80, between: func(s *timedScenario) {
			s.deliver(s.answer(s.ask(1, 0, 1), answer{1, true}))
		}},
		"the same vote again, after most of a timeout": {timeout: 400, wait: 80, between: func(s *timedScenario) {
			s.wait(300)
			s.answer(s.ask(2, 1, 2), answer{2, true})
		}},
	} {
		s := &timedScenario{Observer: New(3, nil), clock: sim.Second}
		if c.timeout > 0 {
			s.answer(s.request(0, 2, "AppendEntries", appendArgs{Term: 1}), answer{1, true})
			s.wait(c.timeout)
		}
		s.answer(s.ask(2, 1, 2), answer{2, !c.refuses})
		c.between(s)
		s.wait(c.wait)
		s.ask(1, 0, 3)

		steps := s.WrongSteps()
		if got := len(steps) == 1 && steps[0].Rule == TimerKept && steps[0].Server == 1; got != c.want || len(steps) > 1 {
			t.Errorf("%s: got %v", name, steps)
		}
		if risk := s.TakeRisk(); risk != nil {
			t.Errorf("%s: got the risk %+v", name, risk)
		}
	}
}

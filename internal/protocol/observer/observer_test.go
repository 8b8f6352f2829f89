package observer

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/labgob"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

type (
	logEntry struct {
		Term    int
		Command any
	}
	savedState struct {
		Term, Vote int
		Log        []logEntry
	}
	voteArgs struct {
		Term, LastLogIndex, LastLogTerm int
		Pre                             bool
	}
	appendArgs struct {
		Term    int
		Entries []logEntry
	}
	answer struct {
		Term    int
		Success bool
	}
)

// A scenario feeds handwritten simulator events (records) to an Observer.
type scenario struct {
	*Observer
	records []sim.Record
}

func (s *scenario) play(r sim.Record) {
	r.T = sim.Second + sim.Time(len(s.records))
	s.records = append(s.records, r)
	s.Watch(&r)
}

func encoded(v any) []byte {
	b, err := labgob.Marshal(v)
	if err != nil {
		panic(err)
	}
	return b
}

// logOf returns entries of term 5. Each command equals its index.
func logOf(indexes ...int) (log []logEntry) {
	for _, i := range indexes {
		log = append(log, logEntry{5, i})
	}
	return log
}

// save makes server n save its term, its votedFor, and a log with the entries at the given indexes.
func (s *scenario) save(n, term, vote int, indexes ...int) {
	s.play(sim.Record{Kind: sim.RecSave, Node: n, Data: encoded(savedState{term, vote, logOf(indexes...)})})
}

func (s *scenario) setStatus(n int, term uint64, role sim.Role) {
	s.play(sim.Record{Kind: sim.RecObserve, Node: n, Status: &sim.Status{Term: term, Role: role}})
}

// deliver delivers a request to server 1, and returns its ID.
func (s *scenario) deliver(from int, method string, args any) uint64 {
	id := uint64(len(s.records))
	s.play(sim.Record{
		Kind: sim.RecSend, Node: from, Peer: 1, ID: id, Term: uint64(sim.MsgCall), Name: method, Data: encoded(args),
	})
	s.play(sim.Record{Kind: sim.RecReceive, Node: 1, Peer: from, ID: id})
	return id
}

// call delivers a request to server 1, calls handle() to imitate the RPC handler, and sends a successful reply.
func (s *scenario) call(from int, method string, args any, handle func()) {
	id := s.deliver(from, method, args)
	handle()
	s.play(sim.Record{
		Kind: sim.RecSend, Node: 1, Peer: from, ID: id + 1, Call: id, Term: uint64(sim.MsgReply), Name: method,
		Data: encoded(answer{5, true}),
	})
}

// vote makes server 1 grant its vote to the candidate in term 6. savedAs is the value that server 1 saves as votedFor.
func (s *scenario) vote(candidate int, args voteArgs, savedAs int) {
	s.setStatus(candidate, 6, sim.Follower)
	s.call(candidate, "Raft.RequestVote", args, func() { s.save(1, 6, savedAs, 1, 2) })
	s.setStatus(1, 6, sim.Follower)
}

// voteAcrossCrash makes server 1 save `state` for a vote request, crash before its reply, and grant the retry.
func (s *scenario) voteAcrossCrash(state []byte) {
	s.setStatus(0, 6, sim.Follower)
	s.deliver(0, "Raft.RequestVote", newestLog)
	s.play(sim.Record{Kind: sim.RecSave, Node: 1, Data: state})
	s.play(sim.Record{Kind: sim.RecCrash, Node: 1})
	s.play(sim.Record{Kind: sim.RecBoot, Node: 1})
	s.call(0, "Raft.RequestVote", newestLog, func() {})
}

// voteWithoutSave makes server 1 grant a vote while `state` is on its disk.
func (s *scenario) voteWithoutSave(state []byte) {
	s.setStatus(0, 6, sim.Follower)
	s.play(sim.Record{Kind: sim.RecSave, Node: 1, Data: state})
	s.call(0, "Raft.RequestVote", newestLog, func() {})
}

// campaign makes server 1 request the vote of server 2 in term 6.
func (s *scenario) campaign() {
	s.setStatus(1, 6, sim.Follower)
	id := uint64(len(s.records))
	s.play(sim.Record{
		Kind: sim.RecSend, Node: 1, Peer: 2, ID: id, Term: uint64(sim.MsgCall), Name: "Raft.RequestVote",
		Data: encoded(newestLog),
	})
	s.play(sim.Record{Kind: sim.RecReceive, Node: 2, Peer: 1, ID: id})
}

func (s *scenario) applies(index int) {
	s.play(sim.Record{Kind: sim.RecApply, Index: uint64(index), Data: wire.AppendCommand(nil, index)})
}

// newScenario returns a cluster in term 5. Server 0 leads and has three entries, server 1 has two, and server 2 has
// none. Entry 1 is applied.
func newScenario() *scenario {
	s := &scenario{Observer: New(3, nil)}
	for n, role := range []sim.Role{sim.Leader, sim.Follower, sim.Follower} {
		s.setStatus(n, 5, role)
	}
	for i := 1; i <= 3; i++ {
		s.play(sim.Record{Kind: sim.RecRequest, Name: "start", Data: wire.AppendCommand(nil, i)})
		s.play(sim.Record{Kind: sim.RecRespond, Flag: true, Index: uint64(i), Term: 5})
	}
	s.save(0, 5, 0, 1, 2, 3)
	s.save(1, 5, 0, 1, 2)
	s.applies(1)
	return s
}

// newestLog is a vote request from a candidate that has all three entries.
var newestLog = voteArgs{Term: 6, LastLogIndex: 3, LastLogTerm: 5}

// scenarios lists sequences of events that start in the cluster of newScenario.
var scenarios = []struct {
	name string
	play func(*scenario)
	rule Rule // the forbidden action that the observer must report, or ""
	// risk is the expected result of TakeRisk. For example, Risk{1, 2, []int{1, 2}} means that server 1 endangered
	// entry 2, which servers 1 and 2 lack.
	risk *Risk
}{
	{"a shorter log", func(s *scenario) { s.save(1, 5, 0, 1) }, EntryDropped, &Risk{1, 2, []int{1, 2}}},
	{"a log that is repaired", func(s *scenario) { s.save(1, 5, 0, 1); s.save(1, 5, 0, 1, 2) }, EntryDropped, nil},
	{"a conflict with a new leader", func(s *scenario) {
		s.call(2, "Raft.AppendEntries", appendArgs{Term: 6}, func() { s.save(1, 6, -1, 1) })
	}, "", nil},
	{"the same with other names", func(s *scenario) {
		s.call(2, "Raft.Take", 0, func() { s.save(1, 6, -1, 1) })
	}, "", nil},
	{"a save in another format", func(s *scenario) {
		s.play(sim.Record{Kind: sim.RecSave, Node: 1, Data: []byte("{}")})
	}, "", nil},
	{"a log without its start", func(s *scenario) { s.save(1, 5, 0, 2) }, LogGap, &Risk{Server: 1}},
	{"the same with a snapshot", func(s *scenario) {
		snapshot := wire.Digest{Index: 1}.Append(nil)
		s.play(sim.Record{Kind: sim.RecSave, Node: 1, Data: encoded(savedState{5, 0, logOf(2)}), More: snapshot})
	}, "", nil},
	{"a confirmation without a save", func(s *scenario) {
		s.call(0, "Raft.AppendEntries", appendArgs{5, logOf(3)}, func() {})
	}, EntryUnsaved, &Risk{1, 3, []int{1, 2}}},
	{"an entry on a majority", func(s *scenario) { s.applies(2) }, "", nil},
	{"an entry on one server", func(s *scenario) { s.applies(3) }, AppliedEarly, &Risk{0, 3, []int{1, 2}}},
	{"the same vote again", func(s *scenario) { s.vote(0, newestLog, 0); s.vote(0, newestLog, 0) }, "", nil},
	{"a term without the vote", func(s *scenario) { s.vote(0, newestLog, -1) }, VoteUnsaved, &Risk{Server: 1}},
	{"a retry after a crash", func(s *scenario) { s.voteAcrossCrash(encoded(savedState{6, 0, logOf(1, 2)})) }, "", nil},
	{"the same in another format", func(s *scenario) { s.voteAcrossCrash([]byte("{}")) }, "", nil},
	{"the same if only the term is saved", func(s *scenario) {
		s.voteAcrossCrash(encoded(savedState{6, -1, logOf(1, 2)}))
	}, VoteUnsaved, &Risk{Server: 1}},
	{"a vote that is on disk before its request", func(s *scenario) {
		s.voteWithoutSave(encoded(savedState{6, 0, logOf(1, 2)}))
	}, "", &Risk{Server: 1}},
	{"no save, in another format", func(s *scenario) { s.voteWithoutSave([]byte("{}")) }, VoteUnsaved, &Risk{Server: 1}},
	{"a pre-vote", func(s *scenario) { s.vote(2, voteArgs{Term: 6, Pre: true}, -1) }, "", nil},
	{"a cleared vote", func(s *scenario) { s.vote(0, newestLog, 0); s.save(1, 6, -1, 1, 2) }, VoteForgotten, &Risk{Server: 1}},
	{"the next term", func(s *scenario) { s.vote(0, newestLog, 0); s.save(1, 7, -1, 1, 2) }, "", nil},
	{"two votes", func(s *scenario) { s.vote(0, newestLog, 0); s.vote(2, newestLog, 2) }, SecondVote, &Risk{Server: 1}},
	{"a candidate's vote for a rival", func(s *scenario) { s.campaign(); s.vote(0, newestLog, 0) }, "", &Risk{Server: 1}},
	{"the same before it wins", func(s *scenario) {
		s.campaign()
		s.vote(0, newestLog, 0)
		s.setStatus(1, 6, sim.Leader)
	}, SecondVote, &Risk{Server: 1}},
	{"the same after it has won", func(s *scenario) {
		s.campaign()
		s.setStatus(1, 6, sim.Leader)
		s.vote(0, newestLog, 0)
	}, SecondVote, &Risk{Server: 1}},
	{"a candidate's votes for two rivals", func(s *scenario) {
		s.campaign()
		s.vote(0, newestLog, 0)
		s.vote(2, newestLog, 2)
	}, SecondVote, &Risk{Server: 1}},
	{"a late vote for the leader", func(s *scenario) {
		s.vote(2, newestLog, 2)
		s.setStatus(0, 6, sim.Leader)
		s.call(0, "Raft.RequestVote", newestLog, func() {})
	}, "", &Risk{Server: 1}},
	{"the same before GetState shows the leader", func(s *scenario) {
		s.setStatus(0, 6, sim.Follower)
		s.call(0, "Raft.AppendEntries", appendArgs{Term: 6}, func() { s.save(1, 6, 0, 1, 2) })
		s.call(0, "Raft.RequestVote", newestLog, func() {})
	}, "", &Risk{Server: 1}},
	{"a vote for the leader's rival", func(s *scenario) {
		s.vote(0, newestLog, 0)
		s.setStatus(0, 6, sim.Leader)
		s.vote(2, newestLog, 2)
	}, SecondVote, &Risk{Server: 1}},
	{"a request with a strange field", func(s *scenario) {
		s.setStatus(2, 6, sim.Follower)
		s.call(2, "Raft.RequestVote", struct{ Term, Stage int }{Term: 6}, func() {})
	}, "", nil},
	{"an empty log", func(s *scenario) { s.vote(2, voteArgs{Term: 6}, 2) }, VoteForOldLog, &Risk{Server: 1}},
}

func TestWrongStepsAndRisks(t *testing.T) {
	for _, x := range scenarios {
		s := newScenario()
		x.play(s)
		var got Rule
		for _, step := range s.WrongSteps() {
			got += step.Rule
		}
		if risk := s.TakeRisk(); got != x.rule || !reflect.DeepEqual(risk, x.risk) || s.TakeRisk() != nil {
			t.Errorf("%s: got %q and %+v, expected %q and, once, %+v", x.name, got, risk, x.rule, x.risk)
		}
	}
}

// A follower must keep an applied entry. But if the new leader lacks that entry, the logs may well conflict.
func TestDroppedEntryIsNotSaidToMatchALeaderThatLacksIt(t *testing.T) {
	s := newScenario()
	s.setStatus(2, 6, sim.Leader)
	s.setStatus(1, 6, sim.Follower)
	s.save(1, 6, -1)

	const want = "removes-applied-entry(1, 1)"
	if steps := s.WrongSteps(); len(steps) != 1 || steps[0].Sentence.Data() != want || !IsConsequence(steps[0]) {
		t.Errorf("got %v, expected the consequence %q", steps, want)
	}
}

// Each Risk must come with a reported breach of Raft's rules, and an endangered entry must be missing on a majority. A
// student's program can do anything in any order, so this test replays the events of all scenarios in random order on
// random servers.
func TestARiskAlwaysHasAWrongStepAndAMajority(t *testing.T) {
	s := newScenario()
	for _, x := range scenarios {
		x.play(s)
	}

	rng := rand.New(rand.NewPCG(1, 2))
	risks := 0
	for range 200 {
		o := newScenario()
		for range 100 {
			r := s.records[rng.IntN(len(s.records))]
			r.Node = rng.IntN(3)
			o.play(r)
			risk := o.TakeRisk()
			if risk == nil {
				continue
			}
			risks++

			// There is one exception: a faulty vote for a candidate that has already won is a Risk, although it breaks
			// no rule. All votes in the scenarios are for term 6.
			mayBeLateVote := risk.Index == 0 && slices.ContainsFunc([]int{0, 1, 2}, func(n int) bool { return o.hasWon(n, 6) })
			explained := len(o.WrongSteps()) > 0 || mayBeLateVote
			if !explained || (risk.Index > 0 && len(risk.Without) < 2) {
				t.Fatalf("%+v after the wrong steps %v", risk, o.WrongSteps())
			}
		}
	}

	if risks == 0 {
		t.Error("there was no risk")
	}
}

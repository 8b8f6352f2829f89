package observer

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/internal/protocol/schema"
	"github.com/raftlab/raftlab/grader/sim"
)

// A Rule names a kind of wrong step.
type Rule string

// The rules.
const (
	EntryDropped  Rule = "entry-dropped"  // a save lacks an entry that had to stay
	LogGap        Rule = "log-gap"        // a save has a gap between the snapshot and the log
	EntryUnsaved  Rule = "entry-unsaved"  // a reply confirms an entry that isn't on disk
	AppliedEarly  Rule = "applied-early"  // an entry is applied before a majority has saved it
	VoteUnsaved   Rule = "vote-unsaved"   // a reply grants a vote that isn't on disk
	VoteForgotten Rule = "vote-forgotten" // a save lacks the vote of its term
	SecondVote    Rule = "second-vote"
	VoteForOldLog Rule = "vote-for-old-log"
)

// Rules lists the rules after which a fault can cause a violation.
var Rules = []Rule{EntryDropped, LogGap, EntryUnsaved, AppliedEarly, VoteUnsaved, VoteForgotten, SecondVote, VoteForOldLog}

// A WrongStep is something that a server has done although Raft forbids it.
type WrongStep struct {
	Rule   Rule      `json:"rule"`
	Time   sim.Time  `json:"time"`
	Server int       `json:"server"`
	What   i18n.Text `json:"what"` // one sentence
}

// An Observer watches one run of one group of servers. It is a sim.Watcher.
type Observer struct {
	// OnWrongStep, unless it is nil, gets every wrong step, and the index of its entry or 0.
	OnWrongStep func(step WrongStep, index int64)
	// OnTarget, unless it is nil, gets every wrong step with what a strike has to know about it.
	OnTarget func(Target)

	schema  *schema.Schema
	calls   *schema.Calls
	records int // so far

	now      sim.Time
	peer     int // of the current record
	servers  []server
	leaders  map[int64]int // by term
	messages []message     // by ID

	entries      map[schema.Command]*entry
	starts       map[uint64]*entry // by request
	applied      map[int64]*entry  // by index
	anySave      bool              // some server has saved something
	logsReadable bool              // some server has saved a command that we could read

	steps        []WrongStep
	pendingRisks []pendingRisk
	stopped      bool

	timers timers
}

type server struct {
	term      int64 // from GetState, also while the server is down
	leads     bool
	termSince sim.Time
	// actedAsLeader is the term of its latest entries or snapshot that have arrived somewhere.
	actedAsLeader schema.Number
	// GetState answers at the end of a step at the earliest. Until possibleTermUntil, the server may be in
	// the term heard without our knowing.
	possibleTerm      int64
	possibleTermUntil sim.Time

	disk  disk
	votes map[int64]vote // by term
	// possibleDoubleVote is its latest candidacy in a term in which it has voted for another server.
	possibleDoubleVote *doubleVote
}

// longestPause is longer than the simulation can keep GetState from answering.
const longestPause = 50 * sim.Millisecond

// A message has the circumstances of a request or a reply.
type message struct {
	sent sim.Time
	term int64 // the highest one that its sender can have been in

	election           bool // it asks for a vote, and its sender had begun the term
	arrived            bool
	savesAtArrival     int    // of the receiver when it first arrived
	lastEntryAtArrival *entry // likewise, on its disk
}

// maxMessages limits the memory for a run. The observer stops after that many.
const maxMessages = 1 << 16

// For returns an Observer for a cluster of at most 64 servers whose program has the vocabulary v, which may be nil.
func For(servers int, v *schema.Schema) *Observer {
	o := &Observer{
		schema: v, calls: schema.NewCalls(v), servers: make([]server, servers), leaders: map[int64]int{},
		entries: map[schema.Command]*entry{}, starts: map[uint64]*entry{}, applied: map[int64]*entry{},
	}
	for n := range o.servers {
		o.servers[n].votes = map[int64]vote{}
	}
	return o
}

// WrongSteps returns the first wrong step for each rule, in their order. A TimerKept comes last.
func (o *Observer) WrongSteps() []WrongStep {
	if o.stopped {
		return o.steps
	}
	return slices.Concat(o.steps, o.timers.wrongSteps())
}

// reportWrongStep notes a wrong step of server n. e is the entry that it endangers, or nil.
func (o *Observer) reportWrongStep(rule Rule, n int, e *entry, what i18n.Text) {
	o.addPendingRisk(n, e)
	if o.OnWrongStep != nil {
		o.OnWrongStep(WrongStep{rule, o.now, n, what}, cmp.Or(e, new(entry)).index)
	}
	if o.OnTarget != nil {
		o.OnTarget(o.newTarget(WrongStep{rule, o.now, n, what}, e))
	}
	if !slices.ContainsFunc(o.steps, func(s WrongStep) bool { return s.Rule == rule }) {
		o.steps = append(o.steps, WrongStep{rule, o.now, n, what})
	}
}

// Stop ignores all further records. A step after a violation can't have caused it.
func (o *Observer) Stop() { o.stopped = true }

// Watch implements sim.Watcher.
func (o *Observer) Watch(r *sim.Record) {
	amongServers := r.Node >= 0 && r.Node < len(o.servers) && r.Peer < len(o.servers)
	if o.stopped || !amongServers || len(o.messages) >= maxMessages {
		return
	}
	o.now, o.peer = r.T, r.Peer
	o.records++
	s := &o.servers[r.Node]
	switch r.Kind {
	case sim.RecBoot:
		// It may have saved a term right before it crashed.
		s.leads = false
		s.possibleTerm = max(s.possibleTerm, s.term+1)
		s.possibleTermUntil = r.T + longestPause
	case sim.RecObserve:
		if term := int64(r.Status.Term); term != s.term {
			s.term, s.termSince = term, r.T
		}
		s.leads = r.Status.Role == sim.Leader
		if s.leads {
			o.leaders[s.term] = r.Node
			o.checkNewLeader(r.Node)
		}
	case sim.RecRequest:
		if request.Start.Is(r.Name) {
			o.handleStartCall(r)
		}
	case sim.RecRespond:
		o.handleStartResult(r)
	case sim.RecSave:
		o.handleSave(r)
	case sim.RecWriteAhead:
		s.disk.saves++
		s.disk.Opaque = true
	case sim.RecSend:
		o.handleSend(r, s)
	case sim.RecReceive:
		o.handleReceive(r, s)
	case sim.RecApply:
		o.handleApply(r)
	}
	o.watchTimers(r)
}

// termIsAtMost reports whether a server is certain to know of no leader after term.
func (o *Observer) termIsAtMost(n int, term int64) bool {
	s := &o.servers[n]
	return s.term <= term && (s.possibleTerm <= term || o.now >= s.possibleTermUntil)
}

// message returns a message by its ID. An unknown one is empty.
func (o *Observer) message(id uint64) *message {
	if id >= uint64(len(o.messages)) {
		return new(message)
	}
	return &o.messages[id]
}

func (o *Observer) handleSend(r *sim.Record, s *server) {
	for uint64(len(o.messages)) <= min(r.ID, maxMessages) {
		o.messages = append(o.messages, message{})
	}
	m := o.message(r.ID)
	*m = message{sent: r.T, term: s.term}
	if !s.leads {
		m.term++ // it may have begun an election in this step
	}
	switch c := o.calls.Watch(r, o.records); {
	case c == nil:
	case c.Granted():
		o.checkGrantedVote(c)
	case c.Confirmed():
		o.checkConfirmation(c)
	}
}

func (o *Observer) handleReceive(r *sim.Record, s *server) {
	m := o.message(r.ID)
	if !m.arrived {
		m.arrived, m.savesAtArrival, m.lastEntryAtArrival = true, s.disk.saves, s.disk.lastEntry()
	}
	term := m.term
	if c := o.calls.Watch(r, o.records); c != nil {
		term = adoptableTerm(c).Or(term)
		switch q := c.Request(); {
		case c.Returned > 0:
		case q.Kind == schema.Vote:
			o.handleVoteRequest(c)
		case q.Kind.FromLeader():
			o.servers[c.From].actedAsLeader = q.Term
		}
	}
	if o.now >= s.possibleTermUntil {
		s.possibleTerm = 0
	}
	if term > s.term {
		s.possibleTerm = max(s.possibleTerm, term)
		s.possibleTermUntil = o.now + longestPause
	}
}

// adoptableTerm returns the term that the latest message of a call can make its receiver adopt.
func adoptableTerm(c *schema.Call) schema.Number {
	switch {
	case c.Returned == 0 && c.Request().Kind != schema.Poll:
		return c.Request().Term
	case c.Returned > 0 && !c.Reply().Qualified:
		return c.Reply().Term
	}
	return schema.Number{}
}

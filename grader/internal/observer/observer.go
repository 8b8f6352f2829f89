package observer

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/payload"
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

	now      sim.Time
	servers  []server
	leaders  map[int64]int // by term
	messages []message     // by ID
	contents map[contentKey]*content

	entries map[payload.Command]*entry
	starts  map[uint64]*entry // by request
	applied map[int64]*entry  // by index
	saves   bool              // some server has saved something
	logs    bool              // some server has saved a command that we could read

	steps    []WrongStep
	suspects []suspect
	stopped  bool
}

type server struct {
	term      int64 // from GetState, also while the server is down
	leads     bool
	termSince sim.Time
	// GetState answers at the end of a step at the earliest. Until heardUntil, the server may be in
	// the term heard without our knowing.
	heard      int64
	heardUntil sim.Time

	disk  disk
	votes map[int64]vote // by term
}

// longestPause is longer than the simulation can keep GetState from answering.
const longestPause = 50 * sim.Millisecond

type message struct {
	method string
	body   []byte
	sent   sim.Time
	reply  bool
	term   int64 // the highest one that its sender can have been in

	election bool // it asks for a vote, and its sender had begun the term
	arrived  bool
	saves    int    // of the receiver when it first arrived
	newest   *entry // likewise, on its disk
}

type contentKey struct {
	method, body string
	reply        bool
}

// maxMessages limits the memory for a run. The observer stops after that many.
const maxMessages = 1 << 16

// New returns an Observer for a cluster of at most 64 servers.
func New(servers int) *Observer {
	o := &Observer{
		servers: make([]server, servers), leaders: map[int64]int{}, contents: map[contentKey]*content{},
		entries: map[payload.Command]*entry{}, starts: map[uint64]*entry{}, applied: map[int64]*entry{},
	}
	for n := range o.servers {
		o.servers[n].votes = map[int64]vote{}
	}
	return o
}

// WrongSteps returns the first wrong step for each rule, in their order.
func (o *Observer) WrongSteps() []WrongStep { return o.steps }

// wrong notes a wrong step of server n. e is the entry that it endangers, or nil.
func (o *Observer) wrong(rule Rule, n int, e *entry, what i18n.Text) {
	o.suspect(n, e)
	if o.OnWrongStep != nil {
		o.OnWrongStep(WrongStep{rule, o.now, n, what}, cmp.Or(e, new(entry)).index)
	}
	if !slices.ContainsFunc(o.steps, func(s WrongStep) bool { return s.Rule == rule }) {
		o.steps = append(o.steps, WrongStep{rule, o.now, n, what})
	}
}

// Stop ignores all further records. A step after a violation can't have caused it.
func (o *Observer) Stop() { o.stopped = true }

// Watch implements sim.Watcher.
func (o *Observer) Watch(r *sim.Record) {
	if o.stopped || r.Node < 0 || r.Node >= len(o.servers) || r.Peer >= len(o.servers) || len(o.messages) >= maxMessages {
		return
	}
	o.now = r.T
	s := &o.servers[r.Node]
	switch r.Kind {
	case sim.RecBoot:
		// It may have saved a term right before it crashed.
		s.leads, s.heard, s.heardUntil = false, max(s.heard, s.term+1), r.T+longestPause
	case sim.RecObserve:
		if term := int64(r.Status.Term); term != s.term {
			s.term, s.termSince = term, r.T
		}
		if s.leads = r.Status.Role == sim.Leader; s.leads {
			o.leaders[s.term] = r.Node
		}
	case sim.RecRequest:
		if r.Name == "start" {
			o.startCalled(r)
		}
	case sim.RecRespond:
		o.startReturned(r)
	case sim.RecSave:
		o.saved(r)
	case sim.RecWriteAhead:
		s.disk.saves, s.disk.opaque = s.disk.saves+1, true
	case sim.RecSend:
		o.sent(r, s)
	case sim.RecReceive:
		o.received(r, s)
	case sim.RecApply:
		o.apply(r)
	}
}

// inTerm reports whether a server is certain to know of no leader after term.
func (o *Observer) inTerm(n int, term int64) bool {
	s := &o.servers[n]
	return s.term <= term && (s.heard <= term || o.now >= s.heardUntil)
}

// message returns a message by its ID. An unknown one is empty.
func (o *Observer) message(id uint64) *message {
	if id >= uint64(len(o.messages)) {
		return new(message)
	}
	return &o.messages[id]
}

// read returns the content of a message. Most messages repeat earlier ones.
func (o *Observer) read(m *message) *content {
	if len(m.body) > 256 {
		return parse(m.method, m.body, m.reply)
	}
	c := o.contents[contentKey{m.method, string(m.body), m.reply}]
	if c == nil {
		c = parse(m.method, m.body, m.reply)
		o.contents[contentKey{m.method, string(m.body), m.reply}] = c
	}
	return c
}

func (o *Observer) sent(r *sim.Record, s *server) {
	for uint64(len(o.messages)) <= min(r.ID, maxMessages) {
		o.messages = append(o.messages, message{})
	}
	m := o.message(r.ID)
	*m = message{method: r.Name, sent: r.T, reply: sim.MsgKind(r.Term) == sim.MsgReply, term: s.term}
	if len(r.Data) <= maxData {
		m.body = r.Data
	}
	if !s.leads {
		m.term++
	}
	if !m.reply {
		return
	}
	answer := o.read(m)
	if !answer.yes {
		return
	}
	request := o.message(r.Call)
	switch q := o.read(request); {
	case answer.term > q.term:
	case q.rpc == requestVote:
		o.voted(r.Node, r.Peer, request, q)
	case q.rpc == appendEntries:
		o.confirmed(r.Node, r.Peer, q)
	}
}

func (o *Observer) received(r *sim.Record, s *server) {
	m := o.message(r.ID)
	if !m.arrived {
		m.arrived, m.saves, m.newest = true, s.disk.saves, s.disk.newest()
	}
	term := m.term
	if c := o.read(m); c.rpc != unknownRPC {
		term = c.term
		if c.rpc == requestVote && !m.reply {
			o.asked(r.Peer, m, c)
		}
	}
	if o.now >= s.heardUntil {
		s.heard = 0
	}
	if term > s.term {
		s.heard, s.heardUntil = max(s.heard, term), o.now+longestPause
	}
}

package observer

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
)

// A WrongStep is an action of a server that Raft forbids, such as granting a vote without saving it.
type WrongStep struct {
	Rule   Rule      `json:"rule"`
	Time   sim.Time  `json:"time"`
	Server int       `json:"server"`
	What   i18n.Text `json:"what"` // a description in one sentence

	// Sentence holds the ID and the arguments of What, for our tests. Results don't store it.
	Sentence sentence.Sentence `json:"-"`

	isConsequence bool
}

func newWrongStep(rule Rule, time sim.Time, server int, what sentence.Sentence) WrongStep {
	return WrongStep{Rule: rule, Time: time, Server: server, What: what.Text, Sentence: what}
}

// IsSameStep reports whether a and b describe one action. It ignores Sentence, which a step from a stored result lacks.
func IsSameStep(a, b WrongStep) bool {
	return a.Rule == b.Rule && a.Time == b.Time && a.Server == b.Server && a.What == b.What &&
		a.isConsequence == b.isConsequence
}

// IsConsequence reports whether a correct server can take the step after another server's mistake. Such a step is still
// a target for faults, but no report may blame it for a failure.
func IsConsequence(step WrongStep) bool { return step.isConsequence }

// Evidence tells where a wrong step showed, so that its source lines can be found.
type Evidence struct {
	Index int64        // the log index of the affected entry, or 0
	Call  *schema.Call // the RPC that was built or handled wrongly, or nil
	Field string       // the name of the request's wrong field, or ""

	isConsequence bool
}

// An Observer watches one Raft group during one run, and detects the actions that Raft forbids. It is a sim.Watcher.
type Observer struct {
	// OnWrongStep, if not nil, is called for every forbidden action.
	OnWrongStep func(WrongStep, Evidence)
	// OnTarget, if not nil, is also called for the rules with HasTarget. It gets the details needed to inject a
	// fault that exploits the action.
	OnTarget func(Target)

	schema  *schema.Schema
	calls   *schema.Calls
	records int // the position of the current simulator event

	now      sim.Time
	peer     int // the Peer of the current simulator event
	servers  []server
	leaders  map[int64]int // the leader of each term
	messages []message     // indexed by message ID

	entries      map[schema.Command]*entry
	starts       map[uint64]*entry // pending calls of Start, by request ID
	applied      map[int64]*entry  // applied entries, by log index
	anySave      bool              // at least one server saved its state
	logsReadable bool              // a known command was found in a saved state, so the disk format can be decoded
	// hiddenEntries is set once a log may contain entries that the Observer can't number, such as no-ops.
	hiddenEntries bool
	// checksHeartbeats is set once a follower has refused a heartbeat that doesn't match its log, and acceptsHeartbeats
	// once it has accepted one. Other designs ignore prevLogIndex in a heartbeat, and the answer to it.
	checksHeartbeats, acceptsHeartbeats bool
	// leaseBound is the shortest time after a leader's request at which a follower has granted a vote. If the program
	// has leases, they are no longer than that.
	leaseBound sim.Time

	steps        []WrongStep // the first forbidden action of each kind
	pendingRisks []pendingRisk
	stopped      bool

	timers timers
}

// A server is the Observer's view of one server.
type server struct {
	term      int64 // the last term that GetState reported; kept while the server is down
	leads     bool
	termSince sim.Time
	// actedAsLeader is the term of the server's most recently delivered AppendEntries or InstallSnapshot request.
	actedAsLeader schema.Number
	// possibleTerm is a higher term that the server may have adopted, for example from a message. GetState reports a
	// new term with a delay, so the Observer allows for possibleTerm until the time possibleTermUntil.
	possibleTerm      int64
	possibleTermUntil sim.Time

	disk  disk
	votes map[int64]vote // by term
	// savesWhenAsked is the value of disk.saves when the first vote request of each candidacy arrived.
	savesWhenAsked map[candidacy]int
	// possibleDoubleVote is set if the server was a candidate and also voted for a rival in the same term. That is
	// reported as a mistake only if the server then needs its own vote to win.
	possibleDoubleVote *doubleVote

	incarnation
}

// longestPause is an upper bound on how late GetState can report a change. The delay arises because the simulation
// briefly pauses goroutines.
const longestPause = 50 * sim.Millisecond

// A message records the state of the sender and the receiver of one request or reply.
type message struct {
	sent sim.Time
	term int64 // the highest term that the sender may have been in

	election           bool // the message requests a real vote, not a pre-vote
	arrived            bool
	lastEntryAtArrival *entry // the last entry on the receiver's disk when the message first arrived
}

// maxMessages limits the Observer's memory. After this many messages, it ignores the rest of the run.
const maxMessages = 1 << 16

// New returns an Observer for a cluster of at most 64 servers. `messages` describes what the fields of the program's
// RPCs mean. If it is nil, fields are recognized by their usual names.
func New(servers int, messages *schema.Schema) *Observer {
	o := &Observer{
		schema: messages, calls: schema.NewCalls(messages), servers: make([]server, servers), leaders: map[int64]int{},
		entries: map[schema.Command]*entry{}, starts: map[uint64]*entry{}, applied: map[int64]*entry{},
		leaseBound: longestLease,
	}
	for n := range o.servers {
		o.servers[n].votes = map[int64]vote{}
		o.servers[n].savesWhenAsked = map[candidacy]int{}
	}
	return o
}

// WrongSteps returns the first forbidden action of each kind, in chronological order. The exception is the kind
// TimerKept, which always comes last.
func (o *Observer) WrongSteps() []WrongStep {
	if o.stopped {
		var steps []WrongStep
		for _, s := range o.steps {
			if !s.Rule.Row().OnlyDelays {
				steps = append(steps, s)
			}
		}
		return steps
	}
	return slices.Concat(o.steps, o.timers.wrongSteps())
}

// reportWrongStep is like report, and also offers the step to the running test as a Risk. e is the affected log entry,
// or nil. Risks steer tests, so saved failures replay only as long as the same steps are Risks.
func (o *Observer) reportWrongStep(rule Rule, n int, e *entry, what sentence.Sentence) {
	o.addPendingRisk(n, e)
	o.report(rule, n, e, Evidence{Index: cmp.Or(e, new(entry)).index}, what)
}

// report records that server n did something that Raft forbids, and calls the callbacks. e is the log entry that could
// now be lost, or nil.
func (o *Observer) report(rule Rule, n int, e *entry, evidence Evidence, what sentence.Sentence) {
	step := newWrongStep(rule, o.now, n, what)
	step.isConsequence = evidence.isConsequence
	if o.OnWrongStep != nil {
		o.OnWrongStep(step, evidence)
	}
	if o.OnTarget != nil && rule.Row().HasTarget {
		o.OnTarget(o.newTarget(step, e))
	}
	if !o.hasReported(rule) {
		o.steps = append(o.steps, step)
	}
}

func (o *Observer) hasReported(rule Rule) bool {
	return slices.ContainsFunc(o.steps, func(s WrongStep) bool { return s.Rule == rule })
}

// Stop makes the Observer ignore the rest of the run. Call it at a violation, because later events cannot be the cause
// of that violation.
func (o *Observer) Stop() { o.stopped = true }

// Watch implements sim.Watcher.
func (o *Observer) Watch(r *sim.Record) { o.WatchAt(r, o.records+1) }

// WatchAt is like Watch for a caller that numbers the events itself. Evidence.Call then holds the caller's positions.
func (o *Observer) WatchAt(r *sim.Record, at int) {
	amongServers := r.Node >= 0 && r.Node < len(o.servers) && r.Peer < len(o.servers)
	if o.stopped || !amongServers || len(o.messages) >= maxMessages {
		return
	}

	o.now = r.T
	o.peer = r.Peer
	o.records = at

	s := &o.servers[r.Node]
	switch r.Kind {
	case sim.RecBoot:
		// The server may have saved a new term right before it crashed, too late for GetState to report it.
		s.leads = false
		s.incarnation = incarnation{leaderSeenAt: r.T}
		s.possibleTerm = max(s.possibleTerm, s.term+1)
		s.possibleTermUntil = r.T + longestPause
	case sim.RecObserve:
		o.handleStatus(r, s)
	case sim.RecRequest:
		s.handleTestCall(r)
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
		s.disk.IsLog = false
		s.disk.log = savedLog{}
	case sim.RecSend:
		o.handleSend(r, s)
	case sim.RecReceive:
		o.handleReceive(r, s)
	case sim.RecApply:
		s.appliedAt = r.T
		s.lastCommand = int64(r.Index)
		o.handleApply(r)
	case sim.RecApplySnapshot:
		s.appliedAt = r.T
		s.lastSnapshot = int64(r.Index)
	}
	o.watchTimers(r)
}

// handleStatus records a result of GetState.
func (o *Observer) handleStatus(r *sim.Record, s *server) {
	s.observed = true
	if s.leads {
		s.leaderSeenAt = r.T
	}
	if term := int64(r.Status.Term); term != s.term {
		s.term = term
		s.termSince = r.T
	}
	if s.higher != nil && s.higher.term <= s.term {
		s.higher = nil
	}
	s.leads = r.Status.Role == sim.Leader
	if s.leads {
		o.leaders[s.term] = r.Node
		o.checkNewLeader(r.Node)
	}
}

// termIsAtMost reports whether the term of server n is certainly at most `term`. It returns false if n recently
// received a higher term in a message, because GetState may not have reported that term yet.
func (o *Observer) termIsAtMost(n int, term int64) bool {
	s := &o.servers[n]
	return s.term <= term && (s.possibleTerm <= term || o.now >= s.possibleTermUntil)
}

// message returns the message with the given ID, or a zero message if the ID is unknown.
func (o *Observer) message(id uint64) *message {
	if id >= uint64(len(o.messages)) {
		return new(message)
	}
	return &o.messages[id]
}

// handleSend records a message from server s, and checks it.
func (o *Observer) handleSend(r *sim.Record, s *server) {
	for uint64(len(o.messages)) <= min(r.ID, maxMessages) {
		o.messages = append(o.messages, message{})
	}
	m := o.message(r.ID)
	*m = message{sent: r.T, term: s.term}
	if !s.leads {
		m.term++ // the sender may have started an election in this step
	}

	switch c := o.calls.Watch(r, o.records); {
	case c == nil || c.To < 0:
	case c.Answered == 0:
		o.checkRequest(c)
	default:
		o.checkReply(c)
	}
}

// handleReceive records the arrival of a message at server s, and the term that s may adopt from it.
func (o *Observer) handleReceive(r *sim.Record, s *server) {
	m := o.message(r.ID)
	if !m.arrived {
		m.arrived = true
		m.lastEntryAtArrival = s.disk.lastEntry()
	}

	term := m.term
	if c := o.calls.Watch(r, o.records); c != nil && c.To >= 0 {
		if c.Returned > 0 {
			o.noteReplyTerm(c)
		} else {
			o.handleArrival(c)
		}

		term = adoptableTerm(c).Or(term)
		switch q := c.Request(); {
		case c.Returned > 0: // the message is a reply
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

// adoptableTerm is called when the request or the reply of c arrives, and returns the term in that message. The result
// is unknown for a pre-vote request, and for a reply with extra fields that may change its meaning.
func adoptableTerm(c *schema.Call) schema.Number {
	switch {
	case c.Returned == 0 && c.Request().Kind != schema.Poll:
		return c.Request().Term
	case c.Returned > 0 && !c.Reply().Qualified:
		return c.Reply().Term
	}
	return schema.Number{}
}

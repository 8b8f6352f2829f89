package diagnosis

import (
	"slices"

	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/analysis/roles"
	"github.com/raftlab/raftlab/grader/internal/protocol/observer"
	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/internal/protocol/schema"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

type (
	statement = exectrace.Statement
	variable  = exectrace.Variable
	version   = exectrace.Version
	start     = roles.Start
)

// A replay goes through a tape, and shows each moment to the rules.
type replay struct {
	*exectrace.Trace
	*roles.Roles
	rules      []*rule
	vocabulary *schema.Schema
	now        int // position
	observer   *observer.Observer
	calls      *schema.Calls
	starts     *roles.Starts
	findings   []*finding
	outdated   bool // the current record may stand for a state of seconds ago, so no rule judges it

	servers     []*server
	offices     map[int64]*office // by term
	committed   map[int64]int64   // terms by index, as the leaders see it
	snapshots   bool              // the run has some
	stateStruct string            // see roles.Roles.StateStruct
	stateType   string            // the name of its type, or ""
	renumbers   bool              // the service gets other indexes than the log has
	// unreadable means that some messages can't be read. They may hold confirmations or, unless their method
	// is known to be a leader's, votes.
	unreadable, unreadableVotes bool
}

// A crash is what a server held before it restarted. saved.at is -1 if it has never saved.
type crash struct{ old, saved state }

// A save is what a server holds when it saves, with the snapshot that it passes.
type save struct {
	state
	snapshot []byte
}

// A claim is an answer of GetState from a leader. before is the term in the previous answer.
type claim struct{ term, before int64 }

// An applyMsg is a message to the service.
type applyMsg struct {
	*sim.Record
	index, command int64
	differs        bool // the server's log has another command at the index
}

// A wrongStep is one that the observer has found, with the index of its entry or 0.
type wrongStep struct {
	observer.WrongStep
	index int64
	call  *call // that the step belongs to, or nil
}

// longestPause is longer than the simulation holds up a goroutine, in ms, except in a long hold.
const longestPause = 50

func newReplay(t *exectrace.Trace, known *roles.Roles, v *schema.Schema, rules []*rule) *replay {
	r := &replay{
		Trace: t, Roles: known, rules: rules, vocabulary: v,
		observer: observer.For(t.Servers, v), calls: schema.NewCalls(v), starts: roles.NewStarts(),
		offices: map[int64]*office{}, committed: map[int64]int64{}, snapshots: roles.HasSnapshots(t),
		stateStruct: known.StateStruct(), stateType: stateTypeOf(t, known.StateStruct()),
	}
	r.observer.OnWrongStep = r.observed
	for id := range t.Servers {
		r.servers = append(r.servers, &server{
			id: id, votes: map[int64][]*call{}, voters: map[int64]uint64{}, granted: map[int64]uint64{}, led: map[int64]bool{},
			acted: map[int64]bool{}, spent: map[int64]uint64{},
		})
	}
	return r
}

func (r *replay) play() {
	for at, m := range r.Marks {
		s := r.servers[m.Server]
		r.now = at
		switch m.Kind {
		case exectrace.Ran:
			r.ran(s, r.Statement(at), m.Goroutine)
		case exectrace.Wrote:
			if m.Goroutine != s.writer {
				r.settle(s, at-1)
			}
			s.writer = m.Goroutine
			s.holding = false
		case exectrace.Idle:
			r.settle(s, at)
		case exectrace.Recorded:
			r.watch(s, r.Record(at))
			r.observer.Watch(r.Record(at))
			r.outdated = false
		}
	}
	for _, s := range r.servers {
		r.settle(s, r.now)
		if s.running && !r.Full {
			judgeAll(r, s, struct{}{}, func(x *rule) condition[struct{}] { return x.ended })
		}
	}
}

// ran follows the critical section of the goroutine that is changing a server's variables.
func (r *replay) ran(s *server, st *statement, goroutine int32) {
	if goroutine != s.writer {
		return
	}
	s.holding = saves(st) || st.Call("Lock", "RLock") != nil
	s.heldAt = r.now
	if waits(st) {
		r.settle(s, r.now)
	}
}

// settle judges what a server has changed, unless it is in the middle of that.
func (r *replay) settle(s *server, at int) {
	midway := s.holding && r.age(s.heldAt) < longestPause
	if s.writer == 0 || midway {
		return
	}
	old, wasMade := s.state, s.made
	s.state = r.stateAt(s.id, at)
	s.writer = 0
	s.made = true
	switch {
	case r.Term == "":
	case wasMade:
		if old.leads && !s.leads {
			s.calm = s.at
		}
		r.takeOffice(s, s.state)
		r.leaveOffice(s, old)
		judgeAll(r, s, old, func(x *rule) condition[state] { return x.changed })
		r.noteCommit(s, old)
	case len(s.crashes) > 0:
		c := crash{old, state{at: -1}}
		if n, _ := slices.BinarySearch(s.saves, s.boot); n > 0 {
			c.saved = r.stateAt(s.id, s.saves[n-1])
		}
		judgeAll(r, s, c, func(x *rule) condition[crash] { return x.restarted })
		s.told = 0
	}
}

func (r *replay) watch(s *server, rec *sim.Record) {
	if rec.Kind != sim.RecSave && rec.Kind != sim.RecNote {
		s.holding = s.holding && r.Marks[r.now].Goroutine != s.writer
		r.settle(s, r.now)
	}
	r.outdated = s.wasHeld(rec, r.Marks[r.now].Goroutine)
	if c := r.starts.Watch(rec, r.now); c != nil {
		judgeAll(r, s, c, func(x *rule) condition[*start] { return x.accepted })
	}
	switch rec.Kind {
	case sim.RecBoot:
		s.life = life{running: true, boot: r.now, calm: r.now, links: make([]link, r.Servers), applied: s.snapshot, appliedAt: -1}
	case sim.RecCrash, sim.RecFault:
		if s.made {
			s.state = r.stateAt(s.id, r.now)
		}
		s.life = life{}
		s.crashes = append(s.crashes, r.now)
	case sim.RecObserve:
		r.reported(s, rec.Status)
	case sim.RecRequest:
		if request.Pause.Is(rec.Name) || request.Resume.Is(rec.Name) {
			s.unread = request.Pause.Is(rec.Name)
		} else {
			judgeAll(r, s, struct{}{}, func(x *rule) condition[struct{}] { return x.called })
		}
	case sim.RecSave:
		r.saved(s, rec.More)
	case sim.RecApply, sim.RecApplySnapshot:
		r.handedOver(s, rec)
	case sim.RecSend, sim.RecReceive:
		s.heard = s.heard || rec.Kind == sim.RecReceive
		r.message(s, newCall(r.calls.Watch(rec, r.now)))
	}
}

// wasHeld reports whether a record is the first message or result of a goroutine after a long hold.
func (s *server) wasHeld(rec *sim.Record, goroutine int32) bool {
	i := slices.Index(s.delayed, goroutine)
	switch {
	case i < 0 && rec.Kind == sim.RecNote && rec.Name == wire.NoteHold:
		s.delayed = append(s.delayed, goroutine)
	case i >= 0 && (rec.Kind == sim.RecSend || rec.Kind == sim.RecRespond):
		s.delayed = slices.Delete(s.delayed, i, i+1)
		return true
	}
	return false
}

// reported notes an answer of GetState.
func (r *replay) reported(s *server, status *sim.Status) {
	c := claim{term: int64(status.Term), before: s.observed}
	s.observed = c.term
	if status.Role == sim.Leader {
		s.led[c.term] = true
		judgeAll(r, s, c, func(x *rule) condition[claim] { return x.claimed })
	}
}

// saved notes a save. A leader may crash right after it, with an entry that it has just added.
func (r *replay) saved(s *server, snapshot []byte) {
	digest, _ := wire.ParseDigest(snapshot)
	s.saves = append(s.saves, r.now)
	s.snapshot = int64(digest.Index)
	if !s.made {
		return
	}
	now := r.stateAt(s.id, r.now)
	if now.term == s.term {
		r.takeOffice(s, now)
	}
	judgeAll(r, s, save{now, snapshot}, func(x *rule) condition[save] { return x.saved })
}

// handedOver notes a message to the service. The checker ends a run at a wrong one, so only the last can be wrong.
func (r *replay) handedOver(s *server, rec *sim.Record) {
	m := applyMsg{Record: rec, index: int64(rec.Index), command: roles.CommandNumber(rec.Data)}
	m.differs = rec.Kind == sim.RecApply && s.log.Has(m.index) && s.log.Command(m.index) != m.command
	if r.Broke(r.now) {
		judgeAll(r, s, m, func(x *rule) condition[applyMsg] { return x.applied })
	} else if m.differs {
		r.renumbers = true
	}
	s.applied = m.index
	s.appliedAt = r.now
	s.command = m.command
}

// message notes one of the four moments of a call. c may be nil.
func (r *replay) message(s *server, c *call) {
	switch {
	case c == nil || c.To >= r.Servers:
	case !s.running: // only in a damaged trace
	case r.now == c.Sent:
		r.sent(s, c)
	case r.now == c.Arrived:
		s.handled = c
	case !c.Readable():
		r.skip(s, c)
	case r.now == c.Answered && c.Arrived > s.boot:
		r.answered(s, c)
	case r.now == c.Returned:
		r.returned(s, c)
	}
}

// skip notes a call that can't be read.
func (r *replay) skip(s *server, c *call) {
	r.unreadable = true
	s.calm = r.now
	r.unreadableVotes = r.unreadableVotes || !r.vocabulary.KindOf("."+c.Method).FromLeader()
}

func (r *replay) sent(s *server, c *call) {
	late := r.Term != "" && c.term() != s.term
	switch {
	case c.request.Kind == schema.Unknown:
		r.skip(s, c)
	case !c.asksForVote():
		s.acted[c.term()] = true
		r.takeOffice(s, r.stateAt(s.id, r.now))
		if r.officeOf(s, c.term()) != nil {
			s.learn(c)
		}
		r.judgeCall(s, c, func(x *rule) condition[*call] { return x.sent })
	case !c.isVote() || late:
		s.calm = r.now
	case s.candidacy(c.term()) == nil:
		s.votes[c.term()], s.calm = append(s.votes[c.term()], c), r.now
		judgeAll(r, s, c, func(x *rule) condition[*call] { return x.campaigned })
	}
	s.links[c.To].sent = c
	r.tell(s, c.term())
}

// judgeCall shows a moment of a call to the rules. Raft says nothing about a server's calls to itself.
func (r *replay) judgeCall(s *server, c *call, moment func(*rule) condition[*call]) {
	if c.From != c.To {
		judgeAll(r, s, c, moment)
	}
}

// tell notes that a server's message stands for a term.
func (r *replay) tell(s *server, term int64) {
	term = min(term, s.term)
	if term > s.told {
		s.told = term
		judgeAll(r, s, term, func(x *rule) condition[int64] { return x.told })
	}
}

func (r *replay) answered(s *server, c *call) {
	r.tell(s, c.Reply().Term.Or(0))
	if c.Confirmed() || c.Granted() { // whatever term the reply names
		r.tell(s, c.term())
	}
	switch {
	case c.isVote() && c.Accepted():
		s.votes[c.term()], s.calm = append(s.votes[c.term()], c), r.now
	case r.fromLeader(c):
		s.heartbeat, s.calm = c, r.now
		if c.Accepted() {
			s.promise(c)
		}
	case c.asksForVote() && c.Accepted(), !c.asksForVote() && r.Term == "": // it may be a vote, or from its leader
		s.calm = r.now
	case c.Refused():
		s.rejected = c
	}
	if c.isVote() && len(s.votes[c.term()]) > 0 {
		r.servers[c.From].spent[c.term()] |= 1 << s.id
	}
	r.judgeCall(s, c, func(x *rule) condition[*call] { return x.answered })
}

// fromLeader reports whether an answered call is certain to come from the leader of its receiver's term.
func (r *replay) fromLeader(c *call) bool {
	return !c.asksForVote() && r.Term != "" && c.term() == r.Number(c.To, r.Term, c.Answered)
}

func (r *replay) returned(s *server, c *call) {
	s.links[c.To].last = noSetback
	if c.asksForVote() {
		r.countVote(s, c)
	} else if o := r.officeOf(s, c.term()); o != nil {
		r.follow(s, o, c)
	}
	r.judgeCall(s, c, func(x *rule) condition[*call] { return x.returned })
	s.links[c.To].returned = c
}

func (r *replay) observed(step observer.WrongStep, index int64) {
	w := wrongStep{step, index, newCall(r.calls.Of(r.Record(r.now).ID))}
	judgeAll(r, r.servers[step.Server], w, func(x *rule) condition[wrongStep] {
		if x.name != string(step.Rule) {
			return nil
		}
		return x.observed
	})
}

func (r *replay) stateAt(server, at int) state {
	number := func(v variable) int64 { return r.Number(server, v, at) }
	return state{
		at: at, term: number(r.Term), vote: number(r.Vote), commit: number(r.Commit),
		leads: r.Role != "" && number(r.Role) == r.Leader, log: r.Layout.Read(r.Trace, server, at, r.snapshots),
	}
}

// always reports whether ok accepts each log that the receiver of a call has had while it handled that call.
func (r *replay) always(c *call, ok func(roles.Log) bool) bool {
	wrote := func(at int) bool { return at <= c.Answered && r.Marks[at].Kind == exectrace.Wrote }
	for at := c.Arrived; at <= c.Answered; at++ {
		lastWrite := wrote(at) && !wrote(at+1) && int(r.Marks[at].Server) == c.To
		if (at == c.Arrived || lastWrite) && !ok(r.stateAt(c.To, at).log) {
			return false
		}
	}
	return true
}

// age returns the whole milliseconds since a position.
func (r *replay) age(at int) int {
	now := r.Time(r.now)
	if r.now == len(r.Marks)-1 {
		now = r.End
	}
	return int((now - r.Time(at)) / sim.Millisecond)
}

// afterPause returns the position by which a server has finished what it began at another one.
func (r *replay) afterPause(at int) int { return r.Since(r.Time(at) + longestPause*sim.Millisecond) }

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
	rules     []*rule
	schema    *schema.Schema
	now       int // position
	observer  *observer.Observer
	calls     *schema.Calls
	starts    *roles.Starts
	findings  []*finding
	skipRules bool // the current record may stand for a state of seconds ago, so no rule judges it

	servers      []*server
	leaderships  map[int64]*leadership // by term
	committed    map[int64]int64       // terms by index, as the leaders see it
	hasSnapshots bool                  // the run has some
	stateStruct  string                // see roles.Roles.StateStruct
	stateType    string                // the name of its type, or ""
	renumbers    bool                  // the service gets other indexes than the log has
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
type claim struct{ term, previousTerm int64 }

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
		Trace: t, Roles: known, rules: rules, schema: v,
		observer: observer.For(t.Servers, v), calls: schema.NewCalls(v), starts: roles.NewStarts(),
		leaderships: map[int64]*leadership{}, committed: map[int64]int64{}, hasSnapshots: roles.HasSnapshots(t),
		stateStruct: known.StateStruct(), stateType: stateTypeOf(t, known.StateStruct()),
	}
	r.observer.OnWrongStep = r.handleWrongStep
	for id := range t.Servers {
		r.servers = append(r.servers, &server{
			id: id, votes: map[int64][]*call{}, possibleVoters: map[int64]uint64{}, certainVoters: map[int64]uint64{}, claimedTerms: map[int64]bool{},
			actedTerms: map[int64]bool{}, decidedVoters: map[int64]uint64{},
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
			r.handleStatement(s, r.Statement(at), m.Goroutine)
		case exectrace.Wrote:
			if m.Goroutine != s.writer {
				r.finishChange(s, at-1)
			}
			s.writer = m.Goroutine
			s.midChange = false
		case exectrace.Idle:
			r.finishChange(s, at)
		case exectrace.Recorded:
			r.handleRecord(s, r.Record(at))
			r.observer.Watch(r.Record(at))
			r.skipRules = false
		}
	}
	for _, s := range r.servers {
		r.finishChange(s, r.now)
		if s.running && !r.Full {
			checkRules(r, s, struct{}{}, func(x *rule) condition[struct{}] { return x.onEnd })
		}
	}
}

// handleStatement follows the critical section of the goroutine that is changing a server's variables.
func (r *replay) handleStatement(s *server, st *statement, goroutine int32) {
	if goroutine != s.writer {
		return
	}
	s.midChange = isSave(st) || st.Call("Lock", "RLock") != nil
	s.writerRanAt = r.now
	if isWait(st) {
		r.finishChange(s, r.now)
	}
}

// finishChange judges what a server has changed, unless it is in the middle of that.
func (r *replay) finishChange(s *server, at int) {
	midway := s.midChange && r.age(s.writerRanAt) < longestPause
	if s.writer == 0 || midway {
		return
	}
	old, wasMade := s.state, s.initialized
	s.state = r.stateAt(s.id, at)
	s.writer = 0
	s.initialized = true
	switch {
	case r.Term == "":
	case wasMade:
		if old.leads && !s.leads {
			s.timeoutStart = s.at
		}
		r.updateLeadership(s, s.state)
		r.recordFinalEntries(s, old)
		checkRules(r, s, old, func(x *rule) condition[state] { return x.onChange })
		r.recordCommit(s, old)
	case len(s.crashes) > 0:
		c := crash{old, state{at: -1}}
		if n, _ := slices.BinarySearch(s.saves, s.boot); n > 0 {
			c.saved = r.stateAt(s.id, s.saves[n-1])
		}
		checkRules(r, s, c, func(x *rule) condition[crash] { return x.onRestart })
		s.sentTerm = 0
	}
}

func (r *replay) handleRecord(s *server, rec *sim.Record) {
	if rec.Kind != sim.RecSave && rec.Kind != sim.RecNote {
		s.midChange = s.midChange && r.Marks[r.now].Goroutine != s.writer
		r.finishChange(s, r.now)
	}
	r.skipRules = s.trackLongPause(rec, r.Marks[r.now].Goroutine)
	if c := r.starts.Watch(rec, r.now); c != nil {
		checkRules(r, s, c, func(x *rule) condition[*start] { return x.onCommand })
	}
	switch rec.Kind {
	case sim.RecBoot:
		s.incarnation = incarnation{running: true, boot: r.now, timeoutStart: r.now, links: make([]link, r.Servers), applied: s.snapshotIndex, appliedAt: -1}
	case sim.RecCrash, sim.RecFault:
		if s.initialized {
			s.state = r.stateAt(s.id, r.now)
		}
		s.incarnation = incarnation{}
		s.crashes = append(s.crashes, r.now)
	case sim.RecObserve:
		r.handleStatus(s, rec.Status)
	case sim.RecRequest:
		if request.Pause.Is(rec.Name) || request.Resume.Is(rec.Name) {
			s.servicePaused = request.Pause.Is(rec.Name)
		} else {
			checkRules(r, s, struct{}{}, func(x *rule) condition[struct{}] { return x.onTestCall })
		}
	case sim.RecSave:
		r.handleSave(s, rec.More)
	case sim.RecApply, sim.RecApplySnapshot:
		r.handleApply(s, rec)
	case sim.RecSend, sim.RecReceive:
		s.gotMessage = s.gotMessage || rec.Kind == sim.RecReceive
		r.handleMessage(s, newCall(r.calls.Watch(rec, r.now)))
	}
}

// trackLongPause reports whether a record is the first message or result of a goroutine after a long hold.
func (s *server) trackLongPause(rec *sim.Record, goroutine int32) bool {
	i := slices.Index(s.pausedGoroutines, goroutine)
	switch {
	case i < 0 && rec.Kind == sim.RecNote && rec.Name == wire.NoteHold:
		s.pausedGoroutines = append(s.pausedGoroutines, goroutine)
	case i >= 0 && (rec.Kind == sim.RecSend || rec.Kind == sim.RecRespond):
		s.pausedGoroutines = slices.Delete(s.pausedGoroutines, i, i+1)
		return true
	}
	return false
}

// handleStatus notes an answer of GetState.
func (r *replay) handleStatus(s *server, status *sim.Status) {
	c := claim{term: int64(status.Term), previousTerm: s.reportedTerm}
	s.reportedTerm = c.term
	if status.Role == sim.Leader {
		s.claimedTerms[c.term] = true
		checkRules(r, s, c, func(x *rule) condition[claim] { return x.onLeaderClaim })
	}
}

// handleSave notes a save. A leader may crash right after it, with an entry that it has just added.
func (r *replay) handleSave(s *server, snapshot []byte) {
	digest, _ := wire.ParseDigest(snapshot)
	s.saves = append(s.saves, r.now)
	s.snapshotIndex = int64(digest.Index)
	if !s.initialized {
		return
	}
	now := r.stateAt(s.id, r.now)
	if now.term == s.term {
		r.updateLeadership(s, now)
	}
	checkRules(r, s, save{now, snapshot}, func(x *rule) condition[save] { return x.onSave })
}

// handleApply notes a message to the service. The checker ends a run at a wrong one, so only the last can be wrong.
func (r *replay) handleApply(s *server, rec *sim.Record) {
	m := applyMsg{Record: rec, index: int64(rec.Index), command: roles.CommandNumber(rec.Data)}
	m.differs = rec.Kind == sim.RecApply && s.log.Has(m.index) && s.log.Command(m.index) != m.command
	if r.Broke(r.now) {
		checkRules(r, s, m, func(x *rule) condition[applyMsg] { return x.onFailedApply })
	} else if m.differs {
		r.renumbers = true
	}
	s.applied = m.index
	s.appliedAt = r.now
	s.command = m.command
}

// handleMessage notes one of the four moments of a call. c may be nil.
func (r *replay) handleMessage(s *server, c *call) {
	switch {
	case c == nil || c.To >= r.Servers:
	case !s.running: // only in a damaged trace
	case r.now == c.Sent:
		r.handleRequestSent(s, c)
	case r.now == c.Arrived:
		s.lastRequest = c
	case !c.Readable():
		r.handleUnreadable(s, c)
	case r.now == c.Answered && c.Arrived > s.boot:
		r.handleReplySent(s, c)
	case r.now == c.Returned:
		r.handleReplyReceived(s, c)
	}
}

// handleUnreadable notes a call that can't be read.
func (r *replay) handleUnreadable(s *server, c *call) {
	r.unreadable = true
	s.timeoutStart = r.now
	r.unreadableVotes = r.unreadableVotes || !r.schema.KindOf("."+c.Method).FromLeader()
}

func (r *replay) handleRequestSent(s *server, c *call) {
	late := r.Term != "" && c.term() != s.term
	switch {
	case c.request.Kind == schema.Unknown:
		r.handleUnreadable(s, c)
	case !c.asksForVote():
		s.actedTerms[c.term()] = true
		r.updateLeadership(s, r.stateAt(s.id, r.now))
		if r.leadershipOf(s, c.term()) != nil {
			s.recordCommitNotice(c)
		}
		r.checkCall(s, c, func(x *rule) condition[*call] { return x.onLeaderRequest })
	case !c.isVote() || late:
		s.timeoutStart = r.now
	case s.firstVoteRequest(c.term()) == nil:
		s.votes[c.term()], s.timeoutStart = append(s.votes[c.term()], c), r.now
		checkRules(r, s, c, func(x *rule) condition[*call] { return x.onCampaign })
	}
	s.links[c.To].lastSent = c
	r.recordSentTerm(s, c.term())
}

// checkCall shows a moment of a call to the rules. Raft says nothing about a server's calls to itself.
func (r *replay) checkCall(s *server, c *call, hook func(*rule) condition[*call]) {
	if c.From != c.To {
		checkRules(r, s, c, hook)
	}
}

// recordSentTerm notes that a server's message stands for a term.
func (r *replay) recordSentTerm(s *server, term int64) {
	term = min(term, s.term)
	if term > s.sentTerm {
		s.sentTerm = term
		checkRules(r, s, term, func(x *rule) condition[int64] { return x.onTermSent })
	}
}

func (r *replay) handleReplySent(s *server, c *call) {
	r.recordSentTerm(s, c.Reply().Term.Or(0))
	if c.Confirmed() || c.Granted() { // whatever term the reply names
		r.recordSentTerm(s, c.term())
	}
	switch {
	case c.isVote() && c.Accepted():
		s.votes[c.term()], s.timeoutStart = append(s.votes[c.term()], c), r.now
	case r.isFromLeader(c):
		s.heartbeat, s.timeoutStart = c, r.now
		if c.Accepted() {
			s.recordAck(c)
		}
	case c.asksForVote() && c.Accepted(), !c.asksForVote() && r.Term == "": // it may be a vote, or from its leader
		s.timeoutStart = r.now
	case c.Refused():
		s.lastRefused = c
	}
	if c.isVote() && len(s.votes[c.term()]) > 0 {
		r.servers[c.From].decidedVoters[c.term()] |= 1 << s.id
	}
	r.checkCall(s, c, func(x *rule) condition[*call] { return x.onReplySent })
}

// isFromLeader reports whether an answered call is certain to come from the leader of its receiver's term.
func (r *replay) isFromLeader(c *call) bool {
	return !c.asksForVote() && r.Term != "" && c.term() == r.Number(c.To, r.Term, c.Answered)
}

func (r *replay) handleReplyReceived(s *server, c *call) {
	s.links[c.To].lastSetback = noSetback
	if c.asksForVote() {
		r.countVote(s, c)
	} else if o := r.leadershipOf(s, c.term()); o != nil {
		r.trackProgress(s, o, c)
	}
	r.checkCall(s, c, func(x *rule) condition[*call] { return x.onReplyReceived })
	s.links[c.To].lastReturned = c
}

func (r *replay) handleWrongStep(step observer.WrongStep, index int64) {
	w := wrongStep{step, index, newCall(r.calls.Of(r.Record(r.now).ID))}
	checkRules(r, r.servers[step.Server], w, func(x *rule) condition[wrongStep] {
		if x.name != string(step.Rule) {
			return nil
		}
		return x.onWrongStep
	})
}

func (r *replay) stateAt(server, at int) state {
	number := func(v variable) int64 { return r.Number(server, v, at) }
	return state{
		at: at, term: number(r.Term), vote: number(r.Vote), commit: number(r.Commit),
		leads: r.Role != "" && number(r.Role) == r.Leader, log: r.Layout.Read(r.Trace, server, at, r.hasSnapshots),
	}
}

// holdsDuringCall reports whether ok accepts each log that the receiver of a call has had while it handled that call.
func (r *replay) holdsDuringCall(c *call, ok func(roles.Log) bool) bool {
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

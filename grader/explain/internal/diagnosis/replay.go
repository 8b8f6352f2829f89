package diagnosis

// This file walks through an execution trace, updates the model of the cluster (cluster.go), and calls the diagnosis
// rules at each event. The trace is a list of marks: executed statements, changes of variables, and the simulator's
// records. A trace position is an index into that list.

import (
	"slices"
	"sync"

	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/protocol/observer"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

type (
	statement = exectrace.Statement
	variable  = exectrace.Variable
	version   = exectrace.Version
	start     = roles.Start
)

// A replay is one pass over an execution trace, in which the diagnosis rules check each event for mistakes.
type replay struct {
	*exectrace.Trace
	// Roles identifies the Raft variables in the student's code. For example, r.Term is the name of the variable that
	// holds the current term, or "" if it is unknown. r.Named also includes guesses that are based on names alone.
	*roles.Roles

	cases     func() exectrace.Cases    // computed on first use
	constants func() activity.Constants // computed on first use
	rules     []*rule
	schema    *schema.Schema
	now       int // the index of the current event in the trace
	observer  *observer.Observer
	calls     *schema.Calls
	starts    *roles.Starts
	findings  []*finding
	// skipRules is set while the current event comes from a goroutine that was paused for a long time. Its message may
	// reflect a state that is seconds old, so the diagnosis rules must not compare it with the current state.
	skipRules bool

	servers      []*server
	leaderships  map[int64]*leadership // by term
	committed    map[int64]int64       // the entries that leaders committed, as a map from index to term
	hasSnapshots bool                  // whether any server takes a snapshot in this run
	stateStruct  string                // the path of a nested struct with the Raft state, such as "state.", or ""
	stateType    string                // the type name of that nested struct, or ""
	renumbers    bool                  // whether the indexes on applyCh differ from the indexes in the log

	// violatedIndex is the index in the message on applyCh, or in the result of Start, that ended the run. It is 0 if
	// the run ended in another way.
	violatedIndex int64

	// unreadable is set once a message could not be interpreted. Such a message may have acknowledged entries.
	unreadable bool
	// unreadableVotes is set once a message that could not be interpreted may have carried a vote. That is possible
	// for any RPC other than AppendEntries and InstallSnapshot.
	unreadableVotes bool
	// anyRequest is set once a request was sent, and anyVoteRequest once a request for votes was recognized.
	anyRequest, anyVoteRequest bool
}

// A crash holds a server's state at the time of a crash (old) and at its last save before the crash (saved). saved.at
// is -1 if the server never saved.
type crash struct {
	old, saved state
	disk       schema.State // the content of that save
}

// A save holds a server's state at the time of a save, and the snapshot that it passed to the persister.
type save struct {
	state
	snapshot []byte
}

// A claim is a result of GetState in which a server calls itself leader. previousTerm is the term from the server's
// previous result of GetState.
type claim struct{ term, previousTerm int64 }

// An applyMsg is a message that Raft sent to its service on applyCh.
type applyMsg struct {
	*sim.Record
	index, command int64
	differs        bool // whether the server's log has a different command at this index
}

// A wrongStep is an action that Raft forbids, such as a second vote in one term. Package observer detects it from
// messages and saved state alone.
type wrongStep struct {
	observer.WrongStep
	index int64 // the index of the affected log entry, or 0
	call  *call // the RPC in which the action happened, or nil
}

// longestPause is an upper bound, in milliseconds, on the simulator's ordinary pauses of a goroutine. Some tests also
// inject pauses of seconds, which trackLongPause handles.
const longestPause = 50

func newReplay(t *exectrace.Trace, known *roles.Roles, messageSchema *schema.Schema, rules []*rule) *replay {
	r := &replay{
		Trace: t, Roles: known, rules: rules, schema: messageSchema, cases: sync.OnceValue(t.FindCases),
		constants: sync.OnceValue(func() activity.Constants { return activity.FindConstants(t.Code) }),
		observer:  observer.New(t.Servers, messageSchema), calls: schema.NewCalls(messageSchema), starts: roles.NewStarts(),
		leaderships: map[int64]*leadership{}, committed: map[int64]int64{}, hasSnapshots: roles.HasSnapshots(t),
		stateStruct: known.StateStruct(), stateType: stateTypeOf(t, known.StateStruct()),
	}
	r.observer.OnWrongStep = r.handleWrongStep

	for id := range t.Servers {
		r.servers = append(r.servers, &server{
			id:             id,
			votes:          map[int64][]*call{},
			possibleVoters: map[int64]uint64{},
			certainVoters:  map[int64]uint64{},
			decidedVoters:  map[int64]uint64{},
			claimedTerms:   map[int64]bool{},
			actedTerms:     map[int64]bool{},
		})
	}
	return r
}

// play replays the trace, and collects the rules' findings in r.findings.
func (r *replay) play() {
	// The rules assume that a server reacts within longestPause, and that its timers fire on time. That is true only
	// until the first freeze.
	end := len(r.Marks)
	if len(r.Freezes) > 0 {
		end = r.Since(r.Freezes[0].From - longestPause*sim.Millisecond)
	}

	for at, m := range r.Marks[:end] {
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
			r.observer.WatchAt(r.Record(at), at)
			r.skipRules = false
		}
	}

	for _, s := range r.servers {
		r.finishChange(s, r.now)
		// If r.Full is set, the trace was cut off before the end of the run.
		if s.running && !r.Full && len(r.Freezes) == 0 {
			checkRules(r, s, struct{}{}, func(x *rule) condition[struct{}] { return x.onEnd })
		}
	}
	r.dropRepeatedSteps()
}

// handleStatement tracks the goroutine that is changing the variables of s, to detect the end of its critical section.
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

// finishChange ends a critical section of server s. It reads the server's variables at index `at` of the trace into
// s.state, and lets the diagnosis rules check the change. It does nothing if no goroutine has written anything
// (s.writer is 0), or if the writer may still be in its critical section.
func (r *replay) finishChange(s *server, at int) {
	midway := s.midChange && r.age(s.writerRanAt) < longestPause
	if s.writer == 0 || midway {
		return
	}

	old := s.state
	wasMade := s.initialized
	s.state = r.stateAt(s.id, at)
	s.writer = 0
	s.initialized = true

	switch {
	case r.Term == "": // changes of state cannot be checked unless the term variable is known
	case wasMade:
		if old.leads && !s.leads {
			s.timeoutStart = s.at
		}
		r.updateLeadership(s, s.state)
		r.recordFinalEntries(s, old)
		checkRules(r, s, old, func(x *rule) condition[state] { return x.onChange })
		r.recordCommit(s, old)
	case len(s.crashes) > 0:
		// This is the first state after a restart.
		c := crash{old: old, saved: state{at: -1}}
		if n, _ := slices.BinarySearch(s.saves, s.boot); n > 0 {
			c.saved = r.stateAt(s.id, s.saves[n-1])
			c.disk = r.diskAt(s.saves[n-1])
		}
		checkRules(r, s, c, func(x *rule) condition[crash] { return x.onRestart })
		s.sentTerm = 0
	}
}

// handleRecord processes one of the simulator's records for server s.
func (r *replay) handleRecord(s *server, rec *sim.Record) {
	// A save or an annotation (RecNote) can occur in the middle of a critical section. Any other action of the
	// goroutine that is changing the variables, such as sending a message, means that its change is complete.
	if rec.Kind != sim.RecSave && rec.Kind != sim.RecNote {
		s.midChange = s.midChange && r.Marks[r.now].Goroutine != s.writer
		r.finishChange(s, r.now)
	}

	r.skipRules = s.trackLongPause(rec, r.Marks[r.now].Goroutine)
	if c := r.starts.Watch(rec, r.now); c != nil {
		if r.ViolatedAfter(r.now) {
			r.violatedIndex = c.Index
		}
		checkRules(r, s, c, func(x *rule) condition[*start] { return x.onCommand })
	}

	switch rec.Kind {
	case sim.RecBoot:
		s.incarnation = incarnation{
			running: true, boot: r.now, timeoutStart: r.now, links: make([]link, r.Servers),
			applied: s.snapshotIndex, appliedAt: -1,
		}
		s.boots = append(s.boots, r.now)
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
		r.handleMessage(s, r.newCall(r.calls.Watch(rec, r.now)))
	}
}

// trackLongPause keeps s.pausedGoroutines up to date. It reports whether rec is the first message or result that the
// goroutine produces after a long pause.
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

// handleStatus processes a result of GetState.
func (r *replay) handleStatus(s *server, status *sim.Status) {
	c := claim{term: int64(status.Term), previousTerm: s.reportedTerm}
	s.reportedTerm = c.term
	if status.Role == sim.Leader {
		s.claimedTerms[c.term] = true
		s.ledTerm = c.term
		checkRules(r, s, c, func(x *rule) condition[claim] { return x.onLeaderClaim })
	}
}

// handleSave processes a save of the persistent state.
func (r *replay) handleSave(s *server, snapshot []byte) {
	digest, _ := wire.ParseDigest(snapshot)
	s.saves = append(s.saves, r.now)
	s.snapshotIndex = int64(digest.Index)
	s.savedInMake = !s.initialized
	if !s.initialized {
		return
	}

	// Record a leader's log right away. The leader may have just appended an entry, and may crash before the critical
	// section ends.
	now := r.stateAt(s.id, r.now)
	if now.term == s.term {
		r.updateLeadership(s, now)
	}
	checkRules(r, s, save{now, snapshot}, func(x *rule) condition[save] { return x.onSave })
}

// handleApply processes a message on applyCh. Package check ends the run at the first wrong message, so only the last
// message of a run can be wrong.
func (r *replay) handleApply(s *server, rec *sim.Record) {
	m := applyMsg{Record: rec, index: int64(rec.Index), command: roles.CommandNumber(rec.Data)}
	m.differs = rec.Kind == sim.RecApply && s.log.Has(m.index) && s.log.Command(m.index) != m.command
	if r.ViolatedAfter(r.now) {
		if rec.Kind == sim.RecApply {
			r.violatedIndex = m.index
		}
		checkRules(r, s, m, func(x *rule) condition[applyMsg] { return x.onFailedApply })
	} else if m.differs {
		// The message was valid, so the program must number the commands differently on applyCh and in its log.
		r.renumbers = true
	}

	if rec.Kind == sim.RecApplySnapshot {
		s.snapshots = slices.DeleteFunc(s.snapshots, func(c *call) bool { return c.request.Index.Is(m.index) })
	}
	s.applied = m.index
	s.appliedAt = r.now
	s.command = m.command
}

// handleMessage processes one of the four events of an RPC: the request is sent or arrives, or the reply is sent or
// arrives. c may be nil.
func (r *replay) handleMessage(s *server, c *call) {
	switch {
	case c == nil || c.To >= r.Servers:
	case !s.running: // a crashed server sends or receives only in a damaged trace
	case r.now == c.Sent:
		r.handleRequestSent(s, c)
	case r.now == c.Arrived:
		s.lastRequest = c
		s.requests = append(s.requests, c)
		if c.request.Kind == schema.Snapshot {
			s.snapshots = append(s.snapshots, c)
		}
	case !c.Readable():
		r.handleUnreadable(s, c)
	case r.now == c.Answered && c.Arrived > s.boot:
		r.handleReplySent(s, c)
	case r.now == c.Returned:
		r.handleReplyReceived(s, c)
	}
}

// handleUnreadable processes an RPC whose meaning is unknown. To avoid false positives, it assumes that the RPC may
// have acknowledged entries, reset the election timer or granted a vote.
func (r *replay) handleUnreadable(s *server, c *call) {
	r.unreadable = true
	s.timeoutStart = r.now
	r.unreadableVotes = r.unreadableVotes || !r.schema.KindOf("."+c.Method).FromLeader()
}

func (r *replay) handleRequestSent(s *server, c *call) {
	r.anyRequest = true
	r.anyVoteRequest = r.anyVoteRequest || c.asksForVote()
	late := r.Term != "" && c.term() != s.term
	switch {
	case c.request.Kind == schema.Unknown:
		r.handleUnreadable(s, c)
	case !c.asksForVote():
		s.actedTerms[c.term()] = true
		s.ledTerm = c.term()
		r.updateLeadership(s, r.stateAt(s.id, r.now))
		if r.leadershipOf(s, c.term()) != nil {
			s.recordCommitNotice(c)
		}
		r.checkCall(s, c, func(x *rule) condition[*call] { return x.onLeaderRequest })
	case !c.isVote() || late:
		// A pre-vote, or a request for a term other than the server's current one, shows that the election timer
		// fired. But it doesn't start a candidacy.
		s.timeoutStart = r.now
	case s.firstVoteRequest(c.term()) == nil:
		s.votes[c.term()] = append(s.votes[c.term()], c)
		s.timeoutStart = r.now
		checkRules(r, s, c, func(x *rule) condition[*call] { return x.onCampaign })
	}

	s.links[c.To].lastSent = c
	r.recordSentTerm(s, c.term())
}

// checkCall passes an event of RPC c to the rules. It skips a server's RPCs to itself, which Raft doesn't specify.
func (r *replay) checkCall(s *server, c *call, hook func(*rule) condition[*call]) {
	if c.From != c.To {
		checkRules(r, s, c, hook)
	}
}

// recordSentTerm records that s revealed a term in a message. The term is capped at the server's current term.
func (r *replay) recordSentTerm(s *server, term int64) {
	term = min(term, s.term)
	if term > s.sentTerm {
		s.sentTerm = term
		checkRules(r, s, term, func(x *rule) condition[int64] { return x.onTermSent })
	}
}

func (r *replay) handleReplySent(s *server, c *call) {
	r.recordSentTerm(s, c.Reply().Term.Or(0))
	// Accepting a request implies accepting its term, regardless of the term in the reply.
	if c.Confirmed() || c.Granted() {
		r.recordSentTerm(s, c.term())
	}

	switch {
	case c.isVote() && c.Accepted():
		s.votes[c.term()] = append(s.votes[c.term()], c)
		s.timeoutStart = r.now
	case r.isFromLeader(c):
		s.heartbeat = c
		s.timeoutStart = r.now
		if c.Accepted() {
			s.recordAck(c)
		}
	case c.asksForVote() && c.Accepted(), !c.asksForVote() && r.Term == "":
		// The server granted a request that may be a real vote, or answered a server that may be the current leader.
		// Either would justify resetting its election timer.
		s.timeoutStart = r.now
	case c.Refused():
		s.lastRefused = c
	}

	if c.isVote() && len(s.votes[c.term()]) > 0 {
		r.servers[c.From].decidedVoters[c.term()] |= 1 << s.id
	}
	r.checkCall(s, c, func(x *rule) condition[*call] { return x.onReplySent })
}

// isFromLeader reports whether the answered request c certainly came from the leader of the receiver's current term.
func (r *replay) isFromLeader(c *call) bool {
	return !c.asksForVote() && r.Term != "" && c.term() == r.Number(c.To, r.Term, c.Answered)
}

func (r *replay) handleReplyReceived(s *server, c *call) {
	s.links[c.To].lastSetback = noSetback
	if c.asksForVote() {
		r.countVote(s, c)
	} else if leader := r.leadershipOf(s, c.term()); leader != nil {
		r.trackProgress(s, leader, c)
	}
	r.checkCall(s, c, func(x *rule) condition[*call] { return x.onReplyReceived })
	s.links[c.To].lastReturned = c
}

// stateAt reads a server's Raft variables at index `at` of the execution trace.
func (r *replay) stateAt(server, at int) state {
	number := func(v variable) int64 { return r.Number(server, v, at) }
	return state{
		at: at, term: number(r.Term), vote: number(r.Vote), commit: number(r.Commit),
		leads: r.Role != "" && number(r.Role) == r.Leader, log: r.Layout.Read(r.Trace, server, at, r.hasSnapshots),
	}
}

// holdsDuringCall reports whether the receiver's log satisfied `ok` the whole time from the arrival of request c until
// the reply.
func (r *replay) holdsDuringCall(c *call, ok func(roles.Log) bool) bool {
	wrote := func(at int) bool { return at <= c.Answered && r.Marks[at].Kind == exectrace.Wrote }
	for at := c.Arrived; at <= c.Answered; at++ {
		// One statement can change several variables, so read the log only after the last of consecutive writes.
		lastWrite := wrote(at) && !wrote(at+1) && int(r.Marks[at].Server) == c.To
		if (at == c.Arrived || lastWrite) && !ok(r.stateAt(c.To, at).log) {
			return false
		}
	}
	return true
}

// age returns how long before the current event the trace's event `at` happened, in milliseconds of virtual time.
func (r *replay) age(at int) int {
	now := r.Time(r.now)
	if r.now == len(r.Marks)-1 {
		now = r.End
	}
	return int((now - r.Time(at)) / sim.Millisecond)
}

// afterPause returns the index of the first trace event that is at least longestPause milliseconds after the event
// `at`, or len(r.Marks) if there is none. By then, a server has finished any work that the simulator delayed by
// briefly pausing a goroutine.
func (r *replay) afterPause(at int) int { return r.Since(r.Time(at) + longestPause*sim.Millisecond) }

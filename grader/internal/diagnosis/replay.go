package diagnosis

import (
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/observer"
	"github.com/raftlab/raftlab/grader/internal/tape"
	"github.com/raftlab/raftlab/grader/sim"
)

type (
	statement = tape.Statement
	variable  = tape.Variable
	version   = tape.Version
	field     = observer.Field
)

// A replay checks one tape against the rules.
type replay struct {
	*tape.Tape
	*Roles
	now      int // position
	observer *observer.Observer
	calls    *calls
	starts   *starts
	findings []*finding

	servers   []*server
	offices   map[int64]*office // by term
	committed map[int64]int64   // terms by index, as the leaders see it
	snapshots bool              // the run has some
	renumbers bool              // the service gets other indexes than the log has
	// unreadable means that some messages aren't the paper's. They may hold confirmations or, unless their
	// names say otherwise, votes.
	unreadable, unreadableVotes bool
}

// An office is what is known about the leader of a term.
type office struct {
	leader, since int
	log           map[int64]int64 // terms by index
	confirmed     []int64         // by each follower, as far as the leader has heard
	confirmedAt   []int
	commit        int64
}

// A state is what a server holds at a position. Values without a confirmed role are 0.
type state struct {
	at                 int
	term, vote, commit int64
	leads              bool
	log                log
}

type server struct {
	id    int
	state // between two critical sections; while it is down, before the crash
	life

	votes    map[int64][]*call // that it has given, by term; to itself with a request
	voters   map[int64]uint64  // that it has won, by term, as a bit mask
	led      map[int64]bool    // the terms for which GetState has said so
	promised *call             // its highest confirmation in its latest term
	saves    []int
	crashes  []int
	snapshot int64 // the index of the saved one
	told     int64 // the highest term that it has been in when it sent a message with it
	observed int64 // its term, from GetState
}

// life is what a crash erases.
type life struct {
	running bool
	made    bool // Make has returned
	boot    int
	calm    int // when it last had a reason not to start an election

	writer  int32 // the goroutine that has changed variables since state; 0 if none has
	holding bool  // the writer is in the middle of a critical section, or has ended with a save
	heldAt  int

	links     []link
	handled   *call // the last request that it has got
	heartbeat *call // the last one from its leader
	rejected  *call // the last one that gave it no reason to wait
	oldVote   *call // the last vote that came for an earlier term
	lastVote  *call // the last reply to a request for a vote

	unread    bool // its service has stopped reading
	applied   int64
	command   int64 // at that index
	appliedAt int
	known     []*call // from which it knows that more is committed, with growing indexes
}

// A link is a server's view of its calls to one peer.
type link struct {
	sent, returned *call
	// How many replies in a row have brought the same request again, one for the entry before, or one without
	// entries. The first kind has the oldest index that was tried.
	repeats, stepsBack, empty int
	lowest                    int64
}

func newReplay(t *tape.Tape, roles *Roles) *replay {
	r := &replay{
		Tape: t, Roles: roles, observer: observer.New(t.Servers), calls: newCalls(), starts: newStarts(),
		offices: map[int64]*office{}, committed: map[int64]int64{}, snapshots: hasSnapshots(t),
	}
	r.observer.OnWrongStep = r.observed
	for id := range t.Servers {
		r.servers = append(r.servers, &server{id: id, votes: map[int64][]*call{}, voters: map[int64]uint64{},
			led: map[int64]bool{}})
	}
	return r
}

// ran follows the critical section of the goroutine that is changing a server's variables.
func (r *replay) ran(s *server, st *statement, goroutine int32) {
	if goroutine != s.writer {
		return
	}
	if s.holding, s.heldAt = saves(st) || st.Call("Lock", "RLock") != nil, r.now; waits(st) {
		r.settle(s, r.now)
	}
}

// hasSnapshots reports whether a server of a run takes a snapshot.
func hasSnapshots(t *tape.Tape) bool {
	for at := range t.Marks {
		if rec, s := t.Record(at), t.Statement(at); rec != nil && len(rec.More) > 0 ||
			s != nil && s.Function.Name.Name == "Snapshot" {
			return true
		}
	}
	return false
}

func (r *replay) play() {
	for at, m := range r.Marks {
		s := r.servers[m.Server]
		switch r.now = at; m.Kind {
		case tape.Ran:
			r.ran(s, r.Statement(at), m.Goroutine)
		case tape.Wrote:
			if m.Goroutine != s.writer {
				r.settle(s, at-1)
			}
			s.writer, s.holding = m.Goroutine, false
		case tape.Idle:
			r.settle(s, at)
		case tape.Recorded:
			r.watch(s, r.Record(at))
			r.observer.Watch(r.Record(at))
		}
	}
	for _, s := range r.servers {
		if r.settle(s, r.now); s.running && !r.Full {
			r.checkEnd(s)
		}
	}
}

func (r *replay) stateAt(server, at int) state {
	number := func(v variable) int64 { return r.Number(server, v, at) }
	return state{
		at: at, term: number(r.term), vote: number(r.vote), commit: number(r.commit),
		leads: r.role != "" && number(r.role) == r.leader, log: r.layout.read(r.Tape, server, at, r.snapshots),
	}
}

// ever reports whether a server was in a state that ok accepts at any time between two positions.
func (r *replay) ever(server, from, to int, ok func(state) bool) bool {
	for at := from; at <= to; at++ {
		m := r.Marks[at]
		changed := m.Kind == tape.Wrote && int(m.Server) == server && (at == to || r.Marks[at+1].Kind != tape.Wrote)
		if (at == from || changed) && ok(r.stateAt(server, at)) {
			return true
		}
	}
	return false
}

// settle checks what a server has changed, unless it is in the middle of that.
func (r *replay) settle(s *server, at int) {
	if s.writer == 0 || s.holding && r.age(s.heldAt) < longestPause {
		return
	}
	old := s.state
	s.state, s.writer = r.stateAt(s.id, at), 0
	if !s.made {
		s.made = true
		r.checkRestart(s, old)
	} else if r.term != "" {
		r.checkTerm(s, old)
		r.takeOffice(s, s.state)
		r.checkLog(s, old)
		r.checkMatches(s, old)
		r.checkCommit(s, old)
	}
}

func (r *replay) watch(s *server, rec *sim.Record) {
	if rec.Kind != sim.RecSave && rec.Kind != sim.RecNote {
		s.holding = s.holding && r.Marks[r.now].Goroutine != s.writer
		r.settle(s, r.now)
	}
	if start := r.starts.watch(rec, r.now); start != nil {
		r.checkStart(s, start)
	}
	switch c := r.calls.watch(rec, r.now); {
	case rec.Kind == sim.RecBoot:
		s.life = life{running: true, boot: r.now, calm: r.now, links: make([]link,
			r.Servers), applied: s.snapshot, appliedAt: -1}
	case rec.Kind == sim.RecCrash || rec.Kind == sim.RecFault:
		if s.made {
			s.state = r.stateAt(s.id, r.now)
		}
		s.life, s.crashes = life{}, append(s.crashes, r.now)
	case rec.Kind == sim.RecObserve:
		r.checkStatus(s, rec.Status)
	case rec.Kind == sim.RecRequest && (rec.Name == "pause" || rec.Name == "resume"):
		s.unread = rec.Name == "pause"
	case rec.Kind == sim.RecRequest:
		r.checkCommitted(s, longWait)
	case rec.Kind == sim.RecSave:
		r.saved(s, rec)
	case rec.Kind == sim.RecApply || rec.Kind == sim.RecApplySnapshot:
		r.checkApply(s, rec)
	case c == nil || c.to >= r.Servers:
	case r.now == c.sent:
		r.sent(s, c)
	case r.now == c.arrived:
		s.handled = c
	case !c.readable():
		r.skip(s, c)
	case r.now == c.answered && c.arrived > s.boot:
		r.answered(s, c)
	case r.now == c.returned:
		r.returned(s, c)
	}
}

var replication = regexp.MustCompile(`(?i)append|snapshot|heartbeat`)

// skip notes a call that can't be read.
func (r *replay) skip(s *server, c *call) {
	r.unreadable, s.calm = true, r.now
	r.unreadableVotes = r.unreadableVotes || !replication.MatchString(c.method)
}

func (r *replay) sent(s *server, c *call) {
	switch q := c.request; {
	case !q.Known():
		r.skip(s, c)
	case q.Vote:
		r.asked(s, c)
	default:
		r.checkRequest(s, c)
	}
	s.links[c.to].sent, s.told = c, max(s.told, min(s.term, c.term()))
}

func (r *replay) answered(s *server, c *call) {
	if c.request.Vote && c.accepted() {
		s.votes[c.term()] = append(s.votes[c.term()], c)
	}
	s.told = max(s.told, min(s.term, c.reply.Term.Value))
	current := r.checkTerms(s, c)
	if c.accepted() && c.request.Vote || !c.request.Vote && (current || r.term == "") {
		s.calm = r.now
	} else {
		s.rejected = c
	}
	switch {
	case c.request.Vote:
		r.checkVote(s, c)
	case current:
		s.heartbeat = c
		r.checkAppend(s, c)
	}
}

func (r *replay) returned(s *server, c *call) {
	r.checkReplyTerm(s, s.links[c.to].returned)
	if c.request.Vote {
		r.countVote(s, c)
	} else if o := r.officeOf(s, c.term()); o != nil {
		r.checkProgress(s, o, c)
	}
	s.links[c.to].returned = c
}

// majority reports whether a server and the peers that ok accepts are more than half of all servers.
func (r *replay) majority(s *server, ok func(peer *server) bool) bool {
	n := 0
	for _, peer := range r.servers {
		if peer == s || ok(peer) {
			n++
		}
	}
	return 2*n > r.Servers
}

// led reports whether the run ends with a leader that a majority answers.
func (r *replay) led() bool {
	return slices.ContainsFunc(r.servers, func(s *server) bool {
		return s.running && s.led[s.observed] && r.majority(s, func(peer *server) bool {
			c := s.links[peer.id].returned
			return c != nil && r.End-r.Time(c.returned) < 2*sim.Second
		})
	})
}

// age returns the milliseconds since a position.
func (r *replay) age(at int) int {
	now := r.Time(r.now)
	if r.now == len(r.Marks)-1 {
		now = r.End
	}
	return int((now - r.Time(at)) / sim.Millisecond)
}

// afterPause returns the position by which a server has finished what it began at another one.
func (r *replay) afterPause(at int) int { return r.Since(r.Time(at) + longestPause*sim.Millisecond) }

// never is the healed of a finding that counts however old it is.
func never() bool { return false }

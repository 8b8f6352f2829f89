package raft

import (
	"errors"
	"math"
	"time"
)

// Never is a deadline that is never reached.
const Never time.Duration = math.MaxInt64

// Errors that reject an operation. Each message says what to do instead.
var (
	ErrNotLeader    = errors.New("raft: not the leader: ask the server in Status.Lead")
	ErrBusy         = errors.New("raft: too much is uncommitted: try again later")
	ErrTransferring = errors.New("raft: leadership is being transferred: ask the new leader")
	ErrChanging     = errors.New("raft: a membership change is in progress: try again when it is committed")
	ErrNotReady     = errors.New("raft: no entry of this term is committed yet: try again later")
	ErrMisdirected  = errors.New("raft: the message is addressed to another server, or comes from this one")
	ErrNoVoter      = errors.New("raft: leadership can only be transferred to another voter")
	ErrNotApplied   = errors.New("raft: a snapshot must cover only applied entries, and more than the previous one")
)

// Server is one server of a cluster. It is not safe for concurrent use.
//
// Inputs (Step, Propose, Tick and so on) only change the server's state. Effects
// then returns what has to happen as a result. Calling it once after several
// inputs saves messages and writes.
//
// Every input takes now, the time since an arbitrary fixed origin. It must not
// be negative and must not decrease.
type Server struct {
	cfg Config
	id  ID
	rng rng
	now time.Duration

	// Persistent state (Figure 2). term never decreases. Within a term, vote
	// changes at most once, from None to a server. written is the State that
	// Effects last returned to be saved.
	term    uint64
	vote    ID
	log     raftLog
	written State
	// snapshot covers the log up to log.base. memberships holds the memberships
	// in effect since log.base, oldest first. It is never empty, and its first
	// element was set at or before log.base.
	snapshot    Snapshot
	memberships []membershipAt

	// Volatile state. lead is the leader of term, or None if unknown. It equals id
	// exactly when role is Leader.
	role Role
	lead ID
	// leaderContact is when the current leader was last heard from. With the
	// Stickiness feature, the server grants no vote for ElectionTimeoutMin after it.
	leaderContact    time.Duration
	electionDeadline time.Duration // Never for leaders and non-voters
	ballots          []ballot      // answers to a (pre-)candidate, at most one per server

	// Leader state, reinitialised after each election. peers holds all members
	// except this server, sorted by ID.
	peers             []*peer
	heartbeatDeadline time.Duration // Never unless this is a leader with peers
	firstOfTerm       uint64        // index of the leader's first entry in its term, 0 if none
	uncommitted       int           // bytes of data in entries above the commit index
	transferee        ID            // the server that leadership is being transferred to, or None
	transferDeadline  time.Duration // when the transfer is abandoned
	readState

	// incoming is the snapshot that is being received in chunks.
	incoming incoming

	out             []Message
	saveSnapshot    bool // snapshot has changed and must be saved
	restoreSnapshot bool // the service must load snapshot
	fx              Effects
}

// New starts a server at time now from the contents of its disk.
//
// If disk.Snapshot.Index is not 0, the caller must load disk.Snapshot.Data into the
// service. Effects.Restore is not set for this snapshot, and Effects.Apply starts
// with the entry after it.
func New(cfg Config, disk Disk, now time.Duration) (*Server, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	if cfg.LeaseReads && (cfg.Off.Stickiness || cfg.Off.CheckQuorum) {
		return nil, errors.New("raft: LeaseReads needs Stickiness and CheckQuorum: " +
			"without them, a new leader can be elected before the lease expires")
	}
	if cfg.Unsafe.Persistence {
		disk = Disk{}
	}

	s := &Server{
		cfg: cfg, id: cfg.ID, now: now, rng: newRNG(cfg.Seed, uint64(cfg.ID)),
		term: disk.State.Term, vote: disk.State.Vote, written: disk.State, snapshot: disk.Snapshot,
		leaderContact: now - cfg.ElectionTimeoutMin, heartbeatDeadline: Never,
	}

	s.log.reset(position{disk.Snapshot.Index, disk.Snapshot.Term})
	members := cfg.Members
	if disk.Snapshot.Index > 0 {
		// s.snapshot stays as it was saved, so it cannot carry a wrong cfg.Members to others.
		members = disk.Snapshot.membersOr(cfg.Members)
	}
	s.memberships = []membershipAt{{disk.Snapshot.Index, members}}

	for i := range disk.Entries {
		if e := &disk.Entries[i]; e.Index != disk.Snapshot.Index+1+uint64(i) || e.Term > s.term {
			return nil, errors.New("raft: the log on disk is corrupted: " +
				"it has a gap, or an entry with a term higher than the saved term")
		}
	}
	s.log.entries = disk.Entries[:len(disk.Entries):len(disk.Entries)]
	s.log.saved = s.log.last()
	s.log.unsafe = cfg.Unsafe != Rules{}
	if err := s.adoptMemberships(disk.Entries); err != nil {
		return nil, err
	}

	if cfg.LeaseReads && s.term > 0 {
		// Before the restart, the server may have promised a leader not to vote.
		s.leaderContact = now
	}
	s.resetElectionTimer()
	return s, nil
}

// Deadline returns when to call Tick next, or Never. Any input may change it.
func (s *Server) Deadline() time.Duration { return min(s.electionDeadline, s.heartbeatDeadline) }

// Tick advances the server's clock. It has no other effect before Deadline.
func (s *Server) Tick(now time.Duration) {
	s.advance(now)
	if s.now >= s.electionDeadline {
		s.campaign()
	}
	if s.now >= s.heartbeatDeadline {
		s.broadcastHeartbeat()
	}
}

func (s *Server) advance(now time.Duration) { s.now = max(s.now, now) }

// Step processes a message. The server keeps references to the message's entries
// and snapshot data, so the caller must not modify them afterwards.
func (s *Server) Step(now time.Duration, m *Message) error {
	s.advance(now)
	if m.To != s.id || m.From == s.id {
		return ErrMisdirected
	}
	switch {
	case m.Kind == PreVote:
		s.onPreVote(m)
		return nil
	case m.Kind == PreVoteReply && !m.Reject:
		s.onPreVoteGranted(m)
		return nil
	case m.Kind == RequestVote && s.protectsLeader(m):
		s.refuse(m)
		return nil
	case m.Term > s.term: // Figure 2, "Rules for Servers: All Servers"
		s.becomeFollower(m.Term, None)
	case m.Term < s.term:
		if !m.Kind.IsReply() && m.Kind != TimeoutNow {
			s.refuse(m)
		}
		return nil
	}

	switch m.Kind {
	case RequestVote:
		s.onRequestVote(m)
	case RequestVoteReply:
		s.onRequestVoteReply(m)
	case AppendEntries:
		return s.onAppendEntries(m)
	case AppendEntriesReply:
		s.onAppendEntriesReply(m)
	case InstallSnapshot:
		s.onInstallSnapshot(m)
	case InstallSnapshotReply:
		s.onInstallSnapshotReply(m)
	case TimeoutNow:
		s.onTimeoutNow(m)
	}
	return nil
}

// Propose asks the leader to append a command. It returns the index and term of
// the new entry. The command is committed if and only if the entry applied at
// that index has that term. The caller must not modify data afterwards.
func (s *Server) Propose(now time.Duration, data []byte) (index, term uint64, err error) {
	s.advance(now)
	switch {
	case s.role != Leader:
		return 0, s.term, ErrNotLeader
	case s.transferee != None:
		return 0, s.term, ErrTransferring
	case s.overloaded():
		return 0, s.term, ErrBusy
	}
	return s.appendOwn(Command, data), s.term, nil
}

// overloaded reports whether the leader has too many uncommitted entries to
// accept another. It always accepts the first entry of its term, because the
// entries of earlier leaders cannot be committed without it (section 5.4.2).
func (s *Server) overloaded() bool {
	if s.cfg.Off.BackPressure || s.firstOfTerm == 0 {
		return false
	}
	return s.uncommitted >= s.cfg.MaxUncommittedBytes ||
		s.log.last()-s.log.commit >= uint64(s.cfg.MaxUncommittedEntries)
}

// appendOwn appends an entry of the current term to the leader's log and returns
// its index.
func (s *Server) appendOwn(kind EntryKind, data []byte) uint64 {
	e := Entry{Index: s.log.last() + 1, Term: s.term, Kind: kind, Data: data}
	s.log.append(e)
	s.uncommitted += len(data)
	if s.firstOfTerm == 0 {
		s.firstOfTerm = e.Index
	}
	return e.Index
}

// reply queues r as the answer to m.
func (s *Server) reply(m *Message, r Message) {
	r.From, r.To = s.id, m.From
	if r.Term == 0 {
		r.Term = s.term
	}
	s.out = append(s.out, r)
}

// refuse rejects a request and tells the sender the current term. It leaves out
// Round: if the sender has since become leader of the current term, it would
// take an old request's Round for one of this term.
func (s *Server) refuse(m *Message) { s.reply(m, Message{Kind: m.Kind + 1, Reject: true}) }

// becomeFollower makes the server a follower, for example after it has seen a
// higher term. The vote belongs to the term, so it is cleared only when the term
// changes.
func (s *Server) becomeFollower(term uint64, lead ID) {
	if term > s.term {
		s.term, s.vote = term, None
	}
	if s.role == Leader {
		s.resign()
	}
	restart := s.role == Leader || lead != None
	s.role, s.lead = Follower, lead
	if restart {
		s.resetElectionTimer()
	}
}

// resign clears the state that only leaders have.
func (s *Server) resign() {
	s.peers, s.heartbeatDeadline = nil, Never
	s.firstOfTerm, s.uncommitted, s.transferee = 0, 0, None
	s.failReads()
}

// Status is a server's view of itself and its cluster. For the progress of each
// follower, see [Server.MatchIndex].
type Status struct {
	ID     ID
	Term   uint64
	Vote   ID
	Role   Role
	Lead   ID // None if unknown
	Commit uint64
	// Applied is the last entry that Effects returned to be applied. First and
	// Last are the ends of the log. If the log is empty, First is Last+1.
	Applied, First, Last uint64
	// MembersIndex is the index of the entry that set the current membership, or
	// 0 for the initial one. If the server took the membership from a snapshot, at
	// a restart or from the leader, MembersIndex is that snapshot's index.
	MembersIndex uint64
	// Voter reports whether this server is a voter in its current membership.
	Voter      bool
	Transferee ID
	Deadline   time.Duration
}

// Status returns the server's current state. Two values can be compared with ==.
func (s *Server) Status() Status {
	m := s.members()
	return Status{ID: s.id, Term: s.term, Vote: s.vote, Role: s.role, Lead: s.lead,
		Commit: s.log.commit, Applied: s.log.applied, First: s.log.base.Index + 1, Last: s.log.last(),
		MembersIndex: m.index, Voter: m.IsVoter(s.id), Transferee: s.transferee, Deadline: s.Deadline()}
}

// MatchIndex returns a member's progress: the index up to which the leader knows
// that the member's log equals its own (Figure 2). A learner has caught up when
// this index reaches Status.Commit. ok is false if this server is not the leader,
// or if id is not a member.
//
// Under each new leader, a follower's index starts at 0. It grows when the follower
// acknowledges entries or a whole snapshot, and it does not fall when the follower
// is down. The leader's own index is Status.Last.
func (s *Server) MatchIndex(id ID) (index uint64, ok bool) {
	switch {
	case s.role != Leader || !s.members().Contains(id):
		return 0, false
	case id == s.id:
		return s.log.last(), true
	}
	return s.peer(id).match, true
}

// Members returns the current membership.
func (s *Server) Members() Membership { return s.members().Membership }

// Snapshot returns the snapshot that replaces the log before Status.First. Its
// Index is 0 if there is none.
func (s *Server) Snapshot() Snapshot { return s.snapshot }

// Entries returns the log entries from..to, both included. The range must lie
// within the log (see Status). The caller must not modify the entries.
func (s *Server) Entries(from, to uint64) []Entry { return s.log.slice(from, to) }

package raft

// ID identifies a server.
type ID uint64

// None is the ID of no server. As a vote it means "not voted", as a leader "unknown".
const None ID = 0

// EntryKind is the type of a log entry.
type EntryKind uint8

const (
	// Command is a command for the service.
	Command EntryKind = iota
	// NoOp is the empty entry that a new leader appends (section 8).
	NoOp
	// MembershipChange holds an encoded Membership (section 6).
	MembershipChange
)

// Entry is a log entry.
type Entry struct {
	Index uint64 // position in the log, starting at 1
	Term  uint64 // the term in which a leader created the entry
	Kind  EntryKind
	Data  []byte // must not be modified
}

// State is the persistent state of Figure 2, without the log.
type State struct {
	Term uint64 // currentTerm
	Vote ID     // votedFor
}

// Snapshot replaces the log up to and including Index (section 7).
type Snapshot struct {
	Index uint64 // lastIncludedIndex
	Term  uint64 // lastIncludedTerm
	// Members is the membership at Index. An empty value stands for the cluster's
	// initial membership, which a server that was added later may not know.
	Members Membership
	Data    []byte // the service's state; must not be modified
}

// Disk is the saved state that a server starts from.
type Disk struct {
	State    State
	Snapshot Snapshot // Index is 0 if there is none
	// Entries is the log after Snapshot.Index, without gaps.
	Entries []Entry
}

// MessageKind is the type of a Message.
type MessageKind uint8

// Requests and replies of the RPCs in Figures 2 and 13, plus PreVote
// (dissertation, 9.6) and TimeoutNow (dissertation, 3.10).
const (
	PreVote MessageKind = iota + 1
	PreVoteReply
	RequestVote
	RequestVoteReply
	AppendEntries
	AppendEntriesReply
	InstallSnapshot
	InstallSnapshotReply
	TimeoutNow
	endOfKinds
)

var kindNames = [endOfKinds]string{"", "PreVote", "PreVoteReply", "RequestVote", "RequestVoteReply",
	"AppendEntries", "AppendEntriesReply", "InstallSnapshot", "InstallSnapshotReply", "TimeoutNow"}

func (k MessageKind) String() string {
	if k == 0 || k >= endOfKinds {
		return "unknown message"
	}
	return kindNames[k]
}

// IsReply reports whether the message is the reply to an RPC.
func (k MessageKind) IsReply() bool {
	return k == PreVoteReply || k == RequestVoteReply || k == AppendEntriesReply || k == InstallSnapshotReply
}

// Message is the request or the reply of an RPC. Fields that a kind does not use
// are zero.
type Message struct {
	Kind     MessageKind
	From, To ID
	// Term is the sender's currentTerm. In PreVote, and in a PreVoteReply that
	// grants it, Term is the term that the candidate would start.
	Term uint64

	// Index and LogTerm mean
	//	PreVote, RequestVote    lastLogIndex, lastLogTerm
	//	AppendEntries           prevLogIndex, prevLogTerm
	//	AppendEntriesReply      the last index at which the logs match, or, with
	//	                        Reject, the rejected prevLogIndex
	//	InstallSnapshot(Reply)  lastIncludedIndex, lastIncludedTerm
	Index   uint64
	LogTerm uint64

	// Reject denies a vote (PreVoteReply, RequestVoteReply), or reports that the
	// logs do not match at Index (AppendEntriesReply).
	Reject bool

	// Force is set in RequestVote if the leader itself asked for the election.
	// Stickiness then does not apply (dissertation, 4.2.3).
	Force bool

	// Commit is leaderCommit in AppendEntries.
	Commit  uint64
	Entries []Entry

	// HintIndex and HintTerm are set in a rejecting AppendEntriesReply. They are
	// the last position at which the follower's log can still match the leader's.
	HintIndex uint64
	HintTerm  uint64

	// Round numbers the leader's broadcasts within its term, in AppendEntries and
	// InstallSnapshot. The reply echoes it. An echo proves that the follower had
	// seen no newer leader when the round started (section 8).
	Round uint64

	// Offset is where Data belongs in the snapshot. In an InstallSnapshotReply, it
	// is the number of bytes that the follower has. Done marks the last chunk or,
	// in a reply, that the snapshot is installed. Members is the snapshot's
	// membership.
	Offset  uint64
	Done    bool
	Data    []byte
	Members *Membership
}

// Role is a server's role in its current term (Figure 4).
type Role uint8

// Roles. A PreCandidate asks whether it could win before it becomes a Candidate.
const (
	Follower Role = iota
	PreCandidate
	Candidate
	Leader
)

func (r Role) String() string {
	return [...]string{"follower", "pre-candidate", "candidate", "leader"}[r&3]
}

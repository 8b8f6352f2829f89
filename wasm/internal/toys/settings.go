package toys

import (
	"time"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/raft"
)

// Kinds of cluster.
const (
	KindRaft    = "raft"    // a key/value store and a lock, replicated with Raft
	KindLock    = "lock"    // a lock on independent servers, without consensus
	KindDecider = "decider" // a service that depends on a single coordinator
)

// Ops are the operations of clients, by kind of cluster.
var Ops = map[string][]string{
	KindRaft:    {"put", "get", "add", "lock", "unlock", "write"},
	KindLock:    {"lock", "unlock"},
	KindDecider: {"job", "read", "request"},
}

// Values of Settings.Reads, which selects how servers answer a get.
const (
	ReadsLog    = "log"    // the get goes through the log, like a put
	ReadsIndex  = "index"  // the leader answers after a majority confirms its leadership (ReadIndex)
	ReadsLeader = "leader" // any server that believes it is the leader answers; not linearizable
	ReadsAny    = "any"    // any server answers; not linearizable
)

// Values of Settings.Sessions, which selects how servers detect duplicate requests. A session is a client's last
// request and its result. Only SessionsSaved guarantees that no request is executed twice.
const (
	SessionsSaved  = "saved"  // sessions are kept, and included in snapshots
	SessionsMemory = "memory" // sessions are kept, but left out of snapshots
	SessionsNone   = "none"   // duplicates are not detected
)

// Settings contains the options that a learner can change while the cluster runs. All nodes of a cluster share one
// Settings value. After a change, the caller must send the request OpTune to every Raft server.
type Settings struct {
	ElectionMin, ElectionMax time.Duration
	Heartbeat                time.Duration
	PreVote, CheckQuorum     bool
	Persistence              bool   // if false, a restarted server finds an empty disk
	CommitRule               bool   // count replicas only for entries of the current term (Raft paper, 5.4.2)
	RandomTimeouts           bool   // if false, every election timeout is ElectionMin
	MaxPending               int    // the limit on a leader's uncommitted entries; 0 means no limit
	Reads                    string // one of the Reads constants

	SnapshotEvery  int           // the number of entries between two snapshots; 0 disables snapshots
	Sessions       string        // one of the Sessions constants
	Lease          time.Duration // how long a client holds the lock; 0 means until it unlocks
	Fencing        bool          // clients send their fencing token with each "write" operation
	Members        int           // the number of voters, counted from the first server; 0 means all servers
	JointConsensus bool          // membership changes use joint consensus (Raft paper, section 6)

	// Unsafe turns off any of Raft's rules, as in raft.Config. Some rules also have their own setting above, such as
	// Persistence. A rule is off if either this field or its own setting says so.
	Unsafe raft.Rules

	GoOnAlone bool   // for KindLock: clients skip a server that doesn't respond
	Variant   string // for KindDecider: one of the Variant constants

	// FromZero names the first server S0 instead of S1 in messages. It must not change during a run.
	FromZero bool
}

// Default returns the default settings, with all of Raft's safety rules enabled.
func Default() Settings {
	return Settings{
		ElectionMin:    150 * time.Millisecond,
		ElectionMax:    300 * time.Millisecond,
		Heartbeat:      50 * time.Millisecond,
		PreVote:        true,
		CheckQuorum:    true,
		Persistence:    true,
		CommitRule:     true,
		RandomTimeouts: true,
		Reads:          ReadsLog,
		Sessions:       SessionsSaved,
		JointConsensus: true,
		Variant:        VariantMapReduce,
	}
}

// config returns the raft.Config that all servers share. It leaves ID, Seed and Members unset. The fields Off and
// Unsafe list what is disabled, so most settings are negated there.
func (s *Settings) config() raft.Config {
	c := raft.Config{
		ElectionTimeoutMin: s.ElectionMin, ElectionTimeoutMax: s.ElectionMax, HeartbeatInterval: s.Heartbeat,
		MaxUncommittedEntries: s.MaxPending,
		Off: raft.Features{
			PreVote: !s.PreVote, Stickiness: !s.PreVote, CheckQuorum: !s.CheckQuorum,
			BackPressure: s.MaxPending == 0,
			// To stay close to basic Raft, a new leader appends no no-op entry, and followers learn of a commit only
			// from the next AppendEntries. A cluster that sets Members keeps the no-op entry, because without it a new
			// leader could not change the membership immediately.
			NoOp: s.Members == 0, EagerCommit: true,
			// Snapshots are sent whole, as in the lab. The hashes in shared links depend on these messages.
			ChunkedInstall: true,
		},
		Unsafe: s.Unsafe,
	}
	c.Unsafe.CommitCurrentTermOnly = s.Unsafe.CommitCurrentTermOnly || !s.CommitRule
	c.Unsafe.Persistence = s.Unsafe.Persistence || !s.Persistence
	c.Unsafe.RandomTimeouts = s.Unsafe.RandomTimeouts || !s.RandomTimeouts
	c.Unsafe.JointConsensus = s.Unsafe.JointConsensus || !s.JointConsensus
	return c
}

// New returns a factory for the nodes of a cluster of the given kind. Node IDs from 0 to servers-1 are servers, and
// higher IDs are clients.
func New(kind string, servers int, set *Settings) sim.Factory {
	// Capture the initial membership now. Servers learn about later changes from the log, even after a restart.
	voters := set.Members
	if voters == 0 {
		voters = servers
	}

	return func(node, life int, seed uint64) sim.Server {
		client := node >= servers
		switch {
		case kind == KindRaft && !client:
			return newReplica(node, servers, voters, seed, set)
		case kind == KindRaft:
			return newClientNode(node, servers, set, &kvClient{})
		case kind == KindLock && !client:
			return &lockServer{}
		case kind == KindLock:
			return newClientNode(node, servers, set, &lockClient{})
		case client:
			return newClientNode(node, servers, set, &deciderClient{})
		default:
			return newDeciderServer(node, servers, set)
		}
	}
}

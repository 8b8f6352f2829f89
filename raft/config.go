package raft

import (
	"errors"
	"time"
)

// Config identifies a server and sets its behaviour. Only ID is required. Zero
// values mean the default, with every feature turned on.
type Config struct {
	// ID is this server's ID in the cluster. It must not be None.
	ID ID
	// Members is the initial membership of the cluster. Leave it empty for a server
	// that will be added to an existing cluster. Pass the same value at every restart,
	// even after the membership has changed: it still applies to the part of the log
	// before the first change.
	Members Membership
	// Seed determines all random choices. Servers may share a seed, because ID is
	// mixed in.
	Seed uint64

	// ElectionTimeoutMin and ElectionTimeoutMax bound the random election
	// timeout (section 5.2). Defaults: 150 ms and twice the minimum (section 9.3).
	ElectionTimeoutMin time.Duration
	ElectionTimeoutMax time.Duration
	// HeartbeatInterval is the time between a leader's heartbeats. Default: one
	// third of ElectionTimeoutMin.
	HeartbeatInterval time.Duration
	// ClockDrift shortens leases to allow for clocks that run at different speeds:
	// a lease lasts ElectionTimeoutMin - ElectionTimeoutMin/ClockDrift
	// (dissertation, 6.4.1). Default: 10.
	ClockDrift int

	// MaxInflight limits the number of unanswered AppendEntries with entries per
	// follower. Default: 64.
	MaxInflight int
	// MaxMessageBytes limits the command data in one AppendEntries. A single larger
	// command is still sent. Default: 1 MiB.
	MaxMessageBytes int
	// MaxChunkBytes limits the data in one InstallSnapshot. Default: 256 KiB.
	MaxChunkBytes int
	// MaxUncommittedBytes and MaxUncommittedEntries limit how much uncommitted data
	// a leader accepts before it returns ErrBusy. Defaults: 64 MiB and 65536.
	MaxUncommittedBytes   int
	MaxUncommittedEntries int

	// LeaseReads lets a leader answer reads without asking the other servers while
	// its lease lasts. It relies on clocks that differ by no more than ClockDrift, so
	// it is off by default. Set it on all servers or on none: it also makes a follower
	// honor the leader's lease after a restart or a change of term.
	LeaseReads bool

	// Off turns features off.
	Off Features
	// Unsafe turns safety rules off. The cluster can then lose committed commands
	// or stop making progress. Only lessons should use it.
	Unsafe Rules
}

// Features are optional: Raft is safe without them. Setting a field in Config.Off
// turns the feature off, which shows what it is good for.
type Features struct {
	PreVote      bool // ask before raising the term (dissertation, 9.6)
	CheckQuorum  bool // a leader without a majority steps down (dissertation, 6.2)
	Stickiness   bool // grant no vote while a leader is active (section 6; dissertation, 4.2.3)
	NoOp         bool // a new leader appends an empty entry (section 8)
	Pipelining   bool // send more entries before the answer arrives (dissertation, 10.2.1)
	Coalescing   bool // send many entries in one AppendEntries
	FastBackup   bool // skip a conflicting term in one step (end of section 5.3)
	EagerCommit  bool // tell idle followers about a commit before the next heartbeat
	BackPressure bool // return ErrBusy instead of growing without limit

	// ChunkedInstall splits snapshots into chunks (section 7), and lets a follower catch
	// up with one snapshot, as Server.Compact describes. Without it, the leader repeats
	// one whole snapshot until the follower confirms it, and keeps no compacted entries.
	// A follower that was down may then install an obsolete snapshot before the newest
	// one. If transfers take longer than the time between compactions, it never catches up.
	ChunkedInstall bool
}

// Rules are the rules that Raft's safety depends on. RandomTimeouts affects only
// progress. Setting a field in Config.Unsafe turns the rule off.
type Rules struct {
	// CommitCurrentTermOnly: a leader counts replicas only for entries of its
	// own term (section 5.4.2, Figure 8).
	CommitCurrentTermOnly bool
	// ElectionRestriction: a server votes only for candidates whose log is at least
	// as up-to-date as its own (section 5.4.1).
	ElectionRestriction bool
	// Persistence: term, vote and log survive a crash (section 5.2, Figure 2).
	Persistence bool
	// JointConsensus: a change of voters goes through C_old,new (section 6).
	JointConsensus bool
	// RandomTimeouts: election timeouts are random (section 5.2, Figure 16).
	RandomTimeouts bool
	// MajorityQuorum: a quorum is more than half of the voters (sections 5.2 and
	// 5.3). Without this rule, it is one voter fewer, such as two of five. This affects
	// every use of a quorum, including elections, PreVote, commits and reads.
	MajorityQuorum bool
	// OneVotePerTerm: a server votes for at most one candidate in a term (section 5.2).
	OneVotePerTerm bool
	// ConsistencyCheck: a follower accepts entries only if the entry before them has
	// the same term in its log as in the leader's (section 5.3). Without this rule,
	// any entry at that index is enough.
	ConsistencyCheck bool
}

// withDefaults fills in defaults and returns an error for invalid values.
func (c Config) withDefaults() (Config, error) {
	duration := func(d *time.Duration, def time.Duration) {
		if *d == 0 {
			*d = def
		}
	}
	number := func(n *int, def int) {
		if *n == 0 {
			*n = def
		}
	}
	duration(&c.ElectionTimeoutMin, 150*time.Millisecond)
	duration(&c.ElectionTimeoutMax, 2*c.ElectionTimeoutMin)
	duration(&c.HeartbeatInterval, c.ElectionTimeoutMin/3)
	number(&c.ClockDrift, 10)
	number(&c.MaxInflight, 64)
	number(&c.MaxMessageBytes, 1<<20)
	number(&c.MaxChunkBytes, 256<<10)
	number(&c.MaxUncommittedBytes, 64<<20)
	number(&c.MaxUncommittedEntries, 1<<16)
	if c.Off.Pipelining {
		c.MaxInflight = 1
	}

	switch {
	case c.ID == None:
		return c, errors.New("raft: Config.ID is 0: use a positive number")
	case c.ElectionTimeoutMin < 0 || c.ElectionTimeoutMax < c.ElectionTimeoutMin:
		return c, errors.New("raft: ElectionTimeoutMin must not be negative or above ElectionTimeoutMax")
	case c.HeartbeatInterval <= 0 || c.HeartbeatInterval >= c.ElectionTimeoutMin:
		return c, errors.New("raft: HeartbeatInterval must be positive and below ElectionTimeoutMin: " +
			"otherwise followers time out between heartbeats")
	case c.ClockDrift < 1 || c.MaxInflight < 1 || c.MaxMessageBytes < 1 || c.MaxChunkBytes < 1 ||
		c.MaxUncommittedBytes < 1 || c.MaxUncommittedEntries < 1:
		return c, errors.New("raft: a limit in Config is negative: use 0 for the default")
	}
	return c, c.Members.check()
}

package wire

// ServerConfig is what a test sets for its servers when they start.
type ServerConfig struct {
	// SnapshotEvery asks the service to take a snapshot whenever it has applied an index
	// that is divisible by this number; 0: never. It is for labs that grade only Raft.
	SnapshotEvery int
	// MaxRaftState is the size of the log in bytes from which a student's service takes
	// snapshots; 0: never.
	MaxRaftState int
	// Component is the only package of the student's to run, such as "rsm"; "": all.
	Component string
	// GroupSize divides the servers into groups of this size, each with its own Raft; 0: one
	// group.
	GroupSize int
	// Preempt makes goroutines yield at lock operations and calls: 0 never, 1 sometimes,
	// 2 with additional sleeps of up to 5 ms, 3 with messages that arrive at the same time, and 4 each
	// time, with such messages.
	Preempt int
	// SlowPolls delays the calls of a loop that repeats them without a pause.
	SlowPolls bool
}

// BootSlowPolls is the bit for ServerConfig.SlowPolls in the Flag of EvBoot.
const BootSlowPolls = 1 << 7

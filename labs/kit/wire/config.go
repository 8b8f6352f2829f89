package wire

// ServerConfig holds the settings with which a test starts its servers.
type ServerConfig struct {
	// SnapshotEvery makes the kit's service take a snapshot whenever it applies an index that is a multiple of this
	// number. 0 means never. It is for labs that grade only Raft.
	SnapshotEvery int

	// MaxRaftState is the size of the saved Raft state, in bytes, at which a student's service must take a snapshot. 0
	// means never.
	MaxRaftState int

	// Component names one of the student's packages, such as "rsm", to test alone, without the service on top of it. If
	// Component is empty, the whole server runs.
	Component string

	// GroupSize divides the servers into Raft groups of this size. If it is 0, all servers form one group.
	GroupSize int

	// Preempt controls how goroutines are preempted at lock operations, RPCs and saves:
	//
	//	0  never
	//	1  they sometimes yield
	//	2  they sometimes yield, or sleep for up to 5 ms
	//	3  as 2, and several messages can arrive at the same time
	//	4  they always yield, and several messages can arrive at the same time
	Preempt int

	// SlowPolls delays the RPCs of a loop that repeats them without sleeping in between.
	SlowPolls bool

	// Habits lists the ways in which the test imitates the tester of MIT's course.
	Habits Habits
}

// BootSlowPolls is the bit for ServerConfig.SlowPolls in the Flag of EvBoot.
const BootSlowPolls = 1 << 7

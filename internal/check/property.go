package check

import (
	"fmt"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/tester"
	"github.com/raftlab/raftlab/internal/sim/wronglog"
)

// Property is the name of a property that a cluster must have. Reports show it.
type Property string

// Safety properties. They must never be violated.
const (
	ElectionSafety        Property = "Election Safety"
	StateMachineSafety    Property = "State Machine Safety"
	LeaderCompleteness    Property = "Leader Completeness"
	ApplyOrder            Property = "Apply Order"
	ApplyIntegrity        Property = "Apply Integrity"
	TermMonotonicity      Property = "Term Monotonicity"
	DurableTerm           Property = "Durable Term"
	SnapshotIntegrity     Property = "Snapshot Integrity"
	StartContract         Property = "Start Contract"
	CommitWithoutMajority Property = "Commit Without Majority"
	Linearizability       Property = "Linearizability"
	ExactlyOnce           Property = "Exactly Once"
	LostUpdate            Property = "Lost Update"
	StaleRead             Property = "Stale Read"
	MutualExclusion       Property = "Mutual Exclusion"
	FencingToken          Property = "Fencing Token"
	ShardAssignment       Property = "Shard Assignment"
	VoteOnce              Property = "Vote Once"          // only checked for the reference Raft
	LogMatching           Property = "Log Matching"       // only checked for the reference Raft
	LeaderAppendOnly      Property = "Leader Append-Only" // only checked for the reference Raft
)

// Liveness properties. Something must happen in time.
const (
	LeaderElected   Property = "Leader Elected"
	Agreement       Property = "Agreement"
	LeaderStability Property = "Leader Stability"
	Recovery        Property = "Recovery"
	StartReturns    Property = "Start Returns"
	ClientProgress  Property = "Client Progress"
	KillStops       Property = "Kill Stops"
)

// Budgets. The program must stay within limits, such as a maximum number of RPCs.
const (
	RPCBudget  Property = "RPC Budget"
	ByteBudget Property = "Byte Budget"
	LogSize    Property = "Log Size"
	Work       Property = "Work"
	// NoEmptyEntry is a requirement of the MIT tests: every log index must hold a command, so a leader must not commit
	// a no-op entry.
	NoEmptyEntry Property = "No Empty Entry"
	// NoSharedVariable means that a service must not share data between nodes through a package variable. In the
	// simulator, each node has its own copy of such variables, except for simple counters.
	NoSharedVariable Property = "No Shared Variable"
)

// Faults. The program must not crash or hang.
const (
	NoPanic    Property = "No Panic"
	NoDeadlock Property = "No Deadlock"
	NoBusyLoop Property = "No Busy Loop"
	Memory     Property = "Memory"
	NoExit     Property = "No Exit"
	Output     Property = "Output"
)

// Kind is the group to which a property belongs.
type Kind string

// Kinds of property.
const (
	Safety   Kind = "safety"   // something forbidden happened
	Liveness Kind = "liveness" // something did not happen in time
	Budget   Kind = "budget"   // the program used too much of a resource, such as RPCs
	Fault    Kind = "fault"    // the program crashed or got stuck
	Engine   Kind = "engine"   // an error in the grader, not in the student's code
)

var kinds = map[Property]Kind{
	ElectionSafety: Safety, StateMachineSafety: Safety, LeaderCompleteness: Safety, ApplyOrder: Safety,
	ApplyIntegrity: Safety, TermMonotonicity: Safety, DurableTerm: Safety, SnapshotIntegrity: Safety,
	StartContract: Safety, CommitWithoutMajority: Safety, VoteOnce: Safety, LogMatching: Safety,
	LeaderAppendOnly: Safety, Linearizability: Safety, ExactlyOnce: Safety, LostUpdate: Safety,
	StaleRead: Safety, MutualExclusion: Safety, FencingToken: Safety, ShardAssignment: Safety,

	LeaderElected: Liveness, Agreement: Liveness, LeaderStability: Liveness, Recovery: Liveness,
	StartReturns: Liveness, ClientProgress: Liveness, KillStops: Liveness,

	RPCBudget: Budget, ByteBudget: Budget, LogSize: Budget, Work: Budget, NoEmptyEntry: Budget, NoSharedVariable: Budget,

	NoPanic: Fault, NoDeadlock: Fault, NoBusyLoop: Fault, Memory: Fault, NoExit: Fault, Output: Fault,
}

// Known reports whether p is the name of a property.
func Known(p Property) bool { return kinds[p] != "" }

// KindOf returns the kind of p, or Engine if p is unknown.
func KindOf(p Property) Kind {
	if k := kinds[p]; k != "" {
		return k
	}
	return Engine
}

// faultProperties maps each kind of sim.Fault to the property that it violates.
var faultProperties = map[string]Property{
	sim.FaultPanic: NoPanic, sim.FaultStack: NoPanic, sim.FaultProtocol: NoPanic, sim.FaultExit: NoExit,
	sim.FaultSpin: NoBusyLoop, sim.FaultWork: Work, sim.FaultMemory: Memory, sim.FaultDeadlock: NoDeadlock,
	sim.FaultOutput: Output,
}

// A Violation describes when and how a run violated a property.
type Violation struct {
	Property Property
	Time     sim.Time
	Server   int // the node that violated the property, or -1
	Peer     int // another server that is involved, or -1
	Message  i18n.Text
	Expected i18n.Text
	Found    i18n.Text
	Stack    string // stack trace of the server that crashed or hangs
	// Logs is set if the test compared a server's log with the log that it expected.
	Logs *wronglog.LogComparison
	// Period is set for an exceeded budget, such as too many RPCs. The usage was measured from Time-Period to Time.
	// Period is 0 if that interval is unknown.
	Period sim.Time
	// Rollback means that Raft delivered a snapshot that is older than the service's current state. With
	// Settings.AllowRollback, the run can continue after such a violation.
	Rollback bool
	// Check names the check that found the violation, if some of the course's testers lack that check. Otherwise it is
	// "". With Settings.Tolerate, the run can continue after such a violation.
	Check tester.Check
	// History is the smallest set of client operations that shows the violation, in the
	// order of their calls.
	History []Operation
	// OperationID is the Operation.ID of the client operation that timed out. It is 0 for all other violations,
	// because IDs begin at 1.
	OperationID uint64
	// JudgedID is the Operation.ID of the operation whose result or duration the check rejected, or 0. If several
	// operations contradict each other, it is the one that returned last.
	JudgedID uint64
}

// Operation is an operation that a client sent to a service. Times are virtual.
type Operation struct {
	ID        uint64   `json:"id"`     // the operation's ID in the trace
	Client    string   `json:"client"` // "C0", or "S0" if the test called a server directly
	Call      sim.Time `json:"call"`
	Return    sim.Time `json:"return"` // -1 if the operation did not return
	Operation string   `json:"operation"`
	Result    string   `json:"result"`
}

func (v *Violation) Error() string {
	return fmt.Sprintf("%s: %s", v.Property, v.Message)
}

// NodeName returns the name of node n in reports, such as "server 1" or "client 0". Clients are numbered after the
// servers. The number of servers may be given as 0 if the cluster has no clients.
func NodeName(n, servers int) i18n.Text {
	if servers > 0 && n >= servers {
		return i18n.Sprintf("client %d", "客户端 %d", n-servers)
	}
	return i18n.Sprintf("server %d", "服务器 %d", n)
}

// ShortName is like NodeName, but returns the name for diagrams and tables, such as "S1" or "C0".
func ShortName(n, servers int) string {
	if servers > 0 && n >= servers {
		return fmt.Sprintf("C%d", n-servers)
	}
	return fmt.Sprintf("S%d", n)
}

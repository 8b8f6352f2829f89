// Package request defines the operations that a test can request from any Raft server. The documentation of
// sim.Request lists their arguments and results.
//
// Every switch or map over these operations must list all of them, even the ones that it ignores.
// TestEachReaderKnowsEachRequest enforces this, so after you add an operation, the test shows each place that needs an
// update.
//
// A new operation also needs an encoding in labs/kit/wire, a handler in labs/kit/guest, and a Starlark method in
// internal/lab/script/cluster.go, through which tests call the operation.
package request

// An Op is the name of an operation, as used in sim.Request.Op and sim.Record.Name. Trace files store these names, so
// they must not change. Any other name is an operation of a service's client, or of the reference Raft.
type Op string

const (
	Start    Op = "start"    // call Start
	Snapshot Op = "snapshot" // call Snapshot
	Pause    Op = "pause"    // stop reading applyCh
	Resume   Op = "resume"   // read applyCh again
	Dump     Op = "dump"     // list the locks and the goroutines
	Kill     Op = "kill"     // call Kill

	BeginHolds Op = "begin holds" // start to pause some goroutines for seconds
	EndHolds   Op = "end holds"   // resume all paused goroutines
)

// Is reports whether a string, such as sim.Request.Op or sim.Record.Name, names the operation op.
func (op Op) Is(name string) bool { return name == string(op) }

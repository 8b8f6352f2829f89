// Package request names what a test can ask of any Raft server. sim.Request says what each request does.
//
// A switch or a map over requests lists all of them, also those that it ignores. So after you add one,
// TestEachReaderKnowsEachRequest names the places that need a decision.
package request

// An Op is the Op of a sim.Request, and the Name of its record. Traces store these texts, so they can't change.
// Any other text is an operation of a service's client, or of the reference Raft.
type Op string

const (
	Start    Op = "start"    // call Start
	Snapshot Op = "snapshot" // call Snapshot
	Pause    Op = "pause"    // stop reading applyCh
	Resume   Op = "resume"   // read applyCh again
	Dump     Op = "dump"     // list the locks and the goroutines
	Kill     Op = "kill"     // call Kill

	BeginHolds Op = "begin holds" // hold some goroutines for seconds
	EndHolds   Op = "end holds"   // let them all continue
)

// Is reports whether a request or a record with this name is op.
func (op Op) Is(name string) bool { return name == string(op) }

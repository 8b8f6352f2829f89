// Package guest is the runtime inside a student's WebAssembly module. It creates the student's server, delivers events
// to it, and reports its effects, such as RPCs and saves. Its counterpart in the grader, which runs the module, is
// called the host. Package wire defines the messages between the two.
//
// Each instance of the module is one node: a server or a client. The package knows the lab's API and the host's
// functions, but nothing about the network or the tests.
//
// # Linking a student's server
//
// Each lab has an adapter, which becomes the module's package main. It passes the student's constructors to [Main]:
//
//	func main() {
//		guest.Main(guest.Program{Server: func(e *guest.Env) *guest.Node {
//			applyCh := make(chan raftapi.ApplyMsg)
//			e.Apply(applyCh)
//			return guest.RaftNode(raft.Make(e.Peers, e.Me, e.Persister(), applyCh))
//		}})
//	}
//
// The grader generates a call of [Handlers] that lists the RPC handlers. It copies labrpc, labgob, raftapi, kvapi and
// tester to the paths that the student's code imports, and the kit's other packages to raftlabkit/. The module is
// built with:
//
//	GOOS=wasip1 GOARCH=wasm go build -buildmode=c-shared -trimpath -buildvcs=false -ldflags=-checklinkname=0
//
// The last flag allows the use of private symbols of Go's runtime. The host needs the names of functions, so
// -ldflags=-s doesn't work.
//
// # How a step ends
//
// A step is the handling of one event. It must end exactly when all goroutines are blocked, but Go has no API for
// that. So the function step, which the host calls, waits for a special file. Go's scheduler polls files only when no
// goroutine can run, and the poll's timeout tells the host when the server's next timer is due. The host then declares
// the file ready.
//
// Before step returns, it wakes the observer, a goroutine that calls GetState to learn the server's term and role. No
// other goroutine can run at that point, so step normally only has to yield once. That saves a second poll, which
// costs as much as a small step. If GetState blocks or wakes other goroutines, step waits for the file again. Later
// steps skip the observer for as long as it is blocked.
//
// # Package variables
//
// The course's tests run all clerks in one process, and some solutions take their clerk IDs from a package variable.
// Here, each node has its own memory. Two mechanisms keep such IDs distinct:
//
//   - Integers that the code only adds to are shared between nodes, and survive crashes (counters.go).
//   - Each client first creates an idle clerk for every client with a lower number. This covers any other variable, as
//     long as only constructors change it. Constructors of locks and of the newer shard clerks may send requests, so
//     their adapters do this only if the package has variables.
//
// No other variables are shared, because servers could then remember their state without saving it.
//
// # Builds
//
// Build tags select how the package talks to the host:
//
//	host_wasip1.go    the WebAssembly sandbox, which gives all verdicts
//	record_wasip1.go  the sandbox, while it records a run for the debugger (raftlabrecord)
//	host_debug.go     a native process that replays that run (raftlabdebug)
//	host_race.go      a native process with Go's race detector (raftlabrace)
//	host_native.go    stubs for all other builds
package guest

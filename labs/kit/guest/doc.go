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
// The grader parses the comment at the top of an adapter, which lists the packages and functions that the student
// writes. It replaces short imports such as "raft" with the student's packages. A trailing comment such as "if lock has
// variables" is a condition: the grader drops the line unless the condition holds.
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
// Before the function step returns, it wakes the observer, a goroutine that calls GetState to learn the server's term
// and role. All other goroutines are blocked at that point, so yielding once is normally enough to let the observer
// finish. That saves a second poll, which costs as much as a small step. The function waits for the file again in three
// cases: GetState blocked, GetState woke other goroutines, or the scheduler resumed the yielding goroutine first, as it
// does every 61st time. Later steps skip the observer for as long as it is blocked.
//
// # Package variables
//
// MIT's tests run all clerks in one process, and some solutions take their clerk IDs from a package variable.
// Here, each node has its own memory. Two mechanisms keep such IDs distinct:
//
//   - Integers that the code only adds to are shared between nodes, and survive crashes (counters.go).
//   - Each client first creates an unused clerk for every client with a lower number. This works for any kind of
//     variable, as long as only constructors change it. The constructors of locks and of the newer shard clerks may
//     send requests, so their adapters create unused ones only if the student's package has variables.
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
//	host_native.go    stubs for all other builds
//
// # Paused goroutines
//
// holds.go pauses random goroutines for up to 4.5 s, as an overloaded computer may. The names in the code call such a
// pause a hold. Pauses expose code that acts on outdated state. The sleeps of sched.Point can miss such code, because
// they last at most 5 ms, which is too short for an election.
//
// A pause can begin at any call of sched.Point outside of critical sections. A pause inside a critical section would
// stop the whole server. Considering a pause needs a costly stack trace, so a server that calls sched.Point often
// considers a smaller share of the calls.
//
// # Loops that repeat an RPC
//
// polls.go slows down a loop that repeats an RPC without sleeping. On a real computer, the work that such a loop causes
// also delays its next iteration. In the simulation, work takes no time, so the loop would use up the run's fuel (its
// computation budget).
//
// A call counts as back-to-back if it begins at the same virtual time at which another call of its method returned.
// After too many such calls to one receiver, each further call is delayed, and the student's report shows the loop's
// stack as advice. The delay depends on the number of calls and not on fuel, because adding a print statement or using
// the native debugger must not change a run.
//
// The counts start over when the node makes progress. A save resets the counts of Raft's RPCs, and a new client
// operation resets the counts of all other RPCs.
//
// # Other files
//
// host_wasip1.go connects a server in the WebAssembly sandbox to the host, which is the part of the grader that runs
// the module. The host calls step for each event, and the server reports its effects through imported functions.
//
// norecord_wasip1.go contains empty versions of the hooks in record_wasip1.go, for builds that don't record a run for
// the debugger.
//
// rpc.go sends a node's RPCs to the simulated network, and dispatches incoming RPCs to the student's handlers.
//
// server.go starts a node, and dispatches the events that it receives from the host (the grader). "Make" stands for any
// of the student's constructors, such as raft.Make or MakeClerk.
//
// state.go formats the fields of a student's server as text, so that the grader can show them.
package guest

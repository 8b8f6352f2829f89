// Package live is the native debugger behind grade debug --editor. It repeats a run with all of the student's servers
// in one native process, so that Delve can stop them at breakpoints. The package serves raftlab itself, and is not
// meant for use by other modules.
//
// [Prepare] creates a [Session] for a run, and [Session.Debug] starts Delve. The simulator stays in the grader's
// process and sends the servers one event at a time. While a server is stopped, the simulation waits and no virtual
// time passes. The session also sets automatic breakpoints at the events that led to the failure. It knows nothing
// about editors or command lines.
//
// Only the WebAssembly sandbox gives verdicts, because Go's native runtime draws random numbers and reads the clock
// differently on each system. To reproduce a failure, the native run replays the random numbers and the goroutine
// order that were recorded in the sandbox. It can still miss bugs that depend on nanoseconds or on the memory limit.
// [Session.Same] reports whether the two runs agree.
//
// Native servers are not isolated from the machine, so this package must only run code that its user trusts.
package live

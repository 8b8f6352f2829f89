// Package exectrace records an execution trace of a simulated run: the statements that each goroutine executes, the
// changes to each server's variables, and the simulator's records in between. The symptom of a bug often appears
// seconds after its cause, so the grader repeats a failed run with this package and then searches the trace for the
// cause. Of Raft, the package knows only Start and ApplyMsg.
//
// Tracing needs no second build. Package instrument inserts a probe, which is a call to the host, before each basic
// block of the compiled WebAssembly module. [Code] parses the student's source and maps each block to its [Statement]
// values. A [Recorder] handles the probes and builds a [Trace]. [Live] is a lighter alternative that keeps only a
// server's latest step.
//
// Two kinds of records tell whose work a statement is, so that no analysis has to guess. A [Goroutine] has the go
// statement that started it, or the request that it handles. A [Request] has the goroutines at both ends, and its
// [Fate]. The probes for them are in Go's runtime and in the kit's dispatch of requests. If a service queues its
// messages from Raft, a [Takeover] names the goroutine that applies one. Probes in the kit's locks tell who waits for
// whom at the end of the trace ([Trace.FinalHolders]).
//
// Variables are read directly from the module's memory, with the help of the type descriptors that the Go compiler
// stores there. No extra code runs in the server, so tracing doesn't change the run. For Raft, the trace follows the
// fields of the server struct ([Variable]). For a service, it follows everything that is reachable from the server
// instead ([State]), and the commands that pass between the service and its Raft ([Log]).
//
// # Limits
//
//   - The compiler merges and reorders small statements, so they can be missing or out of order.
//   - Where two branches join, a block can have a line of the code that was skipped.
//   - Variables are read only between blocks, and local variables are never read.
//   - A log in a map is read like a slice, from its lowest index to its first gap.
//   - A service's state lacks the contents of a sync.Map, and of large maps and slices that aren't about strings.
//   - Reading memory depends on Go's private layout of types, maps and goroutines, which a new Go release can change.
//   - Recording stops at a limit, so a trace may cover only the beginning of a run. The limit counts work instead of
//     time, so that reports don't depend on the machine.
package exectrace

// Package racedetector finds data races in a student's program while it runs in the WebAssembly sandbox. It knows
// nothing about Raft or the lab's tests.
//
// [Prepare] inserts probes, which are calls to the host, into the compiled module. They report memory accesses and the
// calls that synchronize goroutines. Probes change no memory, so a run is the same as without them. [Program.Check]
// then works in three phases:
//
//  1. The first pass runs the test with one detector for each server (detector.go). The detector tracks the
//     happens-before order with vector clocks (clocks.go, edges.go, channels.go), and keeps the recent accesses to
//     each word in shadow memory (shadow.go). Two unordered accesses, of which at least one writes, are a conflict.
//  2. If there are conflicts, a second pass repeats the run. At the conflicting accesses, it collects the stacks and
//     the held locks (collector.go), and the path from the server's struct to the address (memory.go).
//  3. Each conflict becomes a [Race] (describe.go) with a variable name (names.go), source lines (lines.go,
//     mentions.go, source.go) and advice (advice.go).
//
// # Accesses and edges
//
// Probes report the loads, stores, copies and map operations of the student's functions, of the RPC codec labgob, and
// of a few libraries such as slices. A send in the student's code counts as a read of the channel, and a close as a
// write. The detector keeps four accesses for each word, and forgets all accesses at a garbage collection.
//
// Happens-before edges come from go statements, channels, select, timers, atomics, semaphores, sync.Cond, sync.Pool,
// iter.Pull and mutexes. Once, WaitGroup, sync.Map and context are built from these.
//
// The kit is our code inside the student's program. It provides the mutexes, and calls the student's methods for each
// event, such as an RPC. Each event gets a fresh clock, and the kit adds only three orderings: Make precedes all
// events, a client's operations follow each other, and Snapshot follows the messages that the service received.
//
// # No false positives
//
// A reported race must be real. So every approximation either forgets an access or adds an edge, and both can only
// hide a race. A missing edge, in contrast, would invent a race. Prepare therefore fails if a function in
// goruntime.Hooks is missing, is inlined or has unexpected arguments. For the same reason, a check stops before it has
// seen so many probes that the browser would start to drop them. To show that each kind of edge is needed, the tests
// turn it off, and expect a false report about correct code.
//
// Servers with planted races are in grader/testdata/races and races-kv.
//
// The server's memory is untrusted, so all work on it is bounded.
//
// # Races that the detector misses
//
//   - It watches the student's code, labgob, slices, maps, sort, container and math/rand. It misses memory that only
//     another package reads or writes, such as a shared bytes.Buffer, or the elements of a slice that is passed to fmt
//     or encoding/json.
//   - It misses Rand.Seed, the generator ChaCha8, and the reads that == makes in arrays.
//   - It misses a WaitGroup.Add that races with Wait, and a mutex or a sync.Map that is overwritten while in use.
//   - It misses some races between goroutines that also share a channel: if the channel is buffered, or if a select has
//     tried to send on it and has taken another case.
//   - It misses some races between accesses that are far apart in time.
//   - In most tests, it calls Kill only after the run, and delivers no more messages. So it misses races in code that
//     only runs when an RPC or a reply reaches a killed server.
//   - log.Printf can hide a race, because goroutines that log wait for each other.
//
// For the labs up to 2025, the check calls Kill after each run, as MIT's tests do, and then watches each server for one
// more second of virtual time.
//
// # Why this design
//
// Go's own race detector needs a C compiler, runs the student's code with the user's privileges, and cannot repeat a
// run. Instrumenting the source would need a second build, whose runs would differ from the graded ones. Locksets and
// static analysis give false positives for designs that use channels or atomics. Vector clocks need no unlucky timing,
// only both accesses in the same run, so a few tests find most races.
//
// The grader reports a race as advice, which costs no points, because many finished solutions contain one and MIT's
// tests can miss it.
package racedetector

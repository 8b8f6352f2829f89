// Package host is the sandbox: it runs a student's compiled WebAssembly module as a simulated server. Each server and
// each client is a separate WebAssembly instance that runs in virtual time. The package knows nothing about Raft, the
// network, the tests or the origin of a module.
//
// Start with [Compile], and pass the result of [Module.Factory] to sim.Config.
//
// # Steps
//
// A module consists of the student's code and the kit (labs/kit), which replaces the course's RPC and storage
// libraries and talks to this package. In a step, the host passes one event to the module, such as a message or a
// timer tick, and runs it until all goroutines are blocked. The step returns effects, such as messages, saves and
// output, and the deadline of the next timer.
//
// The main types are:
//
//   - Module, the compiled code, which many simulations can share.
//   - server, one incarnation of a node. It implements sim.Server.
//   - process, the operating system that the program sees: clocks, random numbers, output, and a small file system in
//     memory.
//   - engine and instance, which hide the WebAssembly runtime.
//
// Native programs use the runtime wazero, which generates machine code without cgo. With GOOS=js, the engine is the
// runtime of the browser or of Node, and engine_js.mjs is its JavaScript half. Both engines must give identical runs.
//
// # Why WebAssembly
//
// To repeat a run, the grader must control a program's clock, random numbers and scheduler. To run untrusted code, it
// must control everything else too. WebAssembly provides both, in the terminal and in the browser, and lets a crash
// discard a server's memory at any point. The alternatives fall short:
//
//   - Native code under testing/synctest has no seeded schedule, no crash inside a step and no isolation, and its
//     servers share package variables.
//   - A fork of Go would keep students from using the Go that they have installed.
//   - Containers are slow, not deterministic, and missing on many laptops.
//
// # Fuel
//
// A spinning program must stop at the same point on every machine, so work is measured in fuel instead of real time.
// One unit of fuel is about one loop iteration. Package instrument adds the code that counts it. When the fuel runs
// out, the stack trace names the spinning line. In contrast, wazero's own cancellation is much slower, uses the wall
// clock, and gives no stack trace.
//
// [Options] limits the fuel of each step and of each run. The limits leave room for wasteful solutions, and for a
// garbage collection within one step. Saved, sent and printed bytes cost fuel too, which bounds the memory that a run
// needs in the host. Runs share no budget, so a verdict doesn't depend on what else ran.
//
// Virtual time barely advances within a step, and WebAssembly can't preempt a goroutine. A polling loop would
// therefore always run out of fuel, although it only slows down MIT's tests. To avoid that, package submission makes
// possibly endless loops sleep after a few thousand iterations, and the kit delays RPCs that are repeated without a
// pause.
//
// # Scheduling
//
// A goroutine runs until it blocks, so no other goroutine would ever run between an Unlock and the next Lock. The
// kit's locks, RPCs and saves therefore yield or sleep, as the seed decides. Package instrument also lets the kit
// shuffle Go's run queue.
//
// # Faults
//
// A server that fails ends with a sim.Fault effect. The effect's Text is the kind of fault, such as sim.FaultPanic.
// Its Data is a message and a stack trace in Go's format, without the frames of Go's runtime and of the kit. Verdicts
// never quote an engine's error messages, because they differ between engines.
//
// # Speed
//
// Grading one submission starts over a thousand servers, so the wazero engine resets and reuses stopped instances.
// Each server still initializes Go's runtime itself, because starting from an initialized snapshot would give all
// servers the same random seeds and time. Machine code is cached on disk. Package instrument and the command
// fastwazero describe further optimizations.
//
// Binaryen, inlining, huge pages, tracking dirty pages and rarer garbage collections don't make grading faster.
//
// # Bugs in an engine
//
// Wrong machine code fails a correct program in the same way every time, so no check of determinism finds it. The
// tests in grader/internal/acceptance/compare therefore compare the output of many programs on each engine with their
// output in native Go. They can't cover everything, and wazero has an open report of wrong code that Go programs may
// be able to reach. So "grade batch verify --interpreter" repeats failing runs without machine code, using
// [Options.Interpreted]. The interpreter runs the same instrumented module, so it can't reveal a bug in package
// instrument or in Go's compiler.
package host

// Package compare checks that programs compute the same results in the sandbox as in native Go. Only tests use it.
//
// If a WebAssembly engine generates wrong machine code, a correct submission fails in the same way every time, so no
// check of determinism notices the problem. This package therefore builds programs like a student's server, with
// rewritten loops and instrumented code, and compares their output with that of a native build.
//
// A [Program] prints its results. There are three sources of programs:
//
//   - [Conditions] combines terms such as x&y with every comparison and kind of branch.
//   - [Random] generates arithmetic, shifts, conversions, slices, maps, switches, loops, closures and defer statements
//     from a seed.
//   - [FromGo] reads the test programs of the installed Go release.
//
// [Submission] packs many programs into one student's folder, because a build costs more than a run. [RunNative] and
// [Run] return the output of each program.
//
// The tests run the programs on wazero's compiler (original or patched, depending on the Go workspace) and on the
// browser's engine in Node. Each program runs with and without the instrumentation that records executed code.
// Generated programs also run on wazero's interpreter, which is too slow for Go's test programs. All engines must use
// the same amount of fuel, the sandbox's measure of computation.
//
// Many of Go's test files are skipped, mostly because they aren't meant to be run, have several packages, or are for
// other systems. testdata/limits.txt lists the few that need more fuel, memory or stack than a server gets.
//
// These programs can't cover everything. If a verdict is in doubt, "grade batch verify --interpreter" repeats the
// failing runs without machine code. It uses the same instrumented module, so it can't reveal a bug in the
// instrumentation or in Go's compiler.
//
// The package drives servers directly. It must not depend on the labs' tests or on the internals of an engine.
package compare

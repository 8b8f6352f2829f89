// Package host runs a student's compiled module as a simulated server. Each server is a
// separate WebAssembly instance that runs in virtual time. The package translates
// everything that the program does into effects.
//
// It knows how to talk to modules linked with labs/kit. It knows nothing about Raft, the
// network, the tests or the origin of a module.
//
// Start with [Compile] and pass [Module.Factory] to sim.Config. Only the files named
// engine_* depend on a WebAssembly runtime: wazero in native programs, and the JavaScript
// runtime of the browser or of Node for GOOS=js. The JavaScript half is engine_js.mjs.
//
// # Faults
//
// A server always ends with a sim.Fault effect. Its Text is one of the sim.Fault
// constants, and its Data is a message and a stack trace in Go's format, without frames
// of Go's runtime and of the kit.
//
// Nothing depends on real time. The duration of a step is limited by fuel (see
// grader/internal/sandbox/host/instrument), so a verdict is the same on every machine.
package host

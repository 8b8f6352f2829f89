// Package kit contains the source code that is compiled into the module of a student's server: the
// packages of the lab's framework, and the runtime that turns a Go program with goroutines into one
// deterministic server of the simulation.
//
// It does not build or run modules: see grader/build and grader/internal/sandbox/host.
package kit

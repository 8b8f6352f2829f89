// Package build compiles a source tree of package submission to the WebAssembly
// module that runs as a student's server, with the installed Go.
//
// It knows the go command, its caches and its limits. It must not know the rules
// for submitted code, the tests or how a module is run; and it must never run
// anything that the student wrote.
//
// Start with [Build]. [Commands] plans the same build for a host without the go
// command. Whatever goes wrong is a [*submission.Error].
//
// # Go releases
//
// It needs Go 1.24 or newer, and the Module names the release. Before the first build with a
// release, Options.SelfTest checks a small server.
//
// # Reproducibility
//
// The same sources and the same Go release give the same bytes, wherever the
// folder, the cache and the temporary files are.
package build

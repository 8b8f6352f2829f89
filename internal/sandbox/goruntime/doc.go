// Package goruntime lists the private names of Go that raftlab needs: the runtime symbols that
// the sandbox uses (symbols.go), the runtime functions that the race detector watches (hooks.go), the names of
// the runtime's errors in a panic's output (panics.go), and patches of the standard library for native builds and for
// the debugger (patch.go).
//
// Any Go release can break these dependencies. The tests compare the symbols and patches with the installed
// release, and the script .ci/other-go runs the tests with another release.
//
// The folder "patches" contains txtar archives with these sections:
//
//	-- append FILE --   adds the text to the end of FILE
//	-- find FILE --     finds the text, which must occur exactly once
//	-- try FILE --      is like find, but skips the patch instead of failing
//	-- insert --        adds lines after the lines that were found
//	-- replace --       replaces the text that was found, which may be part of a line
package goruntime

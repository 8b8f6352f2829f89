// Package goruntime holds what raftlab needs from the private parts of Go: the symbols of the runtime
// that the sandbox uses, and the patches of the standard library for native builds. Any Go release can
// break them. .ci/other-go tries them with another release.
//
// The folder patches contains txtar archives with these sections:
//
//	-- append FILE --   adds the text to the end of FILE
//	-- find FILE --     finds the text, which must occur exactly once
//	-- try FILE --      is like find, but skips the patch if it doesn't fit
//	-- insert --        adds lines after the lines that were found
//	-- replace --       replaces the text that was found, which may be part of a line
package goruntime

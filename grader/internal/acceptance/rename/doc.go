// Package rename renames the RPC methods, message types and message fields of a Raft server, without changing its
// behavior. Students choose these names freely, so tests use the package to show that no verdict depends on them. It
// knows nothing about building or grading programs.
//
// [Server] type-checks the source (load.go), finds the names to replace (symbols.go), chooses new names in a [Style]
// (names.go), and rewrites the source. It then type-checks the result, and verifies that every identifier still refers
// to the same declaration.
//
// Line numbers, comments, struct tags and the server's own variables are preserved.
package rename

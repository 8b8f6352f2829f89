// Package coreraft wraps raftlab's own Raft (package raft, called the core) in the API of a student's Raft. With
// --raft reference, it replaces the student's Raft, so that a service can be graded on a correct one.
//
// The package is compiled into the student's module, and uses labrpc and the Persister like a student's Raft. So the
// simulator handles its crashes and its disk without any special code.
//
// It must not give the service more guarantees than the lab requires of a student's Raft. For example, PreVote and
// CheckQuorum are off, because they would hide a service's stale reads.
//
// The core's source comes from raft.Source. The kit can't embed it, because go:embed can't reach outside its folder.
package coreraft

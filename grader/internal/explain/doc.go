// Package explain records what happens in a run and tells which events led to a violation. Package
// cause says which step of Raft was wrong.
//
// A [Timeline] understands the records of a run and the properties. It recognises messages
// by the names and fields of the Raft paper, such as RequestVote and VoteGranted. If a student
// uses other names, explanations are shorter.
//
// The package does not guess. Every sentence states what the records show.
package explain

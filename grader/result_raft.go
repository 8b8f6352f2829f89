package grader

import "slices"

// Raft selects the Raft implementation that a service, such as a key/value store, runs on. Its values appear in flags,
// course files, results and saved failures.
type Raft string

// The values of Raft. Results omit SubmittedRaft, which is the default.
const (
	SubmittedRaft Raft = "submitted" // the student's package raft
	ReferenceRaft Raft = "reference" // the grader's own implementation
)

// Rafts lists the choices for a flag or a course file.
func Rafts() []string { return []string{string(SubmittedRaft), string(ReferenceRaft)} }

// Known reports whether r is a valid value. The empty string is valid, and means SubmittedRaft.
func (r Raft) Known() bool { return r == "" || slices.Contains(Rafts(), string(r)) }

// IsReference reports whether r is the grader's own Raft.
func (r Raft) IsReference() bool { return r == ReferenceRaft }

// Flag returns the command-line flag that selects r, with a leading space, or "" for SubmittedRaft.
func (r Raft) Flag() string {
	if r.IsReference() {
		return " --raft " + string(r)
	}
	return ""
}

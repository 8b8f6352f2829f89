//go:build raftlabrecord
// +build raftlabrecord

package sched

// Place is the first line of the student's code that ran for the current event, such as raft/raft.go:42.
var Place string

// At sets Place, unless it is already set. The grader inserts a call before each statement of the student's code.
func At(place string) {
	if Place == "" && !quiet {
		Place = place
	}
}

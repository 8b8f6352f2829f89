package redact

import "github.com/raftlab/raftlab/grader"

// Hints returns a copy of f with only its first n hints, for a file whose reader could otherwise find the rest.
func Hints(f *grader.Failure, n int) *grader.Failure {
	shown := *f
	shown.Hints = f.Hints[:n]
	return &shown
}

// Package runorder lets the grade command tell grader.Grade which runs to start first. The list travels in the context,
// because it never changes a result and is no part of the grader's public API.
package runorder

import "context"

// A Run identifies a run, as grader.Run does.
type Run struct {
	Part string `json:"part"`
	Test string `json:"test"`
	Seed uint64 `json:"seed"`
}

type key struct{}

// WithFirst returns a context in which a grading starts with the given runs, in this order. The grading ignores runs
// that it wouldn't execute anyway.
func WithFirst(ctx context.Context, runs []Run) context.Context {
	return context.WithValue(ctx, key{}, runs)
}

// First returns the runs that were passed to WithFirst, or nil.
func First(ctx context.Context) []Run {
	runs, _ := ctx.Value(key{}).([]Run)
	return runs
}

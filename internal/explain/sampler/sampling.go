package sampler

import "context"

type key struct{}

// Allow returns a context with which grader.FindState reads the variables only twice. The request is a context
// value, because it has to pass through the public API of package grader.
func Allow(ctx context.Context) context.Context { return context.WithValue(ctx, key{}, true) }

// IsAllowed reports whether ctx comes from Allow.
func IsAllowed(ctx context.Context) bool { return ctx.Value(key{}) != nil }

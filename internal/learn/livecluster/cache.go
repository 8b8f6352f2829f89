package livecluster

import "context"

type cacheDirKey struct{}

// WithCacheDir returns a context that makes grader.LoadStage cache the program's machine code in dir. Our tests use it
// to compile Go's runtime only once. The website needs no such cache, because the browser compiles the program.
//
// The setting is a context value, because it has to pass through the public API of package grader.
func WithCacheDir(ctx context.Context, dir string) context.Context {
	return context.WithValue(ctx, cacheDirKey{}, dir)
}

// CacheDir returns the folder that [WithCacheDir] has set, or "".
func CacheDir(ctx context.Context) string {
	dir, _ := ctx.Value(cacheDirKey{}).(string)
	return dir
}

//go:build !windows

package safewrite

// isInUse reports false, because only Windows refuses to rename an open file.
func isInUse(error) bool { return false }

//go:build !windows

package disk

// isInUse reports false, because only Windows refuses to rename an open file.
func isInUse(error) bool { return false }

//go:build !windows

package confine

// cpuUsed always returns 0. On Unix the kernel enforces the limit on CPU time, so this package needn't measure it.
func cpuUsed() int64 { return 0 }

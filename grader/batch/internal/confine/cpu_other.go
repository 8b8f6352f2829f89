//go:build !windows

package confine

// cpuUsed is a stub. On Unix the kernel limits CPU time, so the watchdog doesn't measure it.
func cpuUsed() int64 { return 0 }

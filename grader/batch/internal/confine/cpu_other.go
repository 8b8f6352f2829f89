//go:build !windows

package confine

// cpuUsed is not needed where the kernel limits CPU time.
func cpuUsed() int64 { return 0 }

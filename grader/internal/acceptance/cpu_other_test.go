//go:build !unix

package acceptance

import "time"

var processStart = time.Now()

// cpuTime returns the wall time since the process started, because this system has no getrusage.
func cpuTime() time.Duration { return time.Since(processStart) }

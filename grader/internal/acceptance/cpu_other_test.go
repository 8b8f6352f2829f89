//go:build !unix

package acceptance

import "time"

var processStart = time.Now()

// cpuTime is the wall time where the CPU time is not known.
func cpuTime() time.Duration { return time.Since(processStart) }

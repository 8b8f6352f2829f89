// Package meter measures the resources that a child process used, and the resources that this machine can provide.
//
// A compiler that reaches its limit on memory dies just like one that the kernel kills on an overloaded machine. Only
// the first is the fault of the student's code, and these measurements tell the two apart.
package meter

import (
	"os/exec"
	"time"
)

// Usage is the resource usage of a process and its descendants.
type Usage struct {
	CPU    time.Duration
	Memory int64 // the peak resident memory of the largest process in bytes, or 0 if it is unknown
}

// Run runs c and returns its usage, also if it fails. c must come from exec.CommandContext.
func Run(c *exec.Cmd) (Usage, error) {
	// The kernel reports only the usage of descendants that their parents waited for. When c's context ends, the whole
	// tree is killed at once, so measure it just before.
	var beforeKill time.Duration
	kill := c.Cancel
	c.Cancel = func() error {
		beforeKill = treeCPU(c.Process.Pid)
		return kill()
	}

	err := c.Run()
	state := c.ProcessState
	if state == nil {
		return Usage{}, err
	}
	return Usage{CPU: max(beforeKill, state.UserTime()+state.SystemTime()), Memory: peakMemory(state)}, err
}

// Near reports whether a usage is near its limit, which means at least three quarters of it. A process that reaches a
// limit may measure less than that limit, because the kernel counts CPU time in ticks, and limits mapped memory rather
// than resident memory.
func Near[T ~int64](used, limit T) bool { return used >= limit-limit/4 }

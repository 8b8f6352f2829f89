//go:build !unix

package confine

import (
	"os"
	"os/exec"
	"time"
)

// Outside Unix, the kernel limits neither memory nor CPU time for us.
const lacksMemory, lacksCPU = true, true

// confine does nothing on this platform. The process is limited only by the watchdog, GOMEMLIMIT and the parent's
// timeout.
func confine(Limits) error { return nil }

// KillTree does nothing on this platform. It relies on the go command to stop its compilers when it is killed.
func KillTree(*exec.Cmd) {}

func overCPU(*os.ProcessState, Limits) bool { return false }

func signalled(*os.ProcessState) bool { return false }

// UsageOf returns the CPU and wall time of a finished process. Memory is not measured on this platform.
func UsageOf(state *os.ProcessState, wall time.Duration) ResourceUsage {
	c := ResourceUsage{Wall: wall.Seconds()}
	if state != nil {
		c.CPU = (state.UserTime() + state.SystemTime()).Seconds()
	}
	return c
}

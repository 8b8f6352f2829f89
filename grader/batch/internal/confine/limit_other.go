//go:build !unix

package confine

import (
	"os"
	"os/exec"
	"time"
)

const lacksMemory, lacksCPU = true, true

// confine can't limit this process. watchdog checks its memory and CPU time, in addition to
// GOMEMLIMIT and the caller's time limit.
func confine(Limits) error { return nil }

// KillTree relies on the go command to stop its compilers when it is killed.
func KillTree(*exec.Cmd) {}

func overCPU(*os.ProcessState, Limits) bool { return false }

func signalled(*os.ProcessState) bool { return false }

// UsageOf returns what a process has used.
func UsageOf(state *os.ProcessState, wall time.Duration) ResourceUsage {
	c := ResourceUsage{Wall: wall.Seconds()}
	if state != nil {
		c.CPU = (state.UserTime() + state.SystemTime()).Seconds()
	}
	return c
}

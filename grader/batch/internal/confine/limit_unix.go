//go:build unix

package confine

import (
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// confine sets limits on this process and on those that it starts.
func confine(lim Limits) error {
	set := func(resource int, n uint64) error {
		var r unix.Rlimit
		if err := unix.Getrlimit(resource, &r); err != nil {
			return err
		}
		r.Cur = min(n, r.Max)
		r.Max = min(n, r.Max)
		return unix.Setrlimit(resource, &r)
	}
	if err := set(unix.RLIMIT_CORE, 0); err != nil {
		return err
	}
	if err := set(unix.RLIMIT_CPU, uint64(lim.CPU)); err != nil {
		return err
	}
	if err := set(unix.RLIMIT_FSIZE, 1<<30); err != nil {
		return err
	}
	if runtime.GOOS != "linux" {
		return nil // elsewhere the limit counts what is reserved too, or nothing
	}
	// Limit data, not address space, because Go and wazero reserve more than they use.
	return set(unix.RLIMIT_DATA, uint64(lim.Memory))
}

// KillTree kills all processes that c has started when c's context ends.
func KillTree(c *exec.Cmd) {
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	dieWithParent(c.SysProcAttr)
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGKILL) }
}

// overCPU reports whether the limit on CPU time has ended a process. The kernel counts ticks for that
// limit, so on a busy machine it may count more than was used.
func overCPU(state *os.ProcessState, lim Limits) bool {
	if state == nil {
		return false
	}
	ws, ok := state.Sys().(syscall.WaitStatus)
	if !ok || !ws.Signaled() {
		return false
	}
	nearLimit := state.UserTime()+state.SystemTime() >= time.Duration(lim.CPU)*time.Second*3/4
	killedAtLimit := ws.Signal() == syscall.SIGKILL && nearLimit
	return ws.Signal() == syscall.SIGXCPU || killedAtLimit
}

func signalled(state *os.ProcessState) bool {
	if state == nil {
		return false
	}
	ws, ok := state.Sys().(syscall.WaitStatus)
	return ok && ws.Signaled()
}

// UsageOf returns what a process has used.
func UsageOf(state *os.ProcessState, wall time.Duration) ResourceUsage {
	c := ResourceUsage{Wall: wall.Seconds()}
	if state == nil {
		return c
	}
	c.CPU = (state.UserTime() + state.SystemTime()).Seconds()
	if u, ok := state.SysUsage().(*syscall.Rusage); ok {
		c.Memory = int64(u.Maxrss)
		if runtime.GOOS != "darwin" { // which counts bytes
			c.Memory <<= 10
		}
	}
	return c
}

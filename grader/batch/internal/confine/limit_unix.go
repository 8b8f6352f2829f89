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

// confine sets resource limits on this process. Its children inherit them.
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
		// On other systems, RLIMIT_DATA also counts memory that is only reserved, or has no effect.
		return nil
	}
	// Limit data, not address space, because Go and wazero reserve more than they use.
	return set(unix.RLIMIT_DATA, uint64(lim.Memory))
}

// KillTree configures c to run in a new process group, which is killed when c's context ends. Call it before starting
// c.
func KillTree(c *exec.Cmd) {
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	dieWithParent(c.SysProcAttr)
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGKILL) }
}

// overCPU reports whether a process was killed for exceeding lim.CPU. The kernel measures CPU time in clock ticks, and
// on a busy machine it may kill a process too early. So a SIGKILL counts once the process has used three quarters of
// lim.CPU.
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

// UsageOf returns the resource usage of a finished process. state may be nil.
func UsageOf(state *os.ProcessState, wall time.Duration) ResourceUsage {
	usage := ResourceUsage{Wall: wall.Seconds()}
	if state == nil {
		return usage
	}

	usage.CPU = (state.UserTime() + state.SystemTime()).Seconds()
	if u, ok := state.SysUsage().(*syscall.Rusage); ok {
		usage.Memory = int64(u.Maxrss)
		if runtime.GOOS != "darwin" { // Maxrss is in bytes on macOS, and in KiB elsewhere
			usage.Memory <<= 10
		}
	}
	return usage
}

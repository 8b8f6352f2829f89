//go:build unix

package confine

import (
	"errors"
	"os/exec"
	"runtime"
	"syscall"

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

// killTree configures c to run in a new process group, which is killed when c's context ends. Call it before starting
// c.
func killTree(c *exec.Cmd) {
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	dieWithParent(c.SysProcAttr)
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGKILL) }
}

// signalled reports whether err is the error of a process that a signal killed.
func signalled(err error) bool {
	var exit *exec.ExitError
	return errors.As(err, &exit) && !exit.Exited()
}

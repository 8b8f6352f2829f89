package meter

import (
	"context"
	"os/exec"
	"syscall"
	"testing"
	"time"
)

// The usage of a killed process includes the descendants that it had not waited for, such as a running compiler.
func TestKilledDescendantsAreMeasured(t *testing.T) {
	const busy = 100 * time.Millisecond
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	// The shell only waits. Its child spins, until its own limit on CPU time at the latest.
	c := exec.CommandContext(ctx, "/bin/sh", "-c", "ulimit -t 5; (while :; do :; done) & echo started; wait")
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGKILL) }
	c.Stdout = onWrite(func() {
		for start := time.Now(); treeCPU(c.Process.Pid) < busy && time.Since(start) < time.Minute; {
			time.Sleep(tick)
		}
		cancel()
	})

	if used, err := Run(c); err == nil || used.CPU < busy || used.Memory == 0 {
		t.Errorf("measured %+v with error %v, expected a killed process that used at least %v", used, err, busy)
	}
}

type onWrite func()

func (f onWrite) Write(p []byte) (int, error) {
	f()
	return len(p), nil
}

func TestCanAllocate(t *testing.T) {
	if !CanAllocate(1<<20) || CanAllocate(1<<60) {
		t.Errorf("1 MiB: %v, 1 EiB: %v", CanAllocate(1<<20), CanAllocate(1<<60))
	}
}

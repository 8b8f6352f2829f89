package natstest

import (
	"os/exec"
	"syscall"
)

// dieWithParent makes the kernel kill the server when the test process exits for any reason.
func dieWithParent(c *exec.Cmd) { c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }

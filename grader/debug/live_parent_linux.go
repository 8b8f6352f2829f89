package debug

import (
	"os/exec"
	"syscall"
)

// dieWithParent makes the kernel send SIGINT to the child process c when our process exits for any reason. Otherwise
// the Delve debugger would keep running.
func dieWithParent(c *exec.Cmd) { c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGINT} }

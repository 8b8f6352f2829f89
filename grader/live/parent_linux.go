package live

import (
	"os/exec"
	"syscall"
)

// dieWithParent makes the kernel interrupt the command when this process exits for any reason. Otherwise Delve would
// keep waiting.
func dieWithParent(c *exec.Cmd) { c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGINT} }

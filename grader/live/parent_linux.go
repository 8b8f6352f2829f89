package live

import (
	"os/exec"
	"syscall"
)

// dieWithParent interrupts the command when this process ends for whatever reason. Delve would wait on.
func dieWithParent(c *exec.Cmd) { c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGINT} }

package confine

import "syscall"

// dieWithParent makes the kernel kill the child process when its parent dies.
func dieWithParent(a *syscall.SysProcAttr) { a.Pdeathsig = syscall.SIGKILL }

// Linux can limit both memory and CPU time, so no watchdog is needed.
const lacksMemory, lacksCPU = false, false

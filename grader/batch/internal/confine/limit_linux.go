package confine

import "syscall"

// dieWithParent makes the kernel kill the child process when its parent dies.
func dieWithParent(a *syscall.SysProcAttr) { a.Pdeathsig = syscall.SIGKILL }

// Linux can limit both memory and CPU time, so the process doesn't have to monitor its own usage.
const lacksMemory, lacksCPU = false, false

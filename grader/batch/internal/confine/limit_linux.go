package confine

import "syscall"

// dieWithParent ends this process when the batch is killed.
func dieWithParent(a *syscall.SysProcAttr) { a.Pdeathsig = syscall.SIGKILL }

const lacksMemory, lacksCPU = false, false

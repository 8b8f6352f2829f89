//go:build unix && !linux

package confine

import "syscall"

// dieWithParent does nothing here. An orphaned process ends when it tries to write its reply.
func dieWithParent(*syscall.SysProcAttr) {}

// These systems can limit CPU time but not memory, because RLIMIT_DATA doesn't work as it does on Linux.
const lacksMemory, lacksCPU = true, false

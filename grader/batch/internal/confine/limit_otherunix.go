//go:build unix && !linux

package confine

import "syscall"

// dieWithParent does nothing here. An orphaned process ends when it tries to write its reply.
func dieWithParent(*syscall.SysProcAttr) {}

// RLIMIT_DATA has a different meaning here, or none.
const lacksMemory, lacksCPU = true, false

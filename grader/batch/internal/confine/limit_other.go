//go:build !unix

package confine

import "os/exec"

// Outside Unix, the kernel limits neither memory nor CPU time for us.
const lacksMemory, lacksCPU = true, true

// confine does nothing on this platform. The process is limited only by the watchdog, GOMEMLIMIT and the parent's
// timeout.
func confine(Limits) error { return nil }

// killTree does nothing on this platform. It relies on the go command to stop its compilers when it is killed.
func killTree(*exec.Cmd) {}

func signalled(error) bool { return false }

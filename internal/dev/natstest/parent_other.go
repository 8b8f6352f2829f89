//go:build !linux

package natstest

import "os/exec"

// dieWithParent does nothing on this system, so a test process that is killed leaves its server running.
func dieWithParent(*exec.Cmd) {}

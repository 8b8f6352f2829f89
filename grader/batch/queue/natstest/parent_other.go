//go:build !linux

package natstest

import "os/exec"

// dieWithParent does nothing here, so a test that is killed leaves its server.
func dieWithParent(*exec.Cmd) {}

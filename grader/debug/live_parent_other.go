//go:build !linux

package debug

import "os/exec"

// dieWithParent does nothing on this system. On Linux, it ends the command when this process exits.
func dieWithParent(*exec.Cmd) {}

//go:build !linux

package live

import "os/exec"

// dieWithParent does nothing: only Linux can tie a command to this process.
func dieWithParent(*exec.Cmd) {}

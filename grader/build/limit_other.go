//go:build !unix

package build

import (
	"os/exec"
	"strconv"
)

// withLimits has no limits on this system except GOMEMLIMIT.
func withLimits(_ Limits, cmd string, args []string) (string, []string) { return cmd, args }

// dieWithParent stops the compilers too when c's context ends. Windows would kill only the go command.
func dieWithParent(c *exec.Cmd) (release func(), err error) {
	c.Cancel = func() error {
		if exec.Command("taskkill", "/T", "/F", "/PID", strconv.Itoa(c.Process.Pid)).Run() == nil {
			return nil
		}
		return c.Process.Kill()
	}
	return func() {}, nil
}

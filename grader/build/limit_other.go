//go:build !unix

package build

import (
	"os/exec"
	"strconv"
)

// limited has no limits on this system except GOMEMLIMIT.
func limited(_ Limits, cmd string, args []string) (string, []string) { return cmd, args }

// tie stops the compilers too when c's context ends. Windows would kill only the go command.
func tie(c *exec.Cmd) (release func(), err error) {
	c.Cancel = func() error {
		if exec.Command("taskkill", "/T", "/F", "/PID", strconv.Itoa(c.Process.Pid)).Run() == nil {
			return nil
		}
		return c.Process.Kill()
	}
	return func() {}, nil
}

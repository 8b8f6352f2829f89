//go:build !unix

package build

import (
	"os/exec"
	"strconv"
)

// withLimits returns the command unchanged, because this system has no ulimit. The only limit on the compilers' memory
// is then the soft limit GOMEMLIMIT, which toolchain.run sets.
func withLimits(_ Limits, cmd string, args []string) (string, []string) { return cmd, args }

// dieWithParent arranges for c and its child processes to be killed when c's context ends. By default, Windows would
// kill only the go command, and leave its compilers running.
func dieWithParent(c *exec.Cmd) (release func(), err error) {
	c.Cancel = func() error {
		if exec.Command("taskkill", "/T", "/F", "/PID", strconv.Itoa(c.Process.Pid)).Run() == nil {
			return nil
		}
		return c.Process.Kill()
	}
	return func() {}, nil
}

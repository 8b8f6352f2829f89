//go:build unix

package build

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"time"
)

// limitedCommand is a shell script that runs a command with limits. It also starts a
// watcher, which reads from the pipe made by dieWithParent. Only this process holds the other
// end. When that is closed, for whatever reason, the watcher kills the process group,
// so no compiler survives a grading that was killed.
const limitedCommand = `for l in %s; do (ulimit $l) 2>/dev/null && ulimit $l; done
"$0" "$@" 3<&- & command=$!
{ read -r end <&3; kill -KILL 0; } </dev/null >/dev/null 2>&1 & watcher=$!
wait $command; code=$?
kill $watcher; wait $watcher 2>/dev/null
exit $code`

// withLimits adds limits on memory, processor time and file size to a command, if there is
// a shell.
func withLimits(lim Limits, cmd string, args []string) (string, []string) {
	const shell = "/bin/sh"
	if !isExecutable(shell) {
		return cmd, args
	}
	// ulimit counts memory in KiB, and files in blocks of 512 or 1024 bytes. It can't
	// raise a lower limit that was set before.
	limits := fmt.Sprintf("'-c 0' '-t %d'", int64(lim.CPU/time.Second))
	// Limit writable memory, not address space: the Go runtime reserves 750 MB of that
	// at the start and never uses it. macOS has neither limit.
	if runtime.GOOS == "linux" {
		limits += fmt.Sprintf(" '-d %d' '-f %d'", lim.Memory>>10, 8*lim.ModuleSize>>9)
	}
	return shell, append([]string{"-c", fmt.Sprintf(limitedCommand, limits), cmd}, args...)
}

// dieWithParent stops all processes that c started when c's context ends, and when this process
// ends. Call it before c starts, and release when c has ended.
func dieWithParent(c *exec.Cmd) (release func(), err error) {
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	c.ExtraFiles = []*os.File{r} // descriptor 3
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGKILL) }
	return func() { w.Close(); r.Close() }, nil
}

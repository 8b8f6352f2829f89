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

// limitedCommand is the format string of a shell script. The script sets the ulimit options that replace %s, and runs
// its arguments as a command.
//
// The script also starts a watcher, which blocks reading the pipe that dieWithParent passes as descriptor 3. Only the
// grader holds the write end, so the read returns when the grader exits for any reason. The watcher then kills the
// process group, so no compiler outlives the grader.
const limitedCommand = `for l in %s; do (ulimit $l) 2>/dev/null && ulimit $l; done
"$0" "$@" 3<&- & command=$!
{ read -r end <&3; kill -KILL 0; } </dev/null >/dev/null 2>&1 & watcher=$!
wait $command; code=$?
kill $watcher; wait $watcher 2>/dev/null
exit $code`

// withLimits wraps a command line in a shell script that limits memory, processor time and file size. Without /bin/sh,
// it returns the command line unchanged.
func withLimits(lim Limits, cmd string, args []string) (string, []string) {
	const shell = "/bin/sh"
	if !isExecutable(shell) {
		return cmd, args
	}

	// Disable core dumps (-c), and limit the processor time in seconds (-t). If this process already has a lower
	// limit, ulimit can't raise it, and the lower limit stays.
	limits := fmt.Sprintf("'-c 0' '-t %d'", int64(lim.CPU/time.Second))

	// Limit writable memory (-d, in KiB) instead of address space, because the Go runtime reserves 750 MB of address
	// space at startup without using it. macOS supports neither kind of memory limit. Also limit the size of each
	// file (-f). That limit is in blocks of 512 bytes, or 1024 in some shells.
	if runtime.GOOS == "linux" {
		limits += fmt.Sprintf(" '-d %d' '-f %d'", lim.Memory>>10, lim.fileSize()>>9)
	}
	return shell, append([]string{"-c", fmt.Sprintf(limitedCommand, limits), cmd}, args...)
}

// dieWithParent arranges for c and its child processes to be killed when c's context ends or this process exits. c's
// command line must come from withLimits. Call dieWithParent before starting c, and call release after c exits.
func dieWithParent(c *exec.Cmd) (release func(), err error) {
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	c.ExtraFiles = []*os.File{r} // the watcher in limitedCommand reads this as descriptor 3
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGKILL) }
	return func() { w.Close(); r.Close() }, nil
}

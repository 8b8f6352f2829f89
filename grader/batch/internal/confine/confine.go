// Package confine limits the CPU time and memory of the child process that grades one submission, and determines why
// such a process died. It hides the differences between operating systems, and knows nothing about the grading itself.
//
// The parent prepares the child process with [Environment] and [KillTree], and calls [Died] if the child fails. The
// child calls [Self]. The kernel enforces the limits where it can. Elsewhere, the child monitors itself with a
// watchdog goroutine.
package confine

import (
	"fmt"
	"os"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/verdict"
	"github.com/raftlab/raftlab/grader/i18n"
)

// Limits are the limits for one submission.
type Limits struct {
	// Work limits the loop iterations of the student's code, in the same unit as grader.Spec.Fuel. One run with three
	// servers may use a tenth of Work. Only this limit is deterministic, so the other limits should be high enough
	// that slow code reaches this one first.
	Work   int64 `json:"work"`
	CPU    int   `json:"cpu"`    // seconds of CPU time, as a safety net
	Time   int   `json:"time"`   // seconds of wall time, as a safety net
	Memory int64 `json:"memory"` // bytes per process
}

// ResourceUsage is the time and memory that grading one submission took. It depends on the machine, so it is not part
// of the stored result.
type ResourceUsage struct {
	CPU    float64 `json:"cpu"`    // seconds of CPU time, including compilers
	Wall   float64 `json:"wall"`   // seconds
	Memory int64   `json:"memory"` // the peak memory of the largest process, in bytes
}

// Self applies the limits to the current process, permanently. Child processes inherit the limits that the kernel
// enforces.
func Self(lim Limits) error {
	startWatchdog(lim)
	return confine(lim)
}

// Died returns the verdict and the reason for a grading process that failed. err is the error from running it, and
// timeout reports whether it exceeded lim.Time. state may be nil.
func Died(err error, timeout bool, state *os.ProcessState, stderr string, lim Limits) (verdict.Verdict, i18n.Text) {
	switch {
	case timeout:
		return verdict.TooSlow, i18n.Sprintf("grading took more than %d s, which is the limit", "评分超过 %d 秒的上限", lim.Time)
	case overCPU(state, lim) || strings.HasPrefix(stderr, outOfCPUMessage):
		return verdict.TooSlow, i18n.Sprintf(
			"grading used more than %d s of CPU time, which is the limit",
			"评分占用的 CPU 时间超过 %d 秒的上限", lim.CPU)
	case strings.Contains(stderr, "out of memory") || strings.Contains(stderr, "cannot allocate memory"):
		return verdict.OutOfSpace, i18n.Sprintf(
			"grading used more than %d MiB of memory, which is the limit",
			"评分占用的内存超过 %d MiB 的上限", lim.Memory>>20)
	case strings.HasPrefix(stderr, "panic: ") || strings.HasPrefix(stderr, "fatal error: ") ||
		strings.Contains(stderr, "\ngoroutine "):
		first, _, _ := strings.Cut(stderr, "\n")
		return verdict.Crashed, i18n.Sprintf("the grading process crashed: %s", "评分进程崩溃：%s", first)
	case signalled(state):
		return verdict.Crashed, i18n.Sprintf("the grading process was killed: %s", "评分进程被终止：%s", state.String())
	}

	stderr = strings.TrimSpace(stderr)
	if stderr != "" {
		return verdict.Ungraded, i18n.Verbatim(stderr)
	}
	return verdict.Ungraded, i18n.Sprintf("the grading process failed: %v", "评分进程失败：%v", err)
}

// Environment returns the environment variables for the grading process: only those that the go
// command needs, and no secrets.
func Environment(tmp string, lim Limits) []string {
	env := []string{"TMPDIR=" + tmp, "TMP=" + tmp, "TEMP=" + tmp, "GOMAXPROCS=1", "GOTRACEBACK=single",
		fmt.Sprintf("GOMEMLIMIT=%d", lim.Memory*3/4)}
	for _, name := range []string{
		"PATH", "HOME", "GOROOT", "GOTOOLCHAIN", "GOCACHE", "GOPATH", "GOMODCACHE", "XDG_CACHE_HOME",
		"LocalAppData", "USERPROFILE", "SystemRoot", "windir", "ComSpec", "PATHEXT",
	} {
		if v, ok := os.LookupEnv(name); ok {
			env = append(env, name+"="+v)
		}
	}
	return env
}

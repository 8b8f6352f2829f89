// Package confine limits the time and memory of a grading process, and tells why one died. It knows the
// operating systems. It must not know what the process does.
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
	Work   int64 `json:"work"`   // loops in 10 runs; deterministic, so this limit should be reached first
	CPU    int   `json:"cpu"`    // seconds of CPU time, as a safety net
	Time   int   `json:"time"`   // seconds of wall time, as a safety net
	Memory int64 `json:"memory"` // bytes of each process
}

// ResourceUsage is what a grading took on the machine that did it. It is not part of the record.
type ResourceUsage struct {
	CPU    float64 `json:"cpu"`    // seconds of CPU time, including compilers
	Wall   float64 `json:"wall"`   // seconds
	Memory int64   `json:"memory"` // bytes that the largest of its processes had at its peak
}

// Self limits this process and those that it starts. The limits can't be removed.
func Self(lim Limits) error {
	startWatchdog(lim)
	return confine(lim)
}

// Died finds out why a process ended from what it left behind.
func Died(err error, timeout bool, state *os.ProcessState, stderr string, lim Limits) (verdict.Verdict, i18n.Text) {
	switch {
	case timeout:
		return verdict.TooSlow, i18n.Sprintf("grading took more than %d s, the limit", "评分超过 %d 秒的上限", lim.Time)
	case overCPU(state, lim) || strings.HasPrefix(stderr, outOfCPUMessage):
		return verdict.TooSlow, i18n.Sprintf(
			"grading used more than %d s of CPU time, the limit",
			"评分占用的 CPU 时间超过 %d 秒的上限", lim.CPU)
	case strings.Contains(stderr, "out of memory") || strings.Contains(stderr, "cannot allocate memory"):
		return verdict.OutOfSpace, i18n.Sprintf(
			"grading used more than %d MiB of memory, the limit",
			"评分占用的内存超过 %d MiB 的上限", lim.Memory>>20)
	case strings.HasPrefix(stderr, "panic: ") || strings.HasPrefix(stderr, "fatal error: ") || strings.Contains(stderr, "\ngoroutine "):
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
	for _, name := range []string{"PATH", "HOME", "GOROOT", "GOTOOLCHAIN", "GOCACHE", "GOPATH", "GOMODCACHE", "XDG_CACHE_HOME",
		"LocalAppData", "USERPROFILE", "SystemRoot", "windir", "ComSpec", "PATHEXT"} {
		if v, ok := os.LookupEnv(name); ok {
			env = append(env, name+"="+v)
		}
	}
	return env
}

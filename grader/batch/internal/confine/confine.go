// Package confine limits the CPU time and memory of the child process that grades one submission, and determines why
// such a process died. It hides the differences between operating systems, and knows nothing about the grading itself.
//
// The parent prepares the child process with [Environment], starts it with [Run], and calls [Death.Verdict] if the
// child fails. The child calls [Self]. The kernel enforces the limits where it can. Elsewhere, the child monitors
// itself with a watchdog goroutine.
package confine

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/goenv"
	"github.com/raftlab/raftlab/internal/sandbox/meter"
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

// Run runs a grading process and returns its usage. When c's context ends, it kills the process and its descendants.
func Run(c *exec.Cmd) (ResourceUsage, error) {
	killTree(c)
	begin := time.Now()
	used, err := meter.Run(c)
	return ResourceUsage{CPU: used.CPU.Seconds(), Wall: time.Since(begin).Seconds(), Memory: used.Memory}, err
}

// Death describes how a grading process failed.
type Death struct {
	Err      error // the error from Run, or from reading the process's reply
	TimedOut bool  // whether the process exceeded Limits.Time
	Stderr   string
	Usage    ResourceUsage
}

// Verdict returns the verdict and the reason for the failure. Without evidence against the submitted code, the verdict
// is Ungraded.
func (d Death) Verdict(lim Limits) (verdict.Verdict, i18n.Text) {
	printed := func(words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(d.Stderr, word) })
	}
	usedCPU := func(seconds int) bool {
		return meter.Near(time.Duration(d.Usage.CPU*float64(time.Second)), time.Duration(seconds)*time.Second)
	}
	killed := signalled(d.Err)
	refused := printed("out of memory", "cannot allocate memory")
	firstLine, _, _ := strings.Cut(d.Stderr, "\n")

	switch {
	case d.TimedOut && usedCPU(min(lim.Time, lim.CPU)):
		return verdict.TooSlow, i18n.Sprintf("grading took more than %d s, which is the limit", "评分超过 %d 秒的上限", lim.Time)
	case d.TimedOut:
		return verdict.Ungraded, i18n.Sprintf(
			"grading got only %.0f s of CPU time in %d s, so this machine was busy or paused",
			"评分只得到 %.0f 秒 CPU 时间就已过了 %d 秒，这台机器太忙或被暂停", d.Usage.CPU, lim.Time)

	case killed && usedCPU(lim.CPU), strings.HasPrefix(d.Stderr, outOfCPUMessage):
		return verdict.TooSlow, i18n.Sprintf(
			"grading used more than %d s of CPU time, which is the limit",
			"评分占用的 CPU 时间超过 %d 秒的上限", lim.CPU)

	// One huge allocation is refused while the process is still small. That counts as evidence too, provided that the
	// machine itself would have granted the whole limit.
	case (killed || refused) && meter.Near(d.Usage.Memory, lim.Memory),
		refused && meter.CanAllocate(lim.Memory),
		strings.HasPrefix(d.Stderr, outOfMemoryMessage):
		return verdict.OutOfSpace, i18n.Sprintf(
			"grading used more than %d MiB of memory, which is the limit",
			"评分占用的内存超过 %d MiB 的上限", lim.Memory>>20)
	case refused:
		return verdict.Ungraded, i18n.Sprintf(
			"this machine can't give the grading the %d MiB of memory that it may use",
			"这台机器无法提供评分可以使用的 %d MiB 内存", lim.Memory>>20)

	case killed:
		// A submission can't send signals from its sandbox.
		return verdict.Ungraded, i18n.Sprintf(
			"this machine killed the grading process before it reached a limit: %v",
			"评分进程还没有达到限额，就被这台机器终止了：%v", d.Err)
	case printed("failed to create new OS thread", "pthread_create failed", "SIGQUIT: ", "SIGABRT: "):
		// Go's runtime reports these failures like a crash, but they come from outside the process.
		return verdict.Ungraded, i18n.Sprintf("the grading process failed: %v", "评分进程失败：%v", firstLine)
	case strings.HasPrefix(d.Stderr, "panic: "), strings.HasPrefix(d.Stderr, "fatal error: "), printed("\ngoroutine "):
		return verdict.Crashed, i18n.Sprintf("the grading process crashed: %s", "评分进程崩溃：%s", firstLine)
	}

	if stderr := strings.TrimSpace(d.Stderr); stderr != "" {
		return verdict.Ungraded, i18n.Verbatim(stderr)
	}
	return verdict.Ungraded, i18n.Sprintf("the grading process failed: %v", "评分进程失败：%v", d.Err)
}

// Environment returns the environment variables for the grading process: only those that the go
// command needs, and no secrets.
func Environment(tmp string, lim Limits) []string {
	env := []string{"TMPDIR=" + tmp, "TMP=" + tmp, "TEMP=" + tmp, "GOMAXPROCS=1", "GOTRACEBACK=single",
		fmt.Sprintf("GOMEMLIMIT=%d", lim.Memory*3/4)}
	for _, name := range []string{
		"PATH", "HOME", "GOROOT", "GOTOOLCHAIN", "GOPATH", "XDG_CACHE_HOME",
		"LocalAppData", "USERPROFILE", "SystemRoot", "windir", "ComSpec", "PATHEXT",
	} {
		if v, ok := os.LookupEnv(name); ok {
			env = append(env, name+"="+v)
		}
	}
	// With so few variables, the process might not find the settings of "go env -w".
	return append(env, "GOCACHE="+goenv.BuildCache(), "GOMODCACHE="+goenv.ModCache())
}

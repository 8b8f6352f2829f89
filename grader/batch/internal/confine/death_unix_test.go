//go:build unix

package confine

import (
	"os/exec"
	"runtime"
	"testing"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
)

// A dead grading process costs points only if there is evidence against the code.
func TestVerdictNeedsEvidence(t *testing.T) {
	killed := exec.Command("/bin/sh", "-c", "kill -KILL $$").Run()
	exited := exec.Command("/bin/sh", "-c", "exit 2").Run()
	usual := Limits{CPU: 300, Time: 1800, Memory: 256 << 20}
	hurried := Limits{CPU: 300, Time: 40, Memory: 256 << 20}
	beyondMachine := Limits{CPU: 300, Time: 1800, Memory: 1 << 60}
	little := ResourceUsage{CPU: 2, Memory: 100 << 20}
	const refused = "fatal error: runtime: out of memory\n\ngoroutine 1 [running]:"

	hugeAllocation := verdict.OutOfSpace
	if runtime.GOOS != "linux" {
		hugeAllocation = verdict.Ungraded // only the machine refuses allocations there
	}

	for _, c := range []struct {
		name  string
		lim   Limits
		death Death
		want  verdict.Verdict
	}{
		{"paused", hurried, Death{Err: killed, TimedOut: true, Usage: little}, verdict.Ungraded},
		{"busy until the timeout", hurried, Death{Err: killed, TimedOut: true, Usage: ResourceUsage{CPU: 38}}, verdict.TooSlow},
		{"starved", usual, Death{Err: killed, TimedOut: true, Usage: ResourceUsage{CPU: 100}}, verdict.Ungraded},
		{"killed early", usual, Death{Err: killed, Usage: little}, verdict.Ungraded},
		{"killed at the CPU limit", usual, Death{Err: killed, Usage: ResourceUsage{CPU: 299}}, verdict.TooSlow},
		{"killed at the memory limit", usual, Death{Err: killed, Usage: ResourceUsage{Memory: 250 << 20}}, verdict.OutOfSpace},
		{"one huge allocation", usual, Death{Err: exited, Stderr: refused, Usage: little}, hugeAllocation},
		{"a small machine", beyondMachine, Death{Err: exited, Stderr: refused, Usage: little}, verdict.Ungraded},
		{"no threads", usual, Death{Err: exited, Stderr: "runtime: failed to create new OS thread\n\ngoroutine 1"}, verdict.Ungraded},
		{"a panic", usual, Death{Err: exited, Stderr: "panic: index out of range"}, verdict.Crashed},
		{"an error", usual, Death{Err: exited, Stderr: "reading the job: EOF"}, verdict.Ungraded},
	} {
		if got, reason := c.death.Verdict(c.lim); got != c.want || reason.IsZero() {
			t.Errorf("%s: %s (%v), expected %s", c.name, got, reason, c.want)
		}
	}
}

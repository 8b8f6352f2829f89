package build

import (
	"errors"
	"runtime"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/sandbox/meter"
)

// A compiler that dies is blamed on the code only if there is evidence against the code.
func TestDeadCompilerNeedsEvidence(t *testing.T) {
	tree, err := prepareSelfTest("go1.26.1")
	if err != nil {
		t.Fatal(err)
	}
	const killed = "main: /go/pkg/tool/link: signal: killed\n"
	const refused = "fatal error: runtime: out of memory\n"
	const limit, beyondMachine = 256 << 20, 1 << 60
	little := meter.Usage{CPU: time.Second, Memory: 100 << 20}

	hugeAllocation := submission.Compile
	if runtime.GOOS != "linux" {
		hugeAllocation = submission.Internal // only the machine refuses allocations there
	}

	for _, c := range []struct {
		name, output string
		memory       int64
		used         meter.Usage
		want         submission.Kind
	}{
		{"killed early", killed, limit, little, submission.Internal},
		{"killed at the CPU limit", killed, limit, meter.Usage{CPU: 29 * time.Second}, submission.TooSlow},
		{"killed at the memory limit", killed, limit, meter.Usage{Memory: 250 << 20}, submission.Compile},
		{"one huge allocation", refused, limit, little, hugeAllocation},
		{"a small machine", refused, beyondMachine, little, submission.Internal},
		{"a full disk", "internal compiler error: no space left on device\n", limit, little, submission.Internal},
		{"endless recursion", "fatal error: stack overflow\n", limit, little, submission.Compile},
		{"an error that quotes the code", "./" + tree.Sources[0].Module[len(tree.Module)+1:] + `:1:1: "signal: killed" is not used`,
			limit, little, submission.Compile},
	} {
		tc := &toolchain{limits: Limits{CPU: 30 * time.Second, Memory: c.memory}}
		if e := tc.explainFailure(tree, c.output, c.used, errors.New("exit status 1")); e.Kind != c.want {
			t.Errorf("%s: %s (%v), expected %s", c.name, e.Kind, e, c.want)
		}
	}

	tc := &toolchain{limits: Limits{CPU: 30 * time.Second, Time: time.Minute}}
	paused, busy := tc.explainTimeout(little), tc.explainTimeout(meter.Usage{CPU: 50 * time.Second})
	if paused.Kind != submission.Internal || busy.Kind != submission.TooSlow {
		t.Errorf("a paused build: %s, a busy build: %s", paused.Kind, busy.Kind)
	}
}

package report

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
)

func TestOnlyAPanicProvesTheLineAtWhichAServerStopped(t *testing.T) {
	const caveat = "The bug may be elsewhere, or a missing line."
	source := fstest.MapFS{"a.go": {Data: []byte("stop()")}}
	for _, c := range []struct {
		property   check.Property
		code, want string
	}{
		{check.NoPanic, "a.go:1", "✗ marks the line that panics. " + caveat + " a.go:1 ✗ 1 │ stop()"},
		{check.NoDeadlock, "a.go:1", "▶ marks where to start reading. " + caveat + " a.go:1 ▶ 1 │ stop()"},
		{check.NoDeadlock, "missing.go:1", "missing.go:1"},
	} {
		var b strings.Builder
		f := &grader.Failure{Property: string(c.property), Code: c.code}
		New(&b, Options{Lang: "en", Width: 100, Code: source}).writeCode(f, nil)
		if got := strings.Join(strings.Fields(b.String()), " "); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

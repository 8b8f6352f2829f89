package report

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/golden"
)

func TestAStopWithoutACauseIsQuotedWithoutAMark(t *testing.T) {
	g := golden.NewTranscript(t)
	source := fstest.MapFS{"a.go": {Data: []byte("stop()")}}
	for _, f := range []grader.Failure{
		{Violation: grader.Violation{Property: string(check.NoPanic)}, Facts: grader.Facts{Code: "a.go:1"}},
		{Violation: grader.Violation{Property: string(check.NoDeadlock)}, Facts: grader.Facts{Code: "a.go:1"}},
		{Violation: grader.Violation{Property: string(check.NoDeadlock)}, Facts: grader.Facts{Code: "missing.go:1"}},
		{
			Violation: grader.Violation{Property: string(check.LeaderElected)},
			Facts:     grader.Facts{Code: "a.go:1", Stack: "Mutex held for 5 us by a.f at a.go:1\n\ngoroutine 7:\n\ta.go:4"},
		},
	} {
		var b strings.Builder
		New(&b, Options{Lang: "en", Width: 100, Code: source}).writeCode(&f, nil)
		g.Add(f.Property+" at "+f.Code, b.String())
	}
}

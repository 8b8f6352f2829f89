package report

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/golden"
)

func TestOnlyAPanicProvesTheLineAtWhichAServerStopped(t *testing.T) {
	g := golden.NewTranscript(t)
	source := fstest.MapFS{"a.go": {Data: []byte("stop()")}}
	for _, f := range []grader.Failure{
		{Property: string(check.NoPanic), Code: "a.go:1"},
		{Property: string(check.NoDeadlock), Code: "a.go:1"},
		{Property: string(check.NoDeadlock), Code: "missing.go:1"},
	} {
		var b strings.Builder
		New(&b, Options{Lang: "en", Width: 100, Code: source}).writeCode(&f, nil)
		g.Add(f.Property+" at "+f.Code, b.String())
	}
}

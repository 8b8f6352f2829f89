package grader

import (
	"slices"

	"github.com/raftlab/raftlab/grader/script"
)

// addTestHints puts a test's own hints first if it has failed by exceeding a limit. Such a test exists for one
// mistake, which its property alone doesn't tell. hints.json has them under PART/TEST.
func (l *Lab) addTestHints(t *TestResult) {
	f, own := t.Failure, l.hints[t.Part+"/"+t.Name].Hints
	exceeded := func(m script.Measurement) bool { return m.Advice == "" && m.Used > m.Limit }
	if f == nil || len(own) == 0 || slices.Contains(f.Hints, own[0]) {
		return
	}
	if slices.ContainsFunc(t.failingRun().Budgets, exceeded) {
		f.Hints = l.limitHints(slices.Concat(own, f.Hints))
	}
}

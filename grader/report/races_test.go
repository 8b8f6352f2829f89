package report_test

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/dev/golden"
)

func TestRaceNoteListsVariablesWithoutNamesOrLines(t *testing.T) {
	res := &grader.Result{Status: grader.Failed, Further: []grader.TestResult{{Races: []grader.Race{{Variable: "rf.role"}, {}}}}}
	g := golden.NewTranscript(t)
	for _, lang := range []string{"en", "zh"} {
		var b strings.Builder
		report.New(&b, report.Options{Lang: lang}).RaceNote(res)
		g.Add(lang, b.String())
	}
}

package report_test

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
)

func TestRaceNoteListsVariablesWithoutNamesOrLines(t *testing.T) {
	res := &grader.Result{Status: grader.Failed, Further: []grader.TestResult{{Races: []grader.Race{{Variable: "rf.role"}, {}}}}}
	for lang, want := range map[string]string{"en": "rf.role, an unnamed variable.", "zh": "rf.role、某个未命名的变量"} {
		var b strings.Builder
		report.New(&b, report.Options{Lang: lang}).RaceNote(res)
		if !strings.Contains(b.String(), want) {
			t.Errorf("expected %q in %q", want, b.String())
		}
	}
}

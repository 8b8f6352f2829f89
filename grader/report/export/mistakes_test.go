package export

import (
	"fmt"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/explain/diagnosis"
)

func TestMistakesAreGroupedByRule(t *testing.T) {
	line := 0 // every failure is at another line, and in another test
	failed := func(property, rule, found string) Test {
		line++
		f := &grader.Failure{Property: property, Found: i18n.Verbatim(found)}
		if rule != "" {
			f.Cause = &grader.Cause{Rule: rule, Lines: []diagnosis.Line{{File: "raft.go", Line: line}}}
		}
		return TestOf(&grader.TestResult{Name: fmt.Sprint(line), Status: grader.Failed, Failure: f}, report.Options{Lang: "en"})
	}

	var sheets []*Sheet
	for i, tests := range [][]Test{
		{failed("Log Matching", "entry-dropped", ""), failed("Recovery", "entry-dropped", ""), failed("Recovery", "", "")},
		{failed("No Panic", "entry-dropped", "index out of range [4]"), failed("Election Safety", "vote-lost", "")},
		{failed("Election Safety", "vote-unsaved", ""), failed("No Panic", "stopped", "index out of range [-1]")},
		{failed("No Panic", "stopped", "slice bounds out of range [:3]"), failed("Recovery", "", "")},
		{failed("No Panic", "stopped", "assignment to entry in nil map"), failed("Recovery", "client-waits", "")},
	} {
		sheets = append(sheets, &Sheet{Student: fmt.Sprint(i), Lang: "en", Tests: tests})
	}

	var got []string
	for _, m := range ClassOf("Raft", sheets).Mistakes {
		got = append(got, m.Message+": "+listStudents(m.Students))
	}
	want := []string{
		"Log entries are removed without a conflict: 0; 1",
		"The vote isn't saved in time, or isn't restored: 1; 2",
		"An index is outside of its slice: 2; 3",
		"Failed check: Recovery: 3; 4",
		"A map is used before it is made: 4",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

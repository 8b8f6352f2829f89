package export

import (
	"fmt"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/i18n"
)

func TestMistakesAreGroupedByRule(t *testing.T) {
	line := 0 // every failure is at another line, and in another test
	failed := func(property, rule, found string) Test {
		line++
		f := &grader.Failure{Violation: grader.Violation{Property: property, Found: i18n.Verbatim(found)}}
		if rule != "" {
			f.Cause = &grader.Cause{Rule: rule, Lines: []grader.CauseLine{{File: "raft.go", Line: line}}}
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

	g := golden.NewTranscript(t)
	for _, m := range ClassOf("Raft", sheets).Mistakes {
		g.Add("students "+listStudents(m.Students), m.Message)
	}
}

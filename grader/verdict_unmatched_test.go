package grader

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/submission"
)

func unmatchedIn(t *testing.T, lab *Lab, year string, s Spec, files ...[]string) string {
	t.Helper()
	p := NewProgram(lab, submission.Edition{Name: year, TestsByFile: files}, nil)
	pl, err := p.plan(s)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(p.unmatchedTests(pl), " ")
}

// A lab's packages include those of earlier labs, whose tests must not be reported either.
func TestOnlyANewMITTestIsUnmatched(t *testing.T) {
	lists := readMITLists(t)
	for _, list := range lists {
		if list.unsupported != "" {
			continue
		}
		files := [][]string{slices.Concat(list.names, []string{"TestInvented"})}
		for _, other := range lists {
			if other.edition == list.edition {
				files = append(files, other.names)
			}
		}
		if got := unmatchedIn(t, mustOpen(t, list.lab), list.edition, Spec{}, files...); got != "TestInvented" {
			t.Errorf("%s in %s: found %q", list.lab, list.edition, got)
		}
	}
}

func TestUnmatchedTestsFollowTheSelection(t *testing.T) {
	lab := mustOpen(t, "raft")
	course := strings.Fields("TestInitialElection3A TestReElection3A TestBackup3B TestNew3A TestNew3E")
	students := strings.Fields("TestMyLog3A TestCount3B")
	for want, spec := range map[string]Spec{
		"TestNew3A TestNew3E": {},
		"TestNew3A":           {Parts: []string{"3A"}},
		"TestNew3E":           {Match: regexp.MustCompile("3[BE]")},
		"":                    {Parts: []string{"3B"}},
	} {
		if got := unmatchedIn(t, lab, "6.5840-2026", spec, course, students); got != want {
			t.Errorf("%+v: expected %q, found %q", spec, want, got)
		}
	}
}

package acceptance

import (
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
)

// A report must present the most important cause first. It must fit into 35 lines, and no line may be truncated.
func TestReportsPutCausesInOrder(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		program, tests string
		want           []string // substrings of the report, in this order
	}{
		{"held-lock-and-cut-log", "agreement/(unread|late_requests)", []string{
			"doesn't conflict with the leader's log.",
			"if index > rf.commitIndex || rf.entry(index).Term != e.Term {",
			"Leader Completeness", "tests failed",
			"is stuck while its service doesn't read applyCh", "has not returned after", "raft/apply.go:39",
		}},
		{"cut-log-panics", "agreement/(reordered|late_requests)", []string{
			"First wrong step", "raft/replication.go:63 rf.log = append(", "raft/raft.go:186",
		}},
		{"own-names-timer", "agreement/(basic|old_logs)", []string{
			"Hint 1 Don't restart the election timer when you refuse a candidate",
		}},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: programNamed(t, c.program), Lab: labThatFails(c.program)}.mustBuild(t)
			res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile(c.tests), FailFast: true})
			findCauses(t, p, res.Parts[0].Tests...)

			var shown strings.Builder
			report.New(&shown, report.Options{Hints: 2, Width: 80}).Result(res)
			if strings.Count(shown.String(), "\n") > 35 || strings.Contains(shown.String(), "…") {
				t.Errorf("want at most 35 lines, and none cut:\n%s", &shown)
			}
			if strings.Contains(shown.String(), "have both been candidates") {
				t.Errorf("no case has timeouts that split the votes:\n%s", &shown)
			}

			rest := strings.Join(strings.Fields(shown.String()), " ")
			found := false
			for _, want := range c.want {
				_, rest, found = strings.Cut(rest, want)
				if !found {
					t.Fatalf("want %q next:\n%s", want, &shown)
				}
			}
		})
	}
}

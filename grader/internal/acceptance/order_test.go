package acceptance

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/grader/report"
)

// A report must present the most important cause first. It may quote at most 16 lines, and none may be truncated.
func TestReportsPutCausesInOrder(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		program, tests string
		want           []string // substrings of the report, in this order
	}{
		{"held-lock-and-cut-log", "agreement/(unread|late_requests)", []string{
			"removes-",
			"if index > rf.commitIndex || rf.entry(index).Term != e.Term {", "Leader Completeness",
			"agreement/unread failed:",
			"is stuck while its service doesn't read applyCh", "has not returned after", "raft/apply.go:39",
		}},
		{"cut-log-panics", "agreement/(reordered|late_requests)", []string{
			"removed without a conflict", "raft/replication.go:63", "same step in 1 more test", "63 │ rf.log = append(",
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
			report.New(&shown, report.Options{Hints: 2, Width: 80}).Result(allWithIDs(res))
			quoted := regexp.MustCompile(`\d │`).FindAllString(shown.String(), -1)
			if len(quoted) > 16 || strings.Contains(shown.String(), "…") {
				t.Errorf("want at most 16 quoted lines, and none cut:\n%s", &shown)
			}
			if strings.Contains(shown.String(), "campaign-together") {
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

// The report switches to the second test, because only the search for the cause gives it a line. That test must get the
// same explanation as with the command after "Next", which runs it alone.
func TestMoreDetailsHasTheReportsCause(t *testing.T) {
	t.Parallel()
	p := setup{Dir: writeCase(t, "refuses-unless-at-end")}.mustBuild(t)
	shown := func(before ...grader.TestResult) string {
		res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^agreement/leader_fails$"), FailFast: true})
		res.Parts[0].Tests = append(before, res.Parts[0].Tests...)
		if err := explain.Failures(t.Context(), p, res, explain.Options{Causes: true}); err != nil {
			t.Fatal(err)
		}
		return briefReport(report.FixFirst(res), "en")
	}

	// This failure is made up, so the search spends a part of its budget on it and finds nothing.
	first := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^agreement/basic$"), Seeds: 1}).Parts[0].Tests[0]
	first.Failure = &grader.Failure{Violation: grader.Violation{
		Kind: "safety", Property: "Election Safety", Seed: 1, Time: first.Runs[0].Virtual,
	}}
	if together, alone := shown(first), shown(); together != alone {
		t.Errorf("the report has\n%s\nbut the test alone has\n%s", together, alone)
	}
}

func TestServiceReportsClaimOnlyWhatIsProven(t *testing.T) {
	t.Parallel()
	rivals := func(t *testing.T) fs.FS {
		return overlaySkeleton(t, labNamed(t, "shardkv").Files(), fixtureOrCase(t, "history-rival-compares-numbers"))
	}
	onBrokenRaft := func(t *testing.T) fs.FS {
		return solutions.Overlay(t, programNamed(t, "bugs/append-not-saved"), os.DirFS("../../testdata/correct-kv"))
	}
	twoMistakes := checkout("kvraft2025").with(
		`case !ok && r.Version > 0:\s+.*\s+case e.Version`, "case ok && e.Version",
		`PersistBytes\(\)\*3 > rsm.maxraftstate\*2`, "PersistBytes() > rsm.maxraftstate*20")

	for _, c := range []struct {
		name, lab, tests string
		files            source
		compares         bool     // whether to repeat the failure on the reference Raft
		want             []string // patterns for checkText
	}{
		{"a round before a random run", "shardkv", "fencing/(rivals|sweep_rival)$", rivals, false, []string{
			`--run fencing/sweep_rival`, `shardctrler.go:\d+`, `![▶✗]|Hint`,
		}},
		{"a replay is no retry", "shardkv", "shards/crashes$", fromProgram("history-shard-shared-with-log"), false, []string{
			`!A retry can|removes the last copy`,
		}},
		{"a course test and an extra test", "kvraft", "service/answers|rsm_snapshots/snapshot$", twoMistakes, false, []string{
			`Failed course tests: TestSnapshot4C \(rsm_snapshots/snapshot\)`, `Hint 1 A Put needs the key's current version`,
		}},
		{"a correct service on a broken Raft", "kv", "faults/", onBrokenRaft, true, []string{
			`On the reference Raft, your service passes this test .*your Raft`, `!\.go:.*On the reference Raft`,
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := setup{Dir: ".", Files: c.files(t), Lab: labNamed(t, c.lab).Files()}
			p := s.mustBuild(t)
			res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile(c.tests), Seeds: 1})
			if res.Status != grader.Failed {
				t.Fatal("no test fails")
			}

			o := explain.Options{Causes: true}
			if c.compares {
				s.OnReference = true
				o.OnReference = func() (*grader.Program, error) { return s.build(t) }
			}
			if err := explain.Failures(t.Context(), p, res, o); err != nil {
				t.Fatal(err)
			}

			var shown strings.Builder
			report.New(&shown, report.Options{Hints: 1, Width: 100}).Result(res)
			t.Log(&shown)
			checkText(t, shown.String(), c.want...)
		})
	}
}

package acceptance

import (
	"compress/gzip"
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
)

const homeExample = "../../../site/src/home/example.run"

// The website's home page shows a recorded failure, whose explanation must be the one that the grader gives today. With
// -update, this test records it again.
func TestHomeExample(t *testing.T) {
	t.Parallel()
	files, err := bugNamed(t, "election-quorum-too-small").Apply(os.DirFS("../../testdata/correct"))
	if err != nil {
		t.Fatal(err)
	}
	program := setup{Files: files}.mustBuild(t)
	res := mustGrade(t, program, grader.Spec{Match: regexp.MustCompile("^election/bad_network$")})
	if err := explain.Failures(t.Context(), program, res, explain.Options{Causes: true}); err != nil {
		t.Fatal(err)
	}
	test := report.FixFirst(res)
	if test == nil {
		t.Fatal("the test passes, expected a failure")
	}

	now := view.OpeningOf(test.Failure)
	isMistake := func(l view.Line) bool { return strings.Contains(l.Text, "votes >= len(rf.peers)/2") }
	if !now.Proven || !slices.ContainsFunc(view.Lines(now.Code), isMistake) {
		t.Fatalf("the explanation doesn't quote the mistake: %+v", now)
	}
	if *update {
		recordFailure(t, homeExample, program, test)
	}
	if got, want := withoutNumbers(t, recordedOpening(t)), withoutNumbers(t, now); got != want {
		t.Errorf("%s is outdated: run this test with -update\n got %s\nwant %s", homeExample, got, want)
	}
}

func recordedOpening(t *testing.T) view.Opening {
	t.Helper()
	f, err := os.Open(homeExample)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	var run struct {
		Failure struct{ Opening view.Opening }
	}
	if err := json.NewDecoder(z).Decode(&run); err != nil {
		t.Fatal(err)
	}
	return run.Failure.Opening
}

// withoutNumbers returns the texts that the page shows. Another release of Go gives a run other times and servers.
func withoutNumbers(t *testing.T, o view.Opening) string {
	t.Helper()
	data, err := json.Marshal([]any{o.Message, o.Cause.What, o.Code, o.Property})
	if err != nil {
		t.Fatal(err)
	}
	return regexp.MustCompile(`\d+`).ReplaceAllString(string(data), "N")
}

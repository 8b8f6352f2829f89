package report_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/dev/stored"
	"github.com/raftlab/raftlab/internal/explain/wording"
)

// TestStoredReports renders the results of real gradings as the grade command does. See package stored.
func TestStoredReports(t *testing.T) {
	names, err := stored.Names("../..")
	if err != nil || len(names) == 0 {
		t.Fatalf("found no stored results: %v", err)
	}

	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			g, err := stored.Read("../..", name)
			if err != nil {
				t.Fatal(err)
			}
			golden.Check(t, "testdata/stored/"+name+".txt",
				"-- short --\n"+renderStored(g, report.Options{})+
					"-- verbose --\n"+renderStored(g, report.Options{Verbose: true})+
					"-- Chinese --\n"+renderStored(g, report.Options{Lang: "zh"}))
		})
	}
}

func renderStored(g *stored.Grading, o report.Options) string {
	o.Hints, o.Code, o.Replay = 1, g.Code(), replayCommand

	var out strings.Builder
	r := report.New(&wording.Ending{Writer: &out, Out: &out, Command: "grade"}, o)
	if g.BuildError != nil {
		r.Error(g.BuildError)
		return out.String()
	}

	// The command looks for the point of no return only with -v.
	if t := report.FixFirst(g.Result); t != nil && !o.Verbose {
		defer func(p *grader.PointOfNoReturn) { t.Failure.PointOfNoReturn = p }(t.Failure.PointOfNoReturn)
		t.Failure.PointOfNoReturn = nil
	}
	r.Result(g.Result)
	return out.String()
}

func replayCommand(t *grader.TestResult) string {
	return fmt.Sprintf("grade %s/%s --seed %d", t.Part, t.Name, t.Failure.Seed)
}

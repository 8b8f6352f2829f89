package report_test

import (
	"testing"

	"github.com/raftlab/raftlab/grader/internal/acceptance/stored"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/dev/golden"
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
				"-- short --\n"+g.Report(report.Options{})+
					"-- verbose --\n"+g.Report(report.Options{Verbose: true})+
					"-- Chinese --\n"+g.Report(report.Options{Lang: "zh"}))
		})
	}
}

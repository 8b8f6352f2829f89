package report_test

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/labs"
)

func TestListKeepsNamesApartFromTitles(t *testing.T) {
	for _, name := range labs.Names {
		lab, err := grader.OpenLab(name)
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		report.New(&out, report.Options{}).Lab(lab)
		for _, p := range lab.Parts {
			for _, test := range p.Tests {
				if !strings.Contains(out.String(), "\n  "+test.Name+" ") {
					t.Errorf("%s: expected %s as a word at the start of a line", name, test.Name)
				}
			}
		}
	}
}

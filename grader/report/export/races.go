package export

import (
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
)

// formatRaces returns the report on the data races in the tests that the student may see, or "".
func (s *Sheet) formatRaces() string {
	var seen grader.TestResult
	for _, t := range s.Tests {
		if !(t.Hidden && s.Secret) {
			seen.Races = append(seen.Races, t.Races...)
		}
	}
	res := grader.Result{Further: []grader.TestResult{seen}}
	var b strings.Builder
	report.New(&b, report.Options{Lang: s.Lang, HideSeeds: true}).Races(res.Races())
	return b.String()
}

package export

import (
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
)

// formatRaces describes the data races that the tests found, or returns "" if there are none. It skips the tests that
// are hidden from the student.
func (s *Sheet) formatRaces() string { return s.formatRacesIn(0) }

// formatRacesIn is like formatRaces, for the given report.Options.Width.
func (s *Sheet) formatRacesIn(width int) string {
	var seen grader.TestResult
	for _, t := range s.Tests {
		if !(t.Hidden && s.Secret) {
			seen.Races = append(seen.Races, t.Races...)
		}
	}

	// Wrap the races in a Result, because Result.Races removes duplicates.
	res := grader.Result{Further: []grader.TestResult{seen}}
	var b strings.Builder
	report.New(&b, report.Options{Lang: s.Lang, Width: width, HideSeeds: true}).Races(res.Races())
	return b.String()
}

package acceptance

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/race"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/tier"
)

// Correct checkouts of the MIT course's years run natively, and have no race: a
// run there has the timers and the go line of its year. The years share the lab's tests. With -soak, each runs all.
func TestRaceCheckOfCourses(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	check := func(name string, s setup, share, shares int) {
		t.Run(name, func(t *testing.T) {
			lab := s.lab(t)
			var tests []string
			for _, part := range lab.Parts {
				for i, x := range part.Tests {
					if *soakFlag || i%shares == share {
						tests = append(tests, x.Names()[0])
					}
				}
			}
			spec := grader.Spec{Match: regexp.MustCompile("^(" + strings.Join(tests, "|") + ")$")}
			r, err := race.Run(t.Context(), lab, submission.Source{Dir: s.Dir}, spec, grader.Options{})
			var be *submission.Error
			switch {
			case errors.As(err, &be) && be.Kind == submission.Detector:
				t.Skipf("no race check on this machine: %v", err)
			case err != nil:
				t.Fatal(err)
			}
			t.Logf("%d runs of %d tests: %d races, %d runs failed", r.Runs, r.Tests, len(r.Races), len(r.Failed))
			for _, x := range r.Races {
				t.Errorf("a false race: %s", x.Report)
			}
			if r.Runs == 0 || len(r.Failed) > 0 {
				t.Errorf("of %d runs these failed natively: %v", r.Runs, r.Failed)
			}
		})
	}
	years := []string{"2020", "2021", "2022", "2023", "2024", "2025", "2026"}
	for i, name := range years {
		check("raft "+name, setup{Dir: readYear(t, name).lay(t)}, i, len(years))
	}
	years = []string{"2022", "2024", "2025", "2026"}
	for i, name := range years {
		check("kvraft "+name, setup{Dir: kvraftYear(t, name).lay(t), Lab: labNamed(t, "kvraft").Files()}, i, len(years))
	}
}

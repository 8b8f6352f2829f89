package acceptance

import (
	"errors"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/race"
	"github.com/raftlab/raftlab/grader/submission"
)

// Correct checkouts of the MIT course's years run natively, and have no race: a
// run there has the timers and the go line of its year.
func TestRaceCheckOfCourses(t *testing.T) {
	if testing.Short() {
		t.Skip("package race checks one server")
	}
	check := func(name string, s setup) {
		t.Run(name, func(t *testing.T) {
			r, err := race.Run(t.Context(), s.lab(t), submission.Source{Dir: s.Dir}, grader.Spec{}, grader.Options{})
			var be *submission.Error
			switch {
			case errors.As(err, &be) && be.Kind == submission.Detector:
				t.Skipf("no race check on this machine: %v", err)
			case err != nil:
				t.Fatal(err)
			}
			t.Logf("%d runs of %d tests: %d races, %d runs failed", r.Runs, r.Tests, len(r.Races), len(r.Failed))
			for _, x := range r.Races {
				t.Errorf("a race that is none: %s", x.Report)
			}
			if r.Runs == 0 || len(r.Failed) > 0 {
				t.Errorf("of %d runs these failed natively: %v", r.Runs, r.Failed)
			}
		})
	}
	for _, name := range []string{"2020", "2021", "2022", "2023", "2024", "2025", "2026"} {
		check("raft "+name, setup{Dir: readYear(t, name).lay(t)})
	}
	for _, name := range []string{"2022", "2024", "2025", "2026"} {
		check("kvraft "+name, setup{Dir: kvraftYear(t, name).lay(t), Lab: labNamed(t, "kvraft").Files()})
	}
}

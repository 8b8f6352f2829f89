package casestudy

import (
	"testing"

	"github.com/raftlab/raftlab/grader/internal/learn/clinic"
)

// TestClinicRuns in grader/internal/acceptance compares the studies with real runs. This test needs no compiler.
func TestStoredStudiesMatchTheirCases(t *testing.T) {
	cases, err := clinic.Load()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range cases {
		study, err := Load(&c)
		if err != nil {
			t.Fatal(err)
		}
		offered, err := loadChoices(&c)
		if err != nil {
			t.Fatal(err)
		}

		if got, want := len(study.Events), len(offered.Others)+1; got != want {
			t.Errorf("the study of %s has %d events, expected %d: run `make golden`", c.Name, got, want)
		}
		if study.Events[study.Answer].Response != c.Moment || study.Hints[0] != c.Rule {
			t.Errorf("the study of %s has other texts than the case: run `make golden`", c.Name)
		}
	}
}

package lms

import "testing"

func TestGradeIsResentIfTheExportShowsIt(t *testing.T) {
	for old, want := range map[string]bool{"7.5": true, "7.50": true, "7,50": true, "8": false, "0.00": false} {
		if got := (Change{Outcome: Changed, Old: old, New: "7.5"}).IsResent(); got != want {
			t.Errorf("%s becomes 7.5: got %v, expected %v", old, got, want)
		}
	}
}

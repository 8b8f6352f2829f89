package tester

import (
	"testing"

	"github.com/raftlab/raftlab/internal/lab/courseyear"
)

// A lab's c.checkout is true if the test has any habit, and it decides whether a Put that was given up loses points.
func TestExtraTestsHaveAHabitInEveryCourseYear(t *testing.T) {
	for _, year := range courseyear.All() {
		if year.Name != courseyear.Own && HabitsIn(courseyear.YearOfTests(year.Name), false) == 0 {
			t.Errorf("%s: expected a habit with reliedOn, found none, so c.checkout would be false", year.Name)
		}
	}
}

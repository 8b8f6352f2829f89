// Package floor computes the least number of points that a part of a lab earns.
//
// Most of a lab's tests are extra tests, which MIT's course doesn't have. Without a floor, one bug that the course's
// tests never see could cost most of a grade. So a part earns at least three quarters of what it would earn if the
// course's tests alone shared its points.
//
// For example, a part of 20 points has 4 course tests and 16 extra tests, at one point each. A program passes 3 course
// tests and 2 extra tests, which makes 5 points. The course tests alone would earn 15 points, so the part earns 11.25.
//
// The added points go to the extra tests that failed, because Gradescope and other systems add up the tests' points.
package floor

// share is the fraction of the course tests' result that a part earns at least.
const share = 0.75

// A Test is the result of one test, before the floor applies.
type Test struct {
	Points, Max float64
	InCourse    bool // the course has this test too
}

// Raises takes all tests of a part, and returns the points to add to each. They are all 0 if the part already reaches
// its floor, or if none of its points belong to a test of the course.
func Raises(tests []Test) []float64 {
	var part, course Test
	lostInExtra := 0.0
	for _, t := range tests {
		part.Points += t.Points
		part.Max += t.Max
		if t.InCourse {
			course.Points += t.Points
			course.Max += t.Max
		} else {
			lostInExtra += t.Max - t.Points
		}
	}

	raises := make([]float64, len(tests))
	if course.Max == 0 {
		return raises
	}
	missing := share*part.Max*course.Points/course.Max - part.Points
	if missing < 1e-9 { // ignore the rounding error of a part that is exactly at its floor
		return raises
	}

	// No test can exceed its maximum. Had all extra tests passed, the part would have at least what the course tests
	// alone earn, which is above the floor. So `missing` is less than lostInExtra.
	for i, t := range tests {
		if !t.InCourse {
			raises[i] = missing * (t.Max - t.Points) / lostInExtra
		}
	}
	return raises
}

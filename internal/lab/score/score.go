// Package score computes and explains points. The command, batches, Gradescope and the website all use [Part], which
// has three rules:
//
//  1. The tests of a part share its points.
//  2. A latent mistake fails at most one test in each part.
//  3. A part earns at least three quarters of what its course tests alone would earn. This is the part's floor.
//
// Part sees one part at a time, so parts can't affect each other. Late penalties and the caps for safety violations
// depend on all attempts of a student, and package batch applies them afterwards.
package score

import "slices"

// Rules is the version of the rules. Stored results record it, so that a class keeps its grades until a regrade.
// Results without a version limit a latent mistake by shares of the whole lab's points.
const Rules = 1

const (
	floorShare = 0.75
	epsilon    = 1e-9 // smaller differences between points are rounding errors
)

// An Outcome summarizes the runs of a test.
type Outcome int

const (
	Skipped Outcome = iota
	Failed          // a run failed, or the test needs a package that doesn't build
	Latent          // runs failed, but only for latent mistakes (see grader.LatentMistake)
	Passed
)

// A Test holds the facts about one test.
type Test struct {
	Name     string  // "part/test"
	Max      float64 // the test's share of its part's points
	Outcome  Outcome
	Mistake  string // if Outcome is Latent, the kind of mistake in the first failing run
	Advice   bool   // a run has advice that a course can enforce
	InCourse bool   // MIT's course has the test too
}

// A Policy holds a course's exceptions to the rules. The zero value is the default.
type Policy struct {
	FullMarks     []string // tests that earn their points whenever they ran
	EnforceAdvice []string // tests that fail if they have advice
	NoFloor       bool
}

// A Score holds the points of one test, and the reasons for them.
type Score struct {
	Passed bool
	Points float64 // the test's maximum if it passed, and otherwise Floor
	// Floor is this test's share of the points that raise the part to its floor. They go to the extra tests that
	// failed, because Gradescope and other systems add up the tests' points.
	Floor         float64
	SameMistakeAs string // the test that failed in this test's place, or ""
	FullMarks     bool   // the test passes because of Policy.FullMarks
	ForAdvice     bool   // the test fails because of Policy.EnforceAdvice
}

// Part returns a score for each test. It takes the tests that count in one part, in the lab's order.
func Part(tests []Test, p Policy) []Score {
	scores := p.judge(tests)
	isSkipped := func(t Test) bool { return t.Outcome == Skipped }
	if !p.NoFloor && !slices.ContainsFunc(tests, isSkipped) {
		p.raiseToFloor(tests, scores)
	}
	return scores
}

// outcome returns the outcome of t after enforcing advice.
func (p Policy) outcome(t Test) Outcome {
	if t.Outcome != Skipped && t.Advice && slices.Contains(p.EnforceAdvice, t.Name) {
		return Failed
	}
	return t.Outcome
}

// judge applies the first two rules.
func (p Policy) judge(tests []Test) []Score {
	// A mistake fails the test with the most points, and among equals the first. If it failed a cheaper test, then
	// passing that test would move the failure to a dearer one, and lower the grade.
	failsFor := make(map[string]Test)
	for _, t := range tests {
		if p.outcome(t) != Latent || slices.Contains(p.FullMarks, t.Name) {
			continue
		}
		if other, ok := failsFor[t.Mistake]; !ok || t.Max > other.Max+epsilon {
			failsFor[t.Mistake] = t
		}
	}

	scores := make([]Score, len(tests))
	for i, t := range tests {
		switch outcome := p.outcome(t); {
		case outcome == Skipped:
		case outcome == Passed:
			scores[i] = Score{Passed: true, Points: t.Max}
		case slices.Contains(p.FullMarks, t.Name):
			scores[i] = Score{Passed: true, Points: t.Max, FullMarks: true}
		case outcome == Failed:
			scores[i] = Score{ForAdvice: t.Outcome != Failed}
		case failsFor[t.Mistake].Name != t.Name:
			scores[i] = Score{Passed: true, Points: t.Max, SameMistakeAs: failsFor[t.Mistake].Name}
		}
	}
	return scores
}

// raiseToFloor applies the third rule to the scores that judge returned.
func (p Policy) raiseToFloor(tests []Test, scores []Score) {
	var course []Test
	var partMax, courseMax, lostInExtra float64
	for i, t := range tests {
		partMax += t.Max
		switch {
		case !t.InCourse:
			lostInExtra += t.Max - scores[i].Points
		case scores[i].FullMarks && p.outcome(t) == Failed:
			// The test says nothing about the program. If it counted as passed, an empty skeleton would earn a floor.
		default:
			course = append(course, t)
			courseMax += t.Max
		}
	}
	if courseMax == 0 {
		return
	}

	missing := floorShare*partMax*total(p.judge(course))/courseMax - total(scores)
	if missing < epsilon {
		return
	}

	// No test can exceed its maximum. Had all extra tests passed, the part would have at least what the course tests
	// alone earn, which is above the floor. So `missing` is less than lostInExtra.
	for i, t := range tests {
		if !t.InCourse && !scores[i].Passed {
			scores[i].Floor = missing * t.Max / lostInExtra
			scores[i].Points = scores[i].Floor
		}
	}
}

func total(scores []Score) (points float64) {
	for _, s := range scores {
		points += s.Points
	}
	return points
}

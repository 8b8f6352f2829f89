package batch

import (
	"math"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/score"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/submission"
)

// Grade is a student's test results after applying the course's points and late policy. It is computed from stored
// results, so no test has to run again when the points or the policy change.
type Grade struct {
	Entry
	Verdict Verdict   `json:"verdict"`
	Reason  i18n.Text `json:"reason,omitzero"`
	// Points is the sum over all tests, out of Max. Final is the grade after caps, late penalty and exceptions.
	Points   float64     `json:"points"`
	Max      float64     `json:"max"`
	LateDays int         `json:"lateDays,omitempty"`
	Final    float64     `json:"final"`
	Tests    []TestGrade `json:"tests"`
	Hash     string      `json:"hash,omitempty"` // one hash over the simulator's events in all runs
	// Exceptions describes the instructor's exceptions for this student, with the reasons. Students don't see them.
	Exceptions []i18n.Text `json:"exceptions,omitempty"`
	// Steps are the lines of the calculation from Points to Final, such as "2 days late: 80 → 64". Students see them.
	Steps []i18n.Text `json:"steps,omitempty"`

	deductedDays int         // equals LateDays if lateness is the only deduction, and is 0 otherwise
	freeDaysUsed int         // the free late days that this lab took
	penalized    bool        // whether lateness cost points
	teamFinal    float64     // Final, before the course file's "points" or "adjust" for this student is applied
	teamSteps    int         // len(Steps) at the time when teamFinal was taken
	deadlines    []time.Time // the student's deadlines, with extensions

	// extraTests contains the tests that cost no points because MIT's lab lacks them. It is nil unless the course file
	// sets tests.further = "advice".
	extraTests []TestGrade
	// hideLines is a copy of FeedbackRules.HideLines.
	hideLines bool

	student         *roster.Student // set by folder.finalGrade
	attempt         *roster.Attempt // the attempt that Entry describes; nil if nothing was submitted
	countedParts    []countedPart   // one for each graded part; nil if the verdict is Ungraded
	rejectedAttempt *Grade          // the last attempt, if it could not be fully tested and an earlier one counts
	partsNotDue     []string        // the parts that aren't due yet, which the feedback omits; set by Report

	record     *Record     // the attempt's stored result; nil after dropRecords
	lab        *grader.Lab // the version of the lab that the attempt was graded with
	course     *Course     // the course file that the points come from
	replayPage string      // the path of feedback.html, relative to the results folder, or ""
	replayTest string      // the test whose failing run was kept for feedback.html, as "part/test"
	// interviewPage is the path of the page with questions for an oral exam, or "".
	interviewPage string
	// previousFinal is the value that Final had before the class's grades last changed, or nil if the student had no
	// grade then.
	previousFinal *float64
}

// A countedPart records which attempt counts for a part, and with how many points.
type countedPart struct {
	name    string
	attempt *roster.Attempt // nil if the student submitted nothing
	points  partPoints
}

// partPoints are the points of a part after the late penalty.
type partPoints struct {
	Final           float64 `json:"final"`
	WithoutFreeDays float64 `json:"unfree"` // the points if the course granted no free late days
}

// partsOf returns the names of the lab's parts whose points come from the given attempt.
func (g *Grade) partsOf(a *roster.Attempt) (names []string) {
	for _, p := range g.countedParts {
		if p.attempt == a {
			names = append(names, p.name)
		}
	}
	return names
}

// countedFor returns the attempt and the points that count for p, or the zero value if p is not graded.
func (g *Grade) countedFor(p *script.Part) countedPart {
	if i := slices.IndexFunc(g.countedParts, func(x countedPart) bool { return x.name == p.Name }); i >= 0 {
		return g.countedParts[i]
	}
	return countedPart{}
}

// TestGrade is one test of a Grade.
type TestGrade struct {
	Part   string        `json:"part"`
	Name   string        `json:"name"`
	Title  i18n.Text     `json:"title"`
	Status grader.Status `json:"status"`
	Points float64       `json:"points"`
	Max    float64       `json:"max"`
	// Hidden means that students see the test only after the deadline.
	Hidden bool `json:"hidden,omitempty"`
	// FullMarks means that the test failed, but the course gives its points to everyone.
	FullMarks bool `json:"fullMarks,omitempty"`

	floorPoints float64 // the share of Points that comes from the part's floor
	unsafe      bool    // the test found a safety violation

	result *grader.TestResult // nil if the test did not run, or if FullMarks is set
	record *Record            // the stored grading that contains this test's result

	buildError *submission.Error // why the test couldn't run, even if FullMarks is set
}

// round rounds points to four decimals, which removes the floating-point error of adding fractions.
func round(f float64) float64 { return math.Round(f*1e4) / 1e4 }

// pointsOf returns the maximum points of each test in p. If the course file sets the points of the part, the part's
// tests share them in proportion to unscaledPoints. The course file may also set the points of an alias that covers
// several parts, such as "3C". The tests of all graded parts with that alias then share the points.
//
// The parameter `rules` is the class's Spec.Rules.
func (c *Course) pointsOf(lab *grader.Lab, p *script.Part, rules int) []float64 {
	key := c.pointsKey(p)
	sum := 0.0
	for _, other := range lab.Parts {
		sameName := c.pointsKey(other) == key
		if c.names.legacy { // the name selects the parts of several years, and each year gets all of its points
			sameName = sameName && slices.Equal(other.Editions[key], p.Editions[key])
		}
		sharesPoints := c.gradesPart(other) && sameName
		if other == p || sharesPoints {
			for _, t := range other.Tests {
				sum += c.unscaledPoints(lab, t, rules)
			}
		}
	}

	points := make([]float64, len(p.Tests))
	for i, t := range p.Tests {
		points[i] = c.unscaledPoints(lab, t, rules)
		if key != "" && sum > 0 {
			points[i] *= c.Points[key] / sum
		}
	}
	return points
}

// pointsKey returns the key in c.Points that sets a part's points: the part's name, or an alias such as "3C". It
// returns "" if there is no such key.
func (c *Course) pointsKey(p *script.Part) string {
	for _, name := range append([]string{p.Name}, p.Aliases...) {
		if _, ok := c.Points[name]; ok && c.namesPart(name, p) {
			return name
		}
	}
	if c.names.legacy {
		return ""
	}

	// The key may differ in case, as "3c" does.
	key := ""
	for name := range c.Points {
		if c.namesPart(name, p) {
			key = max(key, name) // independent of the map's order
		}
	}
	return key
}

// unscaledPoints returns a test's points before they are scaled to the total of its part. The first of these rules
// that applies decides:
//
//  1. A test that is dropped or only gives advice has no points.
//  2. If the course file sets points for t, they count.
//  3. If the course file sets points for older tests that t replaces, their sum counts.
//  4. Otherwise the lab's points count. If extra tests only give advice, their points go to MIT's tests.
func (c *Course) unscaledPoints(lab *grader.Lab, t *script.Test, rules int) float64 {
	if c.matchesTest(c.Tests.Drop, t) || c.isAdvisory(lab, t) {
		return 0
	}
	switch points, set := c.testPoints(t); {
	case set:
		return points
	case c.Tests.Further != extraAdvice || t.Points == 0:
		return t.Points
	case rules < score.Rules:
		return c.legacyCoursePoints(lab, t)
	}
	return c.coursePoints(lab, t)
}

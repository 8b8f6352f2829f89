package batch

import (
	"math"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/class/roster"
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

// A pointsTable contains the maximum points of all tests in a lab.
type pointsTable struct {
	parts   []*script.Part             // the parts that count in the lab
	max     map[*script.Part][]float64 // in the order of Part.Tests
	noFloor map[*script.Part]bool      // the parts whose floor is turned off
}

// A weightFunc returns the points of a test if only MIT's tests count, as assignment.coursePoints does.
type weightFunc func(*grader.Lab, *script.Test) float64

// pointsIn returns the points of the tests in the lab that a result was graded with. That is usually the class's lab,
// whose points are already known. But a single result can belong to another version of the lab, or to another year.
func (a *assignment) pointsIn(lab *grader.Lab) pointsTable {
	if slices.Equal(lab.Parts, a.points.parts) {
		return a.points
	}
	return a.computePoints(lab, a.coursePoints)
}

func (a *assignment) computePoints(lab *grader.Lab, weight weightFunc) pointsTable {
	table := pointsTable{parts: lab.Parts, max: make(map[*script.Part][]float64)}
	for _, p := range lab.Parts {
		table.max[p] = a.pointsOf(lab, p, weight)
	}
	return table
}

// pointsOf returns the maximum points of each test in p. If the course file sets the points of the part, the part's
// tests share them in proportion to unscaledPoints. The course file may also set the points of an alias that covers
// several parts, such as "3C". The tests of all graded parts with that alias then share the points.
func (a *assignment) pointsOf(lab *grader.Lab, p *script.Part, weight weightFunc) []float64 {
	key := a.pointsKey(p)
	sum := 0.0
	for _, other := range lab.Parts {
		sharesPoints := a.gradesPart(other) && a.pointsKey(other) == key && a.dialect.sharesPoints(key, p, other)
		if other == p || sharesPoints {
			for _, t := range other.Tests {
				sum += a.unscaledPoints(lab, t, weight)
			}
		}
	}

	points := make([]float64, len(p.Tests))
	for i, t := range p.Tests {
		points[i] = a.unscaledPoints(lab, t, weight)
		if key != "" && sum > 0 {
			points[i] *= a.course.Points[key] / sum
		}
	}
	return points
}

// pointsKey returns the key in c.Points that sets a part's points: the part's name, or an alias such as "3C". It
// returns "" if there is no such key.
func (a *assignment) pointsKey(p *script.Part) string {
	for _, name := range append([]string{p.Name}, p.Aliases...) {
		if _, ok := a.course.Points[name]; ok && a.namesPart(name, p) {
			return name
		}
	}
	return a.dialect.inexactPointsKey(a, p)
}

// unscaledPoints returns a test's points before they are scaled to the total of its part. The first of these rules
// that applies decides:
//
//  1. A test that is dropped or only gives advice has no points.
//  2. If the course file sets points for t, they count.
//  3. If the course file sets points for older tests that t replaces, their sum counts.
//  4. Otherwise the lab's points count. If extra tests only give advice, their points go to MIT's tests.
func (a *assignment) unscaledPoints(lab *grader.Lab, t *script.Test, weight weightFunc) float64 {
	if a.matchesTest(a.course.Tests.Drop, t) || a.isAdvisory(lab, t) {
		return 0
	}
	switch points, set := a.testPoints(t); {
	case set:
		return points
	case a.course.Tests.Further != extraAdvice || t.Points == 0:
		return t.Points
	}
	return weight(lab, t)
}

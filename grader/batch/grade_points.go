package batch

import (
	"math"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/script"
)

// Grade is a student's record with the course's points and late policy. When those change,
// nothing is graded again.
type Grade struct {
	Entry
	Verdict Verdict   `json:"verdict"`
	Reason  i18n.Text `json:"reason,omitzero"`
	// Points are the points of all tests. Final includes the late penalty.
	Points   float64     `json:"points"`
	Max      float64     `json:"max"`
	LateDays int         `json:"lateDays,omitempty"`
	Final    float64     `json:"final"`
	Tests    []TestGrade `json:"tests"`
	Hash     string      `json:"hash,omitempty"` // over all traces
	// Exceptions say what the instructor decided for this student, and why. Students don't see them.
	Exceptions []i18n.Text `json:"exceptions,omitempty"`
	// Steps lead from Points to Final. Students see them.
	Steps []i18n.Text `json:"steps,omitempty"`

	deductedDays int         // LateDays if they alone explain Final, else 0
	penalized    bool        // lateness cost points
	teamFinal    float64     // Final before personal exceptions
	teamSteps    int         // the Steps that lead to it
	deadlines    []time.Time // the student's deadlines

	// extraTests has the tests that are only advice. It is nil if further tests count.
	extraTests []TestGrade
	// hideLines is the setting of the course.
	hideLines bool

	student         *roster.Student // set by folder.conclude
	attempt         *roster.Attempt // the one that Entry describes, or nil
	countedParts    []countedPart   // each graded part; nil if the verdict is Ungraded
	rejectedAttempt *Grade          // the last attempt, if it didn't run and an earlier one counts
	partsNotDue     []string        // parts that the feedback sets apart; set by Report

	record     *Record     // of attempt; nil after dropRecords
	lab        *grader.Lab // with its tests
	replayPage string      // with the first failing run, relative to the results folder, or ""
	replayTest string      // the test in it
	// interviewPage is the page with questions for the examiner, or "".
	interviewPage string
	previousFinal *float64 // Final in the last batch; nil if it had no grade
}

// countedPart is a part with the attempt that counts for it, which is nil if the student has none.
type countedPart struct {
	name    string
	attempt *roster.Attempt
	points  partPoints
}

// partPoints are the points of a part after the late penalty.
type partPoints struct {
	Final           float64 `json:"final"`
	WithoutFreeDays float64 `json:"unfree"` // as if there were no free days
}

// partsOf returns the parts that an attempt counts for.
func (g *Grade) partsOf(a *roster.Attempt) (names []string) {
	for _, p := range g.countedParts {
		if p.attempt == a {
			names = append(names, p.name)
		}
	}
	return names
}

// countedFor returns what counts for a part. It is zero if the part is not graded.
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

	result *grader.TestResult // nil if it was not run
	record *Record            // that has the result
}

// score gives the tests of a record the course's points.
func (c *Course) score(lab *grader.Lab, e Entry, r *Record) *Grade {
	g := &Grade{Entry: e, Verdict: r.Verdict, Reason: r.Reason, record: r, lab: lab, hideLines: c.Feedback.HideLines}
	results := make(map[string]*grader.TestResult)
	if r.Result != nil {
		g.Hash = r.Result.Hash
		for i := range r.Result.Parts {
			for k := range r.Result.Parts[i].Tests {
				t := &r.Result.Parts[i].Tests[k]
				results[t.Part+"/"+t.Name] = t
			}
		}
	}
	c.chargeLatentMistakes(lab, results)
	if c.Tests.Further == extraAdvice {
		g.extraTests = []TestGrade{}
	}
	for _, p := range lab.Parts {
		if len(r.Spec.Parts) > 0 && !slices.Contains(r.Spec.Parts, p.Name) {
			continue
		}
		points := c.pointsOf(lab, p)
		for i, t := range p.Tests {
			if matchesTest(c.Tests.Drop, t) {
				continue
			}
			tg := TestGrade{Part: p.Name, Name: t.Name, Title: t.Title, Status: grader.Skipped, Max: points[i],
				Hidden: matchesTest(c.Feedback.Hidden, t), record: r}
			res := results[p.Name+"/"+t.Name]
			if res != nil && matchesTest(c.Tests.EnforceAdvice, t) && !c.isAdvisory(lab, t) {
				res = lab.EnforceAdvice(res)
			}
			if res != nil && c.Feedback.HideLines {
				res = res.WithoutLines()
			}
			if c.isAdvisory(lab, t) {
				tg.result = res
				g.extraTests = append(g.extraTests, tg)
				continue
			}
			if res != nil {
				tg.Status = res.Status
				tg.result = res
				if res.Max > 0 {
					tg.Points = points[i] * res.Points / res.Max
				} else if res.Status == grader.Passed {
					tg.Points = points[i]
				}
				if matchesTest(c.Tests.FullMarks, t) && res.Status != grader.Passed {
					tg.Points = points[i]
					tg.Status = grader.Passed
					tg.FullMarks = true
					tg.result = nil
				}
			}
			g.Points += tg.Points
			g.Max += tg.Max
			g.Tests = append(g.Tests, tg)
		}
	}
	g.Points, g.Max = round(g.Points), round(g.Max)
	return g
}

// round removes the errors of adding fractions. Points have four decimals.
func round(f float64) float64 { return math.Round(f*1e4) / 1e4 }

// pointsOf returns the points of a part's tests, from the course or the lab. If the course sets the
// points of a part, its tests share them in proportion to their own. Under a name that stands for
// several parts, such as "3C", the tests of all graded ones share them.
func (c *Course) pointsOf(lab *grader.Lab, p *script.Part) []float64 {
	key, sum := c.pointsKey(p), 0.0
	for _, other := range lab.Parts {
		sameName := c.pointsKey(other) == key && slices.Equal(other.Editions[key], p.Editions[key])
		sharesPoints := c.gradesPart(other) && sameName
		if other == p || sharesPoints {
			for _, t := range other.Tests {
				sum += c.unscaledPoints(lab, t)
			}
		}
	}
	points := make([]float64, len(p.Tests))
	for i, t := range p.Tests {
		points[i] = c.unscaledPoints(lab, t)
		if key != "" && sum > 0 {
			points[i] *= c.Points[key] / sum
		}
	}
	return points
}

// pointsKey returns the name under which the course sets a part's points, or "".
func (c *Course) pointsKey(p *script.Part) string {
	for _, name := range append([]string{p.Name}, p.Aliases...) {
		if _, ok := c.Points[name]; ok {
			return name
		}
	}
	return ""
}

// unscaledPoints returns a test's points before they are scaled to those of its part. Unless the course names
// the test itself, it gets the course's points for the tests that it replaces.
func (c *Course) unscaledPoints(lab *grader.Lab, t *script.Test) float64 {
	if matchesTest(c.Tests.Drop, t) || c.isAdvisory(lab, t) {
		return 0
	}
	for _, name := range t.Names() {
		if n, ok := c.Points[name]; ok {
			return n
		}
	}
	sum, set := 0.0, false
	for _, old := range t.Replaces {
		n, ok := c.Points[old]
		sum, set = sum+n, set || ok
	}
	if set {
		return sum
	}
	return c.labPoints(lab, t)
}

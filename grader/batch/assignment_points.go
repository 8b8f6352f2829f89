package batch

// This file decides how many points each test is worth.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/lab/script"
)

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

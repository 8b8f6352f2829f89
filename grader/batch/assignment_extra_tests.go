package batch

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// This file handles extra tests, which have no counterpart in MIT's lab. If the instructor's course file sets
// tests.further = "advice", they are advisory: students see their failures but lose no points.
//
// MIT's tests differ from year to year, so the course file must then also set the year. If the year were detected from
// the submission, students could choose which tests cost points.

// isAdvisory reports whether t costs no points because MIT's lab lacks it and the course file sets tests.further =
// "advice".
func (a *assignment) isAdvisory(lab *grader.Lab, t *script.Test) bool {
	return a.course.Tests.Further == extraAdvice && !lab.InCourse(t, a.course.Edition)
}

// coursePoints returns the points of t if only MIT's tests count. The tests of one MIT part have equal shares of the
// points of the lab's parts in which they are. For example, the eight tests of 3C share the 35 points of "persistence"
// and "partition", even if the course grades only one of the two.
func (a *assignment) coursePoints(lab *grader.Lab, t *script.Test) float64 {
	year := a.course.Edition
	points, tests := 0.0, 0
	for _, p := range lab.Parts {
		isShared := func(alias string) bool {
			return t.Part.HasName(alias) && t.Part.AliasInEdition(alias, year) && p.AliasInEdition(alias, year)
		}
		if p.Name != t.Part.Name && !slices.ContainsFunc(p.Aliases, isShared) {
			continue
		}

		partPoints, counted := 0.0, 0
		for _, other := range p.Tests {
			partPoints += other.Points
			if !a.isAdvisory(lab, other) && other.Points > 0 {
				counted++
			}
		}
		if counted > 0 {
			points += partPoints
			tests += counted
		}
	}
	return points / float64(tests)
}

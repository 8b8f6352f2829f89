package batch

// This file builds the assignment of a class that an earlier release graded. Releases up to 0.9 misread some names in
// the course file, and the rules for points have changed (see score.Rules). Such a class keeps its grades until a
// regrade, and the instructor is told which are wrong.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/internal/checkout/courselabs"
)

// legacyNames is the dialect of release 0.9 and earlier. One of MIT's names selects the parts of all years at once, and
// only an exact name selects a replaced test.
type legacyNames struct{}

func (legacyNames) resolve(c *Course, lab *grader.Lab, _ string) resolvedNames {
	own := make(map[string][]string)
	for _, use := range c.nameUses() {
		own[use.name] = use.inParts(partsInAnyYear(lab, use))
	}
	return resolvedNames{own: own, points: c.pointsByOwnName(own)}
}

// partsInAnyYear is like nameResolver.resolvePart, but ignores the class's year.
func partsInAnyYear(lab *grader.Lab, use nameUse) []string {
	if parts := courselabs.PartsInYear(lab, use.part(), ""); parts != nil {
		return parts
	}
	return []string{use.part()}
}

func (legacyNames) inexactPointsKey(*assignment, *script.Part) string { return "" }

// sharesPoints gives each year all of the points, because the key selects the parts of several years.
func (legacyNames) sharesPoints(key string, p, q *script.Part) bool {
	return slices.Equal(p.Editions[key], q.Editions[key])
}

// legacyPointsIn is like pointsIn, for a result that was graded under the earlier rules.
func (a *assignment) legacyPointsIn(lab *grader.Lab) pointsTable {
	table := a.computePoints(lab, a.legacyCoursePoints)
	table.noFloor = make(map[*script.Part]bool)
	for _, p := range lab.Parts {
		table.noFloor[p] = slices.ContainsFunc(p.Tests, a.setsPointsOf)
	}
	return table
}

// legacyCoursePoints is like coursePoints, but each of the lab's parts keeps its own total.
func (a *assignment) legacyCoursePoints(lab *grader.Lab, t *script.Test) float64 {
	all, counted := 0.0, 0.0
	for _, other := range t.Part.Tests {
		all += other.Points
		if !a.isAdvisory(lab, other) {
			counted += other.Points
		}
	}
	if counted == all || counted == 0 {
		return t.Points
	}
	return t.Points * all / counted
}

// setsPointsOf reports whether the course file gives t its own points, under its current name or an earlier one. Under
// the earlier rules, that turns off the floor of t's part.
func (a *assignment) setsPointsOf(t *script.Test) bool {
	_, set := a.testPoints(t)
	return set
}

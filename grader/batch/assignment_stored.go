package batch

// This file keeps the rules by which earlier releases read a course file's names and points. A class keeps its grades
// until a regrade, and review_stored.go tells the instructor which of them are wrong.
//
//   - Releases up to 0.9 took one of MIT's names, such as 4A, for the parts of all years. See namesInAnyYear.
//   - Records without a version of the rules (score.Rules) were scored differently in two ways. See pointRules.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/internal/lab/score"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// namesInAnyYear is the dialect in which one of MIT's names selects the parts of all years at once, and only an exact
// name selects a replaced test.
type namesInAnyYear struct{}

func (namesInAnyYear) resolve(c *Course, lab *grader.Lab, _ string) resolvedNames {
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

func (namesInAnyYear) inexactPointsKey(*assignment, *script.Part) string { return "" }

// sharesPoints gives each year all of the points, because the key selects the parts of several years.
func (namesInAnyYear) sharesPoints(key string, p, q *script.Part) bool {
	return slices.Equal(p.Editions[key], q.Editions[key])
}

// pointRules describes how a record's results become points. A new record has the zero value.
type pointRules struct {
	// waivesAcrossParts means that the result limits the cost of a latent mistake in the whole lab, and doesn't name
	// the mistake.
	waivesAcrossParts bool
	// keepsPartTotals means that each part keeps its own total if extra tests only give advice, and that a part has no
	// floor if the course file sets the points of one of its tests.
	keepsPartTotals bool
}

// pointRules returns the rules that r was graded under. A late submission can have a new result with the Spec of the
// class's first batch, so the two versions can differ.
func (r *Record) pointRules() pointRules {
	return pointRules{
		waivesAcrossParts: r.Result != nil && r.Result.Rules < score.Rules,
		keepsPartTotals:   r.Spec.Rules < score.Rules,
	}
}

// pointsWithPartTotals is like pointsIn, but follows pointRules.keepsPartTotals.
func (a *assignment) pointsWithPartTotals(lab *grader.Lab) pointsTable {
	table := a.computePoints(lab, a.coursePointsWithinPart)
	table.noFloor = make(map[*script.Part]bool)
	for _, p := range lab.Parts {
		table.noFloor[p] = slices.ContainsFunc(p.Tests, a.setsPointsOf)
	}
	return table
}

// coursePointsWithinPart is like coursePoints, but each of the lab's parts keeps its own total.
func (a *assignment) coursePointsWithinPart(lab *grader.Lab, t *script.Test) float64 {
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

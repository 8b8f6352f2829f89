package batch

// This file keeps the grades of classes that were graded before the current rules for points (see score.Rules). Their
// results don't name the latent mistake of a failed test, so only a regrade can apply the current rules.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/internal/lab/score"
)

// moveLegacyFailures handles the failures that an earlier release waived, because another test had failed for the same
// mistake. If that test costs no points in this course, the next test with the mistake fails instead.
//
// The map `results` is keyed by "part/test". Its entries are replaced with copies, so the stored results stay intact.
func (a *assignment) moveLegacyFailures(lab *grader.Lab, results map[string]*grader.TestResult) {
	movedTo := make(map[string]string) // from the test that failed in the stored result to the one that fails now
	for _, p := range lab.Parts {
		for _, t := range p.Tests {
			name := p.Name + "/" + t.Name
			res := results[name]
			if res == nil || res.Mistake != "" {
				continue
			}

			costsPoints := a.gradesPart(p) && a.unscaledPoints(lab, t, a.legacyCoursePoints) > 0 &&
				!a.matchesTest(a.course.Tests.FullMarks, t)
			switch {
			case res.Waived == nil && costsPoints:
				movedTo[name] = name
			case res.Waived == nil:
			case movedTo[res.SameMistakeAs] == "" && costsPoints:
				movedTo[res.SameMistakeAs] = name
				results[name] = asFailed(res)
			case movedTo[res.SameMistakeAs] == "":
				results[name] = withoutWaiver(res)
			default:
				results[name] = new(*res)
				results[name].SameMistakeAs = movedTo[res.SameMistakeAs]
			}
		}
	}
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

// checkRules warns if the class has results under both the earlier and the current rules. That happens if a
// submission is added after an upgrade, or if results folders are merged.
func (r *review) checkRules() {
	oldestSpec, oldestResult := score.Rules, score.Rules
	for _, g := range r.Students {
		for _, t := range g.Tests {
			if t.record.Result != nil {
				oldestSpec = min(oldestSpec, t.record.Spec.Rules)
				oldestResult = min(oldestResult, t.record.Result.Rules)
			}
		}
	}

	// Code that passes all tests earns all points under any rules.
	mayDiffer := func(t TestGrade) bool {
		return t.Status == grader.Failed && (t.record.Spec.Rules > oldestSpec || t.record.Result.Rules > oldestResult)
	}
	r.noteAssumption("mixed-rules",
		i18n.New("Graded under newer rules for points than others in the class, so the same code may get different points",
			"这些学生的计分规则比班里其他人的新，所以相同的代码可能得到不同的分数"),
		i18n.New("Preview the same rules for everyone with --regrade, and use them with --regrade=accept",
			"请用 --regrade 预览对所有人使用同一规则的结果，用 --regrade=accept 采用"),
		func(g *Grade) string {
			if slices.ContainsFunc(g.Tests, mayDiffer) {
				return twoDecimals(g.Points)
			}
			return ""
		})
}

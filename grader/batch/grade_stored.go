package batch

// This file applies what earlier releases stored about grades.
//
//   - A result without a version of the rules waives a latent mistake across the lab's parts (see pointRules).
//   - A grades.json without the key "waiting" comes from a release that held no rows back from the uploads.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// moveWaivedFailures handles the failures that an earlier release waived, because another test had failed for the same
// mistake. If that test costs no points in this course, the next test with the mistake fails instead.
//
// The map `results` is keyed by "part/test". Its entries are replaced with copies, so the stored results stay intact.
func (a *assignment) moveWaivedFailures(lab *grader.Lab, results map[string]*grader.TestResult) {
	movedTo := make(map[string]string) // from the test that failed in the stored result to the one that fails now
	for _, p := range lab.Parts {
		for _, t := range p.Tests {
			name := p.Name + "/" + t.Name
			res := results[name]
			if res == nil || res.Mistake != "" {
				continue
			}

			costsPoints := a.gradesPart(p) && a.unscaledPoints(lab, t, a.coursePointsWithinPart) > 0 &&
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

// hasDoubtedRow reports whether a row is unchanged since a release up to 0.14 wrote it for upload. Those releases
// delivered rows regardless of open questions, and a stored folder keeps them. p may be nil.
func (p *pastBook) hasDoubtedRow(system lms.System, id string, row lms.Change) bool {
	if p == nil {
		return false
	}
	isRow := func(s StudentChange) bool { return s.ID == id && s.Change == row && (p.waiting == nil || s.Doubted) }
	return slices.ContainsFunc(p.uploads, func(u Upload) bool { return u.System == system && slices.ContainsFunc(u.Students, isRow) })
}

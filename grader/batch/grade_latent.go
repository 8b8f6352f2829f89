package batch

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/script"
)

// chargeLatentMistakes makes sure that a latent mistake still costs points under the course's settings.
//
// A latent mistake ([grader.LatentMistake]) is a bug that can show up in many unrelated tests, such as saving a
// snapshot in two writes. The grader fails the first of these tests and waives the failure in the others. If the first
// test costs no points in this course, for example because it is dropped, the next test that does cost points fails
// instead.
//
// results is keyed by "part/test". The function replaces entries with changed copies, so the stored results are not
// modified.
func (c *Course) chargeLatentMistakes(lab *grader.Lab, results map[string]*grader.TestResult) {
	// chargedTests maps the name in SameMistakeAs to the test that loses the points in this course.
	chargedTests := make(map[string]*script.Test)
	for _, p := range lab.Parts {
		for _, t := range p.Tests {
			name := p.Name + "/" + t.Name
			res := results[name]
			if res == nil {
				continue
			}

			counts := c.costsPoints(lab, t)
			if res.Waived == nil {
				if counts {
					chargedTests[name] = t
				}
				continue
			}

			changed := *res
			results[name] = &changed
			switch charged := chargedTests[res.SameMistakeAs]; {
			case charged == nil && counts:
				chargedTests[res.SameMistakeAs] = t
				changed.Status = grader.Failed
				changed.Points = 0
				changed.Failure = res.Waived
				changed.SameMistakeAs = ""
				changed.Waived = nil
			case charged == nil || matchesTest(c.Feedback.Hidden, charged):
				// No test lost points for the mistake, or that test is hidden, so the feedback must not refer to it.
				changed.SameMistakeAs = ""
				changed.Waived = nil
			default:
				changed.SameMistakeAs = charged.Part.Name + "/" + charged.Name
			}
		}
	}
}

// costsPoints reports whether failing a test costs points in this course.
func (c *Course) costsPoints(lab *grader.Lab, t *script.Test) bool {
	return c.gradesPart(t.Part) && c.unscaledPoints(lab, t) > 0 && !matchesTest(c.Tests.FullMarks, t)
}

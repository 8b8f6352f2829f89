package batch

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/script"
)

// chargeLatentMistakes keeps a mistake from being free in this course. The grader lets most tests with the same
// latent mistake pass, because the first one pays for it. If the course takes no points for that test, the next one
// that counts fails instead. results has the tests by "part/test", and gets changed copies.
func (c *Course) chargeLatentMistakes(lab *grader.Lab, results map[string]*grader.TestResult) {
	chargedTests := make(map[string]*script.Test) // by the name in SameMistakeAs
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
			case charged == nil || matchesTest(c.Feedback.Hidden, charged): // no test that students may know of has paid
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

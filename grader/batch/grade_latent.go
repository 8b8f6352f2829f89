package batch

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/script"
)

// chargeLatentMistakes makes sure that a bug that affects many tests still costs points in at least one of them.
//
// Some bugs ([grader.LatentMistake]) can show up in many unrelated tests, such as saving a snapshot in two writes. The
// grader fails the first of these tests and waives the failure in the others. But the first test may cost no points,
// for example because the instructor dropped it. In that case, this function fails the next affected test that does
// cost points.
//
// The map `results` is keyed by "part/test". Its entries are replaced with changed copies, so the stored results are
// not modified.
func (c *Course) chargeLatentMistakes(lab *grader.Lab, results map[string]*grader.TestResult) {
	// In chargedTests, the key names the test that originally failed for a bug (TestResult.SameMistakeAs). The value
	// is the test that loses the points in this course: the same test, or a later one if that test is worth nothing.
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
				// Either no test has lost points for the mistake, or the test that did is hidden. The feedback must
				// not point the student to another test then.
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

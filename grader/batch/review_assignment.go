package batch

// This file lists submissions that don't fit the class's lab or year. They were a minority in the first batch,
// were added later, or were graded without this check.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/internal/i18n"
)

// checkLab lists the students whose code may be for another lab, unless the instructor has named the lab.
func (r *review) checkLab() error {
	f := r.folder
	isDetected := f.course.Lab == "" && f.log.HasDetectedLab()
	if !f.hasDefaultLab() && !isDetected {
		return nil
	}
	fits, err := f.evidence().Fits()
	if err != nil {
		return err
	}

	if f.hasDefaultLab() {
		r.noteOtherLabs(fits)
	} else {
		r.noteGuessedLab(fits)
	}
	return nil
}

// noteOtherLabs lists the students whose Raft was graded by default, although they have begun another lab.
func (r *review) noteOtherLabs(fits map[string]courselabs.Fit) {
	r.noteAssumption("other-lab",
		i18n.New("These grades may be wrong, because only Raft was tested, and the code seems to be for another lab",
			"这些成绩可能有误，因为只测试了 Raft，而代码似乎属于另一个实验"),
		regradeOtherLab(),
		func(g *Grade) string {
			switch fit := fits[g.ID]; {
			case fit.SeveralBegun:
				return fit.Labs[len(fit.Labs)-1] // stored confirmations name only the last lab
			case slices.Contains(fit.Labs, r.folder.spec.Lab):
				return ""
			default:
				return strings.Join(fit.Labs, "/")
			}
		})
}

func regradeOtherLab() i18n.Text {
	return i18n.New("To grade another lab, name it with --lab, and add --regrade", "要评另一个实验，请用 --lab 指定，并加上 --regrade")
}

// checkYear lists the students who lose a part that their year lacks, or who got other tests than the class.
func (r *review) checkYear() {
	f := r.folder
	if f.spec.Edition != "" {
		return
	}

	tests := f.spec.testsByYear(f.assignment.lab)
	r.noteAssumption("other-year",
		i18n.New("These grades may be wrong, because the code's course year has other parts or tests than those that count",
			"这些成绩可能有误，因为代码所属课程年份的部分或测试与计分的不同"),
		i18n.New(`Write edition = "YEAR" at the top of the course file, and add --regrade`,
			`请在课程文件开头写上 edition = "YEAR"，并加上 --regrade`),
		func(g *Grade) string {
			for _, t := range g.Tests {
				res := t.record.Result
				if res == nil || res.Edition == "" {
					continue
				}
				losesPart := t.Points < t.Max && slices.Contains(absentIn(res), t.Part)
				if losesPart || !tests.Same(res.Edition, f.assignment.year.ofTests) {
					return res.Edition
				}
			}
			return ""
		})
}

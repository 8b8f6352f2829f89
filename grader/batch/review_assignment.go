package batch

// This file lists submissions that don't fit the class's lab or year. They were a minority in the first batch,
// were added later, or were graded by a release that didn't check.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
)

// checkLab lists the students whose Raft was graded by default, although their code is for another lab.
func (r *review) checkLab() error {
	f := r.folder
	if !f.hasDefaultLab() {
		return nil
	}
	possible, err := f.evidence().PossibleLabs()
	if err != nil {
		return err
	}

	r.noteAssumption("other-lab",
		i18n.New("These grades may be wrong, because only Raft was tested, and the code seems to be for another lab",
			"这些成绩可能有误，因为只测试了 Raft，而代码似乎属于另一个实验"),
		i18n.New("To grade another lab, name it with --lab, and add --regrade", "要评另一个实验，请用 --lab 指定，并加上 --regrade"),
		func(g *Grade) string {
			if slices.Contains(possible[g.ID], f.spec.Lab) {
				return ""
			}
			return strings.Join(possible[g.ID], "/")
		})
	return nil
}

// checkYear lists the students who lose a part that their year lacks, or who got other tests than the class.
func (r *review) checkYear() {
	f := r.folder
	if f.spec.Profile != "" {
		return
	}

	tests := f.spec.testsByYear(f.lab)
	r.noteAssumption("other-year",
		i18n.New("These grades may be wrong, because the code's course year has other parts or tests than those that count",
			"这些成绩可能有误，因为代码所属课程年份的部分或测试与计分的不同"),
		i18n.New(`Write edition = "YEAR" at the top of the course file, pass it with --course, and add --regrade`,
			`请在课程文件开头写上 edition = "YEAR"，用 --course 给出，并加上 --regrade`),
		func(g *Grade) string {
			for _, t := range g.Tests {
				res := t.record.Result
				if res == nil || res.Edition == "" {
					continue
				}
				losesPart := t.Points < t.Max && slices.Contains(absentIn(res), t.Part)
				if losesPart || !tests.Same(res.Edition, r.year) {
					return res.Edition
				}
			}
			return ""
		})
}

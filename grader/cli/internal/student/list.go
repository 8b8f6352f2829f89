package student

import (
	"cmp"
	"slices"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// ListCommand returns grade list, which prints the selected tests and their points without running them.
func (c *Commands) ListCommand() *cobra.Command {
	var course string
	cmd := &cobra.Command{
		Use:               "list [PART...] [DIR]",
		Short:             c.Tr("List the tests and their points", "列出测试和分值"),
		ValidArgsFunction: c.completeParts,
		RunE: func(_ *cobra.Command, args []string) error {
			g := &grading{}
			if err := c.readSelection(g, course, args); err != nil {
				return err
			}
			edition := g.listedEdition()
			if err := g.dropUnselected(edition); err != nil {
				return session.NoVerdict(err)
			}

			switch {
			case c.JSON && g.course != nil:
				list, err := labJSONWithMITNames(g.lab, edition.Name)
				c.Stdout.Write(list)
				return err
			case c.JSON:
				c.Stdout.Write(report.LabJSON(g.lab))
				return nil
			case g.course != nil:
				showMITNames(g.lab, edition.Name)
			}
			c.Report(c.Stdout, report.Options{}).Lab(g.lab)
			// Warn if the list mixes the tests of several years of the MIT course. Only in that case does ForEdition
			// return a different lab.
			if g.lab.ForEdition("raftlab") != g.lab {
				c.NoteOnce(i18n.New(
					"These are the tests of all years. Run grade list in your lab's folder to see your tests and their points.",
					"这里列出了所有年份的测试。在你的实验文件夹里运行 grade list，可以看到你的测试及其分值。"))
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&course, "course", "", c.Tr("preview the points of the course file `FILE`, with MIT's names for the tests",
		"预览课程文件 `FILE` 的分值，并显示 MIT 的测试名"))
	return cmd
}

// listedEdition returns the course year whose tests and names are listed. Its name is "" if the year is unknown.
func (g *grading) listedEdition() *submission.Edition {
	year := g.edition
	if g.course != nil {
		year = g.course.Edition
	}
	ofCode := recognizeCode(g.lab.Submission(), g.source.Dir, year)
	return cmp.Or(ofCode, g.lab.Submission().Edition(year), &submission.Edition{Name: year})
}

// dropUnselected removes from g.lab all tests that the command line doesn't select. With a course file, the other
// tests get the course's points.
func (g *grading) dropUnselected(edition *submission.Edition) error {
	spec := g.spec
	g.lab = g.lab.ForEdition(edition.Name)
	if !courselabs.IsCourseYear(edition) {
		// The course year is unknown, so an alias such as 4A selects every part that has this alias in any year.
		spec.Parts = nil
		for _, p := range g.lab.Parts {
			if slices.ContainsFunc(g.spec.Parts, p.HasName) {
				spec.Parts = append(spec.Parts, p.Name)
			}
		}
	}
	selected, err := courselabs.SelectedTests(g.lab, edition, spec)
	if err == nil && g.course != nil {
		err = g.useCoursePoints(edition.Name)
	}
	if err != nil {
		return err
	}

	for _, p := range g.lab.Parts {
		var kept []*script.Test
		for _, t := range p.Tests {
			if slices.Contains(selected, t) {
				kept = append(kept, t)
			} else {
				p.Points -= t.Points
			}
		}
		p.Tests = kept
		if courselabs.IsCourseYear(edition) {
			p.Aliases = courselabs.Aliases(p, edition)
		}
	}
	g.lab.Parts = slices.DeleteFunc(g.lab.Parts, func(p *script.Part) bool { return len(p.Tests) == 0 })
	return nil
}

package student

import (
	"cmp"
	"slices"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/submission"
)

// ListCommand returns grade list, which prints the selected tests and their points without running them.
func (c *Commands) ListCommand() *cobra.Command {
	return &cobra.Command{
		Use:               "list [PART...] [DIR]",
		Short:             c.Tr("List the tests and their points", "列出测试和分值"),
		ValidArgsFunction: c.completeParts,
		RunE: func(_ *cobra.Command, args []string) error {
			g := &grading{}
			if err := c.readArgs(g, args); err != nil {
				return err
			}
			if err := g.dropUnselected(); err != nil {
				return cli.NoVerdict(err)
			}

			if c.JSON {
				c.Stdout.Write(report.LabJSON(g.lab))
				return nil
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
}

// dropUnselected removes from g.lab all tests that the command line doesn't select.
func (g *grading) dropUnselected() error {
	spec := g.spec
	edition := cmp.Or(recognizeEdition(g.lab, g.source.Dir, g.edition), &submission.Edition{})
	g.lab = g.lab.ForEdition(edition.Name)
	if !isCourseYear(edition) {
		// The course year is unknown, so an alias such as 4A selects every part that has this alias in any year.
		spec.Parts = nil
		for _, p := range g.lab.Parts {
			if slices.ContainsFunc(g.spec.Parts, p.HasName) {
				spec.Parts = append(spec.Parts, p.Name)
			}
		}
	}
	selected, err := selectedTests(g.lab, edition, spec)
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
		if isCourseYear(edition) {
			p.Aliases = aliasesIn(p, edition)
		}
	}
	g.lab.Parts = slices.DeleteFunc(g.lab.Parts, func(p *script.Part) bool { return len(p.Tests) == 0 })
	return nil
}

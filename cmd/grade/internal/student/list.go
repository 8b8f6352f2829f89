package student

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/script"
)

func (c *Commands) ListCommand() *cobra.Command {
	return &cobra.Command{
		Use:               "list [PART...] [DIR]",
		Short:             c.Tr("List the tests and their points", "列出测试和分值"),
		ValidArgsFunction: c.completeParts,
		RunE: func(_ *cobra.Command, args []string) error {
			if c.Lab == "" && len(args) > 0 {
				c.recognise(args, "")
			}
			lab, err := c.OpenLab(c.Lab)
			if err != nil {
				return err
			}
			parts, _, err := c.sortArgs(lab, args)
			if err != nil {
				return err
			}
			if len(parts) > 0 {
				lab.Parts = slices.DeleteFunc(lab.Parts, func(p *script.Part) bool { return !slices.ContainsFunc(parts, p.HasName) })
			}
			if c.JSON {
				c.Stdout.Write(report.LabJSON(lab))
				return nil
			}
			c.Report(c.Stdout, report.Options{}).Lab(lab)
			return nil
		},
	}
}

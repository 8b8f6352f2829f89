package student

import (
	"github.com/spf13/cobra"
)

// completeParts is a shell completion that suggests the lab's parts. The shell adds folders itself.
func (c *Commands) completeParts(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	choice, err := c.chooseLab(args, "", "")
	if err != nil {
		return nil, cobra.ShellCompDirectiveDefault
	}
	var out []string
	for _, p := range choice.lab.Parts {
		out = append(out, p.Name+"\t"+p.Title.In(c.Lang))
	}
	return out, cobra.ShellCompDirectiveDefault
}

// completeTests is a shell completion that suggests the full names of the lab's tests.
func (c *Commands) completeTests(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	choice, err := c.chooseLab(args, "", "")
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var out []string
	for _, p := range choice.lab.Parts {
		for _, t := range p.Tests {
			out = append(out, p.Name+"/"+t.Name+"\t"+t.Title.In(c.Lang))
		}
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}

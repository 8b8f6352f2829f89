package student

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// completeParts is a shell completion for the arguments that select tests. It suggests the lab's parts and the other
// labs of the checkout, or a part's tests after "part/". If none of them fits, the shell suggests files.
func (c *Commands) completeParts(_ *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
	partName, _, wantsTest := strings.Cut(word, "/")
	if wantsTest {
		args = append(slices.Clip(args), partName) // the part may belong to another lab of the checkout
	}
	choice, err := c.chooseLab(args, "", "")
	if err != nil {
		return nil, cobra.ShellCompDirectiveDefault
	}

	var out []string
	suggest := func(name, description string) {
		if strings.HasPrefix(name, word) {
			out = append(out, name+"\t"+description)
		}
	}
	for _, p := range choice.lab.Parts {
		suggest(p.Name, p.Title.In(c.Lang))
	}
	if p := partNamed(choice.lab, partName); p != nil && wantsTest {
		for _, t := range p.Tests {
			suggest(partName+"/"+t.Name, t.Title.In(c.Lang))
		}
	}
	if choice.byFolder && !choice.bundled && !wantsTest {
		for _, l := range choice.checkout.Labs {
			if l.Name != choice.lab.Name && choice.checkout.Has(l) {
				suggest(l.Name, l.Open().Title.In(c.Lang))
			}
		}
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

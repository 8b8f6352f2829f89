package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/labs"
)

// CommonFlags returns the flags of all commands.
func (c *Session) CommonFlags() *pflag.FlagSet {
	f := pflag.NewFlagSet("grade", pflag.ContinueOnError)
	f.SortFlags = false
	f.StringVar(&c.Lab, "lab", "", c.Tr("use `LAB`: %s or a lab's folder (default: detected)",
		"使用 `LAB`：%s，或实验所在的文件夹（默认自动识别）", strings.Join(labs.Names, ", ")))
	cobra.MarkFlagDirname(f, "lab")
	f.BoolVar(&c.JSON, "json", false, c.Tr("print only JSON", "只输出 JSON"))
	f.StringVar(&c.Lang, "lang", c.Lang, c.Tr("print in language `LANG`: en or zh (default: the system's)",
		"使用语言 `LANG`：en 或 zh（默认与系统相同）"))
	f.StringVar(&c.color, "color", "auto", c.Tr("use colors `WHEN`: auto (default), always or never",
		"何时使用颜色，`WHEN`：auto（默认）、always 或 never"))
	f.BoolP("help", "h", false, c.Tr("show this help", "显示这份帮助"))
	return f
}

// IntFlag adds a flag for a number from least to most, or the default value, which the usage names.
func (c *Session) IntFlag(cmd *cobra.Command, p *int, name string, value, least, most int, usage string) {
	cmd.Flags().IntVar(p, name, value, usage)
	HideDefaults(cmd, name)
	c.Checks = append(c.Checks, func() error {
		if *p != value && (*p < least || *p > most) {
			return ErrBadNumber("--"+name, least, most, *p)
		}
		return nil
	})
}

// RestrictFlag limits a flag to its default and some other values.
func (c *Session) RestrictFlag(cmd *cobra.Command, name string, choices ...string) {
	CompleteFlag(cmd, name, FixedWords(choices...))
	f := cmd.Flag(name)
	value := f.Value.String()
	HideDefaults(cmd, name)
	c.Checks = append(c.Checks, func() error {
		if found := f.Value.String(); found != value && !slices.Contains(choices, found) {
			return ErrBadChoice("--"+name, strings.Join(choices, ", "), found)
		}
		return nil
	})
}

// HideDefaults keeps cobra from adding the default of these flags, in English. Their texts
// name it.
func HideDefaults(cmd *cobra.Command, flags ...string) {
	for _, name := range flags {
		f := cmd.Flag(name)
		f.DefValue = map[string]string{"int": "0", "duration": "0s"}[f.Value.Type()]
	}
}

func ErrBadChoice(flag, choices, found string) error {
	return i18n.Errorf("%s: expected one of %s, found %q", "%s：应为 %s 之一，实为 %q", flag, choices, found)
}

func ErrBadNumber(flag string, least, most, found int) error {
	return i18n.Errorf("%s: expected a number from %d to %d, found %d", "%s：应为 %d 到 %d 之间的数，实为 %d", flag, least, most, found)
}

type completer = func(cmd *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective)

func CompleteFlag(cmd *cobra.Command, flag string, f completer) {
	if err := cmd.RegisterFlagCompletionFunc(flag, f); err != nil {
		panic(err) // the flag was made just before
	}
}

func FixedWords(words ...string) completer {
	return func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		return words, cobra.ShellCompDirectiveNoFileComp
	}
}

// MaxWorkers limits --workers. A larger number is probably a typo.
const MaxWorkers = 1024

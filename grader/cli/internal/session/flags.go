package session

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/labs"
)

// CommonFlags returns the flags that every command accepts. Parsing them sets the fields of c.
func (c *Session) CommonFlags() *pflag.FlagSet {
	f := pflag.NewFlagSet("grade", pflag.ContinueOnError)
	f.SortFlags = false
	f.StringVar(&c.Lab, "lab", "", c.Tr("use `LAB`: %s, a lab of MIT's course, or a lab's folder (default: detected)",
		"使用 `LAB`：%s、MIT 课程的实验，或实验所在的文件夹（默认自动识别）", strings.Join(labs.Path, ", ")))
	f.BoolVar(&c.JSON, "json", false, c.Tr("print only JSON", "只输出 JSON"))
	f.StringVar(&c.Lang, "lang", c.Lang, c.Tr("print in language `LANG`: en or zh (default: the system's)",
		"使用语言 `LANG`：en 或 zh（默认与系统相同）"))
	f.StringVar(&c.color, "color", "auto", c.Tr("use colors `WHEN`: auto (default), always or never",
		"何时使用颜色，`WHEN`：auto（默认）、always 或 never"))
	f.BoolP("help", "h", false, c.Tr("show this help", "显示这份帮助"))
	return f
}

// IntFlag adds an integer flag. The parameter `value` is the default. Any other number must be in the range [least,
// most]. The help doesn't show the default automatically, so the usage text should mention it.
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

// RestrictFlag makes an existing flag accept only its default and the given choices. It also registers the choices for
// shell completion.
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

// HideDefaults stops cobra from appending "(default ...)" to the help of the given flags, because that text is always
// in English. The flags' translated usage texts state the defaults instead.
func HideDefaults(cmd *cobra.Command, flags ...string) {
	for _, name := range flags {
		f := cmd.Flag(name)
		// Pretend that the default is the zero value of the flag's type, because the help omits zero defaults.
		f.DefValue = map[string]string{"int": "0", "duration": "0s"}[f.Value.Type()]
	}
}

func ErrBadChoice(flag, choices, found string) error {
	return i18n.Errorf("%s: expected one of %s, found %q", "%s：应为 %s 之一，实为 %q", flag, choices, found)
}

func ErrBadNumber(flag string, least, most, found int) error {
	return i18n.Errorf("%s: expected a number from %d to %d, found %d", "%s：应为 %d 到 %d 之间的数，实为 %d",
		flag, least, most, found)
}

// CompleteFlag registers f as the shell completion for the values of a flag.
func CompleteFlag(cmd *cobra.Command, flag string, f cobra.CompletionFunc) {
	if err := cmd.RegisterFlagCompletionFunc(flag, f); err != nil {
		panic(err) // a programming error, because the caller has just defined the flag
	}
}

// FixedWords returns a shell completion that suggests the given words and no file names.
func FixedWords(words ...string) cobra.CompletionFunc {
	return cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp)
}

// CompleteLabs is a shell completion that suggests the built-in labs and the folders of labs. If none of them fits, the
// shell suggests any folder.
func CompleteLabs(_ *cobra.Command, _ []string, word string) ([]string, cobra.ShellCompDirective) {
	isOther := func(name string) bool { return !strings.HasPrefix(name, word) }
	names := slices.DeleteFunc(slices.Clone(labs.Path), isOther)
	if len(names) == 0 {
		// The labs for MIT's course come only now, so that a learner who types "k" gets kv, and not four similar names.
		names = slices.DeleteFunc(slices.Clone(labs.OfMIT), isOther)
	}
	if len(names) == 0 {
		return nil, cobra.ShellCompDirectiveFilterDirs
	}

	files, _ := filepath.Glob(filepath.Join(word+"*", "lab.star"))
	for _, file := range files {
		names = append(names, filepath.Dir(file))
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

// MaxWorkers limits --workers. A larger number is probably a typo.
const MaxWorkers = 1024

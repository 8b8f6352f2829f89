package session

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
)

// Args returns a validator that checks that the number of positional arguments is in the range [least, most]. A
// negative upper limit means that there is no limit.
func (c *Session) Args(least, most int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) >= least && (most < 0 || len(args) <= most) {
			return nil
		}

		var want string
		switch {
		case most < 0:
			want = c.Tr("at least %d argument", "需要至少 %d 个参数", least)
		case most == 0:
			want = c.Tr("no arguments", "不接受参数")
		case least == most:
			want = c.Tr("%d argument", "需要 %d 个参数", least)
		case least == 0:
			want = c.Tr("at most %d argument", "最多接受 %d 个参数", most)
		default:
			want = c.Tr("%d or %d arguments", "需要 %d 到 %d 个参数", least, most)
		}

		found := c.Tr("found none", "却没有给出")
		if n := len(args); n > 0 {
			var words []string
			for _, a := range args[:min(n, 4)] {
				words = append(words, shell.Quote(Printable(a)))
			}
			if n > 4 {
				words = append(words, "…")
			}
			found = c.Tr("found %d (%s)", "却给了 %d 个（%s）", n, strings.Join(words, " "))
		}

		use := strings.TrimSuffix(cmd.CommandPath(), " "+cmd.Name()) + " " + cmd.Use
		return i18n.Errorf("%s takes %s, %s; usage: %s", "%s %s，%s；用法：%s", cmd.CommandPath(), want, found, use)
	}
}

// FlagError is cobra's hook for flag errors. For an unknown flag, it suggests the flags with a similar name. For -race,
// a flag of "go test", it suggests "grade race".
func (c *Session) FlagError(cmd *cobra.Command, err error) error {
	var unknown *pflag.NotExistError
	if !errors.As(err, &unknown) {
		return err
	}

	// A long name after a single dash, as in -seed, is parsed as a group of short flags.
	typed, _, _ := strings.Cut(cmp.Or(unknown.GetSpecifiedShortnames(), unknown.GetSpecifiedName()), "=")
	if typed == "race" {
		return fmt.Errorf("%w%s", err, c.DidYouMean("race"))
	}
	if similar := similarFlags(cmd.Flags(), strings.ToLower(typed)); similar != nil {
		return fmt.Errorf("%w%s", err, c.Tr("; did you mean: %s", "；是不是想写：%s", strings.Join(similar, c.Tr(" or ", " 或 "))))
	}
	return err
}

// similarFlags returns the flag with the typed name, or else the visible flags that it misspells or abbreviates.
func similarFlags(flags *pflag.FlagSet, typed string) (similar []string) {
	if f := flags.Lookup(typed); f != nil {
		return []string{"--" + f.Name}
	}
	flags.VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && len(typed) > 1 && (IsTypo(typed, f.Name) || strings.HasPrefix(f.Name, typed)) {
			similar = append(similar, "--"+f.Name)
		}
	})
	return similar
}

// DidYouMean returns a suffix for an error message that suggests the command "grade " + words.
func (c *Session) DidYouMean(words string) string {
	return c.Tr("; did you mean: grade %s", "；是不是想写：grade %s", words+c.LangFlag())
}

// IsTypo reports whether a and b differ by at most one typo: a missing, additional or wrong
// letter, or two swapped letters.
func IsTypo(a, b string) bool {
	i := 0
	for i < len(a) && i < len(b) && a[i] == b[i] {
		i++
	}
	x, y := a[i:], b[i:]
	switch {
	case x == y:
		return true
	case len(x) == len(y):
		return x[1:] == y[1:] || (len(x) > 1 && x[0] == y[1] && x[1] == y[0] && x[2:] == y[2:])
	case len(x) == len(y)+1:
		return x[1:] == y
	case len(x)+1 == len(y):
		return x == y[1:]
	}
	return false
}

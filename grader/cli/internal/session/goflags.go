package session

// This file accepts the flags that students know from "go test".

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/internal/i18n"
)

// goTestFlags maps flags of go test to the equivalent flags of grade.
var goTestFlags = map[string]string{"-run": "--run", "-count": "--seeds", "-json": "--json", "-help": "--help"}

// TranslateGoFlags returns a copy of args in which the flags of "go test" are replaced by this command's equivalents.
// For example, -count=5 becomes --seeds=5. A leading --version becomes the subcommand "version".
func TranslateGoFlags(args []string) []string {
	args = expandRunVariable(args)
	for i, arg := range args {
		name, _, _ := strings.Cut(arg, "=")
		switch {
		case arg == "--":
			return args
		case i == 0 && (arg == "--version" || arg == "-version"):
			args[i] = "version"
		case goTestFlags[name] != "" && (i == 0 || args[i-1] != "--run"):
			args[i] = goTestFlags[name] + arg[len(name):]
		}
	}
	return args
}

// expandRunVariable returns a copy of args with the flags in RUN="-run 3C", which is how MIT's Makefile takes them.
func expandRunVariable(args []string) []string {
	expanded := []string{}
	for _, arg := range args {
		if flags, ok := strings.CutPrefix(arg, "RUN="); ok && strings.HasPrefix(flags, "-") {
			expanded = append(expanded, strings.Fields(flags)...)
		} else {
			expanded = append(expanded, arg)
		}
	}
	return expanded
}

// ignoredGoFlags has a note for each flag of "go test" that has no equivalent.
var ignoredGoFlags = map[string]i18n.Text{
	"timeout": i18n.New("-timeout is ignored, because time is simulated and each test has its own limit.",
		"已忽略 -timeout：时间是模拟的，每项测试都有自己的时限。"),
	"failfast": i18n.New("-failfast is ignored. Press Ctrl-C to stop early.", "已忽略 -failfast。要提前停止，请按 Ctrl-C。"),
	"race": i18n.New("-race is ignored. A grading checks a few tests for data races anyway, and grade watch checks all.",
		"已忽略 -race：评分本来就会用少数几项测试检查数据竞争，grade watch 则检查全部测试。"),
}

// DropGoFlags removes the flags of "go test" that have no equivalent, with a note. Like go test, it accepts one dash or
// two. args is a result of TranslateGoFlags.
func (c *Session) DropGoFlags(root *cobra.Command, args []string) []string {
	// Cobra takes the word after an unknown flag for its value, so it must look for the command without these flags.
	kept, dropped := splitIgnoredFlags(args)
	cmd, _, err := root.Find(kept)
	if err != nil || cmd.Flags().Lookup("run") == nil { // the command runs no tests
		return args
	}

	for _, name := range dropped {
		if name != cmd.Name() { // grade race does what -race asks for
			c.NoteOnce(ignoredGoFlags[name])
		}
	}
	return kept
}

// splitIgnoredFlags returns args without the ignoredGoFlags and their values, and the names of those that it found.
func splitIgnoredFlags(args []string) (kept, dropped []string) {
	kept = []string{} // cobra would take nil for os.Args
	for i := 0; i < len(args); i++ {
		if args[i] == "--" {
			return append(kept, args[i:]...), dropped
		}

		flag, _, hasValue := strings.Cut(args[i], "=")
		name := strings.TrimPrefix(strings.TrimPrefix(flag, "-"), "-")
		isFlag := name != flag && (i == 0 || args[i-1] != "--run")
		if _, isIgnored := ignoredGoFlags[name]; !isFlag || !isIgnored {
			kept = append(kept, args[i])
			continue
		}

		dropped = append(dropped, name)
		if name == "timeout" && !hasValue {
			i++
		}
	}
	return kept, dropped
}

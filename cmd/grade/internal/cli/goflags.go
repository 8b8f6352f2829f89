package cli

// This file accepts the flags that students know from "go test".

import (
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader/i18n"
)

// goTestFlags maps flags of go test to the equivalent flags of grade.
var goTestFlags = map[string]string{"-run": "--run", "-count": "--seeds", "-json": "--json", "-help": "--help"}

// TranslateGoFlags returns a copy of args in which the flags of "go test" are replaced by this command's equivalents.
// For example, -count=5 becomes --seeds=5. A leading --version becomes the subcommand "version".
func TranslateGoFlags(args []string) []string {
	args = slices.Clone(args)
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

// ApproximateGoFlags handles the flags of "go test" that have no exact equivalent, and notes what happens instead. It
// removes -timeout and -failfast, and turns -race into the subcommand "race". args is a result of TranslateGoFlags.
func (c *Session) ApproximateGoFlags(root *cobra.Command, args []string) []string {
	cmd, _, err := root.Find(args)
	if err != nil || cmd.Flags().Lookup("run") == nil { // the command runs no tests
		return args
	}

	kept := []string{} // cobra would take nil for os.Args
	runsRace := false
	for i := 0; i < len(args); i++ {
		name, value, hasValue := strings.Cut(args[i], "=")
		isOn, err := strconv.ParseBool(value)
		isOn = isOn || err != nil
		switch {
		case args[i] == "--":
			kept = append(kept, args[i:]...)
			i = len(args)
		case i > 0 && args[i-1] == "--run":
			kept = append(kept, args[i])
		case name == "-timeout" && (hasValue || i+1 < len(args)):
			if !hasValue {
				i++
			}
			c.NoteOnce(i18n.New("-timeout is ignored, because time is simulated and each test has its own limit.",
				"已忽略 -timeout：时间是模拟的，每项测试都有自己的时限。"))
		case name == "-failfast":
			c.NoteOnce(i18n.New("-failfast is ignored. grade shows the first failure at once, and Ctrl-C stops it there.",
				"已忽略 -failfast。grade 会立即显示第一个失败，这时按 Ctrl-C 即可停止。"))
		case name == "-race" && (cmd == root || cmd.Name() == "race"):
			runsRace = isOn && cmd == root
		default:
			kept = append(kept, args[i])
		}
	}
	if !runsRace {
		return kept
	}

	c.NoteOnce(i18n.New("-race runs grade race, which looks for data races. Without it, you get your points.",
		"-race 会运行 grade race，查找数据竞争。要查看得分，请去掉它。"))
	if i := slices.Index(kept, "-v"); i >= 0 {
		kept[i] = "--report"
	}
	return slices.Insert(kept, 0, "race")
}

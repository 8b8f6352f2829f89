package cli

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/wording"
)

// flagRow matches a flag in a help text, with its value and the start of its description.
var flagRow = regexp.MustCompile(`(?m)^  (?:-\w, |    )(--\S+(?: \S+)?) *(.?)`)

// Each flag must work when the user types it exactly as the help text shows it.
func TestHelpShowsFlagsAsTheyAreTyped(t *testing.T) {
	for _, lang := range []string{"en", "zh"} {
		s := session.New([]string{"--lang", lang}, io.Discard, io.Discard)
		defer s.Close()

		commands := []*cobra.Command{newCommands(s).root()}
		rows := 0
		for i := 0; i < len(commands); i++ {
			cmd := commands[i]
			commands = append(commands, cmd.Commands()...)
			text := cmd.Long + "\n" + cmd.UsageString()
			if cmd.Name() == "batch-flags" {
				cmd, _, _ = cmd.Root().Find([]string{"batch"})
			} else if cmd.IsAdditionalHelpTopicCommand() {
				cmd = cmd.Root()
			}

			for _, m := range flagRow.FindAllStringSubmatch(text, -1) {
				rows++
				if !canBeTyped(cmd, m[1]) || m[2] == "" {
					t.Errorf("%s (%s): %q can't be typed, or has no description", cmd.CommandPath(), lang, m[1])
				}
			}
		}
		if rows < len(commands) {
			t.Errorf("found only %d flags in %d help texts", rows, len(commands))
		}
	}
}

func TestHelpFitsEightyColumns(t *testing.T) {
	commands := []*cobra.Command{newCommands(session.New(nil, io.Discard, io.Discard)).root()}
	for i := 0; i < len(commands); i++ {
		commands = append(commands, commands[i].Commands()...)
		for _, lang := range []string{"en", "zh"} {
			args := append([]string{"help", "--lang", lang}, strings.Fields(commands[i].CommandPath())[1:]...)
			var page strings.Builder
			if code := run(args, &page, io.Discard); code != 0 || page.Len() == 0 {
				t.Errorf("%v: got the exit code %d and %d bytes", args, code, page.Len())
			}
			for line := range strings.SplitSeq(page.String(), "\n") {
				if wording.Width(line) > 80 {
					t.Errorf("%v: this line is too wide: %s", args, line)
				}
			}
		}
	}
}

func TestFirstHelpPageFitsTheScreen(t *testing.T) {
	for _, lang := range []string{"en", "zh"} {
		var page strings.Builder
		run([]string{"help", "--lang", lang}, &page, io.Discard)
		if n := strings.Count(page.String(), "\n"); n >= 24 {
			t.Errorf("%s: %d lines leave no room for the prompt", lang, n)
		}
	}
}

func TestCommandsShareTheFlagsThatSelectTests(t *testing.T) {
	root := newCommands(session.New(nil, io.Discard, io.Discard)).root()
	for _, name := range []string{"watch", "view", "debug", "replay", "race", "soak"} {
		cmd, _, _ := root.Find([]string{name})
		for _, flag := range []string{"run", "seed", "seeds", "edition", "raft", "course", "workers"} {
			if cmd.Flag(flag) == nil {
				t.Errorf("grade %s lacks --%s", name, flag)
			}
		}
	}
}

func TestHelpAndGuideAgreeOnWhatToRunBeforeSubmitting(t *testing.T) {
	guide, err := os.ReadFile(filepath.Join(repository, "docs", "students", "getting-started.md"))
	if err != nil {
		t.Fatal(err)
	}
	var page strings.Builder
	run([]string{"help", "--lang", "en"}, &page, io.Discard)

	list := func(text, row string) (commands string) {
		_, text, _ = strings.Cut(text, "Before you submit")
		text, _, _ = strings.Cut(strings.TrimLeft(text, ":\n"), "\n\n")
		for _, m := range regexp.MustCompile(`(?m)^`+row+`([a-z.]+)  `).FindAllStringSubmatch(text, -1) {
			commands += m[1] + "; "
		}
		return commands
	}
	if got, want := list(page.String(), "  "), list(string(guide), "    grade "); got != want || got == "" {
		t.Errorf("the help lists %q, and the guide %q", got, want)
	}
}

// canBeTyped reports whether cmd would parse form, such as "--out DIR", as one complete flag.
func canBeTyped(cmd *cobra.Command, form string) bool {
	if session.TranslateGoFlags([]string{form})[0] == "version" { // --version is translated to "grade version"
		return true
	}

	word, _, separateValue := strings.Cut(form, " ")
	name, _, joinedValue := strings.Cut(word[2:], "=")
	f := cmd.Flag(name)
	if f == nil || strings.Contains(form, "[=\"") {
		return false
	}

	needsValue := f.NoOptDefVal == ""
	return joinedValue || separateValue == needsValue
}

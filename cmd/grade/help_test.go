package main

import (
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
)

// flagRow matches a flag in a help text, with its value and the start of its description.
var flagRow = regexp.MustCompile(`(?m)^  (?:-\w, |    )(--\S+(?: \S+)?) *(.?)`)

// Each flag must work when the user types it exactly as the help text shows it.
func TestHelpShowsFlagsAsTheyAreTyped(t *testing.T) {
	for _, lang := range []string{"en", "zh"} {
		session := cli.NewSession([]string{"--lang", lang}, io.Discard, io.Discard)
		defer session.Close()

		commands := []*cobra.Command{newCommands(session).root()}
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

// canBeTyped reports whether cmd would parse form, such as "--out DIR", as one complete flag.
func canBeTyped(cmd *cobra.Command, form string) bool {
	if cli.TranslateGoFlags([]string{form})[0] == "version" { // --version is translated to "grade version"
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

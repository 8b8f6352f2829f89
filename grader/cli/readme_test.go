package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// readmeShell defines shell functions that make the README's commands fast. "git clone" creates links to this
// repository. make only checks that its targets exist. grade really runs, and may report failed tests.
const readmeShell = `set -x; exec 2>&1
git() {
	local url=${!#}
	[ "$1" = clone ] && mkdir "${url##*/}" && ln -s "$RAFTLAB"/{Makefile,go.mod,go.sum,cmd,grader,site} "${url##*/}"
}
make() { MAKEFLAGS= command make --dry-run "$@" >/dev/null; }
grade() { command grade "$@" || [ $? = 1 ]; }
`

// TestREADMECommandsWorkInOrder runs all commands of the README in one shell.
func TestREADMECommandsWorkInOrder(t *testing.T) {
	t.Parallel()
	commands := commandsIn(repositoryFile(t, "README.md"))
	if len(commands) == 0 || !strings.HasPrefix(commands[0], "git clone ") {
		t.Fatalf("expected commands that start with git clone, found %q", commands)
	}
	if d := cmp.Diff(commands, commandsIn(repositoryFile(t, "README.zh.md"))); d != "" {
		t.Errorf("the commands differ (- English, + Chinese):\n%s", d)
	}
	if said, err := newGuide(t).shell(readmeShell + strings.Join(commands, " || exit\n")); err != nil {
		t.Errorf("%v\n%s", err, said)
	}
}

// commandsIn returns the commands of a Markdown text, without their comments. The instructions in sh blocks come
// first. The examples in console blocks follow, because they need the installed command.
func commandsIn(text string) []string {
	var instructions, examples []string
	for _, block := range regexp.MustCompile("(?ms)^```(sh|console)\n(.*?)^```").FindAllStringSubmatch(text, -1) {
		for line := range strings.Lines(block[2]) {
			line, _, _ = strings.Cut(line, "#")
			line, prompt := strings.CutPrefix(line, "$ ")
			line = strings.TrimSpace(line)
			switch {
			case prompt:
				examples = append(examples, line)
			case block[1] == "sh" && line != "":
				instructions = append(instructions, line)
			}
		}
	}
	return append(instructions, examples...)
}

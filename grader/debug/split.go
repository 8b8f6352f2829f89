package debug

// This file splits a line of debugger input into commands, which are separated by semicolons.

import (
	"regexp"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
)

// beforeSemicolon matches a line up to its first semicolon outside of quotes.
var beforeSemicolon = regexp.MustCompile(`^((?:[^";]|"(?:[^"\\]|\\.)*")*);`)

// cutCommand splits a line after its first command. The callback `state` returns the servers' variables. It is called
// only for the command "until", because loading the variables may require repeating the run.
func cutCommand(line string, state func() [][]host.Field) (first, rest string) {
	m := beforeSemicolon.FindStringSubmatch(line)
	if m == nil {
		return line, ""
	}

	name, args, _ := strings.Cut(strings.TrimSpace(m[1]), " ")
	isUntil := strings.EqualFold(name, "until") || strings.EqualFold(name, "u")
	if isUntil && endsInBareString(args, state()) {
		return line, ""
	}
	return m[1], line[len(m[0]):]
}

// endsInBareString reports whether the right side of a condition may be an unquoted string. Such a string extends to
// the end of the line, so the semicolon in "S0.name == a;b" doesn't start a new command.
func endsInBareString(text string, state [][]host.Field) bool {
	c, problem := parseCondition(text, state)
	if problem != nil || c.op == "changed" || strings.HasPrefix(c.want, `"`) {
		return false
	}

	// Check whether the variable is a string, in which case its value is quoted. Look at all servers, because the
	// server in the condition may be stopped and have no values.
	for server := range state {
		value := variable{server: server, field: c.field, index: c.index}.value(state)
		if value != "" && value != "nil" {
			return strings.HasPrefix(value, `"`)
		}
	}
	return true
}

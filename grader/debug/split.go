package debug

// This file splits a line into commands.

import (
	"regexp"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
)

// beforeSemicolon matches a line up to its first semicolon outside of quotes.
var beforeSemicolon = regexp.MustCompile(`^((?:[^";]|"(?:[^"\\]|\\.)*")*);`)

// cutCommand splits a line after its first command. It calls state only for a condition, because that can repeat the run.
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

// endsInBareString reports whether a condition may compare with a string that has no quotes. Such a string takes the
// rest of the line, as in S0.name == a;b.
func endsInBareString(text string, state [][]host.Field) bool {
	c, problem := parseCondition(text, state)
	if problem != nil || c.op == "changed" || strings.HasPrefix(c.want, `"`) {
		return false
	}

	// The condition's server may be stopped, but the variable has the same type on the others.
	for server := range state {
		value := variable{server, c.field, c.index}.value(state)
		if value != "" && value != "nil" {
			return strings.HasPrefix(value, `"`)
		}
	}
	return true
}

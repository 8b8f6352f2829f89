package debug

// This file splits a line of debugger input into commands, which are separated by semicolons.

import (
	"regexp"
	"strings"

	"github.com/raftlab/raftlab/internal/sandbox/host"
)

// quoted is the regular expression for a string in double quotes.
const quoted = `"(?:[^"\\]|\\.)*"`

// cutOutsideQuotes is like strings.Cut, but ignores a separator inside a quoted string.
func cutOutsideQuotes(text, separator string) (before, after string, found bool) {
	m := regexp.MustCompile(`^((?:[^"]|` + quoted + `)*?)` + regexp.QuoteMeta(separator)).FindStringSubmatch(text)
	if m == nil {
		return text, "", false
	}
	return m[1], text[len(m[0]):], true
}

// cutCommand splits a line after its first command. The callback `state` returns the servers' variables. It is called
// only for the command "until", because loading the variables may require repeating the run.
func cutCommand(line string, state func() [][]host.Field) (first, rest string) {
	first, rest, found := cutOutsideQuotes(line, ";")
	if !found {
		return line, ""
	}

	name, args, _ := strings.Cut(strings.TrimSpace(first), " ")
	isUntil := strings.EqualFold(name, "until") || strings.EqualFold(name, "u")
	if isUntil && endsInBareString(args, state()) {
		return line, ""
	}
	return first, rest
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
		value := variable{server: server, field: c.field, selectors: c.selectors}.valueIn(state)
		if isValue(value) && value != "nil" {
			return strings.HasPrefix(value, `"`)
		}
	}

	// The variable's type is unknown, as for S0.log[3].Term. Guess it from the value in the condition.
	return !nonString.MatchString(c.want)
}

// nonString matches printed values that are not strings, such as -1, 1.5 s, true, nil and {1 1001}.
var nonString = regexp.MustCompile(`^(-?[\d.]+( s|m?s)?|true|false|nil|[\[{].*[\]}])$`)

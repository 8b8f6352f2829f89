package debug

import (
	"testing"

	"github.com/raftlab/raftlab/internal/sandbox/host"
)

// A semicolon separates the debugger's commands, unless it is part of a string value. The variable `name` is a string,
// so an unquoted value for it extends to the end of the line. The variable `term` is a number.
func TestSemicolonInAValueDoesNotEndTheCommand(t *testing.T) {
	state := [][]host.Field{{{Name: "term", Value: "2"}, {Name: "name", Value: `""`}, {Name: "log", Value: "[]"}}, nil}
	for _, want := range []struct{ first, rest string }{
		{`jump cause`, ` paths; quit`},
		{`until S0.term > 3`, ` paths`},
		{`until S0.log[3].Term > 3`, ` paths`},
		{`until S0.log[3].Done == true`, ` paths`},
		{`until S0.log[3].Command != nil`, ` paths`},
		{`until S0.log[3].Expires > 1.5 s`, ` paths`},
		{`until S0.log[20] == {1 1020}`, ` paths`},
		{`until S1.term > 3`, `paths`},
		{`until S0.name changed`, ` paths`},
		{`until S0.name == "a;b"`, ``},
		{`until S0.name == "a\";b"`, ` paths`},
		{`until S0.log == [{1 "a;b"}]`, ` paths`},
		{`until S0.name == "a;b`, ``},
		{`until S0.name == a;b`, ``},
		{`U S1.name = 1; next;`, ``},
		{`until S0.log[3] == a;b`, ``},
	} {
		line := want.first
		if want.rest != "" {
			line += ";" + want.rest
		}

		first, rest := cutCommand(line, func() [][]host.Field { return state })
		if first != want.first || rest != want.rest {
			t.Errorf("%s: got %q and %q, want %q", line, first, rest, want)
		}
	}
}

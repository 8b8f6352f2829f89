package verdicts

import (
	"slices"
	"strings"
	"testing"
)

func TestNear(t *testing.T) {
	// Each word stands for one line of a file. The map lists buggy versions of the file, each with the line numbers
	// that count as near the change.
	const correct = "a b c d e f g h i j k"
	for wrong, want := range map[string][]int{
		"a b c d X f g h i j k":    {2, 3, 4, 5, 6, 7, 8},
		"a b c d e f g h i k":      {7, 8, 9, 10, 11},
		"X a b c d e f g h i j k":  {1, 2, 3, 4},
		"a b // c d e f g h i j k": nil,
	} {
		var got []int
		for line := 1; line <= 11; line++ {
			if Near(strings.ReplaceAll(correct, " ", "\n"), strings.ReplaceAll(wrong, " ", "\n"), line) {
				got = append(got, line)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got the lines %v, want %v", wrong, got, want)
		}
	}
}

func TestRowKeepsItsCause(t *testing.T) {
	for text, cause := range map[string]Row{
		"":                              {},
		" @ raft/raft.go:7":             {Line: "raft/raft.go:7"},
		" @ raft/raft.go:7 (term-lost)": {Line: "raft/raft.go:7", Rule: "term-lost"},
		" @ no line (term-lost)":        {Line: "no line", Rule: "term-lost"},
		" @ (stopped)":                  {Rule: "stopped"},
	} {
		row := Row{Program: "bugs/a", Result: Fails, Detail: "a/b 1 Recovery", Line: cause.Line, Rule: cause.Rule, Reason: "why"}
		if want := "Recovery" + text + "  # why"; !strings.HasSuffix(row.String(), want) {
			t.Errorf("%q doesn't end with %q", row, want)
		}
		if table, err := Parse(row.String()); err != nil || table.Row("bugs/a") != row {
			t.Errorf("%q doesn't come back: %v, %v", row, table, err)
		}
	}
}

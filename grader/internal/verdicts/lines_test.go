package verdicts

import (
	"slices"
	"strings"
	"testing"
)

func TestNear(t *testing.T) {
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

func TestRowKeepsItsLine(t *testing.T) {
	row := Row{Program: "bugs/a", Result: Fails, Detail: "a/b 1 Recovery", Line: "raft/raft.go:7", Reason: "why"}
	if table, err := Parse(row.String()); err != nil || table.Row("bugs/a") != row {
		t.Errorf("%q doesn't come back: %v, %v", row, table, err)
	}
}

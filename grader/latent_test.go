package grader

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/script"
)

// A single bug of the type that LatentMistake describes can fail many tests, so the points that it costs are capped.
// TestCharges checks which of the failing tests keep their points. The lab has 100 points.
//
// In the field `tests`, each word describes one of the lab's tests: its part, a colon, and one character per run. "."
// passes, "X" is an ordinary failure, and any other letter is a LatentMistake of that kind. For example, "A:.a" is a
// test in part A whose second run fails for the mistake "a".
func TestCharges(t *testing.T) {
	for _, c := range []struct {
		name   string
		points float64 // points of each test
		tests  string
		spared string // indexes of the tests whose failures are waived
	}{
		{"a part loses one point", 0.6, "A:a A:. A:a A:a A:.a", "[3 4]"},
		{"each part loses its own", 1.1, "A:a A:a B:a B:a", "[1 3]"},
		{"each kind counts apart", 1.1, "A:a A:b A:ab A:ac A:c", "[2 4]"},
		{"all parts lose at most five points", 1.5, "A:a B:a C:a D:a E:a", "[3 4]"},
		{"the first test fails however large it is", 20, "A:a B:a", "[1]"},
		{"a test that fails outright is never spared", 1.1, "A:a A:aX", "[]"},
		{"and pays for nothing else", 1.1, "A:aX A:a", "[]"},
	} {
		charges := &charges{labPoints: 100}
		parts := map[string]*script.Part{}
		var spared []int
		for i, word := range strings.Fields(c.tests) {
			part, runs, _ := strings.Cut(word, ":")
			if parts[part] == nil {
				parts[part] = &script.Part{Name: part}
			}
			test := &script.Test{Name: fmt.Sprint(i), Part: parts[part], Points: c.points}
			if charges.settle(test, outcomesOf(runs)) != "" {
				spared = append(spared, i)
			}
		}

		if got := fmt.Sprint(spared); got != c.spared {
			t.Errorf("%s: %s are spared, want %s", c.name, got, c.spared)
		}
	}
}

func outcomesOf(runs string) (outcomes []*Outcome) {
	for _, run := range runs {
		out := &Outcome{Run: RunResult{Status: Failed}}
		switch run {
		case '.':
			out.Run.Status = Passed
		case 'X':
		default:
			out.Latent = &LatentMistake{Kind: string(run)}
		}
		outcomes = append(outcomes, out)
	}
	return outcomes
}

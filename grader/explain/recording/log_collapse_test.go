package recording

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// entriesOf returns a printed line for each letter, one per millisecond. An uppercase letter is a fault of the test.
func entriesOf(letters string) (entries []entry) {
	for i, letter := range letters {
		row := LogRow{Kind: OutputRow, Time: sim.Time(i) * sim.Millisecond, Text: i18n.Verbatim(string(letter))}
		if letter < 'a' {
			row.Kind = FaultRow
		}
		entries = append(entries, entry{LogRow: row})
	}
	return entries
}

func TestRepetitionsCollapse(t *testing.T) {
	for letters, want := range map[string]string{
		"aaa":        "a3",
		"abba":       "abba",
		"ababbaab":   "a4b4",
		"aaaxaaa":    "a3xa3",
		"aaxa":       "aaxa",
		"aXaXaX":     "aXaXaX",
		"abababxaaa": "a3b3xa3",
	} {
		var got strings.Builder
		for _, e := range collapse(entriesOf(letters)) {
			got.WriteString(e.Text.En)
			if e.Count > 1 {
				fmt.Fprint(&got, e.Count)
			}
		}
		if got.String() != want {
			t.Errorf("%s collapses to %s, want %s", letters, &got, want)
		}
	}
}

func TestCollapsingLosesNoRowAndMovesNonePastAnother(t *testing.T) {
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 0))
		letters := make([]byte, random.IntN(60))
		for i := range letters {
			letters[i] = "aaaaaaaabbbbbbccdX"[random.IntN(18)]
		}

		want, got := map[string]int{}, map[string]int{}
		for _, letter := range letters {
			want[string(letter)]++
		}
		var coveredUntil sim.Time = -1
		for _, e := range collapse(entriesOf(string(letters))) {
			got[e.Text.En] += max(1, e.Count)
			if e.Count <= 1 && e.Time < coveredUntil {
				t.Fatalf("seed %d: in %s, a repetition spans the single row at %v", seed, letters, e.Time)
			}
			coveredUntil = max(coveredUntil, e.Until)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("seed %d: the rows of %s (-want +got):\n%s", seed, letters, diff)
		}
	}
}

func TestLinesThatDifferOnlyInTheLoggersTimeCollapse(t *testing.T) {
	entries := entriesOf("aaa")
	for i := range entries {
		entries[i].Text = i18n.Verbatim(fmt.Sprintf("2024/01/01 00:00:0%d.5 heartbeat", i))
	}
	if got := collapse(entries); len(got) != 1 || got[0].Count != 3 {
		t.Errorf("got %q, want one row for three lines", texts(got))
	}
}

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
		"ababbaab":   "ab(6)",
		"aaaabbb":    "a4b3",
		"aaabaabab":  "a3b(5)",
		"aaaxaaa":    "a3xa3",
		"aaxa":       "aaxa",
		"aXaXaX":     "aXaXaX",
		"abababxaaa": "ab(4)xa3",
	} {
		var got strings.Builder
		for _, e := range collapse(entriesOf(letters)) {
			if e.Kind == NoteRow {
				fmt.Fprintf(&got, "(%d)", len(e.Parts))
				continue
			}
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

func TestCollapsingKeepsEachRowInItsPlace(t *testing.T) {
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 0))
		letters := make([]byte, random.IntN(60))
		for i := range letters {
			letters[i] = "aaaaaaaabbbbbbccdX"[random.IntN(18)]
		}

		entries := entriesOf(string(letters))
		var want, got []LogRow
		for i := range entries {
			if letters[i] == 'b' && seed%2 == 0 {
				entries[i].changes = []change{{isIncrement: true}}
			}
			want = append(want, entries[i].LogRow)
		}
		for _, e := range collapse(entries) {
			got = append(got, e.Expand()...)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("seed %d: the rows of %s (-want +got):\n%s", seed, letters, diff)
		}
	}
}

func TestABurstOfCommandsHasOneRow(t *testing.T) {
	var entries []entry
	appendOn := func(server, length int) {
		what := change{name: "log", value: fmt.Sprint(length), meaning: isAppend}
		row := LogRow{Kind: ChangeRow, Node: server, Text: i18n.Verbatim("append")}
		entries = append(entries, entry{LogRow: row, changes: []change{what}})
	}
	start := func(from, to int) {
		for index := from; index <= to; index++ {
			appendOn(1, index+1)
			row := LogRow{Kind: EventRow, Node: 1, Text: i18n.Verbatim("start")}
			entries = append(entries, entry{LogRow: row, source: sim.RecRespond, index: uint64(index), term: 2})
		}
	}
	start(1, 3)
	entries = append(entries, entriesOf("X")...)
	start(4, 5)
	entries = append(entries, entriesOf("X")...)
	start(6, 9)
	appendOn(0, 8)

	want := []string{
		"Start ×3 up to index 3, term 2, len(log)=4 (until 0.000 s)", "X", "append", "start", "append", "start", "X",
		"S0 len(log)=8; S1 Start ×4 up to index 9, term 2, len(log)=10 (until 0.000 s)",
	}
	if diff := cmp.Diff(want, texts(collapseBursts(entries, 3))); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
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

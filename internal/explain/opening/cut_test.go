package opening

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// describe returns the lines as "function:line", each followed by its cuts.
func describe(lines []Line) (texts []string) {
	for _, l := range lines {
		texts = append(texts, strings.TrimSpace(fmt.Sprintf("%s:%d %s", l.Function, l.Line, strings.Join(l.AlsoRan, ","))))
	}
	return texts
}

func TestCutMarksAllThatItDrops(t *testing.T) {
	path := []Line{
		{Function: "vote", Line: 10, rank: 5},
		{Function: "follow", Line: 30, rank: 4},
		{Function: "follow", Line: 31, isDetail: true},
		{Function: "persist", Line: 50, isDetail: true},
		{Function: "persist", Line: 51, isDetail: true},
		{Function: "vote", Line: 11, rank: 2}, // a condition of two lines
		{Function: "vote", Line: 12, rank: 2},
		{Function: "vote", Line: 14, rank: 1},
	}
	for room, want := range map[int][]string{
		16: {"vote:10", "follow:30 31,persist", "vote:11", "vote:12", "vote:14"},
		4:  {"follow:30 31,persist", "vote:11 10", "vote:12", "vote:14"},
		2:  {"follow:30 31,persist", "vote:14 10-12"},
		0:  {"vote:14 10-12,follow,persist"},
	} {
		q := cut([]Quote{{Lines: path}}, room, keepBare)[0]
		if diff := cmp.Diff(want, describe(q.Lines)); diff != "" {
			t.Errorf("room for %d lines (-want +got):\n%s", room, diff)
		}
		if diff := cmp.Diff(describe(path), describe(q.Whole)); diff != "" {
			t.Errorf("room for %d lines, the whole path (-want +got):\n%s", room, diff)
		}
	}
}

func TestAPageGetsTheCutCodeOfAHistory(t *testing.T) {
	var lines []string
	for n := 1; n <= 10; n++ {
		lines = append(lines, fmt.Sprintf(`{"function": "f", "line": %d, "rank": %[1]d, "text": "step()"}`, n))
	}
	row := `{"lines": [` + strings.Join(lines, ",") + `]}`
	page := ForPage(parse(t, `"keyHistory": {"rows": [`+row+`, {}, `+row+`]}`))

	var got [][]string
	for _, q := range page.HistoryCode {
		got = append(got, describe(q.Lines))
	}
	want := [][]string{{"f:1 5-10", "f:2", "f:3", "f:4"}, nil, {"f:1 9-10", "f:2", "f:3", "f:4", "f:5", "f:6", "f:7", "f:8"}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestATitleMentionsUnrecordedLines(t *testing.T) {
	f := parse(t, `"cause": {"paths": [{"title": "It ran.", "moreLines": 3, "lines": [{"line": 1, "rank": 1}]}]}`)
	if got, want := Code(f, true)[0].Title.En, "It ran. (3 more lines ran, but weren't recorded)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

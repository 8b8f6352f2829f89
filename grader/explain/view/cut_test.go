package view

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
	noSubject := strings.Replace(row, `"rank": 1,`, `"rank": 2,`, 1)
	page := ForPage(parse(t, `"keyHistory": {"rows": [`+row+`, `+noSubject+`, {}, `+noSubject+`]}`))

	var got [][]string
	for _, q := range page.HistoryCode {
		got = append(got, describe(q.Lines))
	}
	eight := []string{"f:1 9-10", "f:2", "f:3", "f:4", "f:5", "f:6", "f:7", "f:8"}
	want := [][]string{eight, {"f:1 5-10", "f:2", "f:3", "f:4"}, nil, eight}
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

func TestACutFunctionIsNamedAtItsCaller(t *testing.T) {
	path := []Line{
		{Function: "commit", Line: 10, rank: 1},
		{Function: "reply", Line: 20, rank: 1},
		{Function: "commit", Line: 11, isDetail: true},
		{Function: "persist", Line: 50, isDetail: true},
	}
	got := describe(cut([]Quote{{Lines: path}}, MaxQuoted, keepBare)[0].Lines)
	if diff := cmp.Diff([]string{"commit:10 11,persist", "reply:20"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestADetailedReportKeepsAPathThatAddsALine(t *testing.T) {
	line := func(n int) string {
		return fmt.Sprintf(`{"function": "f", "line": %d, "rank": 1, "text": "step()"}`, n)
	}
	path := `{"lines": [` + line(1) + "," + line(2) + `]}`
	for name, fields := range map[string]string{
		"of a cause": `"cause": {"lines": [{"line": 3}], "paths": [` + path + `]},
			"keyHistory": {"rows": [{"lines": [` + line(1) + `]}]}`,
		"of a stall": `"cause": {"kind": "stall"},
			"activity": [{"paths": [{"lines": [` + line(1) + `]}]}, {"node": 1, "paths": [` + path + `]}]`,
	} {
		for _, all := range []bool{false, true} {
			if got := (Line{Line: 2}).isIn(Lines(Code(parse(t, fields), all))); got != all {
				t.Errorf("path %s, all=%t: quotes line 2: %t, want %t", name, all, got, all)
			}
		}
	}
}

// The clinic removes the lines that the learner didn't write.
func TestACausesPathOfOnlyDetailsIsNotQuoted(t *testing.T) {
	f := parse(t, `"cause": {"paths": [{"lines": [{"line": 1, "rank": 9, "isDetail": true}]}]}`)
	if got := describe(Lines(Code(f, false))); got != nil {
		t.Errorf("got %q, want no line", got)
	}
}

func TestEachPathOfARowHasItsOwnHeading(t *testing.T) {
	f := parse(t, `"keyHistory": {"rows": [{"lines": [
		{"function": "f", "line": 7, "rank": 1, "text": "a()"},
		{"function": "f", "line": 2, "rank": 1, "text": "b()", "path": 1},
		{"function": "f", "line": 3, "rank": 2, "text": "c()", "path": 1, "isDetail": true}]}]}`)
	q := RowCode(f.KeyHistory, 0)
	if diff := cmp.Diff([]string{"f:7", "f:2 3"}, describe(q.Lines)); diff != "" {
		t.Fatalf("(-want +got):\n%s", diff)
	}
	if q.Lines[1].Continues(q.Lines[0]) {
		t.Error("the two paths share a heading, want one for each")
	}
	if !q.Whole[2].Continues(q.Whole[1]) {
		t.Error("the second path has two headings, want one")
	}
}

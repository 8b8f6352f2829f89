package recording

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/exectrace"
)

// A word such as "1a7" is the change a, which server 1 makes for the log entry 7. The word "1." is another row of that
// server, and "X" is a fault. Each group has three servers.
func TestReplicasShareARowOnlyForOneEntryOfOneGroup(t *testing.T) {
	for words, want := range map[string]string{
		"0a7 1a7 2a7":     "0a7[1 2]",
		"0a7 0b8 1a7 1b8": "0a7[1] 0b8[1]",
		"0a7 3a7":         "0a7 3a7",
		"0a7 1a8":         "0a7 1a8",
		"0a0 1a0":         "0a0 1a0", // the entry is unknown
		"0a7 1b7":         "0a7 1b7",
		"0a7 X 1a7 2a7":   "0a7 X 1a7[2]",
		"0a7 1. 1a7 2a7":  "0a7[2] 1. 1a7",
		"0a7 0b7 1b7 1a7": "0a7 0b7[1] 1a7",
	} {
		var entries []entry
		for word := range strings.FieldsSeq(words) {
			e := entry{LogRow: LogRow{Kind: FaultRow, Node: -1}}
			e.Text.En = word
			if len(word) > 1 {
				e.Kind, e.Node = EventRow, int(word[0]-'0')
			}
			if len(word) > 2 {
				e.Kind, e.changes, e.index = ChangeRow, []change{{digest: uint64(word[1])}}, uint64(word[2]-'0')
			}
			entries = append(entries, e)
		}

		var got []string
		for _, e := range joinReplicas(entries, func(node int) int { return node / 3 }) {
			got = append(got, strings.TrimSuffix(e.Text.En+fmt.Sprint(e.Others), "[]"))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s is joined to %s, want %s", words, strings.Join(got, " "), want)
		}
	}
}

// A shard controller that iterates over a map gives the last shard to different groups, and a row omits that shard.
func TestReplicasShareARowOnlyIfTheirWholeValuesAgree(t *testing.T) {
	var entries []entry
	for server, lastGroup := range []int64{100, 101, 100} {
		shards := &exectrace.Value{Kind: exectrace.List}
		for i, group := range append(slices.Repeat([]int64{100}, maxValues), lastGroup) {
			shards.Parts = append(shards.Parts, exectrace.Part{
				Step:  exectrace.Step{Kind: exectrace.Index, Name: strconv.Itoa(i)},
				Value: &exectrace.Value{Kind: exectrace.Number, Number: group},
			})
		}
		path := exectrace.Path{{Kind: exectrace.Field, Name: "shards"}}
		what := new(traceReader).changeOf([]exectrace.Difference{{Path: path, After: shards}})
		row := LogRow{Kind: ChangeRow, Node: server, Text: what.text}
		entries = append(entries, entry{LogRow: row, changes: []change{what}, index: 1})
	}

	rows := joinReplicas(entries, func(int) int { return 0 })
	if len(rows) != 2 || !slices.Equal(rows[0].Others, []int{2}) || rows[1].Node != 1 {
		t.Errorf("got %+v, want one row for the servers 0 and 2, and another for server 1", rows)
	}
}

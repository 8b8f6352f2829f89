package recording

import (
	"slices"
	"strconv"
	"testing"

	"github.com/raftlab/raftlab/internal/exectrace"
)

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
		what := new(traceReader).changeOf([]difference{{exectrace.Path{{Kind: exectrace.Field, Name: "shards"}}, shards}})
		entries = append(entries, entry{LogRow: LogRow{Kind: ChangeRow, Node: server, Text: what.text}, changes: []change{what}})
	}

	rows := joinReplicas(entries)
	if len(rows) != 2 || !slices.Equal(rows[0].Others, []int{2}) || rows[1].Node != 1 {
		t.Errorf("got %+v, want one row for the servers 0 and 2, and another for server 1", rows)
	}
}

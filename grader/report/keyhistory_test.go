package report

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/dev/golden"
)

func TestKeyHistoryInShortAndDetailedReports(t *testing.T) {
	const (
		current = `{"heading": {"en": "Heading"}, "rows": [{"what": {"en": "early"}, "minor": true},
			{"what": {"en": "late"}, "mark": {"en": "Sentence."},
			"lines": [{"file": "kv/a.go", "line": 7, "function": "Get", "text": "if ok {", "values": {"en": "true"}}]}]}`
		released = `{"notes": [{"en": "note"}], "rows": [{"what": {"en": "early"}, "omitted": 2},
			{"what": {"en": "late"}, "mark": {"en": "phrase"}}]}`
	)
	g := golden.NewTranscript(t)
	for _, c := range []struct {
		name, stored string
		whole        bool
	}{{"short", current, false}, {"detailed", current, true}, {"from an earlier release", released, false}} {
		var h grader.KeyHistory
		if err := json.Unmarshal([]byte(c.stored), &h); err != nil {
			t.Fatal(err)
		}
		var b strings.Builder
		if r := New(&b, Options{Lang: "en", Width: 100}); c.whole {
			r.writeWholeKeyHistory(&h, true)
		} else {
			r.writeKeyHistory(&h)
		}
		g.Add(c.name, b.String())
	}
}

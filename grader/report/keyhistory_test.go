package report

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
)

func TestKeyHistoryInShortAndDetailedReports(t *testing.T) {
	const (
		current = `{"heading": {"en": "Heading"}, "rows": [{"what": {"en": "early"}, "minor": true},
			{"what": {"en": "late"}, "mark": {"en": "Sentence."},
			"lines": [{"file": "kv/a.go", "line": 7, "function": "Get", "text": "if ok {", "values": {"en": "true"}}]}]}`
		released = `{"notes": [{"en": "note"}], "rows": [{"what": {"en": "early"}, "omitted": 2},
			{"what": {"en": "late"}, "mark": {"en": "phrase"}}]}`
		marked = "✗ 0.000 s late Sentence. kv/a.go:7, in Get 7 │ if ok { true"
	)
	for _, c := range []struct {
		stored string
		whole  bool
		want   string
	}{
		{current, false, "(excerpt) " + marked},
		{current, true, "0.000 s early " + marked},
		{released, false, "… rows left out: 2 0.000 s early ✗ 0.000 s late phrase note"},
	} {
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
		if got := strings.Join(strings.Fields(b.String()), " "); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

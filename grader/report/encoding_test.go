package report

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

func TestEncodeAndDecodeCallsFitTheTerminal(t *testing.T) {
	f := new(grader.Failure)
	f.Cause = &grader.Cause{Server: 1, Encoding: &grader.Encoding{
		Encoder: "persist", Decoder: "readPersist", Saved: 1204 * sim.Millisecond, Restarted: 1950 * sim.Millisecond,
		Rows: []grader.EncodingRow{
			{Encoded: "rf.currentTerm", Value: "3", Decoded: "&term", Assigned: []string{"rf.currentTerm"}},
			{
				Encoded: "rf.lastIncludedIndex", Value: "9", Decoded: "&lastIncludedIndex",
				Assigned: []string{"rf.lastIncludedIndex", "rf.commitIndex", "rf.lastApplied"},
			},
			{Encoded: "rf.log", Value: "[12×]", Differs: true},
		},
		Difference: i18n.New("Value 3 comes from rf.log, but readPersist has no Decode call for it.",
			"第 3 个值来自 rf.log，但 readPersist 没有与之对应的 Decode 调用。"),
	}}

	const columns = 80
	g := golden.NewTranscript(t)
	for _, options := range []Options{{Lang: "en", Width: columns}, {Lang: "zh", Width: columns}} {
		var b strings.Builder
		New(&b, options).writeEncoding(f)
		g.Add(string(options.Lang), b.String())
		for line := range strings.SplitSeq(b.String(), "\n") {
			if width(line) > columns {
				t.Errorf("%q is wider than %d columns", line, columns)
			}
		}
	}
}

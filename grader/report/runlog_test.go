package report_test

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// Each row is one line. Of the control characters in the program's texts, only tabs and colors reach the terminal.
func TestLogHasOneSafeLineForEachRow(t *testing.T) {
	log := &recording.Log{Test: "faults/lossy", Seed: 7, Servers: 3, Rows: []recording.LogRow{
		{Kind: recording.FaultRow, Node: -1, Text: i18n.New("links cut: S0↔S1", "断开的链路：S0↔S1")},
		{
			Kind: recording.ChangeRow, Node: 0, Text: i18n.Verbatim("term=3…5"), File: "raft/raft.go", Lines: []int{9, 9},
			Count: 3, Until: sim.Second,
		},
		{
			Kind: recording.ChangeRow, Node: 1, Text: i18n.Verbatim("a=1 b=2"), File: "kv/server.go", Lines: []int{4, 5},
			Others: []int{0, 2},
		},
		{
			Kind: recording.ChangeRow, Node: 2, Text: i18n.Verbatim("c=\x1b[2J\n1"), File: "rsm/server.go", Lines: []int{6, 7, 8},
			IsMarked: true,
		},
		{
			Kind: recording.OutputRow, Time: 12 * sim.Second, Node: 3,
			Text: i18n.Verbatim("\x1b[31m任期\t2\x1b[2J\x1b]0;title\a\rend"),
		},
		{Kind: recording.OutputRow, Time: 12 * sim.Second, Node: 3, Text: i18n.Verbatim("a long li"), Omitted: 2},
		{
			Kind: recording.FailureRow, Time: 120 * sim.Second, Node: -1, Text: i18n.New("the test fails", "测试失败"),
			IsMarked: true,
		},
	}}

	g := golden.NewTranscript(t)
	for _, style := range []struct {
		name string
		report.Options
	}{
		{"plain", report.Options{}},
		{"colors", report.Options{Color: true}},
		{"ASCII", report.Options{ASCII: true}},
		{"Chinese", report.Options{Lang: "zh"}},
	} {
		var out strings.Builder
		if err := report.New(&out, style.Options).Log(log); err != nil {
			t.Fatal(err)
		}
		g.Add(style.name, strings.ReplaceAll(out.String(), "\x1b", "␛"))
	}
}

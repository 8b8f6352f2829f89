package report_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// These tests check what the default, short report shows and omits. They build results with the helper withCauses. For
// example, withCauses(0, 2) has two failing parts of a lab: the first failure has no known cause, and the second is
// caused by line 2 of a.go.

// onlyFirstFailure returns a copy of res with only the test that report.FixFirst selects.
func onlyFirstFailure(res *grader.Result) *grader.Result {
	first := report.FixFirst(res)
	return res.Only(func(t *grader.TestResult) bool { return t.Failure == first.Failure })
}

func TestOnlyAVerboseReportHasTheDetails(t *testing.T) {
	res := sampleResult()
	res.Edition, res.EditionReason = "6.5840-2026", i18n.Verbatim("Raft has no method Kill")
	res.Timing.Known = 21
	res.Parts = append(res.Parts, grader.PartResult{Name: "controller", Status: grader.Absent})
	f := report.FixFirst(res).Failure
	f.Replay += grader.ReferenceRaft.Flag()
	f.State = []grader.StateRow{{Field: "ofTwelveServers", Relevant: true, Values: slices.Repeat([]string{"1"}, 12)}}
	f.Steps = []grader.TimelineEvent{
		{Record: 1, What: i18n.Verbatim("client 0 calls Get")},
		{Record: 2, What: i18n.Verbatim("server 0 sends server 1 its Raft.AppendEntries (Round:1)")},
	}

	verbose := renderUnwrapped(report.Options{Verbose: true}, res)
	short := renderUnwrapped(report.Options{}, res) + renderUnwrapped(report.Options{}, onlyFirstFailure(res))
	for _, text := range []string{
		"no method Kill", "21)", "controller", "seed 4, ", "seeds: 4", "1 safety", "safety ──",
		"ofTwelveServers", "calls Get", "Round:1", f.Source,
	} {
		if !strings.Contains(verbose, text) || strings.Contains(short, text) {
			t.Errorf("want %q only with Verbose:\n%s\n\n%s", text, short, verbose)
		}
	}
	if !strings.Contains(short, "6.5840-2026") {
		t.Errorf("want the lab and the year:\n%s", short)
	}
}

func TestEventsNeverDisplaceTheHintOrTheTable(t *testing.T) {
	res := sampleResult()
	step := grader.TimelineEvent{What: i18n.Verbatim(strings.Repeat("a long event ", 10))}
	report.FixFirst(res).Failure.Steps = slices.Repeat([]grader.TimelineEvent{step}, 12)

	out := renderUnwrapped(report.Options{Hints: 1}, res)
	if !strings.Contains(out, "Hint 1") || !strings.Contains(out, "total 2/6") {
		t.Errorf("want the hint and the table:\n%s", out)
	}
}

func TestUnwrittenCodeComesBeforeALaterPartsLine(t *testing.T) {
	res := withCauses(0, 2)
	unwritten := &res.Parts[0].Tests[0]
	unwritten.Failure.Unfinished = true
	unwritten.Failure.Code = ""
	if got := report.FixFirst(res); got != unwritten {
		t.Errorf("got the failure in %s", got.Part)
	}
}

func TestNodesHaveOneName(t *testing.T) {
	res := sampleResult()
	res.Parts[1].Tests[2].Failure.Found = i18n.Verbatim("S0: 1, S1: 2")
	f := report.FixFirst(res).Failure
	f.Prints = []grader.Print{{Text: "S8 sends"}}
	f.History = []check.Operation{{Client: "C0", Operation: "Get", Return: 1}}
	f.Steps = []grader.TimelineEvent{{Changes: `S1.data["S7"] 1→2`}}
	f.Events = append(f.Events, grader.TimelineEvent{Server: -1, Peer: -1, What: i18n.Verbatim("S0→S1, S0→C0")})

	for _, lang := range []string{"en", "zh"} {
		out := renderUnwrapped(report.Options{Lang: lang, Verbose: true, State: true}, res)
		if found := regexp.MustCompile(`\b[SC]\d\b`).FindAllString(out, -1); !slices.Equal(found, []string{"S7", "S8"}) {
			t.Errorf("want only the student's key and print, got %q:\n%s", found, out)
		}
	}
}

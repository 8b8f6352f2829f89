package report_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// These tests cover the report of a run that stops making progress. Such a report shows paths (the statements that a
// stuck node executes), waits (the lines at which its goroutines are blocked), and a debugger command to try next.

func TestAStallQuotesAtMost16Lines(t *testing.T) {
	for lines, quoted := range map[int]int{10: 10, 50: 16} {
		res := sampleResult()
		f := report.FixFirst(res).Failure
		line := grader.SourceLine{File: "raft/a.go", Line: 1, Text: "if stuck {\x1b[2J"}
		f.Cause = &grader.Cause{Kind: "stall"}
		f.Activity = []grader.Activity{{
			Node: 2, Peer: -1, MorePaths: 1,
			Paths: []grader.Path{{Count: 9, Lines: slices.Repeat([]grader.SourceLine{line}, lines)}},
		}}

		out := renderUnwrapped(report.Options{}, res)
		if strings.Count(out, "if stuck") != quoted || strings.Contains(out, "\x1b") {
			t.Errorf("%d lines: want %d quoted, and no escape sequence:\n%s", lines, quoted, out)
		}
		if !strings.Contains(renderDetails(res), `grade debug --do "paths S2" --run`) {
			t.Errorf("%d lines: want the command:\n%s", lines, out)
		}
		if out := renderUnwrapped(report.Options{HideSeeds: true}, onlyFirstFailure(res)); strings.Contains(out, "grade debug") {
			t.Errorf("the command gives a hidden seed away:\n%s", out)
		}
	}
}

// pathThrough returns a path through the lines from `first` to `last` of a function.
func pathThrough(function string, first, last int) grader.Path {
	p := grader.Path{Count: 9, Title: i18n.Verbatim("It ran " + function + ".")}
	for n := first; n <= last; n++ {
		p.Lines = append(p.Lines, grader.SourceLine{File: "raft/a.go", Line: n, Function: function, Text: "step()"})
	}
	return p
}

func TestAPathIsGroupedByFunction(t *testing.T) {
	path := pathThrough("elect", 5, 10)
	for i, l := range []struct{ text, values string }{
		{"\tif rf.term > 0 { // a comment", "true, rf.term=2"},
		{"\t\trf.role = leader", "rf.role: candidate→leader"},
		{"\t\tstep(rf.term, rf.next, \"//\")", "rf.term=2 rf.next=[1 2]"},
		{"\tif isRatherLong(args.FirstValue, args.SecondValue) {", "false, args.FirstValue=1 args.SecondValue=2"},
		{"\tstep(args.Key)", `args.Key="a rf.term=2"`},
		{"\trf.term++", "rf.term: 2→3"},
	} {
		path.Lines[i].Text, path.Lines[i].Values = strings.TrimSpace(l.text), l.values
		path.Lines[i].Indent = 4 * strings.Count(l.text, "\t")
	}
	path.Lines[1].Function = "lead"
	res := withTests(7, 7)
	failed := report.FixFirst(res)
	failed.Failure.Cause.Paths = []grader.Path{path}

	checkShortReport(t, res)
	checkReport(t, renderUnwrapped(report.Options{Verbose: true}, res), `args.SecondValue=2`)

	*failed = *view.WithoutLines(failed)
	checkReport(t, exported(failed)+string(res.JSON()), `!step\(|It ran`)
}

func TestAStallShowsBothSidesOnce(t *testing.T) {
	res := withTests(7, 7)
	res.Parts[0].Tests[1].Failure.Cause = nil
	f := report.FixFirst(res).Failure
	f.Cause.Kind, f.Cause.Paths = "stall", []grader.Path{pathThrough("send", 6, 21)}
	f.Activity = []grader.Activity{
		{Node: 0, Paths: []grader.Path{pathThrough("send", 5, 21)}},
		{Node: 1, Paths: []grader.Path{pathThrough("refuse", 30, 45)}},
	}

	out := renderUnwrapped(report.Options{}, res)
	checkReport(t, out, `in send .*7 │.* On server 1, 9× .* in refuse .* 45 │`, `!in send .* in send`)
	if n := len(regexp.MustCompile(`\d │`).FindAllString(out, -1)); n < 15 || n > 16 {
		t.Errorf("want 15 or 16 quoted lines, got %d:\n%s", n, out)
	}
}

// renderDetails returns the report that the command after "Next" prints.
func renderDetails(res *grader.Result) string {
	return renderUnwrapped(report.Options{}, onlyFirstFailure(res))
}

func TestAReportSuggestsOneCommandAndTheLog(t *testing.T) {
	logLine := regexp.MustCompile(`Next \(log\): grade .*? --prints `)
	for want, out := range map[string]string{
		"Next (details): grade --run":        renderUnwrapped(report.Options{}, withTests(1, 1)),
		"Next (debugger): grade debug":       renderDetails(withTests(1, 2)),
		"Next (debugger): grade debug --run": renderDetails(withTests(0, 0)),
	} {
		if !strings.Contains(out, want) || strings.Count(logLine.ReplaceAllString(out, ""), "--seed ") != 1 {
			t.Errorf("want only %q in:\n%s", want, out)
		}
	}
}

func TestNextCommandHasOnlyPlainNames(t *testing.T) {
	for variable, question := range map[string]string{"saved.term": "when S1.saved.term", `x"; date; "$.term`: "paths", "": "paths"} {
		res := sampleResult()
		report.FixFirst(res).Failure.Cause = &grader.Cause{
			Server: 1, Variable: variable, Lines: []grader.CauseLine{{File: "raft/a.go", Line: 1}},
		}

		out := renderDetails(res)
		want := `grade debug --do "` + question + `" --run`
		if !strings.Contains(out, want) {
			t.Errorf("want %s in:\n%s", want, out)
		}
	}
}

func TestTheDebuggerIsOfferedForAClientOnlyIfTheRunEndsWithItsOperation(t *testing.T) {
	for runGoesOn, want := range map[sim.Time]string{0: `--do "paths C1"`, sim.Second: `!grade debug`} {
		res := sampleResult()
		f := report.FixFirst(res).Failure
		f.Servers, f.Time = 3, 2*sim.Second+runGoesOn
		f.Cause = &grader.Cause{Server: 4, Lines: []grader.CauseLine{{File: "kv/client.go", Line: 1}}}
		f.History = []check.Operation{{Client: "C1", Call: sim.Second, Return: 2 * sim.Second}}
		checkReport(t, renderDetails(res), want, `--prints`)
	}
}

func TestNextCommandAsksForTheLeaderOfAFollower(t *testing.T) {
	res := sampleResult()
	f := report.FixFirst(res).Failure
	f.Cause, f.Servers = nil, 9
	// Server 6 is a stuck follower, node 9 is a client, and server 8 is the leader.
	f.Activity = []grader.Activity{{Node: 8, Peer: -1}, {Node: 6, Peer: 9}, {Node: 9, Peer: 6}}

	if out := renderDetails(res); !strings.Contains(out, `--do "paths S8"`) {
		t.Errorf("want the paths of server 8 as the next step:\n%s", out)
	}
}

func TestNextCommandAddsToTheReport(t *testing.T) {
	paths := []grader.Path{{Count: 9, Lines: []grader.SourceLine{{File: "raft/a.go", Line: 1, Text: "if stuck {"}}}}
	const client = 3
	for name, c := range map[string]struct {
		activity []grader.Activity
		want     string // "" for no command
	}{
		"all paths are shown":  {[]grader.Activity{{Node: 2, Peer: -1, Paths: paths}}, ""},
		"some paths are shown": {[]grader.Activity{{Node: 2, Peer: -1, Paths: paths, MorePaths: 1}}, "paths S2"},
		"no path is shown":     {[]grader.Activity{{Node: 2, Peer: -1}}, "paths S2"},
		"a client before its server": {
			[]grader.Activity{{Node: client, Peer: 2, Paths: paths}, {Node: 2, Peer: client, MorePaths: 2}}, "paths S2",
		},
		"a client without paths before its server": {
			[]grader.Activity{{Node: client, Peer: 2, MorePaths: 9}, {Node: 2, Peer: client, MorePaths: 2}}, "paths C0",
		},
		"only a client": {[]grader.Activity{{Node: client, Peer: -1, Paths: paths, MorePaths: 1}}, "paths C0"},
		"the client has no room": {
			[]grader.Activity{{Node: 2, Peer: client, Paths: paths, MorePaths: 1}, {Node: client, Peer: 2, MorePaths: 4}},
			"paths C0",
		},
		"both are shown": {
			[]grader.Activity{{Node: 2, Peer: client, Paths: paths}, {Node: client, Peer: 2, Paths: paths}}, "",
		},
	} {
		res := sampleResult()
		f := report.FixFirst(res).Failure
		f.Cause, f.Servers, f.Activity = &grader.Cause{Kind: "stall"}, 3, c.activity

		_, command, _ := strings.Cut(renderDetails(res), `grade debug --do "`)
		if got, _, _ := strings.Cut(command, `"`); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// The shells agree on double quotes around plain words, and on nothing else: PowerShell's echo prints one line for each
// word, cmd.exe keeps single quotes, and each shell continues a line in its own way.
func TestNextCommandWorksInEveryShell(t *testing.T) {
	portable := regexp.MustCompile(`(?m)^  Next \(debugger\): grade debug --do "[\w. ]+" --run [\w/]+ --seed \d+ --seeds 1$`)
	res := sampleResult()
	failed := report.FixFirst(res)
	failed.Failure.Cause = &grader.Cause{Server: 1, Variable: "votedFor", Lines: []grader.CauseLine{{File: "a.go", Line: 1}}}

	var out strings.Builder
	report.New(&out, report.Options{Width: 60}).Failure(failed)
	if !portable.MatchString(out.String()) {
		t.Errorf("want %s in:\n%s", portable, out.String())
	}
}

func TestSummaryHasWaitsWhateverTheCause(t *testing.T) {
	for _, property := range []string{"Agreement", "No Deadlock"} {
		for _, cause := range []*grader.Cause{nil, {Kind: "stall"}, {Kind: "wrong", What: i18n.Verbatim("It errs.")}} {
			res := sampleResult()
			f := report.FixFirst(res).Failure
			f.Property = property
			f.Cause = cause
			locks := grader.Wait{Count: 3, Function: "ticker", At: grader.SourceLine{Text: "rf.mu.Lock()"}}
			f.Activity = []grader.Activity{{Node: 2, Peer: -1, Waits: []grader.Wait{locks}}}

			if out := renderUnwrapped(report.Options{}, res); !strings.Contains(out, "3× ticker") {
				t.Errorf("%s, %+v: want the waits in:\n%s", property, cause, out)
			}
		}
	}
}

func TestTheDefaultReportDropsTheLeastRelevantLines(t *testing.T) {
	path := pathThrough("commit", 1, 20)
	for i := range path.Lines {
		path.Lines[i].Rank = 20 - i
	}
	path.Lines[13].Function, path.Lines[13].Text = "lastIndex", "if len(rf.log) == 0 {"
	res := withTests(20, 20)
	report.FixFirst(res).Failure.Cause.Paths = []grader.Path{path}

	checkReport(t, renderUnwrapped(report.Options{}, res), ` 15 │`, `! 2 │`, `!in lastIndex`,
		`in commit \(also ran: 1-3, lastIndex\)`)
	checkReport(t, renderUnwrapped(report.Options{Verbose: true}, res), ` 2 │`, `in lastIndex`, `!also ran`)
}

func TestAStallShowsThePeerOfACauseWithTwoPaths(t *testing.T) {
	res := withTests(7, 7)
	res.Parts[0].Tests[1] = grader.TestResult{Status: grader.Passed}
	f := report.FixFirst(res).Failure
	f.Cause.Kind = "stall"
	f.Cause.Lines = f.Cause.Lines[:2]
	f.Cause.Lines[1].Line = 12
	f.Cause.Paths = []grader.Path{pathThrough("send", 5, 7), pathThrough("retry", 10, 12)}

	peer := pathThrough("refuse", 30, 33)
	peer.Lines[0].Function, peer.Lines[0].Text = "lastIndex", "return n"
	f.Activity = []grader.Activity{{Node: 1, Paths: []grader.Path{peer}}}
	checkReport(t, renderUnwrapped(report.Options{}, res), `On server 1.* in refuse \(also ran: lastIndex\)`, `!in lastIndex`)
}

func TestTheMarkOfACutTakesNoRow(t *testing.T) {
	path := pathThrough("commit", 5, 12)
	for i, function := range []string{"persist", "resetElectionTimer", "lastIndex"} {
		path.Lines[5+i].Function, path.Lines[5+i].IsDetail = function, true
	}
	res := withTests(7, 7)
	failed := report.FixFirst(res)
	failed.Failure.Cause.Paths = []grader.Path{path}

	for columns, want := range map[int]string{
		80: "(also ran: persist, resetElectionTimer, lastIndex)",
		60: "(also ran: persist, +2)",
		40: "(excerpt)",
	} {
		checkReport(t, string(render(report.Options{Width: columns}, res)), regexp.QuoteMeta("in commit "+want+"\n"))
	}

	*failed = *view.WithoutLines(failed)
	checkReport(t, renderUnwrapped(report.Options{Verbose: true}, onlyFirstFailure(res)), `!resetElectionTimer`)
}

func TestOnlyAPlaceIsMarked(t *testing.T) {
	res := withTests(7, 7)
	f := report.FixFirst(res).Failure
	c := f.Cause
	c.Paths = []grader.Path{pathThrough("commit", 5, 9)}
	c.Paths[0].Lines[2].Values = "rf.commit: 3→4"
	f.Property, f.Code = "No Panic", "raft/a.go:9"

	g := golden.NewTranscript(t)
	g.Add("a step at line 7 leads to a panic at line 9", shortReport(res))
	g.Add("the same in ASCII", string(render(report.Options{ASCII: true}, res)))

	c.Place = &grader.Place{File: "raft/a.go", Line: 9, Verb: grader.Panics, Label: i18n.Verbatim("panics")}
	g.Add("the place is the panic", shortReport(res))

	f.Property, f.Code, c.Place = "Log Matching", "", nil
	g.Add("no place", shortReport(res))
	checkReport(t, exported(report.FixFirst(res)), `!a.go:7`)

	c.Omission = &grader.Omission{
		File: "raft/a.go", Function: "commit", What: i18n.Verbatim("commit returns without assigning rf.log."),
	}
	g.Add("an omission", shortReport(res))
}

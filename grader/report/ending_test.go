package report_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/wording"
)

// renderForTerminal returns the output of write, with a note of the command between the report and its ending.
func renderForTerminal(o report.Options, e report.Ending, write func(*report.Report)) string {
	var out, last strings.Builder
	e.Out, e.Command = &last, "grade 'my lab'"
	o.Ending = &e
	o.Replay = func(t *grader.TestResult, seed uint64) string {
		return fmt.Sprintf("grade %s/%s --seed %d", t.Part, t.Name, seed)
	}
	write(report.New(&out, o))
	return out.String() + "Saved a file\n" + last.String()
}

func renderResultForTerminal(o report.Options, res *grader.Result) string {
	return renderForTerminal(o, report.Ending{}, func(r *report.Report) { r.Result(res) })
}

// closingBlock returns the last paragraph of out.
func closingBlock(out string) string { return out[strings.LastIndex(out, "\n\n")+2:] }

func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

func buildError(lines ...int) *submission.Error {
	e := &submission.Error{Kind: submission.Compile}
	for _, n := range lines {
		reason := i18n.Verbatim(fmt.Sprint("undefined: x", n))
		e.Problems = append(e.Problems, submission.Problem{File: "kv/b.go", Line: n, Reason: reason})
	}
	return e
}

// pass lets the tests of res pass. Their causes become broken rules.
func pass(res *grader.Result) {
	res.Status = grader.Passed
	for i := range res.Parts[0].Tests {
		t := &res.Parts[0].Tests[i]
		t.Runs = []grader.RunResult{{Seed: 9, Status: grader.Passed}}
		if c := t.Failure.Cause; c != nil {
			c.Rule = "vote-unsaved"
			t.Runs[0].Causes = []grader.Cause{*c}
			t.Runs[0].WrongSteps = []grader.WrongStep{{Rule: "vote-unsaved", What: i18n.Verbatim("It loses its vote.")}}
		}
		t.Status, t.Failure = grader.Passed, nil
	}
}

func TestClosingBlock(t *testing.T) {
	g := golden.NewTranscript(t)
	first := func(res *grader.Result) *grader.Failure { return res.Parts[0].Tests[0].Failure }
	unbuilt := grader.TestResult{Part: "part0", Name: "later", Status: grader.Skipped, BuildError: buildError(5, 6)}

	for _, c := range []struct {
		name   string
		lines  []int // for withTests
		change func(*grader.Result)
	}{
		{"several rows", []int{7, 8, 7, 0, 9}, nil},
		{"one test", []int{7}, nil},
		{"one test without a lead", []int{0}, nil},
		{"no place", []int{0, 0}, nil},
		{"only blocked goroutines", []int{0}, func(res *grader.Result) {
			wait := grader.Wait{Count: 1, At: grader.SourceLine{File: "raft/a.go", Line: 5, Text: "<-done"}}
			first(res).Activity = []grader.Activity{{Peer: -1, Waits: []grader.Wait{wait}}}
		}},
		{"message with a remedy", []int{0, 0}, func(res *grader.Result) {
			first(res).Message = i18n.Verbatim(`in group 101, server 8 misused the lab's framework: there is no RPC method ` +
				`"ShardKV.pull", only ShardKV.Get, ShardKV.PutAppend. A handler is an exported method with two parameters, ` +
				`the second a pointer, and no results`)
		}},
		{"withheld from another run", []int{7, 8}, func(res *grader.Result) {
			res.Parts[0].Tests[1].Failure.Withheld = []grader.Withheld{{Name: "big.json", Message: i18n.Verbatim("no")}}
		}},
		{"much is withheld", []int{7, 7}, func(res *grader.Result) {
			for _, name := range []string{"a", "b", "c", "d"} {
				first(res).Withheld = append(first(res).Withheld, grader.Withheld{Name: name, Message: i18n.Verbatim(name)})
			}
		}},
		{"note", []int{7, 7}, func(res *grader.Result) {
			first(res).KeyEvidence = []i18n.Text{i18n.Verbatim("Check your Raft.")}
		}},
		{"unrecognized variables", []int{0, 0}, func(res *grader.Result) {
			first(res).Unread = []i18n.Text{i18n.Verbatim("The log is unknown.")}
		}},
		{"conclusion of the timeline", []int{0, 0}, func(res *grader.Result) {
			first(res).Conclusion = i18n.Verbatim("So it waits for a timer.")
		}},
		{"early stop", []int{7, 7}, func(res *grader.Result) {
			res.Parts[0].Tests[1] = grader.TestResult{Status: grader.Skipped}
		}},
		{"failure and partial build", []int{7, 7}, func(res *grader.Result) { res.Parts[0].Tests[1] = unbuilt }},
		{"partial build", []int{0, 0}, func(res *grader.Result) {
			pass(res)
			res.Status, res.Parts[0].Tests[1] = grader.Failed, unbuilt
		}},
		{"pass", []int{0, 0}, pass},
		{"pass with a broken rule", []int{0, 7}, pass},
		{"one test with a broken rule", []int{7}, pass},
		{"pass with a race and a broken rule", []int{0, 7}, func(res *grader.Result) {
			pass(res)
			res.Parts[0].Tests[0].Races = []grader.Race{{Variable: "rf.log", Test: "part0/test0", Seed: 2}}
		}},
		{"not graded", []int{0, 0}, func(res *grader.Result) {
			pass(res)
			res.Status = grader.NotGraded
		}},
	} {
		res := withTests(c.lines...)
		if c.change != nil {
			c.change(res)
		}
		g.Add(c.name, closingBlock(renderResultForTerminal(report.Options{}, res)))

		for _, o := range []report.Options{{Lang: "en"}, {Lang: "zh"}, {Lang: "zh", Width: 120}, {Verbose: true}} {
			checkFitsScreen(t, closingBlock(renderResultForTerminal(o, res)), max(o.Width, 80))
		}
	}
}

func TestTheVerdictSaysHowFarItHolds(t *testing.T) {
	res := withTests(7)
	pass(res)
	res.Raft, res.Seeds = grader.ReferenceRaft, 1
	out := renderForTerminal(report.Options{}, report.Ending{HiddenTests: 5}, func(r *report.Report) { r.Result(res) })
	golden.NewTranscript(t).Add("hidden tests and the reference Raft", closingBlock(out))
}

// checkFitsScreen checks that a closing block leaves half of a screen of 24 rows for code.
func checkFitsScreen(t *testing.T, block string, columns int) {
	t.Helper()
	const maxRows = 12
	if rows := strings.Count(block, "\n"); rows > maxRows {
		t.Errorf("got %d rows, want at most %d:\n%s", rows, maxRows, block)
	}
	for line := range strings.SplitSeq(block, "\n") {
		if wording.Width(line) > columns && !strings.Contains(line, "grade ") {
			t.Errorf("wider than %d columns: %s", columns, line)
		}
	}
}

func TestAHugeMessageIsCut(t *testing.T) {
	res := withTests(0)
	res.Parts[0].Tests[0].Failure.Message = i18n.Verbatim(strings.Repeat("long\n", 500))
	checkReport(t, oneLine(renderResultForTerminal(report.Options{}, res)), `: (long ){100,160}\w*… `)
}

func TestATerminalEndsWithTheCodeAndThenTheWords(t *testing.T) {
	g := golden.NewTranscript(t)
	g.Add("the other row, then the command's note", renderResultForTerminal(report.Options{Hints: 1}, withTests(7, 8)))
	g.Add("one test has no event log", renderResultForTerminal(report.Options{Hints: 1}, withTests(7)))
}

// withMarkedLine returns a failure at line 12, whose path begins in the marked function and ends in a helper.
func withMarkedLine() *grader.Result {
	res := withTests(12, 12)
	path := pathThrough("marked", 10, 22)
	path.Lines = append(path.Lines, pathThrough("helper", 50, 51).Lines...)
	for i := range path.Lines {
		path.Lines[i].File = "raft/a.go"
	}
	res.Parts[0].Tests[0].Failure.Cause.Paths = []grader.Path{path}
	return res
}

func TestAShortScreenCutsTheCodeBelowTheMark(t *testing.T) {
	const rows = 15
	write := func(r *report.Report) { r.Result(withMarkedLine()) }
	lines := strings.Split(renderForTerminal(report.Options{Hints: 1}, report.Ending{Rows: rows}, write), "\n")
	checkReport(t, oneLine(strings.Join(lines[len(lines)-rows:], " ")), `▶ 12 │ .* symptom 0 .* Hint 1 .* FAILED`)
	checkReport(t, oneLine(strings.Join(lines, " ")), `in marked \([^)]*: 1\d, .* 10 │`)
}

func TestHintsMakeRoomForTheMark(t *testing.T) {
	const rows = 13
	res := withMarkedLine()
	res.Parts[0].Tests[0].Failure.Hints = []i18n.Text{i18n.Verbatim(strings.Repeat("A long hint. ", 30))}
	write := func(r *report.Report) { r.Result(res) }
	lines := strings.Split(renderForTerminal(report.Options{Hints: 1}, report.Ending{Rows: rows}, write), "\n")
	checkReport(t, oneLine(strings.Join(lines[len(lines)-rows:], " ")), `▶ 12 │ .* symptom 0 .* FAILED`)
	checkReport(t, oneLine(strings.Join(lines, " ")), `Hint 1 .* ▶ 12 │`, `!Hint 1 .* Hint 1`)
}

func TestHintsMakeRoomForAList(t *testing.T) {
	res := withMarkedLine()
	f := res.Parts[0].Tests[0].Failure
	f.Also = append(f.Also, *f.Cause)
	render := func(rows int) string {
		return renderForTerminal(report.Options{Hints: 1}, report.Ending{Rows: rows}, func(r *report.Report) { r.Result(res) })
	}

	needed := strings.Count(closingBlock(render(0)), "\n") + 1 // with the shell's prompt
	checkReport(t, oneLine(closingBlock(render(needed))), `symptom 0 .* 1\. .* 2\. .* Hint 1`)
	checkReport(t, oneLine(closingBlock(render(needed-1))), `symptom 0 .* 1\. .* 2\. `, `!Hint`)
}

func TestAStalledServiceWithoutACauseHasNoCodeAndNoPlace(t *testing.T) {
	for _, o := range []report.Options{{}, {Verbose: true}} {
		res := withTests(0, 0)
		f := res.Parts[0].Tests[0].Failure
		paths := []grader.Path{pathThrough("send", 5, 6), pathThrough("retry", 41, 42)}
		f.Servers, f.Activity = 3, []grader.Activity{{Node: 3, Peer: -1, Paths: paths}}
		out := renderResultForTerminal(o, res)
		checkReport(t, oneLine(out), `failed: symptom 0`, `!in retry`, `!in send`, `!▶ +\d+ │`)
		checkReport(t, closingBlock(out), `!\.go:`)
	}
}

func TestTheCodeOfAHistoryComesAfterItsRows(t *testing.T) {
	for _, o := range []report.Options{{Hints: 1}, {Hints: 1, Verbose: true}} {
		res := withTests(0, 0)
		line := grader.KeyLine{File: "kv/a.go", Line: 7, Function: "Get", Text: "if ok {"}
		rows := []grader.KeyRow{{Lines: []grader.KeyLine{line}}, {What: i18n.Verbatim("a later row")}}
		res.Parts[0].Tests[0].Failure.KeyHistory = &grader.KeyHistory{Rows: rows}
		checkReport(t, oneLine(renderResultForTerminal(o, res)),
			`a later row .* 7 │ if ok { part0/test0 .* symptom 0 .* Hint 1`, `!if ok.*if ok`)
		if rows[0].Lines == nil {
			t.Error("the report has changed the result")
		}
	}
}

func TestFoldedAdviceNamesABrokenRule(t *testing.T) {
	res := withTests(7, 8, 9)
	failing := res.Parts[0].Tests[0]
	pass(res)
	res.Status, res.Parts[0].Tests[0] = grader.Failed, failing
	golden.NewTranscript(t).Add("a failure and two broken rules", renderResultForTerminal(report.Options{}, res))
}

package report_test

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
)

// sampleResult returns a result that fills most sections of a report. It has four failures: a safety violation, a
// missing leader, too many RPCs, and a panic.
func sampleResult() *grader.Result {
	text := i18n.New
	same := i18n.Verbatim
	test := func(part, name, en, zh string, f *grader.Failure) grader.TestResult {
		t := grader.TestResult{
			Name: name, Part: part, Title: text(en, zh), Status: grader.Passed, Points: 5, Max: 5,
			Runs: []grader.RunResult{{Seed: 3, Status: grader.Passed}, {Seed: 4, Status: grader.Passed}},
		}
		if f != nil {
			t.Status = grader.Failed
			t.Points = 0
			t.Failure = f
			t.Runs[1].Status = grader.Failed
		}
		return t
	}

	const ms = sim.Millisecond
	safety := &grader.Failure{
		Violation: grader.Violation{
			Kind: check.Safety, Property: "State Machine Safety", Section: "§5.4.3", Seed: 4,
			Time: 2384*ms + 12000, Server: 2,
			Message:  same(`server 2 applied "x7" at index 5, where server 0 had applied "x3"`),
			Expected: same(`"x3" at index 5`), Found: same(`"x7" at index 5`), Test: "agreement.star:84",
			Source: "c.commit(102, servers = 3)", Replay: "grade --run agreement/rejoin --seed 4 --seeds 1",
		},
		Facts: grader.Facts{
			Code:  "raft/apply.go:3",
			Stack: "goroutine 7 [running]:\nlab/raft.(*Raft).apply(...)\n\traft/apply.go:3",
			Prints: []grader.Print{
				{Time: 1100 * ms, Server: 0, Text: "S0 sends an entry"},
				{Time: 2300 * ms, Server: 2, Text: "PASS"}, {Time: 2300 * ms, Server: 2, Text: "ok  \tlab/raft\t0.1s\x1b[2J"}, {Time: 2301 * ms, Server: 2, Text: "\u202eevil"},
			},
			Events: []grader.TimelineEvent{
				{Time: 1204 * ms, Server: 0, Peer: 1, What: same("Raft.AppendEntries")},
				{Time: 1209 * ms, Server: 1, Peer: 0, What: text("Raft.AppendEntries reply", "Raft.AppendEntries 的回复")},
				{Time: 1300 * ms, Server: -1, Peer: -1, What: text("link cut: S0→S1, S0→S2", "链路断开：S0→S1, S0→S2")},
				{Time: 1312 * ms, Server: 1, Peer: -1, What: text("crashes in the middle of a step", "在一步的中途崩溃")},
				{Time: 2384*ms + 12000, Server: 2, Peer: -1, What: same("applies \"x7\" at index 5, with a text that is longer than the space that is left for it on a terminal of eighty columns"), Violation: true},
			},
		},
		Explanation: grader.Explanation{
			Evidence: []i18n.Text{text("at 1.204000 s server 1 sent its Raft.AppendEntries reply before it saved its state", "在 1.204000 s，服务器 1 先发出了 Raft.AppendEntries 的回复，后保存状态")},
			Hints: []i18n.Text{
				text("The two servers disagreed about what is committed.", "两台服务器对什么已经提交看法不同。"),
				text("A follower's log may be applied only as far as it is known to equal the leader's: up to the smaller of the leader's commit index and the last entry this very message has confirmed (Figure 2).",
					"跟随者（follower）的日志只能应用到确知与领导者一致的位置：取领导者的提交索引和这一条消息所确认的最后一个条目中较小的那个（图 2）。"),
				text("Read your AppendEntries handler line by line.", "逐行读你的 AppendEntries 处理函数。"),
			},
		},
	}

	liveness := &grader.Failure{Violation: grader.Violation{
		Kind: check.Liveness, Property: "Leader Elected", Section: "§5.2", Seed: 4, Time: 5000 * ms,
		Server: -1, Message: same("no leader within 5 s"),
		Replay: "grade --run election/initial --seed 4 --seeds 1",
	}}
	limit := &grader.Failure{Violation: grader.Violation{
		Kind: check.Budget, Property: "RPC Budget", Seed: 4, Time: 900 * ms, Server: -1,
		Message: same("too many RPCs for 10 commands"), Expected: same("at most 42 RPCs"),
		Found: same("97 RPCs"),
	}}
	fault := &grader.Failure{Violation: grader.Violation{
		Kind: check.Fault, Property: "No Panic", Seed: 4, Time: 77 * ms, Server: 1,
		Message: same("panic: index out of range [3] with length 3"),
	}}

	counts := test("agreement", "counts", "RPCs are not wasted", "不浪费 RPC", limit)
	counts.Runs[0].Budgets = []script.Measurement{{Name: same("RPCs for 10 commands"), Used: 38, Limit: 42, Unit: text("RPCs", "次 RPC")}, {Name: same("idle, 1 s"), Used: 12, Limit: 60, Unit: text("RPCs", "次 RPC")}}
	counts.Runs[1].Budgets = []script.Measurement{{Name: same("RPCs for 10 commands"), Used: 97, Limit: 42, Unit: text("RPCs", "次 RPC")}}

	return &grader.Result{
		Format: grader.ResultFormat, Grader: "v1", Lab: "raft", LabHash: "0123456789abcdef", Program: "module", Go: "go1.26.1",
		Module: "fedcba9876543210", Edition: "raftlab", EditionReason: same("the module has raftapi"), Seed: 3, Seeds: 2,
		Status: grader.Failed, Points: 10, Max: 30, Hash: "aaaabbbbccccdddd",
		Parts: []grader.PartResult{
			{Name: "election", Also: []string{"3A"}, Title: text("Leader election", "领导者选举"), Status: grader.Passed, Points: 5, Max: 5, Tests: []grader.TestResult{
				test("election", "initial", "a first leader, and it stays", "选出第一个领导者，并保持稳定", nil),
			}},
			{Name: "agreement", Also: []string{"3B"}, Title: text("Log agreement", "日志复制"), Status: grader.Failed, Points: 5, Max: 25, Tests: []grader.TestResult{
				test("agreement", "basic", "the first commands", "最初的命令", nil),
				test("agreement", "rejoin", "a follower catches up", "跟随者追上进度", safety),
				test("agreement", "late", "an election in time", "及时选举", liveness),
				counts,
				test("agreement", "unread", "an applyCh that nobody reads", "无人读取的 applyCh", fault),
			}},
		},
		Timing: grader.Timing{Build: 400 * time.Millisecond, Compile: 600 * time.Millisecond, Run: 2 * time.Second, Total: 3 * time.Second},
	}
}

var sampleCode = fstest.MapFS{"raft/apply.go": {Data: []byte("package raft\n\n\tif rf.lastApplied < n { // \x1b[31m\n\t}\n")}}

// render returns the report of res, followed by any progress output.
func render(o report.Options, res *grader.Result) []byte {
	var out, status bytes.Buffer
	o.Code = sampleCode
	r := report.New(&out, o)
	r.Start(&status, false).Stop()
	r.Result(res)
	return append(out.Bytes(), status.Bytes()...)
}

func TestReport(t *testing.T) {
	passed := sampleResult()
	passed.Status = grader.Passed
	passed.Points = 5
	passed.Max = 5
	passed.Parts = passed.Parts[:1]

	lost := sampleResult()
	lost.Status = grader.NotGraded
	lost.Parts = lost.Parts[:1]

	for _, c := range []struct {
		name string
		o    report.Options
		res  *grader.Result
	}{
		{"passed.txt", report.Options{}, passed},
		{"notgraded.txt", report.Options{}, lost},
		{"failed.txt", report.Options{Hints: 2}, sampleResult()},
		{"failed.zh.txt", report.Options{Hints: 2, Lang: "zh"}, sampleResult()},
		{"failed.ascii.txt", report.Options{ASCII: true, Width: 60}, sampleResult()},
		{"failed.color.txt", report.Options{Hints: 9, Color: true}, sampleResult()},
		{"verbose.txt", report.Options{Hints: 9, Verbose: true, Width: 100}, sampleResult()},
		{"budgets.zh.txt", report.Options{Budgets: true, Lang: "zh"}, sampleResult()},
	} {
		t.Run(c.name, func(t *testing.T) { golden.Check(t, "testdata/"+c.name, string(render(c.o, c.res))) })
	}
}

// The output of a student's program must not look like the report's own text, and its escape sequences must not reach
// the terminal.
func TestOutputOfProgramsIsSanitized(t *testing.T) {
	out := string(render(report.Options{Verbose: true}, sampleResult()))
	for _, bad := range []string{"\x1b", "\u202e"} {
		if strings.Contains(out, bad) {
			t.Errorf("the report holds %q", bad)
		}
	}
	for line := range strings.SplitSeq(out, "\n") {
		if strings.Contains(line, "PASS") && !strings.HasPrefix(line, "    │ ") {
			t.Errorf("a printed PASS stands without a bar: %q", line)
		}
	}
}

func TestErrors(t *testing.T) {
	same := i18n.Verbatim
	refused := &submission.Error{Kind: submission.Refused, More: 2, Problems: []submission.Problem{
		{File: "raft/apply.go", Line: 3, Col: 2, Reason: same(`imports "os/exec"`), Advice: same("A server runs no other program.")},
		{Reason: same("the folder holds a link out of it")},
	}}
	for _, c := range []struct {
		name  string
		err   error
		cause report.Cause
	}{
		{"refused", refused, report.Build},
		{"usage", &submission.Error{Kind: submission.Usage, Problems: []submission.Problem{{Reason: same("no Go files here"), Advice: same("Name the folder.")}}}, report.Usage},
		{"toolchain", &submission.Error{Kind: submission.Toolchain, Problems: []submission.Problem{{Reason: same("found no Go")}}}, report.Internal},
		{"detector", &submission.Error{Kind: submission.Detector, Problems: []submission.Problem{{Reason: same("can't find a C compiler: tried gcc")}}}, report.Internal},
		{"lab", &script.Error{Pos: "mine.star:3:1", Msg: "undefined: comit"}, report.Usage},
		{"notests", errors.Join(grader.ErrNoTests), report.Usage},
		{"engine", errors.Join(grader.ErrEngine, errors.New("out of luck")), report.Internal},
		{"interrupt", context.Canceled, report.Interrupt},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := report.CauseOf(c.err); got != c.cause {
				t.Errorf("cause %s, expected %s", got, c.cause)
			}

			var b bytes.Buffer
			for _, lang := range []string{"en", "zh"} {
				report.New(&b, report.Options{Lang: lang, Code: sampleCode}).Error(c.err)
				b.WriteString("\n")
			}
			b.Write(report.ErrorJSON(c.err))
			golden.Check(t, "testdata/error."+c.name+".txt", b.String())
		})
	}
}

// On a terminal, the status line is redrawn in place, and erased before anything else is written.
func TestLiveLine(t *testing.T) {
	var out bytes.Buffer // receives both stdout and stderr, like a terminal
	run := report.New(&out, report.Options{}).Start(&out, true)
	run.Progress(grader.Progress{Stage: "standard library"})
	run.Progress(grader.Progress{Stage: "go build"})
	run.Progress(grader.Progress{Stage: "test", Total: 30, Tests: 12})
	res := sampleResult()
	run.Progress(grader.Progress{Stage: "test", Done: 5, Total: 30, TestsDone: 2, Tests: 12, Failed: &res.Parts[1].Tests[1]})
	run.Interrupted()
	run.Stop()

	got := out.String()
	for _, want := range []string{"standard library", "compiling", "FAIL  ", "testing  2/12  1 failed", "2 of 12"} {
		if !strings.Contains(got, want) {
			t.Errorf("expected %q in\n%q", want, got)
		}
	}

	for line := range strings.SplitSeq(strings.TrimSpace(got), "\n") {
		shown := line[strings.LastIndex(line, "\r\x1b[K")+1:]
		if strings.Contains(shown, "testing") {
			t.Errorf("a redrawn line was not erased: %q", line)
		}
	}
}

// A pass is in the status line from the last test on, and leaves no trace in the report or in a short log.
func TestLiveLineAnnouncesAPass(t *testing.T) {
	passed := grader.TestResult{Status: grader.Passed}
	res := &grader.Result{Status: grader.Passed, Parts: []grader.PartResult{{Tests: []grader.TestResult{passed, passed}}}}
	g := golden.NewTranscript(t)
	for _, c := range []struct {
		name     string
		terminal bool
		testing  time.Duration
	}{{"a terminal", true, 0}, {"a log", false, time.Minute}, {"a short log", false, 0}} {
		var status, stdout strings.Builder
		synctest.Test(t, func(*testing.T) {
			run := report.New(&stdout, report.Options{}).Start(&status, c.terminal)
			run.Log()
			run.Progress(grader.Progress{Stage: grader.StageTest, Total: 2, Tests: 2})
			time.Sleep(c.testing)
			run.Progress(grader.Progress{Stage: grader.StageTest, Done: 1, Total: 2, TestsDone: 1, Tests: 2})
			run.FindingCauses(res)
			run.Progress(grader.Progress{Stage: grader.StageRaces, Total: 5})
			run.Stop()
		})

		g.Add(c.name, strings.ReplaceAll(status.String(), "\r\x1b[K", "\n"))
		if stdout.Len() > 0 {
			t.Errorf("%s: the report has %q, expected nothing", c.name, stdout.String())
		}
	}
}

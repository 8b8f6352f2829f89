package acceptance

// This file follows a student from a report to the answer of its "Next" command. Together they must show the value or
// the case that decides the faulty path.

import (
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
)

var nextCommand = regexp.MustCompile(`Next \(debugger\): grade debug --do "([^"]+)" --run (\w+)/(\w+) --seed 1 `)

// maxAnswerLines is the length up to which the answer of a "Next" command counts as readable.
const maxAnswerLines = 55

// briefWithNext returns the short explanation of a failure, followed by the "Next" command of the detailed one.
func briefWithNext(t *testing.T, program, lab, test string) string {
	t.Helper()
	brief, details := bothExplanations(t, program, lab, test)
	return brief + nextCommand.FindString(details)
}

// bothExplanations returns the short and the detailed explanation of a failure.
func bothExplanations(t *testing.T, program, lab, test string) (string, string) {
	t.Helper()
	p := setup{Dir: ".", Files: programNamed(t, program), Lab: labNamed(t, lab).Files()}.mustBuild(t)
	failed := firstFailed(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^" + test + "$"), FailFast: true}))
	if failed == nil {
		t.Fatalf("%s passes %s", program, test)
	}
	findCauses(t, p, *failed)

	var brief, details strings.Builder
	report.New(&brief, report.Options{}).Brief(failed)
	report.New(&details, report.Options{}).Failure(failed)
	return brief.String(), details.String()
}

func TestNextLeadsToTheFault(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		program, lab, test string
		report, answer     []string // patterns for checkText; answer is nil if the report needs no command
	}{
		{
			program: "ticker-switches-on-empty-string", lab: "raft", test: "election/initial",
			report: []string{`switch rf.phase { rf.phase=""`, `!case "`, `!grade debug`},
		},
		{
			program: "only-the-leader-commits", lab: "raft", test: "agreement/basic",
			report: []string{`!Where server 0 waits`, `--do "paths S[12]"`},
			answer: []string{`AppendEntries from server 0 .* Success:true`, `switch { // [^/]*rf.commitIndex=0`, `!case rf.`},
		},
		{
			program: "submit-waits-one-second", lab: "kvraft", test: "rsm/leader_partition",
			report: []string{`50× since \S+ s, the last time: Submit [^│]*│ case <-time.After\(time.Second\):`, `!case r :=`},
		},
		{
			program: "release-expects-ok", lab: "kvlock", test: "loss/one",
			report: []string{`calls Release.* lost .*Err:"ErrVersion"`, `--do "paths C0"`},
			answer: []string{`^What client 0 does [^×]* 1× Release[^×]* return rpc.ErrMaybe [^×]* panic\("cannot release"\)`},
		},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			report := briefWithNext(t, c.program, c.lab, c.test)
			checkText(t, report, c.report...)
			if c.answer == nil {
				return
			}

			next := nextCommand.FindStringSubmatch(report)
			if next == nil {
				t.Fatalf("want a command in:\n%s", report)
			}
			_, do := openDebugger(t, c.program, c.lab, next[2], next[3])
			answer := do(next[1])
			checkText(t, answer, c.answer...)
			if n := strings.Count(answer, "\n"); n > maxAnswerLines {
				t.Errorf("the answer has %d lines, want at most %d:\n%s", n, maxAnswerLines, answer)
			}
		})
	}
}

func TestPathsShowWhereSubmitReturned(t *testing.T) {
	t.Parallel()
	_, do := openDebugger(t, "submit-waits-one-second", "kvraft", "rsm", "leader_partition")
	checkText(t, do("paths S0"),
		`50× Submit \S+ s\] \S+ case <-time.After\(time.Second\): \S+ return rpc.ErrWrongLeader`, `!case r :=`)
}

func TestAPanicAfterARepeatedPutGetsTheHintAboutErrMaybe(t *testing.T) {
	t.Parallel()
	p := setup{Dir: ".", Files: programNamed(t, "release-expects-ok"), Lab: labNamed(t, "kvlock").Files()}.mustBuild(t)
	failed := firstFailed(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^loss/one$"), FailFast: true}))
	if failed == nil || len(failed.Failure.Hints) == 0 {
		t.Fatal("want a failure with a hint")
	}
	checkText(t, failed.Failure.Hints[0].En, `although it returns ErrMaybe`)
}

// The server answers each of this lock's requests, so the client comes first.
func TestStuckLockShowsTheClient(t *testing.T) {
	t.Parallel()
	checkText(t, briefFailure(t, "bugs-kvlock/free-has-two-names", "kvlock", "mutex/one"),
		`Client 0 ran .* if holder == free`, `!^[^│]*On server`)
}

// This server answers each request too, but with a wrong result. The report has no room for its Put.
func TestStuckLockKeepsItsServer(t *testing.T) {
	t.Parallel()
	checkText(t, briefWithNext(t, "put-never-creates-a-key", "kvlock", "mutex/one"),
		`Client 0 ran .* --do "paths S0"`)

	_, do := openDebugger(t, "put-never-creates-a-key", "kvlock", "mutex", "one")
	checkText(t, do("paths S0"), `Put from client 0 .* case !ok: .* reply.Err = rpc.ErrNoKey`)
}

func TestPathsShowOnlyTheCaseTaken(t *testing.T) {
	t.Parallel()
	_, do := openDebugger(t, "takes-every-case", "raft", "election", "initial")

	// Keep the paths in cases.go, and remove their line numbers.
	paths := regexp.MustCompile(`(?m)^  .*×  (takeCases|await|idle|ignore).*\n(    .*\n)+`).FindAllString(do("paths S0 0s all"), -1)
	text := regexp.MustCompile(`raft/cases.go:\d+`).ReplaceAllString(strings.Join(paths, ""), "")
	checkText(t, text,
		`switch op { case "Get": rf.applyCond.Signal`, `switch op { case "Append": rf.sendCond.Signal`,
		`switch op { (for _|time.Sleep)`, // no case matches "Delete"
		`switch value.\(type\) { case float64: rf.applyCond`,
		`select { default: time.Sleep\(2`, `select { case <-alarm: time.Sleep\(3`,
		`case <-time.After\(time.Millisecond\): rf.applyCond.Signal\(\) time.Sleep\(3`,
		`time.Sleep\(4`, `switch op { case "Nop": time.Sleep\(5`,
		`!case "Put"|case int|case <-bell|case <-knock|Broadcast`,
		regexp.QuoteMeta(`if rf.note == "" { // rf.note="\x1b[2J\n and a text that is"…`),
	)
}

// This clerk compares the kind of a Get with "put", and no case matches.
func TestHistoryOmitsACaseThatDidNotMatch(t *testing.T) {
	t.Parallel()
	_, details := bothExplanations(t, "kv-clerk-moves-only-for-writes", "kv", "faults/lossy")
	checkText(t, details, `History of key .* Get\("all"\) has been waiting .* in do .*if reply, ok :=`, `!case "`)
}

func TestCauseOmitsACaseThatDidNotMatch(t *testing.T) {
	t.Parallel()
	checkText(t, briefFailure(t, "acquire-matches-no-case", "kvlock", "mutex/one"),
		`│ switch holder {`, `!case "free"`)
}

func TestCauseNamesANilChannel(t *testing.T) {
	t.Parallel()
	checkText(t, briefFailure(t, "apply-channel-not-kept", "raft", "agreement/basic"),
		`│ rf.applyCh <- .* sends on a nil channel`, `!last recorded line`)
}

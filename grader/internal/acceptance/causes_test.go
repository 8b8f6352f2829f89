package acceptance

// This file tests the cause that a report gives for a failure: the first action that Raft forbids (the "wrong step"),
// and the source lines behind it.

import (
	"bytes"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"hash/crc32"
	"io/fs"
	"math/rand/v2"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
)

// findCauses runs explain.FindCauses on the given test results. The caller sees the causes even though the results are
// copied, because the copies share their Failure and Runs with the originals.
func findCauses(t *testing.T, p *grader.Program, tests ...grader.TestResult) {
	t.Helper()
	if err := explain.FindCauses(t.Context(), p, &grader.Result{Parts: []grader.PartResult{{Tests: tests}}}); err != nil {
		t.Fatal(err)
	}
}

func TestReportsNameTheWrongStep(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		program, tests string
		what           string // a regular expression for the data of the cause's sentence
		line           string // a prefix of one of the cause's source lines
	}{
		{"ruler/loop/match-is-all",
			"agreement/lossy_link", `overcounts`,
			"rf.confirm(peer, rf.log.last())"},
		{"bugs/append-below-snapshot-panics", "compaction/late_", `^$`, "if rf.entry(prev).Term"},
		{"bugs/length-hint-too-high",
			"agreement/lossy_link", `repeats-refused-request.*PrevLogIndex`, "reply.XLen = rf.lastIndex() + 2"},
		{"small-letter-printed", "election/initial", `omits-lower-case-field.*voteGranted`, "voteGranted bool"},
		{"restarts-as-leader",
			"persistence/(two_candidates|all_restart)", `leads-after-restart`, "rf.becomeLeader()"},
		{"follower-commits-all",
			"agreement/(basic|no_majority)", `commits-alone.*last-request\(LeaderCommit`, "commit := prev + len(entries)"},
		{"shorter-log-refused",
			"agreement/old_leader", `refuses-without-vote.*last-entries`, "if !rf.upToDate("},
		{"snapshot-not-read", "compaction/(own_snapshots|crash_points)",
			`sends-wrong-snapshot.*empty-data.*restarted-at`, "rf.lastApplied = base"},
		{"returns-with-lock", "compaction/(unread|outdated)", `returns-with-lock.*Snapshot`, "return"},
		{"leader-id-zero", "election/reelection", `leads-(after-restart|next-term|with-few-votes)`, ""},
		{"resend-after-defeat",
			"partition/short_terms", `sends-unelected.*AppendEntries`, "Term:"},
		{"applier-waits-first", "agreement/unread", `never-applies`, "rf.applyCond.Wait()"},
		{"only-start-sends-entries", "agreement/rejoin", `repeats-|sends-no-entries`, ""},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: programNamed(t, c.program), Lab: labThatFails(c.program)}.mustBuild(t)
			res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile(c.tests), FailFast: true})
			findCauses(t, p, res.Parts[0].Tests...)

			var shown bytes.Buffer
			report.New(&shown, report.Options{Hints: 2}).Result(res)
			failed := report.FixFirst(res)
			if failed == nil || failed.Failure.Cause == nil {
				t.Fatalf("the report has no cause:\n%s", &shown)
			}

			cause := failed.Failure.Cause
			checkPaths(t, cause)
			isExpected := regexp.MustCompile(c.what).MatchString(withIDs(failed).Failure.Cause.What.En)
			if !quotes(cause, c.line) || !strings.Contains(shown.String(), c.line) || !isExpected {
				t.Errorf("want %q at %q, got %+v", c.what, c.line, cause)
			}
		})
	}
}

// This program wins several elections with old votes, but only the last of them gives a term two leaders.
func TestWrongStepIsInTheTermWithTwoLeaders(t *testing.T) {
	t.Parallel()
	text := briefText(withIDs(explainedFailure(t, "bugs/old-votes-counted", "raft", "election/.*")))
	m := regexp.MustCompile(`term (\d+) has two leaders: server (\d) and server (\d)`).FindStringSubmatch(text)
	if m == nil {
		t.Fatalf("want two leaders:\n%s", text)
	}
	checkText(t, text, fmt.Sprintf(`At \S+ s: counts-old-vote\([%s%s], \d, \d+, %s\)`, m[2], m[3], m[1]))
}

// This service has a wrong restore, which does no damage in this test, and it answers a Get from an old state.
func TestAnOldReadIsListedNextToAWrongRestore(t *testing.T) {
	t.Parallel()
	readsLocally := source(func(t *testing.T) fs.FS { return programNamed(t, "bugs-kv/read-from-any-server") })
	files := readsLocally.with(`kv\.data, kv\.clients, kv\.applied = data, clients, applied`, "kv.data, kv.applied = data, applied")

	var rules []string
	for _, c := range explainedFailureOf(t, files(t), "kv", "snapshots/bounded").Failure.Causes() {
		rules = append(rules, c.Rule)
	}
	if want := []string{"wrong-restore", "not-started"}; !slices.Equal(rules, want) {
		t.Errorf("got the rules %q, want %q", rules, want)
	}
}

// This clerk takes ErrWrongLeader as proof that a Put wasn't done. That gives several Puts of one run a wrong result.
func TestAClerksResultIsExplainedForTheOperationThatFails(t *testing.T) {
	t.Parallel()
	onePlan := source(func(t *testing.T) fs.FS { return programNamed(t, "designs/shardkv-one-plan") })
	files := onePlan.with(`return rpc\.ErrDeposed, nil`, "return rpc.ErrWrongLeader, nil")

	f := explainedFailureOf(t, files(t), "shardkv", "shards/answers").Failure
	returnsThen := func(o check.Operation) bool { return f.Cause != nil && o.Return == f.Cause.Time }
	if !slices.ContainsFunc(f.History, returnsThen) {
		t.Errorf("the cause %+v is about none of the operations %+v", f.Cause, f.History)
	}
}

// A correct key/value service runs on a Raft that stops making progress. The report must blame Raft, and must not
// point at any source line.
func TestAStuckRaftIsNotBlamedOnTheService(t *testing.T) {
	t.Parallel()
	p := setup{Dir: writeCase(t, "raft-refuses-below-snapshot"), Lab: labNamed(t, "kvraft").Files()}.mustBuild(t)
	failed := firstFailed(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^snapshots/failover$"), FailFast: true}))
	if failed == nil {
		t.Fatal("the test passed")
	}

	findCauses(t, p, *failed)
	if c := failed.Failure.Cause; c == nil || c.Rule != "raft-silent" || c.Lines != nil {
		t.Fatalf("want the rule raft-silent without lines, got %+v", c)
	}
	checkCauses(t, p, failed, failed.Failure.Cause)
}

// programNamed returns the files of a test program. name is either a row of testdata/verdicts.txt, such as
// "bugs/vote-not-saved", or the name of a file in testdata/cases without its extension.
func programNamed(t *testing.T, name string) fs.FS {
	all := fixtures(t)
	if i := slices.IndexFunc(all, func(f fixture) bool { return f.name == name }); i >= 0 {
		return all[i].files(t)
	}
	return os.DirFS(writeCase(t, name))
}

// checkNoCause checks that the diagnosis finds nothing wrong in a correct program. The diagnosis examines only
// failures, so this function adds a fake safety violation to each test in `passed`. It does nothing for a program that
// implements only some parts of the lab.
func (f fixture) checkNoCause(t *testing.T, p *grader.Program, passed []grader.TestResult) {
	if f.missingParts != nil {
		return
	}

	if line := findPolling(t, p, passed); line != "" && !regexp.MustCompile(`\(([1-4] \* )?time.Millisecond\)`).MatchString(line) {
		t.Errorf("the remark on polling blames a line without a short sleep: %s", line)
	}
	if c := causeOfRule(passed, explain.LeakRule); c != nil {
		t.Errorf("a correct program is told: %s", c.What)
	}

	// FindCauses stops after a limited amount of work. Shuffling makes it examine different tests for each program.
	rand.New(rand.NewPCG(*firstFlag, uint64(crc32.ChecksumIEEE([]byte(f.name))))).Shuffle(len(passed),
		reflect.Swapper(passed))
	for i, x := range passed {
		passed[i].Failure = &grader.Failure{Violation: grader.Violation{
			Property: string(check.StateMachineSafety), Seed: x.Runs[0].Seed, Time: x.Runs[0].Virtual,
		}}
		if f.lab != "raft" {
			// If FindCauses finds no mistake in a service, it still shows the lines that handled the failing client
			// operation. Prevent that with a dummy operation that doesn't occur in the run.
			passed[i].Failure.Property = string(check.Linearizability)
			passed[i].Failure.History = []check.Operation{{}}
		}
	}

	findCauses(t, p, passed...)
	for _, x := range passed {
		if c := x.Failure.Cause; c != nil {
			t.Errorf("%s/%s seed %d at %d: %s", x.Part, x.Name, x.Failure.Seed, c.Time, c.What)
		}
		for _, reason := range x.Failure.Unread {
			// This message means that the grader couldn't record the executed lines. Finding no cause would then prove
			// nothing.
			if strings.Contains(reason.En, "line by line") {
				t.Errorf("%s/%s seed %d: %s", x.Part, x.Name, x.Failure.Seed, reason)
			}
		}
	}
}

// lineStats counts how often the report points at the source line in which we planted a bug. It covers only safety and
// liveness failures, and not the labs kvsrv and kvraft.
type lineStats struct{ raft, services tally }

// A tally counts the examined bugs, the bugs whose report quotes the right line, and those whose report quotes the
// right function.
type tally struct{ bugs, found, inFunction atomic.Int64 }

// newLineStats returns statistics that are printed when the test ends.
func newLineStats(t *testing.T) *lineStats {
	l := new(lineStats)
	t.Cleanup(func() {
		l.raft.print("")
		l.services.print(" of services")
	})
	return l
}

func (n *tally) print(of string) {
	found := n.found.Load()
	all := n.bugs.Load()
	if all > 0 {
		fmt.Printf("the report names the line, within %d, for %d of %d safety and liveness bugs%s (%d %%)\n",
			verdicts.Nearby, found, all, of, 100*found/all)
		fmt.Printf("the report quotes the faulty function for %d of them\n", n.inFunction.Load())
	}
}

// findLine runs the diagnosis on a failed test, and counts whether it points at the bug that we planted. It returns
// "file:line" if it does, and otherwise "elsewhere" or "no line". For a failure that lineStats doesn't cover, such as
// a panic, it returns "" without running the diagnosis.
func (l *lineStats) findLine(t *testing.T, f fixture, p *grader.Program, failed *grader.TestResult) string {
	if f.base == nil || f.pair != nil || f.onReference || f.lab == "kvraft" || failed == nil || failed.Failure == nil {
		return ""
	}
	if kind := failed.Failure.Kind; kind != check.Safety && kind != check.Liveness {
		return ""
	}

	count := &l.raft
	if f.lab != "raft" {
		count = &l.services
	}
	count.bugs.Add(1)

	findCauses(t, p, *failed)
	quoted := append(quotedLines(failed.Failure.Cause), historyLines(failed.Failure.KeyHistory)...)
	if quoted == nil {
		return "no line"
	}
	line := f.findLineNearBug(t, quoted)
	if line != verdicts.Elsewhere {
		count.found.Add(1)
	}
	if f.quotesFaultyFunction(t, quoted) {
		count.inFunction.Add(1)
	} else {
		t.Log("the faulty function is not quoted")
	}
	return line
}

// findLineNearBug returns the first quoted line that is near the planted bug, as "file:line", or else "elsewhere".
func (f fixture) findLineNearBug(t *testing.T, quoted []grader.SourceLine) string {
	for _, line := range quoted {
		if f.isNearBug(t, line.File, line.Line) {
			return line.Place()
		}
	}
	return verdicts.Elsewhere
}

func (f fixture) isNearBug(t *testing.T, file string, line int) bool {
	correct, wrong := f.versionsOf(t, file)
	return verdicts.Near(correct, wrong, line)
}

// quotesFaultyFunction reports whether a quoted line is in a declaration that the planted bug has changed.
func (f fixture) quotesFaultyFunction(t *testing.T, quoted []grader.SourceLine) bool {
	for _, line := range quoted {
		correct, wrong := f.versionsOf(t, line.File)
		files := token.NewFileSet()
		parsed, err := parser.ParseFile(files, line.File, wrong, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range parsed.Decls {
			from, to := files.Position(d.Pos()), files.Position(d.End())
			if from.Line <= line.Line && line.Line <= to.Line && !strings.Contains(correct, wrong[from.Offset:to.Offset]) {
				return true
			}
		}
	}
	return false
}

// versionsOf returns the text of a file without the planted bug, and with it.
func (f fixture) versionsOf(t *testing.T, file string) (correct, wrong string) {
	before, err1 := fs.ReadFile(f.base(t), file)
	after, err2 := fs.ReadFile(f.files(t), file)
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	return string(before), string(after)
}

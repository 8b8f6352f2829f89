package acceptance

// This file tests how reports and "grade debug" explain a stall, that is, a run that stops making progress. The
// explanation shows paths and waits. A path is a sequence of source lines that a server keeps executing, and is
// printed with a count, such as "12×". A wait is a line at which a goroutine is blocked.

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/debug"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
)

// checkText checks that text matches each regular expression, after collapsing white space to single spaces. An
// expression with the prefix "!" must not match.
func checkText(t *testing.T, text string, patterns ...string) {
	t.Helper()
	joined := strings.Join(strings.Fields(text), " ")
	for _, pattern := range patterns {
		expression, forbidden := strings.CutPrefix(pattern, "!")
		if regexp.MustCompile(expression).MatchString(joined) == forbidden {
			t.Errorf("want %s in:\n%s", pattern, text)
		}
	}
}

func TestStallsShowPathsAndWaits(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		program, lab, test string
		want               []string // regular expressions for the report; a leading "!" means that it must not match
	}{
		{"nil-channel-stops-timer", "raft", "election/initial", []string{
			`raft/raft.go:174 1× clock sends on a nil channel`, `rf.currentTerm=0`, `!random number|sets a timer|no longer running`,
			`leads := rf.GetState`, `!s: GetState`, // show the student's calls of GetState, but not the grader's
			`!grade debug`, // the report has all paths
		}},
		{"ticker-has-ended", "raft", "election/initial", []string{
			`raft/raft.go:\d+ ticker is no longer running`,
			`!waits here|sleeps`,
		}},
		{"refuses-unless-at-end", "raft", "agreement/leader_fails", []string{
			`Server 1 ran .* in send`, `Server 2 ran .* in AppendEntries`, `rf.currentTerm=2`,
			`57 │ if !rf.fits.* 93 │.* replies \(Term:2 Success:false`,
			`!lowers nextIndex`,
		}},
		{"snapshot-reply-ignored", "raft", "compaction/install", []string{
			`in InstallSnapshot .* replies \(Term:\d+\) .* 67 │ .* 74 │ if !ok {`,
			`!After a refusal|sets nextIndex`,
		}},
		{"bugs-kv/handler-never-woken", "kv", "faults/old_leader", []string{
			`! s: MakeClerk`,
			`!raft/`,
		}},
		{"bugs-shardkv/clerk-keeps-its-configuration", "shardkv", "shards/join_leave", []string{
			`gives shard \d to group 101, but client 0 keeps asking group 100.* if ck.config.Num == 0 { false`,
		}},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: programNamed(t, c.program), Lab: labNamed(t, c.lab).Files()}.mustBuild(t)
			failed := firstFailed(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^" + c.test + "$"), FailFast: true}))
			if failed == nil || len(failed.Failure.Activity) == 0 || failed.Failure.Activity[0].Waits == nil {
				t.Fatalf("want a failure that has waits without a second run, got %+v", failed)
			}

			copied := *failed.Failure
			findCauses(t, p, *failed)
			if a := copied.Activity[0]; len(a.Paths)+a.MorePaths > 0 {
				t.Error("the search has changed a copy of the failure")
			}

			var shown, withheld strings.Builder
			report.New(&shown, report.Options{Hints: 1}).Brief(failed)
			checkText(t, shown.String(), c.want...)
			report.New(&withheld, report.Options{}).Brief(view.WithoutLines(failed))
			checkText(t, withheld.String(), `!\.go:`)
		})
	}
}

func TestStallShowsALeaderWithoutAnEntryOfItsTerm(t *testing.T) {
	t.Parallel()
	files := programNamed(t, "bugs-shardkv/new-leader-starts-nothing")
	p := setup{Dir: ".", Files: files, Lab: labNamed(t, "shardkv").Files()}.mustBuild(t)
	failed := firstFailed(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^shards/interrupted$"), Seed: 1, Seeds: 1}))
	if failed == nil || failed.Failure.Cause == nil || failed.Failure.Cause.Rule != "leader-idle" {
		t.Fatalf("want the cause leader-idle, got %+v", failed)
	}
	f := failed.Failure
	checkCauses(t, p, failed, f.Cause)

	findCauses(t, p, *failed)
	t.Log(briefReport(failed, "en"))
	leader, client := f.Activity[0], f.Activity[len(f.Activity)-1]
	if leader.Node != f.Cause.Server || len(leader.Paths) == 0 {
		t.Errorf("want the paths of server %d first, got %+v", f.Cause.Server, leader)
	}
	for _, node := range []int{leader.Node, client.Node} {
		if !slices.ContainsFunc(f.Events, func(e grader.TimelineEvent) bool { return e.Server == node }) {
			t.Errorf("the event log lacks node %d: %+v", node, f.Events)
		}
	}
}

// openDebugger starts the debugger on a run with seed 1. It returns the debugger's initial output, and a function that
// executes a command and returns its output.
func openDebugger(t *testing.T, program, lab, part, test string) (first string, do func(command string) string) {
	return openDebuggerAt(t, program, lab, grader.Run{Part: part, Test: test, Seed: 1})
}

func openDebuggerAt(t *testing.T, program, lab string, run grader.Run) (first string, do func(command string) string) {
	p := setup{Dir: ".", Files: programNamed(t, program), Lab: labNamed(t, lab).Files()}.mustBuild(t)
	rec, err := recording.OnDemand(t.Context(), p, run)
	if err != nil {
		t.Fatal(err)
	}
	explain.FindLines(t.Context(), rec)

	d := debug.New(rec, "en", func(step, server int) (string, error) { return rec.Goroutines(t.Context(), step, server) })
	return d.Open(), func(command string) string {
		out, _ := d.Do(command)
		return out
	}
}

func TestDebuggerShowsAService(t *testing.T) {
	t.Parallel()
	_, do := openDebugger(t, "kv-counts-in-a-sync-map", "kvraft", "service", "basic")
	var paths string
	for _, server := range []string{"S0", "S1", "S2", "S3", "S4"} {
		paths += do("paths " + server + " 0s all")
	}
	checkText(t, paths, `Start\(w.op\) // index=[1-9]\d* term=[1-9] isLeader=true`, `Start\(w.op\) // index=\S+ term=\S+ isLeader=false`,
		`from applyCh: CommandIndex=[1-9]\d* Command=\{[^}]*"k"`)
	checkText(t, do("state S0"), `rsm.rf \*Raft`, `rsm.sm \*KVServer`, `rsm.seen \{"applied":\d+\}`, `!commitIndex.*commitIndex`)
}

func TestDebuggerNamesTheTestsPauses(t *testing.T) {
	t.Parallel()
	_, do := openDebugger(t, "correct/kvraft-2024", "kvraft", "service", "walk")
	do("jump 25s") // in the middle of the long pauses
	checkText(t, do("goroutines S0")+do("goroutines S1")+do("goroutines S2"), `\[paused by the test\]: \S+\(\*\w+\)`)
	checkText(t, do("state S1"), `commitIndex`, `!rf.commitIndex`)
}

func TestDebuggerExaminesAStall(t *testing.T) {
	t.Parallel()
	first, do := openDebuggerAt(t, "snapshot-reply-ignored", "raft", grader.Run{Part: "compaction", Test: "install", Seed: 11})
	checkText(t, first, `similar calls`, `snapshot.go:74`, `S\d gets the reply to Raft.InstallSnapshot`,
		`LeaderCommit:\d`, `!dump|…`)
	leader := regexp.MustCompile(`(S\d) +gets the reply`).FindStringSubmatch(first)[1]
	checkText(t, do("paths"), `^1× sendSnapshot`, `!ticker`)
	// The raw execution trace lists two statements that didn't actually run. The patterns with "!" check that the
	// debugger doesn't show them.
	checkText(t, do("paths "+leader+" all"), `rf.unsent: true→false`, `earlier: applier`, `Where server \d waits`,
		`!continue`, `!if !ok { \S+ rf.unsent = false`)
	checkText(t, do("paths "+leader+" 0s all"), `go rf.ticker`, `rf.role: candidate→leader`)

	later := do("paths " + leader + " 2 s")
	checkText(t, later, `from 2.000 s on`)
	if !strings.Contains(later, "\n   1×  applier") {
		t.Errorf("want the waits aligned with a count of two digits:\n%s", later)
	}
	checkText(t, do("paths C0"), `expected a server`)
	checkText(t, do("paths "+leader+" soon"), `expected a time`)

	checkText(t, do("jump failure"), `no server applied the command \d+ at index \d+ within 10 s`, `!dump`)
	checkText(t, do("goroutines "+leader), `\d\d goroutines like this one`, `!sendEntries.*sendEntries`)
}

func TestJumpTakesTheTimeOfTheCause(t *testing.T) {
	t.Parallel()
	first, do := openDebugger(t, "refuses-unless-at-end", "raft", "agreement", "leader_fails")
	cause := regexp.MustCompile(`(?m)^#\d+ +([\d.]+) s `).FindStringSubmatch(first)
	if cause == nil {
		t.Fatalf("the debugger opens at no step:\n%s", first)
	}
	exact, _ := strconv.ParseFloat(cause[1], 64)
	rounded := fmt.Sprintf("%.3f", exact) // as in a report
	for _, time := range []string{rounded + " s", rounded + "s", rounded, fmt.Sprintf("%.0f ms", 1000*exact)} {
		do("jump 1")
		checkText(t, do("jump "+time), `S\d gets the reply .* While the test waits`)
	}
}

// This service writes to its shards only after s := &kv.shards[i].
func TestWhenFindsAWriteThroughAPointer(t *testing.T) {
	t.Parallel()
	_, do := openDebugger(t, "designs/shardkv-one-plan", "shardkv", "shards", "second_group")
	checkText(t, do("when S3.shards"), `shards: .* s.Cells = nil Earlier assignments .* s.Cells\[r.Key\] = `)
}

// The debugger's command "when" must also find an assignment that leaves the value unchanged. This leader overwrites a
// nextIndex of 0 with 0.
func TestWhenFindsAnEqualAssignment(t *testing.T) {
	t.Parallel()
	_, do := openDebugger(t, "next-index-stays-zero", "raft", "agreement", "basic")
	checkText(t, do("when S0.nextIndex"),
		`assigns to nextIndex, which was \[0 0 0\] raft/election.go:105`, `this value since #2\b`)
	checkText(t, do("when S0.nextIndex"), `^#2 \S+ s S0 starts`)

	// The server's variables can't be read until Make returns. The debugger must not show them as 0 before that.
	checkText(t, do("paths"), `rf.readPersist`, `!rf.\w+=0 .*go rf.ticker`)
}

func TestPathsOfALongRun(t *testing.T) {
	t.Parallel()
	_, do := openDebugger(t, "heartbeats-fill-the-tape", "raft", "election", "initial")
	checkText(t, do("paths S0"), `reached its size limit at \d+\.\d+ s`, `!waits at the end`)
}

func TestPathsOfHeartbeats(t *testing.T) {
	t.Parallel()
	_, do := openDebugger(t, "sends-through-helpers", "raft", "election", "initial")
	paths := do("paths S0 0s all") + do("paths S1 0s all") + do("paths S2 0s all")
	// The statement "prev := ..." runs in the parent goroutine, so it must not be listed for the goroutine that sends
	// the RPC. Each list of statements in the output starts with a count such as "3×", so [^×]* keeps a match within
	// one list.
	checkText(t, paths, `prev :=`, `!prev :=[^×]* sends AppendEntries`)
	checkText(t, paths, `answered := [^×]* sends AppendEntries`, `!(if|return) answered[^×]* sends AppendEntries`)
	checkText(t, paths, `go func\(to int\)`, `!reply to AppendEntries[^×]* go func`)
	checkText(t, paths, `total for S\d, S\d[^×]* sends AppendEntries`, `!× AppendEntries from[^×]* total for`)
}

func TestDebuggerExaminesAService(t *testing.T) {
	t.Parallel()
	_, do := openDebugger(t, "kv-refuses-every-result", "kv", "service", "basic")
	paths := do("paths S0 0s; paths S1 0s; paths S2 0s")
	checkText(t, paths, `reply.Value = "" \S+ reply.Err = "this [^"]*" replies \([^)]*another one"`, `!deposed"`)

	do("jump 1")
	checkText(t, do("until S0.commitIndex > 0"), `Raft.commitIndex: 0 → 1`, ` applied: 0 → 1`, `!commitIndex:.*commitIndex:`)
}

func TestDeadlockShowsWaits(t *testing.T) {
	t.Parallel()
	checkText(t, briefFailure(t, "bugs-kv/handler-holds-lock", "kv", "service/basic"),
		`<-w.ch waits to receive from a channel`,
		`waits at the end .* kv/server.go:\d+ 1× applier waits for a lock`, `!× since`)
}

// The debugger must open at the deadlock even in this long run. The run is so long that tracing the statements of all
// servers would hit the trace's size limit before the deadlock.
func TestDebuggerOpensAtTheLockOfAShardedService(t *testing.T) {
	t.Parallel()
	first, _ := openDebugger(t, "shards-lock-twice", "shardkv", "shards", "join_leave")
	checkText(t, first, `// waits for a lock .* // takes the lock`, `all commands. #\d+ \d\.\d+ s S\d handles ShardKV.Do`)
}

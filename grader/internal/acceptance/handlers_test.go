package acceptance

// This file tests the reports about a service's handlers, appliers, locks and stalls.

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
)

func TestAHandlerIsToldWhatBecameOfItsResult(t *testing.T) {
	t.Parallel()
	for _, d := range []diagnosisCase{
		{"registers late", "kv service/concurrent", "Do", `misses-result\(\d+, Do\)`,
			fromProgram("handler-registers-late")},
		{"trusts the index", "kv faults/sweep", "applier", `returns-while-deposed\(\d+, Do\)`,
			fromProgram("bugs-kv/reply-by-index-alone")},
		{"confirms a lost write", "kvraft service/one_partition reference", "applier", `returns-while-deposed\(\d+, Do\)`,
			fromProgram("bugs-kvraft/2024-a-waiting-request-is-told-that-its-index-is-done")},
		{"swaps two results", "kv service/concurrent reference", "applier", "woken-by-other-entry",
			fromProgram("bugs-kv/answer-to-the-last-asker")},
		{"reuses IDs", "kvraft rsm/crash", "reader", `every server has applied \d+ writes.*woken-by-other-entry`,
			fromProgram("submit-reuses-ids")},
	} {
		t.Run(d.name, func(t *testing.T) {
			t.Parallel()
			d.check(t)
		})
	}
}

// Since 2025, Submit waits without a timeout, so the clerk never gets to ask the other servers.
func TestARaftThatAppliesNothingIsBlamed(t *testing.T) {
	t.Parallel()
	files := checkout("kvraft2025").with(`rf\.applyCh <- msg`, "if msg.CommandIndex < 0 { $0 }")
	// The report must also show that the stall began at the start of the run.
	for test, start := range map[string]string{
		"rsm/basic":     `0\.\d+ s +server \d calls Submit`,
		"service/basic": `waiting since 0\.\d+ s`,
	} {
		failed := diagnosisCase{run: "kvraft " + test, wantText: "gets-(nothing|anything)", files: files}.check(t)
		checkText(t, briefReport(failed, "en"), `check your Raft first`, start)
	}
}

func TestALocksReportShowsTheReleaseInBetween(t *testing.T) {
	t.Parallel()
	d := diagnosisCase{run: "lock leases/paused_holder", function: "Release", files: fromProgram("bugs-in/lock-blocking/release-any")}
	checkText(t, briefReport(d.check(t), "en"),
		`client 1 sends .*TestAndSet.* client 1 gets the lock`,
		`client 1 gets the lock .* client 0 calls Release.*TestAndSet.* client 2 gets the lock, \d+ ms after client 1`,
		`the clock of client 2 differs`)
}

func TestAWrongAnswerIsNotBlamedOnAnotherKey(t *testing.T) {
	t.Parallel()
	d := diagnosisCase{run: "kv snapshots/walk", files: fromProgram("bugs-in/kv-blocking/duplicate-says-ok")}
	checkText(t, briefReport(d.check(t), "en"), `!a second time|grade paused`)
}

// The waiting clerks use up the work budget shortly before their operations time out.
func TestExhaustedWorkIsExplainedByItsStall(t *testing.T) {
	t.Parallel()
	p := setup{Dir: writeCase(t, "history-old-shard-refused"), Lab: labNamed(t, "shardkv").Files()}.mustBuild(t)
	res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^shards/concurrent$"), Seed: 2, Seeds: 1})
	failed := firstFailed(res)
	if failed == nil || failed.Failure.Property != string(check.Work) {
		t.Fatalf("want a violation of Work, got %+v", failed)
	}
	findCauses(t, p, *failed)

	var text strings.Builder
	report.New(&text, report.Options{Hints: 1}).Brief(failed)
	t.Log(&text)
	checkText(t, text.String(), `had been waiting for \d+ ms`, `Fetch`, `!runs too often|raft/`)
}

func TestABrokenLawIsTheFirstWrongStep(t *testing.T) {
	t.Parallel()
	const timeout = "select {\ncase *reply = <-w.ch:\ncase <-time.After(100 * time.Millisecond):\nreply.Err = %s\n}"
	kvraft := checkout("kvraft2024")
	for _, c := range []struct {
		diagnosisCase
		want []string // patterns for checkText
	}{
		{diagnosisCase{"shared map", "shardkv shards/crashes", "apply", "shares-entry-map",
			fromProgram("history-shard-shared-with-log")},
			[]string{`kv.Shards\[in.Number\] = s`, `!\+= args.Value`}},
		{diagnosisCase{"applier returns", "kvraft service/old_leader", "applier", "applier-ends",
			fromProgram("applier-returns")},
			[]string{`│ +return`}},
		{diagnosisCase{"applier blocks", "kvraft service/old_leader", "applier", "applier-blocks",
			kvraft.with(`\*reply = <-w.ch`, fmt.Sprintf(timeout, "ErrWrongLeader"), `go kv.watch\(\)`, "",
				`\*args, make\(chan Reply, 1\)`, "*args, make(chan Reply)", `old.ch <- .*`, "_ = old",
				`w.ch <- reply`, "kv.mu.Unlock()\n$0\nkv.mu.Lock()")},
			[]string{`▶ \d+ │ w.ch <- reply sends on w.ch`, `make\(chan Reply\)`}},
		{diagnosisCase{"timeout says OK", "kvraft service/one_partition", "Do", `succeeds-before-delivery\(\d+, Do\)`,
			kvraft.with(`\*reply = <-w.ch`, fmt.Sprintf(timeout, "OK"))},
			[]string{`▶ \d+ │ reply.Err = OK`, `!in applier`}},
		{diagnosisCase{"between groups", "shardkv shards/interrupted", "Give", `succeeds-before-delivery\(\d+, Give\)`,
			fromProgram("push-confirmed-at-start")},
			[]string{`▶ \d+ │ reply.OK = leader`, `!delete\(kv.Old`}},
		{diagnosisCase{"in the controller", "shardkv controller/concurrent", "", "returns-while-deposed",
			fromProgram("bugs-shardkv/lost-join-acknowledged")},
			[]string{`shardctrler/server.go`}},
		{diagnosisCase{"Raft mixes up commands", "kvraft service/unreliable", "", "delivers-other-command",
			kvraft.with(`rf\.applyCh <- msg`, "msg.Command = batch[0].Command\n$0")},
			[]string{`!in apply\b.*│`}},
		{diagnosisCase{"Release", "kvlock loss/many", "Release", `overwrites-lock\(\d+, Release`,
			fromProgram("correct/kvlock").with(`holder != l.me`, "holder == free")},
			[]string{`if holder == free.*Put\(l.name, free, version\)`, `!in Acquire|in MakeLock`}},
		{diagnosisCase{"Release formats its value", "lock leases/paused_holder", "Release", `overwrites-lock\(\d+, Release`,
			fromProgram("bugs-kv/unlock-by-non-holder")},
			[]string{`!in Acquire`}},
		{diagnosisCase{"Submit's error is ignored", "kvraft service/one_partition", "Put", `succeeds-before-delivery\(\d+, Put\)`,
			checkout("kvraft2025").withBody("kvraft1", "KVServer.Put",
				"reply.Err = rpc.OK\nif _, result := kv.rsm.Submit(*args); result != nil {\n*reply = result.(rpc.PutReply)\n}")},
			[]string{`▶ \d+ │ reply.Err = rpc.OK`}},
		{diagnosisCase{"MakeLock", "kvlock mutex/independent", "MakeLock", `overwrites-lock\(\d+, MakeLock`,
			fromProgram("bugs-kvlock/make-lock-frees-it")},
			[]string{`ck.Put\(name, free, version\)`, `sends server 0 its KVServer.Put \(Key:"\w+" Value:""`, `!in Acquire`}},
		{diagnosisCase{"the lock's server", "kvlock mutex/many", "Put", "accepts-version-twice",
			fromProgram("bugs-kvlock/server-ignores-versions")},
			[]string{`!in Acquire`}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			failed := c.check(t)
			if cause := failed.Failure.Cause; !view.Summarize(cause).BreaksLaw || !cause.IsProven() {
				t.Errorf("want a broken law, got %+v", cause)
			}
			checkText(t, briefReport(failed, "en"), c.want...)
			checkText(t, briefReport(failed, "zh"), `!%!`)
		})
	}
}

func TestNoLawBlamesCodeForTheLayerBelow(t *testing.T) {
	t.Parallel()
	for _, c := range []diagnosisCase{
		{name: "Start returns a wrong index", run: "kvraft service/basic",
			files: checkout("kvraft2024").with(`func \(rf \*Raft\) Start\(`,
				"${0}c interface{}) (int, int, bool) {\ni, term, ok := rf.add(c)\nreturn i + 100000, term, ok\n}\n\nfunc (rf *Raft) add(",
				`d.Serial == args.Serial {\s*\*reply`, "false {\n*reply")}, // a retry goes through the log too
		{name: "TestAndSet always sets", run: "lock leases/paused_holder",
			files: fromProgram("bugs-kv/test-and-set-always-sets")},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			if cause := c.check(t).Failure.Cause; cause != nil && (view.Summarize(cause).BreaksLaw || cause.Rule == "result-missed") {
				t.Errorf("got the cause %+v", cause)
			}
		})
	}
}

func TestARestoreIsComparedWithACopiedField(t *testing.T) {
	t.Parallel()
	files := fromProgram("bugs-kv/table-not-restored").with(`e.Encode\(kv.clients\)`,
		"table := map[int64]done{}\nfor id, c := range kv.clients {\ntable[id] = c\n}\ne.Encode(table)")
	diagnosisCase{run: "kv snapshots/done_before", function: "restore", wantText: "restores-other-state", files: files}.check(t)
}

// The laws are checked only in failing runs, so the test pretends that each run has a wrong answer, and then a stall.
// Neither failure names an operation, so the laws apply to all of them.
func TestValidServicesBreakNoLaw(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ program, lab, tests string }{
		{"correct/kv", "kv", "faults/(old_leader|reordered)"},
		{"designs/kv-batches", "kv", "faults/(old_leader|reordered)"},
		{"designs/kv-blocking", "kv", "faults/(old_leader|reordered)"},
		{"designs/kv-receipts", "kv", "faults/(old_leader|reordered)"},
		{"designs/kv-sessions", "kv", "faults/(old_leader|reordered)"},
		{"kv-tags-each-try", "kvraft", "service/(old_leader|unreliable)"},
		{"correct/kvraft-2025", "kvraft", "rsm/.*|service/old_leader"},
		{"correct/shardkv-2024", "shardkv", "controller/concurrent|shards/interrupted"},
		{"correct/shardkv-2025", "shardkv", "shards/group_crashes"},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: programNamed(t, c.program), Lab: labNamed(t, c.lab).Files()}.mustBuild(t)
			for _, part := range mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^(" + c.tests + ")$"), Seeds: 1}).Parts {
				for _, result := range part.Tests {
					checkNoLawBroken(t, p, result)
				}
			}
		})
	}
}

func checkNoLawBroken(t *testing.T, p *grader.Program, result grader.TestResult) {
	if result.Failure != nil {
		t.Fatalf("%s fails: %s", result.Name, result.Failure.Message)
	}
	for _, broken := range []check.Property{check.Linearizability, check.ClientProgress} {
		result.Failure = &grader.Failure{Violation: grader.Violation{
			Kind: check.KindOf(broken), Property: string(broken), Seed: result.Runs[0].Seed,
			Time: result.Runs[0].Virtual, History: []check.Operation{{}},
		}}
		findCauses(t, p, result)
		if f := result.Failure; view.Summarize(f.Cause).BreaksLaw || f.Unread != nil {
			t.Errorf("%s/%s: got the cause %+v and the notes %v", result.Part, result.Name, f.Cause, f.Unread)
		}
	}
}

// The leader's handlers time out after 2 s, so the clerk's last requests all go to followers.
func TestAStallShowsTheLeader(t *testing.T) {
	t.Parallel()
	f := diagnosisCase{run: "kvraft service/old_leader", files: fromProgram("applier-returns")}.check(t).Failure
	if f.Cause == nil || f.Activity[0].Node != f.Cause.Server {
		t.Errorf("the report shows server %d, but the cause is %+v", f.Activity[0].Node, f.Cause)
	}
}

func TestAMissedResultIsDatedAtTheFirstRetry(t *testing.T) {
	t.Parallel()
	waits := fromProgram("kv-repeat-not-answered")
	givesUp := waits.with(`\*reply = <-w.ch`,
		"select {\ncase *reply = <-w.ch:\ncase <-time.After(300 * time.Millisecond):\nreply.Err = ErrWrongLeader\n}")
	for text, files := range map[string]source{`misses-result\(`: waits, "and-gives-up": givesUp} {
		f := diagnosisCase{run: "kvraft service/one_key", function: "applier", wantText: text, files: files}.check(t).Failure
		if f.Cause == nil || f.Cause.Time > f.Time/2 {
			t.Errorf("the run ends at %d, and has the cause %+v", f.Time, f.Cause)
		}
	}
}

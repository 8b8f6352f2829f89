package acceptance

// This file tests the reports about a service's handlers, locks and stalls.

import (
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/report"
)

func TestAHandlerIsToldWhatBecameOfItsResult(t *testing.T) {
	t.Parallel()
	for _, d := range []diagnosisCase{
		{"registers late", "kv service/concurrent", "Do", "Raft delivers the entry, but Do never gets the result",
			fromProgram("handler-registers-late")},
		{"trusts the index", "kv faults/sweep", "applier", "stops being the leader while Do waits, and then Do still returns",
			fromProgram("bugs-kv/reply-by-index-alone")},
		{"confirms a lost write", "kvraft service/one_partition reference", "applier", "and then Do still returns",
			fromProgram("bugs-kvraft/2024-a-waiting-request-is-told-that-its-index-is-done")},
		{"swaps two results", "kv service/concurrent reference", "applier", "returns another result than its own",
			fromProgram("bugs-kv/answer-to-the-last-asker")},
		{"reuses IDs", "kvraft rsm/crash", "reader", `every server has applied \d+ writes.*returns another result than its own`,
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
	for _, test := range []string{"rsm/basic", "service/basic"} {
		failed := diagnosisCase{run: "kvraft " + test, wantText: "Raft delivers nothing", files: files}.check(t)
		checkText(t, briefReport(failed, "en"), `check your Raft first`, `Where progress stops, at 0\.`)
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
	res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^shards/concurrent$"), Seeds: 1})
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

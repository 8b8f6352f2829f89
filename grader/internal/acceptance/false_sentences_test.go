package acceptance

// This file tests that reports don't blame code that is written and correct.

import (
	"regexp"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader"
)

// The program's only bug is in its commit rule. Its Make and Start are called NewPeer and PutCommand.
func TestWrittenCodeIsNotMissingWithAnAdapter(t *testing.T) {
	t.Parallel()
	s := setup{Dir: ".", Lab: otherCourse, Match: regexp.MustCompile("^agreement/basic$"), Seeds: 1}

	s.Files = folder("other-course").with(`last > rf\.commit`, "last < rf.commit")(t)
	if failed := firstFailed(grade(t, s)); failed == nil {
		t.Error("the test passes")
	} else if failed.Failure.Unfinished {
		t.Errorf("the report says: %s", failed.Failure.Conclusion.En)
	}

	s.Files = folder("other-course").withBody("raft", "Raft.PutCommand", "return -1, -1, true")(t)
	const want = "no-start(PutCommand)"
	if failed := firstFailed(grade(t, s)); failed == nil || withIDs(failed).Failure.Conclusion.En != want {
		t.Errorf("with an empty PutCommand, the report doesn't say %q", want)
	}
}

func TestRestoreIsNotBlamedForALaterOverwrite(t *testing.T) {
	t.Parallel()
	c := diagnosisCase{
		run: "kvraft snapshots/recover", function: "StartKVServer", wantText: "initialize the state before you restore it",
		files: fromProgram("constructor-overwrites-restore"),
	}.check(t).Failure.Cause
	// A line has a label only if the key's history lacks it. Such a cause comes before the history in the report.
	hasLabel := slices.ContainsFunc(c.Lines, func(l grader.CauseLine) bool { return !l.Role.IsZero() })
	if c.Lines[0].Text != "kv.data = map[string]entry{}" || !hasLabel {
		t.Errorf("the report doesn't begin with the overwrite: %+v", c.Lines)
	}
}

// A server rightly clears its vote when its term grows. It returns to the old term only because of the restart.
func TestAVoteOfAnEarlierTermIsNotForgotten(t *testing.T) {
	t.Parallel()
	diagnosisCase{
		run: "raft persistence/churn", function: "readPersist", wantText: `restarts-without[a-z-]*\(\d+, term\(`,
		files: folder("correct").with(`rf\.currentTerm = term\s+rf\.votedFor = vote`, "rf.currentTerm = vote\nrf.votedFor = term"),
	}.check(t)
}

// Raft applies its entries in order. But it saves a byte in front of the snapshot, so the service restarts at index 0.
func TestAnUnreadableSnapshotIsNotCalledAWrongOrder(t *testing.T) {
	t.Parallel()
	diagnosisCase{
		run: "raft compaction/all_crash", function: "persist", wantText: "restarts-with-unreadable-snapshot",
		files: folder("correct").with(
			`Save\(w\.Bytes\(\), rf\.snapshot\)`, "Save(w.Bytes(), append(make([]byte, min(1, len(rf.snapshot))), rf.snapshot...))",
			`rf\.snapshot = rf\.persister\.ReadSnapshot\(\)`, "$0\nrf.snapshot = rf.snapshot[min(1, len(rf.snapshot)):]"),
	}.check(t)
}

package acceptance

// This file contains wrong and valid ways for MIT's package rsm to take snapshots and to shut down.

import (
	"regexp"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// These patterns match statements of the correct kvraft of 2025.
const (
	rsmTakesSnapshot = `rsm\.rf\.Snapshot\(msg\.CommandIndex, rsm\.sm\.Snapshot\(\)\)`
	rsmReadsCommand  = `op := msg\.Command\.\(Op\)`
	applierCloses    = `defer close\(rf\.applyCh\)`
	killSetsFlag     = `rf\.dead\.Store\(true\)`
)

// rsmWithHeader returns an rsm whose snapshots begin with one additional byte. `restored` is a statement that gets this
// byte in the variable `header`.
func rsmWithHeader(restored string) source {
	return checkout("kvraft2025").with(`((?:rsm\.)?sm\.Restore)\((.*)\)`, "header := $2[0]; "+restored+"; $1($2[1:])")
}

// rsmWithAssertion returns a correct rsm that asserts the type of its Raft, so that the kit must not wrap that Raft.
func rsmWithAssertion() source {
	return checkout("kvraft2025").with(`rsm\.rf\.PersistBytes`, "rsm.rf.(*raft.Raft).PersistBytes")
}

func rsmBugs() []fixture {
	correct := checkout("kvraft2025")
	bug := func(name, part string, files source, properties ...check.Property) fixture {
		return fixture{
			name: "bugs-kvraft/2025-" + name, lab: "kvraft", files: files, base: correct,
			bug: &corpus.Bug{Part: part, Properties: properties}, expectedProperties: properties,
		}
	}

	return []fixture{
		bug("snapshot-newer-than-its-index", "rsm_snapshots",
			correct.with(rsmTakesSnapshot,
				"go func(index int) {\nrsm.rf.Snapshot(index, rsm.sm.Snapshot())\n}(msg.CommandIndex)"),
			check.SnapshotIntegrity),
		bug("snapshot-older-than-its-index", "rsm_snapshots",
			correct.with(
				rsmTakesSnapshot, "rsm.rf.Snapshot(msg.CommandIndex, state)",
				rsmReadsCommand, "$0; state := rsm.sm.Snapshot()"),
			check.SnapshotIntegrity),
		bug("wrapped-snapshot-newer-than-its-index", "rsm_snapshots",
			rsmWithHeader("_ = header").with(
				rsmTakesSnapshot, "go func() { rsm.rf.Snapshot(msg.CommandIndex, append([]byte{1}, rsm.sm.Snapshot()...)) }()"),
			check.ExactlyOnce, check.Linearizability, check.Agreement),
		bug("Submit-waits-after-Kill", "rsm", correct.with(`rsm\.releaseAll\(\)`, ""), check.KillStops),
		bug("Kill-closes-applyCh-during-a-send", "rsm",
			correct.with(applierCloses, "", killSetsFlag, "if !rf.dead.Swap(true) { close(rf.applyCh) }"), check.NoPanic),
	}
}

// expectNoRemarks checks that a kvraft passes the tests that match a pattern, without advice about a snapshot.
func expectNoRemarks(t *testing.T, files source, tests string) {
	t.Parallel()
	first, seeds := seedsOf(tier.Pick(2, 10))
	res := grade(t, setup{
		Dir: ".", Files: files(t), Lab: labNamed(t, "kvraft").Files(),
		Match: regexp.MustCompile(tests), Seed: first, Seeds: seeds,
	})
	checkAllPass(t, res)
	if hasSnapshotAdvice(res) {
		t.Error("a valid snapshot gets advice")
	}
}

func hasSnapshotAdvice(res *grader.Result) bool {
	isAboutSnapshot := func(v grader.HarmlessViolation) bool { return v.Property == check.SnapshotIntegrity }
	for _, part := range res.Parts {
		for _, test := range part.Tests {
			for _, run := range test.Runs {
				if slices.ContainsFunc(run.Harmless, isAboutSnapshot) {
					return true
				}
			}
		}
	}
	return false
}

func TestValidSnapshotsOfAnRSMPass(t *testing.T) {
	t.Parallel()
	correct := checkout("kvraft2025")
	for name, files := range map[string]source{
		"no-ops, and snapshots that reach Raft late or are ignored": correct.with(
			`rsm\.serial\+\+`, "$0; if rsm.serial%3 == 0 { rsm.rf.Start(Op{}) }",
			rsmReadsCommand, "$0; if op.Req == nil { continue }",
			rsmTakesSnapshot, `state := rsm.sm.Snapshot()
				time.AfterFunc(time.Millisecond, func() { rsm.rf.Snapshot(msg.CommandIndex, state); rsm.rf.Snapshot(1, state) })`),
		// The tests have fewer than 256 entries.
		"a newer state with its own index": rsmWithHeader("rsm.restored = int(header)").with(
			`type RSM struct \{`, "$0 restored int",
			rsmReadsCommand, "$0; if msg.CommandIndex <= rsm.restored { continue }",
			rsmTakesSnapshot,
			"rsm.rf.Snapshot(msg.CommandIndex-2, append([]byte{byte(msg.CommandIndex)}, rsm.sm.Snapshot()...))"),
		"writes that are refused, commit anyway, and are repeated": correct.with(
			`r := <-w\.ch`, "if index%7 == 0 { return rpc.ErrWrongLeader, nil }; $0"),
		"an assertion of Raft's type": rsmWithAssertion(),
		"batches with duplicates":     fromCase("rsm-batches"),
	} {
		t.Run(name, func(t *testing.T) { expectNoRemarks(t, files, "^rsm_snapshots/") })
	}
}

// If the kit drew a random number for its wrapper, all later election timeouts would change.
func TestWatchingRaftKeepsTheSchedule(t *testing.T) {
	t.Parallel()
	run := func(files source) grader.RunResult {
		p := setup{Dir: ".", Files: files(t), Lab: labNamed(t, "kvraft").Files()}.mustBuild(t)
		return gradeFirstSeed(t, p, "rsm_snapshots/snapshot").Parts[0].Tests[0].Runs[0]
	}

	got, want := run(checkout("kvraft2025")), run(rsmWithAssertion())
	if got.Steps != want.Steps || got.Behavior != want.Behavior {
		t.Errorf("got %d steps and the behavior %s, want %d and %s", got.Steps, got.Behavior, want.Steps, want.Behavior)
	}
}

func TestValidShutdownsOfAnRSMPass(t *testing.T) {
	t.Parallel()
	correct := checkout("kvraft2025")
	timesOut := correct.with(`r := <-w\.ch`,
		"r := result{err: rpc.ErrWrongLeader}; select { case r = <-w.ch: case <-time.After(9 * time.Second): }")
	for name, files := range map[string]source{
		"Submit times out, and applyCh stays open": timesOut.with(applierCloses, ""),
		"Submit times out, while the reader spins": timesOut.with(
			`for msg := range rsm\.applyCh \{`,
			"for { msg := <-rsm.applyCh; if !msg.CommandValid && !msg.SnapshotValid { continue }"),
		"Kill closes applyCh between two sends": correct.with(
			`type Raft struct \{`, "$0 sending sync.Mutex",
			applierCloses, "",
			`rf\.applyCh <- msg`, "rf.sending.Lock(); if !rf.killed() { $0 }; rf.sending.Unlock()",
			killSetsFlag, "rf.sending.Lock(); $0; close(rf.applyCh); rf.sending.Unlock()"),
	} {
		t.Run(name, func(t *testing.T) { expectNoRemarks(t, files, "^rsm/crash$") })
	}
}

// Only the first snapshots are wrong, so the restart in MIT's test doesn't reveal them.
func TestAWrongSnapshotWithoutDamageIsAdviceInTheCourseTest(t *testing.T) {
	t.Parallel()
	files := checkout("kvraft2025").with(rsmTakesSnapshot, "if msg.CommandIndex < 50 { msg.CommandIndex-- }; $0")
	p := setup{Dir: ".", Files: files(t), Lab: labNamed(t, "kvraft").Files()}.mustBuild(t)

	res := gradeFirstSeed(t, p, "rsm_snapshots/snapshot")
	checkAllPass(t, res)
	if !hasSnapshotAdvice(res) {
		t.Error("the course test gives no advice")
	}
	f := firstFailure(gradeFirstSeed(t, p, "rsm_snapshots/bursts"))
	if f == nil || f.Property != string(check.SnapshotIntegrity) {
		t.Errorf("the extra test must violate Snapshot Integrity, got %+v", f)
	}
}

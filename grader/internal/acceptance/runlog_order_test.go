package acceptance

// This file checks that a log is a faithful short form of the verbose log, and that it omits neither a fault of the test
// nor a row of the report.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/sim"
)

// shortenedTests lists tests whose logs have many joined or collapsed rows, or many faults. "make check" runs the first
// two of each program.
var shortenedTests = map[string][]string{
	"correct/raft":         {"partition/figure8_unreliable", "election/reelection", "compaction/install_crash"},
	"correct/kv":           {"faults/sweep", "service/basic", "faults/lossy", "snapshots/sweep"},
	"correct/lock":         {"leases/silent_holder", "leases/sweep", "lock/many"},
	"correct/kvsrv":        {"faults/retries"},
	"correct/kvlock":       {"mutex/many"},
	"correct/kvraft-2025":  {"service/old_leader", "rsm/lossy", "snapshots/install"},
	"correct/shardkv-2024": {"shards/join_leave", "controller/concurrent", "shards/interrupted"},
	"correct/shardkv-2025": {"shards/init_query", "fencing/sweep_overtaken", "shards/many_clerks_unreliable"},
}

func TestAShortLogExpandsToTheVerboseLog(t *testing.T) {
	t.Parallel()
	for _, f := range correctPrograms(t) {
		if shortenedTests[f.name] == nil {
			continue
		}
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: f.files(t), Lab: labNamed(t, f.lab).Files()}.mustBuild(t)
			for _, name := range tier.Cases(2, shortenedTests[f.name]) {
				t.Run(name, func(t *testing.T) {
					part, test, _ := strings.Cut(name, "/")
					out := recordRun(t, p, grader.Run{Part: part, Test: test, Seed: 1})
					log := checkShortLog(t, p, out.TestResult(), &out.Run)
					checkLogFaults(t, log, decodeTrace(t, out.Trace), strings.Contains(test, "sweep"))
				})
			}
		})
	}
}

func TestALogHasTheRowsOfTheReport(t *testing.T) {
	t.Parallel()
	bugs := plantedBugs(t)
	for _, c := range tier.Cases(2, []struct{ bug, test string }{
		{"bugs-in/shardkv-push/two-groups-serve", "shards/join_leave"},
		{"bugs-in/kv-blocking/old-copy-runs-again", "faults/sweep"},
		{"bugs-shardkv/any-group-answers-reads", "shards/delete"},
		{"bugs-kvraft/2024-no-memory-of-what-was-done", "service/unreliable"},
	}) {
		t.Run(c.bug, func(t *testing.T) {
			t.Parallel()
			f := bugs[slices.IndexFunc(bugs, func(f fixture) bool { return f.name == c.bug })]
			s := setup{Dir: ".", Files: f.files(t), Lab: labNamed(t, f.lab).Files(), Match: regexp.MustCompile("^" + c.test + "$"), Seeds: 1}
			p := s.mustBuild(t)
			res, err := grader.Grade(t.Context(), p, s.spec(), grader.Options{})
			if err == nil {
				err = explain.FindCauses(t.Context(), p, res)
			}
			if err != nil {
				t.Fatal(err)
			}
			failed := firstFailed(res)
			if failed == nil || failed.Failure.KeyHistory == nil {
				t.Fatal("want a failure with the history of a key")
			}

			rows := checkShortLog(t, p, failed, &failed.Runs[0]).Rows
			for _, h := range failed.Failure.KeyHistory.Rows {
				at := slices.IndexFunc(rows, func(r recording.LogRow) bool {
					return r.Step == h.Step && r.Time == h.Time && strings.HasSuffix(r.Text.En, h.What.En)
				})
				if at < 0 || !h.Step.IsKnown() || !rows[at].IsMarked {
					t.Fatalf("the log lacks the row %q of %v, or its mark, or has it too early", h.What, h.Time)
				}
				rows = rows[at+1:]
			}
		})
	}
}

// checkShortLog compares the log of a run with its verbose log, and returns the short one.
func checkShortLog(t *testing.T, p *grader.Program, result *grader.TestResult, run *grader.RunResult) *recording.Log {
	logOf := func(verbose bool) *recording.Log {
		log, err := recording.NewLog(t.Context(), p, result, run, recording.LogOptions{Verbose: verbose})
		if err != nil {
			t.Fatal(err)
		}
		return log
	}
	test, err := p.Lab().Test(result.Part, result.Name)
	if err != nil {
		t.Fatal(err)
	}
	short, verbose := logOf(false), logOf(true)
	all, _ := expandLog(verbose)
	expanded, withoutReplicas := expandLog(short)

	checkRowOrder(t, "the log", withoutReplicas, all)
	for node := range test.Servers {
		isElsewhere := func(r recording.LogRow) bool { return r.Node != node }
		checkRowOrder(t, fmt.Sprint("server ", node), slices.DeleteFunc(slices.Clone(expanded), isElsewhere), all)
	}

	// Only the messages and the other variables of Raft are left to the verbose log.
	shown, isOfLock := map[string]int{}, hasLocks(short)
	for _, r := range expanded {
		shown[identifyRow(r)]++
	}
	for _, r := range all {
		isOptional := r.Kind == recording.MessageRow || (r.Kind == recording.ChangeRow && (!r.Step.InService || isOfLock))
		if shown[identifyRow(r)]--; shown[identifyRow(r)] < 0 && !isOptional {
			t.Fatalf("the log lacks the row %s", identifyRow(r))
		}
	}

	for _, r := range short.Rows {
		for _, other := range r.Others {
			if size := test.Config.GroupSize; size > 0 && other/size != r.Node/size {
				t.Fatalf("the row %s joins server %d of another group", identifyRow(r), other)
			}
		}
	}
	return short
}

// hasLocks reports whether a log is about a lock, and so leaves out the variables of the service below it.
func hasLocks(log *recording.Log) bool {
	return slices.ContainsFunc(log.Rows, func(r recording.LogRow) bool { return strings.HasPrefix(r.Text.En, "calls Acquire(") })
}

// expandLog returns the rows that a log stands for, without its notes. The second list lacks the changes of the servers
// in LogRow.Others.
func expandLog(log *recording.Log) (all, withoutReplicas []recording.LogRow) {
	for _, row := range log.Rows {
		for _, r := range row.Expand() {
			if r.Kind == recording.NoteRow {
				continue
			}
			all = append(all, r)
			if !slices.Contains(row.Others, r.Node) {
				withoutReplicas = append(withoutReplicas, r)
			}
		}
	}
	return all, withoutReplicas
}

func identifyRow(r recording.LogRow) string {
	return fmt.Sprintf("%q of node %d at %d, step %v", r.Text.En, r.Node, r.Time, r.Step)
}

// checkRowOrder checks that `all` has the rows, in the same order.
func checkRowOrder(t *testing.T, whose string, rows, all []recording.LogRow) {
	for _, row := range rows {
		at := slices.IndexFunc(all, func(r recording.LogRow) bool {
			return r.Step == row.Step && r.Time == row.Time && r.Node == row.Node && r.Text == row.Text
		})
		if at < 0 {
			t.Fatalf("%s has the row %s, which -v lacks or has earlier", whose, identifyRow(row))
		}
		all = all[at+1:]
	}
}

// checkLogFaults checks that each crash, restart and freeze, and each message that the test drops, has a separate row.
// A sweep must also show its rounds, and the arrival of each message that it delays.
func checkLogFaults(t *testing.T, log *recording.Log, trace *sim.Trace, isSweep bool) {
	isFault, rounds := map[int]bool{}, 0
	for _, r := range log.Rows {
		if r.Kind == recording.FaultRow && r.Step.IsKnown() {
			isFault[r.Step.Record] = true
		} else if r.Kind == recording.FaultRow {
			rounds++
		}
	}
	if isSweep && rounds == 0 {
		t.Error("the log of a sweep has no round")
	}

	const heldFor = 15 * sim.Millisecond // the network of a sweep is much faster
	sent := map[uint64]int{}
	for i, r := range trace.Records {
		want := -1 // the record that must have a row
		switch {
		case r.Kind == sim.RecSend:
			sent[r.ID] = i
		case r.Kind == sim.RecCrash, r.Kind == sim.RecFreeze, r.Kind == sim.RecBoot && r.ID > 1:
			want = i
		case r.Kind == sim.RecDrop && r.Name == sim.DropAsked:
			want = sent[r.ID]
		case r.Kind == sim.RecReceive && isSweep && max(r.Node, r.Peer) >= log.Servers:
			if r.T-trace.Records[sent[r.ID]].T > heldFor {
				want = i
			}
		}
		if want >= 0 && !isFault[want] {
			t.Fatalf("the log has no row for the fault in record %d: %+v", i, r)
		}
	}
}

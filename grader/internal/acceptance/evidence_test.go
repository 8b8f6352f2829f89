package acceptance

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
)

// For each of these buggy programs, the default report must show the clues that help a student find the bug, and must
// leave out misleading clues.
func TestReportsShowTheirEvidence(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		program, lab, tests string
		// Regular expressions that the report must match (has) and must not match (lacks). White space in the report
		// is collapsed to single spaces first.
		has, lacks string
	}{
		{"restart-changes-term", "raft", "^compaction/",
			`in readPersist .* 37 │ .* after a restart, log\[0\].Term is \d+`, `comes from|decides`},
		{"vote-cleared-later", "raft", "election/(many|duels)", `54 │ rf.votedFor = nobody`, `decides`},
		{"panic-waits-for-lock", "raft", "agreement/(basic|rejoin)$", `has panicked.* Stack .*sender.*replication.go:120`,
			`eadlock|▶`},
		{"leader-calls-itself", "raft", "agreement/(basic|rejoin)$",
			`in sendEntries .*rf.sendTo\(peer\).* in sendTo .* in entry.*✗ 186 │.*` +
				` server 0's .*nextIndex\[0\] \d→0 \(\S*replication.go:171\)`, `snapshot|Stack`},
		{"bugs/lock-held-while-applying", "raft", "compaction/(basic|install)$",
			`takes the lock .* rf.applyCh <- msg waits to send on rf.applyCh`, `held since`},
		{"entries-copied-into-nothing", "raft", "agreement/(basic|rejoin)$",
			`gives index 1 to 100 server 0's log.len 1→2 .*Entries:\[\].*replication.go:\d+, built at line 140.* similar calls: \d+ more`, `Write this next|in the last|gets-(nothing|anything)`},
		{"index-and-term-swapped", "raft", "agreement/(basic|rejoin)$",
			`gives index 2 to 200 server 0's log.len 2→3 .*PrevLogIndex:1 PrevLogTerm:2.*replication.go:\d+, built at line 139.*Success:false`, `refuses an entry`},
		{"kv-repeat-not-answered", "kvraft", "service/one_key",
			`misses-result\(\d+, Do\).* in Do .* 71 │.* in applier .* 101 │` +
				`.* client \d (Put|Append).* has been waiting .* requests without a reply`, `decides|never be committed|core\.`},
		{"only-the-leader-commits", "raft", "agreement/(basic|follower)",
			`^agreement/basic .* failed: .*\(same check fails in 1 more test\).* Expected 3 servers .* Agreement, .* --run agreement/basic`,
			`sleeps|took too long|--verbose`},
		{"submit-waits-one-second", "kvraft", "rsm/(basic|leader_partition)",
			`: Submit returned too early: .*Expected Submit waits until .* Found the last one returned after 1000 ms`,
			`sleeps|took too long`},
		{"shard-without-duplicates", "shardkv", "shards/(unreliable|static)",
			`Fetch\{.*Last:\{\}.*Data\["\d"\] .*adds it to the value a second time`,
			`snapshot|` + markedRow},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			p := setup{
				Dir: ".", Files: programNamed(t, c.program), Lab: labNamed(t, c.lab).Files(),
				OnReference: c.lab == "kvraft",
			}.mustBuild(t)
			res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile(c.tests), FailFast: true})
			if err := explain.Failures(t.Context(), p, res, explain.Options{Causes: true, Variables: c.lab == "kvraft"}); err != nil {
				t.Fatal(err)
			}

			var shown strings.Builder
			report.New(&shown, report.Options{Hints: 1, Width: 100, State: true}).Result(allWithIDs(res))
			text := strings.Join(strings.Fields(shown.String()), " ")
			if !regexp.MustCompile(c.has).MatchString(text) || regexp.MustCompile(c.lacks).MatchString(text) {
				t.Fatalf("want %s and not %s:\n%s", c.has, c.lacks, &shown)
			}

			// If an instructor hides source lines from students, the report's timeline must not mention any .go file.
			for _, step := range view.WithoutLines(report.FixFirst(res)).Failure.Steps {
				if strings.Contains(fmt.Sprintf("%+v", step), ".go:") {
					t.Errorf("a course that withholds lines shows %+v", step)
				}
			}
		})
	}
}

// Record reads the servers' variables after every step of a run, and RecordOnDemand reads them only when asked. Both
// must give the same values.
func TestVariablesOnDemandAreTheSame(t *testing.T) {
	t.Parallel()
	p := setup{Dir: "../../testdata/correct"}.mustBuild(t)
	run := grader.Run{Part: "persistence", Test: "churn", Seed: 1}
	whole, err1 := recording.New(t.Context(), p, run, 0)
	lazy, err2 := recording.OnDemand(t.Context(), p, run)
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}

	last := len(whole.Steps)
	if len(lazy.Steps) != last || lazy.Steps[0].Changes != nil {
		t.Fatalf("got %d steps, want %d without changes", len(lazy.Steps), last)
	}

	crash := slices.IndexFunc(whole.Steps, func(s recording.Step) bool { return s.Down })
	for _, n := range []int{last, crash, crash + 1, last / 2, 1} {
		if !reflect.DeepEqual(lazy.State(n), whole.State(n)) || !reflect.DeepEqual(lazy.Steps[n-1], whole.Steps[n-1]) {
			t.Errorf("step %d of %d differs:\n%+v\n%+v", n, last, lazy.Steps[n-1], whole.Steps[n-1])
		}
	}
}

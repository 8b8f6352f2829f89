package acceptance

import (
	"regexp"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/sim"
)

// Students can change the course's Config and Key2Shard. The scripts must still reach a verdict, but never by guessing.
func TestUnusualShardsGetAVerdict(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, tests string
		want        grader.Status
	}{
		{"shards-in-a-slice", "^controller/(basic|multi|minimal|concurrent|rebalance)$", grader.Passed},
		{"shards-never-made", "^controller/(basic|concurrent|rebalance)$", grader.Failed},
		{"shard-by-first-byte", "^recovery/sweep_leave$", grader.Passed},
		// If these keys had no owner, the tests would pass without checking them.
		{"shard-out-of-range", "^shards/(second_group|groups_down)$", grader.NotGraded},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := setup{Dir: writeCase(t, c.name), Lab: labNamed(t, "shardkv").Files()}.mustBuild(t)
			res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile(c.tests), Seeds: 1})
			for _, part := range res.Parts {
				for _, test := range part.Tests {
					if test.Status != c.want {
						t.Errorf("%s is %s, want %s: %+v", test.Name, test.Status, c.want, test.Failure)
					}
				}
			}
		})
	}
}

// A stall that another client's writes cure is only advice. But the servers keep polling while the test waits in
// silence, so a wait late in a run could use up the CPU budget, which does cost points.
func TestSilenceDoesNotProlongARun(t *testing.T) {
	t.Parallel()
	// A new leader of group 100 is idle until a client writes, except for the first leader.
	files := fromProgram("correct/shardkv-2024").with(
		`if term != led \{ // Raft commits`,
		`if term != led && term > 1 && kv.gid == 100 {
			for before := writes; writes < before+2; {
				time.Sleep(50 * time.Millisecond)
			}
		}
		$0`,
		`func \(kv \*ShardKV\) Do\(.*\{`, "var writes float64\n\n$0\n\tif len(args.Value) > 0 { writes++ }",
	)
	p := setup{Dir: ".", Files: files(t), Lab: labNamed(t, "shardkv").Files()}.mustBuild(t)
	res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^shards/interrupted$"), Seeds: 4})
	if f := firstFailure(res); f != nil {
		t.Fatalf("the service fails: %s", f.Message)
	}

	const longest = 19 * sim.Second // A real service that polls and logs a lot can use up its budget soon after this.
	advice := 0
	for _, run := range res.Parts[0].Tests[0].Runs {
		advice += len(run.Harmless)
		if run.Virtual > longest {
			t.Errorf("seed %d takes %v of virtual time, want at most %v", run.Seed, run.Virtual, longest)
		}
	}
	if advice == 0 {
		t.Error("no run gives advice about the stall")
	}
}

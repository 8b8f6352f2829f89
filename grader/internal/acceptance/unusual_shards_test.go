package acceptance

import (
	"regexp"
	"testing"

	"github.com/raftlab/raftlab/grader"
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

package acceptance

import (
	"regexp"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/sim"
)

// If a run fails after 8 s of virtual time or more, the test's remaining seeds would probably stall too. The grader
// therefore skips those seeds, and reports how many it skipped. It skips nothing after a quick failure, or if the
// number of seeds was set explicitly. The verdict is the same in all cases.
func TestAStalledRunSkipsTheRemainingSeeds(t *testing.T) {
	t.Parallel()
	// The first edit makes the server hang by removing an Unlock. The second makes it fail quickly with a wrong reply.
	hung := [2]string{"kv.waiting[index] = w\n\tkv.mu.Unlock()\n", "kv.waiting[index] = w\n"}
	wrong := [2]string{"*reply = <-w.ch", "*reply = <-w.ch\n\treply.Version++"}

	for _, x := range []struct {
		edit       [2]string // the old and the new text in the server
		seeds      int       // 0 for the test's default
		runs, left int       // the expected numbers of executed and skipped runs
	}{{hung, 0, 1, 1}, {hung, 2, 2, 0}, {wrong, 0, 2, 0}} {
		for _, workers := range []int{1, 2} {
			r := grade(t, setup{
				Dir: ".", Files: editedService(t, x.edit[0], x.edit[1]), Lab: labNamed(t, "kv").Files(),
				OnReference: true, Match: regexp.MustCompile("^service/basic$"), Seeds: x.seeds, Workers: workers,
			})

			test := r.Parts[0].Tests[0]
			if test.Status != grader.Failed {
				t.Errorf("%q: Status = %s, want %s", x.edit[1], test.Status, grader.Failed)
			} else if test.Failure.Seed != 1 {
				t.Errorf("%q: Failure.Seed = %d, want 1", x.edit[1], test.Failure.Seed)
			}
			if test.Points != 0 {
				t.Errorf("%q: Points = %g, want 0", x.edit[1], test.Points)
			}
			if len(test.Runs) != x.runs || test.SkippedRuns != x.left {
				t.Errorf("%q, %d seeds: %d runs and %d left out, expected %d and %d",
					x.edit[1], x.seeds, len(test.Runs), test.SkippedRuns, x.runs, x.left)
			}
			if long := test.Runs[0].Virtual >= 8*sim.Second; long != (x.edit == hung) {
				t.Errorf("%q: the first run took %g s", x.edit[1], float64(test.Runs[0].Virtual)/1e9)
			}
		}
	}
}

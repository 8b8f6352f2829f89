package acceptance

import (
	"regexp"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
)

// The kit is raftlab's framework code, which is compiled into each student's server. Go may switch goroutines inside
// the kit at any allocation that starts or assists a garbage collection. If that corrupted the kit's state, a correct
// server would be blamed for a panic or for changing the framework.
func TestKitSurvivesGarbageCollections(t *testing.T) {
	t.Parallel()
	lab := fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "own", parts = ["p.star"])`)},
		"p.star": {Data: []byte(`part("p", points = 1)
def boots(c):
    c.sleep(20 * ms)
test(boots)`)},
	}

	p := setup{Dir: writeCase(t, "collects-garbage-in-the-kit"), Lab: lab}.mustBuild(t)
	test := mustGrade(t, p, grader.Spec{Seeds: 100}).Parts[0].Tests[0]
	for _, run := range test.Runs {
		if run.Status == grader.Failed {
			out, err := p.Run(t.Context(), grader.Run{Part: "p", Test: "boots", Seed: run.Seed})
			if err != nil {
				t.Fatal(err)
			}
			t.Errorf("seed %d: %v", run.Seed, out.Failure.Message)
		}
	}
}

// The kit copies each snapshot of an rsm. If those copies kept the garbage collector from starting, a loop that takes
// snapshots and drops them would run out of memory.
func TestDroppedSnapshotsAreCollected(t *testing.T) {
	t.Parallel()
	checkAllPass(t, grade(t, setup{
		Dir: writeCase(t, "rsm-snapshots-without-sleeping"), Lab: labNamed(t, "kvraft").Files(),
		Match: regexp.MustCompile("^rsm_snapshots/bursts$"), Seed: 3, Seeds: 1, // a run in which the loop spins for long
	}))
}

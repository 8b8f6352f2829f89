package acceptance

import (
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/debug"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// The debugger runs all servers in one process. Each must still save to its own disk, and get the tester's habits.
func TestTheNativeDebuggerRepeatsRestartsInACheckout(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	dir := writeCase(t, "type-registered-in-persist")
	checkNativeRun(t, labNamed(t, ""), dir, grader.Run{Part: "compaction", Test: "init", Seed: 1})
}

func TestTheNativeDebuggerRepeatsFreezes(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	lab, err := grader.ReadLab(fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "l", parts = ["p.star"])`)},
		"p.star": {Data: []byte(`part("p", points = 1)
def freezes(c):
    for duration in [10 * ms, 1 * s] * 3:
        leader = c.wait_leader()
        c.freeze(leader, duration)
        c.start(leader, c.command())
        c.commit()
test(freezes)`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	checkNativeRun(t, lab, "../../testdata/correct", grader.Run{Part: "p", Test: "freezes", Seed: 1})
}

func checkNativeRun(t *testing.T, lab *grader.Lab, dir string, run grader.Run) {
	t.Helper()
	s, err := debug.Prepare(t.Context(), lab, submission.Source{Dir: dir}, run,
		build.Options{ModuleDir: testkit.ModuleCache(t)})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()

	if _, exactly := s.Same(); !exactly || s.Native.Failure != nil {
		t.Errorf("want the sandbox's passing run, got another, with the failure %+v", s.Native.Failure)
	}
}

package acceptance

import (
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/live"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// The debugger runs all servers in one process. Each must still save to its own disk, and get the tester's habits.
func TestTheNativeDebuggerRepeatsRestartsInACheckout(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	src := submission.Source{Dir: writeCase(t, "type-registered-in-persist")}
	run := grader.Run{Part: "compaction", Test: "init", Seed: 1}
	s, err := live.Prepare(t.Context(), labNamed(t, ""), src, run, build.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()

	if _, exactly := s.Same(); !exactly || s.Native.Failure != nil {
		t.Errorf("want the sandbox's passing run, got another, with the failure %+v", s.Native.Failure)
	}
}

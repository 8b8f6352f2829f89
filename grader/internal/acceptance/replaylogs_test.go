package acceptance

import (
	"fmt"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Each command that a correct server applies must be at that index of the replay's log.
func TestReplayLogsHoldTheAppliedCommands(t *testing.T) {
	t.Parallel()
	for _, dir := range []string{"correct", "variants/beginner", "variants/pure"} {
		t.Run(dir, func(t *testing.T) {
			p := setup{Dir: "../../testdata/" + dir}.mustBuild(t)
			for _, run := range []grader.Run{
				{Part: "agreement", Test: "old_leader", Seed: 1},
				{Part: "compaction", Test: "install_crash", Seed: 1},
			} {
				checkReplayLogs(t, p, run)
			}
		})
	}
}

// The grader can't identify the actor's log, so the replay must not show one.
func TestReplayOmitsAnUnidentifiedLog(t *testing.T) {
	t.Parallel()
	p := setup{Dir: "../../testdata/variants/actor"}.mustBuild(t)
	rec, err := recording.New(t.Context(), p, grader.Run{Part: "agreement", Test: "old_leader", Seed: 1}, 0)
	if err != nil {
		t.Fatal(err)
	}
	v, err := rec.VariablesWithLogs(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if len(v.Logs) > 0 {
		t.Errorf("the replay has the logs %v", v.Logs)
	}
}

func checkReplayLogs(t *testing.T, p *grader.Program, run grader.Run) {
	rec, err := recording.New(t.Context(), p, run, 0)
	if err != nil {
		t.Fatal(err)
	}
	v, err := rec.VariablesWithLogs(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	type slot struct{ server, index int }
	commands := map[slot]string{}
	bases := map[int]int{}
	changes := v.Logs
	for at, r := range decodeTrace(t, rec.Outcome.Trace).Records {
		for ; len(changes) > 0 && changes[0].Record <= at; changes = changes[1:] {
			c := changes[0]
			bases[c.Server] = int(c.Base)
			for i, e := range c.Entries {
				commands[slot{c.Server, int(c.From) + i}] = e.Command
			}
		}

		// A server can receive an entry, apply it and move it into a snapshot within one step.
		if r.Kind == sim.RecApply && int(r.Index) > bases[r.Node] {
			command, _ := wire.ParseCommand(r.Data)
			want := fmt.Sprintf("%.20s", fmt.Sprint(command))
			if got := commands[slot{r.Node, int(r.Index)}]; got != want {
				t.Fatalf("%s: server %d applies %v at index %d, but its log shows %q", run.Test, r.Node, want, r.Index, got)
			}
		}
	}
}

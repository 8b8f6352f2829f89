package student

import (
	"context"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/evidence"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
)

// run runs a command line in the folder. It may end with a failed test, but not with an error.
func (s *searchFolder) run(line string) {
	s.t.Helper()
	var out strings.Builder
	args := append(strings.Fields(line), "--lang", "en")
	c := &Commands{Session: session.New(args, &out, &out)}
	defer c.Close()

	root := &cobra.Command{Use: "grade", SilenceErrors: true, SilenceUsage: true}
	c.SetUpGrading(root)
	root.PersistentFlags().AddFlagSet(c.CommonFlags())
	root.AddCommand(c.SoakCommand(), c.RaceCommand(), c.HuntCommand())
	root.SetArgs(args)
	if err := root.ExecuteContext(s.t.Context()); err != nil && c.ExitCode(err) != session.ExitFailed {
		s.t.Fatalf("grade %s: %v\n%s", line, err, &out)
	}
}

// stored returns the evidence for the code that has passed.
func (s *searchFolder) stored() evidence.Record { return s.g.evidenceStore(s.last.program).Read() }

func TestSingleCommandsAddToOneCount(t *testing.T) {
	const test = "election/initial"
	s := watchCopy(t, "correct", test)
	s.pass()
	s.run("soak " + test + " --seed 3 --seeds 3")
	s.run(test + " --seed 5 --seeds 2")
	s.run("race " + test + " --seed 9")
	s.run("hunt --scenarios 2")
	s.run("hunt --scenarios 1")
	s.run("hunt --scenarios 1 --seed 2")

	var want evidence.Record
	want.Add(evidence.Passed, evidence.Series{Method: evidence.Seeds, Name: test}, 1, 1)
	want.Add(evidence.Passed, evidence.Series{Method: evidence.Seeds, Name: test}, 3, 6)
	want.Add(evidence.Passed, evidence.Series{Method: evidence.Races, Name: test}, 9, 9)
	want.Add(evidence.Passed, evidence.HuntSeries(1), 0, 1)
	want.Add(evidence.Passed, evidence.HuntSeries(2), 0, 0)
	if d := cmp.Diff(want, s.stored()); d != "" {
		t.Errorf("the evidence differs (-want +got):\n%s", d)
	}
}

func TestEvidenceKeepsEachFailureExceptASecretOne(t *testing.T) {
	const test = "persistence/two_candidates" // it fails with each seed
	s := watchCopy(t, "example-bug", "election/initial")
	s.pass()
	check := func(t *testing.T, seed uint64, want bool) {
		record := s.stored()
		if got := record.Set(evidence.Failed, evidence.Series{Method: evidence.Seeds, Name: test}).Has(seed); got != want {
			t.Errorf("the evidence has the failure with seed %d: got %v, want %v", seed, got, want)
		}
	}

	t.Run("soak", func(t *testing.T) {
		s.run("soak " + test + " --seed 2 --seeds 1")
		check(t, 2, true)
	})
	t.Run("race", func(t *testing.T) {
		s.run("race " + test + " --seed 3")
		check(t, 3, true)
	})
	t.Run("an interrupted grading", func(t *testing.T) {
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		g := *s.g
		g.spec = grader.Spec{Match: matchExactly([]string{test}), Seed: 4, Seeds: 10_000}
		g.workers = 1
		g.showCause = func(*grader.TestResult) { interrupt() }
		if _, _, err := g.grade(ctx, quietProgress()); err == nil {
			t.Fatal("the grading wasn't interrupted")
		}
		check(t, 4, true)
	})
	t.Run("a secret seed", func(t *testing.T) {
		const course = "lab = 'raft'\nseeds.first = 987650\nfeedback.hide_seeds = true\n"
		if err := os.WriteFile("secret.toml", []byte(course), 0o666); err != nil {
			t.Fatal(err)
		}
		s.run("--course secret.toml " + test + " --seeds 1")
		check(t, 987650, false)
	})
}

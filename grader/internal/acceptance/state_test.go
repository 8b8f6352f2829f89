package acceptance

import (
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// revealingFields maps the names of some bugs in testdata/bugs to the server variable whose values reveal the bug.
var revealingFields = map[string]string{
	"always-truncates":             "log",
	"appends-without-looking":      "log",
	"applier-waits-before-looking": "lastApplied",
	"candidate-keeps-its-vote":     "votedFor",
	"command-not-sent":             "log",
	"commit-on-start":              "matchIndex",
	"conflict-hint-too-high":       "nextIndex",
	"decoded-over-a-value":         "votedFor",
	"heartbeat-to-itself":          "currentTerm",
	"install-acknowledged-too-far": "baseIndex",
	"install-not-saved":            "baseIndex",
	"leader-not-counted":           "commitIndex",
	"lock-held-during-call":        "mu",
	"log-saved-without-last":       "log",
	"match-from-next":              "matchIndex",
	"old-snapshot-rolls-back":      "lastApplied",
	"quorum-check-truncated":       "lastAnswer",
	"saved-every-fourth-entry":     "log",
	"snapshot-index-not-checked":   "baseIndex",
	"snapshot-saved-after-state":   "baseIndex",
}

// A report shows only a few of the servers' variables, and the variable that reveals the bug must be among them.
// Recording the variables must not change the run.
func TestStateTableHasTheRelevantField(t *testing.T) {
	t.Parallel()
	for _, name := range tier.Cases(6, slices.Sorted(maps.Keys(revealingFields))) {
		t.Run(name, func(t *testing.T) {
			b, want := bugNamed(t, name), revealingFields[name]
			files, err := b.Apply(os.DirFS("../../testdata/correct"))
			if err != nil {
				t.Fatal(err)
			}
			s := setup{Dir: ".", Files: files, Parts: []string{b.Part}, FailFast: true}
			p := s.mustBuild(t)
			res, err := grader.Grade(t.Context(), p, s.spec(), grader.Options{})
			if err != nil {
				t.Fatal(err)
			}
			failed := firstFailed(res)
			if failed == nil {
				t.Fatal("no test fails")
			}

			run := failed.Runs[len(failed.Runs)-1]
			rec, err := recording.New(t.Context(), p, grader.Run{Part: failed.Part, Test: failed.Name, Seed: run.Seed}, 0)
			if err != nil {
				t.Fatal(err)
			}
			if rec.Outcome.Run.Hash != run.Hash {
				t.Errorf("recording changed the run: hash %s, expected %s", rec.Outcome.Run.Hash, run.Hash)
			}

			rows, err := recording.FindState(t.Context(), p, failed)
			if err != nil {
				t.Fatal(err)
			}
			var shown []string
			for _, r := range rows {
				if r.Relevant {
					shown = append(shown, r.Field)
				}
			}
			if !slices.Contains(shown, want) {
				t.Errorf("%s: the table shows %q, expected %s among them", failed.Failure.Property, shown, want)
			}

			sampled, err := recording.SampleState(t.Context(), p, failed)
			if err != nil {
				t.Fatal(err)
			}
			onlyValues := cmpopts.IgnoreFields(grader.StateRow{}, "Changed", "Relevant")
			if d := cmp.Diff(rows, sampled, onlyValues); d != "" {
				t.Errorf("the sampled variables differ (-exact +sampled):\n%s", d)
			}
			if !slices.ContainsFunc(sampled, func(r grader.StateRow) bool { return r.Relevant && r.Field == want }) {
				t.Errorf("the sampled table lacks %s", want)
			}
		})
	}
}

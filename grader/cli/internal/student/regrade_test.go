package student

import (
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// gradeBug grades a few tests, of which some fail for example-bug. As in a terminal, the progress and the report go to
// the same output. The command seems to have started 1000 s ago.
func gradeBug(t *testing.T, dir string, asJSON bool) string {
	var out strings.Builder
	c := &Commands{Session: session.New([]string{"--lang", "en"}, &out, &out)}
	defer c.Close()
	c.JSON = asJSON
	c.Started = c.Started.Add(-1000 * time.Second)

	cmd := &cobra.Command{SilenceErrors: true, SilenceUsage: true}
	c.SetUpGrading(cmd, dir)
	cmd.SetArgs([]string{"--workers", "1", "--seeds", "5", "--run", "^persistence/(one_vote|two_candidates)$"})
	if err := cmd.ExecuteContext(t.Context()); !errors.Is(err, session.ExitWith(session.ExitFailed)) {
		t.Fatalf("ended with %v:\n%s", err, out.String())
	}
	c.WriteEnding()
	return out.String()
}

func TestFinalReportIgnoresTheLastFailures(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	dir := t.TempDir()
	lab, err := grader.OpenLab("raft")
	if err := errors.Join(err, os.CopyFS(dir, os.DirFS("../../../testdata/example-bug"))); err != nil {
		t.Fatal(err)
	}
	g := &grading{lab: lab, source: submission.Source{Dir: dir}}
	file := g.lastFailuresFile()
	defer os.Remove(file)

	// The pattern matches the progress before the report, the elapsed time, and the timing in JSON.
	varying := regexp.MustCompile(`(?s)^.*?\n── |  1\d\d\d(\.\d)? s\n|"timing": \{.*?\}`)
	keep := func(text string) func() { return func() { build.Keep(file, []byte(text)) } }
	for _, asJSON := range []bool{false, true} {
		os.Remove(file)
		first := gradeBug(t, dir, asJSON)
		if len(g.lastFailures()) != 2 {
			t.Fatalf("remembered %v, want a run of both tests", g.lastFailures())
		}
		if !asJSON && !regexp.MustCompile(`points, lab raft  1\d\d\d`).MatchString(first) {
			t.Errorf("the summary lacks the time since the command started:\n%s", first)
		}

		for name, prepare := range map[string]func(){
			"one test":       keep(`[{"part": "persistence", "test": "one_vote", "seed": 3}]`),
			"the other test": keep(`[{"part": "persistence", "test": "two_candidates", "seed": 2}]`),
			"stale":          keep(`[{"part": "gone"}, {"part": "persistence", "test": "one_vote", "seed": 99}]`),
			"another format": keep(`{"runs": 1}`),
			"damaged":        func() { os.WriteFile(file, []byte(`[{"pa`), 0o666) },
			"unwritable":     func() { os.Mkdir(file, 0o777) }, // unlike permissions, this also stops root
		} {
			os.Remove(file)
			prepare()
			again := gradeBug(t, dir, asJSON)
			if d := cmp.Diff(varying.ReplaceAllString(first, ""), varying.ReplaceAllString(again, "")); d != "" {
				t.Errorf("%s: the output differs from that of the first grading:\n%s", name, d)
			}
		}
	}
}

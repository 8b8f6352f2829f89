package acceptance

import (
	"os"
	"regexp"
	"testing"

	"github.com/raftlab/raftlab/grader"
)

// Some checks infer what a server can know: who can have voted for it, and who can have its entry. These
// tests give them correct servers and runs that make this hard.

// In these runs, GetState reports a term after the requests of the next term have gone out.
func TestLateGetStateIsNoFalseAlarm(t *testing.T) {
	t.Parallel()
	p := setup{Dir: ".", Files: os.DirFS(layCase(t, "sleeps-with-lock"))}.mustBuild(t)
	for _, s := range []grader.Spec{
		{Match: regexp.MustCompile("^persistence/figure8$")},
		{Match: regexp.MustCompile("^persistence/copies$"), Seed: 32, Seeds: 1},
	} {
		if e := firstFailure(mustGrade(t, p, s)); e != nil {
			t.Errorf("%v, seed %d: %v", s.Match, e.Seed, e.Message)
		}
	}
}

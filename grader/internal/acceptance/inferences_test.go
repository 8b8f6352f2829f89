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

// runScenario returns the failure of a program in a scenario, or nil.
func runScenario(t *testing.T, p *grader.Program, scenario string) *grader.Failure {
	t.Helper()
	r, err := grader.ReadScenario("scenario.star", []byte(scenario))
	if err != nil {
		t.Fatal(err)
	}
	p, run, err := r.On(p)
	if err != nil {
		t.Fatal(err)
	}
	out, err := p.Run(t.Context(), run)
	if err != nil {
		t.Fatal(err)
	}
	return out.Failure
}

// A command is started twice, applied once, and started again. Then its second entry is applied.
func TestSameCommandAgainIsNoFalseAlarm(t *testing.T) {
	t.Parallel()
	const scenario = `
def run(c):
    c.commit()
    l = c.wait_leader()
    rest = [i for i in range(3) if i != l]
    c.sleep(10 * ms)
    c.block(rest, l, "reply")
    for _ in range(2):
        c.start(l, 7)
        c.sleep(5 * ms)
    c.deliver(rest[0], l, "reply")
    c.sleep(1 * ms)
    c.start(l, 7)
    c.deliver(rest[0], l, "reply")
    c.sleep(5 * ms)

scenario(run, seed = 1, servers = 3, preempt = 0)
`
	if e := runScenario(t, setup{Dir: "testdata/correct"}.mustBuild(t), scenario); e != nil {
		t.Error(e.Message)
	}
}

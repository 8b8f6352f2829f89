package acceptance

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/hunt"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
)

// Two of the grader's safety checks draw conclusions from the flow of messages. One infers which servers may have
// voted for a leader, and the other infers which servers may store a log entry. This file looks for false positives of
// both checks, with correct servers that are very slow or that get the same command several times.

// This server is correct, but it sleeps while it holds its lock, which delays GetState. So GetState may report a term
// only after the server already sent requests for the next term. The runs must still pass.
func TestLateGetStateIsNoFalseAlarm(t *testing.T) {
	t.Parallel()
	p := setup{Dir: ".", Files: os.DirFS(writeCase(t, "sleeps-with-lock"))}.mustBuild(t)
	for _, s := range []grader.Spec{
		{Match: regexp.MustCompile("^persistence/figure8$")},
		{Match: regexp.MustCompile("^persistence/copies$"), Seed: 32, Seeds: 1},
	} {
		if e := firstFailure(mustGrade(t, p, s)); e != nil {
			t.Errorf("%v, seed %d: %v", s.Match, e.Seed, e.Message)
		}
	}
}

// runScenario runs a Starlark scenario on a program, and returns the failure, or nil if the run passes.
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

// The scenario creates three log entries with the same command, 7. The second entry commits just after the leader
// appends the third, which no follower has confirmed yet. The grader must not mistake this for a commit of the third
// entry.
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
	if e := runScenario(t, setup{Dir: "../../testdata/correct"}.mustBuild(t), scenario); e != nil {
		t.Error(e.Message)
	}
}

// slowDesign returns the named correct Raft with an extra goroutine that holds the lock nearly all the time. If the
// parameter `late` is true, Start and GetState also sometimes sleep for up to 400 ms after they release the lock.
func slowDesign(name string, late bool) source {
	s := design(name).with(
		`(?m)^const nobody .*$`, "$0\nfunc nap(ms int) { time.Sleep(time.Duration(1+rand.Intn(ms)) * time.Millisecond) }",
		`(?m)^\tgo rf\.applier\(\)$`, "$0\ngo func() { for { rf.mu.Lock(); nap(20); rf.mu.Unlock() } }()")
	if late {
		return s.with(`(?m)^func \(rf \*Raft\) (Start|GetState)\(.*\{$`, "$0\nif rand.Intn(4) == 0 { defer nap(400) }")
	}
	return s
}

// A leader crashes before it can commit a command. The next leader commits the command by appending a no-op entry.
// GetState is slow, so the grader sees the commit before it knows about the new leader. It must not report a
// violation.
func TestSlowNoOpIsNoFalseAlarm(t *testing.T) {
	t.Parallel()
	const scenario = `
def run(c):
    l = c.wait_leader()
    rest = [i for i in range(c.servers) if i != l]
    c.sleep(300 * ms)
    c.block(rest, l, "reply")
    c.isolate(rest[0])
    c.start(l, 7)
    c.sleep(100 * ms)
    c.crash(l)
    c.sleep(3 * s)

scenario(run, seed = %d, servers = 5, preempt = 0)
`
	p := setup{Dir: ".", Files: slowDesign("noop", false)(t)}.mustBuild(t)
	for _, seed := range []int{1, 10, 12, 32} {
		if e := runScenario(t, p, fmt.Sprintf(scenario, seed)); e != nil {
			t.Errorf("seed %d: %v", seed, e.Message)
		}
	}
}

// withEqualCommands returns the script of a random scenario that uses only three different commands. The script ends
// before the first liveness check, which a slow server need not pass.
func withEqualCommands(seed uint64) string {
	sc := hunt.Generate(seed, script.Service{}, true)
	rng := sim.NewRNG(seed, 0)
	end := slices.IndexFunc(sc.Actions, func(a hunt.Action) bool { return a.Op == hunt.EndFaults })
	sc.Actions = append(sc.Actions[:end], hunt.Action{Op: hunt.EndFaults}, hunt.Action{Op: hunt.Wait, Pause: 2 * sim.Second})
	for i := range sc.Actions {
		if a := &sc.Actions[i]; a.Op == hunt.Start {
			a.Value = int(rng.N(3))
			a.NoWait = rng.Chance(0.5)
		}
	}
	return sc.Script("", "")
}

// Slow but correct servers must violate no safety property in random scenarios. Use the flags -scenarios and -first to
// try more or different scenarios.
func TestSlowServersAreSafeInRandomScenarios(t *testing.T) {
	t.Parallel()
	for name, files := range map[string]source{
		"plain, late": slowDesign("plain", true), "noop": slowDesign("noop", false), "noop, late": slowDesign("noop", true),
		"early-commit": slowDesign("early-commit", false), "early-commit, late": slowDesign("early-commit", true),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: files(t)}.mustBuild(t)
			for i := range *scenariosFlag {
				scenario := withEqualCommands(hunt.ScenarioSeed(*firstFlag, i))
				if e := runScenario(t, p, scenario); e != nil && e.Kind == check.Safety {
					t.Errorf("scenario %d: %v\n%s", i, e.Message, scenario)
				}
			}
		})
	}
}

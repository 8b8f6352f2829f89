package acceptance

// This file tests targeted fault injection. A run can pass although a server did something that Raft forbids, such as
// confirming an entry before saving it. The grader then repeats the run and injects a fault, such as a crash, right
// after that action, so that the mistake causes real damage. The API calls the forbidden action a "wrong step", and
// the fault a "strike".

import (
	"bytes"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/recording"
)

// quietTests is a Starlark file with tests that make buggy servers break a rule of Raft. The tests are "quiet": they
// inject no fault that would turn the mistake into a safety or liveness violation. They load these helpers:
//
//   - next_scene ends all faults, and returns the servers with the leader first.
//   - hide holds back all messages to and from some servers.
//   - propose calls Start with a new command.
//   - offer is like propose, but also waits for a follower's reply.
const quietTests = `
load("raft/aim.star", "hide", "next_scene", "offer", "propose")

part("quiet", points = 1, uses = USES)

def commits(c):
    for _ in range(3):
        c.commit()

def old_request(c):
    l, f, third = next_scene(c)
    hide(c, third)
    for _ in range(2):
        offer(c, l, f)
    for back in range(4):
        c.repeat(l, f, back)
        c.sleep(5 * ms)

def old_leader(c):
    old = next_scene(c)[0]
    c.isolate(old)
    for _ in range(6):
        propose(c, old)
    c.commit()
    next_scene(c)

def old_log(c):
    l, f, third = next_scene(c)
    c.isolate(third)
    c.commit()
    c.block([l, f], range(3), "call")
    c.rejoin(third)
    c.sleep(2 * s)

def rivals(c):
    l, a, b = next_scene(c, commit = False)
    term = c.term(l)
    hide(c, range(3))
    c.wait_until(lambda: min(c.term(a), c.term(b)) > term)
    for candidate in [a, b]:
        c.deliver(candidate, l, "call", newest = True)
    c.sleep(20 * ms)

def forgets_term(c):
    old, f, third = next_scene(c)
    hide(c, old)
    propose(c, old)
    c.commit(servers = 2)
    c.restart(f)
    c.sleep(20 * ms)

def old_entry(c):
    first = next_scene(c)[0]
    c.isolate(first)
    propose(c, first)
    second = c.wait_leader()
    c.isolate(second)
    propose(c, second)
    c.restart(first)
    c.sleep(1 * s)
    c.rejoin(first)
    c.sleep(3 * s)

def snapshots(c):
    commits(c)
    for i in range(3):
        c.snapshot(i)
    c.sleep(20 * ms)

[test(t, seeds = 3, preempt = 0) for t in [commits, old_request, old_leader, old_log, rivals, forgets_term, old_entry, snapshots]]
test(commits, name = "walk", seeds = 3, preempt = 0)
test(commits, name = "mirrored", like = "TestBasicAgreeB", seeds = 3, preempt = 0)
`

// quietLab returns a lab that contains quietTests and the Raft lab's persistence tests. Both parameters are Starlark
// code. `uses` lists the Raft features that quietTests may rely on, such as ["log"]. `settings` contains additional
// arguments for the call of lab().
func quietLab(uses, settings string) fs.FS {
	return fstest.MapFS{
		"lab.star":   {Data: []byte(`lab(name = "quiet", parts = ["quiet.star", "raft/persistence.star"], ` + settings + `)`)},
		"quiet.star": {Data: []byte(strings.Replace(quietTests, "USES", uses, 1))},
	}
}

// Arguments for quietLab.
const (
	withTargetedFaults = `strikes = "raft/strike.star", only_harm = True`
	usesLog            = `["log"]`
	usesAll            = `["log", "disk", "snapshots"]`
)

// gradeQuietTest builds the named program, and grades it with one of the tests in quietTests.
func gradeQuietTest(t *testing.T, program, test string, lab fs.FS) (*grader.Program, *grader.TestResult) {
	p := setup{Dir: ".", Files: programNamed(t, program), Lab: lab}.mustBuild(t)
	res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^quiet/" + test + "$"), FailFast: true})
	return p, &res.Parts[0].Tests[0]
}

// A "strike" is a fault that the grader injects right after a server breaks a rule of Raft. Each kind of strike must
// make a server with a matching bug fail, and the report's statements about that failure must be true.
func TestEachTargetedFaultCausesAViolation(t *testing.T) {
	t.Parallel()
	for _, x := range []struct{ program, test, strike string }{
		{"bugs/repair-not-saved", "old_leader", "rely_on_server"},
		{"bugs/always-truncates", "old_request", "lose_entry"},
		{"bugs/append-answered-before-saved", "commits", "lose_memory"},
		{"bugs/snapshot-saved-after-state", "snapshots", "lose_memory"},
		{"bugs/vote-not-saved", "walk", "ask_again"},
		{"bugs-beginner/votes-twice", "rivals", "let_both_win"},
		{"bugs/vote-without-log-check", "old_log", "let_old_log_win"},
		{"bugs/term-not-restored", "forgets_term", "use_old_term"},
		{"bugs/commits-old-term", "old_entry", "let_other_log_win"},
	} {
		t.Run(x.program, func(t *testing.T) {
			t.Parallel()
			p, res := gradeQuietTest(t, x.program, x.test, quietLab(usesAll, withTargetedFaults))
			if run := res.Runs[len(res.Runs)-1]; run.Strike == nil || run.Strike.Name != x.strike {
				t.Fatalf("want a failure by %s, got %+v with %+v", x.strike, res.Failure, run.Strike)
			}
			for _, wrong := range checkStatements(t, p, res) {
				t.Error(wrong)
			}
		})
	}
}

// When a server breaks a rule of Raft, the grader normally injects a targeted fault to provoke a failure. In these
// cases it must not do so, and the test must pass:
//
//   - The lab defines no targeted faults, like the labs that earlier releases stored.
//   - The fault needs a restart, but this part of the lab doesn't require persistence yet.
//   - The test imitates one of MIT's tests.
//   - The lab allows the fault only in tests of another name.
//
// The last case is the control: the fault is injected, and the test fails.
func TestTargetedFaultsAreInjectedOnlyWhereAllowed(t *testing.T) {
	t.Parallel()
	for _, x := range []struct {
		name, program, test string
		lab                 fs.FS
		fails               bool
	}{
		{"no strikes", "bugs/repair-not-saved", "old_leader", quietLab(usesAll, ""), false},
		{"an earlier part", "bugs/append-not-saved", "commits", quietLab(usesLog, withTargetedFaults), false},
		{"a test of the course", "bugs/append-not-saved", "mirrored", quietLab(usesAll, withTargetedFaults), false},
		{"a strike for other tests", "bugs/vote-not-saved", "commits", quietLab(usesAll, withTargetedFaults), false},
		{"the part needs it", "bugs/append-not-saved", "commits", quietLab(usesAll, withTargetedFaults), true},
	} {
		_, res := gradeQuietTest(t, x.program, x.test, x.lab)
		wrong := slices.ContainsFunc(res.Runs, func(r grader.RunResult) bool { return len(r.WrongSteps) > 0 })
		if (res.Failure != nil) != x.fails || !wrong {
			t.Errorf("%s: the failure is %+v, and a wrong step was seen: %t", x.name, res.Failure, wrong)
		}
	}
}

// If the grader provoked a failure with a targeted fault ("strike"), every way to reproduce the failure must inject
// the same fault again.
func TestReplaysRepeatTargetedFaults(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	p, res := gradeQuietTest(t, "bugs/append-answered-before-saved", "commits", quietLab(usesAll, withTargetedFaults))
	failed := res.Runs[len(res.Runs)-1]
	if failed.Strike == nil {
		t.Fatalf("want a strike, got %+v", res.Failure)
	}
	same := func(how string, run grader.RunResult) {
		t.Helper()
		if run.Hash != failed.Hash || run.Strike == nil || *run.Strike != *failed.Strike {
			t.Errorf("%s gives the run %.8s with %+v, want %.8s with %+v", how, run.Hash, run.Strike, failed.Hash, failed.Strike)
		}
	}

	which := grader.Run{Part: res.Part, Test: res.Name, Seed: failed.Seed}
	out, err := p.Run(ctx, which)
	must(err)
	same("Run", out.Run)
	out, err = p.Repeat(ctx, which, out)
	must(err)
	same("Repeat", out.Run)
	rec, err := recording.New(ctx, p, which, 0)
	must(err)
	same("Record", rec.Outcome.Run)

	r, err := p.Reproducer(res)
	must(err)
	var file bytes.Buffer
	_, err = r.WriteTo(&file)
	must(err)
	r, err = grader.ReadReproducer(file.Bytes())
	must(err)
	replayed, _, err := explain.Replay(ctx, p, r)
	must(err)
	same("Replay", replayed.Runs[0])
	if c := replayed.Failure.Cause; c == nil || len(c.Lines) == 0 {
		t.Errorf("the cause is %+v, want lines. Unread: %v", c, replayed.Failure.Unread)
	}

	point, err := grader.FindPointOfNoReturn(ctx, p, r, grader.Options{})
	must(err)
	if point != nil {
		t.Errorf("a strike belongs to one schedule, but others were counted: %+v", point)
	}

	small, err := grader.Shrink(ctx, p, r, grader.Options{})
	must(err)
	if f := small.Test.Failure; f == nil || f.Property != r.Property {
		t.Errorf("the scenario ends with %+v, want %s", f, r.Property)
	}
}

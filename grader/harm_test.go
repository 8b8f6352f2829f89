package grader

// This file checks which violations fail a run, and which are only advice that costs no points. Each case runs a small
// Starlark script as a lab's test. If the lab sets only_harm, an assertion with harm = False gives only advice.
//
// A script can also pause the servers' goroutines, from c.hold_goroutines() until c.quiet(). Pauses can make even a
// correct server miss a deadline or send too many RPCs. The grader then repeats the run without pauses, and ignores
// ("excuses") the violation if the repetition passes. In identifiers, "hold" means such a pause.

import (
	"context"
	"fmt"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/internal/check"
)

// runInlineTest runs a Starlark test with the given body on the reference Raft, with seed 1. The string `settings` is
// added to the call of lab(), and `arguments` to the call of test(). The body may call outage(c, d), which drops all
// messages for the duration d.
func runInlineTest(ctx context.Context, settings, arguments, body string) (*Outcome, error) {
	lab, err := ReadLab(fstest.MapFS{
		"lab.star": {Data: fmt.Appendf(nil, `lab(name = "l", parts = ["p.star"], %s)`, settings)},
		"p.star": {Data: fmt.Appendf(nil, `part("p", points = 1)
def outage(c, d):
    c.network(link(loss = 1.0))
    c.spawn(lambda: [c.sleep(d), c.network(reliable)])
def t(c):
    %s
test(t, %s)`, body, arguments)},
	})
	if err != nil {
		return nil, err
	}
	return Reference(lab).Run(ctx, Run{"p", "t", 1})
}

func TestOnlyHarmFails(t *testing.T) {
	const onlyHarm, like = "only_harm = True", `like = "TestBasicAgreeB"`
	for _, c := range []struct {
		settings, arguments, body string
		failure, advice           check.Property
	}{
		{onlyHarm, "", `c.fail("Recovery", "x", harm = False)`, "", check.Recovery},
		{onlyHarm, "", `c.fail("Recovery", "x", harm = True)`, check.Recovery, ""},
		{onlyHarm, "", `c.fail("Recovery", "x", harm = False); c.fail("Agreement", "y")`, check.Agreement, ""},
		{"", "", `c.fail("Recovery", "x", harm = False)`, check.Recovery, ""},
		{onlyHarm, "", `c.budget("Work", "x", 2, 1, harm = False)`, "", check.Work},
		{"", "", `c.budget("Work", "x", 2, 1, harm = False)`, check.Work, ""},
		{ // harm = False doesn't apply to a failure in another thread of the test
			onlyHarm, "", `c.wait_leader(); c.spawn(c.fail, "Agreement", "y"); c.stable_leader(harm = False)`,
			check.Agreement, "",
		},
		// With only_harm, an election that takes longer than MIT allows costs no points, unless it takes over 20 s.
		// There is no such grace period if the script sets a timeout (`within`) or mirrors an MIT test (`like`).
		{onlyHarm, "", "outage(c, 1 * s); c.wait_leader()", "", ""},
		{onlyHarm, "", "outage(c, 6 * s); c.wait_leader()", "", check.LeaderElected},
		{onlyHarm, "", "outage(c, 11 * s); c.commit()", "", check.LeaderElected},
		{onlyHarm, "", "outage(c, 21 * s); c.commit()", check.LeaderElected, ""},
		{onlyHarm, "", "outage(c, 6 * s); c.wait_leader(within = 5 * s)", check.LeaderElected, ""},
		{onlyHarm, like, "outage(c, 6 * s); c.wait_leader()", check.LeaderElected, ""},
		{"", "", "outage(c, 6 * s); c.wait_leader()", check.LeaderElected, ""},
	} {
		out, err := runInlineTest(t.Context(), c.settings, c.arguments, c.body)
		if err != nil {
			t.Fatalf("%+v: %v", c, err)
		}

		var failure, advice check.Property
		if out.Failure != nil {
			failure = check.Property(out.Failure.Property)
		} else if v := out.Run.firstAdvice(); v != nil {
			advice = v.Property
		}
		if failure != c.failure || advice != c.advice {
			t.Errorf("%+v: found the failure %q and the advice %q", c, failure, advice)
		}
	}

	for _, body := range []string{`c.stable_leader(harm = "no")`, "c.commit(harm = False)"} {
		if _, err := runInlineTest(t.Context(), onlyHarm, "", body); err == nil {
			t.Errorf("%s is accepted", body)
		}
	}
}

func TestPausesExcuseOnlyDelaysAndCosts(t *testing.T) {
	const hold = "c.hold_goroutines(); "
	for _, c := range []struct {
		arguments, body string
		failure         check.Property
		// repeated is true if the grader must repeat the run without goroutine pauses, and report the failure of that
		// repetition.
		repeated bool
	}{
		{"", hold + `c.fail("Recovery", "x")`, check.Recovery, true},
		{"", hold + `c.fail("Recovery", "x", harm = False)`, "", false},
		{"", hold + `c.budget("RPC Budget", "x", 2, 1)`, check.RPCBudget, true},
		{"", hold + `c.fail("Apply Order", "x")`, check.ApplyOrder, false},
		{"", hold + `c.fail("No Panic", "x")`, check.NoPanic, false},
		{"", hold + `c.quiet(); c.fail("Recovery", "x")`, check.Recovery, false},
		{"", hold + `c.quiet(); c.fail("Work", "x")`, check.Work, false}, // the reference Raft has no goroutine to pause
		{"", hold + `c.hold_goroutines(False); c.fail("Recovery", "x")`, check.Recovery, false},
		// If a call such as wait_leader times out while goroutines are being paused, it gets a second try without
		// pauses. Afterwards, the pauses resume.
		{"", hold + "outage(c, 5 * s); c.wait_leader(within = 5 * s)", "", false},
		{"", hold + `outage(c, 3 * s); c.wait_leader(within = 5 * s); c.fail("Recovery", "x")`, check.Recovery, true},
		{"", hold + "outage(c, 8 * s); c.wait_leader(within = 5 * s)", check.LeaderElected, false},
		{"", hold + "outage(c, 30 * s); c.catch_up()", check.LeaderElected, false},
		{"", hold + "c.spawn(lambda: [c.sleep(3 * s), c.commit()]); c.wait_applied(1, within = 2 * s)", "", false},
		{"", hold + "c.wait_applied(1, within = 2 * s)", check.Agreement, false},
		{"", `c.isolate(0); c.commit(); c.quiet(); c.expect(c.last_applied(0) == c.last_applied(), "Recovery", "x")`, "", false},
		// With hold_every = N, every N-th seed gets goroutine pauses. These runs use seed 1.
		{"hold_every = 1", `c.fail("Recovery", "x")`, check.Recovery, true},
		{"hold_every = 2", `c.fail("Recovery", "x")`, check.Recovery, false},
	} {
		out, err := runInlineTest(t.Context(), "only_harm = True", c.arguments, c.body)
		if err != nil {
			t.Fatalf("%+v: %v", c, err)
		}

		var failure check.Property
		if out.Failure != nil {
			failure = check.Property(out.Failure.Property)
		}
		if failure != c.failure {
			t.Errorf("%+v: the failure's Property = %q, want %q", c, failure, c.failure)
		}
		if out.Run.NoHolds != c.repeated {
			t.Errorf("%+v: NoHolds = %t, want %t", c, out.Run.NoHolds, c.repeated)
		}
		if len(out.Run.Harmless) > 0 {
			t.Errorf("%+v: Harmless = %v, want none", c, out.Run.Harmless)
		}
	}
}

// The script requires that it ends within 3 s. With goroutine pauses, its wait of 2 s times out and gets a second try,
// so the script takes too long. Without pauses it ends in time, so the grader must ignore the violation.
func TestARunThatPassesWithoutPausesIsExcused(t *testing.T) {
	out, err := runInlineTest(t.Context(), "only_harm = True", "",
		`c.hold_goroutines(); c.wait_applied(1, within = 2 * s, harm = False); c.expect(c.now < 3 * s, "Recovery", "x")`)
	if err != nil {
		t.Fatal(err)
	}
	if out.Failure != nil || out.Run.Excused != check.Recovery || out.Run.NoHolds {
		t.Errorf("want the run with holds and its excuse, got %+v and the failure %+v", out.Run, out.Failure)
	}
}

func TestAwaitedMessagesAreStillInFlight(t *testing.T) {
	out, err := runInlineTest(t.Context(), "", "", `l = c.wait_leader(); a, b = (l + 1) % 3, (l + 2) % 3; c.sleep(1 * s)
    c.expect(c.wait_messages(a, b, 1 * s) == [], "Agreement", "followers talk to each other")
    m = c.wait_messages([a], l, 1 * s)[0]
    c.expect(sorted([m.source, m.target]) == sorted([a, l]), "Agreement", "another link")
    c.expect(c.intercept(m.source, m.target, "drop"), "Agreement", "it has arrived")`)
	if err != nil {
		t.Fatal(err)
	}
	if out.Failure != nil {
		t.Error(out.Failure.Message)
	}

	if _, err := runInlineTest(t.Context(), "", "", "c.wait_messages(0, 3, 1 * s)"); err == nil {
		t.Error("a node that doesn't exist is accepted")
	}
}

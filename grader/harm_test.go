package grader

import (
	"context"
	"fmt"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader/check"
)

// runClaim runs one test on our Raft. settings and arguments are for lab and test.
func runClaim(ctx context.Context, settings, arguments, body string) (*Outcome, error) {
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
		{ // the argument doesn't excuse another thread
			onlyHarm, "", `c.wait_leader(); c.spawn(c.fail, "Agreement", "y"); c.stable_leader(harm = False)`,
			check.Agreement, "",
		},
		{onlyHarm, "", "outage(c, 1 * s); c.wait_leader()", "", ""},
		{onlyHarm, "", "outage(c, 6 * s); c.wait_leader()", "", check.LeaderElected},
		{onlyHarm, "", "outage(c, 11 * s); c.commit()", "", check.LeaderElected},
		{onlyHarm, "", "outage(c, 21 * s); c.commit()", check.LeaderElected, ""},
		{onlyHarm, "", "outage(c, 6 * s); c.wait_leader(within = 5 * s)", check.LeaderElected, ""},
		{onlyHarm, like, "outage(c, 6 * s); c.wait_leader()", check.LeaderElected, ""},
		{"", "", "outage(c, 6 * s); c.wait_leader()", check.LeaderElected, ""},
	} {
		out, err := runClaim(t.Context(), c.settings, c.arguments, c.body)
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
		if _, err := runClaim(t.Context(), onlyHarm, "", body); err == nil {
			t.Errorf("%s is accepted", body)
		}
	}
}

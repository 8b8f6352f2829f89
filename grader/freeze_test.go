package grader

import (
	"testing"

	"github.com/raftlab/raftlab/internal/check"
)

func TestFreezesExcuseOnlyDelaysAndCosts(t *testing.T) {
	const freezeAll = "[c.freeze(i, 30 * s) for i in range(3)]; "
	for _, c := range []struct {
		body    string
		failure check.Property
	}{
		{`c.freeze(l); c.expect(c.wait_leader() != l and l not in c.reachable(), "Agreement", "x")`, ""},
		{`c.freeze(l, 30 * s); c.expect(c.start(l, 1) != None and c.now > 30 * s, "Agreement", "x")`, ""},
		{`c.freeze(l); c.restart(l); c.commit(servers = 3); c.expect(c.now < 5 * s, "Agreement", "x")`, ""},
		{`c.crash(l); c.expect(not c.freeze(l), "Agreement", "x")`, ""},
		{freezeAll + `c.calm(); c.commit(); c.expect(c.now < 5 * s, "Agreement", "x")`, ""},
		{freezeAll + "c.commit(servers = 3)", ""},
		{freezeAll + "c.catch_up()", ""},
		{freezeAll + "c.wait_applied(9, servers = 3)", check.Agreement},
		// c.freeze returns False in the repetition without freezes.
		{`c.expect(not c.freeze(l), "Work", "x")`, ""},
		{`c.expect(not c.freeze(l), "RPC Budget", "x")`, ""},
		{`c.freeze(l); c.fail("Work", "x")`, check.Work},
		{`c.expect(not c.freeze(l), "Recovery", "x")`, check.Recovery},
	} {
		out, err := runInlineTest(t.Context(), "", "", "l = c.wait_leader(); "+c.body)
		if err != nil {
			t.Fatalf("%s: %v", c.body, err)
		}

		var failure check.Property
		if out.Failure != nil {
			failure = check.Property(out.Failure.Property)
		}
		if failure != c.failure {
			t.Errorf("%s: found the failure %q, expected %q", c.body, failure, c.failure)
		}
	}
}

package acceptance

// This file tests how the clients of a key/value service execute the operations that a lab's test gives them.

import (
	"errors"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// clientLab returns a key/value lab with two clients and a single test, whose Starlark function has the given body.
func clientLab(body string) fstest.MapFS {
	return fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "own", extends = "kv", parts = ["p.star"])`)},
		"p.star": {
			Data: []byte("part(\"p\", points = 1)\ndef t(c):\n    " + strings.ReplaceAll(strings.TrimSpace(body), "\n", "\n    ") + "\ntest(t, clients = 2)\n"),
		},
	}
}

// A client executes its operations one at a time, in the order in which the Starlark script issued them, even with
// wait = False. Every case expects a failure: scripts that should run to the end finish with c.fail, to prove that
// they got there.
func TestAClientDoesOneThingAfterTheOther(t *testing.T) {
	t.Parallel()
	files := solutions.KV(t)
	for name, x := range map[string]struct{ body, property, message string }{
		"in order": {`
for i in range(5):
    c.append(0, "a", "<%d>" % i, wait = False)
c.append(0, "a", "!")
g = c.get(0, "a")
c.expect(g.value == "<0><1><2><3><4>!", "Agreement", "found " + g.value)
c.fail("Agreement", "as asked")`, "Agreement", "as asked"},
		"each client has its own line": {`
[c.cut(i, c.client(0)) for i in range(c.servers)]
c.append(0, "a", "x", wait = False)
c.append(1, "a", "y")
g = c.get(1, "a")
c.expect(g.value == "y", "Agreement", "found " + g.value)
c.fail("Agreement", "as asked")`, "Agreement", "as asked"},
		"what is before it does not end": {`
c.append(0, "a", "x")
[c.cut(i, c.client(0)) for i in range(c.servers)]
c.append(0, "a", "y", wait = False)
c.get(0, "a", within = 3 * s)`, "Client Progress", `client 0's Append("a", "y") has not returned, and the client's next operation has been waiting for 3000 ms`},
		"it does not end itself": {`
c.append(0, "a", "x")
[c.cut(i, c.client(0)) for i in range(c.servers)]
c.append(0, "a", "y", wait = False, within = 2 * s)
c.sleep(1999 * ms)
c.up(0)
c.sleep(9 * s)`, "Client Progress", `client 0's Append("a", "y") has not returned after 2000 ms`},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := tryGrade(t, setup{Dir: ".", Files: files, Lab: clientLab(x.body)})
			if err != nil {
				t.Fatal(err)
			}

			f := r.Parts[0].Tests[0].Failure
			if f == nil || f.Property != x.property || !strings.Contains(f.Message.En, x.message) {
				t.Errorf("expected %s: %s, found %+v", x.property, x.message, f)
			}
		})
	}
}

// A test that overlaps two operations of one clerk still runs, but the result tells the lab's author.
func TestOverlappingOperationsAreAMistakeOfTheLab(t *testing.T) {
	t.Parallel()
	files := solutions.KV(t)
	const begin = "c.get(0, 'a')\nfirst = c.spawn(c.get, 0, 'a')\nc.sleep(1 * us)\n"
	const overlap = `p.star:6: the test t calls Get("b") on client 0, whose Get("a") has not returned`
	for name, x := range map[string]struct{ body, want string }{
		"two threads":       {begin + "c.get(0, 'b')", overlap},
		"in the background": {begin + "c.get(0, 'b', wait = False); c.sleep(1 * s)", overlap},
		"two clients":       {begin + "c.get(1, 'b')", ""},
		"a new clerk":       {begin + "c.new_clerk(0)\nc.get(0, 'b')", ""},
		"a numbered clerk":  {begin + "c.use_clerk(0, 1)\nc.get(0, 'b')", ""},
		"after a join":      {begin + "first.join()\nc.get(0, 'b')", ""},
		"queued":            {"c.get(0, 'a', wait = False)\nc.get(0, 'b')", ""},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := tryGrade(t, setup{Dir: ".", Files: files, Lab: clientLab(x.body)})
			if err != nil {
				t.Fatal(err)
			}

			got := ""
			for _, mistake := range r.Undeclared() {
				got, _, _ = strings.Cut(mistake.En, ". ")
			}
			if got != x.want {
				t.Errorf("expected %q, found %q", x.want, got)
			}
		})
	}
}

// An operation on a client that doesn't exist or isn't running yet is an error in the lab's script. It must not count
// as a failure of the student's code.
func TestAClientThatIsNotUpIsAMistakeOfTheTest(t *testing.T) {
	t.Parallel()
	files := solutions.KV(t)
	for _, body := range []string{
		"c.append(0, \"a\", \"x\", wait = False)\nc.get(0, \"a\", within = 1)",
		`c.get(2, "a")`,
		`c.get(-1, "a", wait = False)`,
	} {
		_, err := tryGrade(t, setup{Dir: ".", Files: files, Lab: clientLab(body)})
		var e *script.Error
		if !errors.As(err, &e) || !strings.HasPrefix(e.Pos, "p.star:") || !strings.Contains(e.Error(), "client") {
			t.Errorf("%s: %v, expected a *script.Error in p.star", body, err)
		}
	}
}

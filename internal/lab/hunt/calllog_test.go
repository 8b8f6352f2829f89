package hunt

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
)

// recordFailure runs body as a Starlark test, which must fail. It returns the outcome, and the scenarios that a
// CallLog derives from the run.
func recordFailure(t *testing.T, f sim.Factory, body string) (*script.Outcome, []*Scenario) {
	t.Helper()
	src := "def run(c):\n    " + strings.ReplaceAll(strings.TrimSpace(body), "\n",
		"\n    ") + "\n\nscenario(run, seed = 7)\n"
	lab, test, err := script.LoadScenario("sc", []byte(src))
	if err != nil {
		t.Fatal(err)
	}

	var log CallLog
	out := lab.Run(test, script.RunConfig{Factory: f, Recorder: &log})
	if out.Err != nil || out.Violation == nil {
		t.Fatalf("expected a violation, found %v, error %v", out.Violation, out.Err)
	}
	return out, log.Scenarios(test, 0, out.Violation)
}

// A lab's test can fail by exceeding a budget, such as a limit on the number of RPCs. The scenario recorded from that
// run must contain the measuring expression, such as c.rpcs(). With the measured number in its place, the scenario
// would fail whichever actions are removed, so it could not be shrunk.
func TestRecordedBudgetIncludesItsMeasurement(t *testing.T) {
	// body is the Starlark code of a test, and line is text that the recorded scenario must contain.
	for name, x := range map[string]struct{ body, line string }{
		"a reading": {`
c.sleep(1 * s)
c.budget("RPC Budget", "RPCs", c.rpcs(), 3, "RPCs")`, `c.rpcs(), 3, "RPCs")`},
		"of one server": {`
c.sleep(1 * s)
c.budget("Log Size", "state", c.state_size(1), 1, "bytes")`, `c.state_size(1), 1, "bytes")`},
		"what was added": {`
c.sleep(1 * s)
a = c.bytes()
c.sleep(1 * s)
c.start(c.wait_leader(), 5)
c.sleep(1 * s)
c.budget("RPC Budget", "bytes", c.bytes() - a, 10, "bytes")`, `c.bytes() - before, 10, "bytes")`},
		"since the second reading": {`
c.bytes()
c.sleep(1 * s)
a = c.bytes()
c.sleep(1 * s)
c.budget("RPC Budget", "bytes", c.bytes() - a, 10, "bytes")`, `c.bytes() - before, 10, "bytes")`},
		"per second": {`
a = c.rpcs()
c.sleep(2500 * ms)
c.budget("RPC Budget", "RPCs a second", (c.rpcs() - a) / 2.5, 2, "RPCs")`, `(c.rpcs() - before) * s / (c.now - t), 2, "RPCs")`},
		"less what is forgiven": {`
a = c.rpcs()
c.sleep(3 * s)
c.budget("RPC Budget", "RPCs", c.rpcs() - a - 7, 2, "RPCs")`, `c.rpcs() - before - 7, 2, "RPCs")`},
	} {
		t.Run(name, func(t *testing.T) {
			out, candidates := recordFailure(t, referenceServers(), x.body)
			if s := candidates[0].Script("", ""); !strings.Contains(s, x.line) {
				t.Errorf("expected a line with %s, found\n%s", x.line, s)
			}

			again := candidates[0].Run(t.Context(), referenceServers())
			v, want := again.Violation, out.Violation
			if v == nil {
				t.Fatalf("the scenario has no Violation (error %v), want the test's: %v", again.Err, want)
			}
			got := check.Violation{Property: v.Property, Time: v.Time, Found: v.Found}
			if d := cmp.Diff(check.Violation{Property: want.Property, Time: want.Time, Found: want.Found}, got); d != "" {
				t.Errorf("the scenario's violation (-want +got):\n%s", d)
			}
		})
	}
}

// A budget check is left out if the recorder cannot tell how its value was measured. With the value as a constant, the
// scenario would fail on every server.
func TestUnexplainedBudgetIsNotRecorded(t *testing.T) {
	_, candidates := recordFailure(t, referenceServers(), `
c.sleep(1 * s)
c.rpcs()
c.budget("RPC Budget", "RPCs", 5.5, 2, "RPCs")`)
	if s := candidates[0].Script("", ""); strings.Contains(s, "budget") {
		t.Errorf("expected no budget in\n%s", s)
	}
}

// newSilentServer returns a server whose Start method never returns. It is a sim.Factory.
func newSilentServer(node, life int, seed uint64) sim.Server {
	s := referenceServers()(node, life, seed)
	if life == 0 {
		return s
	}
	return silentServer{s}
}

// silentServer drops the server's responses to requests from the test, such as Start.
type silentServer struct{ sim.Server }

func (s silentServer) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	n := len(fx)
	fx, deadline := s.Server.Step(now, ev, fx)
	return append(fx[:n], slices.DeleteFunc(slices.Clone(fx[n:]),
		func(e sim.Effect) bool { return e.Kind == sim.Respond })...), deadline
}

func TestScenarioWaitsForStartThatNeverReturns(t *testing.T) {
	out, candidates := recordFailure(t, newSilentServer, `
c.wait_leader()
c.crash(0)
c.restart(0)
c.sleep(1 * s)
c.start(0, 41, wait = False)
c.start(0, 42)`)

	// The last candidate contains the whole run, unlike the candidate that ends at c.wait_leader.
	sc := candidates[len(candidates)-1]
	s := sc.Script("", "")
	if !strings.Contains(s, "c.start(0, 42)\n") || !strings.Contains(s, "c.start(0, 41, wait = False)\n") ||
		strings.Contains(s, "c.start(0, 42, wait") {
		t.Errorf("expected 42 to be waited for, and 41 not:\n%s", s)
	}

	again := sc.Run(t.Context(), newSilentServer)
	v, want := again.Violation, out.Violation
	if v == nil {
		t.Fatalf("the scenario has no Violation (error %v), want the test's: %v\n%s", again.Err, want, s)
	}
	got := check.Violation{Property: v.Property, Server: v.Server}
	if d := cmp.Diff(check.Violation{Property: want.Property, Server: want.Server}, got); d != "" {
		t.Errorf("the scenario's violation (-want +got):\n%s\n%s", d, s)
	}
}

func ExampleCallLog() {
	var log CallLog
	log.Line(3, "c.crash(1)")
	log.Line(5, "c.start(0, 7, wait = False)")
	log.Line(9, "c.restart(1)")
	log.Line(5, "c.start(0, 7)") // replaces the line with "wait = False", as when Start never returns
	log.Line(4, "before = c.rpcs()")
	for _, l := range log.lines {
		fmt.Println(l.at, l.line)
	}
	// Output:
	// 3 c.crash(1)
	// 4 before = c.rpcs()
	// 5 c.start(0, 7)
	// 9 c.restart(1)
}

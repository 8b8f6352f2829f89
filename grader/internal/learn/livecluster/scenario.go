package livecluster

// This file translates the actions of a scenario, such as "crash S1", into the Starlark of tests, such as
// "c.crash(1)", where c is the cluster. It also records the calls of a test as actions.

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/lab/hunt"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/action"
)

// A Scenario is a configuration of the live cluster, and a list of actions in order of time.
type Scenario struct {
	// Setup is the configuration, written as the last line of a scenario file: for example, "scenario(run, seed = 1,
	// servers = 3)".
	Setup   string   `json:"setup"`
	Actions []Action `json:"gestures"`
	// ReadFrom is the time from which the servers' variables are read. Reading them is the slow part of a long run.
	ReadFrom sim.Time `json:"readFrom,omitempty"`
}

// An Action is one step of a scenario, such as crashing a server. It takes place after all events up to and including
// the time At.
//
// Line has one of two forms:
//
//   - A command of package action, such as "crash S1". Servers are called S0, S1, ..., clients C0, C1, ..., and "all"
//     means all servers. Messages can be selected only by number: "drop S0 S1 #2" drops the second message in flight
//     from S0 to S1. The commands timeOut, work, set and wait are not supported.
//   - A Starlark call that returns without waiting, such as "c.crash(1)".
//
// A scenario that was recorded from a lab's test may have to act between two events with the same time T. It then
// contains the line "c.until(T, steps = N)", which stops after the Nth event of the run.
type Action struct {
	At   sim.Time `json:"at"`
	Line string   `json:"line"`
}

func (a Action) isUntil() bool { return strings.HasPrefix(a.Line, "c.until(") }

// setupOf returns the settings of sc in the format of Scenario.Setup.
func setupOf(sc hunt.Scenario) string {
	file := strings.TrimSpace(sc.Script("", ""))
	return file[strings.LastIndexByte(file, '\n')+1:]
}

// test returns an empty test with the scenario's cluster configuration.
func (s Scenario) test() (*script.Test, error) {
	_, t, err := script.LoadScenario("story", []byte("def run(c):\n    pass\n"+s.Setup))
	return t, err
}

// File returns a scenario file for "grade replay" that runs s up to the given time.
func (s Scenario) File(until sim.Time) (string, error) {
	t, err := s.test()
	if err != nil {
		return "", err
	}

	var b strings.Builder
	b.WriteString("# A scenario from the website. Run it with: grade replay story.star FOLDER\n\ndef run(c):\n")
	for i, a := range s.Actions {
		if a.At > until {
			break
		}
		lines, err := nextLines(s.Actions[:i], a, t)
		if err != nil {
			return "", err
		}
		for _, line := range lines {
			fmt.Fprintf(&b, "    %s\n", line)
		}
	}

	fmt.Fprintf(&b, "    %s\n    c.no_busy_loop()\n\n%s\n", untilLine(until), s.Setup)
	return b.String(), nil
}

func untilLine(t sim.Time) string { return "c.until(" + script.DurationText(t) + ")" }

// nextLines returns the Starlark lines for one action: a wait until its time, and then the action itself. The list
// `earlier` contains the preceding actions of the scenario.
func nextLines(earlier []Action, a Action, t *script.Test) ([]string, error) {
	lines, err := translate(a.Line, t)
	if a.isUntil() {
		return lines, err
	}

	// Normally, a line c.until(a.At) comes first. Omit it if a is a Starlark call, and an earlier action at the same
	// time is one of these:
	//   - c.until, which may have stopped between two simultaneous events. Waiting again would run past that point.
	//   - c.gather, which collects a batch of events for a server. Waiting would end the batch.
	for _, e := range slices.Backward(earlier) {
		if e.At != a.At || !strings.HasPrefix(a.Line, "c.") {
			break
		}
		if e.isUntil() || strings.HasPrefix(e.Line, "c.gather(") {
			return lines, err
		}
	}
	return append([]string{untilLine(a.At)}, lines...), err
}

// translate returns the Starlark lines that perform an action such as "crash S1".
func translate(line string, t *script.Test) ([]string, error) {
	if strings.HasPrefix(line, "c.") {
		return []string{line}, nil
	}

	a, err := action.Parse(line)
	tr := &translation{test: t, err: err}
	if err == nil {
		tr.action(a)
	}
	if tr.err != nil {
		return nil, fmt.Errorf("%q: %w", line, tr.err)
	}
	return tr.lines, nil
}

// A translation collects the Starlark lines for one action, and keeps the first error.
type translation struct {
	test  *script.Test
	lines []string
	err   error
}

func (tr *translation) emit(format string, a ...any) {
	tr.lines = append(tr.lines, fmt.Sprintf(format, a...))
}

func (tr *translation) fail(why string) {
	if tr.err == nil {
		tr.err = errors.New(why)
	}
}

func (tr *translation) action(a action.Action) {
	switch a.Verb {
	case "crash":
		tr.crash(a)
	case "restart":
		tr.emit("c.restart(%d)", tr.server(a.Nodes[0]))
	case "healAll":
		tr.emit("c.heal()")
	case "cut", "heal":
		tr.links(a.Verb, a.Groups[0], a.Groups[1])
	case "partition":
		for i, from := range a.Groups {
			for k, to := range a.Groups {
				if i == k {
					tr.links("heal", from, to)
				} else {
					tr.links("cut", from, to)
				}
			}
		}
	case "drop", "delay", "duplicate":
		tr.intercept(a)
	case "propose":
		a.Value = strings.Join(strings.Fields(a.Value), " ")
		for _, value := range a.Values() {
			tr.emit("c.start(%d, %q, wait = False)", tr.server(a.Nodes[0]), value)
		}
	case "client":
		tr.clientOperation(a)
	default:
		tr.fail("the live cluster doesn't support this action")
	}
}

// nodeName returns the name of node n, such as "S0" or "C1". Clients have the node IDs after the servers.
func nodeName(n int, t *script.Test) string {
	if n < t.Servers {
		return "S" + strconv.Itoa(n)
	}
	return "C" + strconv.Itoa(n-t.Servers)
}

// node returns the ID of the named server or client.
func (tr *translation) node(name string) int {
	for n := range tr.test.Servers + tr.test.Clients {
		if nodeName(n, tr.test) == name {
			return n
		}
	}
	tr.fail("no such server or client")
	return 0
}

func (tr *translation) server(name string) int {
	n := tr.node(name)
	if n >= tr.test.Servers {
		tr.fail("expected a server")
	}
	return n
}

func (tr *translation) group(names []string) (nodes []int) {
	if slices.Equal(names, []string{"all"}) {
		for n := range tr.test.Servers {
			nodes = append(nodes, n)
		}
		return nodes
	}
	for _, name := range names {
		nodes = append(nodes, tr.node(name))
	}
	return nodes
}

// links emits c.cut or c.heal, depending on verb, for each link from one group to the other.
func (tr *translation) links(verb string, from, to []string) {
	for _, a := range tr.group(from) {
		for _, b := range tr.group(to) {
			if a != b {
				tr.emit("c.%s(%d, %d)", verb, a, b)
			}
		}
	}
}

func (tr *translation) crash(a action.Action) {
	switch n := tr.server(a.Nodes[0]); {
	case a.Effect == "":
		tr.emit("c.crash(%d)", n)
	case a.Before:
		tr.emit(`c.crash_on(%d, %q, "before")`, n, a.Effect)
	default:
		tr.emit(`c.crash_on(%d, %q, "after")`, n, a.Effect)
	}
}

// intercept translates an action that drops, delays or duplicates a message in flight.
func (tr *translation) intercept(a action.Action) {
	from := tr.node(a.Nodes[0])
	to := tr.node(a.Nodes[1])
	ms := int(a.Millis)
	switch {
	case a.Nth == 0:
		tr.fail("expected the number of a message, such as #1")
	case float64(ms) != a.Millis:
		tr.fail("expected whole milliseconds")
	case a.Verb == "drop":
		tr.emit(`c.intercept(%d, %d, "drop", skip = %d)`, from, to, a.Nth-1)
	default:
		tr.emit("c.intercept(%d, %d, %q, skip = %d, by = %d * ms)", from, to, a.Verb, a.Nth-1, ms)
	}
}

// clientOperation translates an operation such as get or put. It ignores the server that the action names, because the
// student's client code chooses the server itself.
func (tr *translation) clientOperation(a action.Action) {
	switch client := tr.node(a.Nodes[0]) - tr.test.Servers; {
	case a.Name == "acquire" || a.Name == "release":
		tr.emit(`c.%s(%d, "lock", wait = False)`, a.Name, client)
	case !slices.Contains([]string{"get", "put", "append"}, a.Name):
		tr.fail("unknown operation")
	case len(a.Args) == 0:
		tr.fail("expected a key")
	case a.Name == "get":
		tr.emit("c.get(%d, %q, wait = False)", client, a.Args[0])
	default:
		tr.emit("c.%s(%d, %q, %q, wait = False)", a.Name, client, a.Args[0], strings.Join(a.Args[1:], " "))
	}
}

// A callLog records what a lab's test does to the cluster, such as crashing a server or submitting a command. The
// learner can then replay these actions and continue by hand. It implements script.CallRecorder.
type callLog struct {
	actions []Action
	// pendingUntil is a call of c.until that makes a replay stop exactly where the lab's test is now. The method Line
	// inserts it before the next recorded action. It is the zero value if no such call is needed.
	pendingUntil Action
	lastUntil    Action // the last c.until that was added to actions
}

// faultMethods are the Starlark methods that change the cluster without waiting.
var faultMethods = []string{"crash", "restart", "crash_on", "disarm", "hold", "intercept", "calm", "cut", "heal", "isolate",
	"rejoin", "partition", "network", "reach", "pause_apply", "resume_apply", "snapshot", "goroutines",
	"block", "unblock", "deliver", "repeat", "gather", "hold_goroutines", "freeze", "thaw"}

func (l *callLog) Begin(sim.Time, string) {}
func (l *callLog) End(sim.Time)           {}

// Resume is called whenever the lab's test continues after waiting. If `midway` is true, the test continues between
// two events that have the same time. A replay then finds this point by `steps`, the number of events that all nodes
// handled so far.
func (l *callLog) Resume(at sim.Time, steps uint64, midway bool) {
	switch {
	case midway:
		l.pendingUntil = Action{at, fmt.Sprintf("c.until(%s, steps = %d)", script.DurationText(at), steps)}
	case l.lastUntil.isUntil() && l.lastUntil.At == at:
		// An earlier c.until stopped between two events with this same time. Another c.until is needed to let the
		// remaining events happen.
		l.pendingUntil = Action{at, untilLine(at)}
	default:
		l.pendingUntil = Action{}
	}
}

// Line is called with each Starlark call that the lab's test makes. It records faults, such as c.crash(1), and
// requests with wait = False.
func (l *callLog) Line(at sim.Time, line string) {
	method, _, _ := strings.Cut(strings.TrimPrefix(line, "c."), "(")
	if !slices.Contains(faultMethods, method) && !strings.HasSuffix(line, "wait = False)") {
		return
	}

	if l.pendingUntil.isUntil() && l.pendingUntil.At == at && l.pendingUntil != l.lastUntil {
		l.actions = append(l.actions, l.pendingUntil)
		l.lastUntil = l.pendingUntil
	}
	l.actions = append(l.actions, Action{at, line})
}

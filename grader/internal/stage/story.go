package stage

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/hunt"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// A Story is a cluster and what is done to it.
type Story struct {
	// Setup is the last line of a scenario file: scenario(run, seed = 1, servers = 3).
	Setup    string    `json:"setup"`
	Gestures []Gesture `json:"gestures"`
	// ReadFrom is when the stage begins to read variables, which is what makes a long run slow.
	ReadFrom sim.Time `json:"readFrom,omitempty"`
}

// A Gesture happens after all events up to its time. Its line is one of these, where nodes are
// called S0, S1, C0 and so on:
//
//	crash S [[before] save|send|apply]; restart S
//	cut N N; heal N N                  "all" for every server
//	partition A,B/C; healAll
//	drop N N #K; delay N N #K MS; duplicate N N #K MS
//	                                   the K-th oldest message in flight on that link
//	propose S TIMES VALUE
//	client C OPERATION - [ARGUMENTS]
//	c.METHOD(...)                      a line of a test that doesn't wait
type Gesture struct {
	At   sim.Time `json:"at"`
	Line string   `json:"line"`
}

// setupOf returns the Setup of a story with the settings of a scenario.
func setupOf(sc hunt.Scenario) string {
	file := strings.TrimSpace(sc.Script("", ""))
	return file[strings.LastIndexByte(file, '\n')+1:]
}

// test returns a test with the story's cluster.
func (s Story) test() (*script.Test, error) {
	_, t, err := script.LoadScenario("story", []byte("def run(c):\n    pass\n"+s.Setup))
	return t, err
}

// Scenario returns the story up to a time as a scenario file.
func (s Story) Scenario(until sim.Time) (string, error) {
	t, err := s.test()
	if err != nil {
		return "", err
	}
	var b strings.Builder
	b.WriteString("# A story from the page. Run it with: grade replay story.star FOLDER\n\ndef run(c):\n")
	for i, g := range s.Gestures {
		if g.At > until {
			break
		}
		lines, err := nextLines(s.Gestures[:i], g, t)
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

// nextLines returns the lines of a test that wait for a gesture's time and make it, after earlier gestures.
func nextLines(earlier []Gesture, g Gesture, t *script.Test) ([]string, error) {
	lines, err := translate(g.Line, t)
	for _, e := range slices.Backward(earlier) {
		if e.At != g.At || !strings.HasPrefix(g.Line, "c.") {
			break
		}
		if strings.HasPrefix(e.Line, "c.gather(") { // waiting would end it
			return lines, err
		}
	}
	return append([]string{untilLine(g.At)}, lines...), err
}

// translate returns the lines of a test that make a gesture.
func translate(gesture string, t *script.Test) ([]string, error) {
	if strings.HasPrefix(gesture, "c.") {
		return []string{gesture}, nil
	}
	w := &words{rest: strings.Fields(gesture), test: t}
	switch verb := w.next(); verb {
	case "crash":
		w.crash(w.server())
	case "restart":
		w.emit("c.restart(%d)", w.server())
	case "healAll":
		w.emit("c.heal()")
	case "cut", "heal":
		w.links(verb, w.nodes(w.next()), w.nodes(w.next()))
	case "partition":
		groups := strings.Split(w.next(), "/")
		for i, a := range groups {
			for k, b := range groups {
				w.links(map[bool]string{true: "heal", false: "cut"}[i == k], w.nodes(a), w.nodes(b))
			}
		}
	case "drop":
		w.emit(`c.intercept(%d, %d, "drop", skip = %d)`, w.node(w.next()), w.node(w.next()), w.number(1, 1e6)-1)
	case "delay", "duplicate":
		w.emit("c.intercept(%d, %d, %q, skip = %d, by = %d * ms)",
			w.node(w.next()), w.node(w.next()), verb, w.number(1, 1e6)-1, w.number(0, 1e6))
	case "propose":
		w.propose(w.server(), w.number(1, 1000))
	case "client":
		w.operate(w.node(w.next())-t.Servers, w.next())
	default:
		w.fail("unknown action")
	}
	if w.err != nil {
		return nil, fmt.Errorf("%q: %w", gesture, w.err)
	}
	return w.lines, nil
}

// words reads a gesture from left to right, and keeps the first error.
type words struct {
	rest  []string
	test  *script.Test
	lines []string
	err   error
}

func (w *words) emit(format string, a ...any) { w.lines = append(w.lines, fmt.Sprintf(format, a...)) }

func (w *words) fail(why string) {
	if w.err == nil {
		w.err = errors.New(why)
	}
}

func (w *words) next() string {
	if len(w.rest) == 0 {
		w.fail("too few words")
		return ""
	}
	word := w.rest[0]
	w.rest = w.rest[1:]
	return word
}

func (w *words) number(least, most int) int {
	n, err := strconv.Atoi(strings.TrimPrefix(w.next(), "#"))
	if err != nil || n < least || n > most {
		w.fail(fmt.Sprintf("expected a whole number from %d to %d", least, most))
		return least
	}
	return n
}

func nodeName(n int, t *script.Test) string {
	if n < t.Servers {
		return "S" + strconv.Itoa(n)
	}
	return "C" + strconv.Itoa(n-t.Servers)
}

func (w *words) node(name string) int {
	for n := range w.test.Servers + w.test.Clients {
		if nodeName(n, w.test) == name {
			return n
		}
	}
	w.fail("no such server or client")
	return 0
}

func (w *words) server() int {
	n := w.node(w.next())
	if n >= w.test.Servers {
		w.fail("expected a server")
	}
	return n
}

func (w *words) nodes(names string) (list []int) {
	if names == "all" {
		for n := range w.test.Servers {
			list = append(list, n)
		}
		return list
	}
	for name := range strings.SplitSeq(names, ",") {
		list = append(list, w.node(name))
	}
	return list
}

func (w *words) links(verb string, from, to []int) {
	for _, a := range from {
		for _, b := range to {
			if a != b {
				w.emit("c.%s(%d, %d)", verb, a, b)
			}
		}
	}
}

func (w *words) crash(n int) {
	if len(w.rest) == 0 {
		w.emit("c.crash(%d)", n)
		return
	}
	when, effect := "after", w.next()
	if effect == "before" {
		when, effect = effect, w.next()
	}
	w.emit("c.crash_on(%d, %q, %q)", n, effect, when)
}

func (w *words) propose(n, times int) {
	value := strings.Join(w.rest, " ")
	w.emit("c.start(%d, %q, wait = False)", n, value)
	for i := 2; i <= times; i++ {
		w.emit("c.start(%d, %q, wait = False)", n, value+strconv.Itoa(i))
	}
}

func (w *words) operate(client int, op string) {
	w.next() // the program's own client chooses the server
	switch op {
	case "get":
		w.emit("c.get(%d, %q, wait = False)", client, w.next())
	case "put", "append":
		key := w.next()
		w.emit("c.%s(%d, %q, %q, wait = False)", op, client, key, strings.Join(w.rest, " "))
	case "acquire", "release":
		w.emit(`c.%s(%d, "lock", wait = False)`, op, client)
	default:
		w.fail("unknown operation")
	}
}

// callLog turns what a test does to the cluster into gestures. It is a script.CallRecorder.
type callLog struct{ gestures []Gesture }

// faults are the methods of a cluster that change it without waiting.
var faults = []string{"crash", "restart", "crash_on", "disarm", "hold", "intercept", "calm", "cut", "heal", "isolate",
	"rejoin", "partition", "network", "reach", "pause_apply", "resume_apply", "snapshot", "goroutines",
	"block", "unblock", "deliver", "repeat", "gather"}

func (l *callLog) Begin(sim.Time, string) {}
func (l *callLog) End(sim.Time)           {}

func (l *callLog) Line(at sim.Time, line string) {
	method, _, _ := strings.Cut(strings.TrimPrefix(line, "c."), "(")
	if slices.Contains(faults, method) || strings.HasSuffix(line, "wait = False)") {
		l.gestures = append(l.gestures, Gesture{at, line})
	}
}

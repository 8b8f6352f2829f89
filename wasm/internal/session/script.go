package session

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/sim"
)

// scriptHead is the first line of a script. The text format, version 1, has these lines:
//
//	raftlab-cluster 1
//	kind raft|lock|decider
//	servers N
//	clients N
//	seed N
//	exact                        (optional) servers start and timers fire exactly on time
//	fromZero                     (optional) the first server is S0, not S1
//	set NAME VALUE...            an initial setting
//	load CLIENT OP MS [VALUE]    the client repeats OP, and waits MS milliseconds in between
//	at NS ACTION...              an action at a virtual time in ns; times must not decrease
//	until NS                     (optional) the end of the run
//	playhead NS RECORDS          (optional) where a link opens: a time, and the number of records played by then
//
// Section 4 of labs/lessons/FORMAT.md lists the actions and the names of nodes.
const scriptHead = "raftlab-cluster 1"

// Engine is the version of the simulation. It must change whenever an existing script may make the nodes behave
// differently. Don't change it for a fix that affects only runs with a wrong result, because then every existing link
// would open with a warning. Such a fix changes the hashes of those runs, so their links get a warning anyway.
const Engine = "4"

// Script describes a session and all actions in it.
type Script struct {
	Kind             string // toys.KindRaft, toys.KindLock or toys.KindDecider
	Servers, Clients int
	Seed             uint64
	Exact            bool       // servers start and timers fire exactly on time
	Set              [][]string // the initial settings, such as {"electionMs", "150", "300"}
	Load             []Load
	Actions          []Action
	Until            sim.Time // the time at which the run ends; 0 means after the last action
	// FromZero numbers the servers from S0, like rf.me in a student's code. Otherwise they start at S1.
	FromZero bool
	// Playhead is the position at which the website opens a shared run, or nil for the run's end. It doesn't affect
	// the run.
	Playhead *Playhead
}

// A Playhead is a position in a run. The time alone doesn't identify it, because many records share one time.
type Playhead struct {
	At      sim.Time
	Records int
}

// nameOf returns the name of node n, such as S2 or C1. Clients are always numbered from C1.
func (s *Script) nameOf(n int) string {
	switch {
	case n >= s.Servers:
		return "C" + strconv.Itoa(n-s.Servers+1)
	case s.FromZero:
		return "S" + strconv.Itoa(n)
	default:
		return "S" + strconv.Itoa(n+1)
	}
}

// Load is an operation that a client repeats. The field Every is the pause between two operations.
type Load struct {
	Client string
	Op     string
	Value  string
	Every  sim.Time
}

// Action is an action of a script, such as a crash, with the virtual time at which it happens.
type Action struct {
	At   sim.Time
	Line string // for example "crash S1"
}

// Limits that keep a script from overloading the browser.
const (
	maxServers = 9
	maxClients = 3
	maxActions = 20000
	maxUntil   = 24 * 3600 * sim.Second
)

// ParseScript parses and validates a script. It is used by the website, by wasm/cluster/replay, and by the Cloudflare
// Worker that stores shared runs.
func ParseScript(text string) (*Script, error) {
	lines := strings.Split(strings.TrimRight(text, "\n"), "\n")
	if lines[0] != scriptHead {
		if strings.HasPrefix(lines[0], "raftlab-cluster ") {
			return nil, fmt.Errorf("version: script version %s, this program reads version 1",
				lines[0][len("raftlab-cluster "):])
		}
		return nil, errors.New("script: line 1: expected " + scriptHead)
	}

	s := &Script{Kind: "raft", Servers: 5, Seed: 1}
	for i, line := range lines[1:] {
		err := checkText(line)
		if err == nil {
			err = s.parseLine(line)
		}
		if err != nil {
			return nil, fmt.Errorf("script: line %d: %w", i+2, err)
		}
	}

	if s.Kind != "raft" && s.Kind != "lock" && s.Kind != "decider" {
		return nil, fmt.Errorf("script: kind %q: expected raft, lock or decider", s.Kind)
	}
	if err := s.validate(); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *Script) parseLine(line string) error {
	word, rest, _ := strings.Cut(line, " ")
	switch word {
	case "kind":
		s.Kind = rest
	case "servers":
		return parseNumber(rest, 1, maxServers, &s.Servers)
	case "clients":
		return parseNumber(rest, 0, maxClients, &s.Clients)
	case "seed":
		n, err := strconv.ParseUint(rest, 10, 64)
		s.Seed = n
		return err
	case "exact":
		s.Exact = true
	case "fromZero":
		s.FromZero = true
	case "set":
		s.Set = append(s.Set, strings.Fields(rest))
	case "load":
		w := strings.SplitN(rest, " ", 4)
		if len(w) < 3 {
			return errors.New("expected load CLIENT OP MS [VALUE]")
		}
		var ms int
		if err := parseNumber(w[2], 1, 1e6, &ms); err != nil {
			return err
		}
		l := Load{Client: w[0], Op: w[1], Every: sim.Time(ms) * sim.Millisecond}
		if len(w) == 4 {
			l.Value = w[3]
		}
		s.Load = append(s.Load, l)
	case "at":
		at, action, _ := strings.Cut(rest, " ")
		t, err := parseTime(at)
		if err != nil {
			return err
		}
		if n := len(s.Actions); n >= maxActions || (n > 0 && s.Actions[n-1].At > t) {
			return fmt.Errorf("expected at most %d actions, in chronological order", maxActions)
		}
		s.Actions = append(s.Actions, Action{t, action})
	case "until":
		t, err := parseTime(rest)
		s.Until = t
		return err
	case "playhead":
		at, records, _ := strings.Cut(rest, " ")
		t, err := parseTime(at)
		if err != nil {
			return err
		}
		s.Playhead = &Playhead{At: t}
		return parseNumber(records, 0, math.MaxInt32, &s.Playhead.Records)
	default:
		return fmt.Errorf("unknown word %q", word)
	}
	return nil
}

// parseNumber parses the text as an integer and stores the result in *to. It returns an error unless the integer is in
// [lo, hi].
func parseNumber(text string, lo, hi int, to *int) error {
	n, err := strconv.Atoi(text)
	if err != nil || n < lo || n > hi {
		return fmt.Errorf("%q: expected a number from %d to %d", text, lo, hi)
	}
	*to = n
	return nil
}

func parseTime(text string) (sim.Time, error) {
	t, err := strconv.ParseInt(text, 10, 64)
	if err != nil || t < 0 || sim.Time(t) > maxUntil {
		return 0, fmt.Errorf("%q: expected a time in ns, a day at most", text)
	}
	return sim.Time(t), nil
}

// String returns the text of the script.
func (s *Script) String() string {
	var b strings.Builder
	line := func(words ...string) { b.WriteString(strings.Join(words, " ") + "\n") }

	line(scriptHead)
	line("kind", s.Kind)
	line("servers", strconv.Itoa(s.Servers))
	line("clients", strconv.Itoa(s.Clients))
	line("seed", strconv.FormatUint(s.Seed, 10))
	if s.Exact {
		line("exact")
	}
	if s.FromZero {
		line("fromZero")
	}

	for _, w := range s.Set {
		line("set", strings.Join(w, " "))
	}
	for _, l := range s.Load {
		words := []string{"load", l.Client, l.Op, strconv.FormatInt(int64(l.Every/sim.Millisecond), 10)}
		if l.Value != "" {
			words = append(words, l.Value)
		}
		line(words...)
	}

	for _, a := range s.Actions {
		line("at", strconv.FormatInt(int64(a.At), 10), a.Line)
	}
	if s.Until > 0 {
		line("until", strconv.FormatInt(int64(s.Until), 10))
	}
	if p := s.Playhead; p != nil {
		line("playhead", strconv.FormatInt(int64(p.At), 10), strconv.Itoa(p.Records))
	}
	return b.String()
}

// Before returns the script up to the virtual time t, with at most the first n actions.
func (s *Script) Before(t sim.Time, n int) *Script {
	c := *s
	n = min(n, len(s.Actions))
	for n > 0 && s.Actions[n-1].At > t {
		n--
	}
	c.Actions = s.Actions[:n:n]
	c.Until = t
	return &c
}

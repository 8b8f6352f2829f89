package livecluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/lab/hunt"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Host gives a Cluster access to the student's compiled program and to the lab.
type Host struct {
	Lab     *script.Lab
	Sources []submission.SourceFile
	Code    *exectrace.Code // the parsed source, used to find the statements that a server executed
	Types   json.RawMessage // the program's RPC and disk types, for sim.Header.Types
	// Habits returns the habits of MIT's tester for a test with `like` if `mirrors` is set, or else for other runs.
	Habits func(mirrors bool) wire.Habits
	// Run runs a test once, in the same way as for grading. Before the run, it calls the function `adjust`, which may
	// change the configuration.
	Run func(ctx context.Context, t *script.Test, seed uint64, adjust func(*script.RunConfig)) error
	// Place returns the innermost line of the student's code in a stack trace, as file:line.
	Place func(stack string) string
	// Saved decodes a server's persistent state into values by variable name. It omits values with unknown names.
	Saved func(state []byte) map[string]string
}

// A Cluster is the website's live cluster: a simulation of the learner's code that advances only on request. Start a
// run with Play or Watch, continue it with Advance, and collect its events with Take. A Cluster is not safe for
// concurrent use.
type Cluster struct {
	host     Host
	source   *source
	layout   *layout
	scenario Scenario
	// `head` and `standby` are two runs of the same scenario, and either may be nil. The head run produces the events,
	// so it is ahead of the animation that the learner watches. The standby run never gets ahead of the animation. A
	// simulation can't go back in time, so when the learner acts, the standby run becomes the new head.
	head, standby *run
}

// New returns a live cluster without a run.
func New(h Host) *Cluster {
	src := readSource(h.Sources)
	return &Cluster{host: h, source: src, layout: src.inferLayout(nil)}
}

// Close ends the current runs. Play or Watch can start a new run afterwards.
func (c *Cluster) Close() {
	closeRun(&c.head)
	closeRun(&c.standby)
}

// closeRun ends the run *r, if there is one, and sets *r to nil.
func closeRun(r **run) {
	if *r != nil {
		(*r).close()
		*r = nil
	}
}

// Interpret decides which of the program's variables hold the log, the vote and so on, and returns the decisions. It
// ends the current runs.
//
// The map `answers` contains the learner's own choices by Meaning.Name, such as "vote": "votedFor". The value "" means
// that the program has no variable for that purpose.
func (c *Cluster) Interpret(answers map[string]string) []Meaning {
	c.Close()
	c.layout = c.source.inferLayout(answers)
	return c.layout.meanings
}

// NewScenario returns the initial scenario for the lab. Its network is slow enough for several messages to be
// in flight at the same time.
func (c *Cluster) NewScenario(servers int, seed uint64) Scenario {
	sc := hunt.Scenario{
		Seed: seed, Servers: servers, Service: c.host.Lab.Service,
		Net: sim.Link{Min: 4 * sim.Millisecond, Max: 8 * sim.Millisecond},
	}
	sc.Habits = c.host.Habits(false)

	// If the lab's tests have clients, the scenario gets two clients. If these tests use a single server or replica
	// groups, the scenario takes its number of servers from them and ignores the parameter `servers`.
	t := cmp.Or(
		c.findTest(func(t *script.Test) bool { return t.Clients > 0 && hasTwoReplicaGroups(t) }),
		c.findTest(func(t *script.Test) bool { return t.Clients > 0 && t.Config.Component == "" }),
	)
	actions := []Action{}
	if t != nil {
		sc.Clients = 2
		sc.GroupSize = t.Config.GroupSize
		if t.Servers == 1 || sc.GroupSize > 0 {
			sc.Servers = t.Servers
		}
		// A sharded service can't answer a client until a configuration assigns the shards to its groups. Since
		// 2025, the first group starts with all shards, so the second one must get its share in a later change.
		if hasTwoReplicaGroups(t) {
			actions = append(actions,
				Action{Line: `c.ask(0, "Join", 100, wait = False)`},
				Action{At: sim.Second, Line: `c.ask(0, "Join", 101, wait = False)`},
			)
		}
	}
	return Scenario{Setup: setupOf(sc), Actions: actions}
}

// hasTwoReplicaGroups reports whether a test's servers form the controller's group, and the groups 100 and 101.
func hasTwoReplicaGroups(t *script.Test) bool { return t.Servers == 3*t.Config.GroupSize }

func (c *Cluster) findTest(match func(*script.Test) bool) *script.Test {
	for _, p := range c.host.Lab.Parts {
		if i := slices.IndexFunc(p.Tests, match); i >= 0 {
			return p.Tests[i]
		}
	}
	return nil
}

// Play starts a scenario and fast-forwards it, so that Take reports only the events at or after the time `from`. To
// save time, it continues c.standby if that run of the scenario hasn't reached `from` yet.
func (c *Cluster) Play(scenario Scenario, from sim.Time) error {
	closeRun(&c.head)
	if c.standby != nil && scenario.Setup == c.scenario.Setup && c.standby.canContinueTo(from-1, scenario.Actions) {
		c.head = c.standby
		c.standby = nil
	} else {
		closeRun(&c.standby)
		t, err := scenario.test()
		if err != nil {
			return err
		}
		c.head = c.start(t, t.Scenario.Seed, nil)
	}

	c.scenario = scenario
	c.head.reader.readFrom = scenario.ReadFrom
	err := c.head.runTo(from-1, scenario.Actions)
	c.head.reader.startRecording()
	return err
}

// Watch starts a run of one of the lab's tests. The run will stop at the time `end`. The servers' variables are not
// read before the time `from`.
func (c *Cluster) Watch(part, test string, seed uint64, from, end sim.Time) error {
	c.Close()
	t := c.findTest(func(t *script.Test) bool { return t.Part.Name == part && t.Name == test })
	if t == nil {
		return fmt.Errorf("the lab has no test %s/%s", part, test)
	}

	config := t.ServerConfig(seed)
	config.Habits = c.host.Habits(t.CourseTest != "")
	c.scenario = Scenario{ReadFrom: from, Setup: setupOf(hunt.Scenario{
		Seed: t.ClusterSeed(seed), Servers: t.Servers, Clients: t.Clients, Net: t.Link,
		ServerConfig: config, Service: c.host.Lab.Service, OnlyHarm: t.OnlyHarm,
	})}
	c.head = c.start(t, seed, &callLog{})
	c.head.end = end
	c.head.reader.readFrom = from
	c.head.reader.startRecording()
	return nil
}

// Scenario returns the current run as a scenario. The scenario contains the actions that the learner or the test
// performed up to the given time.
func (c *Cluster) Scenario(until sim.Time) Scenario {
	all := c.scenario.Actions
	if c.head != nil && c.head.calls != nil {
		all = c.head.calls.actions
	}
	actions := slices.DeleteFunc(append([]Action{}, all...), func(a Action) bool { return a.At > until })
	return Scenario{
		Setup:    c.scenario.Setup,
		Actions:  actions,
		ReadFrom: min(c.scenario.ReadFrom, max(0, until-sim.Second)),
	}
}

var errNoScenario = errors.New("the live cluster is not running a scenario")

// Advance continues the current run up to time t. It stops early if the callback `more` returns false.
func (c *Cluster) Advance(t sim.Time, more func() bool) error {
	if c.head == nil {
		return errNoScenario
	}
	return c.head.runWhile(more, t, c.scenario.Actions)
}

// Follow advances c.standby, the spare run that trails the animation, to time t. If the learner acts at that time, the
// scenario then need not be replayed from the start. Follow stops early if the callback `more` returns false, and
// reports whether it is finished. It does nothing while a lab's test is running.
func (c *Cluster) Follow(t sim.Time, more func() bool) bool {
	if c.head == nil || c.head.calls != nil {
		return true
	}

	if c.standby == nil || !c.standby.canContinueTo(t, c.scenario.Actions) {
		closeRun(&c.standby)
		c.standby = c.start(c.head.test, c.head.test.Scenario.Seed, nil)
	}
	err := c.standby.runWhile(more, t, c.scenario.Actions)
	return err != nil || c.standby.now >= min(t, c.standby.end)
}

// Act performs an action, such as "crash S1", at the run's current time, and discards the scenario's later actions. It
// returns the line that it added to the scenario. After an error, the scenario is unchanged.
//
// The line has the syntax of Action.Line, or is "dropMessage ID", "delayMessage ID MS" or "duplicateMessage ID MS".
func (c *Cluster) Act(line string) (string, error) {
	if c.head == nil || c.head.calls != nil {
		return "", errNoScenario
	}
	r := c.head

	// Message IDs change when the learner edits the code, so the scenario must not contain them. For example,
	// "dropMessage 17" becomes "drop S0 S1 #2": the second message in flight from S0 to S1.
	if w := strings.Fields(line); len(w) > 1 && strings.HasSuffix(w[0], "Message") {
		id, _ := strconv.ParseUint(w[1], 10, 64)
		from, to, k := r.reader.findInFlight(id)
		if k == 0 {
			return "", errors.New("this message is no longer in flight")
		}
		w[0] = strings.TrimSuffix(w[0], "Message")
		w[1] = fmt.Sprintf("%s %s #%d", nodeName(from, r.test), nodeName(to, r.test), k)
		line = strings.Join(w, " ")
	}

	now := max(r.now, 0)
	actions := append(slices.Clone(r.done), Action{now, line})
	if err := r.runTo(now, actions); err != nil {
		// The failed action may have ended the run, so replay the scenario without it.
		return "", errors.Join(err, c.Play(c.scenario, now+1))
	}
	c.scenario.Actions = actions
	return line, nil
}

// An Update contains the events of the live cluster since the previous call of Cluster.Take.
type Update struct {
	Now       sim.Time `json:"now"`
	Ended     bool     `json:"ended"`
	Servers   int      `json:"servers"`
	Clients   int      `json:"clients"`
	GroupSize int      `json:"groupSize"`
	// Steps describes how the servers handled their events. The changes in Steps[i] become visible after
	// Trace.Records[i].
	Steps map[int]*ServerStep `json:"steps"`
	// Lines contains the source text of the lines that the lab's test executed, by "file:line".
	Lines map[string]string `json:"lines"`
	// Trace contains the simulator's records, and the generated records that describe each server's status and log.
	Trace sim.Trace `json:"-"`
}

// Take returns the events since its previous call. Call it only after Play or Watch succeeded.
func (c *Cluster) Take() Update {
	r, reader := c.head, c.head.reader
	u := Update{
		Now: max(r.now, 0), Ended: r.now >= r.end, Steps: reader.steps, Lines: map[string]string{},
		Servers: r.test.Servers, Clients: r.test.Clients, GroupSize: r.test.Config.GroupSize,
	}
	u.Trace = sim.Trace{Records: reader.records, Header: sim.Header{
		Lab: c.host.Lab.Name, Servers: u.Servers, Clients: u.Clients, GroupSize: u.GroupSize, Types: c.host.Types,
	}}
	for _, rec := range reader.records {
		if rec.Kind == sim.RecLine {
			u.Lines[rec.Name] = c.host.Lab.Source(rec.Name)
		}
	}

	reader.records = nil
	reader.steps = map[int]*ServerStep{}
	return u
}

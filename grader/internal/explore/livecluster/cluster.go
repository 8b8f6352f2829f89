package livecluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/explore/hunt"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/grader/submission"
)

// Host gives a live cluster (Stage) access to the student's compiled program and to the lab.
type Host struct {
	Lab     *script.Lab
	Sources []submission.SourceFile
	Code    *exectrace.Code // the parsed source, used to find the statements that a server executed
	Types   json.RawMessage // the program's RPC and disk types, for sim.Header.Types
	// Run runs a test once, in the same way as for grading. Before the run, it calls the function `adjust`, which may
	// change the configuration.
	Run func(ctx context.Context, t *script.Test, seed uint64, adjust func(*script.RunConfig)) error
	// Place returns the innermost line of the student's code in a stack trace, as file:line.
	Place func(stack string) string
	// Saved decodes a server's persistent state into values by variable name. It omits values with unknown names.
	Saved func(state []byte) map[string]string
}

// A Stage is the website's live cluster: a simulation of the learner's code that advances only on request. Start a run
// with Play or Watch, continue it with Advance, and collect its events with Take. A Stage is not safe for concurrent
// use.
type Stage struct {
	host     Host
	source   *source
	layout   *layout
	scenario Story
	// `head` and `standby` are two runs of the same scenario, and either may be nil. The head run produces the events,
	// so it is ahead of the animation that the learner watches. The standby run never gets ahead of the animation. A
	// simulation can't go back in time, so when the learner acts, the standby run becomes the new head.
	head, standby *run
}

// New returns a live cluster without a run.
func New(h Host) *Stage {
	src := readSource(h.Sources)
	return &Stage{host: h, source: src, layout: src.inferLayout(nil)}
}

// Close ends the current runs. Play or Watch can start a new run afterwards.
func (s *Stage) Close() {
	closeRun(&s.head)
	closeRun(&s.standby)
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
func (s *Stage) Interpret(answers map[string]string) []Meaning {
	s.Close()
	s.layout = s.source.inferLayout(answers)
	return s.layout.meanings
}

// NewStory returns an empty scenario for the lab. The scenario's network is slow enough for several messages to be in
// flight at the same time.
func (s *Stage) NewStory(servers int, seed uint64) Story {
	sc := hunt.Scenario{
		Seed: seed, Servers: servers, Service: s.host.Lab.Service,
		Net: sim.Link{Min: 4 * sim.Millisecond, Max: 8 * sim.Millisecond},
	}

	// If the lab's tests have clients, the scenario gets two clients. If these tests use a single server or replica
	// groups, the scenario takes its number of servers from them and ignores the parameter `servers`.
	if t := s.findTest(func(t *script.Test) bool { return t.Clients > 0 && t.Config.Component == "" }); t != nil {
		sc.Clients = 2
		sc.GroupSize = t.Config.GroupSize
		if t.Servers == 1 || sc.GroupSize > 0 {
			sc.Servers = t.Servers
		}
	}
	return Story{Setup: setupOf(sc), Gestures: []Gesture{}}
}

func (s *Stage) findTest(match func(*script.Test) bool) *script.Test {
	for _, p := range s.host.Lab.Parts {
		if i := slices.IndexFunc(p.Tests, match); i >= 0 {
			return p.Tests[i]
		}
	}
	return nil
}

// Play starts a scenario and fast-forwards it, so that Take reports only the events at or after the time `from`. To
// save time, it continues s.standby if that run of the scenario hasn't reached `from` yet.
func (s *Stage) Play(story Story, from sim.Time) error {
	closeRun(&s.head)
	if s.standby != nil && story.Setup == s.scenario.Setup && s.standby.canContinueTo(from-1, story.Gestures) {
		s.head = s.standby
		s.standby = nil
	} else {
		closeRun(&s.standby)
		t, err := story.test()
		if err != nil {
			return err
		}
		s.head = s.start(t, t.Scenario.Seed, nil)
	}

	s.scenario = story
	s.head.reader.readFrom = story.ReadFrom
	err := s.head.runTo(from-1, story.Gestures)
	s.head.reader.startRecording()
	return err
}

// Watch starts a run of one of the lab's tests. The run will stop at the time `end`. The servers' variables are not
// read before the time `from`.
func (s *Stage) Watch(part, test string, seed uint64, from, end sim.Time) error {
	s.Close()
	t := s.findTest(func(t *script.Test) bool { return t.Part.Name == part && t.Name == test })
	if t == nil {
		return fmt.Errorf("the lab has no test %s/%s", part, test)
	}

	s.scenario = Story{ReadFrom: from, Setup: setupOf(hunt.Scenario{
		Seed: t.ClusterSeed(seed), Servers: t.Servers, Clients: t.Clients, Net: t.Link,
		ServerConfig: t.ServerConfig(seed), Service: s.host.Lab.Service, OnlyHarm: t.OnlyHarm,
	})}
	s.head = s.start(t, seed, &callLog{})
	s.head.end = end
	s.head.reader.readFrom = from
	s.head.reader.startRecording()
	return nil
}

// Story returns the current run as a scenario. The scenario contains the actions that the learner or the test
// performed up to the given time.
func (s *Stage) Story(until sim.Time) Story {
	all := s.scenario.Gestures
	if s.head != nil && s.head.calls != nil {
		all = s.head.calls.gestures
	}
	gestures := slices.DeleteFunc(append([]Gesture{}, all...), func(g Gesture) bool { return g.At > until })
	return Story{
		Setup:    s.scenario.Setup,
		Gestures: gestures,
		ReadFrom: min(s.scenario.ReadFrom, max(0, until-sim.Second)),
	}
}

var errNoScenario = errors.New("the live cluster is not running a scenario")

// Advance continues the current run up to time t. It stops early if the callback `more` returns false.
func (s *Stage) Advance(t sim.Time, more func() bool) error {
	if s.head == nil {
		return errNoScenario
	}
	return s.head.runWhile(more, t, s.scenario.Gestures)
}

// Follow advances s.standby, the spare run that trails the animation, to time t. If the learner acts at that time, the
// scenario then need not be replayed from the start. Follow stops early if the callback `more` returns false, and
// reports whether it is finished. It does nothing while a lab's test is running.
func (s *Stage) Follow(t sim.Time, more func() bool) bool {
	if s.head == nil || s.head.calls != nil {
		return true
	}

	if s.standby == nil || !s.standby.canContinueTo(t, s.scenario.Gestures) {
		closeRun(&s.standby)
		s.standby = s.start(s.head.test, s.head.test.Scenario.Seed, nil)
	}
	err := s.standby.runWhile(more, t, s.scenario.Gestures)
	return err != nil || s.standby.now >= min(t, s.standby.end)
}

// Act performs an action, such as "crash S1", at the run's current time, and discards the scenario's later actions. It
// returns the line that it added to the scenario. After an error, the scenario is unchanged.
//
// The line has the syntax of Gesture.Line, or is "dropMessage ID", "delayMessage ID MS" or "duplicateMessage ID MS".
func (s *Stage) Act(line string) (string, error) {
	if s.head == nil || s.head.calls != nil {
		return "", errNoScenario
	}
	r := s.head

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
	gestures := append(slices.Clone(r.done), Gesture{now, line})
	if err := r.runTo(now, gestures); err != nil {
		// The failed action may have ended the run, so replay the scenario without it.
		return "", errors.Join(err, s.Play(s.scenario, now+1))
	}
	s.scenario.Gestures = gestures
	return line, nil
}

// Footage contains the events of the live cluster since the previous call of Stage.Take.
type Footage struct {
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
func (s *Stage) Take() Footage {
	r, reader := s.head, s.head.reader
	f := Footage{
		Now: max(r.now, 0), Ended: r.now >= r.end, Steps: reader.steps, Lines: map[string]string{},
		Servers: r.test.Servers, Clients: r.test.Clients, GroupSize: r.test.Config.GroupSize,
	}
	f.Trace = sim.Trace{Records: reader.records, Header: sim.Header{
		Lab: s.host.Lab.Name, Servers: f.Servers, Clients: f.Clients, GroupSize: f.GroupSize, Types: s.host.Types,
	}}
	for _, rec := range reader.records {
		if rec.Kind == sim.RecLine {
			f.Lines[rec.Name] = s.host.Lab.Source(rec.Name)
		}
	}

	reader.records = nil
	reader.steps = map[int]*ServerStep{}
	return f
}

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

// Host is what a Stage needs of a program.
type Host struct {
	Lab     *script.Lab
	Sources []submission.SourceFile
	Code    *exectrace.Code // with the blocks of the probes in the program
	Types   json.RawMessage // see sim.Header
	// Run runs a test once, as a grading does, after adjust has changed its configuration.
	Run func(ctx context.Context, t *script.Test, seed uint64, adjust func(*script.RunConfig)) error
	// Place returns the first line of the student's code in a stack, as file:line.
	Place func(stack string) string
	// Saved returns the variables in a saved state, as far as their names are known.
	Saved func(state []byte) map[string]string
}

// A Stage shows one run of a program at a time. It is not safe for concurrent use.
type Stage struct {
	host     Host
	source   *source
	layout   *layout
	scenario Story
	// head runs ahead of the moment that the viewer sees, and trail stays behind it. So a gesture
	// at that moment continues trail, and nothing has to run again from the start.
	head, standby *run
}

// New returns a Stage on which nothing runs yet.
func New(h Host) *Stage {
	src := readSource(h.Sources)
	return &Stage{host: h, source: src, layout: src.inferLayout(nil)}
}

// Close ends what runs on the stage.
func (s *Stage) Close() {
	closeRun(&s.head)
	closeRun(&s.standby)
}

func closeRun(r **run) {
	if *r != nil {
		(*r).close()
		*r = nil
	}
}

// Interpret says which variables are drawn in the runs that begin from now on. answers has the
// learner's choice for each Meaning's name; "" means that there is no such variable.
func (s *Stage) Interpret(answers map[string]string) []Meaning {
	s.Close()
	s.layout = s.source.inferLayout(answers)
	return s.layout.meanings
}

// NewStory returns a story without gestures, for the lab's service. Its messages are slow enough
// to overlap.
func (s *Stage) NewStory(servers int, seed uint64) Story {
	sc := hunt.Scenario{
		Seed: seed, Servers: servers, Service: s.host.Lab.Service,
		Net: sim.Link{Min: 4 * sim.Millisecond, Max: 8 * sim.Millisecond},
	}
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

// Play puts a story on the stage, and runs it unseen until just before the time from.
func (s *Stage) Play(story Story, from sim.Time) error {
	closeRun(&s.head)
	if s.standby != nil && story.Setup == s.scenario.Setup && s.standby.canContinueTo(from-1, story.Gestures) {
		s.head, s.standby = s.standby, nil
	} else {
		closeRun(&s.standby)
		t, err := story.test()
		if err != nil {
			return err
		}
		s.head = s.start(t, t.Scenario.Seed, nil)
	}
	s.scenario, s.head.reader.readFrom = story, story.ReadFrom
	err := s.head.runTo(from-1, story.Gestures)
	s.head.reader.startRecording()
	return err
}

// Watch puts a run of a test on the stage, up to the time end. from is as Story.ReadFrom.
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

// Story returns what was done up to a time, by the learner or by the test.
func (s *Stage) Story(until sim.Time) Story {
	all := s.scenario.Gestures
	if s.head != nil && s.head.calls != nil {
		all = s.head.calls.gestures
	}
	gestures := slices.DeleteFunc(append([]Gesture{}, all...), func(g Gesture) bool { return g.At > until })
	return Story{s.scenario.Setup, gestures, min(s.scenario.ReadFrom, max(0, until-sim.Second))}
}

var errNoScenario = errors.New("no story is on the stage")

// Advance runs up to time t, or until more returns false.
func (s *Stage) Advance(t sim.Time, more func() bool) error {
	if s.head == nil {
		return errNoScenario
	}
	return s.head.runWhile(more, t, s.scenario.Gestures)
}

// Follow prepares for a gesture at time t, until more returns false. It reports whether it has
// finished.
func (s *Stage) Follow(t sim.Time, more func() bool) bool {
	if s.head == nil || s.head.calls != nil {
		return true
	}
	if s.standby == nil || !s.standby.canContinueTo(t, s.scenario.Gestures) {
		closeRun(&s.standby)
		s.standby = s.start(s.head.test, s.head.test.Scenario.Seed, nil)
	}
	return s.standby.runWhile(more, t, s.scenario.Gestures) != nil || s.standby.now >= min(t, s.standby.end)
}

// Act makes a gesture now, and returns its line in the story. It also takes "dropMessage ID",
// "delayMessage ID MS" and "duplicateMessage ID MS". After an error, nothing has changed.
func (s *Stage) Act(line string) (string, error) {
	if s.head == nil || s.head.calls != nil {
		return "", errNoScenario
	}
	r := s.head
	// A change of the code changes the IDs, so the story names a message by its link.
	if w := strings.Fields(line); len(w) > 1 && strings.HasSuffix(w[0], "Message") {
		id, _ := strconv.ParseUint(w[1], 10, 64)
		from, to, k := r.reader.findInFlight(id)
		if k == 0 {
			return "", errors.New("this message is no longer in flight")
		}
		w[0], w[1] = strings.TrimSuffix(w[0], "Message"), fmt.Sprintf("%s %s #%d", nodeName(from, r.test), nodeName(to, r.test), k)
		line = strings.Join(w, " ")
	}

	now := max(r.now, 0)
	gestures := append(slices.Clone(r.done), Gesture{now, line})
	if err := r.runTo(now, gestures); err != nil {
		return "", errors.Join(err, s.Play(s.scenario, now+1))
	}
	s.scenario.Gestures = gestures
	return line, nil
}

// Footage is what has happened on the stage since the last call of Take.
type Footage struct {
	Now       sim.Time `json:"now"`
	Ended     bool     `json:"ended"`
	Servers   int      `json:"servers"`
	Clients   int      `json:"clients"`
	GroupSize int      `json:"groupSize"`
	// Steps are the servers' steps, by the number of the record after which their changes hold.
	Steps map[int]*ServerStep `json:"steps"`
	// Lines has the text of the test's lines, by file:line.
	Lines map[string]string `json:"lines"`
	// Trace has the records of the run, and those that the reference Raft would add for its state.
	Trace sim.Trace `json:"-"`
}

// Take returns the news. It must follow a successful Play or Watch.
func (s *Stage) Take() Footage {
	r, c := s.head, s.head.reader
	f := Footage{
		Now: max(r.now, 0), Ended: r.now >= r.end, Steps: c.steps, Lines: map[string]string{},
		Servers: r.test.Servers, Clients: r.test.Clients, GroupSize: r.test.Config.GroupSize,
	}
	f.Trace = sim.Trace{Records: c.records, Header: sim.Header{
		Lab: s.host.Lab.Name, Servers: f.Servers, Clients: f.Clients, GroupSize: f.GroupSize, Types: s.host.Types,
	}}
	for _, rec := range c.records {
		if rec.Kind == sim.RecLine {
			f.Lines[rec.Name] = s.host.Lab.Source(rec.Name)
		}
	}
	c.records = nil
	c.steps = map[int]*ServerStep{}
	return f
}

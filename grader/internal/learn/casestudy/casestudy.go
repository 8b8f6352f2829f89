// Package casestudy prepares the failing run of a case of the bug clinic (labs/clinic) for the clinic's method: name the
// broken property, find the first forbidden event, and read the code that ran.
//
// "make golden" stores each [Study] in the folder studies, and both the grade command and the website show the stored
// one. The command can't study its own run, because another Go release gives a run with other times and leaders. The
// folder logs has the log of each run, for the same reason.
//
// The file choices.json only selects the events of each case. Every sentence about an event is derived from the run, so
// that it is true of that event. Unlike the grader's diagnosis, which must understand any program, this package relies
// on the names in the clinic's own server.
package casestudy

import (
	"context"
	"embed"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/learn/clinic"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

//go:embed choices.json studies/*.json logs/*.json
var files embed.FS

// A Study has all that a case shows about its run.
type Study struct {
	// Ending is the message of the failure.
	Ending i18n.Text `json:"ending"`
	// Events lists the events among which the learner chooses, oldest first.
	Events []Event `json:"events"`
	// Answer is the index of the first forbidden event.
	Answer int `json:"answer"`
	// Ran has the lines of the learner's function that ran in that event. Code has the same lines, arranged for a page.
	Ran  grader.Path  `json:"ran"`
	Code []view.Quote `json:"code"`
	// Hints lists the hints for the repair, which may contain Markdown. The case's fixes follow them as the last hint.
	Hints []i18n.Text `json:"hints"`
}

// An Event is one action of a server.
type Event struct {
	// Key identifies the event in choices.json, as in "S2 votes term 3 peer S0". It doesn't depend on any wording.
	Key    string   `json:"-"`
	Time   sim.Time `json:"time"`
	Server int      `json:"server"`
	// Record is the number of the trace record after which the event is complete.
	Record int       `json:"record"`
	What   i18n.Text `json:"what"`
	// Facts are the parts of the state that the learner needs to judge the event. They contain no judgment.
	Facts []i18n.Text `json:"facts"`
	// Allowed explains why Raft allows the event. It is empty if the event is forbidden, or if we don't know.
	Allowed i18n.Text `json:"-"`
	// Response is the reply to a learner who chooses this event. It may contain Markdown.
	Response i18n.Text `json:"response"`
}

// Load returns the stored study of c.
func Load(c *clinic.Case) (*Study, error) {
	s := new(Study)
	return s, readJSON("studies/"+c.Name+".json", s)
}

// choices selects the events that a case offers. Each clue is matched against the keys of the run's events, and selects
// the first match unless it has an Nth.
type choices struct {
	Forbidden clinic.Clue   `json:"forbidden"`
	Others    []clinic.Clue `json:"others"`
}

// loadChoices returns the choices of c.
func loadChoices(c *clinic.Case) (choices, error) {
	var byName map[string]choices
	if err := readJSON("choices.json", &byName); err != nil {
		return choices{}, err
	}
	offered, ok := byName[c.Name]
	if !ok {
		return choices{}, fmt.Errorf("clinic case %s: choices.json selects no events for it", c.Name)
	}
	return offered, nil
}

func readJSON(name string, v any) error {
	data, err := files.ReadFile(name)
	if err != nil {
		return err
	}
	return json.Unmarshal(data, v)
}

// Of studies rec, which must be the failing run of c on the unchanged code of the case.
func Of(ctx context.Context, c *clinic.Case, rec *recording.Recording) (*Study, error) {
	all, err := listEvents(rec)
	if err != nil {
		return nil, err
	}
	s, err := selectEvents(c, all)
	if err != nil {
		return nil, err
	}
	s.Ending = rec.Test.Failure.Message

	explain.FindLines(ctx, rec)
	s.Ran, err = findCode(c, s.Events[s.Answer], rec)
	if err != nil {
		return nil, err
	}
	s.Code = view.OpeningOf(s.Failure()).Code
	s.Hints, err = hints(c)
	return s, err
}

// Failure returns the first forbidden event and its code in the form that a report can show.
func (s *Study) Failure() *grader.Failure {
	e := s.Events[s.Answer]
	return &grader.Failure{
		Violation: grader.Violation{Time: e.Time, Server: e.Server, Message: e.What},
		Explanation: grader.Explanation{
			Cause: &grader.Cause{Time: e.Time, Server: e.Server, Paths: []grader.Path{s.Ran}},
		},
	}
}

// selectEvents picks the events that c offers, and adds the response to each.
func selectEvents(c *clinic.Case, all []Event) (*Study, error) {
	offered, err := loadChoices(c)
	if err != nil {
		return nil, err
	}
	var keys []string
	for _, e := range all {
		keys = append(keys, e.Key)
	}

	var chosen []int
	for _, clue := range slices.Concat([]clinic.Clue{offered.Forbidden}, offered.Others) {
		found := clue.Find(keys)
		if len(found) == 0 {
			return nil, fmt.Errorf("clinic case %s: its run has no event %+v", c.Name, clue)
		}
		chosen = append(chosen, found[0])
	}
	forbidden := chosen[0]
	slices.Sort(chosen)

	s := &Study{Answer: slices.Index(chosen, forbidden)}
	for _, i := range chosen {
		e := all[i]
		switch {
		case i == forbidden:
			e.Response = c.Moment
		case !e.Allowed.IsZero():
			e.Response = i18n.Sprintf("Raft allows this. %v", "这是 Raft 允许的。%v", e.Allowed)
		case i > forbidden:
			e.Response = i18n.New("Something has gone wrong before this event. Look at the earlier ones.",
				"在这个事件之前就已经出错了。请看看更早的事件。")
		default:
			e.Response = i18n.New("This is not the event that we are looking for.", "要找的不是这个事件。")
		}
		s.Events = append(s.Events, e)
	}
	return s, nil
}

// findCode returns the path on which the broken code ran in e. It leaves out the lines outside the learner's file,
// because the rest of the server solves the lab and the other cases.
func findCode(c *clinic.Case, e Event, rec *recording.Recording) (grader.Path, error) {
	// The paths of the grader's cause come first, because only they have the outcomes of conditions. The cause may be a
	// later consequence of e, though.
	var paths []grader.Path
	if cause := rec.Test.Failure.Cause; cause != nil {
		paths = slices.Clone(cause.Paths)
	}
	if a, _ := rec.Activity(e.Server, e.Time, e.Time); a != nil {
		paths = append(paths, a.Paths...)
	}

	isBroken := func(l grader.SourceLine) bool { return strings.Contains(c.Broken, l.Text) }
	for _, p := range paths {
		var lines []grader.SourceLine
		for _, l := range p.Lines {
			if path.Base(l.File) == c.Name+".go" {
				// The bug may be a missing line, which nobody can notice in an excerpt. So no line may be cut.
				l.File, l.Rank, l.IsDetail = path.Base(l.File), 1, false
				lines = append(lines, l)
			}
		}
		if p.Time == e.Time && slices.ContainsFunc(lines, isBroken) {
			title := i18n.Sprintf("Server %d ran these lines at %d ms.", "服务器 %d 在 %d ms 执行了这些行。",
				e.Server, milliseconds(e.Time))
			return grader.Path{Count: 1, Time: e.Time, Title: title, Lines: lines}, nil
		}
	}
	return grader.Path{}, fmt.Errorf("clinic case %s: the broken code didn't run in the event %q", c.Name, e.Key)
}

// milliseconds rounds t to whole milliseconds.
func milliseconds(t sim.Time) int { return int((t + sim.Millisecond/2) / sim.Millisecond) }

// hints returns the broken rule, and then the place of the repair.
func hints(c *clinic.Case) ([]i18n.Text, error) {
	code, err := c.Code()
	if err != nil {
		return nil, err
	}
	before, _, _ := strings.Cut(code, c.Broken+"\n")
	first := 1 + strings.Count(before, "\n")
	last := first + strings.Count(c.Broken, "\n")

	place := i18n.Sprintf("The repair belongs in or next to line %d of the original code.", "要修改的地方在原始代码的第 %d 行附近。", first)
	if last > first {
		place = i18n.Sprintf("The repair belongs in or next to lines %d to %d of the original code.",
			"要修改的地方在原始代码的第 %d 到 %d 行附近。", first, last)
	}
	return []i18n.Text{c.Rule, place}, nil
}

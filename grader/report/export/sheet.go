package export

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
)

// Format is the name of a format.
type Format string

const (
	JUnit       Format = "junit"
	Gradescope  Format = "gradescope"
	Classroom   Format = "classroom"
	Annotations Format = "annotations" // of GitHub Actions
	Summary     Format = "summary"     // GitHub Actions' job summary
	Markdown    Format = "markdown"
	// Classroom50 is only for single gradings: its runner says whose submission it is.
	Classroom50 Format = "classroom50"
)

// Formats returns all formats.
func Formats() []Format {
	return []Format{JUnit, Gradescope, Classroom, Annotations, Summary, Markdown, Classroom50}
}

// Names lists formats, for messages.
func Names(formats []Format) string {
	var names []string
	for _, f := range formats {
		names = append(names, string(f))
	}
	return strings.Join(names, ", ")
}

// Parse returns the format with a name.
func Parse(name string) (Format, error) {
	if f := Format(name); slices.Contains(Formats(), f) {
		return f, nil
	}
	return "", fmt.Errorf("expected one of %s, found %q", Names(Formats()), name)
}

// State says whether a Sheet has a result.
type State int

const (
	Graded   State = iota // each test has a status
	Rejected              // the submission can't be graded
	Ungraded              // the grader or the machine failed; no points are lost
)

// A Sheet is the grading of one submission.
type Sheet struct {
	Student string // "" if a folder is graded for itself
	Name    string // in full, if known
	Title   string // the course's or the lab's
	Lang    string // "en" or "zh"
	State   State
	Verdict string // in a few words, in Lang
	// Why explains why there is no result, and Where lists the places in the code.
	Why   string
	Where []Place

	Points   float64 // of the tests
	Max      float64
	Final    float64 // what is left of Points after LateDays
	LateDays int     // that cost points
	Tests    []Test
	// Tally counts the course's tests and the further ones, in Lang. See report.Tally.
	Tally string
	// Further says why tests that are only advice fail. They aren't in Tests. See report.FurtherAdvice.
	Further []string
	// Steps lead from Points to Final, in Lang.
	Steps []string
	// Secret says that students can't see hidden tests yet.
	Secret bool
	Facts  []Fact // by which the grading can be repeated

	// For the class report: the student's page with a run, the test in it, and the points in
	// the last batch. Interview is the page with questions for the examiner. Pages are relative
	// to the report.
	Page, Player, Interview string
	Before                  *float64
}

// LateDeduction explains how late days reduced the points.
func LateDeduction(points float64, days int) i18n.Text {
	en := "%s before the deduction for %d late days"
	if days == 1 {
		en = "%s before the deduction for %d late day"
	}
	return i18n.Sprintf(en, "扣除迟交 %[2]d 天之前为 %[1]s 分", formatPoints(points), days)
}

// A Test is one test of a Sheet.
type Test struct {
	Part, Name string
	Title      string // in the sheet's language
	Status     grader.Status
	Points     float64
	Max        float64
	Hidden     bool          // from students, until the deadline
	Virtual    time.Duration // virtual time of all its runs
	Advice     []string      // about waste that costs no points
	Races      []grader.Race

	// For a failing test.
	Kind     check.Kind // an Engine failure is the grader's, not the submission's
	Property string     // what broke
	Message  string     // in a sentence
	Cause    string     // equal for failures with the same reason
	Hints    []string
	Again    string // the command that repeats it
	Story    string // in about a screen
	File     string // the line of the submission that the evidence points to
	Line     int
	// WrongStep says what has gone wrong there. It may be empty.
	WrongStep string
}

// ID returns the test's name within its lab.
func (t *Test) ID() string { return t.Part + "/" + t.Name }

// A Place is a problem at a place in the submission.
type Place struct {
	File         string
	Line, Column int
	Message      string
}

// A Fact is a name with a value.
type Fact struct{ Name, Value string }

// Passed returns how many tests passed.
func (s *Sheet) Passed() int {
	n := 0
	for i := range s.Tests {
		if s.Tests[i].Status == grader.Passed {
			n++
		}
	}
	return n
}

// failures returns the failing tests that the student may see, grouped by their cause.
func (s *Sheet) failures() [][]*Test {
	var failing []*Test
	for i := range s.Tests {
		if t := &s.Tests[i]; t.Story != "" && !(t.Hidden && s.Secret) {
			failing = append(failing, t)
		}
	}
	return report.GroupFailures(failing, func(t *Test) (string, check.Kind, string) { return t.Part, t.Kind, t.Cause })
}

// Of returns the Sheet of a result. o controls how failures are explained.
func Of(res *grader.Result, o report.Options) *Sheet {
	m := messagesIn(o.Lang)
	s := &Sheet{Title: res.Lab, Lang: o.Lang, Verdict: m.graded, Points: round(res.Points), Max: round(res.Max), Final: round(res.Points), Facts: FactsOf(res, o.HideSeeds)}
	s.Tally, s.Further = report.Tally(res, o.Lang), report.FurtherAdvice(res, o)
	if res.Status == grader.NotGraded {
		s.State = Ungraded
		s.Verdict = m.notGraded
		s.Why = m.notGradedWhy
	}
	for i := range res.Parts {
		for k := range res.Parts[i].Tests {
			s.Tests = append(s.Tests, TestOf(&res.Parts[i].Tests[k], o))
		}
	}
	return s
}

// FactsOf returns what is needed to repeat a result.
func FactsOf(res *grader.Result, hideSeeds bool) []Fact {
	facts := []Fact{{"grader", res.Grader}, {"lab", res.Lab}, {"labHash", res.LabHash}, {"go", res.Go}, {"module", res.Module}, {"edition", res.Edition}, {"raft", string(res.Raft)}}
	if !hideSeeds {
		facts = append(facts, Fact{"seed", strconv.FormatUint(res.Seed, 10)}, Fact{"seeds", strconv.Itoa(res.Seeds)}, Fact{"hash", res.Hash})
	}
	return slices.DeleteFunc(facts, func(f Fact) bool { return f.Value == "" })
}

// TestOf returns one test of a Sheet.
func TestOf(t *grader.TestResult, o report.Options) Test {
	x := Test{Part: t.Part, Name: t.Name, Title: t.Title.In(o.Lang), Status: t.Status, Points: round(t.Points), Max: round(t.Max)}
	for _, run := range t.Runs {
		x.Virtual += time.Duration(run.Virtual)
	}
	x.Advice = report.Advice(t, o.Lang)
	x.Races = t.Races
	f := t.Failure
	if f == nil {
		return x
	}
	x.Kind = f.Kind
	x.Property = f.Property
	if f.Section != "" {
		x.Property += ", " + f.Section
	}
	x.Message = f.Message.In(o.Lang)
	x.Cause = report.Reason(f)
	for _, h := range f.Hints {
		x.Hints = append(x.Hints, h.In(o.Lang))
	}
	switch {
	case o.HideSeeds:
	case o.Replay != nil:
		x.Again = o.Replay(t)
	default:
		x.Again = f.Replay
	}
	var b bytes.Buffer
	report.New(&b, o).Brief(t)
	x.Story = strings.TrimLeft(b.String(), "\n")
	x.File, x.Line = parsePosition(report.Place(f))
	if c := f.Cause; c != nil && !c.What.IsZero() {
		x.WrongStep = i18n.Sprintf("%v: %v", "%v：%v", c.Title, c.What).In(o.Lang)
	}
	return x
}

// parsePosition parses "file:line" or "file:line:column".
func parsePosition(pos string) (file string, line int) {
	file, rest, ok := strings.Cut(pos, ":")
	n, _, _ := strings.Cut(rest, ":")
	line, err := strconv.Atoi(n)
	if !ok || err != nil || line < 1 {
		return "", 0
	}
	return file, line
}

// OfError returns the Sheet of a submission that can't be graded. The lab determines the points
// that it could have had.
func OfError(err error, lab *grader.Lab, o report.Options) *Sheet {
	m := messagesIn(o.Lang)
	s := &Sheet{Title: lab.Name, Lang: o.Lang, State: Ungraded, Verdict: m.notGraded}
	var be *submission.Error
	if errors.As(err, &be) {
		s.Where = Places(be.Problems, o.Lang)
		if report.CauseOf(err) == report.Build && !be.Unrecognized {
			s.State = Rejected
			s.Verdict = m.notBuilt
		}
	}
	var b bytes.Buffer
	report.New(&b, o).Error(err)
	s.Why = b.String()
	for _, p := range lab.Parts {
		for _, t := range p.Tests {
			s.Tests = append(s.Tests, Test{Part: p.Name, Name: t.Name, Title: t.Title.In(o.Lang), Status: grader.Skipped, Max: round(t.Points)})
			s.Max += t.Points
		}
	}
	s.Max = round(s.Max)
	return s
}

// Places returns the places of the problems in a build.
func Places(problems []submission.Problem, lang string) []Place {
	var out []Place
	for _, p := range problems {
		msg := p.Reason.In(lang)
		if !p.Advice.IsZero() {
			msg += "\n" + p.Advice.In(lang)
		}
		out = append(out, Place{p.File, p.Line, p.Col, msg})
	}
	return out
}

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
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Format is the name of an export format.
type Format string

const (
	JUnit       Format = "junit"
	Gradescope  Format = "gradescope"
	Classroom   Format = "classroom"
	Annotations Format = "annotations" // GitHub Actions' annotations
	Summary     Format = "summary"     // GitHub Actions' job summary
	Markdown    Format = "markdown"
	// Classroom50 can't be used for a whole class, because it takes the student's identity from the environment.
	Classroom50 Format = "classroom50"
)

// Formats returns all formats.
func Formats() []Format {
	return []Format{JUnit, Gradescope, Classroom, Annotations, Summary, Markdown, Classroom50}
}

// Names returns the names of formats, separated by commas.
func Names(formats []Format) string {
	var names []string
	for _, f := range formats {
		names = append(names, string(f))
	}
	return strings.Join(names, ", ")
}

// Parse returns the format with the given name, or an error that lists the valid names.
func Parse(name string) (Format, error) {
	if f := Format(name); slices.Contains(Formats(), f) {
		return f, nil
	}
	return "", fmt.Errorf("expected one of %s, found %q", Names(Formats()), name)
}

// State indicates whether a Sheet has test results, and if not, whose fault that is.
type State int

const (
	Graded   State = iota // each test has a status
	Rejected              // the submission is at fault, for example because it doesn't compile
	Ungraded              // the grader or the machine failed; no points are lost
)

// A Sheet holds the results of one submission as plain values. All export formats are generated from it.
//
// Its JSON form has only what the files about a whole class need, so that a batch can keep it for its next run.
type Sheet struct {
	Student string // the student's ID, or "" if a single folder was graded instead of a class
	Name    string // the student's full name, if known
	Title   string // the name of the course or the lab
	Lang    string // "en" or "zh"
	State   State
	Verdict string // a few words in the language Lang, such as "does not build"
	// The next two fields are set unless State is Graded. The field Why explains why there are no test results, and
	// the field Where lists any problems in the code. A graded sheet has both if a package doesn't build, and no
	// visible test shows the error.
	Why   string
	Where []Place

	Points   float64 // the points earned in the tests
	Max      float64
	Final    float64 // the points after late penalties and other adjustments
	LateDays int     // the number of late days that cost points
	Tests    []Test
	Parts    []Part // the parts that have tests which the student may see
	// Tally is a summary from [report.Tally]. It counts the passed tests separately for MIT's tests and for raftlab's
	// extra tests.
	Tally string
	// If the course gives no points for the tests that MIT's lab doesn't have, these tests are not in Tests. Further
	// then describes their failures, as [report.FurtherAdvice] does.
	Further []string
	// Steps are the lines of the calculation that leads from Points to Final, in the language Lang.
	Steps []string
	// Scaled converts Final to the maximum in the LMS. It is a sentence in the language Lang, or "".
	Scaled string `json:"-"`
	// Secret is true while students must not see the tests that are marked Hidden.
	Secret bool
	Facts  []Fact // the versions, hashes and seeds needed to repeat the grading

	// These fields are for the instructor's HTML report about the whole class, and the paths are relative to it. Page is
	// the student's feedback, and Player is the ID of the test that it replays, if any. Interview has questions that an
	// examiner can ask the student.
	Page, Player, Interview string
	Before                  *float64 // the student's points when the class was last graded, or nil
	Excused                 bool     // the student needn't do the lab, so the points don't count
}

// A Part has the totals of one part of the lab, over the tests that the student may see.
type Part struct {
	Name          string
	Passed, Tests int
	Points, Max   float64
}

// PartsOf returns the totals of res. It takes the points from res instead of adding those of the tests, so that every
// format shows the same numbers as the text report.
func PartsOf(res *grader.Result) (all []Part) {
	for _, p := range res.Parts {
		part := Part{Name: p.Name, Tests: len(p.Tests), Points: p.Points, Max: p.Max}
		for _, t := range p.Tests {
			if t.Status == grader.Passed {
				part.Passed++
			}
		}
		if part.Tests > 0 {
			all = append(all, part)
		}
	}
	return all
}

// LateDeduction returns a text such as "80 before the deduction for 2 late days".
func LateDeduction(points float64, days int) i18n.Text {
	en := "%s before the deduction for %d late days"
	if days == 1 {
		en = "%s before the deduction for %d late day"
	}
	return i18n.Sprintf(en, "扣除迟交 %[2]d 天之前为 %[1]s 分", formatPoints(points), days)
}

// ExcusedNotice returns the sentence that an excused student's feedback has instead of the points.
func ExcusedNotice() i18n.Text {
	return i18n.New("You are excused from this assignment.", "你已免修这次作业。")
}

// A Test is one test of a Sheet.
type Test struct {
	Part, Name string
	Title      string // in the sheet's language
	Status     grader.Status
	Points     float64
	Max        float64
	Hidden     bool          `json:",omitzero"` // students can't see the test while work can still earn points
	Virtual    time.Duration // the total virtual time of the test's runs
	Advice     []string      `json:"-"` // remarks that cost no points
	Races      []grader.Race `json:"-"`

	// The remaining fields are set only if the test failed.
	Kind     check.Kind `json:",omitzero"` // check.Engine means that the grader failed, not the submission
	Property string     `json:",omitzero"` // the violated property, such as "Election Safety, §5.2"
	Message  string     `json:",omitzero"` // the failure in one sentence
	Cause    string     `json:",omitzero"` // a grouping key that is equal for failures with the same reason
	Hints    []string   `json:",omitzero"`
	Again    string     `json:"-"`         // the command that repeats the failing run
	Story    string     `json:",omitzero"` // the explanation of the failure, as written by report.Report.Brief
	File     string     `json:",omitzero"` // File and Line are the most relevant position in the student's code, if known
	Line     int        `json:",omitzero"`
	// WrongStep describes the mistakes that can have caused the failure. It is empty if the grader can't describe one.
	WrongStep string `json:"-"`
	// LocalProperty is Property in the sheet's language. Property stays English, because programs read it.
	LocalProperty string `json:",omitzero"`
	Topic         Topic  `json:",omitzero"` // groups the failures of a class

	result  *grader.TestResult // nil unless TestOf made the Test
	options report.Options     // those with which TestOf wrote the Story of result

	// TestOf sets the next two fields. They let a report mention a mistake once for all its tests.
	findings      view.Advice
	sameMistakeAs string // see grader.TestResult.SameMistakeAs
}

// ID returns "part/name", which identifies the test within its lab.
func (t *Test) ID() string { return t.Part + "/" + t.Name }

// A Place is a build problem, such as a compiler error, with its source position.
type Place struct {
	File         string
	Line, Column int
	Message      string
}

// position returns "file:line", or only the file if the line is unknown.
func (p Place) position() string {
	if p.Line == 0 {
		return p.File
	}
	return fmt.Sprintf("%s:%d", p.File, p.Line)
}

// A Fact is a named value that is needed to repeat a grading, such as the seed or the Go release.
type Fact struct{ Name, Value string }

// Redacted returns a copy of s for a format in which students see every test. If s.Secret is set, the hidden tests come
// last, and have only a number, a status and points.
func (s *Sheet) Redacted() *Sheet {
	var visible, hidden []Test
	for _, t := range s.Tests {
		if !t.Hidden || !s.Secret {
			visible = append(visible, t)
			continue
		}
		hidden = append(hidden, Test{
			Part: s.tr("hidden", "隐藏"), Name: strconv.Itoa(len(hidden) + 1), Title: s.tr("a hidden test", "隐藏的测试"),
			Status: t.Status, Points: t.Points, Max: t.Max, Kind: t.Kind, Hidden: true,
		})
	}

	redacted := *s
	redacted.Tests = append(visible, hidden...)
	return &redacted
}

// Passed returns how many tests passed.
func (s *Sheet) Passed() int {
	return s.count(func(t *Test) bool { return t.Status == grader.Passed })
}

// count returns how many tests satisfy a predicate.
func (s *Sheet) count(applies func(*Test) bool) (n int) {
	for i := range s.Tests {
		if applies(&s.Tests[i]) {
			n++
		}
	}
	return n
}

// A failureGroup has the tests that share a forbidden step or a failed check. The first test is the best example.
type failureGroup struct {
	summary string // the title and the place
	tests   []*Test
}

// failures returns the problems of the failing tests that the student may see, as a report in a terminal lists them.
func (s *Sheet) failures() (problems []failureGroup) {
	var results []grader.TestResult
	var others []*Test // made by the package's caller, or not graded
	byID := map[string]*Test{}
	for i := range s.Tests {
		switch t := &s.Tests[i]; {
		case t.Story == "" || (t.Hidden && s.Secret):
		case t.result != nil && view.HasFailure(*t.result):
			results = append(results, *t.result)
			byID[t.result.ID()] = t
		default:
			others = append(others, t)
		}
	}

	res := &grader.Result{Parts: []grader.PartResult{{Tests: results}}}
	for _, listed := range view.Problems(res) {
		if listed.Example == nil {
			continue // data races have their own section
		}
		title := view.Title(listed.Example.Failure)
		if listed.Kind == view.KindUnwritten {
			title = listed.Note
		}
		p := failureGroup{summary: truncate(safeLine(title.In(s.Lang)), maxSummary)}
		if !listed.Where.IsZero() {
			p.summary += i18n.Sprintf(" (%v)", "（%v）", listed.Where).In(s.Lang)
		}
		for _, id := range listed.Tests {
			p.tests = append(p.tests, byID[id])
		}
		problems = append(problems, p)
	}

	about := func(t *Test) (string, check.Kind, string) { return t.Part, t.Kind, t.Cause }
	for _, tests := range report.GroupFailures(others, about) {
		problems = append(problems, failureGroup{truncate(safeLine(tests[0].Message), maxSummary), tests})
	}
	return problems
}

// maxSummary limits the length of a problem's title in a table.
const maxSummary = 200

// Of returns the Sheet of a result. o controls how failures are explained.
func Of(res *grader.Result, o report.Options) *Sheet {
	s := &Sheet{
		Title:   res.Lab,
		Lang:    o.Lang,
		Verdict: i18n.New("graded", "已评分").In(o.Lang),
		Points:  round(res.Points),
		Max:     round(res.Max),
		Final:   round(res.Points),
		Parts:   PartsOf(res),
		Facts:   FactsOf(res, o.HideSeeds),
	}
	s.Tally = report.Tally(res, o.Lang)
	s.Further = report.FurtherAdvice(res, o)
	if res.Status == grader.NotGraded {
		s.State = Ungraded
		s.Verdict = notGraded.In(s.Lang)
		var b strings.Builder
		short := o
		short.Verbose = false
		report.New(&b, short).Result(res)
		s.Why = s.tr(
			"The grader failed, not the submission. No points are lost. Grade again. If it happens again, tell your instructor.",
			"评分器出错，不是提交的问题，不扣分。请重新评分；如果再次出现，请告诉教师。") + "\n" + b.String()
	}

	for i := range res.Parts {
		for k := range res.Parts[i].Tests {
			s.Tests = append(s.Tests, TestOf(&res.Parts[i].Tests[k], o))
		}
	}
	return s
}

// FactsOf returns the versions, hashes and seeds that are needed to repeat a grading. With hideSeeds, it omits the
// seeds and the hash of the runs.
func FactsOf(res *grader.Result, hideSeeds bool) []Fact {
	facts := []Fact{
		{"grader", res.Grader},
		{"lab", res.Lab},
		{"labHash", res.LabHash},
		{"go", res.Go},
		{"module", res.Module},
		{"edition", res.Edition},
		{"raft", string(res.Raft)},
	}
	if !hideSeeds {
		facts = append(facts, Fact{"seed", strconv.FormatUint(res.Seed, 10)},
			Fact{"seeds", strconv.Itoa(res.Seeds)}, Fact{"hash", res.Hash})
	}
	return slices.DeleteFunc(facts, func(f Fact) bool { return f.Value == "" })
}

// TestOf converts the result of one test to its entry in a Sheet.
func TestOf(t *grader.TestResult, o report.Options) Test {
	x := Test{
		Part:   t.Part,
		Name:   t.Name,
		Title:  t.Title.In(o.Lang),
		Status: t.Status,
		Points: round(t.Points),
		Max:    round(t.Max),
	}
	for _, run := range t.Runs {
		x.Virtual += time.Duration(run.Virtual)
	}
	x.Advice = report.Advice(t, o.Lang)
	x.findings = view.FindAdvice(t)
	x.sameMistakeAs = t.SameMistakeAs
	x.Races = t.Races
	if t.BuildError != nil {
		x.failToBuild(t.BuildError, o)
	}

	f := t.Failure
	if f == nil {
		return x
	}

	x.Kind = f.Kind
	property := view.PropertyWithSection(f)
	x.Property = property.In("en")
	x.LocalProperty = property.In(o.Lang)
	x.Message = f.Message.In(o.Lang)
	x.Cause = report.Reason(f)
	x.Topic = topicOf(f, o.Lang)
	x.result, x.options = t, o
	for _, h := range f.Hints {
		x.Hints = append(x.Hints, h.In(o.Lang))
	}

	switch {
	case o.HideSeeds:
	case o.Replay != nil:
		x.Again = o.Replay(t, f.Seed)
	default:
		x.Again = f.Replay
	}

	var b bytes.Buffer
	report.New(&b, o).Brief(t)
	x.Story = strings.TrimLeft(b.String(), "\n")
	x.File, x.Line = parsePosition(report.Place(f))
	x.WrongStep = view.DescribeCauses(f).In(o.Lang)
	return x
}

// parsePosition parses "file:line" or "file:line:column". It returns "" and 0 if pos has no valid line number.
func parsePosition(pos string) (file string, line int) {
	file, rest, ok := strings.Cut(pos, ":")
	n, _, _ := strings.Cut(rest, ":")
	line, err := strconv.Atoi(n)
	if !ok || err != nil || line < 1 {
		return "", 0
	}
	return file, line
}

// OfError returns the Sheet of a submission whose grading ended with err. All tests of the lab are listed as skipped,
// so that the sheet still shows how many points were available.
func OfError(err error, lab *grader.Lab, o report.Options) *Sheet {
	s := &Sheet{Title: lab.Name, Lang: o.Lang, State: Ungraded, Verdict: notGraded.In(o.Lang)}
	if be, ok := errors.AsType[*submission.Error](err); ok {
		s.Where = Places(be.Problems, o.Lang)
		if report.CauseOf(err) == report.Build && !be.Unrecognized {
			s.State = Rejected
			s.Verdict = notBuilt.In(s.Lang)
		}
	}

	var b bytes.Buffer
	report.New(&b, o).Error(err)
	s.Why = b.String()

	for _, p := range lab.Parts {
		for _, t := range p.Tests {
			s.Tests = append(s.Tests, Test{
				Part:   p.Name,
				Name:   t.Name,
				Title:  t.Title.In(o.Lang),
				Status: grader.Skipped,
				Max:    round(t.Points),
			})
			s.Max += t.Points
		}
	}
	s.Max = round(s.Max)
	return s
}

// Places converts build problems to Places with messages in the language lang.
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

package export

// This file writes a student's feedback as a web page.

import (
	"cmp"
	_ "embed"
	"html/template"
	"io"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/wording"
)

//go:embed feedback.html
var feedbackHTML string

var feedbackTemplate = template.Must(template.New("page").Funcs(template.FuncMap{
	"number": formatPoints, "line": safeLine, "lines": safeBlock,
}).Parse(feedbackHTML))

// A feedbackPage has the texts of the template, in the sheet's language.
type feedbackPage struct {
	*Sheet
	Heading, Assignment, Score string
	Calculation                []string // the penalties and adjustments
	Parts                      []Part
	Columns                    []string // the headings in the table of parts
	Notes                      []string // below that table
	Failures                   []pageFailure
	Races                      pageText
	Lists                      []pageList
	Replay                     string // the heading above the player, or "" if there is none
}

// A pageFailure explains the tests that fail for one reason.
type pageFailure struct {
	Title, Tests string
	Story        pageText
}

// A pageText is a piece of a terminal's report in two widths, of which the page's style shows one. A phone would break
// each of the wide lines again, and so tear the quoted code and the tables apart.
type pageText struct{ Wide, Narrow string }

// phoneColumns is the number of characters that fit on a phone, in the font size of the page's narrow texts.
const phoneColumns = 46

// narrowStory returns t's story for a phone, without its title.
func (t *Test) narrowStory() string {
	narrow := *t
	if t.result != nil {
		o := t.options
		o.Width = phoneColumns
		narrow = TestOf(t.result, o)
	}
	return narrow.storyWithoutTitle()
}

// unbuiltParts returns the table of parts for a submission in which no test ran.
func (s *Sheet) unbuiltParts() (all []Part) {
	for _, t := range s.Tests {
		if t.Hidden && s.Secret {
			continue
		}
		if len(all) == 0 || all[len(all)-1].Name != t.Part {
			all = append(all, Part{Name: t.Part})
		}
		p := &all[len(all)-1]
		p.Tests++
		p.Points, p.Max = round(p.Points+t.Points), round(p.Max+t.Max)
		if t.Status == grader.Passed { // the course gives full marks
			p.Passed++
		}
	}
	return all
}

type pageList struct {
	Heading string
	Items   []string
}

// WriteFeedbackPage writes s as one HTML file that works offline: the points, their calculation, and every failure that
// the student may see. `assignment` stands below the student's name. The page ends with the replay, unless that is nil.
func WriteFeedbackPage(w io.Writer, assignment string, s *Sheet, replay *report.ReplayPage) error {
	page := s.feedbackPage()
	page.Assignment = assignment
	if replay == nil {
		return feedbackTemplate.Execute(w, page)
	}

	page.Replay = s.tr("Replay of a failing run", "回放一次失败的运行")
	var preface strings.Builder
	if err := feedbackTemplate.ExecuteTemplate(&preface, "preface", page); err != nil {
		return err
	}
	withPreface := *replay
	withPreface.Title, withPreface.Preface = safeLine(page.Heading), preface.String()
	return report.WriteReplayPage(w, &withPreface)
}

func (s *Sheet) feedbackPage() *feedbackPage {
	page := &feedbackPage{Sheet: s, Heading: s.feedbackHeading()}
	if s.Excused {
		page.Score = ExcusedNotice().In(s.Lang)
	} else if s.State != Ungraded {
		page.Score = s.formatScore()
		if s.LateDays > 0 {
			page.Calculation = []string{LateDeduction(s.Points, s.LateDays).In(s.Lang)}
		}
		page.Calculation = append(page.Calculation, s.Steps...)
		if s.Scaled != "" {
			page.Calculation = append(page.Calculation, s.Scaled)
		}
	}
	page.Columns = []string{partHeading.In(s.Lang), testsHeading.In(s.Lang), pointsHeading.In(s.Lang)}
	if s.State == Rejected && !s.Excused {
		page.Parts = s.unbuiltParts()
		page.Notes = strings.FieldsFunc(s.noteOnHidden(), func(r rune) bool { return r == '\n' })
	}
	if s.State != Graded {
		return page // Why begins with the verdict
	}

	page.Parts = s.Parts
	page.Notes = strings.FieldsFunc(s.noteOnHidden()+"\n"+s.Tally, func(r rune) bool { return r == '\n' })
	for _, group := range s.failures() {
		var tests []string
		for _, t := range group.tests {
			tests = append(tests, t.ID())
		}
		page.Failures = append(page.Failures, pageFailure{
			Title: cmp.Or(group.summary, tests[0]),
			Tests: strings.Join(tests, wording.Comma.In(s.Lang)),
			Story: pageText{
				strings.TrimRight(group.tests[0].storyWithoutTitle(), "\n"),
				strings.TrimRight(group.tests[0].narrowStory(), "\n"),
			},
		})
	}
	page.Races = pageText{strings.Trim(s.formatRaces(), "\n"), strings.Trim(s.formatRacesIn(phoneColumns), "\n")}
	page.Lists = []pageList{{view.AdviceHeading().In(s.Lang), s.adviceItems()}, {extraHeading.In(s.Lang), s.Further}}
	return page
}

package export

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
)

// sampleClass returns the results of 20 students. Every fourth student's code violates Election Safety, s03's violates
// Log Matching, and s19 submitted nothing.
func sampleClass(lang string) []*Sheet {
	var sheets []*Sheet
	for i := range 20 {
		s := &Sheet{Student: fmt.Sprintf("s%02d", i), Lang: lang, Verdict: "graded", Points: 10, Max: 10,
			Final: 10, Player: "p/vote"}
		a := Test{Part: "p", Name: "vote", Title: "Votes", Status: grader.Passed, Points: 6, Max: 6}
		b := Test{Part: "p", Name: "log", Title: "Log", Status: grader.Passed, Points: 4, Max: 4}
		fail := func(t *Test, property string) {
			t.Status, t.Points, t.Property, t.Message, t.Cause = grader.Failed, 0, property,
				fmt.Sprintf("server %d did <it>", i), property
			t.Hints = []string{"Hint A.", "Hint B.", "Hint C."}
			s.Points -= t.Max
			s.Final = s.Points
		}
		if i%4 == 0 {
			fail(&a, "Election Safety, §5.2")
			s.Page = "students/" + s.Student + "/feedback.html"
		}
		if i == 3 {
			fail(&b, "Log Matching")
		}
		s.Tests = []Test{a, b}

		if i == 19 {
			*s = Sheet{Student: "s19", Lang: lang, State: Rejected, Verdict: "nothing to grade", Max: 10,
				Where: []Place{{Message: "nothing was submitted"}}}
		}

		before := 4.0
		if i < 2 {
			s.Before = &before
		}
		sheets = append(sheets, s)
	}
	return sheets
}

func TestClassReport(t *testing.T) {
	c := ClassOf("Raft", sampleClass("en"))
	if c.Graded != 19 || c.Full != 13 {
		t.Errorf("got %d graded students and %d with full points, want 19 and 13", c.Graded, c.Full)
	}
	if c.Median != 10 {
		t.Errorf("got the median %v, want 10", c.Median)
	}
	if len(c.Mistakes) != 2 || len(c.Help) != 6 {
		t.Fatalf("got %d mistakes and %d students who need help, want 2 and 6", len(c.Mistakes), len(c.Help))
	}
	if got := c.Help[0].Student; got != "s19" {
		t.Errorf("%s needs help most, want s19", got)
	}
	if m := c.Mistakes[0]; len(m.Students) != 5 || len(m.Explain) != 2 {
		t.Errorf("the first mistake has %d students and %d explanations, want 5 and 2", len(m.Students), len(m.Explain))
	}
	if got, want := c.Mistakes[0].Player, "students/s00/feedback.html"; got != want {
		t.Errorf("got the player %s, want %s", got, want)
	}
	if l := c.Lecture(); len(l) != 1 || l[0].Property != "Election Safety, §5.2" {
		t.Errorf("%+v", l)
	}
	if len(c.Better) != 1 || c.Better[0].Student != "s01" {
		t.Errorf("got better: %+v, want only s01", c.Better)
	}
	if len(c.Worse) != 0 {
		t.Errorf("got worse: %+v, want nobody", c.Worse)
	}
	if len(c.Tests) != 2 {
		t.Fatalf("got %d tests, want 2", len(c.Tests))
	}
	if bar := c.Tests[0]; bar.N != 14 || bar.Of != 19 {
		t.Errorf("%d of %d students pass the first test, want 14 of 19", bar.N, bar.Of)
	}

	var b bytes.Buffer
	zh := ClassOf("Raft", sampleClass("zh"))
	if err := WriteSummary(&b, zh, sampleClass("zh"), MaxSummary); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"## 下次课值得讲解", "| p/vote | 14/19 |",
		"| s19 | nothing to grade | 0 / 10 | nothing was submitted |"} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("the summary has no %s:\n%s", want, b.String())
		}
	}
}

func TestChineseClassReportTranslatesTheProperty(t *testing.T) {
	failure := &grader.Failure{
		Violation: grader.Violation{Property: "Election Safety", Section: "§5.2", Servers: 3},
	}
	test := TestOf(&grader.TestResult{Status: grader.Failed, Max: 6, Failure: failure}, report.Options{Lang: "zh"})
	if test.Property != "Election Safety, §5.2" {
		t.Errorf("the name for programs is %q", test.Property)
	}

	sheets := sampleClass("zh")[:1]
	sheets[0].Tests[0] = test
	c := ClassOf("Raft", sheets)
	if got, want := c.Mistakes[0].Property, "选举安全性（Election Safety），§5.2"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestClassReportAfterSeveralDeadlines(t *testing.T) {
	sheets := sampleClass("en")
	sheets[1].Final = 8
	sheets[0].Student, sheets[4].Student = "Alves, Ana", "Brown, Ben"
	sheets[0].Tests[0].Part, sheets[4].Tests[0].Part = "q", "q"

	c := ClassOf("Raft", sheets)
	if l := c.Lecture(); len(l) != 1 || len(l[0].Students) != 5 {
		t.Errorf("want one topic for five students: %+v", l)
	}
	if text := c.overview(); c.Full != 12 || !strings.Contains(text, "Alves, Ana; Brown, Ben") {
		t.Error(text)
	}
}

// checkClass checks that the HTML class report loads no other resources, and that it escapes the students' texts.
func checkClass(sheets ...*Sheet) error {
	var b bytes.Buffer
	c := ClassOf(sheets[0].Title, sheets)
	c.Unresolved = []string{sheets[0].Title}
	if err := WriteClass(&b, c); err != nil {
		return err
	}
	page := bytes.ReplaceAll(b.Bytes(), []byte(`<details class="part">`), nil) // the template's own folds
	if bad := injectedHTML.Find(page); bad != nil {
		return fmt.Errorf("class report: %s", bad)
	}
	return nil
}

// injectedHTML matches tags and attributes that the class report's template doesn't use. A match means that a
// student's text was not escaped.
var injectedHTML = regexp.MustCompile(`(?i)<(script|img|iframe|link|form|object|svg|details|testcase|h1>out)|<[a-z]+ ([^>]* )?(on[a-z]+=|src=|href="https?:)`)

func TestClassReportHeadsAMistakeWithItsMessage(t *testing.T) {
	c := &Class{Lang: "en", Graded: 2, Mistakes: []Mistake{
		{Property: "No Panic", Message: "server 0 panicked", Explain: []string{"a hint"}, Students: make([]Row, 2)},
	}}
	var page strings.Builder
	if err := WriteClass(&page, c); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{page.String(): "<li><b>server 0 panicked</b>", c.overview(): "- **server 0 panicked**"} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in:\n%s", want, text)
		}
	}
}

func TestClassReportBeginsWithOpenQuestionsAndGrades(t *testing.T) {
	sheets := sampleClass("en")
	c := ClassOf("Raft", sheets)
	c.Notes = []string{"a note"}
	c.Unresolved = []string{"s03 is in two teams"}

	var page strings.Builder
	if err := WriteClass(&page, c); err != nil {
		t.Fatal(err)
	}
	var headings []string
	for _, m := range regexp.MustCompile(`<h2[^>]*>([^<]*)`).FindAllStringSubmatch(page.String(), -1) {
		headings = append(headings, m[1])
	}
	want := []string{"Open questions", "All students", "Changes since the last batch", "Notes",
		"Explain in the next lecture", "Who needs help", "Most frequent mistakes", "Tests", "Distribution of scores"}
	if diff := cmp.Diff(want, headings); diff != "" {
		t.Errorf("headings (-want +got):\n%s", diff)
	}
	for _, m := range regexp.MustCompile(`href="#(\w+)"`).FindAllStringSubmatch(page.String(), -1) {
		if !strings.Contains(page.String(), `id="`+m[1]+`"`) {
			t.Errorf("the link to #%s has no target", m[1])
		}
	}

	var summary strings.Builder
	if err := WriteSummary(&summary, c, sheets, MaxSummary); err != nil {
		t.Fatal(err)
	}
	beginning, _, _ := strings.Cut(summary.String(), "Median")
	if !strings.Contains(beginning, "- s03 is in two teams\n") {
		t.Errorf("want the open question before the figures:\n%s", summary.String())
	}
}

func TestClassReportFoldsTheTestsByPart(t *testing.T) {
	// Fewer students count for a part that isn't due for everyone, so the hardest test is chosen by its rate.
	vote, log, crash := Bar{Name: "a/vote", N: 2, Of: 2}, Bar{Name: "a/log", N: 3, Of: 4}, Bar{Name: "b/crash", Of: 4}
	c := &Class{Tests: []Bar{vote, crash, log}}

	want := []partBars{{"a", []Bar{vote, log}, log}, {"b", []Bar{crash}, crash}}
	if diff := cmp.Diff(want, c.testsByPart()); diff != "" {
		t.Errorf("parts (-want +got):\n%s", diff)
	}
}

func TestClassReportHasAMainLandmarkAndNamesEachColumn(t *testing.T) {
	emptyHeader := regexp.MustCompile(`<th( [^>]*)?>(<span[^>]*></span>)?\s*<(th|tr|/table)`)
	for _, lang := range []string{"en", "zh"} {
		var page strings.Builder
		if err := WriteClass(&page, ClassOf("Raft", sampleClass(lang))); err != nil {
			t.Fatal(err)
		}
		if n := strings.Count(page.String(), "<main>"); n != 1 {
			t.Errorf("%s: the page has %d main elements, want 1", lang, n)
		}
		if header := emptyHeader.FindString(page.String()); header != "" {
			t.Errorf("%s: a column has no name: %s", lang, header)
		}
	}
}

func TestClassReportCountsNoExcusedStudent(t *testing.T) {
	c := ClassOf("Raft", []*Sheet{
		{Student: "ann", Points: 10, Final: 10, Max: 10},
		{Student: "bob", State: Rejected, Max: 10, Excused: true, Before: new(4.0)},
	})
	type figures struct {
		Median              float64
		Scored, Help, Worse int
		Verdict             string
		HasNoPoints         bool
	}
	bob := c.Students[1]
	got := figures{c.Median, c.Scores[0].Of, len(c.Help), len(c.Worse), bob.Verdict, bob.HasNoPoints}
	if diff := cmp.Diff(figures{Median: 10, Scored: 1, Verdict: "excused", HasNoPoints: true}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestClassReportLinksToAnyName(t *testing.T) {
	var page strings.Builder
	sheet := &Sheet{Student: "a", Page: "students/C# 100%41?/feedback.html", Interview: "interviews/C#.html"}
	if err := WriteClass(&page, ClassOf("Raft", []*Sheet{sheet})); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`href="students/C%23%20100%2541%3F/feedback.html"`, `href="interviews/C%23.html"`} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("want %s in:\n%s", want, &page)
		}
	}
}

func TestClassReportGivesThePlaceOfABuildError(t *testing.T) {
	sheet := &Sheet{State: Rejected, Where: []Place{{"raft/raft.go", 7, 2, "undefined: tru\nCheck the spelling."}}}
	if got, want := sheet.row().Reason, "raft/raft.go:7: undefined: tru"; got != want {
		t.Errorf("the reason is %q, expected %q", got, want)
	}
}

// A batch keeps each student's sheet as JSON, and writes the files about the class from that.
func TestClassFilesNeedOnlyTheJSONOfASheet(t *testing.T) {
	classFiles := func(sheets []*Sheet) string {
		var b strings.Builder
		c := ClassOf("Raft", sheets)
		err := errors.Join(WriteClass(&b, c), WriteSummary(&b, c, sheets, MaxSummary),
			WriteJUnit(&b, "Raft", sheets), WriteAnnotations(&b, "", sheets))
		if err != nil {
			t.Fatal(err)
		}
		return b.String()
	}

	sheets := append(sampleClass("en"), sheetWithMistakes("en"), sheetOf("text", Graded), sheetOf("text", Rejected))
	for i, s := range sheets {
		s.Student = fmt.Sprint("s", i)
	}
	var decoded []*Sheet
	data, err := json.Marshal(sheets)
	if err := errors.Join(err, json.Unmarshal(data, &decoded)); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(classFiles(sheets), classFiles(decoded)); diff != "" {
		t.Errorf("(-original +decoded):\n%s", diff)
	}
}

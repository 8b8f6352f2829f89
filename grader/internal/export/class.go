package export

// This file builds the class report, which shows an instructor the scores and the common mistakes of a whole class.

import (
	"cmp"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"math"
	"net/url"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
)

// Class holds the contents of the class report.
type Class struct {
	Lang, Title   string
	Graded, Full  int       // the numbers of students with test results, and with full points
	Excused       int       // the number of students who are in no statistic
	Median, Max   float64   // the median of the final points, and the points available
	Scores        []Bar     // a histogram of the final points, in steps of 10 %
	Help          []Row     // the students who may need help, lowest points first
	Mistakes      []Mistake // sorted by the number of students, highest first
	Tests         []Bar     // the number of students who passed each test
	Students      []Row
	Better, Worse []Row // students whose points changed since the class was last graded
	Notes         []string
	Unresolved    []string // the open questions: grades that may be wrong until the instructor has checked them
}

// Counted returns the number of students who aren't excused.
func (c *Class) Counted() int { return len(c.Students) - c.Excused }

// Bar is one bar of a chart. Its length is the fraction N/Of, where both fields count students.
type Bar struct {
	Name, Title string
	N, Of       int
}

// Percent returns b.N as a percentage of b.Of.
func (b Bar) Percent() int { return b.N * 100 / max(b.Of, 1) }

// A partBars holds the bars of the tests of one part, which the class report folds into one line.
type partBars struct {
	Name    string
	Tests   []Bar
	Hardest Bar // the first test with the lowest pass rate
}

// testsByPart groups c.Tests by part, in the order of each part's first test.
func (c *Class) testsByPart() []partBars {
	var parts []partBars
	for _, test := range c.Tests {
		name, _, _ := strings.Cut(test.Name, "/")
		i := slices.IndexFunc(parts, func(p partBars) bool { return p.Name == name })
		if i < 0 {
			i = len(parts)
			parts = append(parts, partBars{Name: name, Hardest: test})
		}

		p := &parts[i]
		p.Tests = append(p.Tests, test)
		if test.N*p.Hardest.Of < p.Hardest.N*test.Of {
			p.Hardest = test
		}
	}
	return parts
}

// Row is one student's entry in the class report.
type Row struct {
	Student, Name       string  // the student's ID and full name
	Page, Interview     string  // the relative paths of the feedback and of the interview questions
	Points, Max, Before float64 // Before is the student's points when the class was last graded
	Verdict, Reason     string  // Reason explains the points in one line
	HasNoPoints         bool    // the grader failed, or the student is excused
}

// Mistake lists the students whose code breaks the same rule or, if the rule is unknown, violates the same property.
type Mistake struct {
	Property string   // the property that the first student's code violates
	Message  string   // the title, such as "Log entries are removed without a conflict"
	Explain  []string // up to two hints that the instructor can pass on to the class
	Students []Row
	Player   string // the path of a page with a replay that shows the mistake, or ""

	id      string
	example string // the mistake in the first student's run
}

// helpThreshold is the fraction of the points below which a student is listed as needing help.
const helpThreshold = 0.5

// ClassOf computes the class report. Each Sheet holds the results of one student.
func ClassOf(title string, sheets []*Sheet) *Class {
	c := &Class{Title: title, Lang: "en"}
	if len(sheets) == 0 {
		return c
	}

	c.Lang = sheets[0].Lang
	c.Max = sheets[0].Max
	c.Scores = make([]Bar, 10)
	for i := range c.Scores {
		c.Scores[i] = Bar{Name: fmt.Sprintf("%d–%d %%", 10*i, 10*i+10)}
	}

	var points []float64
	testIndex := make(map[string]int) // maps a test's ID to its index in c.Tests
	for _, s := range sheets {
		r := s.row()
		c.Students = append(c.Students, r)
		if s.Excused {
			c.Excused++
			continue
		}

		if s.Before != nil && !r.HasNoPoints {
			r.Before = *s.Before
			switch {
			case r.Points > r.Before:
				c.Better = append(c.Better, r)
			case r.Points < r.Before:
				c.Worse = append(c.Worse, r)
			}
		}

		// Ignore penalties here, because a late submission doesn't mean that the student needs help.
		if s.State != Graded || max(s.Points, s.Final) < helpThreshold*s.Max {
			c.Help = append(c.Help, r)
		}

		if s.State == Ungraded {
			continue
		}
		points = append(points, s.Final)
		c.Scores[min(9, int(10*s.Final/max(s.Max, 1)))].N++
		if s.Final >= s.Max {
			c.Full++
		}

		if s.State != Graded {
			continue
		}
		c.Graded++
		c.addMistakes(s, r)
		for i := range s.Tests {
			t := &s.Tests[i]
			k, ok := testIndex[t.ID()]
			if !ok {
				k = len(c.Tests)
				testIndex[t.ID()] = k
				c.Tests = append(c.Tests, Bar{Name: t.ID(), Title: t.Title})
			}
			c.Tests[k].Of++
			if t.Status == grader.Passed {
				c.Tests[k].N++
			}
		}
	}

	for i := range c.Scores {
		c.Scores[i].Of = len(points)
	}
	slices.Sort(points)
	if n := len(points); n > 0 {
		c.Median = round((points[(n-1)/2] + points[n/2]) / 2)
	}

	slices.SortStableFunc(c.Help, func(a, b Row) int { return cmp.Compare(a.Points, b.Points) })
	slices.SortStableFunc(c.Mistakes, func(a, b Mistake) int { return len(b.Students) - len(a.Students) })
	return c
}

func (s *Sheet) row() Row {
	r := Row{
		Student:     s.Student,
		Name:        s.Name,
		Page:        s.Page,
		Interview:   s.Interview,
		Points:      round(s.Final),
		Max:         s.Max,
		Verdict:     s.Verdict,
		Reason:      s.explainPoints(),
		HasNoPoints: s.State == Ungraded,
	}
	if s.Excused {
		r.Verdict, r.HasNoPoints = s.tr("excused", "免修"), true
		r.Reason = s.tr("The student is left out of the statistics.", "不计入任何统计。")
	}
	return r
}

// explainPoints returns one line with the submission's first problem, followed by its penalties and adjustments.
func (s *Sheet) explainPoints() string {
	var all []string
	if problem := s.firstProblem(); problem != "" {
		all = append(all, problem)
	}
	if s.Final != s.Points {
		all = append(all, s.Steps...)
	}
	if s.LateDays > 0 {
		all = append(all, LateDeduction(s.Points, s.LateDays).In(s.Lang))
	}
	return strings.Join(all, "; ")
}

// firstProblem returns one line that names the first failing test, or that explains why no tests ran. It returns "" if
// nothing failed.
func (s *Sheet) firstProblem() string {
	if s.State != Graded {
		firstLine, _, _ := strings.Cut(s.briefError(), "\n")
		if len(s.Where) > 0 && s.Where[0].File != "" {
			firstLine = s.Where[0].position() + ": " + firstLine
		}
		return truncate(safeLine(firstLine), 200)
	}
	for i := range s.Tests {
		if t := &s.Tests[i]; t.Status == grader.Failed {
			return t.ID() + ": " + truncate(safeLine(t.Message), 200)
		}
	}
	return ""
}

// Lecture returns up to three mistakes that are worth explaining to the whole class. A mistake qualifies if it has
// hints, and if at least 10% of the class (but no fewer than two students) made it.
func (c *Class) Lecture() []Mistake {
	var out []Mistake
	for _, m := range c.Mistakes {
		if len(m.Students) >= max(2, int(math.Ceil(float64(c.Graded)/10))) && len(m.Explain) > 0 {
			out = append(out, m)
		}
	}
	return out[:min(3, len(out))]
}

func (m Mistake) shortExample() string { return truncate(safeLine(m.example), 200) }

//go:embed class.html
var classPage string

var classTemplate = template.Must(template.New("class").Funcs(template.FuncMap{"number": formatPoints,
	"line": safeLine, "link": linkTo, "example": Mistake.shortExample}).Parse(classPage))

// linkTo returns the relative URL of a file. A student's ID is part of the path, and may contain # or %.
func linkTo(path string) string { return (&url.URL{Path: path}).String() }

// WriteClass writes the class report as one HTML file that works offline.
func WriteClass(w io.Writer, c *Class) error {
	return classTemplate.Execute(w, struct {
		*Class
		T     *classTexts
		Parts []partBars
	}{c, classTextsIn(c.Lang), c.testsByPart()})
}

// overview returns the class report in Markdown, without the table of students.
func (c *Class) overview() string {
	t := classTextsIn(c.Lang)
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s / %s. %s: %d.\n", t.Median, formatPoints(c.Median), formatPoints(c.Max), t.Full, c.Full)

	if lecture := c.Lecture(); len(lecture) > 0 {
		fmt.Fprintf(&b, "\n## %s\n\n", t.Lecture)
		for _, m := range lecture {
			fmt.Fprintf(&b, "- **%s** (%d): %s\n", escapeMarkdown(truncate(safeLine(m.Message), 150)), len(m.Students),
				escapeMarkdown(strings.Join(m.Explain, " ")))
		}
	}

	if len(c.Mistakes) > 0 {
		fmt.Fprintf(&b, "\n## %s\n\n", t.Mistakes)
		b.WriteString(tableRow(t.Mistake, t.Students) + tableRow(":--", ":--"))
		for _, m := range c.Mistakes[:min(10, len(c.Mistakes))] {
			mistake := "**" + escapeMarkdown(truncate(safeLine(m.Message), 150)) + "** " + escapeMarkdown(m.shortExample())
			b.WriteString(tableRow(mistake,
				fmt.Sprintf("%d: %s", len(m.Students), escapeMarkdown(listStudents(m.Students)))))
		}
	}

	if len(c.Help) > 0 {
		fmt.Fprintf(&b, "\n## %s\n\n%s\n", t.Help, escapeMarkdown(listStudents(c.Help)))
	}

	if len(c.Better)+len(c.Worse) > 0 {
		fmt.Fprintf(&b, "\n## %s\n\n- %s: %d\n- %s: %d\n", t.Changes, t.Better, len(c.Better), t.Worse, len(c.Worse))
	}

	if len(c.Tests) > 0 {
		fmt.Fprintf(&b, "\n## %s\n\n", t.Tests)
		b.WriteString(tableRow(t.Test, t.Passed) + tableRow(":--", "--:"))
		for _, x := range c.Tests {
			b.WriteString(tableRow(escapeMarkdown(x.Name), fmt.Sprintf("%d/%d", x.N, x.Of)))
		}
	}
	return b.String()
}

// listStudents joins the IDs of the first ten students in rows.
func listStudents(rows []Row) string {
	var names []string
	for _, r := range rows[:min(10, len(rows))] {
		names = append(names, r.Student)
	}
	if len(rows) > 10 {
		names = append(names, "…")
	}
	return strings.Join(names, "; ") // not a comma, which can occur in a name
}

// classTexts holds the texts of the class report in one language.
type classTexts struct {
	Report, Students, Median, Full, Scores      string
	Lecture, Mistakes, Mistake, Watch, Help     string
	HelpWhy, Tests, Test, Passed, Changes       string
	Better, Worse, Student, Points, Reason, All string
	Interview, Verdict, Excused                 string
	Unresolved, UnresolvedWhy, Notes, Hardest   string
}

var classEnglish = classTexts{
	Report: "Class report", Students: "Students", Median: "Median", Full: "Full marks",
	Scores:  "Distribution of scores",
	Lecture: "Explain in the next lecture", Mistakes: "Most frequent mistakes", Mistake: "Mistake",
	Watch: "Watch a run that shows it",
	Help:  "Who needs help", HelpWhy: "Students without a result or with less than half of the points before penalties",
	Tests: "Tests", Test: "Test", Passed: "Passed", Changes: "Changes since the last batch",
	Better: "Better", Worse: "Worse",
	Student: "Student", Points: "Points", Reason: "Reason", All: "All students",
	Verdict: "Result", Interview: "Questions", Excused: "Excused",
	Unresolved: "Open questions", UnresolvedWhy: "Check these before you publish the grades.",
	Notes: "Notes", Hardest: "lowest pass rate:",
}

var classChinese = classTexts{
	Report: "班级报告", Students: "学生", Median: "中位数", Full: "满分人数", Scores: "分数分布",
	Lecture: "下次课值得讲解", Mistakes: "最常见的错误", Mistake: "错误", Watch: "观看出现这个错误的运行",
	Help: "需要帮助的学生", HelpWhy: "没有结果，或者扣分前的得分不到一半的学生",
	Tests: "测试", Test: "测试", Passed: "通过", Changes: "与上次批次相比", Better: "提高", Worse: "下降",
	Student: "学生", Points: "分数", Reason: "原因", All: "全部学生",
	Verdict: "结果", Interview: "面谈题目", Excused: "免修",
	Unresolved: "待核对的问题", UnresolvedWhy: "公布成绩之前，请先核对这些问题。",
	Notes: "提示", Hardest: "最低通过率：",
}

func classTextsIn(lang string) *classTexts {
	if lang == "zh" {
		return &classChinese
	}
	return &classEnglish
}

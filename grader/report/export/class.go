package export

import (
	"cmp"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
)

// Class is what an instructor wants to know about a batch.
type Class struct {
	Lang, Title   string
	Graded, Full  int // students with a result, and with all points
	Median, Max   float64
	Scores        []Bar // students by tenths of the points
	Help          []Row // students to talk to, the weakest first
	Mistakes      []Mistake
	Tests         []Bar // passed
	Students      []Row
	Better, Worse []Row // students whose points changed since the last batch
	Similar       []Similar
	Notes         []string
}

// Bar is a line of a chart.
type Bar struct {
	Name, Title string
	N, Of       int
}

// Percent returns the bar's length.
func (b Bar) Percent() int { return b.N * 100 / max(b.Of, 1) }

// Row is a student.
type Row struct {
	Student, Name       string
	Page, Interview     string
	Points, Max, Before float64
	Verdict, Reason     string
	Ungraded            bool
}

// Mistake is a property that several students' code breaks for the same reason.
type Mistake struct {
	Property, Message string
	Explain           []string // what to tell the class
	Students          []Row
	Player            string // a page with a run that shows it

}

// Similar is a group of students whose programs have too much in common to be independent.
type Similar struct {
	Students []Row
	Evidence []string
}

// AddSimilar adds a group of students with the evidence.
func (c *Class) AddSimilar(students, evidence []string) {
	s := Similar{Evidence: evidence}
	for _, r := range c.Students {
		if slices.Contains(students, r.Student) {
			s.Students = append(s.Students, r)
		}
	}
	c.Similar = append(c.Similar, s)
}

// helpThreshold is the share of the points below which a student needs help.
const helpThreshold = 0.5

// ClassOf evaluates the sheets of a class.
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
	testIndex := make(map[string]int)
	mistakeIndex := make(map[string]int)
	for _, s := range sheets {
		r := Row{Student: s.Student, Name: s.Name, Page: s.Page, Interview: s.Interview, Points: round(s.Final), Max: s.Max,
			Verdict: s.Verdict, Reason: s.explainPoints(), Ungraded: s.State == Ungraded}
		c.Students = append(c.Students, r)
		if s.Before != nil && !r.Ungraded {
			r.Before = *s.Before
			switch {
			case r.Points > r.Before:
				c.Better = append(c.Better, r)
			case r.Points < r.Before:
				c.Worse = append(c.Worse, r)
			}
		}
		// A penalty says nothing about what the student can do.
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
		keys := make(map[string]string) // of the student's mistakes, by cause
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
			if t.Cause == "" || t.Kind == check.Engine {
				continue
			}
			key, seen := keys[t.Cause]
			if !seen {
				// A property alone says too little about a mistake, so its first failing test counts too.
				key = t.Cause
				if strings.HasPrefix(t.Property, t.Cause) {
					key += " " + t.ID()
				}
				keys[t.Cause] = key
			}
			k, ok = mistakeIndex[key]
			if !ok {
				k = len(c.Mistakes)
				mistakeIndex[key] = k
				c.Mistakes = append(c.Mistakes, Mistake{Property: t.Property, Message: t.Message,
					Explain: t.Hints[:min(2, len(t.Hints))]})
			}
			if m := &c.Mistakes[k]; !seen {
				m.Students = append(m.Students, r)
			}
			if m := &c.Mistakes[k]; m.Player == "" && s.Player == t.ID() {
				m.Player = s.Page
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

// explainPoints explains the points in a line: the first problem, then the penalties and exceptions.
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

// firstProblem returns what is wrong with a submission in a line.
func (s *Sheet) firstProblem() string {
	if s.State != Graded {
		firstLine, _, _ := strings.Cut(s.briefError(), "\n")
		return truncate(safeLine(firstLine), 200)
	}
	for i := range s.Tests {
		if t := &s.Tests[i]; t.Status == grader.Failed {
			return t.ID() + ": " + t.Property
		}
	}
	return ""
}

// Lecture returns the mistakes that are worth explaining to everyone: those of at least two
// students and a tenth of the class, three at most. Those with the same explanation are one topic.
func (c *Class) Lecture() []Mistake {
	var out []Mistake
	for _, m := range c.Mistakes {
		if len(m.Students) < max(2, int(math.Ceil(float64(c.Graded)/10))) || len(m.Explain) == 0 {
			continue
		}
		i := slices.IndexFunc(out, func(x Mistake) bool { return x.Property == m.Property && slices.Equal(x.Explain, m.Explain) })
		if i < 0 {
			out = append(out, m)
			continue
		}
		others := slices.DeleteFunc(slices.Clone(m.Students), func(r Row) bool { return slices.Contains(out[i].Students, r) })
		out[i].Students = slices.Concat(out[i].Students, others)
	}
	return out[:min(3, len(out))]
}

//go:embed class.html
var classPage string

var classTemplate = template.Must(template.New("class").Funcs(template.FuncMap{"number": formatPoints,
	"line": safeLine}).Parse(classPage))

// WriteClass writes the class report as one HTML file that works offline.
func WriteClass(w io.Writer, c *Class) error {
	return classTemplate.Execute(w, struct {
		*Class
		T *classTexts
	}{c, classTextsIn(c.Lang)})
}

// overview returns the class report in Markdown, without the table of students.
func (c *Class) overview() string {
	t := classTextsIn(c.Lang)
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s / %s. %s: %d.\n", t.Median, formatPoints(c.Median), formatPoints(c.Max), t.Full, c.Full)
	if lecture := c.Lecture(); len(lecture) > 0 {
		fmt.Fprintf(&b, "\n## %s\n\n", t.Lecture)
		for _, m := range lecture {
			fmt.Fprintf(&b, "- **%s** (%d): %s\n", escapeMarkdown(m.Property), len(m.Students),
				escapeMarkdown(strings.Join(m.Explain, " ")))
		}
	}
	if len(c.Mistakes) > 0 {
		fmt.Fprintf(&b, "\n## %s\n\n", t.Mistakes)
		b.WriteString(tableRow(t.Mistake, t.Students) + tableRow(":--", ":--"))
		for _, m := range c.Mistakes[:min(10, len(c.Mistakes))] {
			b.WriteString(tableRow(escapeMarkdown(m.Property+": "+truncate(safeLine(m.Message), 150)), fmt.Sprintf("%d: %s",
				len(m.Students), escapeMarkdown(listStudents(m.Students)))))
		}
	}
	if len(c.Help) > 0 {
		fmt.Fprintf(&b, "\n## %s\n\n%s\n", t.Help, escapeMarkdown(listStudents(c.Help)))
	}
	if len(c.Similar) > 0 {
		fmt.Fprintf(&b, "\n## %s\n\n%s\n\n", t.Similar, t.SimilarWhy)
		for _, s := range c.Similar {
			for _, e := range s.Evidence {
				b.WriteString("- " + escapeMarkdown(e) + "\n")
			}
		}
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

// listStudents lists at most ten students.
func listStudents(rows []Row) string {
	var names []string
	for _, r := range rows[:min(10, len(rows))] {
		names = append(names, r.Student)
	}
	if len(rows) > 10 {
		names = append(names, "…")
	}
	return strings.Join(names, "; ") // a name may have a comma
}

// classTexts holds the texts of the class report in one language.
type classTexts struct {
	Report, Students, Median, Full, Scores      string
	Lecture, Mistakes, Mistake, Watch, Help     string
	HelpWhy, Tests, Test, Passed, Changes       string
	Better, Worse, Student, Points, Reason, All string
	Similar, SimilarWhy, Interview              string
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
	Interview: "Questions", Similar: "Similar programs",
	SimilarWhy: "These programs have a common origin. Names, comments and the order of functions don't count. " +
		"It doesn't say who wrote the code, or whether working together was allowed, so talk to the students first. " +
		"Copies that were rewritten are not found.",
}

var classChinese = classTexts{
	Report: "班级报告", Students: "学生", Median: "中位数", Full: "满分人数", Scores: "分数分布",
	Lecture: "下次课值得讲解", Mistakes: "最常见的错误", Mistake: "错误", Watch: "观看出现这个错误的运行",
	Help: "需要帮助的学生", HelpWhy: "没有结果，或者扣分前的得分不到一半的学生",
	Tests: "测试", Test: "测试", Passed: "通过", Changes: "与上次批次相比", Better: "提高", Worse: "下降",
	Student: "学生", Points: "分数", Reason: "原因", All: "全部学生",
	Interview: "面谈题目", Similar: "相似的程序",
	SimilarWhy: "这些程序有共同的来源。比较时不看命名、注释和函数的顺序。这并不说明代码是谁写的，也不说明是否允许合作，" +
		"所以请先和学生谈一谈。重写过的抄袭无法发现。",
}

func classTextsIn(lang string) *classTexts {
	if lang == "zh" {
		return &classChinese
	}
	return &classEnglish
}

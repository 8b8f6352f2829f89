package batch

import (
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/table"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/script"
)

// TestRules change what tests count, for everyone. Parts and tests are named as in
// FeedbackRules.Hidden.
type TestRules struct {
	Drop      []string `toml:"drop"`       // don't count them and don't show them
	FullMarks []string `toml:"full_marks"` // give all points to everyone whose submission was graded
	// EnforceAdvice lets tests fail that would pass with advice.
	EnforceAdvice []string `toml:"enforce_advice"`
}

// StudentRules are the exceptions for one student.
type StudentRules struct {
	When   any      `toml:"due"`    // an extension, written like Course.When
	Points *float64 `toml:"points"` // replaces the final points
	Reason string   `toml:"reason"`

	due time.Time
}

// rulesOf returns the exceptions for a student, or nil.
func (c *Course) rulesOf(id string) *StudentRules { return c.Students[table.Clean(id)] }

// readExceptions parses the extensions, and rejects exceptions without a reason.
func (c *Course) readExceptions() error {
	for id, s := range maps.Clone(c.Students) { // macOS writes accents as separate characters
		delete(c.Students, id)
		c.Students[table.Clean(id)] = s
	}
	for id, s := range c.Students {
		key := "students." + id
		var err error
		if s.due, err = readTime(s.When); err != nil {
			return &CourseError{Key: key, Msg: i18n.Message(err)}
		}
		if strings.TrimSpace(s.Reason) == "" {
			return &CourseError{Key: key, Msg: i18n.New("an exception needs a reason", "例外情况需要写明 reason")}
		}
		if s.Points != nil && !(*s.Points >= 0 && *s.Points <= 1e6) {
			return &CourseError{Key: key, Msg: i18n.Sprintf("points can't be %g", "分值不能是 %g", *s.Points)}
		}
	}
	return nil
}

// named reports whether one of the patterns names a test or its part. A test that has moved keeps its
// earlier name, but doesn't belong to the earlier part.
func named(patterns []string, t *script.Test) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		names := t.Names()
		if strings.HasSuffix(pattern, "/*") {
			names = names[:1]
		}
		return slices.ContainsFunc(append(names, t.Part.Name), func(name string) bool {
			ok, _ := path.Match(pattern, name)
			return ok
		})
	})
}

// fitPatterns checks that each pattern names a test. A typo would show what is to be hidden, or
// count what is to be dropped.
func fitPatterns(file, key string, patterns []string, lab *grader.Lab) error {
	for _, pattern := range patterns {
		if !slices.ContainsFunc(lab.Parts, func(p *script.Part) bool {
			return slices.ContainsFunc(p.Tests,
				func(t *script.Test) bool { return named([]string{pattern}, t) })
		}) {
			return &CourseError{File: file, Key: key, Msg: i18n.Sprintf(
				"the lab %s has no part or test %q. Write a part's name as in grade list, and a test as part/test",
				"实验 %s 没有部分或测试 %q。部分请写 grade list 里的名称，测试请写成“部分/测试”", lab.Name, pattern)}
		}
	}
	return nil
}

// except applies the student's exceptions to a grade.
func (c *Course) except(g *Grade) {
	s := c.rulesOf(g.ID)
	if s == nil {
		return
	}
	if !s.due.IsZero() {
		g.Exceptions = append(g.Exceptions, i18n.Sprintf(
			"extension until %s: %s",
			"延期至 %s：%s", s.due.Format("2006-01-02 15:04 -07:00"), s.Reason))
	}
	if s.Points != nil {
		g.Exceptions = append(g.Exceptions, i18n.Sprintf(
			"%s points instead of %s: %s",
			"%s 分，而不是 %s 分：%s", twoDecimals(*s.Points), twoDecimals(g.Final), s.Reason))
		g.Final = *s.Points
	}
}

// noteExceptions lists what the course file changes, and exceptions for nobody.
func (b *GradeBook) noteExceptions(c *Course) {
	if len(c.Tests.Drop) > 0 {
		b.Notes = append(b.Notes, i18n.Sprintf(
			"Tests that don't count: %s",
			"不计分的测试：%s", strings.Join(c.Tests.Drop, ", ")))
	}
	if len(c.Tests.FullMarks) > 0 {
		b.Notes = append(b.Notes, i18n.Sprintf(
			"Tests with full marks for everyone: %s",
			"所有人都得满分的测试：%s", strings.Join(c.Tests.FullMarks, ", ")))
	}
	if len(c.Tests.EnforceAdvice) > 0 {
		b.Notes = append(b.Notes, i18n.Sprintf(
			"Tests in which advice costs points: %s",
			"建议也计分的测试：%s", strings.Join(c.Tests.EnforceAdvice, ", ")))
	}
	var nobody []string
	for id := range c.Students {
		if !slices.ContainsFunc(b.Students, func(g *Grade) bool { return table.Clean(g.ID) == id }) {
			nobody = append(nobody, id)
		}
	}
	if len(nobody) > 0 {
		slices.Sort(nobody)
		b.Notes = append(b.Notes, i18n.Sprintf(
			"The course file has exceptions for students who are not in the grade book: %s. Write the names as in grades.csv",
			"课程文件里有些例外情况的学生不在成绩册中：%s。请使用 grades.csv 里的名称", few(nobody)))
	}
}

package batch

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
)

// TestRules change how tests count for the whole class. The lists contain patterns for parts and tests, such as
// "election" or "election/two_*".
type TestRules struct {
	Drop      []string `toml:"drop" kind:"tests"`       // tests that neither count nor appear in feedback
	FullMarks []string `toml:"full_marks" kind:"tests"` // tests whose points every graded submission gets
	// EnforceAdvice lists tests that fail if they produce advice, which is a remark that normally costs no points.
	EnforceAdvice []string `toml:"enforce_advice" kind:"tests"`
	// Further controls the extra tests: the ones that MIT's lab doesn't have in the year that Course.Edition names.
	// With the value "advice", they cost no points. With "count", the default, they count like all other tests.
	Further string `toml:"further"`
}

// StudentRules are the exceptions that the instructor makes for one student, in the section [students.NAME] of the
// course's TOML file.
type StudentRules struct {
	When      any            `toml:"due"`       // an extended deadline, in the format of Course.When
	Points    *float64       `toml:"points"`    // replaces the final points
	Reason    string         `toml:"reason"`    // required; students never see it
	Adjust    float64        `toml:"adjust"`    // is added to the final points
	Excused   bool           `toml:"excused"`   // the student needn't do the lab
	Deadlines map[string]any `toml:"deadlines"` // extended deadlines, by part of the lab
	Attempt   string         `toml:"attempt"`   // the ID of the submission that counts for all parts

	// The next three fields refer to individual submissions ("attempts") by their IDs, which attempts.csv in the
	// results folder lists.
	Attempts  map[string]string   `toml:"attempts"`  // the ID of the attempt that counts, by part
	Submitted map[string]any      `toml:"submitted"` // submission times by attempt ID, in the format of Course.When
	Team      map[string][]string `toml:"team"`      // all team members, by attempt ID
	// SameAs names a second account of the same student. The submissions of both accounts are combined.
	SameAs string `toml:"same_as"`

	submitted map[string]time.Time // the field Submitted, parsed
	due       time.Time            // the field When, parsed; zero without an extension
	deadlines map[string]time.Time // the field Deadlines, parsed
}

// readExceptions parses the times in the students' exceptions, and rejects exceptions that are invalid or give no
// reason.
func (c *Course) readExceptions() error {
	// Normalize the students' names, because macOS writes accents as separate characters.
	for _, id := range slices.Sorted(maps.Keys(c.Students)) {
		s := c.Students[id]
		delete(c.Students, id)
		c.Students[table.Clean(id)] = s
	}

	for _, id := range slices.Sorted(maps.Keys(c.Students)) {
		s := c.Students[id]
		key := "students." + id
		var err error
		s.due, err = c.readTime(s.When)
		if err != nil {
			return &CourseError{Key: key, Msg: i18n.Message(err)}
		}
		s.deadlines, err = c.readTimes(key+".deadlines", s.Deadlines)
		if err != nil {
			return err
		}
		s.submitted, err = c.readTimes(key+".submitted", s.Submitted)
		if err != nil {
			return err
		}

		switch {
		case len(s.Attempts) > 0 && len(c.deadlines) == 0:
			return &CourseError{Key: key, Msg: i18n.New(
				"the course has no [deadlines], so choose one attempt for all parts with attempt",
				"课程没有 [deadlines]，请用 attempt 为所有部分选择同一次提交")}
		case len(s.deadlines) > 0 && len(c.deadlines) == 0:
			return &CourseError{Key: key, Msg: i18n.New(
				"the course has no [deadlines], so write the extension as due",
				"课程没有 [deadlines]，请用 due 写延期")}
		case !s.due.IsZero() && len(c.deadlines) > 0 && !s.due.After(c.allDeadlines()[0]):
			return &CourseError{Key: key, Msg: i18n.New("the extension ends before the first deadline", "延期的时间早于第一个截止时间")}
		case s.Adjust != 0 && s.Points != nil:
			return &CourseError{Key: key, Msg: i18n.New("set either points or adjust, not both", "points 和 adjust 只能设置一个")}
		case s.Excused && (s.Adjust != 0 || s.Points != nil):
			return &CourseError{Key: key, Msg: i18n.New(
				"an excused student has no points, so delete points and adjust", "免修的学生没有分数，请删除 points 和 adjust")}
		case isOutOfRange(&s.Adjust, -1e6, 1e6):
			return &CourseError{Key: key, Msg: i18n.Sprintf("points can't be %g", "分值不能是 %g", s.Adjust)}
		case s.Attempt != "" && len(s.Attempt) < 8:
			return &CourseError{Key: key, Msg: i18n.New(
				"attempt must be the 8 characters that --explain shows",
				"attempt 必须是 --explain 显示的 8 个字符")}
		}
		if strings.TrimSpace(s.Reason) == "" {
			return &CourseError{Key: key, Msg: i18n.New("an exception needs a reason", "例外情况需要写明 reason")}
		}
		if isOutOfRange(s.Points, 0, 1e6) {
			return &CourseError{Key: key, Msg: i18n.Sprintf("points can't be %g", "分值不能是 %g", *s.Points)}
		}
	}
	return nil
}

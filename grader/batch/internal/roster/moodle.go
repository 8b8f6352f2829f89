package roster

// This file reads the columns of Moodle's grading worksheet that lms.Person lacks. They must have their English names.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/table"
)

// WorksheetColumn returns the cells in a column of a worksheet, by participant number. It returns nil if the column is
// missing, or if the grade book is nil or not from Moodle.
func WorksheetColumn(book *lms.GradeBook, name string) map[string]string {
	id, col := WorksheetIndex(book, "Identifier"), WorksheetIndex(book, name)
	if id < 0 || col < 0 {
		return nil
	}

	cells := make(map[string]string)
	for _, row := range book.Rows[1:] {
		if max(id, col) < len(row) {
			cells[participantNumber.FindString(table.ID(row[id]))] = table.Clean(row[col])
		}
	}
	return cells
}

// participantNumber matches the 6 in "Participant 6".
var participantNumber = regexp.MustCompile(`\d+$`)

// WorksheetIndex returns the index of a column in the rows of a worksheet. It returns -1 if the column is missing, or
// if the grade book is nil or not from Moodle.
func WorksheetIndex(book *lms.GradeBook, name string) int {
	if book == nil || book.System != lms.Moodle || len(book.Rows) == 0 {
		return -1
	}
	return slices.IndexFunc(book.Rows[0], func(header string) bool { return table.Fold(header) == table.Fold(name) })
}

// A MoodleStatus is the text in the column "Status" of a worksheet, or "".
type MoodleStatus string

// IsSubmitted reports whether Moodle has a submission that is no draft.
func (s MoodleStatus) IsSubmitted() bool { return strings.HasPrefix(string(s), "Submitted") }

// IsLate reports whether Moodle counts the submission as late, as in "Submitted for grading - 2 days 10 hours late".
func (s MoodleStatus) IsLate() bool {
	return s.IsSubmitted() && slices.Contains(strings.Fields(string(s)), "late")
}

// Lateness returns the bounds for the time between Moodle's deadline and the submission, or zeros if the status states
// none. Moodle shows only the largest unit and the next one, so "2 days late" is between 48 and 49 hours.
func (s MoodleStatus) Lateness() (least, most time.Duration) {
	m := lateDuration.FindStringSubmatch(string(s))
	if m == nil || !s.IsSubmitted() {
		return 0, 0
	}

	const day = 24 * time.Hour
	units := map[string]struct{ length, next time.Duration }{
		"year": {365 * day, day},
		"day":  {day, time.Hour},
		"hour": {time.Hour, time.Minute},
		"min":  {time.Minute, time.Second},
		"sec":  {time.Second, time.Second},
	}
	large, _ := strconv.Atoi(m[1])
	small, _ := strconv.Atoi(m[3]) // 0 if the status has only one unit
	unit := units[m[2]]
	least = time.Duration(large)*unit.length + time.Duration(small)*unit.next
	return least, least + unit.next
}

// lateDuration matches "2 days 10 hours late", and captures the 2, "day" and the 10.
var lateDuration = regexp.MustCompile(`(\d+) (year|day|hour|min|sec)s?(?: (\d+) \w+)? late\b`)

// IsReopened reports whether Moodle has opened a new attempt, which is still empty.
func (s MoodleStatus) IsReopened() bool { return strings.HasPrefix(string(s), "Reopened") }

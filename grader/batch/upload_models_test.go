package batch

// This file has small models of one assignment in Canvas and in Moodle, so that tests can check what the students see
// after an upload. The model of Moodle follows what Moodle 4.5 did with our files. No real Canvas has run, so its model
// follows the source code, whose functions the comments name.

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"io/fs"
	"math"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// An lmsModel exports and imports the files of an assignment.
type lmsModel interface {
	export() [][]string
	download() map[string]*lmsWork // by the path in the zip
	importGrades(rows [][]string)
	importFeedback(files map[string][]byte)
	setGrade(u *lmsUser, grade string) // as a teacher does on the page
}

// lmsMax is the assignment's maximum, which differs from the lab's 100 points.
const lmsMax = 50

// An lmsUser is a student's state in the LMS.
type lmsUser struct {
	first, last string
	id          int
	group       string
	work        *lmsWork // shared by a group; nil without a submission
	grade       string   // "", "EX" or a number
	reports     []string // the feedback files that the student has received, the oldest first

	// Only Moodle has these fields.
	comment  string
	modified time.Time // of the grade or the feedback
	reopened bool      // the newest attempt is empty
	ungraded bool      // `grade` belongs to an earlier attempt
}

func (u *lmsUser) name() string { return u.first + " " + u.last }

type lmsWork struct {
	id   int // increases with each submission
	code string
	at   time.Time
}

type lmsClass struct {
	*testing.T
	users []*lmsUser // by ID
	due   time.Time
}

// groupOf returns the users who share u's submission.
func (c *lmsClass) groupOf(u *lmsUser) []*lmsUser {
	return slices.DeleteFunc(slices.Clone(c.users), func(x *lmsUser) bool {
		return x != u && (u.group == "" || x.group != u.group)
	})
}

func (c *lmsClass) user(id string) *lmsUser {
	i := slices.IndexFunc(c.users, func(u *lmsUser) bool { return strconv.Itoa(u.id) == id })
	if i < 0 {
		c.Fatalf("the upload has the unknown ID %q", id)
	}
	return c.users[i]
}

// withDecimals formats a grade for an export.
func withDecimals(grade string, n int) string {
	points, err := strconv.ParseFloat(grade, 64)
	if err != nil {
		return grade
	}
	scale := math.Pow10(n)
	return strconv.FormatFloat(math.Round(points*scale)/scale, 'f', n, 64)
}

func sameGrade(a, b string) bool { return withDecimals(a, 2) == withDecimals(b, 2) }

type canvasModel struct {
	*lmsClass
	column       string // the assignment's header
	individually bool   // Assign Grades to Each Student Individually
}

// export follows GradebookExporter#csv_data.
func (c *canvasModel) export() [][]string {
	rows := [][]string{
		{"Student", "ID", "SIS User ID", "SIS Login ID", "Section", "Essay (70)", c.column, "Current Score"},
		{"    Points Possible", "", "", "", "", "10.00", withDecimals(fmt.Sprint(lmsMax), 2), "(read only)"},
	}
	for _, u := range c.users {
		id := strconv.Itoa(u.id)
		rows = append(rows, []string{u.last + ", " + u.first, id, "s" + id, "u" + id, "A", "8.00", withDecimals(u.grade, 2), "80.00"})
	}
	return rows
}

// download follows ContentZipper#zip_assignment and `representatives`.
func (c *canvasModel) download() map[string]*lmsWork {
	files := make(map[string]*lmsWork)
	for _, u := range c.users {
		owner := u.last + u.first
		if u.group != "" && !c.individually {
			if u != c.groupOf(u)[0] {
				continue
			}
			owner = u.group
		}
		if u.work == nil {
			continue
		}
		owner = regexp.MustCompile(`\W`).ReplaceAllString(strings.ToLower(owner), "")
		if u.work.at.After(c.due) {
			owner += "_LATE"
		}
		files[fmt.Sprintf("%s_%d_%d_lab.zip", owner, u.id, u.work.id)] = u.work
	}
	return files
}

// importGrades follows GradebookImporter and process_bulk_update. If any row differs, all rows are applied in the order
// of the user IDs, even the empty ones.
func (c *canvasModel) importGrades(rows [][]string) {
	cells := make(map[*lmsUser]string)
	differs := false
	for _, row := range rows[1:] {
		if row[1] != "" {
			u := c.user(row[1])
			cells[u] = row[len(row)-1]
			differs = differs || !sameGrade(u.grade, cells[u])
		}
	}
	for _, u := range c.users {
		if cell, ok := cells[u]; ok && differs {
			c.setGrade(u, cell)
		}
	}
}

// setGrade follows grade_student.
func (c *canvasModel) setGrade(u *lmsUser, grade string) {
	u.grade = grade
	for _, mate := range c.groupOf(u) {
		if !c.individually && grade != "EX" && mate.grade != "EX" {
			mate.grade = grade
		}
	}
}

var canvasFeedbackName = regexp.MustCompile(`_(\d+)_(\d+)_lab\.zip$`)

// importFeedback follows generate_comments_from_files, which always addresses the whole group.
func (c *canvasModel) importFeedback(files map[string][]byte) {
	for name, data := range files {
		m := canvasFeedbackName.FindStringSubmatch(name)
		if u := c.user(m[1]); u.work != nil && strconv.Itoa(u.work.id) == m[2] {
			for _, mate := range c.groupOf(u) {
				mate.reports = append(mate.reports, string(unzipped(c.T, data)["feedback.txt"]))
			}
		}
	}
}

type moodleModel struct {
	*lmsClass
	site, profile *time.Location // the zones of the site and of the teacher who downloads
	decimals      int
	reopens       bool // a failing grade opens a new attempt
	allowsNewer   bool // Allow updating records that have been modified more recently
	now           time.Time
}

const moodleLayout = "Monday, 2 January 2006, 3:04 PM"

var htmlTag = regexp.MustCompile(`<.*?>`)

// moodleDuration formats a duration of at least an hour in its two largest units.
func moodleDuration(d time.Duration) string {
	hours := int(d.Hours())
	if hours >= 24 {
		return fmt.Sprintf("%d days %d hours", hours/24, hours%24)
	}
	return fmt.Sprintf("%d hours %d mins", hours, int(d.Minutes())%60)
}

func (m *moodleModel) export() [][]string {
	m.now = m.now.Add(time.Hour)
	format := func(at time.Time) string {
		if at.IsZero() {
			return "-"
		}
		return at.In(m.profile).Format(moodleLayout)
	}
	rows := [][]string{{"Identifier", "Full name", "Email address", "Status", "Group", "Grade", "Maximum grade",
		"Grade can be changed", "Last modified (submission)", "Last modified (grade)", "Feedback comments"}}
	for _, u := range m.users {
		status, submitted := "No submission", time.Time{}
		switch {
		case u.reopened:
			status, submitted = "Reopened - 12 days 17 hours late", u.modified
		case u.work != nil && u.work.at.After(m.due):
			status, submitted = "Submitted for grading - "+moodleDuration(u.work.at.Sub(m.due))+" late", u.work.at
		case u.work != nil:
			status, submitted = "Submitted for grading", u.work.at
		}
		grade := withDecimals(u.grade, m.decimals)
		if u.ungraded {
			grade = ""
		}
		rows = append(rows, []string{fmt.Sprint("Participant ", u.id), u.name(), u.first + "@example.org", status + " -  - ",
			u.group, grade, withDecimals(fmt.Sprint(lmsMax), m.decimals), "Yes", format(submitted), format(u.modified),
			htmlTag.ReplaceAllString(u.comment, "")})
	}
	if m.users[0].group == "" {
		for i, row := range rows {
			rows[i] = slices.Delete(row, 4, 5)
		}
	}
	return rows
}

// folderNumber returns the number in the name of a user's folders. Groups have their own numbers.
func (m *moodleModel) folderNumber(u *lmsUser) int {
	if u.group != "" {
		return m.groupOf(u)[0].id + 100
	}
	return u.id
}

func (m *moodleModel) download() map[string]*lmsWork {
	files := make(map[string]*lmsWork)
	for _, u := range m.users {
		if u.work != nil && !u.reopened {
			owner := strings.NewReplacer("&", "amp;", "_", " ").Replace(cmp.Or(u.group, u.name()))
			files[fmt.Sprintf("%s_%d_assignsubmission_file/lab.zip", owner, m.folderNumber(u))] = u.work
		}
	}
	return files
}

// importGrades skips a row without a message if the student's record is newer than the row's time, which is read in the
// site's zone unless it has an offset. Every cell of the column of comments replaces a comment.
func (m *moodleModel) importGrades(rows [][]string) {
	for _, row := range rows[1:] {
		cell := func(column string) string { return row[slices.Index(rows[0], column)] }
		u := m.user(strings.TrimPrefix(cell("Identifier"), "Participant "))
		at, err := time.Parse(time.RFC3339, cell("Last modified (grade)"))
		if err != nil {
			at, _ = time.ParseInLocation(moodleLayout, cell("Last modified (grade)"), m.site) // zero for "-"
		}
		if u.modified.After(at) && !m.allowsNewer {
			continue
		}

		if slices.Contains(rows[0], "Feedback comments") {
			u.comment = cell("Feedback comments")
		}
		if grade := cell("Grade"); grade != "" && (u.ungraded || !sameGrade(grade, u.grade)) {
			if u.reopened {
				m.Errorf("attempt: the upload grades an empty attempt of %s", u.name())
			}
			m.setGrade(u, grade)
		}
	}
}

func (m *moodleModel) setGrade(u *lmsUser, grade string) {
	m.now = m.now.Add(time.Hour)
	u.grade, u.modified = grade, m.now
	points, _ := strconv.ParseFloat(grade, 64)
	u.reopened = m.reopens && points < lmsMax/2
	u.ungraded = u.reopened
}

func (m *moodleModel) importFeedback(files map[string][]byte) {
	m.now = m.now.Add(time.Hour)
	for name, data := range files {
		for _, u := range m.users {
			if path.Base(name) == "feedback.txt" && strings.Split(name, "_")[1] == strconv.Itoa(m.folderNumber(u)) {
				u.reports = append(u.reports, string(data))
				u.modified = m.now
			}
		}
	}
}

// unzipped returns the files in a zip, by path.
func unzipped(t *testing.T, data []byte) map[string][]byte {
	z, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}
	files := make(map[string][]byte)
	for _, f := range z.File {
		if data, err := fs.ReadFile(z, f.Name); err == nil { // a folder can't be read
			files[f.Name] = data
		}
	}
	return files
}

func csvOf(rows [][]string) []byte {
	var b bytes.Buffer
	csv.NewWriter(&b).WriteAll(rows) // writing to a buffer can't fail
	return b.Bytes()
}

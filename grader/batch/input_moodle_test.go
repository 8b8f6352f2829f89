package batch

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
)

// TestRealMoodleFiles grades the downloads in testdata/moodle, whose README describes them. Each case has a course
// file, a numbered folder for each round, and the expected output.
func TestRealMoodleFiles(t *testing.T) {
	cases, err := filepath.Glob("testdata/moodle/*/grade.toml")
	if err != nil || len(cases) == 0 {
		t.Fatal("no cases", err)
	}
	for _, courseFile := range cases {
		dir := filepath.Dir(courseFile)
		t.Run(filepath.Base(dir), func(t *testing.T) {
			t.Parallel()
			course, err := ReadCourse(courseFile)
			if err != nil {
				t.Fatal(err)
			}
			course.ReplaceGrades = true

			out, got := t.TempDir(), ""
			rounds, _ := filepath.Glob(filepath.Join(dir, "[0-9]")) // the pattern is valid
			for _, round := range rounds {
				got += "== round " + filepath.Base(round) + "\n"
				got += gradeClass(t, course, out, filepath.Join(round, "download.zip"), filepath.Join(round, "worksheet.csv"))
			}

			golden := filepath.Join(dir, "want.txt")
			if *update {
				writeFile(t, golden, []byte(got))
			}
			want, _ := os.ReadFile(golden) // a missing file differs too
			if diff := gocmp.Diff(string(want), got); diff != "" {
				t.Errorf("%s (-want +got):\n%s", golden, diff)
			}
		})
	}
}

func TestCourseAsksOnceAboutAnAnonymousWorksheet(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"lab1/week1": "DELETE",
		"roster.csv": "student,name,Groups\nada,Ada,\nbob,Bob,\n"})
	if err := os.CopyFS(filepath.Join(c.dir, "lab1/week1"), os.DirFS("testdata/moodle/anonymous/1")); err != nil {
		t.Fatal(err)
	}
	o := c.grade()
	c.expectQuestion(o, "Reveal student identities")
	if questions := o.Labs[0].Questions; len(questions) != 1 {
		t.Errorf("expected one question, got %v", questions)
	}
}

// mockMoodle imitates the files of the settings and releases of Moodle that testdata/moodle lacks. It
// follows these files of https://github.com/moodle/moodle:
//
//   - mod/assign/gradingtable.php, at commit 0ade5ccf, defines the grading worksheet, a CSV file with a row for each
//     student. If any student has an override (personal dates), the worksheet gets three columns of dates. They show
//     the assignment's dates for students without an override, and are empty for a date that an override doesn't set.
//     An extension appears in the column Status, and takes precedence over an override. A student who is in no group
//     or in several is put into the default group, unless the assignment requires a group.
//   - mod/assign/classes/downloader.php defines the download, which has one folder for each student or group. The
//     folder's name includes the number of the student or group, except for the default group.
//   - mod/assign/locallib.php defines the download in releases without downloader.php. There, each member of a group
//     has a copy of the group's files.
//   - mod/assign/lang/en/assign.php contains the names of columns and groups.
type mockMoodle struct {
	due                  time.Time
	groups, requireGroup bool
	flat                 bool // the download has no folders
	copies               bool // each group member has a copy of the files, as in older Moodle releases
	users                []moodleUser
}

type moodleUser struct {
	name      string
	groups    []string
	submitted time.Time // zero unless this user uploaded the files
	code      string    // a word in the submitted code; "bug" makes the fake grader deduct points

	override  *time.Time // the user's own due date; nil without an override, zero if the override sets no due date
	extension time.Time
}

// evening returns 23:59 on a day of October 2026.
func evening(day int) time.Time { return time.Date(2026, 10, day, 23, 59, 0, 0, time.UTC) }

func moodleDate(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.Format("Monday, 2 January 2006, 3:04 PM")
}

// group returns the worksheet's Group cell for a user, and whether the user can submit.
func (m *mockMoodle) group(u moodleUser) (string, bool) {
	switch {
	case len(u.groups) == 1:
		return u.groups[0], true
	case !m.requireGroup:
		return "Default group", true
	case len(u.groups) == 0:
		return "Not a member of any group, so unable to make submissions.", false
	}
	return "Member of more than one group, so unable to make submissions.", false
}

// author returns the user who uploaded the submission that counts for u.
func (m *mockMoodle) author(u moodleUser) moodleUser {
	group, ok := m.group(u)
	for _, x := range m.users {
		if other, _ := m.group(x); m.groups && ok && other == group && !x.submitted.IsZero() {
			return x
		}
	}
	return u
}

func (m *mockMoodle) worksheet(t *testing.T) []byte {
	overrides := slices.ContainsFunc(m.users, func(u moodleUser) bool { return u.override != nil })
	var rows [][]string
	row := func(start, dates []string, group string, end ...string) {
		if overrides {
			start = append(start, dates...)
		}
		if m.groups {
			start = append(start, group)
		}
		rows = append(rows, append(start, end...))
	}

	row([]string{"Identifier", "Full name", "Status"}, []string{"Allow submissions from", "Due date", "Cut-off date"}, "Group",
		"Grade", "Maximum grade", "Grade can be changed", "Last modified (submission)", "Last modified (grade)")
	for i, u := range m.users {
		at := m.author(u).submitted
		status := "Submitted for grading"
		if at.IsZero() {
			status = "No submission"
		} else if due := cmp.Or(u.extension, *cmp.Or(u.override, &m.due)); !due.IsZero() && at.After(due) {
			status += " - 3 days late"
		}
		if !u.extension.IsZero() {
			status += " - Extension granted until: " + moodleDate(u.extension)
		}
		group, _ := m.group(u)
		row([]string{fmt.Sprint("Participant ", 501+i), u.name, status + " -  - "}, []string{"", moodleDate(*cmp.Or(u.override, &m.due)), ""},
			group, "", "100.00", "Yes", cmp.Or(moodleDate(at), "-"), "-")
	}

	b := bytes.NewBufferString("\ufeff")
	if err := csv.NewWriter(b).WriteAll(rows); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func (m *mockMoodle) download(t *testing.T, dir string) {
	for i, u := range m.users {
		author := m.author(u)
		group, _ := m.group(u)
		group = strings.ReplaceAll(group, "_", " ")
		prefix := fmt.Sprintf("%s_%d", u.name, 501+i)
		switch {
		case author.submitted.IsZero():
			continue
		case !m.groups:
		case m.copies:
			prefix = group + "-" + prefix
		case author.name != u.name:
			continue
		case len(u.groups) == 1:
			prefix = fmt.Sprintf("%s_%d", group, 502+i) // a group and a student can have the same number
		default:
			prefix = group
		}
		name := prefix + "_assignsubmission_file/lab_1.zip"
		if m.flat {
			name = strings.Replace(name, "/", "_", 1)
		}
		writeFile(t, filepath.Join(dir, name), submissionZip(t, "package raft // "+author.name+" "+author.code+"\n"))
	}
}

// expect grades the assignment with a late penalty of 20% per day, and with `deadlines` appended to the course file.
// It compares the grades in the upload file with `want`, such as "Ana=100 Ben=40". The output must also contain all
// the given notes.
func (m *mockMoodle) expect(t *testing.T, deadlines, want string, notes ...string) {
	t.Helper()
	dir := t.TempDir()
	download := filepath.Join(dir, "download")
	worksheet := filepath.Join(dir, "worksheet.csv")
	m.download(t, download)
	writeFile(t, worksheet, m.worksheet(t))
	course, err := ParseCourse("grade.toml", []byte("time_zone = \"America/New_York\"\nlate = {per_day = 20}\n"+deadlines))
	if err != nil {
		t.Fatal(err)
	}

	out := gradeClass(t, course, t.TempDir(), download, worksheet)
	var got []string
	for line := range strings.Lines(out) {
		if cells := strings.Split(line, ","); strings.HasPrefix(line, "Participant ") {
			// The grade is two columns before "Grade can be changed", which is always "Yes".
			got = append(got, cells[1]+"="+cells[slices.Index(cells, "Yes")-2])
		}
	}
	if strings.Join(got, " ") != want {
		t.Errorf("grades: %s, expected %s\n%s", got, want, out)
	}
	for _, note := range notes {
		if !strings.Contains(out, note) {
			t.Errorf("%q is missing:\n%s", note, out)
		}
	}
}

const dueFirstOctober = "due = 2026-10-01T23:59:59\n"

func TestMoodleOverrides(t *testing.T) {
	user := func(name string, override *time.Time) moodleUser {
		return moodleUser{name: name, submitted: evening(4), override: override} // three days late
	}
	extended := user("Ana", new(evening(5)))
	extended.extension = evening(3)

	for name, c := range map[string]struct {
		users      []moodleUser
		want, note string
	}{
		"a later date": {[]moodleUser{user("Ana", new(evening(5))), user("Ben", nil)},
			"Ana=100 Ben=40", "worksheet.csv: line 2: the later due date counts as an extension"},
		"an earlier date": {[]moodleUser{user("Ana", new(evening(0))), user("Ben", nil), user("Cyd", nil)},
			"Ana=40 Ben=40 Cyd=40", "line 2: the earlier due date gives no new extension"},
		"an extension takes precedence": {[]moodleUser{extended, user("Ben", nil)},
			"Ana=80 Ben=40", "unless the status names another one"},
		"no date": {[]moodleUser{user("Ana", new(time.Time)), user("Ben", nil)},
			"Ana=40 Ben=40", "line 2: there is no due date"},
		"most of the class": {[]moodleUser{user("Ana", new(evening(5))), user("Ben", new(evening(5))), user("Cyd", nil)},
			"Ana=40 Ben=40 Cyd=40", "write the students' extensions in the course file"},
		"a worksheet with one student": {[]moodleUser{user("Ana", new(evening(5)))},
			"Ana=40", "(Monday, 5 October 2026, 11:59 PM) counts as the assignment's, and gives no extension"},
	} {
		t.Run(name, func(t *testing.T) {
			(&mockMoodle{due: evening(1), users: c.users}).expect(t, dueFirstOctober, c.want, c.note)
		})
	}
}

// A Moodle assignment has one due date (here October 15), which may be later than the deadline in the course file
// (October 1). Once Ana has a personal due date, the worksheet shows October 15 in Ben's row. That must not count as
// an extension for Ben.
func TestMoodleDueDateIsNoExtension(t *testing.T) {
	m := &mockMoodle{due: evening(15), users: []moodleUser{
		{name: "Ana", submitted: evening(4), override: new(evening(16))},
		{name: "Ben", submitted: evening(4)},
	}}
	m.expect(t, dueFirstOctober, "Ana=100 Ben=40")
}

func TestMoodleDefaultGroup(t *testing.T) {
	users := []moodleUser{
		{name: "Ana", groups: []string{"red_team"}, submitted: evening(1)},
		{name: "Ben", submitted: evening(2)},
		{name: "Cyd", groups: []string{"red_team", "blue"}},
		{name: "Dev", groups: []string{"red_team"}},
		{name: "Eva", groups: []string{"blue"}},
	}
	for name, m := range map[string]*mockMoodle{"folders": {}, "files": {flat: true}, "copies": {copies: true}} {
		t.Run(name, func(t *testing.T) {
			m.groups, m.users = true, users
			m.expect(t, dueFirstOctober, "Ana=100 Ben=80 Cyd=80 Dev=100", "gives them no grade: Eva", "lines 3-4: these students are in Moodle's default group")
		})
	}
}

func TestStudentsWhoCannotSubmitInMoodleAreNoTeam(t *testing.T) {
	m := &mockMoodle{groups: true, requireGroup: true, users: []moodleUser{
		{name: "Ana", groups: []string{"red"}}, {name: "Ben"}, {name: "Cyd", groups: []string{"red", "blue"}},
	}}
	name := filepath.Join(t.TempDir(), "worksheet.csv")
	writeFile(t, name, m.worksheet(t))
	class, err := FindStudents([]string{name})
	if err != nil {
		t.Fatal(err)
	}

	var groups []string
	for _, p := range class.Books[0].People() {
		groups = append(groups, p.Group)
	}
	if want := []string{"red", "", ""}; !slices.Equal(groups, want) {
		t.Errorf("groups %q, expected %q", groups, want)
	}
}

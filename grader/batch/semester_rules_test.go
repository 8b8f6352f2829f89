package batch

// This file tests the rules of a course folder one by one, with the fake grader markExecutor.

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A testCourse is a course folder with the students Ada and Bob. Bob is two days late in lab1, and one day in lab2.
type testCourse struct {
	*testing.T
	dir, out string
}

func newTestCourse(t *testing.T) *testCourse {
	t.Parallel()
	return newSerialTestCourse(t)
}

// newSerialTestCourse is for the tests that change Version or the environment.
func newSerialTestCourse(t *testing.T) *testCourse {
	root := t.TempDir()
	c := &testCourse{t, filepath.Join(root, "course"), filepath.Join(root, "results")}
	files := maps.Clone(tinyTests)
	files["semester.toml"] = "time_zone = 'UTC'\n[late]\nper_day = 10\nfree_days = 2\n"
	files["roster.csv"] = "student,name,email\nada,Ada,ada@example.org\nbob,Bob,bob@example.org\n"
	files["lab1/grade.toml"] = "lab = '../tests'\ndue = 2026-10-01T23:59:59\n"
	files["lab1/week1/times.csv"] = "student,submitted\nada,2026-10-01 10:00\nbob,2026-10-03 10:00\n"
	files["lab2/grade.toml"] = "lab = '../tests'\ndue = 2026-11-01T23:59:59\n"
	files["lab2/week1/times.csv"] = "student,submitted\nada,2026-11-01 10:00\nbob,2026-11-02 10:00\n"
	for _, name := range []string{"lab1/week1/ada", "lab1/week1/bob", "lab2/week1/ada", "lab2/week1/bob"} {
		files[name+"/lab/raft/raft.go"] = "++++" + name
	}
	writeFiles(t, c.dir, files)
	return c
}

// edit changes the files of the course. The text "DELETE" deletes a file or folder, "EMPTY" creates an empty folder, and
// a text that begins with ">>" is appended.
func (c *testCourse) edit(files map[string]string) {
	c.Helper()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		path := filepath.Join(c.dir, name)
		var err error
		switch text, appends := strings.CutPrefix(files[name], ">>"); {
		case text == "DELETE":
			err = os.RemoveAll(path)
		case text == "EMPTY":
			err = cmp.Or(os.RemoveAll(path), os.MkdirAll(path, 0o777))
		case appends:
			writeFile(c.T, path, []byte(c.read(path)+text))
		default:
			writeFile(c.T, path, []byte(text))
		}
		if err != nil {
			c.Fatal(err)
		}
	}
}

func (c *testCourse) read(path ...string) string {
	c.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		c.Fatal(err)
	}
	return string(data)
}

// grade deletes the results folder, so that nothing can depend on it, and grades the course.
func (c *testCourse) grade(adjust ...func(*Options, *semester.Request)) *semester.Outcome {
	c.Helper()
	if err := os.RemoveAll(c.out); err != nil {
		c.Fatal(err)
	}
	return c.gradeIntoOldResults(adjust...)
}

// gradeIntoOldResults is like grade, but keeps the results folder of the previous run.
func (c *testCourse) gradeIntoOldResults(adjust ...func(*Options, *semester.Request)) *semester.Outcome {
	c.Helper()
	o, err := gradeCourse(c.dir, c.out, adjust...)
	if err != nil {
		c.Fatal(err)
	}
	return o
}

// expectTable checks the rows of the semester's table, without the columns name and email.
func (c *testCourse) expectTable(o *semester.Outcome, want ...string) {
	c.Helper()
	var got []string
	for _, row := range o.Table(formatNumber)[1:] {
		got = append(got, strings.Join(slices.Delete(row, 1, len(lms.IdentityColumns())), ","))
	}
	if diff := gocmp.Diff(want, got); diff != "" {
		c.Errorf("wrong table (-want +got):\n%s", diff)
	}
}

// expectQuestion checks that some open question contains the text. For "", it checks that none is open.
func (c *testCourse) expectQuestion(o *semester.Outcome, text string) {
	c.Helper()
	got := string(o.QuestionsText())
	if !strings.Contains(got, text) || (text == "" && got != "") {
		c.Errorf("expected the open question %q, got:\n%s", text, got)
	}
	if _, err := os.Stat(filepath.Join(c.out, semester.QuestionsFile)); (err == nil) != (text != "") {
		c.Errorf("expected unresolved.txt only if questions are open, got the error %v", err)
	}
}

// expectError checks that a run fails with a mistake in the input, whose message contains the text.
func (c *testCourse) expectError(text string, adjust ...func(*Options, *semester.Request)) {
	c.Helper()
	_, err := gradeCourse(c.dir, c.out, adjust...)
	if !errors.As(err, new(*InputError)) && !errors.As(err, new(*CourseError)) {
		c.Fatalf("expected a mistake in the input with %q, got %v", text, err)
	}
	if got := filepath.ToSlash(err.Error()); !strings.Contains(got, text) {
		c.Errorf("expected an error with %q, got: %s", text, got)
	}
}

func confirmAll(_ *Options, r *semester.Request) { r.Confirm = []string{everyone} }

// gradeNothing makes a run fail if it has to grade a submission.
func gradeNothing(o *Options, _ *semester.Request) { o.Executor = tiredExecutor{new(0)} }

func confirm(names ...string) func(*Options, *semester.Request) {
	return func(_ *Options, r *semester.Request) { r.Confirm = names }
}

func regrade(mode Regrade) func(*Options, *semester.Request) {
	return func(o *Options, _ *semester.Request) { o.Regrade = mode }
}

// These exports end before Bob's grade.
const (
	canvasExport = "Student,ID,SIS Login ID,Section,Lab 1 (77)\nPoints Possible,,,,100\nAda,812,ada,A,\nBob,813,bob,A,"
	moodleExport = "Identifier,Full name,Email address,Last modified (submission),Grade\nParticipant 2,Bob,bob@example.org,-,"
)

func TestCourseRejectsMistakes(t *testing.T) {
	t.Parallel()
	type files = map[string]string
	for _, x := range []struct {
		files files
		want  string
	}{
		{files{"roster.csv": "DELETE"}, "has no roster.csv"},
		{files{"roster.csv": "student\n"}, "roster.csv has no students"},
		{files{"roster.tsv": "student\nada\n"}, "two rosters"},
		{files{"roster.csv": "student,extended until\nada,2026-10-05 10:00\n"}, "roster.csv applies to all labs"},
		{files{"semester.toml": "DELETE", "semester.toml.txt": ""}, "semester.toml.txt is not expected"},
		{files{"extensions.csv": "student\nada\n"}, "course/extensions.csv is not expected"},
		{files{"lab3/grades.toml": ""}, "lab3 is not expected here: a lab's folder must contain grade.toml"},
		{files{"lab1/submissions.zip": ""}, "lab1/submissions.zip is not expected"},
		{files{"lab1/week1/cyd.go": ""}, "week1/cyd.go is not expected"},
		{files{"lab1/week1/notes.txt": "ask Bob"}, "If it isn't a table of students"},
		{files{"lab1/late/ada/raft.go": "x"}, "the names don't show whether"},
		{files{"lab1/week01/ada/raft.go": "x"}, "the names don't show whether"},
		{files{"lab1/week1/submissions.zip": "x"}, "lies next to it"},
		{files{"lab1/week2/submissions.zip": "damaged"}, "can't be read as the submissions of a class"},
		{files{"lab1/week2/class.zip": "version https://git-lfs.github.com/spec/v1\n"}, "git lfs pull"},
		{files{"lab1/week1": "EMPTY"}, "week1 is an empty folder"},
		{files{"lab1/week1/bob": "EMPTY"}, "bob is an empty folder"},
		{files{"lab1/grade.toml": "due = 2026-10-01T23:59:59"}, "lab1/grade.toml: lab: each lab of a course must name"},
		{files{"lab1/grade.toml": "lab = 'rafft'\ndue = 2026-10-01T23:59:59"}, "lab1/grade.toml: lab: "},
		{files{"lab1/grade.toml": ">>late.per_day = 101"}, "lab1/grade.toml:3: late.per_day"},
		{files{"lab1/grade.toml": "lab = '../tests'"}, "semester.toml:3: late.per_day: a late policy needs a deadline"},
		{files{"semester.toml": ">>free_day = 2"}, "semester.toml:5: unknown setting late.free_day"},
		{files{"semester.toml": "lab = 'raft'"}, "semester.toml:1: lab: this setting belongs to a single lab"},
		{files{"lab1/grade.toml": ">>given = 'week1/ada'"}, "lab1/week1 mixes tests or starter code"},
		{files{"lab1/grade.toml": ">>given = 'week1'"}, "(see times.csv)"},
		{files{"lab2/grade.toml": ">>given = '../lab1'"}, "(see grade.toml)"},
		{files{"lab3/lab.star": "", "lab3/grade.toml.txt": ""}, "(see grade.toml.txt)"},
		{files{"lab1/week2/lab.star": "", "lab1/week2/ada/raft.go": "x"}, "week2/lab.star is not expected"},
		{files{"lab2/grade.toml": ">>[Late]\nper_day = 50"}, "lab2/grade.toml:3: Late: in a course, settings are written in"},
		{files{"lab2/grade.toml": ">>late.Per_Day = 50"}, "Write late.per_day"},
		{files{"semester.toml": ">>[Students.bob]\npoints = 0"}, "Write students"},
		{files{"lab1": "DELETE", "lab2": "DELETE", "ada/raft/raft.go": "x"}, "is a folder of submissions and not a course"},
		{files{"lab2/history.json": `{"format": 1, "lab": "lab1", "students": {}}`}, "If you copied that lab"},
		{files{"lab1/a.csv": moodleExport, "lab1/week1/b.csv": moodleExport + "0"}, "is the newer worksheet"},
		{files{"lab1/history.json": "<<<<<<< HEAD"}, "merge conflict"},
		{files{"lab1/history.json": `{"format": 4}`}, "a newer version"},
		{files{"roster.csv": "student,dropped\nada,maybe\n"}, `roster.csv: line 2: expected "yes", "no" or nothing`},
		{files{"lab1/week2/submissions (1).zip": "x", "lab1/week2/bob.zip": "x"}, "lies next to it"},
		{files{"../results/course.json": `{"cour`}, "course.json is damaged. If"},
		{files{"lab1/extensions.numbers": ""}, "extensions.numbers is not expected"},
		{files{"lab1/lindada_812_1_report.pdf": ""}, "report.pdf is not expected"},
		{files{"lab1/grade.toml": "lab = '../tests'\ndue = 2026-10-01"}, "has no time of day. Add one, as in 2026-10-01T23:59:59"},
		{files{"../results/batch.json": "{}"}, "is not the results folder of a course"},
		{files{"../results/course.json": `{"course": "x"}`, "../results/lab2/batch.json": "{}"}, "lab2 is not the results"},
	} {
		t.Run(x.want, func(t *testing.T) {
			c := newTestCourse(t)
			c.edit(x.files)
			c.expectError(x.want)
		})
	}
}

func TestCourseAcceptsEachFormOfDownload(t *testing.T) {
	t.Parallel()
	const code = "+++-"
	zip := string(submissionZip(t, code))
	for name, files := range map[string]map[string]string{
		"archives":    {"ada.zip": zip, "README.txt": "notes", "_bob.zip": zip},
		"a clone":     {"ada.zip": string(zipped(t, member{"lab/.git/HEAD", "", 0}, member{"lab/raft/raft.go", code, 0}))},
		"folders":     {"ada/lab/raft/raft.go": code, "ada/semester.toml": "", "_bob/lab/raft/raft.go": code},
		"submissions": {"submissions/ada/lab/raft/raft.go": code},
		"Canvas":      {"ada_812_9034_lab.zip": zip, "ada_812_9035_times.csv": "student,submitted\nada,2026-01-01 10:00\n"},
		"Moodle":      {"class.zip": string(zipped(t, member{"Ada_1_assignsubmission_file/lab.zip", zip, 0}))},
		"paths":       {"code/x/lab/raft/raft.go": code, "times.csv": "student,path,submitted\nada,code/x,2026-11-01 10:00\n"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newTestCourse(t)
			c.edit(map[string]string{"lab2/week1": "DELETE", "lab2/week1/times.csv": "student,submitted\nada,2026-11-01 10:00\n"})
			writeFiles(t, filepath.Join(c.dir, "lab2/week1"), files)
			o := c.grade()
			c.expectTable(o, "ada,100,75,175,2", "bob,100,0,100,0")
			c.expectQuestion(o, "")
		})
	}
}

// Each case grades the course, edits it, and grades it twice more, because a question must stay open.
func TestCourseAfterAnEdit(t *testing.T) {
	t.Parallel()
	type files = map[string]string
	const pointer = "version https://git-lfs.github.com/spec/v1\n"
	const ada, bob = "ada,100,100,200,2", "bob,100,90,190,0"
	code, logs := string(submissionZip(t, "++++")), string(zipped(t, member{"run.log", "ok", 0}))
	for name, x := range map[string]struct {
		files    files
		ada, bob string // the rows of the table
		question string
		confirm  string // the value of --confirm that closes the question, or ""
	}{
		"starter code in a download": {
			files{"lab1/grade.toml": ">>given = 'week1/_starter'", "lab1/week1/_starter/raft/raft.go": "package raft"},
			ada, bob, "", ""},
		"starter code in a separate folder": {
			files{"lab1/grade.toml": ">>given = '../code/lab1'", "code/lab1/raft/raft.go": "package raft", "code/lab1/grade.toml": ""},
			ada, bob, "", ""},
		"a first lab without free days": {
			files{"lab1/grade.toml": ">>late.free_days = 0", "roster.csv": "student,free days left\nada,\nbob,3\n",
				"lab1/week1/times.csv": "student,submitted\nada,2026-10-01 10:00\nbob,2026-10-01 10:00\n"},
			ada, "bob,100,100,200,2", "", ""},
		"a wrong time": {
			files{"lab2/week1/times.csv": "student,submitted\nada,2026-11-11 10:00\nbob,2026-11-02 10:00\n"},
			"ada,100,20,120,0", bob, "lab2: Grades that have fallen: ada (100 → 20)", "lab2/ada"},
		"a lost download": {files{"lab2/week1": "DELETE"},
			"ada,100,,100,2", "bob,100,,100,0", "lab2: The lab has no submissions any more", "lab2"},
		"a student's .gitignore": {files{"lab2/week1/bob/.gitignore": "raft"}, ada, bob, "lab2/week1/bob/.gitignore", "lab2"},
		"a student's clone":      {files{"lab2/week1/bob/.git/HEAD": ""}, ada, bob, "because of lab2/week1/bob/.git.", "lab2"},
		"a pointer next to code": {files{"lab2/week1/bob/a.zip": pointer}, ada, bob, "", ""},
		"a pointer instead of code": {files{"lab2/week1/bob/lab": "DELETE", "lab2/week1/bob/a.zip": pointer},
			ada, "bob,100,,,0", "git lfs pull", ""},
		"a pointer next to another archive": {
			files{"lab2/week1/bob/lab": "DELETE", "lab2/week1/bob/a.zip": pointer, "lab2/week1/bob/logs.zip": logs},
			ada, "bob,100,,,0", "git lfs pull", ""},
		"a pointer next to a report in Canvas": {
			files{"lab2/week1/bob": "DELETE", "lab2/week1/ada": "DELETE", "lab2/week1/ada_812_9033_lab.zip": code,
				"lab2/week1/bob_813_9034_lab.zip": pointer, "lab2/week1/bob_813_9035_report.pdf": "%PDF"},
			ada, "bob,100,,,0", "git lfs pull", ""},
		"a link instead of code": {files{"lab2/week1/bob/lab": "EMPTY", "lab2/week1/bob/README.md": ""},
			ada, "bob,100,,,0", "lab is an empty folder", ""},
		"no grade in an earlier lab": {files{"lab1/week1/bob/lab/raft/raft.go": pointer},
			ada, "bob,,100,,1", "lab2: These students need free late days", ""},
		"teams in the roster": {
			files{"lab2/week1/bob": "DELETE", "lab2/week1/times.csv": "student,submitted\nada,2026-11-01 10:00\n",
				"roster.csv": "student,team\nada,red\nbob,red\n"},
			"ada,100,100,200,0", "bob,100,100,200,0", "lab2: The grade has changed, because the student now has", "all"},
		"a student who has left": {files{"roster.csv": "student,dropped\nada,no\nbob,\ncyd,yes\nbob,yes\n"}, ada, bob, "", ""},
		"other seeds":            {files{"lab1/grade.toml": ">>seeds.first = 7"}, ada, bob, "lab1: No effect, because the lab keeps", "lab1"},
		"other tests":            {files{"tests/a.star": ">>x = 1\n"}, ada, bob, "your changes to the tests of the lab", "lab1,lab2"},
		"the download of another lab": {
			files{"lab1/week1/ada": "DELETE", "lab2/week1/ada": "DELETE", "lab1/week1/bob": "DELETE", "lab2/week1/bob": "DELETE",
				"lab1/week1/ada_812_9033_lab.zip": code, "lab1/week1/bob_LATE_813_9034_lab.zip": code,
				"lab2/week1/ada_812_9033_lab.zip": code, "lab2/week1/bob_LATE_813_9099_lab.zip": code},
			ada, bob, "lab2: The same upload to Canvas also counts in an earlier lab: ada (lab1).", "lab2/ada"},
		"no edit": {nil, ada, bob, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := newTestCourse(t)
			c.grade()
			c.edit(x.files)
			// A confirmation must not cover a question that no run has shown yet.
			c.expectQuestion(c.grade(confirmAll), x.question)
			o := c.grade()
			c.expectTable(o, x.ada, x.bob)
			c.expectQuestion(o, x.question)
			if x.confirm != "" {
				c.expectQuestion(c.grade(confirm(strings.Split(x.confirm, ",")...)), "")
				c.expectQuestion(c.grade(), "")
			}
		})
	}
}

func TestCoursePassesFreeDaysOn(t *testing.T) {
	c := newTestCourse(t)
	c.expectTable(c.grade(), "ada,100,100,200,2", "bob,100,90,190,0")

	// A lab without submissions gives no zeros, and takes no days.
	c.edit(map[string]string{"lab0/grade.toml": "lab = 'raft'\ndue = 2026-10-15T23:59:59\n"})
	c.expectTable(c.grade(), "ada,100,,100,200,2", "bob,100,,90,190,0")

	c.edit(map[string]string{"lab1/extensions.csv": "student,extended until\nbob,2026-10-03 23:00\n"})
	o := c.grade()
	c.expectTable(o, "ada,100,,100,200,2", "bob,100,,100,200,1")
	if want := `lab2, bob: 90 → 100 (free late days at the start of this lab: 0 → 2;`; !strings.Contains(string(o.Markdown()), want) {
		t.Errorf("expected %q in:\n%s", want, o.Markdown())
	}

	c.edit(map[string]string{"lab1/extensions.csv": "DELETE", "roster.csv": "student,free days left\nada,\nbob,5\n"})
	c.expectTable(c.grade(), "ada,100,,100,200,2", "bob,100,,100,200,2")
}

func TestCourseAsksAboutPeopleOutsideTheRoster(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"lab2/week1/bob": "DELETE", "lab2/week1/bbo/lab/raft/raft.go": "++++"})
	c.expectQuestion(c.grade(), "lab2: Not in the roster, so they get no grade: bbo (lab2/week1/bbo)")

	c.edit(map[string]string{"roster.csv": "student\nada\n"})
	c.expectQuestion(c.grade(), "lab1: Not in the roster, so they get no grade: bob (lab1/week1/bob)")
	c.expectQuestion(c.grade(confirmAll), "")
	o := c.grade()
	c.expectTable(o, "ada,100,100,200,2")
	c.expectQuestion(o, "")

	c.edit(map[string]string{"lab2/extensions.csv": "student,extended until\nadda,2026-11-03 23:00\n"})
	c.expectQuestion(c.grade(), "adda (lab2/extensions.csv)")
}

// Only Ada's row links her name in the download to her login in the table of teams.
func TestCourseKeepsTheGradeOfATeammateWhoStays(t *testing.T) {
	t.Parallel()
	for name, roster := range map[string]string{
		"a list":    "student,name,email,dropped\nada,Ada One,ada@example.org,MARK\nbob,Bob Two,bob@example.org,\n",
		"an export": "Student,ID,SIS Login ID,Section,Dropped\nAda One,812,ada,A,MARK\nbob,813,bob,A,\n",
	} {
		t.Run(name, func(t *testing.T) {
			c := newTestCourse(t)
			c.edit(map[string]string{"lab2": "DELETE", "lab1/week1": "DELETE", "roster.csv": strings.Replace(roster, "MARK", "yes", 1),
				"lab1/week1/Ada One.zip": string(submissionZip(t, "++++")),
				"lab1/week1/times.csv":   "name,submitted\nAda One,2026-10-06 10:00\n",
				"lab1/teams.csv":         "login,team\nada,red\nbob,red\n",
				"lab1/grade.toml":        ">>students.ada = {due = 2026-10-07T00:00:00, reason = 'ill'}"})
			o := c.grade()
			c.expectTable(o, "bob,100,100,2")
			c.expectQuestion(o, "")

			c.edit(map[string]string{"roster.csv": regexp.MustCompile(`.*MARK\n`).ReplaceAllString(roster, "")})
			if name == "an export" {
				c.edit(map[string]string{downloadedExport: c.read(c.dir, "roster.csv")})
			}
			o = c.grade()
			if name == "an export" { // the course's history still has her row
				o = c.grade(confirm(c.flagOf(o, "If they have left the course")))
				c.expectTable(o, "bob,100,100,2")
				c.expectQuestion(o, "")
				return
			}
			c.expectQuestion(o, "holds back the grades of bob.")
			c.expectQuestion(o, `If nobody is affected: --confirm lab1/q-`)
		})
	}
}

func TestCourseListsANewTimeThatCostsOnlyFreeDays(t *testing.T) {
	c := newTestCourse(t)
	worksheet := "Identifier,Full name,Email address,Maximum Grade,Grade,Last modified (submission)\n" +
		"Participant 501,Ada,ada@example.org,100,,"
	c.edit(map[string]string{"lab1/week1": "DELETE", "lab1/week1/worksheet.csv": worksheet + "1 October 2026 8:00 PM",
		"lab1/week1/Ada_501_assignsubmission_file/lab.zip": string(submissionZip(t, "++++"))})
	c.grade()
	c.edit(map[string]string{"lab1/week1/worksheet.csv": worksheet + "3 October 2026 8:00 PM"})
	want := regexp.MustCompile(`lab1, ada: 100 → 100 \(time of attempt \w+: 2026-10-01 20:00 .* → 2026-10-03 20:00 .*used: 0 → 2\)`)
	if summary := c.grade().Markdown(); !want.Match(summary) {
		t.Errorf("expected %s in:\n%s", want, summary)
	}
	c.expectQuestion(c.grade(), "lab1: The worksheet has a later time than before")

	c.edit(map[string]string{"lab1/week1/worksheet.csv": worksheet + "1 October 2026 8:00 PM"})
	c.expectQuestion(c.grade(), "")
}

func TestCourseSeesNoFallWhenALateSubmissionGetsItsTime(t *testing.T) {
	c := newTestCourse(t)
	const times = "lab2/week1/times.csv"
	c.edit(map[string]string{times: "student,submitted\nada,2026-11-01 10:00\n"})
	c.expectQuestion(c.grade(), "Without a submission time, there is no late penalty: bob")

	c.edit(map[string]string{times: ">>bob,2026-11-02 10:00\n"})
	o := c.grade()
	c.expectTable(o, "ada,100,100,200,2", "bob,100,90,190,0")
	c.expectQuestion(o, "")
}

// The first grade may have been uploaded, and a confirmation of it says nothing about the penalty.
func TestCourseRemembersAGradeWhileItsTimeIsMissing(t *testing.T) {
	c := newTestCourse(t)
	const times = "lab2/week1/times.csv"
	c.edit(map[string]string{times: "student,submitted\nada,2026-11-01 10:00\nbob,2026-11-01 10:00\n"})
	c.grade()
	c.edit(map[string]string{times: "DELETE"})
	c.grade()
	c.grade(confirmAll)

	c.edit(map[string]string{times: "student,submitted\nada,2026-11-01 10:00\nbob,2026-11-02 10:00\n"})
	c.expectQuestion(c.grade(), "lab2: Grades that have fallen: bob (100 → 90)")
}

func TestCourseRemembersLoweredGrades(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	c.edit(map[string]string{"lab1/week1/ada/lab/raft/raft.go": "++--", "lab2/week1/ada/lab/raft/raft.go": "+---"})
	c.grade()
	c.expectQuestion(c.grade(), "lab1: Grades that have fallen: ada (100 → 50)")

	o := c.grade(confirm("lab1/ada"))
	if len(o.Labs[0].Questions) != 0 || len(o.Labs[1].Questions) != 1 {
		t.Errorf("expected a question only in lab2, got:\n%s", o.QuestionsText())
	}
	c.grade(confirmAll)

	// Accepting a regrade doesn't accept a fall in a lab that wasn't regraded.
	c.edit(map[string]string{"lab2/grade.toml": ">>late.per_day = 50"})
	c.expectQuestion(c.grade(regrade(AcceptRegrade)), "lab2: Grades that have fallen: bob (90 → 50)")
	c.grade(confirmAll)

	// A deduction that the instructor asks for needs no confirmation.
	c.edit(map[string]string{"lab1/grade.toml": ">>students.bob = {adjust = -20, reason = 'copied'}"})
	c.expectQuestion(c.grade(), "")
}

func TestCourseKeepsAGradeThatWasEditedInCanvas(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{downloadedExport: canvasExport})
	if c.grade(); c.grade().Labs[0].SameUploads {
		t.Error("SameUploads is true, although no export shows that anything was uploaded")
	}

	// After the upload, the instructor enters 0 for copying, and Bob gets another ID.
	c.edit(map[string]string{downloadedExport: canvasExport + "0",
		"roster.csv": "student,name,login,email\nada,Ada,ada,ada@example.org\nb42,Bob,bob,bob@example.org\n"})
	o := c.grade(func(_ *Options, r *semester.Request) { r.ReplaceOnly = []string{"lab1"} })
	c.expectQuestion(o, "")
	c.expectTable(o, "ada,100,100,200,2", "b42,0,90,90,0")
	if upload := c.read(c.out, "lab1", "grades-canvas.csv"); strings.Contains(upload, "bob") || !strings.Contains(upload, "ada") {
		t.Errorf("expected an upload with a row only for Ada, got:\n%s", upload)
	}
	const kept = "lab1, b42: the export has 0, and the calculated grade is 100"
	if summary := c.read(c.out, semester.SummaryFile); !strings.Contains(summary, kept) {
		t.Errorf("expected a summary with %q, got:\n%s", kept, summary)
	}

	// The instructor takes the 0 back. The file must be uploaded, although an earlier one had the same grades.
	replace := func(_ *Options, r *semester.Request) { r.ReplaceOnly = []string{"lab1/b42"} }
	if c.grade(replace).Labs[0].SameUploads {
		t.Error("SameUploads is true, although the upload replaces a grade")
	}

	// An export that shows the uploaded grades is no reason for another upload.
	c.edit(map[string]string{downloadedExport: strings.Replace(canvasExport, "ada,A,", "ada,A,100", 1) + "100"})
	if !c.grade().Labs[0].SameUploads {
		t.Error("SameUploads is false after a new export with the same grades, expected true")
	}
}

func TestCourseLeavesNoOutdatedUpload(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{downloadedExport: canvasExport})
	c.grade()
	c.edit(map[string]string{downloadedExport: "Student,ID,SIS Login ID,Section,A (1),B (2)\nAda,812,ada,A,,\nBob,813,bob,A,,"})
	if _, err := gradeCourse(c.dir, c.out); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(c.out, "lab1", "grades-canvas.csv")); err == nil {
		t.Error("expected that grades-canvas.csv is deleted")
	}
}

// An upload has the rows that differ from the export, whatever an earlier file had.
func TestCourseUploadsOnlyCalculatedGrades(t *testing.T) {
	c := newTestCourse(t)
	due := c.read(c.dir, "lab1/grade.toml")
	c.edit(map[string]string{downloadedExport: strings.Replace(canvasExport, "ada,A,", "ada,A,EX", 1) + "100",
		"lab1/grade.toml": ">>students.bob = {adjust = -30, reason = 'copied'}"})
	expect := func(o *semester.Outcome, rows string, same bool) {
		t.Helper()
		_, got, _ := strings.Cut(c.read(c.out, "lab1", "grades-canvas.csv"), ",100\n") // the maximum
		if got != rows || o.Labs[0].SameUploads != same {
			t.Errorf("got the rows %q and SameUploads %v, expected %q and %v", got, o.Labs[0].SameUploads, rows, same)
		}
	}
	expect(c.grade(func(_ *Options, r *semester.Request) { r.ReplaceGrades = true }), "Bob,813,bob,A,70\n", false)
	expect(c.grade(), "Bob,813,bob,A,70\n", false)

	c.edit(map[string]string{"lab1/grade.toml": due})
	expect(c.grade(), "", true)

	// The file with the 70 has arrived.
	c.edit(map[string]string{downloadedExport: strings.Replace(canvasExport, "ada,A,", "ada,A,EX", 1) + "70"})
	expect(c.grade(), "Bob,813,bob,A,100\n", false)
}

// Reverting a commit also reverts the history, which is the only record of an upload.
func TestCourseTakesARevertedUploadForAnEdit(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{downloadedExport: canvasExport + "100"})
	c.grade()
	commit := make(map[string]string)
	for _, name := range []string{"lab1/grade.toml", "lab1/history.json"} {
		commit[name] = c.read(c.dir, name)
	}
	c.edit(map[string]string{"lab1/grade.toml": ">>students.bob = {points = 0, reason = 'copied'}"})
	c.grade()

	c.edit(commit)
	c.edit(map[string]string{downloadedExport: canvasExport + "0"})
	c.expectTable(c.gradeIntoOldResults(), "ada,100,100,200,2", "bob,0,90,90,0")
	if o := c.grade(func(_ *Options, r *semester.Request) { r.ReplaceOnly = []string{"lab1/bob"} }); o.Questions() != nil {
		t.Errorf("expected no question after naming Bob, got %v", o.Questions())
	}
	if upload := c.read(c.out, "lab1", "grades-canvas.csv"); !strings.Contains(upload, "bob,A,100") {
		t.Errorf("expected that Bob's grade is sent again, got:\n%s", upload)
	}
}

// After "git pull", the history can lack an uploaded grade because a colleague's run has superseded it.
func TestCourseAcceptsAHistoryThatIsNewerThanItsResults(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{downloadedExport: canvasExport})
	c.grade()

	for _, edit := range []map[string]string{
		{downloadedExport: canvasExport + "100", "lab1/grade.toml": ">>students.bob = {points = 70, reason = 'copied'}"},
		{downloadedExport: canvasExport + "70"},
	} {
		c.edit(edit)
		if _, err := gradeCourse(c.dir, c.out+"-colleague"); err != nil {
			t.Fatal(err)
		}
	}
	c.expectQuestion(c.gradeIntoOldResults(), "")
}

func TestCourseRejectsFlagsOfUnclearScope(t *testing.T) {
	t.Parallel()
	for want, adjust := range map[string]func(*Options, *semester.Request){
		"is a folder for a single lab": func(o *Options, _ *semester.Request) { o.Store = ReadStore(o.Store.dir + "/lab1") },
		"must begin with a lab":        func(_ *Options, r *semester.Request) { r.ReplaceOnly = []string{"bob"} },
		`no student "lab1/cyd"`:        confirm("lab1/cyd"),
		`no student "lab9/bob"`:        confirm("lab9/bob"),
		`no student ""`:                confirm("bob", ""), // --confirm bob,
	} {
		t.Run(want, func(t *testing.T) { newTestCourse(t).expectError(want, adjust) })
	}
}

func TestCourseLocksTheVersionsBeforeItsFirstSubmission(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"lab1/week1": "DELETE", "lab2/week1": "DELETE", "semester.lock": "grade = 'v0.0.1'\n"})
	c.grade()
	if lock := c.read(c.dir, semester.VersionsFile); !strings.Contains(lock, Version()) {
		t.Errorf("expected the version %s in:\n%s", Version(), lock)
	}
}

// The preview includes the effect on later labs: without points in lab1, Bob spends no free days there.
func TestCoursePreviewEqualsTheRegrade(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"lab1/week1/bob/lab/raft/raft.go": "++--"})
	c.grade()
	c.edit(map[string]string{"lab1/grade.toml": ">>parts = ['b']\n"})

	preview := c.grade(regrade(PreviewRegrade))
	accepted := c.grade(regrade(AcceptRegrade))
	c.expectTable(accepted, "ada,50,100,150,2", "bob,0,100,100,1")
	c.expectQuestion(accepted, "")
	if diff := gocmp.Diff(preview.Labs, accepted.Labs); diff != "" {
		t.Errorf("the regrade differs from its preview (-preview +regrade):\n%s", diff)
	}
}

// A weakMachine ends every grading with the verdict and the reason of this record.
type weakMachine Record

func (m weakMachine) use(o *Options, _ *semester.Request) { o.Executor = m }

func (m weakMachine) Grade(_ context.Context, keys []string, job func(string) (*Job, error), done func(string, *Reply) error) error {
	for _, key := range keys {
		j, err := job(key)
		if err != nil {
			return err
		}
		r := newRecord(&j.Spec, j.Submission)
		r.Verdict, r.Reason, r.Advice, r.Problems, r.MachineDependent = m.Verdict, m.Reason, m.Advice, m.Problems, true
		if err := done(key, &Reply{Record: r.JSON()}); err != nil {
			return err
		}
	}
	return nil
}

func TestCourseAsksAboutAVerdictOfOneMachineUntilARegrade(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"lab1/week2/ada/lab/raft/raft.go": "+++-", "lab1/week2/times.csv": "student,submitted\nada,2026-10-01 12:00\n"})
	c.grade()
	c.edit(map[string]string{"lab1/week2/ada/lab/raft/raft.go": "++--"})
	c.grade(weakMachine{Verdict: verdict.TooSlow}.use)
	o := c.grade(gradeNothing)
	c.expectTable(o, "ada,0,100,100,2", "bob,100,90,190,0")
	c.expectQuestion(o, "can depend on the machine")

	c.grade(regrade(AcceptRegrade))
	c.expectTable(c.grade(gradeNothing), "ada,50,100,150,2", "bob,100,90,190,0")
}

func TestCourseRepeatsAFailedGrading(t *testing.T) {
	c := newTestCourse(t)
	c.expectTable(c.grade(weakMachine{Verdict: verdict.Ungraded}.use), "ada,,,,2", "bob,,,,2")
	c.expectTable(c.grade(), "ada,100,100,200,2", "bob,100,90,190,0")
}

func TestCourseGivesTheAdviceOfAFailedBuild(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"lab2/grade.toml": ">>feedback.lang = 'zh'"})
	o := c.grade(weakMachine{Verdict: verdict.Ungraded, Problems: make([]submission.Problem, 1),
		Reason: i18n.New("a module is missing", "缺少模块"), Advice: i18n.New("Download it", "请下载")}.use)
	c.expectQuestion(o, "a module is missing. Download it")
	c.expectQuestion(o, "缺少模块。请下载")
}

func TestCourseRemovesTheFeedbackUnderAnOldSpelling(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	c.edit(map[string]string{"roster.csv": "student\nAda\nbob\n"})
	if _, err := gradeCourse(c.dir, c.out); err != nil {
		t.Fatal(err)
	}

	// The names aren't compared, because a file system may ignore their case.
	if got, _ := filepath.Glob(filepath.Join(c.out, "lab1", "students", "*", "feedback.txt")); len(got) != 2 {
		t.Errorf("expected the feedback of two students, got %v", got)
	}
}

func TestCourseRemovesTheReportsOfADeletedLab(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	c.edit(map[string]string{"lab2": "DELETE"})
	if _, err := gradeCourse(c.dir, c.out); err != nil {
		t.Fatal(err)
	}

	entries, _ := os.ReadDir(filepath.Join(c.out, "lab2"))
	for _, e := range entries {
		if e.Name() != semester.MarkerFile && !slices.Contains(semester.CacheFolders, e.Name()) {
			t.Errorf("expected only the gradings of the deleted lab, found %s", e.Name())
		}
	}
}

func TestCourseWithAMistakeLeavesTheResultsFolderFree(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"ada/raft/raft.go": "x"})
	c.expectError("ada is not expected")
	if err := semester.CheckLabResults(c.out); err != nil || semester.ReadMarker(c.out) != nil {
		t.Errorf("expected an empty results folder without a marker, got the error %v", err)
	}
}

// The next run on the course would discard whatever another command adds to a lab's ledger.
func TestOtherCommandsLeaveACoursesResultsAlone(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	_, err := runCommand(filepath.Join(c.out, "lab1"), "--remove=bob")
	if err == nil || !strings.Contains(err.Error(), "belongs to the course") {
		t.Errorf("expected an error that names the course, got %v", err)
	}
}

func TestCourseKeepsTheConfirmationsOfAnUngradedStudent(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"lab2/week1/bob/lab": "DELETE", "lab2/week1/bob/notes.md": "no code"})
	c.expectQuestion(c.grade(), "has no Go code")
	c.expectQuestion(c.grade(confirmAll), "")

	c.edit(map[string]string{"lab2/week1/bob/a.zip": "version https://git-lfs.github.com/spec/v1\n"})
	c.expectQuestion(c.grade(), "git lfs pull")
	c.edit(map[string]string{"lab2/week1/bob/a.zip": "DELETE"})
	c.expectQuestion(c.grade(), "")
}

func TestCourseIgnoresHandouts(t *testing.T) {
	c := newTestCourse(t)
	for _, name := range []string{"syllabus.pdf", "lab1/Handout.PDF", "lab1/figure.png"} {
		writeFile(t, filepath.Join(c.dir, name), []byte("%PDF"))
	}
	o := c.gradeIntoOldResults()
	c.expectTable(o, "ada,100,100,200,2", "bob,100,90,190,0")
	if len(o.SetAside) != 3 {
		t.Errorf("the run lists %q as ignored, want all three files", o.SetAside)
	}
}

package batch

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/internal/i18n"
)

// twoLabs returns an export from Canvas. Each row has the form "Ada,50,": a name, and the grades in lab 1 and lab 2.
func twoLabs(rows ...string) string {
	ids := map[string]string{"Ada": "812", "Bob": "813", "Cyd": "814"}
	text := "Student,ID,SIS Login ID,Section,Quiz (70),Lab 1 (71),Lab 2 (72)\nPoints Possible,,,,1,50,50\n"
	for _, row := range rows {
		name, grades, _ := strings.Cut(row, ",")
		text += strings.Join([]string{name, ids[name], name + "@login", "A", "1", grades}, ",") + "\n"
	}
	return text
}

// expectUpload checks the rows of a lab's upload to Canvas, which have the form "Ada=50".
func (c *testCourse) expectUpload(lab string, want ...string) {
	c.Helper()
	var got []string
	for _, row := range strings.Split(strings.TrimSpace(c.read(c.out, lab, "grades-canvas.csv")), "\n")[2:] {
		cells := strings.Split(row, ",")
		got = append(got, cells[0]+"="+cells[len(cells)-1])
	}
	if diff := cmp.Diff(want, got); diff != "" {
		c.Errorf("wrong upload for %s (-want +got):\n%s", lab, diff)
	}
}

func (c *testCourse) expectNoResult(path ...string) {
	c.Helper()
	if _, err := os.Stat(filepath.Join(append([]string{c.out}, path...)...)); !errors.Is(err, fs.ErrNotExist) {
		c.Errorf("expected that %v is missing, got the error %v", path, err)
	}
}

// giveExport returns an option that passes other files than downloadedExport.
func giveExport(paths ...string) func(*Options, *semester.Request) {
	return func(_ *Options, r *semester.Request) { r.Exports = paths }
}

// saveExport writes an export outside the course, as if it had been saved some time ago, and returns its path.
func (c *testCourse) saveExport(age time.Duration, text string) string {
	c.Helper()
	path, at := filepath.Join(c.TempDir(), "grades.csv"), time.Now().Add(-age)
	writeFile(c.T, path, []byte(text))
	if err := os.Chtimes(path, at, at); err != nil {
		c.Fatal(err)
	}
	return path
}

func TestOnlyARecentExportGivesAnUpload(t *testing.T) {
	c := newTestCourse(t)
	expectNone := func(o *semester.Outcome) {
		t.Helper()
		c.expectTable(o, "ada,excused,100,100,2", "bob,100,90,190,0")
		c.expectNoResult("lab1", "grades-canvas.csv")
		if !o.Labs[0].NeedsExport {
			t.Error("the outcome doesn't ask for an export")
		}
	}
	book := twoLabs("Ada,EX,", "Bob,,")
	old := c.saveExport(61*time.Minute, book)
	expectNone(c.grade(giveExport(old)))

	recent := c.saveExport(59*time.Minute, book)
	c.gradeIntoOldResults(giveExport(recent), gradeNothing)
	c.expectUpload("lab1", "Bob=50")
	expectNone(c.gradeIntoOldResults())

	c.expectError("but an earlier command was given an export of", giveExport(old))
	c.expectError("are both exports from Canvas", giveExport(recent, c.saveExport(0, book)))
	c.expectError("is the course's copy", giveExport(filepath.Join(c.dir, semester.ExportFile)))
	c.expectError("only an export from Canvas", giveExport(filepath.Join(c.dir, "roster.csv")))
	c.edit(map[string]string{"checked-out.csv": book})
	c.expectError("is the course's copy", giveExport(filepath.Join(c.dir, "checked-out.csv")))
}

func TestExportFromTheFutureBlocksNoLaterOne(t *testing.T) {
	c := newTestCourse(t)
	c.grade(giveExport(c.saveExport(-5*time.Hour, twoLabs("Ada,,", "Bob,,"))))
	c.grade(giveExport(c.saveExport(0, twoLabs("Ada,50,", "Bob,,"))))
	c.expectUpload("lab1", "Bob=50")
}

func TestExportChangesNoHistoryOfALab(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{downloadedExport: twoLabs("Ada,,", "Bob,,")})
	c.grade()
	c.edit(map[string]string{downloadedExport: twoLabs("Ada,50,50", "Bob,50,45")})
	if diff := cmp.Diff([]string{semester.ExportFile, semester.HistoryFile}, c.grade().Written); diff != "" {
		t.Errorf("changed files (-want +got):\n%s", diff)
	}
}

func TestCourseRefusesAnExportWithAMergeConflict(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{
		semester.ExportFile: twoLabs("Ada,,") + "<<<<<<< HEAD\nBob,813,bob,A,1,0,\n=======\nBob,813,bob,A,1,50,\n>>>>>>> main\n",
	})
	c.expectError("has a merge conflict")
}

func TestCourseAdoptsTheExportThatItHasUsed(t *testing.T) {
	t.Parallel()
	type files = map[string]string
	older, used := twoLabs("Ada,50,", "Bob,50,"), twoLabs("Ada,EX,", "Bob,0,")
	for name, stored := range map[string]files{
		"by its round": {"a.csv": used, "lab1/b.csv": older,
			"history.json": `{"format": 1, "students": {}, "exports": [{"file": "a.csv", "round": 2}, {"file": "lab1/b.csv", "round": 1}]}`},
		"by its name": {"2026-10-02T0900_Grades.csv": older, "lab1/2026-10-02T1000_Grades.csv": used},
	} {
		t.Run(name, func(t *testing.T) {
			c := newTestCourse(t)
			c.edit(stored)
			told := 0
			count := func(o *Options, _ *semester.Request) {
				o.Tell = func(m i18n.Text) { told += strings.Count(m.En, "You can delete these files") }
			}
			c.grade(count)
			o := c.grade(count)
			if got := c.read(c.dir, semester.ExportFile); got != used || told != 1 || len(o.SetAside) != 2 {
				t.Errorf("the instructor was told %d times, the ignored files are %v, and the course keeps:\n%s", told, o.SetAside, got)
			}
			c.expectNoResult("lab1", "grades-canvas.csv")
			if stored["lab1/b.csv"] != "" {
				c.expectError("is the course's copy", giveExport(filepath.Join(c.dir, "lab1", "b.csv")))
			}
		})
	}
}

func TestResubmissionThatTheExportLacksIsAQuestion(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"lab2": "DELETE", downloadedExport: twoLabs("Ada,,", "Bob,,")})
	c.grade()
	c.edit(map[string]string{downloadedExport: twoLabs("Bob,50,")})
	c.expectQuestion(c.grade(), "")

	c.edit(map[string]string{"lab1/week2/ada/lab/raft/raft.go": "++++2", "lab1/week2/times.csv": "student,submitted\nada,2026-10-01 11:00\n"})
	for range 2 { // the first run records the new submission
		c.expectQuestion(c.grade(), "lacks them: ada.")
	}
}

// Bob's 25 of 50 is raised by hand, and then he submits again. Ada has a 0 for copying.
func TestEditCountsUntilTheCalculatedGradeChanges(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"lab2": "DELETE", "lab1/week1/bob/lab/raft/raft.go": "++--", downloadedExport: twoLabs("Ada,,", "Bob,,")})
	c.grade()
	c.edit(map[string]string{downloadedExport: twoLabs("Ada,0,", "Bob,27,")})
	o := c.grade()
	c.expectQuestion(o, "")
	c.expectTable(o, "ada,0,0,2", "bob,54,54,0")

	c.edit(map[string]string{"lab1/week2/bob/lab/raft/raft.go": "++++", "lab1/week2/times.csv": "student,submitted\nbob,2026-10-03 11:00\n"})
	o = c.grade()
	c.expectQuestion(o, "has changed since: 25 → 50. To upload the calculated grade: --replace-grades=lab1/bob.")
	c.expectTable(o, "ada,0,0,2", "bob,54,54,0")
	c.expectUpload("lab1")

	history := c.read(c.dir, "lab1", semester.HistoryFile)
	o = c.grade(confirm(c.flagOf(o, "has changed")))
	c.expectQuestion(o, "")
	c.expectTable(o, "ada,0,0,2", "bob,54,54,0")

	c.edit(map[string]string{"lab1/history.json": history})
	o = c.grade(func(_ *Options, r *semester.Request) { r.ReplaceOnly = []string{"lab1/bob"} })
	c.expectQuestion(o, "")
	c.expectTable(o, "ada,0,0,2", "bob,100,100,0")
	c.expectUpload("lab1", "Bob=50")
}

func TestUnassignedStudentIsExcusedUnlessAllGradesAreHidden(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{downloadedExport: twoLabs("Ada,N/A,N/A", "Bob,,N/A")})
	o := c.grade()
	c.expectTable(o, "ada,excused,100,100,2", "bob,100,90,190,0")
	c.expectQuestion(o, `lab2: "Lab 2 (72)" has only N/A`)

	c.edit(map[string]string{downloadedExport: twoLabs("Ada,,", "Bob,50,")})
	c.expectQuestion(c.grade(), "")
	c.expectUpload("lab1", "Ada=50")
}

func TestChooseColumn(t *testing.T) {
	for _, x := range []struct {
		columns, setting, uploaded string
		want                       string // ends with ? for a guess
	}{
		{columns: "Lab 1: Key/Value Server (71),Lab 10: Shards (72)", want: "Lab 1: Key/Value Server (71)"},
		{columns: "Lab 1 - Server (71)", want: "Lab 1 - Server (71)"},
		{columns: "Lab 1: Server (71),Lab 1: Writeup (72)", want: "?"},
		{columns: "Lab 1 writeup (71),Quiz (70)", want: "Lab 1 writeup (71)?"},
		{columns: "Raft paper (70),Raft lab (71)", want: "Raft lab (71)"},
		{columns: "Project 1 (71),Lab 1 (72)", uploaded: "Lab 1: Server (71)", want: "Project 1 (71)?"},
		{columns: "Project 1 (71),Quiz (70)", uploaded: "Lab 1: Server (71)", want: "Project 1 (71)"},
		{columns: "Quiz (70)", uploaded: "Lab 1 (71)", want: ""},
		{columns: "Project 1 (71)", setting: "Server", uploaded: "Server (71)", want: "Project 1 (71)"},
		{columns: "Project 1 (71)", setting: "Sever", uploaded: "Server (71)", want: ""},
		{columns: "Project 1 (71),Quiz (70)", setting: "71", want: "Project 1 (71)"},
		{columns: "Project 1 (71),Quiz (70)", setting: "Project", want: "Project 1 (71)?"},
	} {
		empty := strings.Repeat(",", strings.Count(x.columns, ",")+1)
		book, _, err := lms.ReadTable([]byte("Student,ID,Section," + x.columns + "\nAda,812,A" + empty + "\n"))
		if err != nil {
			t.Fatal(err)
		}
		got, isGuess := (&Course{Assignment: x.setting, labFolder: "lab1"}).chooseColumn(book, "raft", x.uploaded)
		if isGuess {
			got += "?"
		}
		if got != x.want {
			t.Errorf("%+v: got %q", x, got)
		}
	}
}

func TestCourseUploadsNothingWithoutAColumnOfItsOwn(t *testing.T) {
	t.Parallel()
	book := twoLabs("Ada,,", "Bob,,")
	for question, edit := range map[string]map[string]string{
		`the grade book has no assignment "Lab 7"`:       {downloadedExport: book, "lab1/grade.toml": ">>assignment = 'Lab 7'"},
		"doesn't say how many points the assignment has": {downloadedExport: strings.Replace(book, ",1,50,", ",1,,", 1)},
	} {
		t.Run(question, func(t *testing.T) {
			c := newTestCourse(t)
			c.edit(edit)
			c.expectQuestion(c.grade(), question)
			c.expectNoResult("lab1", "grades-canvas.csv")
		})
	}
	t.Run("shared", func(t *testing.T) {
		c := newTestCourse(t)
		c.edit(map[string]string{downloadedExport: book, "lab1/grade.toml": ">>assignment = 'Lab 2'"})
		c.expectQuestion(c.grade(), `lab1: The grades of lab2 would go to the assignment "Lab 2 (72)" too`)
		c.expectUpload("lab1")
		c.expectUpload("lab2")
	})
}

// Ada's row is the only link between her login in the table of teams and her name in the download.
func TestExportSaysWhoIsEnrolled(t *testing.T) {
	c := newTestCourse(t)
	zip := func(code string) string { return string(submissionZip(t, code)) }
	c.edit(map[string]string{
		"roster.csv": "DELETE", "lab1/week1": "DELETE", "lab2/week1": "DELETE", downloadedExport: twoLabs("Ada,,", "Bob,,"),
		"lab1/week2/ada_812_1_lab.zip": zip("++++"), "lab1/teams.csv": "login,team\nAda@login,red\nBob@login,red\n",
	})
	isRealTeam := confirm(c.flagOf(c.grade(), "bob (red: ada)"))
	c.expectTable(c.grade(isRealTeam), "ada,100,,100,2", "bob,100,,100,2")

	// Ada leaves after she has submitted lab 2, and Cyd joins.
	c.edit(map[string]string{
		downloadedExport: twoLabs("Bob,50,", "Cyd,EX,"), "lab2/week2/ada_LATE_812_2_lab.zip": zip("+++-"),
		"lab2/week2/bob_813_3_lab.zip": zip("++--"), "lab2/week2/cyd_814_4_lab.zip": zip("+---"),
	})
	o := c.grade()
	c.expectQuestion(o, "get no grade for it in Canvas, because the export of the grade book lacks them: ada.")
	o = c.grade(confirm(c.flagOf(o, "lacks them")))
	c.expectQuestion(o, "")
	c.expectTable(o, "ada,100,,,2", "bob,100,50,150,2", "cyd,excused,25,25,2")
	c.expectUpload("lab1")
	c.expectUpload("lab2", "Bob=25", "Cyd=12.5")

	// Her work counts again if she returns, and no test runs.
	c.edit(map[string]string{downloadedExport: twoLabs("Ada,50,", "Bob,50,25", "Cyd,EX,12.5"),
		"lab2/week2/times.csv": "student,submitted\nada,2026-11-02 10:00\n"})
	o = c.grade(gradeNothing)
	c.expectQuestion(o, "")
	c.expectUpload("lab2", "Ada=37.5")
}

func TestExactNameOfAnAssignmentWins(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{downloadedExport: strings.Replace(twoLabs("Ada,,", "Bob,,"), "Quiz", "Lab 1 writeup", 1)})
	c.expectQuestion(c.grade(), "")
	c.expectUpload("lab1", "Ada=50", "Bob=50")
}

func TestReplacingATeamsGradesKeepsOtherEdits(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{downloadedExport: twoLabs("Ada,,", "Bob,,"), "lab1/teams.csv": "student,team\nada,red\nbob,blue\n"})
	c.grade()
	c.edit(map[string]string{downloadedExport: twoLabs("Ada,0,50", "Bob,0,45")})
	c.grade(func(_ *Options, r *semester.Request) { r.ReplaceOnly = []string{"lab1/red"} })
	c.expectUpload("lab1", "Ada=50")
}

func TestStudentWhoHasLeftKeepsGradesAndExcuses(t *testing.T) {
	t.Parallel()
	ada := "Ada,812,ada,A,\n"
	for name, x := range map[string]struct {
		bob   string // his grade in the first export
		edits []map[string]string
		want  string
	}{
		"excused": {bob: "EX", want: "bob,excused,"},
		"with a new ID": {
			edits: []map[string]string{{"roster.csv": "student,login\nb42,bobby\n"}}, want: "b42,100,100",
		},
		"after a download was set aside": {
			edits: []map[string]string{
				{"lab1/week1": "DELETE"}, {"lab1/week1/bob_813_1_lab.zip": correctZip(t, 813)},
			},
			want: "bob,100,100",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCanvasCourse(t, map[string]string{
				downloadedExport:               exportHead + ada + "Bob,813,bobby,A," + x.bob + "\n",
				"lab1/week1/bob_813_1_lab.zip": correctZip(t, 813),
			})
			c.grade()
			for _, edit := range append([]map[string]string{{downloadedExport: exportHead + ada}}, x.edits...) {
				c.edit(edit)
				c.grade()
			}
			c.expectTable(c.grade(), "ada,0,0", x.want)
		})
	}
}

func TestErasureByEmailReachesTheHistoryOfExports(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"roster.csv": ">>c42,Cyd,c@example.org\n", downloadedExport: twoLabs("Ada,,", "Bob,,", "Cyd,,")})
	c.grade()
	c.edit(map[string]string{"roster.csv": "student\nada\nbob\n", downloadedExport: twoLabs("Ada,,", "Bob,,")})
	c.grade(func(_ *Options, r *semester.Request) { r.Erase = "c@example.org" })
	if history := c.read(c.dir, semester.HistoryFile); strings.Contains(history, "Cyd") {
		t.Errorf("the course's history still names the student:\n%s", history)
	}
}

func TestErasureReachesTheHistoryOfExports(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"roster.csv": ">>c42,Cyd,\n", downloadedExport: twoLabs("Ada,,", "Bob,,", "Cyd,,")})
	c.grade()
	erase := func(_ *Options, r *semester.Request) { r.Erase = "c42" }
	c.expectError("still name c42", erase)

	c.edit(map[string]string{"roster.csv": "student\nada\nbob\n", downloadedExport: twoLabs("Ada,,", "Bob,,")})
	c.gradeIntoOldResults(erase)
	all := snapshot(t, c.dir)
	maps.Copy(all, snapshot(t, c.out))
	for name, data := range all {
		if text := unpackAll(data); strings.Contains(text, "Cyd") || strings.Contains(text, `"c42"`) {
			t.Errorf("%s still names the student", name)
		}
	}
}

// Bob is two days late in lab 1, and needs a free day for lab 2.
func TestExcusedWorkHasNoPoints(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{downloadedExport: twoLabs("Ada,,", "Bob,,")})
	c.grade()
	c.edit(map[string]string{downloadedExport: twoLabs("Ada,50,50", "Bob,50,45"),
		"lab1/grade.toml": ">>students.bob = {excused = true, reason = 'ill'}"})
	o := c.grade(func(_ *Options, r *semester.Request) {
		r.Formats = []export.Format{export.Markdown, export.JUnit, export.Summary, export.Gradescope, export.Classroom}
	})
	c.expectQuestion(o, "")
	c.expectTable(o, "ada,100,100,200,2", "bob,excused,100,100,1")
	c.expectUpload("lab1", "Bob=EX")
	c.expectUpload("lab2", "Bob=50")

	const notice = "You are excused from this assignment."
	for name, want := range map[string]string{
		"summary.md":                      "lab1, bob: 100 → excused (an exception in the course file)",
		"lab1/grades.csv":                 `"graded",,100,0,"excused",,,`,
		"lab1/grades.json":                `"final": null`,
		"lab1/junit.xml":                  `name="excused" value="true"`,
		"lab1/summary.md":                 "Students: 1, and 1 excused",
		"lab1/report.html":                "<b>1</b>Students</div>\n<div><b>1</b>Excused",
		"lab1/students/bob/feedback.txt":  "Bob\n" + notice + "\n\n",
		"lab1/students/bob/feedback.md":   notice,
		"lab1/students/bob/feedback.html": notice,
		"lab2/students/bob/feedback.html": "On the scale of Canvas, that is 50 of 50 points.",
	} {
		if got := c.read(c.out, name); !strings.Contains(got, want) {
			t.Errorf("expected %q in %s, got:\n%.2000s", want, name, got)
		}
	}
	c.expectNoResult("lab1", "gradescope", "bob.json")

	// The export shows the right grade again.
	c.edit(map[string]string{"lab1/grade.toml": "lab = '../tests'\ndue = 2026-10-01T23:59:59\n"})
	c.expectTable(c.grade(), "ada,100,100,200,2", "bob,100,90,190,0")
	c.expectUpload("lab1")
}

func TestCourseSendsEachReportOnce(t *testing.T) {
	c := newTestCourse(t)
	const ada, bob = "ada_812_1_lab.zip", "bob_813_2_lab.zip"
	c.edit(map[string]string{"lab2": "DELETE", "lab1/week1": "DELETE", downloadedExport: twoLabs("Ada,,", "Bob,,"),
		"lab1/week2/" + ada: string(submissionZip(t, "++++")), "lab1/week2/" + bob: string(submissionZip(t, "++--"))})
	expect := func(why string, o *semester.Outcome, noNews bool, want ...string) {
		t.Helper()
		var got []string
		if data, err := os.ReadFile(filepath.Join(c.out, "lab1", "feedback-canvas.zip")); err == nil {
			got = slices.Sorted(maps.Keys(unzipped(t, data)))
		}
		if !slices.Equal(got, want) || o.Labs[0].NoNews != noNews {
			t.Errorf("%s: got the reports %v and NoNews %v, expected %v and %v", why, got, o.Labs[0].NoNews, want, noNews)
		}
	}
	expect("the first run", c.grade(), false, ada, bob)
	expect("a repeated run", c.gradeIntoOldResults(), false, ada, bob)

	c.edit(map[string]string{downloadedExport: twoLabs("Ada,,1", "Bob,,")})
	expect("an export before the upload", c.gradeIntoOldResults(), false, ada, bob)

	c.edit(map[string]string{downloadedExport: twoLabs("Ada,50,", "Bob,25,"), "lab1/grade.toml": ">>students.bob = {adjust = 10, reason = 'x'}"})
	expect("an appeal", c.gradeIntoOldResults(), false, bob)

	c.edit(map[string]string{downloadedExport: twoLabs("Ada,50,", "Bob,30,")})
	expect("an export after the upload", c.gradeIntoOldResults(), true)

	again := func(_ *Options, r *semester.Request) { r.ReplaceOnly = []string{"lab1/ada"} }
	expect("--replace-grades", c.gradeIntoOldResults(again), false, ada)
}

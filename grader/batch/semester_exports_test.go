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

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/grader/internal/export"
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

func TestCourseFindsTheNewestExport(t *testing.T) {
	t.Parallel()
	type files = map[string]string
	empty, uploaded, edited := twoLabs("Ada,,", "Bob,,"), twoLabs("Ada,50,", "Bob,50,"), twoLabs("Ada,EX,", "Bob,50,")
	const undated = "is the newer export, and these grades differ: ada"
	for name, x := range map[string]struct {
		runs     []files // in the end, Ada is excused from lab 1, unless there is a question
		question string
	}{
		"by its grades":      {runs: []files{{"lab1/book.csv": empty, "lab2/week1/book.csv": edited}}},
		"by its name":        {runs: []files{{"2026-10-02T0900_Grades.csv": uploaded, "lab1/2026-10-02T1000_Grades.csv": edited}}},
		"by the history":     {runs: []files{{"lab1/book.csv": uploaded}, {"lab2/book.csv": edited}, nil}},
		"as the roster":      {runs: []files{{"lab1/book.csv": uploaded}, {"roster.csv": edited}}},
		"after a move":       {runs: []files{{"a.csv": uploaded}, {"b.csv": edited}, {"a.csv": "DELETE", "lab1/a.csv": uploaded}}},
		"after Excel":        {runs: []files{{"a.csv": uploaded}, {"b.csv": edited}, {"a.csv": strings.ReplaceAll(uploaded, "50", "50.00")}}},
		"saved over another": {runs: []files{{"a.csv": edited}, {"b.csv": uploaded}, {"c.csv": uploaded}, {"b.csv": edited}}},

		"nothing tells": {[]files{{"a.csv": uploaded, "b.csv": edited}, nil}, undated},
		"over a dated file": {[]files{
			{"2026-10-02T0900_Grades.csv": empty, "2026-10-09T0900_Grades.csv": uploaded}, {"2026-10-02T0900_Grades.csv": edited},
		}, undated},
		"an old copy":     {[]files{{"a.csv": uploaded}, {"b.csv": edited}, {"lab2/a.csv": uploaded}}, undated},
		"an old new file": {[]files{{"a.csv": edited}, {"b.csv": twoLabs("Ada,,", "Bob,50,")}, nil}, undated},
	} {
		t.Run(name, func(t *testing.T) {
			c := newTestCourse(t)
			var o *semester.Outcome
			for _, edit := range x.runs {
				c.edit(edit)
				o = c.grade()
			}
			c.expectQuestion(o, x.question)
			c.expectUpload("lab1")
			if x.question == "" {
				c.expectTable(o, "ada,excused,100,100,2", "bob,100,90,190,0")
				c.expectUpload("lab2", "Ada=50", "Bob=45")
			}
		})
	}
}

func TestCourseUploadsNothingWithoutAColumnOfItsOwn(t *testing.T) {
	t.Parallel()
	book := twoLabs("Ada,,", "Bob,,")
	for question, edit := range map[string]map[string]string{
		`the grade book has no assignment "Lab 7"`:       {"book.csv": book, "lab1/grade.toml": ">>assignment = 'Lab 7'"},
		"doesn't say how many points the assignment has": {"book.csv": strings.Replace(book, ",1,50,", ",1,,", 1)},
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
		c.edit(map[string]string{"book.csv": book, "lab1/grade.toml": ">>assignment = 'Lab 2'"})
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
		"roster.csv": "DELETE", "lab1/week1": "DELETE", "lab2/week1": "DELETE", "book.csv": twoLabs("Ada,,", "Bob,,"),
		"lab1/week2/ada_812_1_lab.zip": zip("++++"), "lab1/teams.csv": "login,team\nAda@login,red\nBob@login,red\n",
	})
	isRealTeam := confirm(c.flagOf(c.grade(), "bob (red: ada)"))
	c.expectTable(c.grade(isRealTeam), "ada,100,,100,2", "bob,100,,100,2")

	// Ada leaves after she has submitted lab 2, and Cyd joins.
	c.edit(map[string]string{
		"book.csv": twoLabs("Bob,50,", "Cyd,EX,"), "lab2/week2/ada_LATE_812_2_lab.zip": zip("+++-"),
		"lab2/week2/bob_813_3_lab.zip": zip("++--"), "lab2/week2/cyd_814_4_lab.zip": zip("+---"),
	})
	o := c.grade()
	c.expectQuestion(o, "")
	c.expectTable(o, "ada,100,,,2", "bob,100,50,150,2", "cyd,excused,25,25,2")
	c.expectUpload("lab1")
	c.expectUpload("lab2", "Bob=25", "Cyd=12.5")

	// Her work counts again if she returns, and no test runs.
	c.edit(map[string]string{"book.csv": twoLabs("Ada,50,", "Bob,50,25", "Cyd,EX,12.5"),
		"lab2/week2/times.csv": "student,submitted\nada,2026-11-02 10:00\n"})
	o = c.grade(gradeNothing)
	c.expectQuestion(o, "")
	c.expectUpload("lab2", "Ada=37.5")
}

// Ada is in both sections.
func TestExportsOfTwoSectionsBothCount(t *testing.T) {
	t.Parallel()
	ada := "\"Lind, Ada\",812,ada,A,\n"
	c := newCanvasCourse(t, map[string]string{"a.csv": exportHead + ada + "Bob,813,bob,A,\nCyd,814,cyd,A,\n"})
	c.grade()
	c.edit(map[string]string{
		"b.csv":                        exportHead + ada + "Dan,815,dan,B,\nEve,816,eve,B,\n",
		"lab1/week1/bob_813_1_lab.zip": correctZip(t, 813),
	})
	c.expectTable(c.grade(), "bob,100,100", "cyd,0,0", "dan,0,0", "eve,0,0", "lindada,0,0")
}

func TestExactNameOfAnAssignmentWins(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"book.csv": strings.Replace(twoLabs("Ada,,", "Bob,,"), "Quiz", "Lab 1 writeup", 1)})
	c.expectQuestion(c.grade(), "")
	c.expectUpload("lab1", "Ada=50", "Bob=50")
}

func TestReplacingATeamsGradesKeepsOtherEdits(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"book.csv": twoLabs("Ada,,", "Bob,,"), "lab1/teams.csv": "student,team\nada,red\nbob,blue\n"})
	c.grade()
	c.edit(map[string]string{"book.csv": twoLabs("Ada,0,50", "Bob,0,45")})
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
				"book.csv":                     exportHead + ada + "Bob,813,bobby,A," + x.bob + "\n",
				"lab1/week1/bob_813_1_lab.zip": correctZip(t, 813),
			})
			c.grade()
			for _, edit := range append([]map[string]string{{"book.csv": exportHead + ada}}, x.edits...) {
				c.edit(edit)
				c.grade()
			}
			c.expectTable(c.grade(), "ada,0,0", x.want)
		})
	}
}

func TestErasureByEmailReachesTheHistoryOfExports(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"roster.csv": ">>c42,Cyd,c@example.org\n", "book.csv": twoLabs("Ada,,", "Bob,,", "Cyd,,")})
	c.grade()
	c.edit(map[string]string{"roster.csv": "student\nada\nbob\n", "book.csv": twoLabs("Ada,,", "Bob,,")})
	c.grade(func(_ *Options, r *semester.Request) { r.Erase = "c@example.org" })
	if history := c.read(c.dir, semester.HistoryFile); strings.Contains(history, "Cyd") {
		t.Errorf("the course's history still names the student:\n%s", history)
	}
}

func TestErasureReachesTheHistoryOfExports(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"roster.csv": ">>c42,Cyd,\n", "book.csv": twoLabs("Ada,,", "Bob,,", "Cyd,,")})
	c.grade()
	erase := func(_ *Options, r *semester.Request) { r.Erase = "c42" }
	c.expectError("still name c42", erase)

	c.edit(map[string]string{"roster.csv": "student\nada\nbob\n", "book.csv": twoLabs("Ada,,", "Bob,,")})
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
	c.edit(map[string]string{"book.csv": twoLabs("Ada,,", "Bob,,")})
	c.grade()
	c.edit(map[string]string{"book.csv": twoLabs("Ada,50,50", "Bob,50,45"),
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

	// Canvas may have the EX by now, although the export shows the right grade.
	c.edit(map[string]string{"lab1/grade.toml": "lab = '../tests'\ndue = 2026-10-01T23:59:59\n"})
	c.grade()
	c.expectUpload("lab1", "Bob=50")
}

func TestCourseSendsEachReportOnce(t *testing.T) {
	c := newTestCourse(t)
	const ada, bob = "ada_812_1_lab.zip", "bob_813_2_lab.zip"
	c.edit(map[string]string{"lab2": "DELETE", "lab1/week1": "DELETE", "book.csv": twoLabs("Ada,,", "Bob,,"),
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
	expect("a repeated run", c.gradeIntoOldResults(), true, ada, bob)

	c.edit(map[string]string{"book.csv": twoLabs("Ada,,1", "Bob,,")})
	expect("an export before the upload", c.gradeIntoOldResults(), true, ada, bob)

	c.edit(map[string]string{"book.csv": twoLabs("Ada,50,", "Bob,25,"), "lab1/grade.toml": ">>students.bob = {adjust = 10, reason = 'x'}"})
	expect("an appeal", c.gradeIntoOldResults(), false, bob)

	c.edit(map[string]string{"book.csv": twoLabs("Ada,50,", "Bob,30,")})
	expect("an export after the upload", c.gradeIntoOldResults(), true)

	again := func(_ *Options, r *semester.Request) { r.ReplaceOnly = []string{"lab1/ada"} }
	expect("--replace-grades", c.gradeIntoOldResults(again), false, ada)
}

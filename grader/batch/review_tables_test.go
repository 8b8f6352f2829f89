package batch

import (
	"fmt"
	"maps"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/dev/golden"
)

func TestQuestionsAboutTables(t *testing.T) { playHistories(t, "testdata/tables.txtar") }

func TestWordingOfQuestionsAboutTables(t *testing.T) {
	dir := writeTexts(t, map[string]string{
		"c.toml":    "due = 2026-10-10T12:00:00Z\nlate.per_day = 10",
		"d/ana.zip": "++++", "d/ben.zip": "++--", "d/cyd.zip": "++++",
		"times.csv": "student,team,submitted,late days left,\n" +
			"ana,unassigned,2026-10-09 09:00,2,x\nben,unassigned,2026-10-09 10:00,,\ncyd,,2025-10-12 10:00,,\n",
		"book.csv": "Student,ID,SIS Login ID,Raft (7),extension\nPoints Possible,,,100,\nAna,1,ana,,Friday\nBen,2,ben,,\nCyd,3,cyd,,\n",
	})
	in := func(name string) string { return filepath.Join(dir, name) }
	b, err := runCommand(in("results"), in("c.toml"), in("d"), in("times.csv"), in("book.csv"))
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, question := range b.Unresolved {
		fmt.Fprintf(&text, "%s\n%s\n", question.En, question.Zh)
	}
	golden.NewTranscript(t).Add("two unused columns, an added one, lost work and a wrong year", text.String())
}

func TestWordingOfDoubts(t *testing.T) {
	transcript := golden.NewTranscript(t)
	for _, d := range []table.Doubt{
		{Kind: table.UnusedSheet, Where: "Extensions"}, {Kind: unnamedRow, Where: "3"},
		{Kind: mergedTeams, Where: "3, 5"}, {Kind: lms.UnreadableDueDate, Where: "2-4"},
	} {
		text := describeDoubt(d)
		transcript.Add(string(d.Kind), text.En+"\n"+text.Zh)
	}
}

// These tables have all the columns that Canvas and Moodle export. Ada is on time, Bob is a day late, and Chen has
// submitted nothing.
const (
	fullCanvasBook = "\ufeffStudent,ID,SIS User ID,SIS Login ID,Integration ID,Section,Notes,Raft (77),Quiz 1 (78)," +
		"Labs Current Points,Labs Final Score,Labs Unposted Current Score,Current Score,Unposted Final Score," +
		"Current Grade,Unposted Final Grade,Override Score,Override Grade,Override Status\n" +
		",,,,,,,Manual Posting,,,,,,,,,,,\n" +
		"    Points Possible,,,,,,,100.00,10.00,(read only),(read only),(read only),(read only),(read only),(read only),(read only),,,\n" +
		"\"Lind, Ada\",812,s1,ada,i1,A,prefers email,,9.00,9,9,90,90,9,A-,F,95,A,Honors\n" +
		"\"Smith, Bob\",813,s2,bob,i2,A,,,EX,0,0,0,0,0,F,F,,,\n" +
		"\"Li, Chen\",814,s3,chen,i3,B,,,7.00,7,7,70,70,7,C-,F,,,\n" +
		"\"Student, Test\",899,,0a1b2c,,A and B,,,,,0,,,0,,F,,,\n"
	canvasGroups = "name,canvas_user_id,user_id,login_id,sections,group_name,canvas_group_id,group_id\n" +
		"\"Lind, Ada\",812,s1,ada,A,Group 1,31,g1\n\"Smith, Bob\",813,s2,bob,A,Group 2,32,g2\n\"Li, Chen\",814,s3,chen,B,,,\n"
	canvasClassRoster = "Student Name,Student ID,Student SIS ID,Email,Section Name\n" +
		"Ada Lind,812,s1,ada@example.org,A\nBob Smith,813,s2,bob@example.org,A\nChen Li,814,s3,chen@example.org,B\n"

	fullWorksheet = "\ufeffIdentifier,Full name,ID number,Email address,Phone,Department,Institution,Status," +
		"Allow submissions from,Due date,Cut-off date,Marker,Grade,Maximum grade,Marking workflow state," +
		"Grade can be changed,Last modified (submission),Online text,Last modified (grade),Feedback comments\n" +
		"Participant 1,Ada Lind,s1,ada@example.org,555 01,CS,Uni,Submitted for grading -  - ," + worksheetCells +
		"\"Friday, 9 October 2026, 10:00 AM\",See the zip,-,\n" +
		"Participant 2,Bob Smith,s2,bob@example.org,,EE,Uni,Submitted for grading - 22 hours late -  - ," + worksheetCells +
		"\"Sunday, 11 October 2026, 10:00 AM\",,-,\n" +
		"Participant 3,Chen Li,s3,chen@example.org,,CS,Uni,No submission -  - ," + worksheetCells + "-,,-,\n"
	worksheetCells = `"Tuesday, 1 September 2026, 12:00 AM","Saturday, 10 October 2026, 12:00 PM",` +
		`"Tuesday, 20 October 2026, 12:00 PM",Grace Hopper,,100.00,Not marked,Yes,`
	moodleParticipants = "First name,Last name,ID number,Email address,Mobile phone,Department,Institution,City/town,Country,Groups\n" +
		"Ada,Lind,s1,ada@example.org,555 01,CS,Uni,Lund,SE,Monday\nBob,Smith,s2,bob@example.org,,EE,Uni,Leeds,GB,Monday\n" +
		"Chen,Li,s3,chen@example.org,,CS,Uni,Xi'an,CN,Monday\n"
	moodleGrades = "First name,Last name,ID number,Institution,Department,Email address,Assignment: Raft (Real)," +
		"Quiz: Terms (Real),Quiz: Terms (Feedback),Course total (Letter),Last downloaded from this course\n" +
		"Ada,Lind,s1,Uni,CS,ada@example.org,-,9.00,Good,A,1791700000\nBob,Smith,s2,Uni,EE,bob@example.org,-,-,,-,1791700000\n" +
		"Chen,Li,s3,Uni,CS,chen@example.org,-,7.00,,C,1791700000\n"
)

func afterAllDeadlines(_ *Options, r *semester.Request) {
	r.Now = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
}

func TestOrdinaryExportsRaiseNoQuestion(t *testing.T) {
	canvas := map[string]string{
		"lab1/gradebook.csv":                        fullCanvasBook,
		"lab1/week1/lindada_812_9001_lab.zip":       "++++",
		"lab1/week1/smithbob_LATE_813_9002_lab.zip": "++--",
		"lab1/week1/times.csv":                      "canvas_user_id,submitted\n812,2026-10-09T10:00:00Z\n813,2026-10-11T10:00:00Z\n",
	}
	moodle := map[string]string{
		"lab1/week1/worksheet.csv":                             fullWorksheet,
		"lab1/week1/Ada Lind_1_assignsubmission_file/lab.zip":  "++++",
		"lab1/week1/Bob Smith_2_assignsubmission_file/lab.zip": "++--",
	}
	for name, c := range map[string]struct {
		roster string
		lab    map[string]string
	}{
		"Canvas's grade book":   {fullCanvasBook, canvas},
		"Canvas's groups":       {canvasGroups, canvas},
		"Canvas's class roster": {canvasClassRoster, canvas},
		"Moodle's participants": {moodleParticipants, moodle},
		"Moodle's grades":       {moodleGrades, moodle},
	} {
		t.Run(name, func(t *testing.T) {
			files := map[string]string{
				"semester.toml":   "time_zone = 'UTC'\nlate.per_day = 10",
				"roster.csv":      c.roster,
				"lab1/grade.toml": "lab = '../_tests'\nassignment = 'Raft'\ndue = 2026-10-10T12:00:00",
			}
			if c.lab["lab1/gradebook.csv"] == "" {
				files["lab1/grade.toml"] = "lab = '../_tests'\ndue = 2026-10-10T12:00:00"
			}
			maps.Copy(files, c.lab)
			out, err := gradeCourse(writeCourseTexts(t, files), t.TempDir(), afterAllDeadlines)
			if err != nil {
				t.Fatal(err)
			}
			if questions := out.QuestionsText(); len(questions) > 0 {
				t.Errorf("got questions:\n%s", questions)
			}

			got := make(map[string]float64)
			for _, s := range out.Students {
				for _, first := range []string{"Ada", "Bob", "Chen"} {
					if strings.Contains(s.Name, first) {
						got[first] = s.Grades["lab1"]
					}
				}
			}
			if d := cmp.Diff(map[string]float64{"Ada": 100, "Bob": 45, "Chen": 0}, got); d != "" {
				t.Errorf("the grades (-want +got):\n%s", d)
			}
		})
	}
}

func TestUnusedColumnOfACoursesRoster(t *testing.T) {
	dir := writeCourseTexts(t, map[string]string{
		"semester.toml": "", "roster.csv": "student,Team name,dropped\nada,red,\nbob,red,no\n",
		"lab1/grade.toml": "lab = '../_tests'", "lab1/week1/ada.zip": "++++",
	})
	results := t.TempDir()
	expect := func(want bool, confirm ...string) {
		t.Helper()
		out, err := gradeCourse(dir, results, func(_ *Options, r *semester.Request) { r.Confirm = confirm })
		if err != nil {
			t.Fatal(err)
		}
		questions := string(out.QuestionsText())
		if strings.Contains(questions, `"Team name"`) != want || strings.Contains(questions, `"dropped"`) {
			t.Fatalf("want a question about only the column Team name: %v, got:\n%s", want, questions)
		}
	}

	expect(true)
	expect(false, "lab1")
	writeFile(t, filepath.Join(dir, "roster.csv"), []byte("student,Team name\nada,red\nbob,red\nchen,blue\n"))
	expect(false)

	// The confirmation also covers a lab that starts later.
	writeFile(t, filepath.Join(dir, "lab2/grade.toml"), []byte("lab = '../_tests'"))
	writeFile(t, filepath.Join(dir, "lab2/week1/ada.zip"), submissionZip(t, "++--"))
	expect(false)
}

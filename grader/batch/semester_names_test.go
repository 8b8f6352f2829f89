package batch

// This file checks that a course understands the names that it shows, and that an answer closes one question.

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/grader/internal/course/table"
)

const (
	namesLab    = "lab = '../tests'\nassignment = 'Lab 1'\ndue = 2026-10-01T23:59:59\n"
	exportHead  = "Student,ID,SIS Login ID,Section,Lab 1 (7)\nPoints Possible,,,,100\n"
	testStudent = "\"Student, Test\",999,3f2a9c,A,\n"
)

// newCanvasCourse returns a course with one lab, in which a late day costs 10%.
func newCanvasCourse(t *testing.T, files map[string]string) *testCourse {
	root := t.TempDir()
	c := &testCourse{t, root + "/course", root + "/results"}
	writeFiles(t, c.dir, tinyTests)
	c.edit(map[string]string{"semester.toml": "time_zone = 'UTC'\n[late]\nper_day = 10\n", "lab1/grade.toml": namesLab})
	c.edit(files)
	return c
}

// correctZip returns a submission that earns 100 points. Each author's code is different.
func correctZip(t *testing.T, author any) string {
	return string(submissionZip(t, fmt.Sprint("++++", author)))
}

// pointsByID returns the points in lab1.
func pointsByID(o *semester.Outcome) map[string]float64 {
	points := make(map[string]float64)
	for _, s := range o.Students {
		points[s.ID] = s.Grades["lab1"]
	}
	return points
}

// In a class with many namesakes, everyone is late. Each ID that the first run prints then names its student in a table
// of times, and in an exception.
func TestPrintedIDsCanBeTyped(t *testing.T) {
	eachSeed(t, func(t *testing.T, r *rand.Rand) {
		names := []string{"Li, Chen", "Li, Chen", "Ng, Dana", "Müller, Zoë", "O'Neil, Pat", "张伟"}
		files := map[string]string{"roster.csv": exportHead + testStudent}
		for number := 812; number < 822; number++ {
			name := names[r.IntN(len(names))]
			files["roster.csv"] += fmt.Sprintf("%q,%d,u%[2]d,A,\n", name, number)
			inFile := regexp.MustCompile(`\PL`).ReplaceAllString(strings.ToLower(name), "")
			files[fmt.Sprintf("lab1/week1/%s_LATE_%d_1%[2]d_lab.zip", inFile, number)] = correctZip(t, number)
		}
		c := newCanvasCourse(t, files)

		want := make(map[string]float64)
		times, exceptions := "student,submitted\n", ""
		for _, id := range slices.Sorted(maps.Keys(pointsByID(c.grade()))) {
			days, bonus := 1+r.IntN(5), r.IntN(9)+1
			times += fmt.Sprintf("%s,2026-10-%02d 10:00\n", id, 1+days)
			exceptions += fmt.Sprintf("[students.%q]\nadjust = %d\nreason = 'appeal'\n", id, bonus)
			want[id] = float64(100 - 10*days + bonus)
		}
		if len(want) != 10 {
			t.Fatalf("got the students %v, want 10", want)
		}
		c.edit(map[string]string{"lab1/week1/times.csv": times, "lab1/grade.toml": ">>" + exceptions})

		o := c.grade()
		c.expectQuestion(o, "")
		if diff := cmp.Diff(want, pointsByID(o)); diff != "" {
			t.Errorf("wrong points (-want +got):\n%s", diff)
		}
	})
}

func TestFormsOfANamesake(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"lichen 814", "lichen_814", "lichen_LATE_814", "lichen (814)", "814", "chen1"} {
		t.Run(table.Fold(name), func(t *testing.T) {
			c := newCanvasCourse(t, map[string]string{
				"roster.csv":                           exportHead + "\"Li, Chen\",814,chen1,A,\n\"Li, Chen\",815,chen2,A,\n",
				"lab1/week1/lichen_LATE_814_1_lab.zip": correctZip(t, 814),
				"lab1/week1/lichen_815_2_lab.zip":      correctZip(t, 815),
				"lab1/week1/times.csv":                 "student,submitted\n" + name + ",2026-10-03 10:00\n",
				"lab1/grade.toml":                      fmt.Sprintf(">>[students.%q]\nadjust = 1\nreason = 'appeal'\n", name),
			})
			o := c.grade()
			c.expectQuestion(o, "")
			c.expectTable(o, "lichen 814,81,81", "lichen 815,100,100")
		})
	}
}

func TestNamesakesWhoCannotBeToldApart(t *testing.T) {
	t.Parallel()
	c := newCanvasCourse(t, map[string]string{
		"roster.csv":                           exportHead + "\"Li, Chen\",814,chen1,A,\n\"Li, Chen\",815,chen2,A,\n",
		"lab1/week1/lichen_LATE_814_1_lab.zip": correctZip(t, 814),
		"lab1/week1/lichen_LATE_815_2_lab.zip": correctZip(t, 815),
		"lab1/week1/times.csv":                 "student,submitted\nlichen,2026-10-03 10:00\n",
	})
	c.expectQuestion(c.grade(), `"lichen" could be "lichen 814" or "lichen 815"`)
}

// Without a user number or an email address, the second namesake gets the ID "Wei Li 2".
func TestNumberedIDInATable(t *testing.T) {
	t.Parallel()
	c := newCanvasCourse(t, map[string]string{
		"roster.csv":           "name,student number\nWei Li,s1\nWei Li,s2\n",
		"lab1/week1/s2.zip":    correctZip(t, 2),
		"lab1/week1/times.csv": "student,submitted\nWei Li 2,2026-10-03 10:00\n",
	})
	o := c.grade()
	c.expectQuestion(o, "")
	c.expectTable(o, "Wei Li,0,0", "Wei Li 2,80,80")
}

// Pat joins the course and Eve leaves it. Ada and Bob are a group, Dana has none, and the staff submit as the test
// student.
func TestOrdinaryChangesRaiseNoQuestion(t *testing.T) {
	t.Parallel()
	stay := "\"Lind, Ada\",812,ada,A,\n\"Smith, Bob\",813,bob,A,\n\"Li, Chen\",814,chen,A,\n\"Ng, Dana\",815,dana,A,\n"
	c := newCanvasCourse(t, map[string]string{
		"roster.csv": exportHead + stay + "\"Roy, Eve\",816,eve,A,\n" + testStudent,
		"lab1/week1/groups.csv": "name,canvas_user_id,group_name\n\"Lind, Ada\",812,Project Group 1\n" +
			"\"Smith, Bob\",813,Project Group 1\n\"Li, Chen\",814,\n\"Ng, Dana\",815,\n\"Roy, Eve\",816,\n",
		"lab1/week1/projectgroup1_LATE_812_1_lab.zip": correctZip(t, "group"),
		"lab1/week1/lichen_814_2_lab.zip":             correctZip(t, 814),
		"lab1/week1/studenttest_LATE_999_3_lab.zip":   correctZip(t, 999),
		"lab1/week1/times.csv":                        "student,submitted\nprojectgroup1,2026-10-03 10:00\n999,\n",
		"lab1/grade.toml":                             "groups = 'teams'\n" + namesLab,
	})
	c.expectQuestion(c.grade(), "")

	c.edit(map[string]string{
		downloadedExport:                    exportHead + stay + "\"Novak, Pat\",817,pat,A,\n" + testStudent,
		"lab1/week2/novakpat_817_4_lab.zip": correctZip(t, 817),
		"lab1/grade.toml":                   ">>[students.projectgroup1]\nadjust = 5\nreason = 'appeal'\n",
	})
	o := c.grade()
	c.expectQuestion(o, "")
	want := map[string]float64{"lindada": 85, "smithbob": 85, "lichen": 100, "ngdana": 0, "novakpat": 100, "royeve": 0}
	if diff := cmp.Diff(want, pointsByID(o)); diff != "" {
		t.Errorf("wrong points (-want +got):\n%s", diff)
	}
}

func TestUnknownCanvasUserHoldsBackNobodyElse(t *testing.T) {
	t.Parallel()
	c := newCanvasCourse(t, map[string]string{
		"roster.csv":                        exportHead + "\"Lind, Ada\",812,ada,A,\n\"Ng, Dana\",815,dana,A,\n",
		"lab1/week1/lindada_812_1_lab.zip":  correctZip(t, 812),
		"lab1/week1/novakpat_817_2_lab.zip": correctZip(t, 817),
	})
	o := c.grade()
	c.expectQuestion(o, "Not in the roster, so they get no grade: novakpat")
	if waiting := o.Waiting().Students; waiting != nil {
		t.Errorf("the rows of %v wait, want none", waiting)
	}
}

// Only Ada submits, so no other question notices that "unassigned" is no team.
func TestPointsForAnotherStudentsUploadWait(t *testing.T) {
	t.Parallel()
	c := newCanvasCourse(t, map[string]string{
		downloadedExport:                   exportHead + "\"Lind, Ada\",812,ada,A,\n\"Li, Chen\",814,chen,A,\n",
		"lab1/teams.csv":                   "student,team\nada,unassigned\nchen,unassigned\n",
		"lab1/week1/lindada_812_1_lab.zip": correctZip(t, 812),
	})
	o := c.grade()
	c.expectQuestion(o, "lichen (unassigned: lindada)")
	if waiting := o.Waiting().Students; !slices.Contains(waiting, "lab1/lichen") {
		t.Errorf("the rows of %v wait, want Chen's", waiting)
	}
}

// flagOf returns the value of --confirm in the open question that contains a text.
func (c *testCourse) flagOf(o *semester.Outcome, text string) string {
	c.Helper()
	for _, q := range o.Questions() {
		if _, value, found := strings.Cut(q.En, "--confirm "); found && strings.Contains(q.En, text) {
			return value
		}
	}
	c.Fatalf("no question with %q has a flag:\n%s", text, o.QuestionsText())
	return ""
}

func TestAnswerClosesOneQuestion(t *testing.T) {
	questions := []string{`used: "Major"`, `used: "Note"`, "have fallen: bob", "no grade: cyd", "has no Go code: bob"}
	for _, answered := range questions {
		t.Run(answered, func(t *testing.T) {
			c := newTestCourse(t)
			c.edit(map[string]string{"lab2": "DELETE"})
			c.grade()
			c.edit(map[string]string{
				"roster.csv":                      "student,name,Major\nada,Ada,CS\nbob,Bob,EE\n",
				"lab1/notes.csv":                  "student,Note\nada,fine\n",
				"lab1/week1/bob/lab/raft/raft.go": "DELETE",
				"lab1/week1/bob/lab/raft/README":  "no code",
				"lab1/week1/cyd/lab/raft/raft.go": "++++cyd",
			})

			flag := c.flagOf(c.grade(), answered)
			open := string(c.grade(confirm(flag)).QuestionsText())
			for _, q := range questions {
				if isOpen := strings.Contains(open, q); isOpen != (q != answered) {
					t.Errorf("after --confirm %s, is %q open? got %v:\n%s", flag, q, isOpen, open)
				}
			}
		})
	}
}

func TestAnswerCoversOnlyWhatItsQuestionShowed(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"lab1/week1/cyd/lab/raft/raft.go": "++++cyd"})
	flag := c.flagOf(c.grade(), "no grade: cyd")

	// The instructor then keeps the flag in the command.
	c.edit(map[string]string{"lab1/week1/dan/lab/raft/raft.go": "++++dan"})
	for range 2 {
		c.expectQuestion(c.grade(confirm(flag)), "so they get no grade: dan (")
	}
}

package batch

// This file checks that a course skips the steps whose files are up to date, and no others. TestRandomCourseFolders
// checks the same for random edits.

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/internal/course/semester"
)

// newStampedCourse grades a course in which all uploads are on time, so that an extension changes no other lab.
func newStampedCourse(t *testing.T) (c *modelCourse, dir, out string) {
	c = &modelCourse{enrolled: [classSize]bool{true, true}, interviews: true}
	for i, name := range []string{"lab1", "lab2"} {
		d := &modelDownload{uploads: []modelUpload{{0, -2 - i, 1, 0}, {1, -1 - i, 2, 0}}} // the hour is in the file name
		c.labs = append(c.labs, &modelLab{name: name, month: time.October + time.Month(i), canvas: true,
			team: [classSize]int{0, 1, 2, 3, 4}, downloads: []*modelDownload{d}})
	}
	dir, out = t.TempDir(), t.TempDir()
	c.write(t, dir)
	if _, err := gradeCourse(dir, out, c.adjust); err != nil {
		t.Fatal(err)
	}
	return c, dir, out
}

// rewrittenBy returns the files that a run writes again. It watches one file of each kind of step: the files that are
// replaced even if their contents stay the same.
func rewrittenBy(t *testing.T, c *modelCourse, dir, out string) (names []string) {
	t.Helper()
	past := time.Unix(1e9, 0)
	kinds := []string{"similar.txt", "feedback.html", "feedback-canvas.zip", "junit.xml"}
	var watched []string
	for name := range snapshot(t, out) {
		if slices.Contains(kinds, filepath.Base(name)) {
			watched = append(watched, name)
			if err := os.Chtimes(name, past, past); err != nil {
				t.Fatal(err)
			}
		}
	}

	c.write(t, dir)
	if _, err := gradeCourse(dir, out, c.adjust); err != nil {
		t.Fatal(err)
	}
	for _, name := range watched {
		if info, err := os.Stat(name); err != nil || !info.ModTime().Equal(past) {
			names = append(names, semester.Relative(out, name))
		}
	}
	slices.Sort(names)
	return names
}

func TestCourseRewritesOnlyTheFilesOfAnExtension(t *testing.T) {
	t.Parallel()
	c, dir, out := newStampedCourse(t)
	if got := rewrittenBy(t, c, dir, out); got != nil {
		t.Errorf("a repeated run wrote %v, expected none of these files", got)
	}

	c.labs[0].settings = "students.s1 = {due = 2026-10-03T00:00:00, reason = 'ill'}\n"
	want := []string{"lab1/feedback-canvas.zip", "lab1/junit.xml", "lab1/students/s1/feedback.html"}
	if diff := cmp.Diff(want, rewrittenBy(t, c, dir, out)); diff != "" {
		t.Errorf("rewritten files (-want +got):\n%s", diff)
	}
}

// The test isn't parallel, because it replaces Version.
func TestCourseRewritesAllFilesAfterAnUpgrade(t *testing.T) {
	useVersion(t, "v1.0.0")
	c, dir, out := newStampedCourse(t)

	useVersion(t, "v1.1.0")
	var want []string
	for _, lab := range []string{"lab1/", "lab2/"} {
		want = append(want, lab+"feedback-canvas.zip", lab+"junit.xml", lab+"similar.txt",
			lab+"students/s0/feedback.html", lab+"students/s1/feedback.html")
	}
	if diff := cmp.Diff(want, rewrittenBy(t, c, dir, out)); diff != "" {
		t.Errorf("rewritten files (-want +got):\n%s", diff)
	}
}

// Each edit changes a single input, so that no other input can make a step run.
func TestStampsNoticeEachInput(t *testing.T) {
	t.Parallel()
	dir, out := t.TempDir(), t.TempDir()
	c := &modelCourse{interviews: true}
	const settings = "lab = '../tests'\ndue = 2026-10-08T00:00:00Z\ndeadlines.a = 2026-10-01T00:00:00Z\n"
	writeFiles(t, dir, tinyTests)
	writeFiles(t, dir, map[string]string{
		"semester.toml":        "time_zone = 'UTC'\nfeedback.hidden = ['a/one']\n",
		"roster.csv":           "student\nada\n",
		"lab1/grade.toml":      settings,
		"lab1/week1/ada.zip":   string(submissionZip(t, "+-+-")),
		"lab1/week1/times.csv": "student,submitted\nada,2026-09-30 12:00\n",
	})

	write := func(name, text string) { writeFile(t, filepath.Join(dir, "lab1", name), []byte(text)) }
	replaceIn := func(folder, old, new string) {
		for name, data := range snapshot(t, filepath.Join(out, "lab1", folder)) {
			writeFile(t, name, bytes.ReplaceAll(data, []byte(old), []byte(new)))
		}
	}
	for _, edit := range []struct {
		name string
		do   func()
	}{
		{"the date", func() { c.afterDeadlines = true }},
		{"the formats", func() { c.fewerFormats = true }},
		{"a question", func() { write("extensions.csv", "student,extended until\neve,2026-10-09 12:00\n") }},
		{"a title", func() { write("grade.toml", settings+"title = 'Raft'\n") }},
		{"someone else's extension, which hides a test again", func() {
			write("grade.toml", settings+"title = 'Raft'\nstudents.eve = {due = 2031-01-01T00:00:00Z, reason = 'ill'}\n")
		}},
		{"a trace", func() { replaceIn("traces", `"test":"b/two","seed"`, `"test":"b/one","seed"`) }},
		{"a later attempt that doesn't build", func() {
			write("week2/ada.zip", string(submissionZip(t, "????")))
			write("week2/times.csv", "student,submitted\nada,2026-10-09 12:00\n")
		}},
	} {
		// Grade twice. The first run reports changed grades, which alone would make the next run rewrite the reports.
		for range 2 {
			if _, err := gradeCourse(dir, out, c.adjust); err != nil {
				t.Fatal(err)
			}
		}
		before := reportsIn(t, out)
		edit.do()

		// The copy has the same gradings, but no stamps.
		clone, unstamped := t.TempDir(), t.TempDir()
		err := errors.Join(os.CopyFS(clone, os.DirFS(dir)), os.CopyFS(unstamped, os.DirFS(out)),
			os.Remove(filepath.Join(unstamped, "lab1", stampsFile)))
		_, errKept := gradeCourse(dir, out, c.adjust)
		_, errCopy := gradeCourse(clone, unstamped, c.adjust)
		if err := errors.Join(err, errKept, errCopy); err != nil {
			t.Fatal(err)
		}

		want := reportsIn(t, unstamped)
		if diff := cmp.Diff(want, reportsIn(t, out)); diff != "" {
			t.Fatalf("a change of %s left outdated reports (-without stamps +with stamps):\n%s", edit.name, diff)
		}
		before["lab1/"+stampsFile] = want["lab1/"+stampsFile]
		if cmp.Equal(before, want) {
			t.Errorf("a change of %s changed no report, so it tests nothing", edit.name)
		}
	}
}

// A stamp covers the exported fields of a grade by itself, but someone has to decide about each other field.
func TestStampsKnowAllFieldsOfAGrade(t *testing.T) {
	for typ, known := range map[reflect.Type]string{
		reflect.TypeFor[Grade](): "deductedDays teamSteps rejectedAttempt partsNotDue lmsScale record " + // in addGrade
			"lab course extraTests " + // follow from the settings and the record
			"replayTest interviewPage " + // in stepResult
			"previousFinal " + // in classStep
			"inDoubt reportWaits " + // reach archiveStep through its list of parcels, or no step at all
			"freeDaysUsed penalized teamFinal deadlines student attempt countedParts", // not read by a student's step
		reflect.TypeFor[TestGrade](): "record " + // in addGrade
			"floorPoints unsafe result buildError", // follow from the settings and the record
	} {
		for field := range typ.Fields() {
			if !field.IsExported() && !slices.Contains(strings.Fields(known), field.Name) {
				t.Errorf("%s.%s is new. If a report reads it, add it to addGrade. Then list it here", typ.Name(), field.Name)
			}
		}
	}
}

// A run can be killed after it has replaced the histories, and before it has shown the changed grades.
func TestKilledRunLosesNoChanges(t *testing.T) {
	t.Parallel()
	c, dir, out := newStampedCourse(t)
	gradeUntilKilled := func() {
		c.write(t, dir)
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			gradeCourse(dir, out, c.adjust, func(_ *Options, r *semester.Request) {
				r.Show = func(*semester.Outcome) { runtime.Goexit() }
			})
		}()
		<-ended
	}
	changesOfNextRun := func() (all []string) {
		outcome, err := gradeCourse(dir, t.TempDir(), c.adjust)
		if err != nil {
			t.Fatal(err)
		}
		for _, lab := range outcome.Labs {
			for _, change := range lab.Changes {
				all = append(all, fmt.Sprint(lab.Name, " ", change.Student, ": ", *change.Before, " → ", *change.After))
			}
		}
		return all
	}

	c.labs[0].settings = "students.s1 = {points = 60, reason = 'oral exam'}\n"
	gradeUntilKilled()
	c.labs[0].settings = "students.s1 = {points = 70, reason = 'oral exam'}\n"
	c.labs[1].settings = "students.s0 = {points = 30, reason = 'oral exam'}\n"
	gradeUntilKilled()

	if diff := cmp.Diff([]string{"lab1 s1: 50 → 70", "lab2 s0: 25 → 30"}, changesOfNextRun()); diff != "" {
		t.Errorf("changes after two killed runs (-want +got):\n%s", diff)
	}
	if again := changesOfNextRun(); again != nil {
		t.Errorf("a further run lists %v, expected no changes", again)
	}
}

package batch

// This file tests what a course does with the folders around its labs, and with labs that have moved.

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/internal/course/semester"
)

func (c *testCourse) rename(old, new string) {
	c.Helper()
	if err := os.Rename(filepath.Join(c.dir, old), filepath.Join(c.dir, new)); err != nil {
		c.Fatal(err)
	}
}

func TestCourseWithAMistakeLeavesNothingToCommitOrToGrade(t *testing.T) {
	c := newTestCourse(t)
	elsewhere := c.out
	c.out = semester.DefaultResults([]string{filepath.Join(c.dir, "lab1")})

	c.edit(map[string]string{"stray.zip": ""})
	c.expectError("stray.zip is not expected")
	if _, err := os.Stat(c.out); err == nil {
		t.Errorf("expected no %s in a folder that may not be a course", c.out)
	}

	settings := c.read(c.dir, semester.SettingsFile)
	c.edit(map[string]string{"stray.zip": "DELETE", semester.SettingsFile: "typo = 1"})
	c.expectError("typo")
	if diff := cmp.Diff("*\n", c.read(c.dir, "results/.gitignore")); diff != "" {
		t.Errorf(".gitignore (-want +got):\n%s", diff)
	}

	c.edit(map[string]string{semester.SettingsFile: settings})
	c.out = elsewhere
	c.expectTable(c.grade(), "ada,100,100,200,2", "bob,100,90,190,0")
}

func TestCourseLeavesALabCalledResultsAlone(t *testing.T) {
	c := newTestCourse(t)
	c.rename("lab2", "results")
	c.out = t.TempDir()
	c.expectTable(c.grade(), "ada,100,100,200,2", "bob,100,90,190,0")

	before := snapshot(t, c.dir)
	c.out = semester.DefaultResults([]string{c.dir})
	c.expectError("overlaps with the files of the course")
	checkSameFiles(t, snapshot(t, c.dir), before)
}

func TestCourseTellsARenamedLabFromACopy(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	if err := os.CopyFS(filepath.Join(c.dir, "raft"), os.DirFS(filepath.Join(c.dir, "lab2"))); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"_lab2", "kv"} {
		c.rename("lab2", name)
		c.expectError("raft/history.json has the grades and confirmations of lab2")
		c.rename(name, "lab2")
	}

	c.edit(map[string]string{"lab2": "DELETE"})
	o := c.grade(gradeNothing)
	c.expectTable(o, "ada,100,100,200,2", "bob,100,90,190,0")
	c.expectQuestion(o, "")
	if diff := cmp.Diff([]string{"raft/history.json"}, o.Written); diff != "" {
		t.Errorf("files to commit (-want +got):\n%s", diff)
	}
}

func TestCourseRecognizesACopyWhoseOriginalIsGone(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	c.rename("lab2", "raft")
	const copied = "raft/history.json has the grades and confirmations of lab2"

	// Bob's code is unchanged, as the starter code of another lab would be.
	c.edit(map[string]string{"raft/week1/ada/lab/raft/raft.go": "++++ for another lab"})
	c.expectError(copied)
	c.edit(map[string]string{"raft/week1": "DELETE"})
	c.expectError(copied)
}

func TestCourseStartsNoLabWithLeftoverTests(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"lab2": "DELETE"})
	c.grade()
	c.edit(map[string]string{"lab1/.gradings/records": "DELETE", "lab1/history.json": "DELETE", "tests": "DELETE"})
	c.expectError("lab1/grade.toml: lab: ")
}

func TestCourseNeedsTheTestsOfAGradedLabOnlyForARegrade(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	c.edit(map[string]string{"tests": "DELETE", "lab1/week1/ada/lab/raft/raft.go": "+++-",
		"lab1/extensions.csv": "student,extended until\nbob,2026-10-03 23:00\n"})
	c.expectTable(c.grade(), "ada,75,100,175,2", "bob,100,100,200,1")
	c.expectError("lab1/grade.toml: lab: ", regrade(PreviewRegrade))
}

func TestCourseListsOnlyUnusedFoldersAsIgnored(t *testing.T) {
	c := newTestCourse(t)
	c.rename("tests", "_tests")
	c.edit(map[string]string{
		"lab1/grade.toml": "lab = '../_tests'\ngiven = 'week1/_start'\ndue = 2026-10-01T23:59:59",
		"lab2":            "DELETE", "_old/lab.star": "", "lab1/week1/_start/lab/raft/raft.go": "----",
	})
	if diff := cmp.Diff([]string{"_old", "lab1/week1/_start"}, c.grade().SetAside); diff != "" {
		t.Errorf("ignored folders (-want +got):\n%s", diff)
	}
}

func TestCourseAddsGitAttributesOnlyIfTheyAreMissing(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	example := c.read("../../docs/instructors/example-course/.gitattributes")
	if diff := cmp.Diff(example, c.read(c.dir, ".gitattributes")); diff != "" {
		t.Errorf(".gitattributes (-example +got):\n%s", diff)
	}

	const own = "*.zip filter=lfs\n"
	c.edit(map[string]string{".gitattributes": own, "lab1/week1/ada/lab/raft/raft.go": "++++ again"})
	c.grade()
	if diff := cmp.Diff(own, c.read(c.dir, ".gitattributes")); diff != "" {
		t.Errorf(".gitattributes (-want +got):\n%s", diff)
	}
}

func TestCourseAsksAboutDroppedInALabsTable(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"lab2/teams.csv": "student,team,dropped\nada,red,no\nbob,blue,yes\n"})
	c.expectQuestion(c.grade(), "bob (lab2/teams.csv)")

	c.edit(map[string]string{"roster.csv": "student,dropped\nada,\nbob,yes\n"})
	o := c.grade()
	c.expectTable(o, "ada,100,100,200,2")
	c.expectQuestion(o, "")
}

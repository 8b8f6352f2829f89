package batch

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader/internal/course/semester"
)

func TestFallShowsTheGradeThatTheStudentHad(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	c.edit(map[string]string{"lab1/grade.toml": ">>tests.drop = ['b/two']\nstudents.ada = {points = 10, reason = 'copied'}"})
	c.expectQuestion(c.grade(), "ada (100 → 10)")
}

func TestQuestionsHaveNoEscapeCodes(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"lab1/\x1b[2J.csv": "student,submitted\nzed,2026-10-01 10:00\n"})
	c.expectQuestion(c.grade(), `\x1b[2J.csv`)
	if text := c.read(c.out, "lab1", semester.QuestionsFile); strings.Contains(text, "\x1b") {
		t.Errorf("the lab's questions have an escape code: %q", text)
	}
}

func TestCourseRemovesTheTemporaryFileOfAKilledRun(t *testing.T) {
	c := newTestCourse(t)
	left := filepath.Join(c.dir, ".writing-123")
	if err := os.Rename(c.saveExport(2*time.Hour, "{"), left); err != nil {
		t.Fatal(err)
	}
	c.grade()
	if _, err := os.Stat(left); err == nil {
		t.Error("the file is still there")
	}
}

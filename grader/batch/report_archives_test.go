package batch

import (
	"archive/zip"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A member's own page has the instructor's adjustment, which the teammates must not see.
func TestTeamGetsAPageWithoutPersonalPoints(t *testing.T) {
	t.Parallel()
	dir, out := t.TempDir(), t.TempDir()
	writeFiles(t, dir, map[string]string{
		"class/Team A_7_assignsubmission_file/lab.zip": string(submissionZip(t, "+++-")),
		"worksheet.csv": "Identifier,Full name,Email address,Group,Grade,Maximum Grade,Last modified (submission)\n" +
			"Participant 1,Ada Arden,ada@example.org,Team A,,100,-\nParticipant 2,Ben Brook,ben@example.org,Team A,,100,-\n",
		"grade.toml": "students.'ada@example.org' = {points = 61, reason = 'oral exam'}\n",
	})
	args := []string{filepath.Join(dir, "class"), filepath.Join(dir, "worksheet.csv"), filepath.Join(dir, "grade.toml")}
	if _, err := runCommand(out, args...); err != nil {
		t.Fatal(err)
	}

	archive, err := zip.OpenReader(filepath.Join(out, "feedback-moodle.zip"))
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	data, err := fs.ReadFile(archive, "Team A_7_assignfeedback_file_/feedback.html")
	if err != nil {
		t.Fatal(err)
	}
	page := string(data)
	if !strings.Contains(page, "75 / 100") || strings.Contains(page, "61 ") || strings.Contains(page, "Ada") {
		t.Errorf("expected only the team's 75 points in:\n%s", page)
	}
}

func TestClassReportLeavesOutWhomCanvasExcuses(t *testing.T) {
	t.Parallel()
	dir, out := t.TempDir(), t.TempDir()
	writeFiles(t, dir, map[string]string{"class/ada_1_9001_lab.zip": string(submissionZip(t, "++++"))})

	// The second export changes nothing but that cell, so only it can make the report change.
	for _, c := range []struct{ cell, median string }{{"", "<b>50 / 100</b>"}, {"EX", "<b>100 / 100</b>"}} {
		book := "Student,ID,Section,Raft (7)\nPoints Possible,,,100\nada,1,A,\nbob,2,A," + c.cell + "\n"
		writeFiles(t, dir, map[string]string{"book.csv": book})
		if _, err := runCommand(out, filepath.Join(dir, "class"), filepath.Join(dir, "book.csv")); err != nil {
			t.Fatal(err)
		}
		page, err := os.ReadFile(filepath.Join(out, "report.html"))
		if err != nil || !strings.Contains(string(page), c.median) {
			t.Errorf("with the grade %q, expected the median %s (%v) in:\n%s", c.cell, c.median, err, page)
		}
	}
}

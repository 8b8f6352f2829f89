package batch

import (
	"bytes"
	"cmp"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/xuri/excelize/v2"
)

// gradeWithTable grades two submissions together with a roster that has the given file name and contents. Ana's
// submission earns 100 points, and Ben's earns 96.28. It returns the grades and notes as text.
func gradeWithTable(t *testing.T, name string, list []byte) string {
	t.Helper()
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "week1", "ana.zip"), submissionZip(t, "package raft\n"))
	writeFile(t, filepath.Join(dir, "week1", "ben.zip"), submissionZip(t, "package raft // bug\n"))
	writeFile(t, filepath.Join(dir, name), list)
	return gradeClass(t, &Course{}, t.TempDir(), filepath.Join(dir, "week1"), filepath.Join(dir, name))
}

// Placeholders such as "-" count as empty cells. Two students with the same placeholder must not become one person or
// one team.
func TestPlaceholdersJoinNoStudents(t *testing.T) {
	for _, column := range []string{"team", "email", "student id", "username", "path", "commit"} {
		for _, none := range []string{"-", "—", "#N/A", "n/a", "?"} {
			list := "student," + column + "\nana," + none + "\nben," + none + "\n"
			students, err := parseRoster(strings.NewReader(list), ".")
			if err != nil || len(students) != 2 {
				t.Fatalf("%q: %v, %v", list, students, err)
			}
			if s := students[0]; s.Group+s.Email+s.Path+s.Commit != "" || len(s.Names) != 1 {
				t.Errorf("%q: %+v", list, s)
			}
		}
	}

	for _, none := range []string{"-", "#N/A", "No team"} {
		got := gradeWithTable(t, "list.csv", []byte("student,team\nana,"+none+"\nben,"+none+"\n"))
		if !strings.HasPrefix(got, "ana: , graded, 100 points\nben: , graded, 96.28 points\n") {
			t.Errorf("%s:\n%s", none, got)
		}
	}
}

func TestDotsArePaths(t *testing.T) {
	for cell, want := range map[string]string{".": "a/b", "./": "a/b", "..": "a", "../..": ".", "...": ""} {
		all, err := parseRoster(strings.NewReader("student,path,team\nana,"+cell+","+cell+"\n"), "a/b")
		if err != nil || len(all) != 1 {
			t.Errorf("%s: got %+v and the error %v, want one student", cell, all, err)
			continue
		}
		if got := filepath.ToSlash(all[0].Path); got != want {
			t.Errorf("%s: Path = %q, want %q", cell, got, want)
		}
		if all[0].Group != "" {
			t.Errorf("%s: Group = %q, want none", cell, all[0].Group)
		}
	}
	if _, err := parseRoster(strings.NewReader("student,path,commit,folder\nana,.,main,..\n"), "."); err == nil {
		t.Error("a folder outside the commit was accepted")
	}
}

// In an Excel file, a team's name may be in a merged cell that spans the rows of its members.
func TestMergedTeamCountsForAllMembers(t *testing.T) {
	f := excelize.NewFile()
	var b bytes.Buffer
	if err := cmp.Or(
		f.SetSheetCol("Sheet1", "A1", &[]string{"team", "red", "", "blue"}),
		f.SetSheetCol("Sheet1", "B1", &[]string{"student", "ana", "cyd", "ben", "dev"}),
		f.MergeCell("Sheet1", "A2", "A3"), f.MergeCell("Sheet1", "A4", "A5"), f.Write(&b),
	); err != nil {
		t.Fatal(err)
	}

	got := gradeWithTable(t, "teams.xlsx", b.Bytes())
	if !strings.Contains(got, "cyd: , graded, 100 points\ndev: , graded, 96.28 points\n") {
		t.Error(got)
	}
}

// The instructor is told about every row or cell that is ignored. Each case maps the text of a CSV file to the
// expected notes and doubts, or to the error.
func TestTablesNameWhatIsNotUsed(t *testing.T) {
	const (
		canvas = "Student,ID,Section,Raft lab (77),Homework (78),Final Score"
		moodle = "Identifier,Full name,Status,Grade,Last modified (submission)"
	)
	for table, want := range map[string]string{
		"student,team,submitted,notes\nana,red,-,\nben,red,,-\n,,,\n": "",
		"Autumn\n\nstudent,team\nana,\nstudent,team\nTotal,1":         "lines 1, 5-6: not used, because it looks like a title or a total",
		"student,team\nana,#N/A\n#N/A,#N/A":                           `line 2: #N/A in the column "team" counts as empty`,
		"student,team\nana,#REF!":                                     `line 2: the column "team" has the spreadsheet error #REF!. Correct or empty the cell`,
		"student,team\nana,none\nben,None":                            `lines 2 and 3: can't tell whether "none" is a team or means no team. Empty these cells, or write "team none"`,
		"student,team\nana,red\nben,\ncyd,blue\ndev,":                 "merged-teams: 3, 5",
		"student,team,role\nana,,\n,red,\ngrace,,teacher":             "line 4: not used, because it names no student or has a staff role; unnamed-row: 3",
		"student,team\n,red":                                          "line 2: the row names no student. Name the student, or delete the row",
		"student,Groups\nana,red\nben,":                               "",
		"student,team\nana,red\nana,blue":                             "line 3: an earlier row gives the student another team or folder, and that row counts",

		canvas + "\n,,,Manual Posting,,\nPoints Possible,,,50,10,(read only)\nAna,812,A,,9,90\n\"Student, Test\",9,A,,,": "",
		canvas + "\nAna,812,A,,,\nBen,#N/A,A,,,":                                                  `line 3: #N/A in the column "ID" counts as empty; line 3: not used, because the student's ID is missing or invalid`,
		moodle + "\nParticipant 5,Ana,No submission,,-":                                           "",
		moodle + ",Due date\nParticipant 5,Ana,,,-,5. Okt 2026 9:00":                              "unreadable-due-date: 2",
		moodle + "\nParticipant 5,Ana,No submission - Extension granted until: 5. Okt 2026 - ,,-": `1 times of submissions can't be read, such as "5. Okt 2026". Switch the system to English and download the file again; unreadable-due-date: 2`,
		moodle + "\nParticipant 5,Ana,,,yesterday":                                                `1 times of submissions can't be read, such as "yesterday". Switch the system to English and download the file again`,
	} {
		name := filepath.Join(t.TempDir(), "list.csv")
		writeFile(t, name, []byte(table))
		var got []string
		if class, err := FindStudents([]string{name}); err != nil {
			got = append(got, strings.TrimPrefix(err.Error(), name+": "))
		} else {
			for _, note := range class.Notes {
				got = append(got, strings.TrimPrefix(note.En, "list.csv: "))
			}
			for _, d := range class.tables[0].Doubts {
				got = append(got, string(d.Kind)+": "+d.Where)
			}
		}
		if strings.Join(got, "; ") != want {
			t.Errorf("%q:\n%s\nexpected\n%s", table, strings.Join(got, "; "), want)
		}
	}
}

func TestFurtherRowCompletesAStudent(t *testing.T) {
	all, err := parseRoster(strings.NewReader("student,team,extended until\nana,,\nana,red,2026-10-05T23:59:00Z\n"), ".")
	if err != nil || len(all) != 1 {
		t.Fatalf("got %+v and the error %v, want one student", all, err)
	}
	if all[0].Group != "red" {
		t.Errorf("Group = %q, want red", all[0].Group)
	}
	if want := evening(5); !all[0].Extension.Equal(want) {
		t.Errorf("Extension = %v, want %v", all[0].Extension, want)
	}
}

// parseRoster parses the text of a roster. Paths are relative to dir.
func parseRoster(r io.Reader, dir string) ([]Student, error) {
	b, err := io.ReadAll(r)
	if err != nil {
		return nil, err
	}
	t, err := table.Read(b, lms.ClassList)
	if err != nil {
		return nil, err
	}
	return studentsInRoster(t, dir)
}

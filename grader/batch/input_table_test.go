package batch

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/htmlindex"

	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/i18n"
)

func inEncoding(t *testing.T, name, text string) string {
	t.Helper()
	e, err := htmlindex.Get(name)
	if err != nil {
		t.Fatal(err)
	}
	return encoded(e.NewEncoder().String)(text)
}

// writeTexts writes files into a new folder, and returns it. A file whose name ends in .zip becomes a submission with
// the given marks.
func writeTexts(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		data := []byte(text)
		if strings.HasSuffix(name, ".zip") {
			data = submissionZip(t, text)
		}
		writeFile(t, filepath.Join(dir, name), data)
	}
	return dir
}

// writeCourseTexts is like writeTexts, and adds tinyTests.
func writeCourseTexts(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := writeTexts(t, files)
	for name, text := range tinyTests {
		writeFile(t, filepath.Join(dir, "_"+name), []byte(text))
	}
	return dir
}

func TestLegacyEncodingMustBeNamed(t *testing.T) {
	for encoding, name := range map[string]string{
		"windows-1250": "Jiří Dvořák", "windows-1251": "Иван Петров", "windows-1252": "Zoé Müller",
		"windows-1253": "Γιώργος", "windows-1254": "Ömer Çağrı", "macintosh": "Zoé Müller",
		"gbk": "王伟", "big5": "陳怡君", "euc-kr": "김민준", "shift_jis": "佐藤", "utf-16le": "Jiří Dvořák",
	} {
		dir := writeTexts(t, map[string]string{"list.csv": inEncoding(t, encoding, "student,name\nada,"+name+"\n")})
		args := []string{filepath.Join(dir, "list.csv")}
		if class, err := FindStudents(args); err == nil {
			t.Errorf("%s was guessed, and gave the name %q", encoding, class.Students[0].Name)
		}

		course := &Course{Encoding: encoding}
		if class, err := course.FindStudents(args); err != nil {
			t.Errorf("%s: %v", encoding, err)
		} else if got := class.Students[0].Name; got != name {
			t.Errorf("%s: got the name %q, want %q", encoding, got, name)
		}
	}
}

// The roster has the semester's encoding, and lab2 has its own. The table of lab1 is in UTF-8 nevertheless. A garbled
// name would match nobody, and its time would be lost.
func TestCourseMixesEncodings(t *testing.T) {
	const lab = "lab = '../_tests'\ndue = 2026-10-10T12:00:00Z\n"
	dir := writeCourseTexts(t, map[string]string{
		"semester.toml":        "title = 'Systèmes'\nencoding = 'windows-1250'\nlate.per_day = 10\n",
		"roster.csv":           inEncoding(t, "windows-1250", "student,name\njiri,Jiří Dvořák\nzoe,Zoé Müller\n"),
		"lab1/grade.toml":      lab,
		"lab1/week1/jiri.zip":  "++++",
		"lab1/week1/times.csv": "name,submitted\nJiří Dvořák,2026-10-11T11:00:00Z\n",
		"lab2/grade.toml":      lab + "encoding = 'macintosh'\n",
		"lab2/week1/zoe.zip":   "++++",
		"lab2/week1/times.csv": inEncoding(t, "macintosh", "name,submitted\nZoé Müller,2026-10-12T11:00:00Z\n"),
	})
	out, err := gradeCourse(dir, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}

	got := []string{out.Title, string(out.QuestionsText())}
	for _, s := range out.Students {
		got = append(got, fmt.Sprint(s.Name, " ", s.Grades))
	}
	want := []string{"Systèmes", "", "Jiří Dvořák map[lab1:90 lab2:0]", "Zoé Müller map[lab1:0 lab2:80]"}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("the title, the questions and the grades (-want +got):\n%s", d)
	}
}

// A results folder stores a table's text, so it needs neither the file nor its encoding again.
func TestStoredTableNeedsNoEncoding(t *testing.T) {
	dir := writeTexts(t, map[string]string{
		"book.csv": inEncoding(t, "gbk", "Student,ID,SIS Login ID,Raft (7)\nPoints Possible,,,100\n王伟,812,wei,\n"),
		"wei.zip":  "package raft",
	})
	out := t.TempDir()
	gradeClass(t, &Course{Encoding: "gbk"}, out, filepath.Join(dir, "book.csv"), filepath.Join(dir, "wei.zip"))

	b, err := MakeGradeBook(ReadStore(out), &Course{}, mockOptions(t, out).Lab)
	if err != nil {
		t.Fatal(err)
	}
	if g := b.Students[0]; g.Name != "王伟" || g.Final != 100 {
		t.Errorf("got %q with %g points, want 王伟 with 100", g.Name, g.Final)
	}
}

// Each refusal of a course's files names its cause or its limit.
func TestRefusedTablesAndSettings(t *testing.T) {
	const legacy = "student,name\nzoe,Zo\xe9 M\xfcller\n"
	transcript := golden.NewTranscript(t)
	for _, c := range []struct{ name, settings, roster string }{
		{"no encoding", "", legacy},
		{"the wrong encoding", "encoding = 'gbk'", legacy},
		{"an unknown encoding", "\nencoding = 'ansi'", legacy},
		{"settings that are not in UTF-8", "encoding = 'latin1'\ntitle = 'Syst\xe8mes'", legacy},
		{"large settings", strings.Repeat("#", 4<<20+1), legacy},
		{"a large table", "", strings.Repeat("x", 17<<20)},
		{"many rows", "", "student\n" + strings.Repeat("ada\n", 100_000)},
		{"a year of two digits", "", "student,submitted\nada,26/10/03 10:00\n"},
	} {
		dir := writeCourseTexts(t, map[string]string{
			"semester.toml": c.settings, "roster.csv": c.roster, "lab1/grade.toml": "lab = '../_tests'",
		})
		_, err := gradeCourse(dir, t.TempDir())
		if err == nil {
			t.Fatalf("%s: the course was accepted", c.name)
		}
		message := i18n.Message(err)
		both := strings.ReplaceAll(message.En+"\n"+message.Zh, dir+string(os.PathSeparator), "")
		transcript.Add(c.name, both)
	}
}

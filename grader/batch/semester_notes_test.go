package batch

// This file tests the warnings ("notes") that batch grading shows the instructor. It uses the random semesters that
// semester_test.go generates.

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A workspace is an instructor's directory, with input files and the results folder "results". The embedded semester
// is nil in tests that write their input files by hand.
type workspace struct {
	*testing.T
	*randomSemester
	dir string
}

// TestRandomAudits checks three things: no input is ignored silently, a note disappears when the instructor follows
// its advice, and the results folder can be moved.
func TestRandomAudits(t *testing.T) {
	eachSeed(t, func(t *testing.T, r *rand.Rand) {
		s := newSemester(t, r, false)
		a := workspace{t, s, filepath.Dir(s.start[0])}
		a.run("grade.toml", "class0.csv")
		a.run("0", "0.csv") // the first download, and the table with its submission times
		a.checkIneffectiveInputs(r)
		a.checkRemedy(r)
		a.checkMove()
	})
}

func (a workspace) write(name, text string) { writeFile(a.T, filepath.Join(a.dir, name), []byte(text)) }

// run imitates "grade batch" with a fake grader. File names are relative to the workspace.
func (a workspace) run(args ...string) *GradeBook {
	a.Helper()
	args = slices.Clone(args)
	for i, arg := range args {
		if !strings.HasPrefix(arg, "--") {
			args[i] = filepath.Join(a.dir, arg)
		}
	}
	b, err := runCommand(filepath.Join(a.dir, "results"), args...)
	if err != nil {
		a.Fatal(args, err)
	}
	return b
}

// checkIneffectiveInputs checks that a setting or a roster row either changes a grade or is reported as having no
// effect, but never both. The class has a late submission and a safety violation, so every effective input changes a
// grade.
func (a workspace) checkIneffectiveInputs(r *rand.Rand) {
	a.dir = a.TempDir()
	writeFile(a.T, filepath.Join(a.dir, "x.zip"), submissionZip(a.T, "+!++")) // the second of four tests violates safety
	a.write("all.csv", "student,path,submitted\nana,x.zip,2026-10-12 13:00\nben,x.zip,2026-10-10 10:00")
	base := "time_zone = 'UTC'\ndue = 2026-10-10T12:00:00\ntests.drop = ['b/two']\n" + []string{"", "late.per_day = 20\n"}[r.IntN(2)]
	a.write("c.toml", base)
	before := a.run("c.toml", "all.csv").finalPoints()

	check := func(input, name string, b *GradeBook) {
		named := regexp.MustCompile(`(No effect|no limit|matches nobody)[^:]*: ` + name).MatchString(fmt.Sprint(b.Unresolved))
		if changes := b.finalPoints()["ana"] != before["ana"] || b.finalPoints()["ben"] != before["ben"]; changes == named {
			a.Errorf("%s%s: grades %v, before %v, notes %v", base, input, b.finalPoints(), before, b.Unresolved)
		}
	}

	settings := []string{"late.max_days = 0", "late.max_days = 1", "late.free_days = 1", "late.grace = '2h'",
		"safety.part_cap = 100", "safety.total_cap = 10", "points.a = 10", "points.'b/two' = 5", "seeds.count = 2",
		"tests.full_marks = ['b/two']", "tests.full_marks = ['a/two']", "groups = 'teams'",
		"students.ana = {reason = 'x'}", "students.anna = {adjust = 1, reason = 'x'}", "students.ana = {adjust = 1, reason = 'x'}",
		"students.ana = {due = 2026-10-10T12:00:00, reason = 'x'}", "students.ana = {due = 2026-10-11T12:00:00, reason = 'x'}"}
	for _, i := range r.Perm(len(settings))[:8] {
		a.write("c.toml", base+settings[i])
		check(settings[i], `(anna|your changes|`+settings[i][:5]+`)`, a.run("c.toml"))
	}

	row := []string{"ana,2026-10-11 12:00", "ana,2025-10-11 12:00", "anna,2026-10-11 12:00"}[r.IntN(3)]
	a.write("c.toml", base)
	a.write("e.csv", "student,extended until\n"+row)
	check(row, `an+a \(e.csv`, a.run("c.toml", "e.csv"))
}

// checkRemedy plays an instructor who makes a random mistake when passing the second batch of submissions, and then
// does what the resulting warning suggests. The warning must disappear, and the grades must be right.
func (a workspace) checkRemedy(r *rand.Rand) {
	course := readFile(a.T, a.start[0])
	mistakes := []struct {
		file, wrong, right string // a file's name, and its contents before and after the remedy
		args, remedy       string // the arguments of the mistaken command, and of the command that fixes it
		note               string // a regular expression for the expected note
	}{
		{"x.csv", "email,extended until\n9@example.org,2026-12-01 10:00", "email,extended until\n1@example.org,", "1 1.csv x.csv", "x.csv", "matches nobody.*9@example.org.*Correct the table"},
		{"x.csv", "email,submitted\n9@example.org,2026-12-01 10:00", "", "1 1.csv x.csv", "--withdraw=x.csv", "matches no attempt.*withdraw the wrong file"},
		{"x.csv", "", "", "1.csv", "1 1.csv", "together with its own table"},
		{"x.toml", "seeds.count = 2\n" + course, "seeds.count = 2\n" + course, "1 1.csv x.toml", "--regrade=accept", "the seeds.*--regrade=accept"},
		{"x.toml", "late.max_days = 0\n" + course, course, "1 1.csv x.toml", "x.toml", "max_days. Delete it"},
		{"x.toml", "safety.part_cap = 0.5\n" + course, "safety.part_cap = 0.5\n" + course, "1 1.csv x.toml", "--confirm=all", "part_cap.*--confirm q-"},
	}

	m := mistakes[r.IntN(len(mistakes))]
	listed := func(b *GradeBook) bool { return regexp.MustCompile(m.note).MatchString(fmt.Sprint(b.Unresolved)) }
	a.write(m.file, m.wrong)
	if b := a.run(strings.Fields(m.args)...); !listed(b) {
		a.Errorf("%q is not in %v", m.note, b.Unresolved)
	}

	a.write(m.file, m.right)
	b := a.run(strings.Fields(m.remedy)...)
	if err := a.compare(b, []int{0, 1}); err != nil || listed(b) {
		a.Errorf("after the remedy %s: %v, %v", m.remedy, err, b.Unresolved)
	}
}

// checkMove checks that correcting a roster has the same effect in the workspace and in a copy at another path.
func (a workspace) checkMove() {
	moved := workspace{a.T, a.randomSemester, filepath.Join(a.TempDir(), "deeper")}
	if err := os.CopyFS(moved.dir, os.DirFS(a.dir)); err != nil {
		a.Fatal(err)
	}

	correct := func(a workspace) *GradeBook {
		a.write("class0.csv", regexp.MustCompile(`,t\d,`).ReplaceAllString(readFile(a.T, a.start[1]), ",all,"))
		return a.run("class0.csv")
	}
	if x, y := correct(a), correct(moved); !maps.Equal(x.finalPoints(), y.finalPoints()) || !slices.Equal(x.Notes, y.Notes) {
		a.Errorf("after a move: %v %v\nexpected %v %v", y.finalPoints(), y.Notes, x.finalPoints(), x.Notes)
	}
}

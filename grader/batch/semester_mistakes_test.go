package batch

// This file adds an instructor's mistakes to the random semesters of semester_test.go, and compares the grades with
// the reference model in that file.

import (
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The instructor passes wrong files during a semester in which the teams change. As soon as each mistake is undone,
// the grades must again match the reference model in semester_test.go. In that model, a submission and its extended
// deadline stay with the team that submitted it.
func TestRandomMistakes(t *testing.T) { eachSeed(t, playMistakes) }

func playMistakes(t *testing.T, r *rand.Rand) {
	s := newSemester(t, r, true)
	wrong := newSemester(t, r, true)
	out := t.TempDir()
	run := func(args ...string) *GradeBook {
		t.Helper()
		b, err := runCommand(out, args...)
		if err != nil {
			t.Fatal(args, err)
		}
		return b
	}

	run(s.start...)
	var done []int
	// In each week, files[0] contains the submissions, and files[1] is the spreadsheet with their times.
	for n, files := range s.commands {
		switch mistake := r.IntN(4); {
		case mistake == 0 && n > 0: // pass last week's times with this week's code
			run(append([]string{files[0], s.commands[n-1][1]}, files[2:]...)...)
		case mistake == 1 && n > 0: // pass last week's code with this week's times
			run(s.commands[n-1][0], files[1])
		case mistake == 2 && !isWorksheet(t, files[1]): // pass a roster with wrong times, then correct it
			right := readFile(t, files[1])
			writeFile(t, files[1], []byte(strings.ReplaceAll(right, ":00:00", ":30:00")+"9@example.org,2026-10-01 10:00\n"))
			run(files...)
			writeFile(t, files[1], []byte(right))
			files = files[1:2]
		}

		b := run(files...)
		done = append(done, n)
		if s.compare(b, done) != nil {
			t.Fatal(s.compare(b, done), b.Notes)
		}

		// Pass some files of another course, and withdraw them. That can lower a grade again, whose row then waits, so
		// compare the files after confirming the open questions.
		run("--confirm=all")
		before := gradeFiles(t, out)
		others := slices.Clone(wrong.commands[r.IntN(len(wrong.commands))])
		others = others[r.IntN(2):]
		if r.IntN(2) == 0 {
			others = others[:1]
		}
		if _, err := runCommand(out, others...); err != nil {
			continue // the command was rejected and changed nothing
		}
		for i, name := range others {
			others[i] = "--withdraw=" + name
		}
		run(others...)
		run("--confirm=all")
		if !maps.Equal(gradeFiles(t, out), before) {
			t.Fatalf("%v leaves\n%v\nexpected\n%v", others, gradeFiles(t, out), before)
		}
	}
}

func readFile(t *testing.T, name string) string {
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// isWorksheet reports whether the named CSV file is Moodle's grading worksheet rather than a roster.
func isWorksheet(t *testing.T, name string) bool {
	return strings.HasPrefix(readFile(t, name), "Identifier")
}

// gradeFiles returns the contents of all CSV files in the results folder except inputs.csv, by path.
func gradeFiles(t *testing.T, out string) map[string]string {
	all := make(map[string]string)
	names, _ := filepath.Glob(filepath.Join(out, "*.csv")) // the pattern is valid
	for _, name := range names {
		if filepath.Base(name) != "inputs.csv" {
			all[name] = readFile(t, name)
		}
	}
	return all
}

// The instructor passes the submissions and the spreadsheets with their times in separate commands, in any order. Each
// student must get the grade that the model in semester_test.go expects, unless a warning about submission times names
// the student or a teammate. Passing the files together afterwards must repair all grades.
func TestFilesInSeparateCommands(t *testing.T) { eachSeed(t, playApart) }

var aboutTimes = regexp.MustCompile(`Without a submission time|separate commands|matches no attempt|shows a newer attempt`)

func playApart(t *testing.T, r *rand.Rand) {
	s := newSemester(t, r, false)
	out := t.TempDir()
	commands := [][]string{s.start}
	for _, files := range s.commands {
		if r.IntN(3) == 0 {
			commands = append(commands, files)
		} else {
			commands = append(commands, files[:1], files[1:])
		}
	}
	if rest := commands[1:]; r.IntN(2) == 0 {
		r.Shuffle(len(rest), func(i, j int) { rest[i], rest[j] = rest[j], rest[i] })
	}

	play := func(commands [][]string) (b *GradeBook) {
		var refused [][]string // commands that failed, which the instructor retries at the end
		for _, args := range commands {
			if _, err := runCommand(out, args...); err != nil {
				refused = append(refused, args)
			}
		}
		for _, args := range append(refused, nil) {
			var err error
			b, err = runCommand(out, args...)
			if err != nil {
				t.Fatal(args, err)
			}
		}
		return b
	}

	b := play(commands)
	all := []int{0, 1, 2, 3, 4, 5} // the indexes of all commands of the semester
	unnamed := func(g *Grade) bool {
		for _, note := range b.Notes {
			for _, m := range g.student.Mates {
				if aboutTimes.MatchString(note.En) && strings.Contains(note.En, m.ID) {
					return false
				}
			}
		}
		return true
	}
	if err := s.compareSome(b, all, unnamed); err != nil {
		t.Fatal(err, commands, b.Notes)
	}
	if err := s.compare(play(s.commands), all); err != nil {
		t.Fatal(err, commands)
	}
}

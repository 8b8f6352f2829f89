// Package steps loads the exercises in which a learner builds Raft a few lines at a time.
// Learners see them as "Step 1", "Step 2" and so on.
//
// The data is in labs/steps, which contains one finished Raft program. An [Exercise] is a marked range of lines in
// that program, called its gap, which the learner has to write. This package derives the learner's folder ([Files]) at
// every exercise from that single program.
//
// Three kinds of tests apply to the exercises:
//
//   - An exercise's own check, named "own/NAME", calls the exercise's function on prepared states.
//   - Cluster tests run whole servers, so a mistake in any exercise can make them fail.
//   - An exam is a whole part of the Raft lab, such as "election". It must pass after a group of exercises. The
//     learner takes it by writing whole methods again in a copy of the code ([Rewrite]), or with the exercises' code.
//
// The [Finale] follows the last exam. A [Course] converts the finished Raft to the layout of one year of MIT's course.
package steps

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/labs"
)

// An Exercise asks the learner to write one range of lines in the Raft program.
type Exercise struct {
	Number       int // starts at 1
	Name, Lesson string
	Tests        []string // the tests that check the exercise, as "part/test"
	Exam         []string // the parts of the Raft lab that start to pass with this exercise
	Rewrite      *Rewrite // the task of that exam, or nil

	File            string // the file to edit, relative to the learner's folder
	Given, Solution string // the initial code of the lines to write, and the correct code
	Method          string // the method that contains those lines
	Caller          string // the method that calls Method, if the task refers to it

	en, zh Text
}

// A Text describes an exercise in one language. Its fields are Markdown with code spans and lists.
type Text struct {
	Title      string
	Problem    string   // how the learner's cluster misbehaves before the exercise
	Task       string   // the goal, and a list of the names to use
	Rule       string   // the rule of Raft that the exercise implements
	Hints      []string // one paragraph each
	Pseudocode string   // an indented code block
}

// In returns the exercise's text in the language lang.
func (s Exercise) In(lang string) Text {
	if lang == "zh" {
		return s.zh
	}
	return s.en
}

// gapPattern matches an exercise in the finished program. The submatches are the indentation, the exercise's name and
// the code.
var gapPattern = regexp.MustCompile(`(?ms)^(\t+)//gap (\w+)\n(.*?)^\t+//end\n`)

// must panics if err is not nil. It is meant for operations on embedded files, where the tests would catch any error.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func read(name string) string { return string(must(fs.ReadFile(labs.Steps(), name))) }

// readProgram returns the files of the finished program, including its //gap and //from comments. The keys are paths
// in the learner's folder.
func readProgram() map[string]string {
	files := make(map[string]string)
	for _, e := range must(fs.ReadDir(labs.Steps(), "program")) {
		files["raft/"+strings.TrimSuffix(e.Name(), ".txt")] = read("program/" + e.Name())
	}
	return files
}

// readText parses the named exercise's section in the given file, which is en.md or zh.md.
func readText(file, name string) Text {
	_, section, _ := strings.Cut(read(file), "\n## "+name+": ")
	section, _, _ = strings.Cut(section, "\n## ")
	under := func(heading string) string {
		_, text, _ := strings.Cut(section, heading+"\n\n")
		text, _, _ = strings.Cut(text, "\n### ")
		return strings.TrimRight(text, "\n")
	}

	title, _, _ := strings.Cut(section, "\n")
	return Text{
		Title:      title,
		Problem:    under(title),
		Task:       under("### task"),
		Rule:       under("### rule"),
		Hints:      strings.Split(under("### hints"), "\n\n"),
		Pseudocode: under("### pseudocode"),
	}
}

// All returns the exercises in order.
var All = sync.OnceValue(func() (all []Exercise) {
	// Each line contains an exercise's name and its lesson. The remaining words are tests ("part/test") or exams,
	// which are whole parts of the Raft lab.
	for line := range strings.Lines(read("order.txt")) {
		f := strings.Fields(line)
		s := Exercise{Number: len(all) + 1, Name: f[0], Lesson: f[1]}
		for _, name := range f[2:] {
			if strings.Contains(name, "/") {
				s.Tests = append(s.Tests, name)
			} else {
				s.Exam = append(s.Exam, name)
			}
		}
		s.en = readText("en.md", s.Name)
		s.zh = readText("zh.md", s.Name)
		all = append(all, s)
	}

	for line := range strings.Lines(read("exams.txt")) {
		f := strings.Fields(line)
		s := findByName(all, f[0])
		s.Rewrite = newRewrite(s.Exam[0], f[1:])
	}
	for line := range strings.Lines(read("callers.txt")) {
		f := strings.Fields(line)
		findByName(all, f[0]).Caller = f[1]
	}

	// Find each exercise's code in the finished program. Lines that start with "//-" are the initial code that the
	// learner gets. The other lines are the solution.
	for file, code := range readProgram() {
		for _, m := range gapPattern.FindAllStringSubmatch(code, -1) {
			s := findByName(all, m[2])
			s.File = file
			before, _, _ := strings.Cut(code, m[0])
			names := declaredNames(before)
			s.Method = names[len(names)-1]
			for line := range strings.Lines(m[3]) {
				if indent, given, ok := strings.Cut(line, "//-"); ok {
					s.Given += indent + given
				} else {
					s.Solution += line
				}
			}
		}
	}
	return all
})

func findByName(all []Exercise, name string) *Exercise {
	return &all[slices.IndexFunc(all, func(s Exercise) bool { return s.Name == name })]
}

// TestsUpTo returns the sorted names of the tests of the first n exercises.
func TestsUpTo(n int) (tests []string) {
	for _, s := range All()[:n] {
		tests = append(tests, s.Tests...)
	}
	slices.Sort(tests)
	return slices.Compact(tests)
}

// ExamsUpTo returns the names of the exams that pass after the first n exercises. An exam is named after its first
// part.
func ExamsUpTo(n int) (names []string) {
	for _, s := range All()[:n] {
		if s.Exam != nil {
			names = append(names, s.Exam[0])
		}
	}
	return names
}

// ExamOf returns the name of the exam that runs a part of the Raft lab, or "" if there is none. For example, the exam
// "persistence" also runs the part "partition".
func ExamOf(part string) string {
	for _, s := range All() {
		if slices.Contains(s.Exam, part) {
			return s.Exam[0]
		}
	}
	return ""
}

// Package steps reads the path in labs/steps, and derives each step's code from the finished program.
package steps

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	data "github.com/raftlab/raftlab/labs/steps"
)

// LabName is the name of the checks for --lab.
const LabName = data.LabName

// A Exercise is one gap in the program.
type Exercise struct {
	Number       int // from 1
	Name, Lesson string
	Tests        []string // as "part/test"
	Exam         []string // the parts of the Raft lab that pass from here on

	File            string // in the learner's folder
	Given, Solution string // the gap before and after the step

	en, zh Text
}

// A Text is what a step says in one language. It is Markdown, with code spans and lists.
type Text struct {
	Title      string
	Problem    string   // what the learner's cluster does wrong before the step
	Task       string   // the goal, and a list of the names to use
	Rule       string   // the rule of Raft that the step adds
	Hints      []string // one paragraph each
	Pseudocode string   // indented
}

// In returns the step's text in a language.
func (s Exercise) In(lang string) Text {
	if lang == "zh" {
		return s.zh
	}
	return s.en
}

var gapPattern = regexp.MustCompile(`(?ms)^(\t+)//gap (\w+)\n(.*?)^\t+//end\n`)

// must is for embedded files, which the tests read too.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func read(name string) string { return string(must(data.Files.ReadFile(name))) }

// readProgram returns the finished files with their marks, by their names in the learner's folder.
func readProgram() map[string]string {
	files := make(map[string]string)
	for _, e := range must(data.Files.ReadDir("program")) {
		files["raft/"+strings.TrimSuffix(e.Name(), ".txt")] = read("program/" + e.Name())
	}
	return files
}

// readText returns a step's section of en.md or zh.md.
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

// All returns the steps in order.
var All = sync.OnceValue(func() (all []Exercise) {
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
		s.en, s.zh = readText("en.md", s.Name), readText("zh.md", s.Name)
		all = append(all, s)
	}
	for file, code := range readProgram() {
		for _, m := range gapPattern.FindAllStringSubmatch(code, -1) {
			s := findByName(all, m[2])
			s.File = file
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

// TestsUpTo returns the tests of the first n steps.
func TestsUpTo(n int) (tests []string) {
	for _, s := range All()[:n] {
		tests = append(tests, s.Tests...)
	}
	slices.Sort(tests)
	return slices.Compact(tests)
}

// ExamsUpTo returns the parts of the Raft lab that pass after the first n steps.
func ExamsUpTo(n int) (parts []string) {
	for _, s := range All()[:n] {
		parts = append(parts, s.Exam...)
	}
	return parts
}

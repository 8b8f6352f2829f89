// Package steps reads the path in labs/steps, and derives each step's code from the finished program.
package steps

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader/i18n"
	data "github.com/raftlab/raftlab/labs/steps"
)

// LabName is the name of the checks for --lab.
const LabName = data.LabName

// A Step is one gap in the program.
type Step struct {
	Number       int // from 1
	Name, Lesson string
	Tests        []string // as "part/test"
	Exam         []string // the parts of the Raft lab that pass from here on

	Title, Task, Rule, Hint, Pseudocode i18n.Text

	File            string // in the learner's folder
	Given, Solution string // the gap before and after the step
}

var gap = regexp.MustCompile(`(?ms)^(\t+)//gap (\w+)\n(.*?)^\t+//end\n`)

// must is for embedded files, which the tests read too.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func read(name string) string { return string(must(data.Files.ReadFile(name))) }

// program returns the finished files with their marks, by their names in the learner's folder.
func program() map[string]string {
	files := make(map[string]string)
	for _, e := range must(data.Files.ReadDir("program")) {
		files["raft/"+strings.TrimSuffix(e.Name(), ".txt")] = read("program/" + e.Name())
	}
	return files
}

// paragraphs returns the title, task, rule, hint and pseudocode of a step.
func paragraphs(file, name string) (p [5]string) {
	_, section, _ := strings.Cut(read(file), "## "+name+": ")
	section, _, _ = strings.Cut(section, "\n## ")
	copy(p[:], strings.SplitN(strings.TrimSpace(section), "\n\n", len(p)))
	return p
}

// All returns the steps in order.
var All = sync.OnceValue(func() (all []Step) {
	for line := range strings.Lines(read("order.txt")) {
		f := strings.Fields(line)
		s := Step{Number: len(all) + 1, Name: f[0], Lesson: f[1]}
		for _, name := range f[2:] {
			if strings.Contains(name, "/") {
				s.Tests = append(s.Tests, name)
			} else {
				s.Exam = append(s.Exam, name)
			}
		}
		en, zh := paragraphs("en.md", s.Name), paragraphs("zh.md", s.Name)
		for i, t := range []*i18n.Text{&s.Title, &s.Task, &s.Rule, &s.Hint, &s.Pseudocode} {
			*t = i18n.Text{En: en[i], Zh: zh[i]}
		}
		all = append(all, s)
	}
	for file, code := range program() {
		for _, m := range gap.FindAllStringSubmatch(code, -1) {
			s := named(all, m[2])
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

func named(all []Step, name string) *Step {
	return &all[slices.IndexFunc(all, func(s Step) bool { return s.Name == name })]
}

// TestsUpTo returns the tests of the first n steps.
func TestsUpTo(n int) (tests []string) {
	for _, s := range All()[:n] {
		tests = append(tests, s.Tests...)
	}
	slices.Sort(tests)
	return slices.Compact(tests)
}

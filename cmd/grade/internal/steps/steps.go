// Package steps reads the path in labs/steps, and derives each step's code from the finished program.
package steps

import (
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"sync"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/labs"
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

func (s Step) mark() string { return fmt.Sprintf("// STEP %d: ", s.Number) }

// Place returns the file and line of the step's gap, or only the file if the learner has removed the mark.
func (s Step) Place(folder fs.FS) string {
	code, _ := fs.ReadFile(folder, s.File)
	if before, _, ok := strings.Cut(string(code), s.mark()); ok {
		return fmt.Sprintf("%s:%d", s.File, strings.Count(before, "\n")+1)
	}
	return s.File
}

// Folder returns a learner's folder, in which the first steps are solved.
func Folder(solved int, lang string) fs.FS {
	return folder(lang, func(s Step) string {
		if s.Number <= solved {
			return s.Solution
		}
		return s.Given
	})
}

func folder(lang string, fill func(Step) string) fs.FS {
	skeleton := txtar.Parse(must(fs.ReadFile(labs.Raft(), "skeleton.txtar")))
	files := program()
	skeleton.Files = slices.DeleteFunc(skeleton.Files, func(f txtar.File) bool {
		return files[f.Name] != "" || strings.HasPrefix(f.Name, "README")
	})
	for name, code := range files {
		code = gap.ReplaceAllStringFunc(code, func(text string) string {
			m := gap.FindStringSubmatch(text)
			s := *named(All(), m[2])
			return fmt.Sprintf("%s%s%s\n%s%[1]s// END %[5]d\n", m[1], s.mark(), s.Title.In(lang), fill(s), s.Number)
		})
		skeleton.Files = append(skeleton.Files, txtar.File{Name: name, Data: []byte(code)})
	}
	return must(txtar.FS(skeleton))
}

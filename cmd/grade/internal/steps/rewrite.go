package steps

// This file creates the copy of a learner's code in which the learner takes an exam. site/src/steps/rewrite.ts does
// the same for the website, and a zip from there has the copies in the same folders.

import (
	"maps"
	"path"
	"regexp"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
)

// A Rewrite is the task of an exam: to write whole methods again, in a copy of package raft. Only the Raft lab's tests
// judge the copy, so the learner may change anything in it. The later exercises never read it.
type Rewrite struct {
	Folder  string   // the folder of the copy, relative to the learner's folder, such as "exams/election"
	Methods []string // the methods whose bodies are empty in a new copy
	Removed []string // the helpers that a new copy lacks, because they would give away most of the answer

	en, zh Text
}

// newRewrite returns the Rewrite for a line of exams.txt. The parameter `part` is the exam's first part.
func newRewrite(part string, methods []string) *Rewrite {
	r := &Rewrite{Folder: "exams/" + part, en: readText("en.md", "exam-"+part), zh: readText("zh.md", "exam-"+part)}
	for _, name := range methods {
		if helper, ok := strings.CutPrefix(name, "-"); ok {
			r.Removed = append(r.Removed, helper)
		} else {
			r.Methods = append(r.Methods, name)
		}
	}
	return r
}

// In returns the exam's title and task in the language lang.
func (r *Rewrite) In(lang string) Text {
	if lang == "zh" {
		return r.zh
	}
	return r.en
}

// EmptyBody returns the body of a method that the learner has yet to write again.
func EmptyBody(lang string) string {
	return "{\n\t// " + i18n.New("EXAM: Write this function.", "EXAM: 请写出这个函数。").In(lang) + "\n\t\n}"
}

var emptyBody = regexp.MustCompile(`^\{(?:\s|//.*\n)*\}$`)

// emptied returns the files without the code that the exam asks for. It skips a method that the learner has renamed.
func (r *Rewrite) emptied(old Files, lang string) Files {
	files := maps.Clone(old)
	for _, name := range r.Methods {
		if m, ok := files.findMethod(name); ok {
			code := files[m.file]
			files[m.file] = code[:m.body] + EmptyBody(lang) + code[m.end:]
		}
	}
	for _, name := range r.Removed {
		if m, ok := files.findMethod(name); ok {
			code := files[m.file]
			files[m.file] = strings.TrimRight(code[:m.start], "\r\n") + code[m.end:]
		}
	}

	for name, code := range files {
		files[name] = dropUnusedImports(old[name], code)
	}
	return files
}

// Read returns the Go files of the copy in the learner's folder dir. There are none before Begin.
func (r *Rewrite) Read(dir string) (Files, error) { return readMatching(dir, r.Folder+"/*.go") }

// Begin creates the copy in the learner's folder dir, unless it exists.
func (r *Rewrite) Begin(dir, lang string) error {
	if existing, err := r.Read(dir); err != nil || len(existing) > 0 {
		return err
	}
	own, err := Read(dir)
	if err != nil {
		return err
	}

	copied := Files{}
	for name, code := range r.emptied(own, lang) {
		copied[path.Join(r.Folder, path.Base(name))] = code
	}
	return copied.Write(dir)
}

// Unwritten returns the methods whose bodies are still empty in the copy, apart from comments.
func (r *Rewrite) Unwritten(copied Files) (names []string) {
	for _, name := range r.Methods {
		if m, ok := copied.findMethod(name); ok && emptyBody.MatchString(copied[m.file][m.body:m.end]) {
			names = append(names, name)
		}
	}
	return names
}

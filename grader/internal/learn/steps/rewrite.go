package steps

// This file creates the copy of a learner's code in which the learner takes an exam. site/src/steps/rewrite.ts does
// the same for the website, and a zip from there has the copies in the same folders.

import (
	"go/parser"
	"go/token"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// A Rewrite is the task of an exam: to write whole methods again, in a copy of package raft. Only runs of whole
// clusters judge the copy, so the learner may change anything in it. The later exercises never read it.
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

// Functions returns the names of the methods that the learner writes, or may write again as helpers.
func (r *Rewrite) Functions() []string { return slices.Concat(r.Methods, r.Removed) }

// OwnCode returns the source of those functions in the exercises' code, which is the exam's last hint.
func (r *Rewrite) OwnCode(own Files) string {
	var declarations []string
	for _, name := range r.Functions() {
		if m, ok := own.findMethod(name); ok {
			declarations = append(declarations, own[m.file][m.start:m.end]+"\n")
		}
	}
	return strings.Join(declarations, "\n")
}

// EmptyBody returns the body of a method that the learner has yet to write again.
func EmptyBody(lang string) string {
	return "{\n\t// " + i18n.New("EXAM: Write this function.", "EXAM: 请写出这个函数。").In(lang) + "\n\t\n}"
}

var emptyBody = regexp.MustCompile(`^\{(?:\s|//.*\n)*\}$`)

// generatedNote matches the first line of raft/later.go. Nothing overwrites that file in a copy, so it may be edited.
var generatedNote = regexp.MustCompile(`// Code generated for the steps .*\s*`)

// obstacle returns the reason why no copy of the files can be made, or nil. Without this check, a copy could keep the
// code that the exam asks for.
func (r *Rewrite) obstacle(own Files) error {
	for _, file := range slices.Sorted(maps.Keys(own)) {
		if _, err := parser.ParseFile(token.NewFileSet(), file, own[file], parser.SkipObjectResolution); err != nil {
			return i18n.Errorf("The rewrite can't start, because %s has a syntax error.",
				"无法开始重写，因为 %s 有语法错误。", file)
		}
	}
	for _, name := range r.Functions() {
		if _, ok := own.findMethod(name); !ok {
			return i18n.Errorf("The rewrite can't start, because your Raft has no method %s. If you renamed it, change the name back.",
				"无法开始重写，因为你的 Raft 没有方法 %s。如果你改了它的名字，请改回来。", name)
		}
	}
	return nil
}

// emptied returns the files without the code that the exam asks for. The caller must check for an obstacle first.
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
	if code, ok := files[laterFile]; ok {
		files[laterFile] = generatedNote.ReplaceAllString(code, "")
	}
	return files
}

// Read returns the Go files of the copy in the learner's folder dir. There are none before Begin.
func (r *Rewrite) Read(dir string) (Files, error) { return readMatching(dir, r.Folder+"/*.go") }

// Begin creates the copy in the learner's folder dir, unless it exists.
func (r *Rewrite) Begin(w safewrite.Writer, dir, lang string) error {
	if existing, err := r.Read(dir); err != nil || len(existing) > 0 {
		return err
	}
	own, err := Read(dir)
	if err != nil {
		return err
	}
	if err := r.obstacle(own); err != nil {
		return err
	}

	copied := Files{}
	for name, code := range r.emptied(own, lang) {
		copied[path.Join(r.Folder, path.Base(name))] = code
	}
	if err := w.Apply(copied.AddTo(dir)...); err != nil {
		return i18n.Errorf("cannot copy your code for the exam: %v", "无法为测验复制你的代码：%v", err)
	}
	return nil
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

// IsBegun reports whether the learner has written any of the exam's methods in the copy in the folder dir.
func (r *Rewrite) IsBegun(dir string) bool {
	copied, _ := r.Read(dir)
	return len(copied) > 0 && len(r.Unwritten(copied)) < len(r.Methods)
}

// readBoth returns the exercises' code and the copy, both with paths such as "raft/raft.go".
func (r *Rewrite) readBoth(dir string) (own, copied Files, err error) {
	stored, err := r.Read(dir)
	if err != nil {
		return nil, nil, err
	}
	copied = Files{}
	for name, code := range stored {
		copied["raft/"+path.Base(name)] = code
	}
	own, err = Read(dir)
	return own, copied, err
}

// Differing returns the exercises that the exam keeps, and whose code differs between the learner's package and the
// copy. That happens if the learner corrects an exercise after the copy was made. Spacing doesn't count.
func (r *Rewrite) Differing(dir string) (differing []Exercise) {
	own, copied, err := r.readBoth(dir)
	if err != nil {
		return nil // the build reports unreadable files
	}

	for _, s := range All() {
		a, b := own.writtenCode(s), copied.writtenCode(s)
		if a != "" && b != "" && a != b && !slices.Contains(r.Functions(), s.Method) {
			differing = append(differing, s)
		}
	}
	return differing
}

// writtenCode returns an exercise's code without spacing. It is "" if the exercise is unwritten or lacks a marker.
func (files Files) writtenCode(s Exercise) string {
	if files.blameFolder().Untouched(s.Number) {
		return ""
	}
	from, to := files.span(s)
	return strings.Join(strings.Fields(files[s.File][from:to]), "")
}

// TakeOver replaces the code of the differing exercises in the copy with their current code. The rest of the copy
// stays as it is.
func (r *Rewrite) TakeOver(w safewrite.Writer, dir string) error {
	own, copied, err := r.readBoth(dir)
	if err != nil {
		return err
	}

	before := maps.Clone(copied)
	for _, s := range r.Differing(dir) {
		old := copied[s.File]
		from, to := own.span(s)
		snippet := own[s.File][from:to]
		copied.fill(s, snippet)
		copied[s.File] = addImports(dropUnusedImports(old, copied[s.File]), snippet, own[s.File])
	}

	var edits []safewrite.Edit
	for _, name := range slices.Sorted(maps.Keys(copied)) {
		if copied[name] != before[name] {
			file := filepath.Join(dir, r.Folder, path.Base(name))
			edits = append(edits, safewrite.Update(file, []byte(before[name]), []byte(copied[name])))
		}
	}
	if err := w.Apply(edits...); err != nil {
		return i18n.Errorf("cannot take over your corrections, and your rewrite is unchanged: %v",
			"无法同步你的改正，你重写的代码没有改动：%v", err)
	}
	return nil
}

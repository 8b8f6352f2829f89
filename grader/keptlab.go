package grader

import (
	"cmp"
	"errors"
	"io/fs"
	"path"

	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/labs"
)

// basesDir contains the built-in labs that a lab needs, as they were when it was kept.
const basesDir = "extends"

// KeepFiles returns the files that a later release needs to grade with the same tests: the
// lab's own, and those of the built-in labs that it needs. The adapters of built-in labs are
// not among them, because they have to fit the grader's kit. ReadLab adds them again.
func (l *Lab) KeepFiles() (map[string][]byte, error) {
	files, err := l.GradingFiles()
	if err != nil {
		return nil, err
	}
	if ours, ok := labs.Named(l.Name); ok {
		for name, data := range files {
			if b, err := fs.ReadFile(ours, name); path.Dir(name) == "adapter" && err == nil && string(b) == string(data) {
				delete(files, name)
			}
		}
	}
	for _, base := range l.Needs {
		dir := path.Join(basesDir, cmp.Or(base, labs.Names[0]))
		if files[dir+"/lab.star"] != nil {
			continue
		}
		its, _ := basesOf(l.files)(base)
		own, err := (&Lab{files: its}).GradingFiles()
		if err != nil {
			return nil, err
		}
		for name, data := range own {
			if path.Dir(name) != "adapter" {
				files[path.Join(dir, name)] = data
			}
		}
	}
	return files, nil
}

// basesOf returns how a lab finds the built-in labs that it needs: first among its own files,
// then in this release.
func basesOf(files fs.FS) func(name string) (fs.FS, bool) {
	return func(name string) (fs.FS, bool) {
		ours, ok := labs.Named(name)
		dir := path.Join(basesDir, cmp.Or(name, labs.Names[0]))
		if !ok || !exists(files, dir+"/lab.star") {
			return ours, ok
		}
		kept, err := fs.Sub(files, dir)
		return layers{kept, ours}, err == nil
	}
}

func exists(files fs.FS, name string) bool {
	_, err := fs.Stat(files, name)
	return err == nil
}

// layers has the files of top, and those of below that top lacks.
type layers struct{ top, below fs.FS }

func (l layers) Open(name string) (fs.File, error) {
	f, err := l.top.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return l.below.Open(name)
	}
	return f, err
}

// LabOf returns a lab with the tests of a result. It can show results of these tests, but it
// can't grade, because the result doesn't contain their files. Hints, and what the
// course has too, come from l.
func (l *Lab) LabOf(r *Result) *Lab {
	tests := &script.Lab{Name: r.Lab, Hash: r.LabHash, Title: l.Title, Hints: l.Lab.Hints}
	for _, p := range r.Parts {
		part := &script.Part{Name: p.Name, Aliases: p.Also, Title: p.Title, Points: p.Max}
		for _, t := range p.Tests {
			test := &script.Test{Part: part, Name: t.Name, Title: t.Title, Points: t.Max}
			if today, err := l.test(p.Name, t.Name); err == nil && today.Name == t.Name {
				test.CourseTest = today.CourseTest
			}
			part.Tests = append(part.Tests, test)
		}
		tests.Parts = append(tests.Parts, part)
	}
	return &Lab{Lab: tests, files: l.files, hints: l.hints, course: l.course}
}

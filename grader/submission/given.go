package submission

// This file supports instructors whose Raft API differs from MIT's. The instructor describes the API in an adapter,
// which is the lab's package main. The instructor can also put files into Lab.Given. For grading, these files replace
// the support code that was handed out to the students.

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

// customRaftAPI returns the description of package raft if the lab defines its own Raft API. It reads the lab's
// adapter, which is the file that calls the student's code. The result is nil if that file uses the grader's built-in
// support for MIT's API, or if the lab has several adapters.
func (l Lab) customRaftAPI() *labPackage {
	all, _ := l.adapters() // the function recognize reports this error
	for _, a := range all {
		if len(all) > 1 || bytes.Contains(a.src, []byte("raft.Raftlab")) || bytes.Contains(a.src, []byte("kit/raftapi")) {
			break
		}
		if i := slices.IndexFunc(a.packages, func(p labPackage) bool { return p.name == raftPackage }); i >= 0 {
			return &a.packages[i]
		}
	}
	return nil
}

// constructor returns the name of the function that creates a Raft server, usually "Make". If a submission has several
// packages named raft, the package that declares this function is taken to be the student's solution.
func (l Lab) constructor() string {
	if p := l.customRaftAPI(); p != nil {
		if i := slices.IndexFunc(p.functions, func(f function) bool { return f.receiver == "" }); i >= 0 {
			return p.functions[i].name
		}
	}
	return "Make"
}

// addGiven adds the instructor's files (Lab.Given) to f, as if the student had submitted them. Their packages are
// placed next to the folder of l.main, which is usually package raft. If that folder is the root of the module, they
// are placed inside it.
func (l *layout) addGiven(f *folder) error {
	if l.lab.Given == nil {
		return nil
	}

	parent := path.Dir(l.main.dir)
	if l.main.dir == l.root {
		parent = l.root
	}

	return fs.WalkDir(l.lab.Given, ".", func(name string, e fs.DirEntry, err error) error {
		plain := strings.TrimSuffix(name, ".txt")
		if err != nil || e.IsDir() {
			return err
		}
		isSource := plain == "go.mod" || path.Ext(plain) == ".go"
		if e.Name()[0] == '.' || !isSource {
			return nil
		}

		src, err := fs.ReadFile(l.lab.Given, name)
		if err != nil {
			return err
		}
		s := source{name: path.Base(plain), src: src, givenPath: "given/" + name}
		switch pkg := path.Dir(plain); {
		case plain == "go.mod":
			m, bad := parseGoMod(src)
			if bad != nil {
				return fmt.Errorf("%s: %v", s.givenPath, bad)
			}
			if l.edition.GoMod == "" {
				l.edition.Module = m.module
				l.edition.GoMod = s.givenPath
				l.goLine = cmp.Or(m.goLine, l.goLine)
				l.mod = m
			}
		case pkg == ".":
			return fmt.Errorf("%s: move it to the folder of its package, such as given/raft", s.givenPath)
		case kitName(pkg) != "":
			return fmt.Errorf("%s: the grader replaces package %s itself, so remove the file", s.givenPath, pkg)
		case pkg == l.main.name:
			f.addGivenFile(l.main.dir, s)
		default:
			f.addGivenFile(path.Join(parent, pkg), s)
		}
		return nil
	})
}

// addGivenFile adds the instructor's file s to the listing of a folder, replacing a student's file of the same name.
// The folder need not exist.
func (f *folder) addGivenFile(dirPath string, s source) {
	d := cmp.Or(f.list(dirPath), &dir{path: dirPath})
	f.dirs[dirPath] = d

	i := slices.IndexFunc(d.sources, func(own source) bool { return own.name == s.name })
	if i < 0 {
		d.sources = append(d.sources, s)
		return
	}

	shown := f.displayPath(path.Join(dirPath, s.name))
	f.replaced = append(f.replaced, source{name: shown, src: d.sources[i].src})
	d.sources[i] = s
	d.skipped = append(d.skipped, Skipped{
		Path: shown,
		Why:  i18n.New("replaced by the lab's version", "由实验提供的版本代替"),
	})
}

// missingMethod matches the compiler's error for an unknown method. Its groups are the type and the method.
var missingMethod = regexp.MustCompile(` undefined \(type \*?(\S+) has no field or method (\w+)`)

// replacedAdvice explains the compiler error p if the missing name was in a student's file that the lab replaces.
func (f *folder) replacedAdvice(p Problem) i18n.Text {
	var missing string
	if m := undefinedName.FindStringSubmatch(p.Reason.En); m != nil {
		missing = m[1]
	} else if m := missingMethod.FindStringSubmatch(p.Reason.En); m != nil {
		missing = m[1] + "." + m[2]
	}

	for _, s := range f.replaced {
		file := parseQuietly(s)
		name, isQualified := strings.CutPrefix(missing, file.Name.Name+".")
		inScope := isQualified || path.Dir(p.File) == path.Dir(s.name)
		declared := make(map[string]string)
		addNames(declared, file)
		if fieldType, ok := declared[name]; inScope && ok && fieldType == "" { // a field can't move to another file
			return i18n.Sprintf("The lab replaces %s with its own version, which lacks %s. Move %[2]s to another file.",
				"实验会用自己的版本代替 %s，其中没有 %s。请把 %[2]s 移到别的文件里。", s.name, name)
		}
	}
	return i18n.Text{}
}

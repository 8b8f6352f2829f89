package submission

import (
	"io/fs"
	"runtime"

	"github.com/raftlab/raftlab/grader/i18n"
)

// Source says where a submission is and how to read it.
type Source struct {
	// Dir is the student's folder: that of the Raft package, of its module or of the
	// repository. "" is the current folder.
	Dir string
	// Files, if not nil, holds the submission. Dir is then a path in it.
	Files fs.FS
	// Folder, if not "", is the folder with the lab's packages, such as "assignment4". It may be at any
	// depth below Dir, and Dir may also hold just its content.
	Folder string
	// Confine forbids searching for a go.mod above Dir. Use it if other submissions are
	// in the folders next to Dir.
	Confine bool

	// Edition, if not "", is one of Editions. It overrides what the code looks like.
	Edition string

	// Lab says what to look for. It is required.
	Lab Lab

	// OnReference runs the service on the grader's own Raft. It replaces the folder's
	// package raft, if there is one.
	OnReference bool

	// Modules lists other modules that the code may import, as path@version. They then
	// come from the module cache. nil allows all modules, from the folder vendor or
	// else in the versions of go.mod.
	Modules []string
	// ModCache is Go's module cache; "" is the default folder.
	ModCache string

	// GoVersion is the release that will compile the code, such as "go1.26.1"; "" is
	// the release that built the grader.
	GoVersion string
	Limits    Limits
}

// Limits bound the size of a submission. Zero means the default.
type Limits struct {
	Files      int   // Go files compiled: 200, and three times as many in other modules
	FileSize   int64 // bytes of one Go file: 1 MiB
	SourceSize int64 // bytes of all Go files: 4 MiB
	Problems   int   // problems reported in full: 10
}

func (s *Source) setDefaults() {
	setDefault(&s.GoVersion, runtime.Version())
	l := &s.Limits
	setDefault(&l.Files, 200)
	setDefault(&l.FileSize, 1<<20)
	setDefault(&l.SourceSize, 4<<20)
	setDefault(&l.Problems, 10)
}

func setDefault[T comparable](p *T, v T) {
	var zero T
	if *p == zero {
		*p = v
	}
}

// open fills in the defaults, and opens the student's folder.
func (s *Source) open() (*folder, error) {
	if len(s.Lab.Packages) == 0 {
		return nil, fail(Internal, nil, i18n.New("no lab was given", "没有指定实验"), i18n.Text{})
	}
	s.setDefaults()
	return openFolder(s)
}

// Recognize finds the lab's packages, and returns the edition that Prepare would use. It doesn't check
// the code, which need not compile. Its error is an *Error.
func Recognize(src Source) (*Edition, error) {
	f, err := src.open()
	if err != nil {
		return nil, err
	}
	defer f.close()

	l, err := recognize(f, &src)
	if err != nil {
		return nil, err
	}
	return &l.edition, nil
}

// Prepare returns the module to compile, in five steps: read, recognise, check, adapt
// and lay out. It runs nothing. Its error is an *Error.
func Prepare(src Source) (*Tree, error) {
	f, err := src.open() // read
	if err != nil {
		return nil, err
	}
	defer f.close()
	l, err := recognize(f, &src)
	if err != nil {
		return nil, err
	}
	t, err := l.prepare(f, &src)
	if e, ok := err.(*Error); ok {
		e.Edition = &l.edition
		// A Raft without the lab's constructor may be correct work for another interface, so it gets no zero.
		if !e.Unrecognized && l.usesStudentRaft() {
			e.Unrecognized = lacksFunc(f.list(l.main.dir), l.lab.constructor())
		}
	}
	return t, err
}

func (l *layout) prepare(f *folder, src *Source) (*Tree, error) {
	c, err := check(f, l, src)
	if err != nil {
		return nil, err
	}
	a, err := adapt(c)
	if err != nil {
		return nil, err
	}
	return layOut(a)
}

package submission

import (
	"cmp"
	"io/fs"
	"runtime"

	"github.com/raftlab/raftlab/internal/i18n"
)

// Source specifies the location of a submission and the options for reading it.
type Source struct {
	// Dir is the student's folder. It may be the folder of package raft, the root of the module or the root of the
	// repository. "" means the current folder.
	Dir string
	// Files, if not nil, holds the submission instead of the disk. Dir is then a path in Files.
	Files fs.FS
	// Folder, if not "", names the subfolder that contains the lab's packages, such as "assignment4". It may be at any
	// depth below Dir. A Dir that directly contains the packages is accepted too.
	Folder string
	// Confine forbids searching for a go.mod in the parent folders of Dir. Use it if other submissions are in the
	// folders next to Dir.
	Confine bool
	// Private lists files and folders on disk that a server must not read or embed, such as secret tests. It doesn't
	// matter by which path or link they are named. A folder that contains Dir has no effect, and neither has Private
	// if Files is set.
	Private []string

	// Edition, if not "", overrides the detected course year. It must be a name from [Editions].
	Edition string

	// Lab describes the packages that the submission must contain. It is required.
	Lab Lab

	// OnReference runs the student's service, such as a key/value store, on the grader's reference Raft. The student's
	// package raft, if there is one, is not compiled.
	OnReference bool

	// Modules lists the third-party modules that the code may import, as path@version. They are read from Go's module
	// cache. If Modules is nil, all modules are allowed, and are read from the student's vendor folder. If there is no
	// vendor folder, they are read from the module cache, in the versions that go.mod requires.
	Modules []string
	// ModCache is Go's module cache; "" is the default folder.
	//
	// A relative path names a folder in Files with the same layout. That serves the website, where no module can be
	// downloaded. A go.mod in that folder lists the available versions, which also stand in for older ones.
	ModCache string

	// GoVersion is the release that will compile the code, such as "go1.26.1"; "" is
	// the release that built the grader.
	GoVersion string
	Limits    Limits
}

// Limits bound the size of a submission. A zero field selects its default.
type Limits struct {
	Files      int   // number of Go files (default 200); other modules may have three times as many
	FileSize   int64 // size of one Go file in bytes (default 1 MiB)
	SourceSize int64 // total size of all Go files in bytes (default 4 MiB)
	Problems   int   // number of problems that an Error lists (default 10)
}

func (s *Source) setDefaults() {
	s.GoVersion = cmp.Or(s.GoVersion, runtime.Version())
	l := &s.Limits
	l.Files = cmp.Or(l.Files, 200)
	l.FileSize = cmp.Or(l.FileSize, 1<<20)
	l.SourceSize = cmp.Or(l.SourceSize, 4<<20)
	l.Problems = cmp.Or(l.Problems, 10)
}

// open fills in the defaults, and opens the student's folder.
func (s *Source) open() (*folder, error) {
	if len(s.Lab.Packages) == 0 {
		return nil, fail(Internal, nil, i18n.New("no lab was given", "没有指定实验"), i18n.Text{})
	}
	s.setDefaults()
	return openFolder(s)
}

// Recognize finds the lab's packages, and returns the course year and module that Prepare would use. It doesn't check
// the code, which need not compile. A non-nil error is an *Error.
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

// Prepare reads and checks a submission, and returns the module to compile. It runs none of the submitted code. A
// non-nil error is an *Error.
func Prepare(src Source) (*Tree, error) {
	f, err := src.open()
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
		// A package raft without the lab's constructor (usually Make) may be a correct solution for a different API.
		// Mark the submission as unrecognized, so that it stays ungraded instead of getting 0 points.
		if !e.Unrecognized && l.usesStudentRaft() {
			e.Unrecognized = lacksFunc(f.list(l.main.dir), l.lab.constructor())
		}
		if e.Kind.Student() && l.usesStudentRaft() && hasOtherInterface(f.list(l.main.dir), l.lab) {
			e.Problems = []Problem{otherInterfaceProblem(l.lab)}
			e.More = 0
		}
	}
	return t, err
}

// prepare checks and adapts the code in a recognized folder, and builds the Tree.
func (l *layout) prepare(f *folder, src *Source) (*Tree, error) {
	if err := l.checkYearIsKnown(f, src.Edition != ""); err != nil {
		return nil, err
	}
	if l.year.Number != "" {
		l.edition.TestsByFile = l.listTests(f)
	}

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

// Package gotest predicts whether "go test" can build the tests in a checkout of MIT's course.
//
// [submission.GoTestProblems] does most of the work. This package gives it the parts that it can't contain, because
// the website also uses package submission: the installed Go's standard library, and the checks of "go vet".
//
// Running the go command on the checkout would be exact. But it would compile the standard library a second time,
// download the modules that the course's tests need, and hand an untrusted go.mod to the go command.
package gotest

import (
	"cmp"
	"context"
	"errors"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/grader/vet"
)

// Problems returns the errors that keep "go test" from building the tests of src.Lab. It returns none if src is not a
// checkout of the course, or if the answer is uncertain. The result depends only on src and on the Go release that a
// build with the options o uses. Problems fails if there is no such Go, or if ctx ends.
//
// Like the compiler, the check needs exponential time or memory for some code. It has no timeout, which would make the
// result depend on the machine. In a batch, the limits of the grading process apply.
func Problems(ctx context.Context, src submission.Source, o build.Options) ([]submission.Problem, error) {
	root, version, err := build.FindGo(ctx, o)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	src.GoVersion = version

	// go/types can't be interrupted, so the goroutine keeps running if ctx ends.
	done := make(chan []submission.Problem, 1)
	go func() { done <- check(src, root) }()
	select {
	case found := <-done:
		return found, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// check returns the problems in src. root is the GOROOT of src.GoVersion.
func check(src submission.Source, root string) []submission.Problem {
	defer func() {
		if !testing.Testing() {
			recover() // the student must get a verdict even if go/types or an analyzer panics on their code
		}
	}()

	lib := newLibrary(os.DirFS(filepath.Join(root, "src")))
	return submission.GoTestProblems(src, lib, func(tested submission.Typed, imported []submission.Typed) []types.Error {
		return runVet(src.GoVersion, tested, imported)
	})
}

// A library imports the standard packages whose API is the same on all systems.
type library struct {
	src      fs.FS // GOROOT/src
	portable *vet.Library
}

func newLibrary(src fs.FS) library { return library{src, vet.NewLibrary(portableFS{src})} }

// Import implements types.Importer. The error wraps fs.ErrNotExist if the standard library has no such package.
func (l library) Import(path string) (*types.Package, error) {
	if !fs.ValidPath(path) {
		return nil, fs.ErrNotExist
	}
	if _, err := fs.Stat(l.src, path); err != nil {
		return nil, err
	}

	pkg, err := l.portable.Import(path)
	if err == nil && pkg.Name() == "" {
		return nil, errors.New("the package has no files for WebAssembly")
	}
	if l.portable.Partial(path) { // a name that we couldn't parse must not count as undefined
		return nil, errors.New("the package has syntax of a newer Go")
	}
	return pkg, err
}

// portableFS is the folder GOROOT/src without package syscall. A vet.Library loads the files for WebAssembly, where
// syscall lacks names that other systems have. Hiding it also makes types such as exec.Cmd.SysProcAttr unknown. The
// folders cmd and testdata are hidden as well, because they are no part of the library.
type portableFS struct{ fs.FS }

func (p portableFS) Open(name string) (fs.File, error) {
	folders := strings.Split(name, "/")
	if folders[0] == "syscall" || folders[0] == "cmd" || slices.Contains(folders, "testdata") {
		return nil, fs.ErrPermission
	}
	return p.FS.Open(name)
}

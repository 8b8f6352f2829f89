package grader

// This file builds a partial program if the whole one doesn't build. In MIT's course, each part is tested in its own
// package, so a student in the middle of package kvraft can still test package rsm. A partial program leaves out the
// packages of the later parts, and runs only the tests that don't need them.
//
// It is only a fallback. Less code can mean another schedule, so a program that builds whole is always graded whole.

import (
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// A partial describes a program that lacks some of the lab's packages.
type partial struct {
	lab    *Lab                    // the lab, with an adapter that omits those packages
	canRun func(*script.Test) bool // reports whether a test needs none of them
	err    *submission.Error       // why the whole program doesn't build
}

// buildModule compiles the whole program or, failing that, the partial one. The *partial is nil for a whole program. If
// neither builds, the error lists the problems of both.
func buildModule(ctx context.Context, lab *Lab, src submission.Source, o build.Options) (*build.Module, *partial, error) {
	src.Lab = lab.Submission()
	m, err := build.Build(ctx, src, o)
	whole := mistakeInCode(err)
	if whole == nil || whole.Edition == nil {
		return m, nil, err
	}

	part, labErr := lab.partialFor(whole.Edition.Name)
	if labErr != nil {
		return nil, nil, labErr
	}
	if part == nil {
		return nil, nil, whole
	}

	src.Lab = part.lab.Submission()
	m, err = build.Build(ctx, src, o)
	if first := mistakeInCode(err); first != nil {
		return nil, nil, withProblemsFirst(whole, first)
	}
	if err != nil {
		// For example, the machine killed the compiler. The whole program's error would turn that into 0 points.
		return nil, nil, err
	}

	// These fields describe the course and the checkout, but were derived from the packages that the adapter names.
	m.Edition.Lacks, m.Edition.TestsByFile = whole.Edition.Lacks, whole.Edition.TestsByFile
	m.Skipped = append(m.Skipped, brokenFiles(whole)...)
	part.err = &submission.Error{Kind: whole.Kind, Problems: whole.Problems, More: whole.More}
	return m, part, nil
}

// mistakeInCode returns err if it reports a mistake that every machine would find, and otherwise nil. A compiler that
// was stopped at a limit has found none. Nor is unrecognized code a mistake: it stays ungraded.
func mistakeInCode(err error) *submission.Error {
	e, ok := errors.AsType[*submission.Error](err)
	if !ok || (e.Kind != submission.Compile && e.Kind != submission.Refused) || e.Cause != nil || e.Unrecognized {
		return nil
	}
	return e
}

// withProblemsFirst returns a copy of whole that starts with the problems of the partial program. These block every
// test, but whole may lack them: a syntax error in any package ends the build before types are checked.
func withProblemsFirst(whole, first *submission.Error) *submission.Error {
	both := *whole
	both.Problems = slices.Clone(first.Problems)
	for _, p := range whole.Problems {
		isSame := func(q submission.Problem) bool { return q.Pos() == p.Pos() && q.Reason == p.Reason }
		if !slices.ContainsFunc(first.Problems, isSame) {
			both.Problems = append(both.Problems, p)
		}
	}
	both.More = max(whole.More, first.More) // the omitted problems may overlap
	return &both
}

// brokenFiles lists the files that e names, as left out of a partial program.
func brokenFiles(e *submission.Error) (files []submission.Skipped) {
	why := i18n.New("its package doesn't build, and was left out", "它所在的包无法构建，因此没有编译")
	for _, p := range e.Problems {
		if f := (submission.Skipped{Path: p.File, Why: why}); p.File != "" && !slices.Contains(files, f) {
			files = append(files, f)
		}
	}
	return files
}

// partialSuffix ends the name of a file such as adapter/2025.partial.txt. That file turns adapter/2025.go.txt into the
// adapter of a partial program: it replaces everything up to the end of the function main.
const partialSuffix = ".partial.txt"

// partialTests matches the line that selects a partial program's tests, such as "// Runs the tests with: groups = 1".
var partialTests = regexp.MustCompile(`(?m)^// Runs the tests with: (component|groups) = (\w+)\r?$`)

// partialFor returns the partial program of a course year, without its field err. It returns nil if there is none.
func (l *Lab) partialFor(edition string) (*partial, error) {
	name := l.adapterName(edition)
	topName := strings.TrimSuffix(name, ".go.txt") + partialSuffix
	top, err := fs.ReadFile(l.Adapters, topName)
	if err != nil {
		return nil, nil
	}

	selected := partialTests.FindStringSubmatch(string(top))
	if selected == nil {
		return nil, &script.Error{Pos: topName, Msg: `expected a line such as "// Runs the tests with: component = rsm"`}
	}
	canRun := func(t *script.Test) bool {
		return selected[2] == map[string]string{"component": t.Config.Component, "groups": strconv.Itoa(t.Groups())}[selected[1]]
	}

	rest, err := afterMain(l.Adapters, name)
	if err != nil {
		return nil, &script.Error{Pos: name, Msg: err.Error()}
	}
	adapter, err := txtar.FS(&txtar.Archive{Files: []txtar.File{{Name: name, Data: append(top, rest...)}}})
	if err != nil {
		return nil, fmt.Errorf("%w: %v", ErrEngine, err)
	}

	tests := *l.Lab
	tests.Adapters = adapter
	lab := *l
	lab.Lab = &tests
	return &partial{lab: &lab, canRun: canRun}, nil
}

// adapterName returns the path of the adapter for a course year: the latest one that isn't newer, or else the oldest.
// It returns "" if the lab's adapters don't depend on the year.
func (l *Lab) adapterName(edition string) (name string) {
	names, _ := fs.Glob(l.Adapters, "adapter/[0-9]*.go.txt") // the pattern is valid, and the names are sorted
	for _, next := range names {
		year, _ := strconv.Atoi(strings.TrimSuffix(path.Base(next), ".go.txt"))
		if name == "" || year <= courseyear.YearOfTests(edition) {
			name = next
		}
	}
	return name
}

// afterMain returns the source of an adapter that follows its function main.
func afterMain(files fs.FS, name string) ([]byte, error) {
	src, err := fs.ReadFile(files, name)
	if err != nil {
		return nil, err
	}
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, name, src, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}

	for _, d := range file.Decls {
		if f, ok := d.(*ast.FuncDecl); ok && f.Recv == nil && f.Name.Name == "main" {
			return src[fset.PositionFor(f.End(), false).Offset:], nil
		}
	}
	return nil, errors.New("expected a function main")
}

// buildErrorFor returns the error of the packages that t needs and p lacks, or nil if p can run t.
func (p *Program) buildErrorFor(t *script.Test) *submission.Error {
	if p.partial == nil || p.partial.canRun(t) {
		return nil
	}
	return p.partial.err
}

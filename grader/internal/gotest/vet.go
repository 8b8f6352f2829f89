package gotest

// This file runs the checks of "go vet" that are part of "go test". If one of them has a finding, "go test" prints
// "build failed" and runs no test.

import (
	"go/types"
	"go/version"
	"maps"
	"slices"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/checker"
	"golang.org/x/tools/go/analysis/passes/atomic"
	"golang.org/x/tools/go/analysis/passes/bools"
	"golang.org/x/tools/go/analysis/passes/buildtag"
	"golang.org/x/tools/go/analysis/passes/directive"
	"golang.org/x/tools/go/analysis/passes/errorsas"
	"golang.org/x/tools/go/analysis/passes/ifaceassert"
	"golang.org/x/tools/go/analysis/passes/nilfunc"
	"golang.org/x/tools/go/analysis/passes/printf"
	"golang.org/x/tools/go/analysis/passes/slog"
	"golang.org/x/tools/go/analysis/passes/stdversion"
	"golang.org/x/tools/go/analysis/passes/stringintconv"
	"golang.org/x/tools/go/analysis/passes/tests"
	"golang.org/x/tools/go/packages"

	"github.com/raftlab/raftlab/grader/submission"
)

// analyzers returns the list defaultVetFlags from cmd/go/internal/test of a Go release, such as "go1.27.3".
func analyzers(release string) []*analysis.Analyzer {
	list := []*analysis.Analyzer{
		atomic.Analyzer, bools.Analyzer, buildtag.Analyzer, directive.Analyzer, errorsas.Analyzer, ifaceassert.Analyzer,
		nilfunc.Analyzer, printf.Analyzer, slog.Analyzer, stringintconv.Analyzer, tests.Analyzer,
	}
	if submission.GoMinor(release) >= 27 {
		list = append(list, stdversion.Analyzer)
	}
	return list
}

// runVet returns the findings in the tested package. It analyzes the imported packages too, but only to learn which of
// their functions take a format like fmt.Printf.
func runVet(release string, tested submission.Typed, imported []submission.Typed) []types.Error {
	// In a file for Go 1.27, our printf analyzer rejects %d for a pointer, but Go 1.27's own "go vet" accepts it. So
	// that analyzer must see the files as Go 1.26 code.
	others := slices.DeleteFunc(analyzers(release), func(a *analysis.Analyzer) bool { return a == printf.Analyzer })
	return slices.Concat(
		analyze([]*analysis.Analyzer{printf.Analyzer}, atMostVersion(tested, "go1.26"), imported),
		analyze(others, tested, imported))
}

// atMostVersion returns p as if none of its files asked for a Go version after `newest`.
func atMostVersion(p submission.Typed, newest string) submission.Typed {
	p.Info = new(*p.Info)
	p.Info.FileVersions = maps.Clone(p.Info.FileVersions)
	for file, v := range p.Info.FileVersions {
		if version.Compare(v, newest) > 0 {
			p.Info.FileVersions[file] = newest
		}
	}
	return p
}

func analyze(list []*analysis.Analyzer, tested submission.Typed, imported []submission.Typed) []types.Error {
	loaded := make(map[*types.Package]*packages.Package)
	add := func(p submission.Typed) *packages.Package {
		pkg := &packages.Package{
			ID: p.Pkg.Path(), Name: p.Pkg.Name(), PkgPath: p.Pkg.Path(), Fset: p.Fset, Syntax: p.Files,
			Types: p.Pkg, TypesInfo: p.Info, TypesSizes: types.SizesFor("gc", "amd64"),
			Imports: make(map[string]*packages.Package),
		}
		for _, used := range p.Pkg.Imports() {
			if loaded[used] != nil {
				pkg.Imports[used.Path()] = loaded[used]
			}
		}
		loaded[p.Pkg] = pkg
		return pkg
	}
	for _, p := range imported {
		add(p)
	}

	graph, err := checker.Analyze(list, []*packages.Package{add(tested)}, &checker.Options{Sequential: true})
	if err != nil {
		panic(err) // only an invalid list of analyzers causes an error
	}

	var found []types.Error
	for _, act := range graph.Roots {
		for _, d := range act.Diagnostics {
			found = append(found, types.Error{Fset: tested.Fset, Pos: d.Pos, Msg: d.Message})
		}
	}
	return found
}

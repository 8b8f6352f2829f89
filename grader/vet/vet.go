package vet

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/checker"
	"golang.org/x/tools/go/packages"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/grader/vet/internal/busyloop"
	"github.com/raftlab/raftlab/grader/vet/internal/finding"
	"github.com/raftlab/raftlab/grader/vet/internal/lockacross"
	"github.com/raftlab/raftlab/grader/vet/internal/loopclosure"
	"github.com/raftlab/raftlab/grader/vet/internal/missingunlock"
	"github.com/raftlab/raftlab/grader/vet/internal/replyreuse"
	"github.com/raftlab/raftlab/grader/vet/internal/rpcfields"
	"github.com/raftlab/raftlab/grader/vet/internal/sharedlog"
	"github.com/raftlab/raftlab/grader/vet/internal/staleterm"
	"github.com/raftlab/raftlab/grader/vet/internal/timeafter"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Analyzers returns the checks in the order of docs/students/vet.md.
func Analyzers() []*analysis.Analyzer {
	return []*analysis.Analyzer{
		lockacross.Analyzer, missingunlock.Analyzer, rpcfields.Analyzer, replyreuse.Analyzer,
		staleterm.Analyzer, busyloop.Analyzer, timeafter.Analyzer, sharedlog.Analyzer, loopclosure.Analyzer,
	}
}

// Finding is a probable mistake in the student's code, reported by one of the checks.
type Finding struct {
	Check   string    `json:"check"` // the check's name, such as "busyloop"
	File    string    `json:"file"`  // relative to the student's folder
	Line    int       `json:"line"`
	Col     int       `json:"col"`
	Message i18n.Text `json:"message"`
	// Expr is the expression whose memory is shared by mistake, such as "rf.log[next:]" or "reply". It is "" if the
	// check is not about shared memory.
	Expr string `json:"-"`
}

func (f Finding) String() string { return f.In("en") }

// In formats the finding as one line in the language lang, "en" or "zh".
func (f Finding) In(lang string) string {
	return fmt.Sprintf("%s:%d:%d: %s (%s)", f.File, f.Line, f.Col, f.Message.In(lang), f.Check)
}

// Check runs the checks on the student's packages in t, and returns the findings sorted by file and line. lib is an
// importer for the standard library of the Go release goVersion. If the code does not compile, the error is a
// *submission.Error.
//
// A comment `// grade:ignore NAME` suppresses the findings of the named check on the comment's line and on the next
// line.
func Check(t *submission.Tree, lib types.Importer, goVersion string) ([]Finding, error) {
	c := &submission.TypeChecker{Library: lib, GoVersion: goVersion}
	typed, err := c.Types(t)
	if err != nil {
		return nil, err
	}

	found := []Finding{}
	for _, p := range typed {
		inPackage, err := checkPackage(t, p)
		if err != nil {
			return nil, err
		}
		found = append(found, inPackage...)
	}

	slices.SortFunc(found, func(a, b Finding) int {
		return cmp.Or(strings.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Col, b.Col),
			strings.Compare(a.Check, b.Check), strings.Compare(a.Message.En, b.Message.En))
	})

	// A line can make one mistake twice, as in go func() { send(i, args[i]) }().
	seen := make(map[Finding]bool)
	return slices.DeleteFunc(found, func(f Finding) bool {
		f.Col = 0
		isRepeated := seen[f]
		seen[f] = true
		return isRepeated
	}), nil
}

// checkPackage returns the findings in one package. It drops findings that a grade:ignore comment suppresses, and
// findings in generated code.
func checkPackage(t *submission.Tree, p submission.Typed) ([]Finding, error) {
	pkg := &packages.Package{
		ID: p.Pkg.Path(), Name: p.Pkg.Name(), PkgPath: p.Pkg.Path(), Fset: p.Fset, Syntax: p.Files,
		Types: p.Pkg, TypesInfo: p.Info, TypesSizes: types.SizesFor("gc", "wasm"),
	}

	checks := Analyzers()
	// Every package other than raft counts as a service, such as a key/value server. Services don't use Raft's terms,
	// so the check for stale terms is skipped for them.
	isService := p.Pkg.Name() != "raft"
	if isService {
		checks = slices.DeleteFunc(checks, func(a *analysis.Analyzer) bool { return a == staleterm.Analyzer })
	}

	graph, err := checker.Analyze(checks, []*packages.Package{pkg}, &checker.Options{Sequential: true})
	if err != nil {
		return nil, fmt.Errorf("vet: %w", err)
	}

	var found []Finding
	ignores := findIgnoreComments(p.Fset, p.Files)
	for _, act := range graph.Roots {
		if act.Err != nil {
			return nil, fmt.Errorf("vet: %s: %w", act.Analyzer.Name, act.Err)
		}
		name := act.Analyzer.Name
		for _, d := range act.Diagnostics {
			if isService && isAllowedInServices(d) {
				continue
			}

			at := p.Fset.PositionFor(d.Pos, false)
			if ignores[ignoreKey{at.Filename, at.Line, name}] || ignores[ignoreKey{at.Filename, at.Line - 1, name}] {
				continue
			}
			if file, line, col, ok := t.Original(at); ok {
				found = append(found, Finding{
					Check: name, File: file, Line: line, Col: col, Message: finding.Text(d), Expr: finding.Expr(d),
				})
			}
		}
	}
	return found, nil
}

// isAllowedInServices reports whether d describes a pattern that is a mistake in Raft, but is fine in a service such
// as a key/value store. There are two of these patterns:
//
//   - Holding a lock during an RPC. A clerk (the service's client) may do so, because it makes one RPC at a time.
//   - Holding a lock during a send on a channel of unknown capacity. Servers often keep the channels for their results
//     in a map, and these channels are usually buffered.
func isAllowedInServices(d analysis.Diagnostic) bool {
	return d.Category == lockacross.RPC || d.Category == lockacross.UnknownChannel
}

// An ignoreKey is the position of a grade:ignore comment, and one check that the comment names.
type ignoreKey struct {
	file  string
	line  int
	check string
}

// findIgnoreComments returns the lines with comments such as `// grade:ignore busyloop, timeafter`.
func findIgnoreComments(fset *token.FileSet, files []*ast.File) map[ignoreKey]bool {
	ignores := make(map[ignoreKey]bool)
	for _, f := range files {
		for _, g := range f.Comments {
			for _, c := range g.List {
				_, names, ok := strings.Cut(c.Text, "grade:ignore ")
				if !ok {
					continue
				}
				at := fset.PositionFor(c.Pos(), false)
				for name := range strings.FieldsSeq(names) {
					ignores[ignoreKey{at.Filename, at.Line, strings.Trim(name, ",*/")}] = true
				}
			}
		}
	}
	return ignores
}

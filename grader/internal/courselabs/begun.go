package courselabs

// This file tells which labs a student has begun in a checkout of MIT's course, which contains all labs from the start.
//
// We don't have the course's files, and they differ between years and universities. So nothing is compared with them.
// A lab counts as begun if one of the functions that the course leaves empty does some work. Comments, formatting and
// line endings therefore don't matter.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/source/nodes"
	"github.com/raftlab/raftlab/labs"
)

// serviceConstructors start no goroutine in the course's files, but do in almost every solution, whatever it calls its
// RPC handlers.
var serviceConstructors = []string{"StartKVServer", "StartServer", "MakeRSM"}

// callsInStubs are the methods that an untouched stub may call. For example, Clerk.Put calls the empty PutAppend.
var callsInStubs = []string{"Lock", "Unlock", "PutAppend"}

// LastBegun returns the last lab of the course that the student has begun. It returns nil if there is none, or if the
// folder doesn't contain the labs of a course year.
func (co *Checkout) LastBegun() *CheckoutLab {
	year := co.Year()
	if year == nil {
		return nil
	}

	var begun []*CheckoutLab
	for _, l := range co.Labs {
		dir, edition := l.Find()
		if edition != nil && dir == co.source.Dir && isBegun(os.DirFS(dir), l.Name, edition) {
			begun = append(begun, l)
		}
	}
	if begun == nil {
		return nil
	}
	return slices.MaxFunc(begun, func(a, b *CheckoutLab) int { return Compare(a.Open(), b.Open(), year) })
}

// isBegun reports whether the student has written code for a lab, which was found in checkout with the given edition.
func isBegun(checkout fs.FS, lab string, edition *submission.Edition) bool {
	if edition.Dir == "." {
		return false // the folder is a single package
	}

	// The lab's packages are next to the one in edition.Dir, or one level deeper, as kvraft1/rsm is.
	root, err := fs.Sub(checkout, path.Dir(edition.Dir))
	if err != nil {
		return false // the package is above the folder
	}
	for _, s := range labs.StubsOf(lab) {
		for _, folder := range courseyear.Folders(s.Package) {
			if areWrittenIn(s, root, folder) || areWrittenIn(s, root, "*/"+folder) {
				return true
			}
		}
	}
	return false
}

// areWrittenIn reports whether the student has worked on the stubs in the folders that match a pattern.
func areWrittenIn(s labs.Stubs, root fs.FS, pattern string) bool {
	names, _ := fs.Glob(root, pattern+"/[^._]*.go") // the pattern is valid, and skips the files that Go ignores
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		src, err := fs.ReadFile(root, name)
		if err != nil {
			continue // the build reports it
		}

		// The course's files have no syntax errors, so an error shows that the student is editing the lab.
		file, err := parser.ParseFile(token.NewFileSet(), name, src, parser.SkipObjectResolution)
		if err != nil || slices.ContainsFunc(nodes.Funcs(file), func(fn *ast.FuncDecl) bool { return isWritten(s, fn) }) {
			return true
		}
	}
	return false
}

func isWritten(s labs.Stubs, fn *ast.FuncDecl) bool {
	if fn.Body == nil {
		return false
	}
	if fn.Recv == nil {
		startsGoroutine := nodes.Any(fn.Body, func(*ast.GoStmt) bool { return true })
		return startsGoroutine && slices.Contains(serviceConstructors, fn.Name.Name)
	}

	belongsTo := func(typeName string) bool {
		return nodes.Any(fn.Recv, func(id *ast.Ident) bool { return id.Name == typeName })
	}
	if (s.Only != "" && !belongsTo(s.Only)) || (s.HasClerk && belongsTo("Clerk")) {
		return false
	}
	return slices.Contains(s.Methods, fn.Name.Name) && nodes.Any(fn.Body, doesWork)
}

// doesWork reports whether n is more than a stub contains.
func doesWork(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.AssignStmt, *ast.IfStmt, *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SendStmt:
		return true
	case *ast.CallExpr:
		method, ok := n.Fun.(*ast.SelectorExpr)
		return ok && !slices.Contains(callsInStubs, method.Sel.Name)
	}
	return false
}

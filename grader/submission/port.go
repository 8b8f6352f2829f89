package submission

// This file ports third-party modules to the grader's sandbox (GOOS=wasip1 GOARCH=wasm). Few modules were written for
// that platform, and students can't change them. The checks for forbidden code run on the ported files.

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/build"
	"go/build/constraint"
	"go/parser"
	"go/token"
	gotypes "go/types"
	"io"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// otherSystems lists the GOOS values to try for a package that doesn't support GOOS=wasip1. "js" comes first, because
// code for a browser needs the least from the operating system.
var otherSystems = []string{"js", "linux"}

// listDependency lists the files of a package in another module, or returns nil if the package's folder can't be read.
// It normally selects the files for GOOS=wasip1. If these files lack names that are needed, it tries each GOOS in
// otherSystems, and picks the GOOS whose files declare the most missing names.
func (c *checker) listDependency(p *pkg, at location) *dir {
	best := at.f.list(at.dir)
	// If no file was skipped, another GOOS would add nothing. Don't try it for golang.org/x/sys either, because the
	// system calls of other operating systems don't work in the sandbox.
	if best == nil || len(best.skipped) == 0 || at.module.Path == "golang.org/x/sys" {
		return best
	}

	_, missing := c.scanNames(p, best)
	most := 0
	for _, system := range otherSystems {
		f := *at.f
		f.buildContext.GOOS = system
		f.dirs = make(map[string]*dir)
		d := f.list(at.dir)
		declared, _ := c.scanNames(p, d)
		maps.DeleteFunc(declared, func(name string, _ bool) bool { return !missing[name] })
		if len(declared) > most {
			best, most = d, len(declared)
		}
	}
	return best
}

// scanNames returns two sets of names for the package p, whose files are listed in d. The first set holds the declared
// names. The second holds the missing names, which p or its importers use, but which no file declares. Files with
// syntax errors or forbidden imports are ignored. To bound the work, both sets are nil once too many bytes were
// scanned.
func (c *checker) scanNames(p *pkg, d *dir) (declared, missing map[string]bool) {
	if d == nil {
		return nil, nil
	}

	declared = make(map[string]bool)
	missing = make(map[string]bool)
	pkgName := path.Base(p.importPath)
	for _, s := range d.sources {
		c.scannedBytes += int64(len(s.src))
		if c.scannedBytes > int64(1+len(otherSystems))*c.folder.limits.SourceSize {
			return nil, nil
		}
		f, err := parser.ParseFile(token.NewFileSet(), s.name, s.src, 0)
		if err != nil || unavailableImport(f, "embed") != "" {
			continue
		}
		pkgName = f.Name.Name
		for name := range f.Scope.Objects {
			declared[name] = true
		}
		for _, id := range f.Unresolved {
			missing[id.Name] = gotypes.Universe.Lookup(id.Name) == nil
		}
	}

	for f, local := range c.importers[p.importPath] {
		maps.Copy(missing, f.selections()[cmp.Or(local, pkgName)])
	}
	maps.DeleteFunc(missing, func(name string, _ bool) bool { return declared[name] })
	return declared, missing
}

// selections returns the names that f uses from each package. For example, result["flag"]["Parse"] is true if f uses
// flag.Parse. Without type information, the x in x.Name is taken to be a package unless f declares x.
func (f *file) selections() map[string]map[string]bool {
	if f.selectionCache == nil {
		f.selectionCache = make(map[string]map[string]bool)
		for sel := range nodes.Of[*ast.SelectorExpr](f.ast) {
			if id, ok := sel.X.(*ast.Ident); ok && id.Obj == nil {
				if f.selectionCache[id.Name] == nil {
					f.selectionCache[id.Name] = make(map[string]bool)
				}
				f.selectionCache[id.Name][sel.Sel.Name] = true
			}
		}
	}
	return f.selectionCache
}

// portableName returns a file name without an implicit build constraint. For example, term_linux.go becomes
// term_linux_raftlab.go. The go command then compiles the file on any platform, for the sandbox and for native builds.
func portableName(name string) string {
	none := build.Context{OpenFile: func(string) (io.ReadCloser, error) {
		return io.NopCloser(strings.NewReader("package p")), nil
	}}
	if ok, _ := none.MatchFile(".", name); ok {
		return name
	}
	return strings.Replace(name, ".", "_raftlab.", 1)
}

// port rewrites a file of another module for the sandbox, and parses the file again. Lines keep their numbers. f.ast
// is nil afterwards if the result has a syntax error.
func (c *checker) port(f *file, at location) {
	inlined, _ := c.inlineEmbedded(f, func(name string) ([]byte, i18n.Text) { return c.readFromModule(at, name) })
	edits := slices.Concat(f.dropDirectives(), inlined)
	if at.module.Path == deadlockModule {
		edits = append(edits, f.usePlainMutexes()...)
	}
	if len(edits) == 0 {
		return
	}

	slices.SortStableFunc(edits, func(a, b edit) int { return a.from - b.from })
	f.src = splice(f.src, edits)
	f.fset = token.NewFileSet()
	f.ast = parse(f.fset, f.displayPath, f.src, &c.refusals)
}

// replacement returns the edit that replaces the source between two positions.
func (f *file) replacement(from, to token.Pos, text string) edit {
	at := f.fset.PositionFor(from, false)
	return edit{from: at.Offset, to: f.offset(to), line: at.Line, col: at.Column, text: text}
}

// dropDirectives returns edits that remove build constraints and //go:nosplit. Outside the runtime, nosplit is only an
// optimization. A Go version in a constraint is kept, because it selects the file's language version.
func (f *file) dropDirectives() []edit {
	var edits []edit
	for _, group := range f.ast.Comments {
		for _, line := range group.List {
			switch {
			case constraint.IsGoBuild(line.Text) && f.ast.GoVersion != "":
				edits = append(edits, f.replacement(line.Pos(), line.End(), "//go:build "+f.ast.GoVersion))
			case constraint.IsGoBuild(line.Text), constraint.IsPlusBuild(line.Text), line.Text == "//go:nosplit":
				edits = append(edits, f.replacement(line.Pos(), line.End(), "//"))
			}
		}
	}
	return edits
}

// deadlockModule is a module whose mutexes detect deadlocks. In WebAssembly, these mutexes print a stack trace for
// each Lock, which exceeds a run's limit on computation. The grader has its own deadlock detection, so it uses plain
// mutexes instead.
const deadlockModule = "github.com/sasha-s/go-deadlock"

// usePlainMutexes returns the edits for a file of deadlockModule. The edits rename the module's types Mutex and
// RWMutex, and declare the original names as aliases of sync.Mutex and sync.RWMutex.
func (f *file) usePlainMutexes() []edit {
	var edits []edit
	var visit func(ast.Node) bool
	visit = func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			// Skip the selected name, so that sync.Mutex is not renamed.
			ast.Inspect(n.X, visit)
			return false
		case *ast.Ident:
			if n.Name == "Mutex" || n.Name == "RWMutex" {
				edits = append(edits, f.replacement(n.Pos(), n.Pos(), "raftlab"))
			}
		}
		return true
	}
	ast.Inspect(f.ast, visit)

	for _, name := range []string{"Mutex", "RWMutex"} {
		if f.ast.Scope.Objects[name] != nil {
			edits = append(edits,
				f.replacement(f.ast.Name.End(), f.ast.Name.End(), fmt.Sprintf(`; import raftlabsync%s "sync"`, name)),
				f.replacement(f.ast.FileEnd, f.ast.FileEnd, fmt.Sprintf("\ntype %s = raftlabsync%[1]s.%[1]s\n", name)))
		}
	}
	return edits
}

// provideProgramName checks whether f indexes os.Args or uses flag.Parse. If so, it makes f import a generated package
// that sets os.Args[0]. The sandbox passes no arguments, but loggers and flag.Parse expect the program's name.
func (t *Tree) provideProgramName(f *file) {
	needed := f.selections()["flag"]["Parse"]
	ast.Inspect(f.ast, func(n ast.Node) bool {
		var list ast.Expr
		switch n := n.(type) {
		case *ast.IndexExpr:
			list = n.X
		case *ast.SliceExpr:
			list = n.X
		}
		if sel, ok := list.(*ast.SelectorExpr); ok && isIdent(sel.X, "os") && sel.Sel.Name == "Args" {
			needed = true
		}
		return !needed
	})
	if !needed {
		return
	}

	f.insert(f.ast.Name.End(), "; import _ "+strconv.Quote(t.code.kitPath("args")))
	t.Files[KitFolder+"/args/args.go"] = []byte(`// Code generated by raftlab. DO NOT EDIT.

package args

import "os"

func init() {
	if len(os.Args) == 0 {
		os.Args = []string{"server"}
	}
}
`)
}

package submission

// This file separates the student's code from the test harness of MIT's course. The harness consists of files such as
// config.go, which share a package with the server but don't end in _test.go. They need packages and functions that
// the grader does not provide, so they are skipped.
//
// Students sometimes add helpers to these files. The helpers that the server uses are still compiled. The rest of such
// a file is replaced with spaces, so that line numbers stay the same.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// dropHarness removes the files of MIT's test harness from p. A file belongs to the harness if it imports package
// testing, uses a test-only name of package tester, or uses a name from another harness file.
//
// labPkg describes the API that the lab requires of p. A file that declares a part of this API is always kept. labPkg
// is nil if the tests don't call p, for example because p belongs to another lab.
func (c *checker) dropHarness(p *pkg, labPkg *labPackage) {
	reason := make(map[*file]i18n.Text)

	// c.harnessNames holds the names that harness files of other packages declare. An identifier in p that is spelled
	// the same is unrelated, so set these names aside until this function returns.
	earlierNames := c.harnessNames
	c.harnessNames = make(map[string]string)
	defer func() { maps.Copy(c.harnessNames, earlierNames) }()

	// A file that uses a name from a harness file belongs to the harness too, so repeat until no new file is found.
	for changed := true; changed; {
		changed = false
		for _, f := range p.files {
			ofServer := labPkg != nil && labPkg.declaresLabAPI(f.ast)
			if !reason[f].IsZero() || ofServer {
				continue
			}
			if why := c.harnessReason(f); !why.IsZero() {
				reason[f] = why
				c.harnessReasons[f.displayPath] = why
				changed = true
				for name := range f.ast.Scope.Objects {
					c.harnessNames[name] = f.displayPath
				}
			}
		}

		// If one of the student's own files declares the same name, using that name doesn't make a file part of the
		// harness.
		for _, f := range p.files {
			if reason[f].IsZero() {
				for name := range f.ast.Scope.Objects {
					delete(c.harnessNames, name)
				}
			}
		}
	}
	if labPkg != nil && len(reason) == len(p.files) {
		// Every file looks like the harness. The server must be in one of them, so keep them all.
		return
	}

	var dropped []*file
	all := slices.Clone(p.files)
	skipped := len(c.skipped)
	p.files = slices.DeleteFunc(p.files, func(f *file) bool {
		if reason[f].IsZero() {
			return false
		}
		c.skipped = append(c.skipped, Skipped{f.displayPath, i18n.Sprintf(
			"recognized as part of the course's test framework: %v",
			"识别为课程测试框架的一部分：%v", reason[f])})
		dropped = append(dropped, f)
		return true
	})
	if p.dir == c.layout.main.dir {
		c.harnessFiles = dropped
	}

	c.keepHelpers(p, append(dropped, c.testAndLinuxFiles(p)...), labPkg == nil && len(dropped) > 0)
	if len(p.files) == 0 {
		// Nothing is left of the package. Restore its files, so that their forbidden imports are reported.
		p.files = all
		c.skipped = c.skipped[:skipped]
	}
	if labPkg == nil && len(dropped) > 0 {
		// If another package uses a dropped name, the compiler's error has the form "undefined: package.Name". Record
		// the names in that form too, so that the error can be explained.
		for name, from := range maps.Clone(c.harnessNames) {
			c.harnessNames[dropped[0].ast.Name.Name+"."+name] = from
		}
	}
}

// testAndLinuxFiles parses the _test.go files and the Linux-only files of p. These files are not part of the grader's
// build. But "go test" on Linux compiles them, so the student's server may depend on their declarations.
func (c *checker) testAndLinuxFiles(p *pkg) []*file {
	var files []*file
	d := c.folder.list(p.dir)
	for _, name := range slices.Concat(d.testFiles, d.linuxFiles) {
		src, err := c.folder.readFile(path.Join(p.dir, name), c.folder.limits.FileSize)
		if err != nil {
			continue
		}
		f := &file{displayPath: c.folder.displayPath(path.Join(p.dir, name)), src: src, fset: token.NewFileSet()}
		dir := strings.TrimPrefix(strings.TrimPrefix(p.importPath, c.layout.edition.Module), "/")
		// Rename the file, because the go command would skip a name that ends in _test.go or _linux.go.
		f.path = path.Join(dir, strings.TrimSuffix(name, ".go")+"_own.go")
		f.ast, err = parser.ParseFile(f.fset, name, src, parser.ParseComments)
		if err == nil && len(p.files) > 0 && f.ast.Name.Name == p.files[0].ast.Name.Name {
			files = append(files, f)
		}
	}
	return files
}

// harnessReason returns the reason why f belongs to MIT's test harness, or the zero Text if f is not a harness file.
func (c *checker) harnessReason(f *file) i18n.Text {
	if why := c.findTestOnlyUse(f); !why.IsZero() {
		return why
	}
	for _, id := range f.ast.Unresolved {
		if from := c.harnessNames[id.Name]; from != "" && from != f.displayPath {
			return i18n.Sprintf("it uses %s from %s", "它用了 %[2]s 的 %[1]s", id.Name, from)
		}
	}
	return i18n.Text{}
}

// findTestOnlyUse looks for an import of package testing, or a use of a test-only name of package tester. It returns a
// description such as "it imports testing", or the zero Text if f has neither.
func (c *checker) findTestOnlyUse(f *file) i18n.Text {
	var tester, testerPath string
	for _, spec := range f.ast.Imports {
		imp, _ := strconv.Unquote(spec.Path.Value)
		if imp == "testing" {
			return i18n.New("it imports testing", "它导入了 testing")
		}
		if kitName(imp) == "tester" && !c.layout.isNumberedHelper(c.folder, imp) {
			tester = importName(spec)
			testerPath = imp
		}
	}

	for sel := range nodes.Of[*ast.SelectorExpr](f.ast) {
		if isIdent(sel.X, tester) && !c.isForServers(sel.Sel.Name) && !c.namesAddedToTester(testerPath)[sel.Sel.Name] {
			return i18n.Sprintf("it uses tester.%s", "它用了 tester.%s", sel.Sel.Name)
		}
	}
	return i18n.Text{}
}

// isForServers reports whether the student's servers or clients may use the given name of package tester. All other
// names of that package are only for tests.
func (c *checker) isForServers(name string) bool {
	forServices := []string{"Clnt", "Tgid", "GRP0", "IService", "ServerName"}
	if len(c.layout.lab.servicePackages()) > 0 && slices.Contains(forServices, name) {
		return true
	}
	return name == "Persister" || strings.Contains(name, "Annotat")
}

// A helper is a top-level declaration in a skipped file. It is compiled only if other code needs it.
type helper struct {
	f     *file
	decl  ast.Decl
	names []string // the declared names or, for a method, the name of its receiver type
}

func newHelper(f *file, d ast.Decl) *helper {
	h := &helper{f: f, decl: d}
	switch d := d.(type) {
	case *ast.FuncDecl:
		h.names = []string{d.Name.Name}
		if d.Recv != nil {
			h.names = []string{receiverType(d)}
		}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				h.names = append(h.names, spec.Name.Name)
			case *ast.ValueSpec:
				for _, id := range spec.Names {
					h.names = append(h.names, id.Name)
				}
			}
		}
	}
	return h
}

// keepHelpers looks for declarations in the skipped files that p's remaining files use, directly or indirectly, and
// adds them back to p. If keepExported is set, it also adds all exported declarations, because other packages may use
// them. Declarations that depend on test-only code are never added.
func (c *checker) keepHelpers(p *pkg, skipped []*file, keepExported bool) {
	declared := make(map[string]*helper)  // by name
	methods := make(map[string][]*helper) // by receiver type
	for _, f := range skipped {
		for _, d := range f.ast.Decls {
			h := newHelper(f, d)
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv != nil {
				methods[receiverType(fn)] = append(methods[receiverType(fn)], h)
				continue
			}
			for _, n := range h.names {
				declared[n] = h
			}
		}
	}

	used := make(map[string]bool)
	for _, f := range p.files {
		for name := range f.ast.Scope.Objects {
			delete(declared, name) // a compiled file already declares this name
		}
		for _, id := range f.ast.Unresolved {
			used[id.Name] = true
		}
	}

	kept := make(map[*helper]bool)
	keep := func(h *helper) {
		if all, ok := c.helperClosure(h, declared, methods, nil); ok {
			for _, h := range all {
				kept[h] = true
			}
		}
	}
	for name, h := range declared {
		forOthers := keepExported && ast.IsExported(name)
		if (used[name] || forOthers) && !kept[h] {
			keep(h)
		}
	}
	for owner, all := range methods {
		// If a skipped file declares a type, the loop above kept its methods along with it. But a skipped file can
		// also add methods to a type from a compiled file. Keep those too, because other packages may call them.
		if keepExported && declared[owner] == nil {
			for _, m := range all {
				keep(m)
			}
		}
	}

	// The server may call such methods too. They can call each other, so repeat until nothing is added.
	for before := -1; len(kept) > before; {
		before = len(kept)
		for _, m := range missingMethods(p.files, kept, methods) {
			keep(m)
		}
	}

	// Add a reduced copy of each skipped file to p. The copy contains only the kept declarations.
	for _, f := range skipped {
		var decls []ast.Decl
		var names []string
		for _, d := range f.ast.Decls {
			for h := range kept {
				if h.decl != d {
					continue
				}
				decls = append(decls, d)
				for _, n := range h.names {
					delete(c.harnessNames, n)
					if !slices.Contains(names, n) {
						names = append(names, n)
					}
				}
			}
		}
		if len(decls) == 0 {
			continue
		}

		slices.Sort(names)
		part := &file{displayPath: f.displayPath, path: f.path, src: f.blankAllExcept(decls), fset: token.NewFileSet()}
		part.ast = parse(part.fset, part.displayPath, part.src, &c.compileErrors)
		if part.ast == nil {
			continue
		}
		p.files = append(p.files, part)
		for i := range c.skipped {
			if c.skipped[i].Path == f.displayPath {
				c.skipped[i].Why = c.skipped[i].Why.Add(i18n.Sprintf(
					"; except for what the server uses: %s",
					"；服务器用到的部分除外：%s", strings.Join(names, ", ")))
			}
		}
	}
}

// missingMethods returns the skipped methods that the types of the compiled files lack, and whose names the compiled
// files or the kept helpers select. The map `skipped` is keyed by receiver type.
func missingMethods(compiled []*file, kept map[*helper]bool, skipped map[string][]*helper) (called []*helper) {
	type method struct{ receiver, name string }
	exists := make(map[method]bool)
	selected := make(map[string]bool)
	visit := func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			selected[n.Sel.Name] = true
		case *ast.FuncDecl:
			if n.Recv != nil {
				exists[method{receiverType(n), n.Name.Name}] = true
			}
		}
		return true
	}
	for _, f := range compiled {
		ast.Inspect(f.ast, visit)
	}
	for h := range kept {
		ast.Inspect(h.decl, visit)
	}

	for _, f := range compiled {
		for receiver := range f.ast.Scope.Objects {
			for _, m := range skipped[receiver] {
				if name := m.decl.(*ast.FuncDecl).Name.Name; selected[name] && !exists[method{receiver, name}] {
					called = append(called, m)
				}
			}
		}
	}
	return called
}

// helperClosure returns h and all helpers that h needs, directly or indirectly. ok is false if any of them depends on
// test-only code.
//
// The three maps hold the helpers that h could need:
//
//   - declared: functions, types, variables and constants, by name.
//   - methods: methods, by receiver type.
//   - kitTypeMethods: the student's extra methods on types that the grader replaces, such as labrpc.ClientEnd, by
//     method name. This map may be nil.
func (c *checker) helperClosure(
	h *helper, declared map[string]*helper, methods, kitTypeMethods map[string][]*helper,
) (all []*helper, ok bool) {
	seen := map[*helper]bool{h: true}
	for queue := []*helper{h}; len(queue) > 0; queue = queue[1:] {
		h := queue[0]
		all = append(all, h)
		need := func(other *helper) {
			if other != nil && !seen[other] {
				seen[other] = true
				queue = append(queue, other)
			}
		}

		// A type keeps all its methods, except for methods that use test-only code.
		if g, is := h.decl.(*ast.GenDecl); is && g.Tok == token.TYPE {
			for _, n := range h.names {
				for _, m := range methods[n] {
					if c.findTestOnlyUse(m.f.isolateDecl(m.decl)).IsZero() {
						need(m)
					}
				}
			}
		}

		if why := c.findTestOnlyUse(h.f.isolateDecl(h.decl)); !why.IsZero() {
			return nil, false
		}
		for name := range h.f.usedNames(h.decl) {
			need(declared[name])
		}
		for sel := range nodes.Of[*ast.SelectorExpr](h.decl) {
			for _, m := range kitTypeMethods[sel.Sel.Name] {
				need(m)
			}
		}
	}
	return all, true
}

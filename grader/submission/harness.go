package submission

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
)

// dropHarness skips the files of the course's test harness, which is in the same
// package as the server in some years. A file belongs to the harness if it declares
// nothing that the tests call, and if it imports testing, uses a name of package tester
// that servers don't need, or uses a name from another file of the harness.
//
// part is nil for a package that the tests don't know, such as the one of another lab.
func (c *checker) dropHarness(p *pkg, labPkg *labPackage) {
	reason := make(map[*file]i18n.Text)
	earlierNames := c.harnessNames // names of other packages have no meaning here
	c.harnessNames = make(map[string]string)
	defer func() { maps.Copy(c.harnessNames, earlierNames) }()
	// Skipping a file removes its names, which can make another file part of the harness.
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
		for _, f := range p.files { // a name that is declared twice still exists
			if reason[f].IsZero() {
				for name := range f.ast.Scope.Objects {
					delete(c.harnessNames, name)
				}
			}
		}
	}
	if labPkg != nil && len(reason) == len(p.files) {
		return // then there is no other server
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
		p.files, c.skipped = all, c.skipped[:skipped] // report what these files import
	}
	if labPkg == nil && len(dropped) > 0 {
		for name, from := range maps.Clone(c.harnessNames) {
			c.harnessNames[dropped[0].ast.Name.Name+"."+name] = from // as other packages write it
		}
	}
}

// testAndLinuxFiles returns the package's files that go test compiles on Linux, but that
// are not part of this build. The server may use what they declare.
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
		f.path = path.Join(dir, strings.TrimSuffix(name, ".go")+"_own.go") // go would leave out name
		f.ast, err = parser.ParseFile(f.fset, name, src, parser.ParseComments)
		if err == nil && len(p.files) > 0 && f.ast.Name.Name == p.files[0].ast.Name.Name {
			files = append(files, f)
		}
	}
	return files
}

// harnessReason says why a file belongs to the harness. The text is zero if it doesn't.
func (c *checker) harnessReason(f *file) i18n.Text {
	if why := c.findTestOnlyUse(f); !why.IsZero() {
		return why
	}
	for _, id := range f.ast.Unresolved {
		if from := c.harnessNames[id.Name]; from != "" && from != f.displayPath {
			return i18n.Sprintf("it uses %s of %s", "它用了 %[2]s 的 %[1]s", id.Name, from)
		}
	}
	return i18n.Text{}
}

// findTestOnlyUse says what a file uses of the packages testing and tester that servers don't need.
func (c *checker) findTestOnlyUse(f *file) i18n.Text {
	var tester, testerPath string
	for _, spec := range f.ast.Imports {
		imp, _ := strconv.Unquote(spec.Path.Value)
		if imp == "testing" {
			return i18n.New("it imports testing", "它导入了 testing")
		}
		if framework[path.Base(imp)] == "tester" {
			tester = "tester"
			testerPath = imp
			if spec.Name != nil {
				tester = spec.Name.Name
			}
		}
	}
	var why i18n.Text
	ast.Inspect(f.ast, func(n ast.Node) bool {
		if sel, ok := n.(*ast.SelectorExpr); ok && tester != "" && why.IsZero() {
			if isIdent(sel.X, tester) && !c.isForServers(sel.Sel.Name) && !c.namesAddedToTester(testerPath)[sel.Sel.Name] {
				why = i18n.Sprintf("it uses tester.%s", "它用了 tester.%s", sel.Sel.Name)
			}
		}
		return why.IsZero()
	})
	return why
}

// isForServers reports whether servers or clerks may use a name of package tester. Only
// tests use the other names.
func (c *checker) isForServers(name string) bool {
	if len(c.layout.lab.servicePackages()) > 0 && slices.Contains([]string{"Clnt", "Tgid", "GRP0", "IService", "ServerName"}, name) {
		return true
	}
	return name == "Persister" || strings.Contains(name, "Annotat")
}

// Students add helpers to the course's test harness, mostly to config.go. The harness
// is skipped, but the helpers that the server uses are compiled. The rest of such a
// file becomes blank, so that line numbers stay the same.

// helper is a declaration in a skipped file.
type helper struct {
	f     *file
	decl  ast.Decl
	names []string // for a method: the name of its type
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

// keepHelpers restores declarations of the skipped files that other files use, with
// everything that these need, and all exported ones if other packages may use them. It
// doesn't restore what needs the test framework.
func (c *checker) keepHelpers(p *pkg, skipped []*file, keepExported bool) {
	declared := make(map[string]*helper)  // by name
	methods := make(map[string][]*helper) // by type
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
			delete(declared, name) // it is a copy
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
		if keepExported && declared[owner] == nil { // another file declares the type
			for _, m := range all {
				keep(m)
			}
		}
	}
	for _, f := range skipped {
		var decls []ast.Decl
		var names []string
		for _, d := range f.ast.Decls { // in the file's order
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

// helperClosure returns a declaration with everything that it needs from the skipped files.
// ok is false if it needs the test framework.
// ofKit are methods that can be added to the kit's types, by their own names.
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
		if g, is := h.decl.(*ast.GenDecl); is && g.Tok == token.TYPE {
			for _, n := range h.names {
				for _, m := range methods[n] {
					if c.findTestOnlyUse(m.f.isolateDecl(m.decl)).IsZero() { // the type can do without others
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
		ast.Inspect(h.decl, func(n ast.Node) bool {
			if sel, ok := n.(*ast.SelectorExpr); ok {
				for _, m := range kitTypeMethods[sel.Sel.Name] {
					need(m)
				}
			}
			return true
		})
	}
	return all, true
}

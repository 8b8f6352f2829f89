package submission

// This file preserves the helpers that students add to MIT's packages labgob, labrpc and tester, such as a method of
// ClientEnd that retries a call. The grader replaces these packages with the versions in labs/kit ("the kit"), which
// lack the helpers. So the helpers that the server uses are extracted from the student's files, and are compiled as a
// part of the kit's packages.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/source/nodes"
)

// findAdditions returns reduced copies of the student's files in labgob, labrpc and tester. The copies contain only
// the helpers that the student added and that the server uses.
//
// The parameter `disk` is the student's own version of the type Persister, or nil. The file with that type is compiled
// as a whole, so the copies leave out its declarations.
func (c *checker) findAdditions(disk *testerPersister) []*file {
	var found []*file
	for _, name := range []string{"labgob", "labrpc", "tester"} {
		imp := c.kitPaths[name]
		p := c.parseStudentCopy(imp)
		if p == nil {
			continue
		}

		compiled := namesIn(kitDir(name))
		if disk != nil && name == "tester" {
			addNames(compiled, disk.file.ast)
		}
		for _, f := range c.extractAdditions(p, compiled) {
			f.path = strings.TrimPrefix(imp, c.layout.edition.Module+"/") + "/own_" + path.Base(f.displayPath)
			c.checkDirectives(f)
			for _, spec := range f.ast.Imports {
				c.checkImport(p, f, spec)
			}
			found = append(found, f)
		}
	}
	return found
}

// studentCopy returns the folder of the student's version of a support package, such as labrpc, or nil.
func (c *checker) studentCopy(importPath string) *dir {
	if !strings.HasPrefix(importPath, c.layout.edition.Module+"/") {
		return nil
	}
	return c.folder.list(c.packageDir(importPath))
}

// parseStudentCopy is like studentCopy, but parses the package. It leaves out the files with errors.
func (c *checker) parseStudentCopy(importPath string) *pkg {
	d := c.studentCopy(importPath)
	if d == nil {
		return nil
	}

	p := &pkg{dir: d.path, importPath: importPath}
	for _, s := range d.sources {
		fset := token.NewFileSet()
		if parsed, err := parser.ParseFile(fset, s.name, s.src, parser.ParseComments); err == nil && s.readError == "" {
			displayPath := c.folder.displayPath(path.Join(d.path, s.name))
			p.files = append(p.files, &file{displayPath: displayPath, src: s.src, ast: parsed, fset: fset})
		}
	}
	return p
}

// namesAddedToTester returns the set of names that the student added to MIT's package tester, such as DPrintf. A name
// counts as added if the grader's version of the package lacks it, and if its file imports only allowed standard
// packages. None of MIT's original declarations meets both conditions.
func (c *checker) namesAddedToTester(importPath string) map[string]bool {
	if c.testerAdditions != nil {
		return c.testerAdditions
	}

	c.testerAdditions = make(map[string]bool)
	d := c.folder.list(c.packageDir(importPath))
	if d == nil {
		return nil
	}

	kit := namesIn(kitDir("tester"))
	needsMore := func(spec *ast.ImportSpec) bool {
		ok, _, _ := Allowed(unquote(spec.Path.Value))
		return !ok || unquote(spec.Path.Value) == "testing"
	}
	for _, s := range d.sources {
		f, err := parser.ParseFile(token.NewFileSet(), s.name, s.src, 0)
		if err != nil || slices.ContainsFunc(f.Imports, needsMore) {
			continue
		}
		for name := range f.Scope.Objects {
			_, replaced := kit[name]
			c.testerAdditions[name] = !replaced
		}
	}
	return c.testerAdditions
}

// extractAdditions returns reduced copies of the student's files in p. The grader replaces the package p with its own
// version (the kit), whose declared names are the keys of the map `kit`. The copies keep only the declarations that
// the server needs and the kit lacks.
func (c *checker) extractAdditions(p *pkg, kit map[string]string) []*file {
	declared := make(map[string]*helper)         // functions, types, variables and constants, by name
	methods := make(map[string][]*helper)        // methods of types that the kit lacks, by receiver type
	kitTypeMethods := make(map[string][]*helper) // extra methods of the kit's types, by method name
	for _, f := range p.files {
		for _, d := range f.ast.Decls {
			h := newHelper(f, d)
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv != nil {
				owner := receiverType(fn)
				if _, replaced := kit[owner]; !replaced {
					methods[owner] = append(methods[owner], h)
				} else if _, replaced := kit[owner+"."+fn.Name.Name]; !replaced && owner != persisterType {
					kitTypeMethods[fn.Name.Name] = append(kitTypeMethods[fn.Name.Name], h)
				}
			} else if _, replaced := kit[strings.Join(h.names, ",")]; !replaced {
				for _, n := range h.names {
					declared[n] = h
				}
			}
		}
	}
	dropCourseMethods(kitTypeMethods, kit)

	used := c.selectedNames(p.importPath)
	var wanted []*helper
	for n, h := range declared {
		if used[n] {
			wanted = append(wanted, h)
		}
	}
	for n, all := range kitTypeMethods {
		if used["."+n] {
			wanted = append(wanted, all...)
		}
	}

	kept := make(map[ast.Decl]bool)
	for _, h := range wanted {
		if all, ok := c.helperClosure(h, declared, methods, kitTypeMethods); ok {
			for _, h := range all {
				kept[h.decl] = true
			}
		}
	}

	var parts []*file
	for _, f := range p.files {
		decls := slices.DeleteFunc(slices.Clone(f.ast.Decls), func(d ast.Decl) bool { return !kept[d] })
		if len(decls) == 0 {
			continue
		}
		part := &file{displayPath: f.displayPath, src: f.blankAllExcept(decls), fset: token.NewFileSet()}
		part.ast = parse(part.fset, part.displayPath, part.src, &c.compileErrors)
		if part.ast != nil {
			parts = append(parts, part)
		}
	}
	return parts
}

// dropCourseMethods removes MIT's original methods from the map `methods`, which is keyed by method name. Only the
// methods that the student added remain. The map `kit` has a key "Type.member" for each field and method in the
// grader's version of the package.
//
// Checking which method names the server uses is not enough, because a name such as Call appears in every server. But
// MIT's methods access fields that the grader's types lack, while a student's helper only calls other methods. So a
// method is removed if it needs a field or method that its receiver won't have.
func dropCourseMethods(methods map[string][]*helper, kit map[string]string) {
	for changed := true; changed; {
		changed = false
		for name, all := range methods {
			left := slices.DeleteFunc(slices.Clone(all), func(h *helper) bool {
				fn := h.decl.(*ast.FuncDecl)
				return slices.ContainsFunc(receiverSelections(fn), func(member string) bool {
					_, ok := kit[receiverType(fn)+"."+member]
					added := func(h *helper) bool { return h.names[0] == receiverType(fn) }
					return !ok && !slices.ContainsFunc(methods[member], added)
				})
			})
			changed = changed || len(left) < len(all)
			methods[name] = left
		}
	}
}

// receiverSelections returns the names of the receiver's fields and methods that fn uses.
func receiverSelections(fn *ast.FuncDecl) []string {
	var names []string
	for sel := range nodes.Of[*ast.SelectorExpr](fn) {
		id, ok := sel.X.(*ast.Ident)
		if ok && id.Obj != nil && id.Obj.Decl == fn.Recv.List[0] {
			names = append(names, sel.Sel.Name)
		}
	}
	return names
}

// selectedNames returns the names that the student's code uses in selector expressions. Every expression x.Name adds
// the key ".Name". If x is the package with the given import path, such as labrpc, it also adds the key "Name".
func (c *checker) selectedNames(importPath string) map[string]bool {
	names := make(map[string]bool)
	for _, f := range c.ownSyntax() {
		local := ""
		for _, spec := range f.Imports {
			kit := kitName(strings.Trim(spec.Path.Value, "`\""))
			if kit != "" && c.kitPaths[kit] == importPath {
				local = importName(spec)
			}
		}

		for sel := range nodes.Of[*ast.SelectorExpr](f) {
			names["."+sel.Sel.Name] = true
			if local != "" && isIdent(sel.X, local) {
				names[sel.Sel.Name] = true
			}
		}
	}
	return names
}

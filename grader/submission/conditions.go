package submission

import (
	"go/ast"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A line of an adapter can end in a condition on the student's code. The line is left
// out unless the condition holds.
var (
	// ifDeclared requires the type of the line's composite literal.
	ifDeclared = regexp.MustCompile(`(?m)^.*?\b(\w+)\.(\w+)\{.*// if declared\n`)
	// ifGroup also works in the comment that lists the student's packages.
	ifGroup     = regexp.MustCompile(`(?m)^.*// if (\w+) uses a group of (\w+) instead of (\w+)\n`)
	ifVariables = regexp.MustCompile(`(?m)^.*// if (\w+) has variables\n`)
)

// keepIf replaces the lines whose condition doesn't hold by empty comments. holds gets
// the names in the condition.
func keepIf(src []byte, condition *regexp.Regexp, holds func(names []string) bool) []byte {
	return condition.ReplaceAllFunc(src, func(line []byte) []byte {
		if holds(condition.FindStringSubmatch(string(line))[1:]) {
			return line
		}
		return []byte("//\n")
	})
}

// packageImports reports whether the student's package from imports the package to.
func (l *layout) packageImports(f *folder, from, to string) bool {
	dir := l.findPackage(f, from)
	return dir != "" && slices.ContainsFunc(importsOf(f.list(dir)), func(imp string) bool {
		return strings.TrimSuffix(path.Base(imp), "1") == to
	})
}

// namesOneServer reports whether a package calls tester.ServerName, and only for server
// 0. It couldn't find the leader of a group.
func (l *layout) namesOneServer(f *folder, pkgName string) bool {
	first, others := false, false
	for _, s := range f.list(l.findPackage(f, pkgName)).sources {
		file := parseQuietly(s)
		if file == nil {
			continue
		}
		for n := range ast.Preorder(file) {
			call, ok := n.(*ast.CallExpr)
			if !ok || len(call.Args) != 2 {
				continue
			}
			if sel, ok := call.Fun.(*ast.SelectorExpr); ok && sel.Sel.Name == "ServerName" {
				lit, ok := call.Args[1].(*ast.BasicLit)
				zero := ok && lit.Value == "0"
				first = first || zero
				others = others || !zero
			}
		}
	}
	return first && !others
}

// declaresType reports whether one of the lab's packages declares a type.
func (c *checker) declaresType(pkgName, name string) bool {
	for _, p := range c.layout.packages {
		if p.name == pkgName {
			decl, _ := c.pkg(p.importPath).findType(name)
			return decl != nil
		}
	}
	return false
}

// hasVariables reports whether there is a package variable in one of the lab's
// packages, or in a package of the student that it depends on.
func (c *checker) hasVariables(pkgName string) bool {
	seen := make(map[string]bool)
	var visit func(importPath string) bool
	visit = func(importPath string) bool {
		i := slices.IndexFunc(c.pkgs, func(p *pkg) bool { return p.importPath == importPath && p.module == nil })
		if i < 0 || seen[importPath] {
			return false
		}
		seen[importPath] = true
		for _, f := range c.pkgs[i].files {
			for _, o := range f.ast.Scope.Objects {
				if o.Kind == ast.Var {
					return true
				}
			}
		}
		return slices.ContainsFunc(c.pkgs[i].imports, func(e importEdge) bool { return visit(e.to) })
	}
	return visit(c.studentImport(pkgName))
}

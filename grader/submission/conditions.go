package submission

// This file evaluates the conditional lines in a lab's adapter, which is the package main that calls the student's
// code. A line can end in a comment with a condition on the student's code, and is compiled only if the condition
// holds.

import (
	"go/ast"
	gotypes "go/types"
	"path"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

var (
	// ifDeclared matches a line such as "guest.Register(rsm.Op{}) // if declared". The line is kept if the student's
	// package rsm declares the type Op.
	ifDeclared = regexp.MustCompile(`(?m)^.*?\b(\w+)\.(\w+)\{.*// if declared\n`)

	// ifGroup matches a condition such as "// if shardctrler uses a group of kvraft instead of kvsrv". The line is
	// kept if shardctrler is a client of the replicated service kvraft, and not of the single server kvsrv. This
	// condition also works in the doc comment of the lab's package main, which lists the required packages.
	ifGroup = regexp.MustCompile(`(?m)^.*// if (\w+) uses a group of (\w+) instead of (\w+)\n`)

	// ifVariables matches a condition such as "// if lock has variables". The line is kept if there is a package
	// variable in package lock, or in one of its dependencies within the student's module.
	ifVariables = regexp.MustCompile(`(?m)^.*// if (\w+) has variables\n`)

	// ifWrappable matches the condition "// if Raft can be wrapped". The line is kept if the student's code has no type
	// assertion that a wrapper around its Raft could break, such as rsm.rf.(*raft.Raft).
	ifWrappable = regexp.MustCompile(`(?m)^.*// if Raft can be wrapped\n`)
)

// keepIf returns src without the conditional lines whose condition is false. For each line that matches `condition`,
// it passes the captured names to the callback `holds`. If the result is false, the line becomes an empty comment.
func keepIf(src []byte, condition *regexp.Regexp, holds func(names []string) bool) []byte {
	return condition.ReplaceAllFunc(src, func(line []byte) []byte {
		if holds(condition.FindStringSubmatch(string(line))[1:]) {
			return line
		}
		return []byte("//\n")
	})
}

// packageImports reports whether one of the student's packages imports another. The parameters from and to name the
// importing and the imported package, such as "shardctrler" and "kvraft".
func (l *layout) packageImports(f *folder, from, to string) bool {
	dir := l.findPackage(f, from)
	return dir != "" && slices.ContainsFunc(importsOf(f.list(dir)), func(imp string) bool {
		return courseyear.Package(path.Base(imp)) == to
	})
}

// namesOneServer reports whether the named package calls tester.ServerName, and always passes the server index 0. A
// client that knows only server 0 could not find the leader of a replicated group, so it must expect a single server.
func (l *layout) namesOneServer(f *folder, pkgName string) bool {
	first, others := false, false
	for _, s := range f.list(l.findPackage(f, pkgName)).sources {
		for call := range nodes.Of[*ast.CallExpr](parseQuietly(s)) {
			if sel, ok := call.Fun.(*ast.SelectorExpr); ok && sel.Sel.Name == "ServerName" && len(call.Args) == 2 {
				lit, ok := call.Args[1].(*ast.BasicLit)
				zero := ok && lit.Value == "0"
				first = first || zero
				others = others || !zero
			}
		}
	}
	return first && !others
}

// declaresType reports whether the student's package pkgName declares the named type.
func (c *checker) declaresType(pkgName, name string) bool {
	for _, p := range c.layout.packages {
		if p.name == pkgName {
			decl, _ := c.pkg(p.importPath).findType(name)
			return decl != nil
		}
	}
	return false
}

// hasVariables reports whether the package pkgName, or any package in the student's module that it depends on,
// declares a package variable.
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

// ownSyntax returns the parsed files of the student's module.
func (c *checker) ownSyntax() (files []*ast.File) {
	for _, p := range c.pkgs {
		for _, f := range p.files {
			if p.module == nil {
				files = append(files, f.ast)
			}
		}
	}
	return files
}

// mayAssertRaft reports whether a type assertion or a type switch names a type that a Raft could have.
func mayAssertRaft(files []*ast.File) bool {
	var asserted []ast.Expr
	likeRaft := map[string]bool{"Raft": true}
	for _, file := range files {
		for n := range ast.Preorder(file) {
			switch n := n.(type) {
			case *ast.TypeAssertExpr:
				asserted = append(asserted, n.Type)
			case *ast.TypeSwitchStmt:
				for _, clause := range n.Body.List {
					asserted = append(asserted, clause.(*ast.CaseClause).List...)
				}
			case *ast.TypeSpec:
				likeRaft[n.Name.Name] = likeRaft[n.Name.Name] || mayBringMethods(n.Type, nil)
			case *ast.FuncDecl:
				if n.Recv != nil && n.Name.Name == "GetState" {
					likeRaft[receiverType(n)] = true
				}
			}
		}
	}

	plain := make(map[string]bool)
	for name, like := range likeRaft {
		plain[name] = !like
	}
	return slices.ContainsFunc(asserted, func(t ast.Expr) bool { return mayBringMethods(t, plain) })
}

// mayBringMethods reports whether a type may have Raft's methods. The names in `plain` are known to lack them.
func mayBringMethods(t ast.Expr, plain map[string]bool) bool {
	switch t := t.(type) {
	case nil, *ast.ArrayType, *ast.MapType, *ast.ChanType, *ast.FuncType: // nil stands for x.(type)
		return false
	case *ast.StarExpr:
		return mayBringMethods(t.X, plain)
	case *ast.SelectorExpr:
		return !plain[t.Sel.Name]
	case *ast.Ident:
		return !plain[t.Name] && gotypes.Universe.Lookup(t.Name) == nil
	case *ast.StructType:
		return hasEmbeddedField(t)
	}
	return true
}

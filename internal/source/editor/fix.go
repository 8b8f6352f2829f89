package editor

import (
	"go/ast"
	"go/token"
	"path"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

// A Fix is a quick fix: a list of edits that resolves the compile error at File, Line and Col.
type Fix struct {
	File  string    `json:"file"`
	Line  int       `json:"line"` // starts at 1
	Col   int       `json:"col"`  // counts bytes, and starts at 1
	Title i18n.Text `json:"title"`
	Edits []Edit    `json:"edits"`
}

// Fixes returns the fixes for unused imports, unused variables and missing imports.
func (w *Workspace) Fixes(texts Files) []Fix {
	f := w.open(texts)
	fixes := []Fix{}
	for _, p := range f.loadAll() {
		for _, e := range p.errors {
			at := f.fset.PositionFor(e.Pos, false)
			x := f.parsed[at.Filename]
			add := func(title i18n.Text, edit Edit) {
				fix := Fix{File: at.Filename, Line: at.Line, Col: at.Column, Title: title, Edits: []Edit{edit}}
				fixes = append(fixes, fix)
			}

			switch {
			case strings.HasSuffix(e.Msg, "imported and not used"), strings.Contains(e.Msg, `" imported as `):
				if edit, ok := x.removeImport(e.Pos); ok {
					add(i18n.New("Remove the import", "删除这个导入"), edit)
				}
			case strings.Contains(e.Msg, "declared and not used"):
				if edit, ok := f.removeVariable(x, e.Pos); ok {
					add(i18n.New("Remove the variable", "删除这个变量"), edit)
				}
			case strings.HasPrefix(e.Msg, "undefined: "):
				for _, imp := range f.missingImports(x, e.Pos) {
					if edit := x.addImport(imp); edit != nil {
						add(i18n.Sprintf("Import %s", "导入 %s", imp), *edit)
					}
				}
			}
		}
	}
	return fixes
}

// missingImports returns the import paths that would resolve the undefined name at pos. For rand.Intn, these are the
// packages called rand that export Intn.
func (f *folder) missingImports(x *file, pos token.Pos) []string {
	id, parents := findLeaf[*ast.Ident](x, x.offset(pos))
	if id == nil {
		return nil
	}
	sel, ok := parents[0].(*ast.SelectorExpr)
	if !ok || sel.X != id {
		return nil
	}

	var found []string
	for _, imp := range f.packagesNamed(id.Name) {
		p := f.importPackage(imp, path.Dir(x.name))
		if p != nil && sel.Sel.IsExported() && p.Scope().Lookup(sel.Sel.Name) != nil {
			found = append(found, imp)
		}
	}
	return found
}

// removeImport returns the edit that deletes the import at pos.
func (x *file) removeImport(pos token.Pos) (Edit, bool) {
	for _, d := range x.ast.Decls {
		g, ok := d.(*ast.GenDecl)
		if !ok || g.Tok != token.IMPORT || pos < g.Pos() || g.End() < pos {
			continue
		}
		if len(g.Specs) == 1 {
			return x.removeNode(g), true
		}
		for _, s := range g.Specs {
			if s.Pos() <= pos && pos <= s.End() {
				return x.removeNode(s), true
			}
		}
	}
	return Edit{}, false
}

// removeNode returns the edit that deletes n. If n is alone on its lines, the edit deletes the whole lines.
func (x *file) removeNode(n ast.Node) Edit {
	from := x.offset(n.Pos())
	to := x.offset(n.End())

	start := strings.LastIndexByte(x.text[:from], '\n') + 1
	end := len(x.text)
	if i := strings.IndexByte(x.text[to:], '\n'); i >= 0 {
		end = to + i + 1
	}
	if strings.TrimSpace(x.text[start:from]+x.text[to:end]) == "" {
		from, to = start, end
	}
	return Edit{File: x.name, From: from, To: to}
}

// removeVariable returns the edit that removes the unused variable declared at pos. The initializer stays if it may
// have side effects: "x := f()" becomes "_ = f()".
func (f *folder) removeVariable(x *file, pos token.Pos) (Edit, bool) {
	id, parents := findLeaf[*ast.Ident](x, x.offset(pos))
	// The declaration must be the variable's only occurrence, because a later assignment would no longer compile.
	if id == nil || len(f.findUses(pos)) != 1 {
		return Edit{}, false
	}

	blank := x.edit(id.Pos(), id.End(), "_")
	switch n := parents[0].(type) {
	case *ast.AssignStmt:
		// "switch x := v.(type)" becomes "switch v.(type)".
		if _, ok := parents[1].(*ast.TypeSwitchStmt); ok {
			return x.edit(id.Pos(), n.Rhs[0].Pos(), ""), true
		}
		if len(n.Lhs) == 1 {
			if _, inBlock := parents[1].(*ast.BlockStmt); inBlock && isPure(n.Rhs[0]) {
				return x.removeNode(n), true
			}
			return x.edit(id.Pos(), n.TokPos+token.Pos(len(":=")), "_ ="), true
		}

		declaresOthers := false
		for _, l := range n.Lhs {
			other, ok := l.(*ast.Ident)
			declaresOthers = declaresOthers || (ok && other != id && other.Name != "_" && f.isDefinition(x, other))
		}
		if !declaresOthers {
			// := needs at least one new variable, so "x, err := f()" becomes "_, err = f()".
			text := x.text[x.offset(id.End()):x.offset(n.TokPos)]
			return x.edit(id.Pos(), n.TokPos+token.Pos(len(":=")), "_"+text+"="), true
		}
		return blank, true
	case *ast.RangeStmt:
		switch {
		case n.Value == id && isBlank(n.Key), n.Key == id && (n.Value == nil || isBlank(n.Value)):
			// "for _, x := range s" and "for x := range s" become "for range s".
			return x.edit(n.Key.Pos(), n.Range, ""), true
		case n.Value == id:
			// "for i, x := range s" becomes "for i := range s".
			return x.edit(n.Key.End(), id.End(), ""), true
		}
		return blank, true
	case *ast.ValueSpec:
		decl, ok := parents[1].(*ast.GenDecl)
		if ok && len(n.Names) == 1 && len(decl.Specs) == 1 && (len(n.Values) == 0 || isPure(n.Values[0])) {
			return x.removeNode(decl), true
		}
		return blank, true
	}
	return Edit{}, false
}

// isDefinition reports whether id declares a new name instead of referring to an existing one.
func (f *folder) isDefinition(x *file, id *ast.Ident) bool {
	p := f.load(path.Dir(x.name))
	return p.info.Defs[id] != nil
}

func isBlank(e ast.Expr) bool {
	id, ok := e.(*ast.Ident)
	return ok && id.Name == "_"
}

// isPure reports whether e is safe to delete. Calls and receives are unsafe, because they may have side effects.
// Indexing, slicing, dereferences and type assertions are unsafe, because they may panic.
func isPure(e ast.Expr) bool {
	pure := true
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr, *ast.IndexExpr, *ast.StarExpr, *ast.TypeAssertExpr, *ast.SliceExpr:
			pure = false
		case *ast.UnaryExpr:
			pure = pure && n.Op != token.ARROW
		}
		return pure
	})
	return pure
}

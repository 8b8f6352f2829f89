package editor

// This file resolves the identifier at the cursor, and implements hover and go to definition.

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/format"
	"go/token"
	"go/types"
	"slices"
	"time"
)

// Hover is the content of the tooltip for an identifier.
type Hover struct {
	From int    `json:"from"` // From and To are the byte offsets of the identifier
	To   int    `json:"to"`
	Code string `json:"code"` // the identifier's declaration, without a function body
	Doc  string `json:"doc,omitempty"`
}

// Hover describes the identifier at the given byte offset in the named file. It returns nil if there is no identifier,
// or if the identifier is undefined.
func (w *Workspace) Hover(texts Files, name string, at int) *Hover {
	f := w.open(texts)
	x, p, ok := f.file(name)
	if !ok {
		return nil
	}

	id, _ := findLeaf[*ast.Ident](x, at)
	if id == nil {
		return nil
	}
	o := p.info.ObjectOf(id)
	if o == nil {
		return nil
	}
	return &Hover{From: x.offset(id.Pos()), To: x.offset(id.End()), Code: p.describe(o), Doc: f.doc(o)}
}

// describe formats the declaration of o for a tooltip, such as "const pause untyped int = 3".
func (p *pkg) describe(o types.Object) string {
	text := types.ObjectString(o, p.qualify)
	switch o := o.(type) {
	case *types.Const:
		return fmt.Sprintf("%s = %s", text, formatConstant(o))
	case *types.TypeName:
		// gofmt puts each field of a struct on a separate line.
		if src, err := format.Source([]byte(text)); err == nil {
			return string(src)
		}
	}
	return text
}

// formatConstant formats the value of c. A time.Duration is shown with its unit, such as "150ms".
func formatConstant(c *types.Const) string {
	if c.Type().String() == "time.Duration" && c.Val().Kind() == constant.Int {
		n, _ := constant.Int64Val(c.Val())
		return time.Duration(n).String()
	}
	return c.Val().String()
}

// qualify is a types.Qualifier that prefixes names from other packages with the package's name, as in sync.Mutex.
func (p *pkg) qualify(other *types.Package) string {
	if other == p.types {
		return ""
	}
	return other.Name()
}

// A Place is a line in one of the student's files. Lines are numbered from 1.
type Place struct {
	File string `json:"file"`
	Line int    `json:"line"`
}

// Definition looks up the identifier at the given byte offset in the named file, and returns the line that declares
// it. The result is nil if the declaration is not in the student's files.
func (w *Workspace) Definition(texts Files, name string, at int) *Place {
	f := w.open(texts)
	_, _, _, decl := f.resolveAt(name, at)
	return f.place(decl)
}

// resolveAt returns the named file, its package, the identifier at the given byte offset, and the position of that
// identifier's declaration. Results that don't exist are nil or token.NoPos.
func (f *folder) resolveAt(name string, at int) (*file, *pkg, *ast.Ident, token.Pos) {
	x, p, ok := f.file(name)
	if !ok {
		return nil, nil, nil, token.NoPos
	}
	id, parents := findLeaf[*ast.Ident](x, at)
	if id == nil {
		return x, p, nil, token.NoPos
	}
	return x, p, id, f.declarationPos(p, id, parents[0])
}

// place converts pos to a file name and line. It returns nil if pos is not in one of the student's files.
func (f *folder) place(pos token.Pos) *Place {
	tok := f.fset.File(pos)
	if tok == nil || tok.Name()[0] == '/' || f.parsed[tok.Name()].tok != tok {
		return nil
	}
	return &Place{tok.Name(), tok.PositionFor(pos, false).Line}
}

// declarationPos returns the position of id's declaration. The result is token.NoPos if the declaration is outside of
// the student's files and Workspace.Stubs. parent is the node that contains id.
//
// Callers compare these positions to decide whether two identifiers mean the same thing. Comparing objects would fail
// for the variable of a type switch, for which go/types creates a separate object in each case clause.
func (f *folder) declarationPos(p *pkg, id *ast.Ident, parent ast.Node) token.Pos {
	if o := p.info.ObjectOf(id); o != nil {
		if f.findPackage(o.Pkg()) == nil {
			return token.NoPos
		}
		return o.Pos()
	}

	// The x in "switch x := v.(type)" is a definition without an object.
	if _, isSwitch := p.info.Defs[id]; isSwitch {
		if _, ok := parent.(*ast.AssignStmt); ok {
			return id.Pos()
		}
	}
	return token.NoPos
}

// findPackage returns the loaded package that corresponds to t. Only the student's packages and Workspace.Stubs are
// loaded, so the result is nil for a package of the standard library.
func (f *folder) findPackage(t *types.Package) *pkg {
	for _, p := range f.loaded {
		if p != nil && p.types == t {
			return p
		}
	}
	return nil
}

// findLeaf returns the node of type T that contains the given byte offset or ends there. T is the type of an
// identifier or a literal. findLeaf also returns the enclosing nodes, innermost first. Both results are nil if there
// is no such node.
func findLeaf[T interface {
	comparable
	ast.Node
}](x *file, at int) (T, []ast.Node) {
	var found T
	var parents []ast.Node
	pos := x.pos(at)
	ast.PreorderStack(x.ast, nil, func(n ast.Node, stack []ast.Node) bool {
		if t, ok := n.(T); ok && t.Pos() <= pos && pos <= t.End() && parents == nil {
			found = t
			parents = slices.Clone(stack)
			slices.Reverse(parents)
		}
		return true
	})
	return found, parents
}

// isName reports whether s is a valid identifier other than the blank identifier.
func isName(s string) bool { return token.IsIdentifier(s) && s != "_" }

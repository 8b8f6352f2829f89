package editor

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

// Hover says what a name means.
type Hover struct {
	From int    `json:"from"` // of the name
	To   int    `json:"to"`
	Code string `json:"code"` // its declaration, without a body
	Doc  string `json:"doc,omitempty"`
}

// Hover returns what the name at a position means, or nil.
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
	return &Hover{x.offset(id.Pos()), x.offset(id.End()), p.describe(o), f.doc(o)}
}

// describe returns an object's declaration as a reader of the package writes it.
func (p *pkg) describe(o types.Object) string {
	text := types.ObjectString(o, p.qualify)
	switch o := o.(type) {
	case *types.Const:
		return fmt.Sprintf("%s = %s", text, formatConstant(o))
	case *types.TypeName:
		if src, err := format.Source([]byte(text)); err == nil { // fields stand below one another
			return string(src)
		}
	}
	return text
}

func formatConstant(c *types.Const) string {
	if c.Type().String() == "time.Duration" && c.Val().Kind() == constant.Int {
		n, _ := constant.Int64Val(c.Val())
		return time.Duration(n).String()
	}
	return c.Val().String()
}

// qualify names other packages by their names.
func (p *pkg) qualify(other *types.Package) string {
	if other == p.types {
		return ""
	}
	return other.Name()
}

// A Place is a line of a file, from 1.
type Place struct {
	File string `json:"file"`
	Line int    `json:"line"`
}

// Definition returns where the name at a position is declared, or nil if that is not in
// the folder.
func (w *Workspace) Definition(texts Files, name string, at int) *Place {
	f := w.open(texts)
	_, _, _, decl := f.resolveAt(name, at)
	return f.place(decl)
}

// resolveAt returns the name at a position, and where it is declared: NoPos if there is
// no name.
func (f *folder) resolveAt(name string, at int) (*file, *pkg, *ast.Ident, token.Pos) {
	x, p, ok := f.file(name)
	if !ok {
		return nil, nil, nil, token.NoPos
	}
	id, parents := findLeaf[*ast.Ident](x, at)
	if id == nil {
		return x, p, nil, token.NoPos
	}
	return x, p, id, f.declarationPos(p, id, parents)
}

// place returns the line of a position in the student's files, or nil.
func (f *folder) place(pos token.Pos) *Place {
	tok := f.fset.File(pos)
	if tok == nil || tok.Name()[0] == '/' || f.parsed[tok.Name()].tok != tok {
		return nil
	}
	return &Place{tok.Name(), tok.PositionFor(pos, false).Line}
}

// declarationPos returns where a name is declared, or NoPos if that is not in the folder or the
// stubs. The place identifies what the name means. In a type switch, each case has another
// object for the same variable.
func (f *folder) declarationPos(p *pkg, id *ast.Ident, parents []ast.Node) token.Pos {
	if o := p.info.ObjectOf(id); o != nil {
		if f.findPackage(o.Pkg()) == nil {
			return token.NoPos
		}
		return o.Pos()
	}
	if _, isSwitch := p.info.Defs[id]; isSwitch && len(parents) > 0 {
		if _, ok := parents[0].(*ast.AssignStmt); ok {
			return id.Pos()
		}
	}
	return token.NoPos
}

// findPackage returns a package of the folder or the stubs, or nil if it is the library's.
func (f *folder) findPackage(t *types.Package) *pkg {
	for _, p := range f.loaded {
		if p != nil && p.types == t {
			return p
		}
	}
	return nil
}

// findLeaf returns the identifier or literal that touches a position, and the nodes around it
// from the inside out.
func findLeaf[T interface {
	comparable
	ast.Node
}](x *file, at int) (T, []ast.Node) {
	var found T
	var parents, stack []ast.Node
	pos := x.pos(at)
	ast.Inspect(x.ast, func(n ast.Node) bool {
		if n == nil {
			stack = stack[:len(stack)-1]
			return true
		}
		if t, ok := n.(T); ok && t.Pos() <= pos && pos <= t.End() && parents == nil {
			found, parents = t, slices.Clone(stack)
			slices.Reverse(parents)
		}
		stack = append(stack, n)
		return true
	})
	return found, parents
}

// isName reports whether s can be the name of something.
func isName(s string) bool { return token.IsIdentifier(s) && s != "_" }

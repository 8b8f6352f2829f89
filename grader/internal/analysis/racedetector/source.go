package racedetector

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/sandbox/host/instrument"
)

// source is what the student's files say about variables. Files have their compiled names.
type source struct {
	fset  *token.FileSet
	info  types.Info
	files map[string]*sourceFile
	// structs has the usual name of each struct's receiver, or "", by its shape.
	structs map[string]string
	shapes  map[types.Object]string // of the struct that has a field
}

type sourceFile struct {
	syntax   *ast.File
	lines    []string
	mentions []mention
}

// maxNesting limits the work for each node. No code that a person writes is that deep.
const maxNesting = 200

// parse reads the files. Their imports stay unknown, so only a package's own variables get types.
func parse(files []File) *source {
	s := &source{
		fset: token.NewFileSet(), files: map[string]*sourceFile{}, structs: map[string]string{}, shapes: map[types.Object]string{},
		info: types.Info{
			Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
		},
	}
	packages := map[string][]*ast.File{}
	for _, f := range files {
		// The file has compiled, and even after an error there is a tree.
		syntax, _ := parser.ParseFile(s.fset, f.Compiled, string(f.Data), parser.SkipObjectResolution)
		s.files[f.Compiled] = &sourceFile{syntax: syntax, lines: strings.Split(string(f.Data), "\n")}
		packages[path.Dir(f.Compiled)] = append(packages[path.Dir(f.Compiled)], syntax)
	}
	for dir, syntax := range packages {
		(&types.Config{Error: func(error) {}}).Check(dir, s.fset, syntax, &s.info)
	}
	for _, f := range files {
		file := s.files[f.Compiled]
		ast.PreorderStack(file.syntax, nil, func(n ast.Node, outer []ast.Node) bool {
			if len(outer) > maxNesting {
				return false
			}
			s.addStruct(n)
			if m, ok := s.mentionOf(n, outer); ok {
				file.mentions = append(file.mentions, m)
			}
			return true
		})
	}
	return s
}

// addStruct notes the struct that n declares, or has as its receiver.
func (s *source) addStruct(n ast.Node) {
	var t types.Type
	receiver := ""
	switch n := n.(type) {
	case *ast.StructType:
		t = s.typeOf(n)
	case *ast.FuncDecl:
		if n.Recv.NumFields() == 1 && len(n.Recv.List[0].Names) == 1 {
			t = s.typeOf(n.Recv.List[0].Type)
			receiver = n.Recv.List[0].Names[0].Name
		}
	}
	if p, ok := t.(*types.Pointer); ok {
		t = p.Elem().Underlying()
	}
	fields, ok := t.(*types.Struct)
	if !ok {
		return
	}
	var names []string
	for f := range fields.Fields() {
		names = append(names, f.Name())
	}
	shape := shapeOf(names)
	for f := range fields.Fields() {
		s.shapes[f] = shape
	}
	if s.structs[shape] == "" {
		s.structs[shape] = receiver
	}
}

func (s *source) declares(shape string) bool { _, ok := s.structs[shape]; return ok }

// typeOf returns the underlying type of an expression, or nil if it comes from an import.
func (s *source) typeOf(e ast.Expr) types.Type {
	if t := s.info.TypeOf(e); t != nil && t.Underlying() != types.Typ[types.Invalid] {
		return t.Underlying()
	}
	return nil
}

func (s *source) line(pos token.Pos) int { return s.fset.PositionFor(pos, false).Line }

// A span has the first and the last of some lines.
type span struct{ first, last int }

func (s span) contains(line int) bool { return s.first <= line && line <= s.last }

func (s *source) span(n ast.Node) span { return span{s.line(n.Pos()), s.line(n.End())} }

// Limits for the student's texts in a report, in bytes.
const (
	maxText = 160
	maxName = 60
)

func clip(text string, n int) string {
	if len(text) <= n {
		return text
	}
	return strings.ToValidUTF8(text[:n], "") + "…"
}

// text returns a line without its indentation.
func (s *source) text(l instrument.Line) string {
	if f := s.files[l.File]; f != nil && 0 < l.Line && l.Line <= len(f.lines) {
		return clip(strings.TrimSpace(f.lines[l.Line-1]), maxText)
	}
	return ""
}

// nodesAt returns the nodes that have a part in a line, the outer ones first.
func (s *source) nodesAt(l instrument.Line) (list []ast.Node) {
	if f := s.files[l.File]; f != nil {
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			inLine := n != nil && s.span(n).contains(l.Line)
			if inLine {
				list = append(list, n)
			}
			return inLine
		})
	}
	return list
}

// lockAt returns the lock that a line takes, or "".
func (s *source) lockAt(l instrument.Line) string {
	for _, n := range s.nodesAt(l) {
		if method, ok := n.(*ast.SelectorExpr); ok && strings.HasSuffix(method.Sel.Name, "Lock") {
			return clip(types.ExprString(method.X), maxName)
		}
	}
	return ""
}

// assignedAt returns the variables that a line declares or sets. One of them gets the memory that the line allocates.
func (s *source) assignedAt(l instrument.Line) (list []ast.Expr) {
	var parameters []ast.Expr // they come last, because few are in the heap
	add := func(to *[]ast.Expr, names []*ast.Ident) {
		for _, name := range names {
			*to = append(*to, name)
		}
	}
	for _, n := range s.nodesAt(l) {
		if s.line(n.Pos()) != l.Line {
			continue
		}
		switch n := n.(type) {
		case *ast.AssignStmt:
			list = append(list, n.Lhs...)
		case *ast.RangeStmt:
			list = append(list, n.Key, n.Value)
		case *ast.KeyValueExpr:
			list = append(list, n.Key)
		case *ast.ValueSpec:
			add(&list, n.Names)
		case *ast.Field:
			add(&parameters, n.Names)
		}
	}
	list = append(list, parameters...)
	return slices.DeleteFunc(list, func(e ast.Expr) bool { return nameIn(e) == nil || nameIn(e).Name == "_" })
}

// nameIn returns the last name in x, rf.x, rf.x[i] or *x. It returns nil for other expressions.
func nameIn(e ast.Expr) *ast.Ident {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return e
	case *ast.SelectorExpr:
		return e.Sel
	case *ast.IndexExpr:
		return nameIn(e.X)
	case *ast.SliceExpr:
		return nameIn(e.X)
	case *ast.StarExpr:
		return nameIn(e.X)
	}
	return nil
}

// baseOf returns the first name in such an expression, or nil.
func baseOf(e ast.Expr) *ast.Ident {
	for n := range ast.Preorder(e) {
		if name, ok := n.(*ast.Ident); ok {
			return name
		}
	}
	return nil
}

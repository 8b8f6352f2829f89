package racedetector

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
)

// source is the student's parsed and type-checked code, from which race reports take their names and lines. A struct
// type is identified by its shape: the list of its field names, such as "Term,Command".
type source struct {
	fset  *token.FileSet
	info  types.Info
	files map[string]*sourceFile // keyed by SourceFile.Module
	// structs has a key for each declared struct: its field names, such as "Term,Command". The value is the receiver
	// name in the struct's methods, such as "rf", or "" if there is none.
	structs map[string]string
	shapes  map[types.Object]string // maps each field to the shape of its struct
}

type sourceFile struct {
	syntax   *ast.File
	lines    []string
	mentions []mention // the expressions that read or write variables, in source order
}

// maxNesting is the depth at which parse stops descending into a syntax tree, which bounds the work for each node.
// Handwritten code is never that deep.
const maxNesting = 200

// parse parses and type-checks the files. It does not load their imports, so imported types stay unknown.
func parse(files []SourceFile) *source {
	s := &source{
		fset:    token.NewFileSet(),
		files:   map[string]*sourceFile{},
		structs: map[string]string{},
		shapes:  map[types.Object]string{},
		info: types.Info{
			Types: map[ast.Expr]types.TypeAndValue{},
			Defs:  map[*ast.Ident]types.Object{},
			Uses:  map[*ast.Ident]types.Object{},
		},
	}

	packages := map[string][]*ast.File{}
	for _, f := range files {
		// The error can be ignored: the file already compiled, and ParseFile returns a tree even after an error.
		syntax, _ := parser.ParseFile(s.fset, f.Module, string(f.Data), parser.SkipObjectResolution)
		s.files[f.Module] = &sourceFile{syntax: syntax, lines: strings.Split(string(f.Data), "\n")}
		packages[path.Dir(f.Module)] = append(packages[path.Dir(f.Module)], syntax)
	}
	for dir, syntax := range packages {
		(&types.Config{Error: func(error) {}}).Check(dir, s.fset, syntax, &s.info)
	}

	for _, f := range files {
		file := s.files[f.Module]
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

// addStruct updates s.structs and s.shapes if n is a struct type or a method of a struct.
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

// declares reports whether the student's code declares a struct with the given field names, such as "Term,Command".
func (s *source) declares(shape string) bool { _, ok := s.structs[shape]; return ok }

// typeOf returns the underlying type of an expression, or nil if the type is unknown because it is imported.
func (s *source) typeOf(e ast.Expr) types.Type {
	if t := s.info.TypeOf(e); t != nil && t.Underlying() != types.Typ[types.Invalid] {
		return t.Underlying()
	}
	return nil
}

func (s *source) line(pos token.Pos) int { return s.fset.PositionFor(pos, false).Line }

// A span is an inclusive range of line numbers.
type span struct{ first, last int }

func (s span) contains(line int) bool { return s.first <= line && line <= s.last }

func (s *source) span(n ast.Node) span { return span{s.line(n.Pos()), s.line(n.End())} }

// The maximum lengths of a source line and of a name in a report, in bytes.
const (
	maxText = 160
	maxName = 60
)

// clip cuts a text that is longer than n bytes, and marks the cut with an ellipsis.
func clip(text string, n int) string {
	if len(text) <= n {
		return text
	}
	return strings.ToValidUTF8(text[:n], "") + "…"
}

// text returns the source text of a line without its indentation, or "" if the line does not exist.
func (s *source) text(l instrument.Line) string {
	if f := s.files[l.File]; f != nil && 0 < l.Line && l.Line <= len(f.lines) {
		return clip(strings.TrimSpace(f.lines[l.Line-1]), maxText)
	}
	return ""
}

// nodesAt returns the syntax nodes that overlap a line, the outer ones first.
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

// lockAt returns the name of the lock that a line takes, such as "rf.mu" for rf.mu.Lock(), or "".
func (s *source) lockAt(l instrument.Line) string {
	for _, n := range s.nodesAt(l) {
		if method, ok := n.(*ast.SelectorExpr); ok && strings.HasSuffix(method.Sel.Name, "Lock") {
			return clip(types.ExprString(method.X), maxName)
		}
	}
	return ""
}

// assignedAt returns the variables that a line declares or assigns. They help to name memory in a report: a slice that
// was allocated by "rf.log = make(...)" can be called rf.log.
func (s *source) assignedAt(l instrument.Line) (list []ast.Expr) {
	var parameters []ast.Expr // listed last, because parameters rarely live on the heap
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

// nameIn returns the identifier x in an expression such as x, rf.x, rf.x[i], x[i:] or *x, and otherwise nil.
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

// baseOf returns the first identifier in an expression, such as rf in rf.log[i], or nil.
func baseOf(e ast.Expr) *ast.Ident {
	for n := range ast.Preorder(e) {
		if name, ok := n.(*ast.Ident); ok {
			return name
		}
	}
	return nil
}

// A SourceFile is one of the student's files.
type SourceFile struct {
	Path   string // relative to the student's folder
	Module string // the file's name in stack traces, such as 6.5840/raft1/raft.go
	Data   []byte
}

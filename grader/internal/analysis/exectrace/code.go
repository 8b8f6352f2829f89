package exectrace

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/sandbox/host/instrument"
)

// A File is one of the student's files.
type File struct {
	Path     string // in the student's folder
	Compiled string // in stack traces
	Data     []byte
}

// Code is the student's source code.
type Code struct {
	Statements []*Statement
	// Globals has the constants and variables of the packages, by name.
	Globals map[string]*ast.ValueSpec
	// Constants has the const declarations of the packages.
	Constants []*ast.GenDecl
	// Structs has the fields of each struct type, by its name.
	Structs map[string][]*ast.Ident
	// Channels has the type of the elements of each field or parameter that is a channel, by name.
	Channels map[string]string

	fset         *token.FileSet
	text         map[string][]string            // by path
	byLine       map[instrument.Line]*Statement // by path, and by the compiled name
	oneLiners    map[instrument.Line]*Statement // those in the first line of a function
	blocks       [][]*Statement
	goStatements []*Statement // for each block, the go statement in which its function begins, or nil
}

// Parse reads the files. It skips those with errors.
func Parse(files []File) *Code {
	c := &Code{
		Globals: map[string]*ast.ValueSpec{}, Structs: map[string][]*ast.Ident{}, Channels: map[string]string{},
		oneLiners: map[instrument.Line]*Statement{},
		fset:      token.NewFileSet(), text: map[string][]string{}, byLine: map[instrument.Line]*Statement{},
	}
	for _, f := range files {
		file, err := parser.ParseFile(c.fset, f.Path, f.Data, parser.SkipObjectResolution)
		if err != nil {
			continue
		}
		c.text[f.Path] = strings.Split(string(f.Data), "\n")
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				c.addChannels(n.Type.Params)
				if n.Body != nil {
					scope{Code: c, file: f, function: n}.addBody(n.Body)
				}
				return false
			case *ast.GenDecl:
				if n.Tok == token.CONST {
					c.Constants = append(c.Constants, n)
				}
			case *ast.ValueSpec:
				for _, name := range n.Names {
					c.Globals[name.Name] = n
				}
			case *ast.TypeSpec:
				c.addFields(n)
			}
			return true
		})
	}
	return c
}

func (c *Code) addFields(t *ast.TypeSpec) {
	if s, ok := t.Type.(*ast.StructType); ok {
		c.addChannels(s.Fields)
		for _, field := range s.Fields.List {
			c.Structs[t.Name.Name] = append(c.Structs[t.Name.Name], field.Names...)
		}
	}
}

// findDeclaringStruct returns the struct type that declares the most fields that some cells are in. It returns "" unless that
// is a single type with more than half of them. Embedded fields are not in Structs, so some can be missing.
func (c *Code) findDeclaringStruct(cells []*cell) (best string) {
	fields := map[string]bool{}
	for _, cell := range cells {
		field, _, _ := strings.Cut(string(cell.name.List()), ".")
		fields[field] = true
	}

	most := len(fields) / 2
	for name, declared := range c.Structs {
		n := 0
		for _, field := range declared {
			if fields[field.Name] {
				n++
			}
		}
		if n > most {
			best, most = name, n
		} else if n == most {
			best = ""
		}
	}
	return best
}

func (c *Code) addChannels(fields *ast.FieldList) {
	for _, field := range fields.List {
		if t, ok := field.Type.(*ast.ChanType); ok {
			for _, name := range field.Names {
				c.Channels[name.Name] = strings.TrimPrefix(Name(t.Value), ".")
			}
		}
	}
}

// Position returns the path and the line of a position.
func (c *Code) Position(pos token.Pos) (path string, line int) {
	p := c.fset.PositionFor(pos, false)
	return p.Filename, p.Line
}

// Text returns a line without its indentation, or "" if there is no such line.
func (c *Code) Text(path string, line int) string {
	if lines := c.text[path]; 0 < line && line <= len(lines) {
		return strings.TrimSpace(lines[line-1])
	}
	return ""
}

// At returns the statement in a line, or nil.
func (c *Code) At(path string, line int) *Statement {
	return c.byLine[instrument.Line{File: path, Line: line}]
}

// Breakpoint returns the line before which a debugger can stop for a statement, or 0. That is never a case, an
// else, or in a function that only returns a value.
func (c *Code) Breakpoint(s *Statement) int {
	_, returns := s.Node.(*ast.ReturnStmt)
	if returns && s.Parent == nil && len(s.Function.Body.List) == 1 {
		return 0
	}
	if s.Parent != nil {
		_, clause := s.Node.(*ast.CaseClause)
		if outer, ok := s.Parent.Node.(*ast.IfStmt); clause || (ok && outer.Else == s.Node) {
			return c.Breakpoint(s.Parent)
		}
	}
	_, line := c.Position(s.Node.Pos())
	return line
}

// A scope adds the statements at one place in a function to its Code.
type scope struct {
	*Code
	file     File
	function *ast.FuncDecl
	parent   *Statement
}

// addBody adds the statements of a function, and an empty one for its closing brace.
func (sc scope) addBody(b *ast.BlockStmt) {
	n := len(sc.Statements)
	sc.addList(append(slices.Clip(b.List), &ast.EmptyStmt{Semicolon: b.Rbrace}))
	_, head := sc.Position(b.Pos())
	if _, line := sc.Position(sc.Statements[n].Node.Pos()); line == head {
		sc.oneLiners[instrument.Line{File: sc.file.Compiled, Line: line}] = sc.Statements[n]
	}
}

func (sc scope) addList(list []ast.Stmt) {
	var before *Statement
	for _, n := range list {
		s := sc.add(n)
		if before != nil {
			s.prev, before.next = before, s
		}
		before = s
	}
}

// add adds a statement and those in it.
func (sc scope) add(n ast.Stmt) *Statement {
	if l, ok := n.(*ast.LabeledStmt); ok {
		return sc.add(l.Stmt)
	}
	s, inner := newStatement(n)
	s.Function = sc.function
	s.Parent = sc.parent
	s.number = int32(len(sc.Statements))
	s.Tests = s.Tests && !s.InPrinter() // such a condition only switches the output
	sc.Statements = append(sc.Statements, s)
	claim := func(n ast.Node) {
		if path, line := sc.Position(n.Pos()); sc.At(path, line) == nil {
			sc.byLine[instrument.Line{File: path, Line: line}] = s
			sc.byLine[instrument.Line{File: sc.file.Compiled, Line: line}] = s
		}
	}
	claim(n)
	s.Inspect(claim)

	sc.parent = s
	s.Inspect(func(n ast.Node) {
		if f, ok := n.(*ast.FuncLit); ok {
			sc.addBody(f.Body)
		}
	})
	sc.addList(inner)
	if n, ok := n.(*ast.IfStmt); ok && n.Else != nil {
		sc.add(n.Else)
	}
	return s
}

// SetBlocks finds the statements of a module's blocks.
func (c *Code) SetBlocks(blocks []instrument.Block) {
	type inFunction struct {
		function  int
		statement *Statement
	}
	// The head of a function literal is in the line of another function's statement.
	find := func(b instrument.Block, l instrument.Line) *Statement {
		if l == b.Head {
			return c.oneLiners[l]
		}
		return c.byLine[l]
	}
	listed := map[inFunction]bool{}
	for _, b := range blocks {
		for _, l := range b.Lines {
			listed[inFunction{b.Function, find(b, l)}] = true
		}
	}
	previous := map[*ast.FuncDecl]inFunction{}
	c.blocks = make([][]*Statement, len(blocks))
	c.goStatements = make([]*Statement, len(blocks))
	for i, b := range blocks {
		c.goStatements[i] = c.goStatementAt(b.Head)
		unlisted := func(s *Statement) bool { return s != nil && !listed[inFunction{b.Function, s}] }
		for _, l := range b.Lines {
			s := find(b, l)
			if s == nil {
				continue
			}
			// A statement can take several blocks. Those before it run only once.
			statements := s.withNeighbors(unlisted)
			if previous[s.Function] == (inFunction{b.Function, s}) {
				statements = statements[slices.Index(statements, s):]
			}
			previous[s.Function] = inFunction{b.Function, s}
			for _, s := range statements {
				if !s.isNoise && !slices.Contains(c.blocks[i], s) {
					c.blocks[i] = append(c.blocks[i], s)
				}
			}
		}
	}
}

// goStatementAt returns the go statement in a line, or nil. It also returns nil if a declared function begins there.
func (c *Code) goStatementAt(l instrument.Line) *Statement {
	s := c.byLine[l]
	if s == nil {
		return nil
	}
	_, starts := s.Node.(*ast.GoStmt)
	_, declared := c.Position(s.Function.Pos())
	if !starts || declared == l.Line {
		return nil
	}
	return s
}

// runsInParent reports whether a statement of a block belongs to the goroutine that has started the block's function.
// A function literal begins and ends in lines of its go statement, so its blocks list that and its neighbours.
func (c *Code) runsInParent(block int, s *Statement) bool {
	start := c.goStatements[block]
	return start != nil && s.Function == start.Function && s.Parent == start.Parent
}

// withNeighbors returns s with the unlisted statements that run with it: those right before it, and those
// after it unless they belong to the next one. Go's table has no line for a plain assignment in the middle of a
// block, and can give a condition the line of its operand.
func (s *Statement) withNeighbors(unlisted func(*Statement) bool) (list []*Statement) {
	first, last := s, s
	for unlisted(first.prev) && !first.prev.hasBody {
		first = first.prev
	}
	for unlisted(last.next) && !last.hasBody {
		last = last.next
	}
	_, mayWait := s.Node.(*ast.ExprStmt)
	belongToNext := !last.hasBody && last.next != nil
	if belongToNext || (last.hasBody && mayWait) {
		last = s
	}
	for ; first != last.next; first = first.next {
		list = append(list, first)
	}
	return list
}

package exectrace

// This file parses the student's source code and maps the basic blocks of the compiled module to statements. While the
// code runs, a probe (an inserted call to the host) reports only the number of each block, so this mapping is needed
// to tell which statements ran.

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

// A File is one of the student's files.
type File struct {
	Path     string // relative to the student's folder
	Compiled string // the path in the compiled module and in stack traces
	Data     []byte
	IsGiven  bool // the file is part of the course's code, which students don't edit
}

// Code is the student's parsed source code.
type Code struct {
	Statements []*Statement
	// Globals maps the names of package-level constants and variables to their declarations.
	Globals map[string]*ast.ValueSpec
	// Constants lists the package-level const declarations.
	Constants []*ast.GenDecl
	// Structs maps the name of each struct type to its fields, except for embedded ones.
	Structs map[string][]*ast.Ident
	// Channels maps the name of each field or parameter of channel type to the name of its element type, for example
	// "applyCh" to "ApplyMsg".
	Channels map[string]string
	// Persisters has the name of each field whose type is the course's Persister, or a pointer to it.
	Persisters map[string]bool

	fset *token.FileSet
	text map[string][]string // source lines, by File.Path

	// byLine maps a source line to its first statement. Each line is stored under both File.Path and File.Compiled.
	byLine map[instrument.Line]*Statement
	// oneLiners holds each statement that is on the same line as its function's opening brace. An example is the
	// increment in "func() { x++ }".
	oneLiners map[instrument.Line]*Statement

	// blocks lists the statements of each basic block, by block number.
	blocks [][]*Statement
	// goStatements is indexed by block number. If a basic block is inside "go func() { ... }()", its element is that
	// go statement. All other elements are nil.
	goStatements []*Statement
	// inAssignment is indexed by block number, and tells whether a block begins in the middle of an assignment.
	inAssignment []bool
	// unpacks is indexed by block number, and tells whether a block may look into an ApplyMsg.
	unpacks []bool
}

// Parse parses the files. It skips files with syntax errors.
func Parse(files []File) *Code {
	c := &Code{
		Globals:    map[string]*ast.ValueSpec{},
		Structs:    map[string][]*ast.Ident{},
		Channels:   map[string]string{},
		Persisters: map[string]bool{"Persister": true}, // an embedded field has the name of its type
		oneLiners:  map[instrument.Line]*Statement{},
		fset:       token.NewFileSet(),
		text:       map[string][]string{},
		byLine:     map[instrument.Line]*Statement{},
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
	c.keepCallsWithEffects()
	return c
}

// keepCallsWithEffects corrects the statements that only look like prints, such as rf.resetTimer("term %d", term). The
// student's function that they call changes the server's state.
func (c *Code) keepCallsWithEffects() {
	hasEffects := c.FunctionsReaching(func(s *Statement) bool {
		return !s.InPrinter() && (s.WritesField() || s.Sends() || s.Call("Reset", "Signal", "Broadcast", "Save") != nil)
	})
	for _, s := range c.Statements {
		if s.isNoise && s.Calls != nil {
			name := Callee(s.Calls[0])
			s.isNoise = !hasEffects[name] || printFuncName.MatchString(name)
		}
	}
}

func (c *Code) addFields(t *ast.TypeSpec) {
	if s, ok := t.Type.(*ast.StructType); ok {
		c.addChannels(s.Fields)
		for _, field := range s.Fields.List {
			c.Structs[t.Name.Name] = append(c.Structs[t.Name.Name], field.Names...)
			for _, name := range field.Names {
				if strings.TrimPrefix(types.ExprString(field.Type), "*") == "Persister" {
					c.Persisters[name.Name] = true
				}
			}
		}
	}
}

// findDeclaringStruct returns the name of the server's struct type, such as "Raft". `cells` are the variables found in
// the server's memory. The result is the struct that declares the most of them as fields. It is "" if there is a tie,
// or if no struct declares more than half. An exact match can't be required, because c.Structs omits embedded fields.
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
				c.Channels[name.Name] = LastName(t.Value)
			}
		}
	}
}

// Position returns the file path and the line number of a source position.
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

// Indent returns the width of a line's indentation, in which a tab counts as four spaces.
func (c *Code) Indent(path string, line int) int {
	if lines := c.text[path]; 0 < line && line <= len(lines) {
		text := strings.ReplaceAll(lines[line-1], "\t", "    ")
		return len(text) - len(strings.TrimLeft(text, " "))
	}
	return 0
}

// At returns the first statement on a line, or nil. path is a File.Path or a File.Compiled.
func (c *Code) At(path string, line int) *Statement {
	return c.byLine[instrument.Line{File: path, Line: line}]
}

// PartOn returns a position within s that is on the given line, or else the beginning of s.
func (c *Code) PartOn(s *Statement, line int) token.Pos {
	part := s.Node.Pos()
	s.Inspect(func(n ast.Node) {
		if _, on := c.Position(n.Pos()); on == line {
			part = n.Pos()
		}
	})
	return part
}

// Breakpoint returns the line at which a debugger should stop for s. A debugger can't stop at a "case" or an "else",
// so these get the line of the enclosing "switch" or "if". The result is 0 if s is a return statement and its function
// contains nothing else.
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

// FunctionsReaching finds the statements for which `target` returns true. It returns the names of the functions that
// contain them, and of all direct and indirect callers.
func (c *Code) FunctionsReaching(target func(*Statement) bool) map[string]bool {
	callers := map[string][]string{}
	var todo []string
	for _, s := range c.Statements {
		name := s.Function.Name.Name
		for _, call := range s.Calls {
			callers[Callee(call)] = append(callers[Callee(call)], name)
		}
		if target(s) {
			todo = append(todo, name)
		}
	}

	leads := map[string]bool{}
	for i := 0; i < len(todo); i++ {
		if name := todo[i]; !leads[name] {
			leads[name] = true
			todo = append(todo, callers[name]...)
		}
	}
	return leads
}

// A scope is the context in which statements are added to a Code: their file, function and enclosing statement.
type scope struct {
	*Code
	file     File
	function *ast.FuncDecl
	parent   *Statement
}

// addBody adds the statements of a function body, and an empty statement for its closing brace.
func (sc scope) addBody(b *ast.BlockStmt) {
	n := len(sc.Statements)
	sc.addList(append(slices.Clip(b.List), &ast.EmptyStmt{Semicolon: b.Rbrace}))

	_, head := sc.Position(b.Pos())
	if _, line := sc.Position(sc.Statements[n].Node.Pos()); line == head {
		sc.oneLiners[instrument.Line{File: sc.file.Compiled, Line: line}] = sc.Statements[n]
	}
}

// addList adds consecutive statements and links each to its neighbors.
func (sc scope) addList(list []ast.Stmt) {
	var before *Statement
	for _, n := range list {
		s := sc.add(n)
		if before != nil {
			s.prev = before
			before.next = s
		}
		before = s
	}
}

// add adds a statement and all statements nested in it.
func (sc scope) add(n ast.Stmt) *Statement {
	if l, ok := n.(*ast.LabeledStmt); ok {
		return sc.add(l.Stmt)
	}

	s, inner := newStatement(n)
	s.Function = sc.function
	s.Parent = sc.parent
	s.IsGiven = sc.file.IsGiven
	s.number = int32(len(sc.Statements))
	// A condition in a function such as DPrintf only turns the output on or off.
	s.Tests = s.Tests && !s.InPrinter()
	sc.Statements = append(sc.Statements, s)

	// Register s for each line that it covers, unless an earlier statement is on that line.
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

// SetBlocks maps each basic block of the compiled module to its statements. It must be called before tracing.
func (c *Code) SetBlocks(blocks []instrument.Block) {
	// With inlining, one statement can appear in several compiled functions.
	type inFunction struct {
		function  int
		statement *Statement
	}

	// find returns the statement that block b executes on line l. The first line of b's function (b.Head) is special:
	// for "go func() { x++ }()", c.byLine holds the go statement, but the block executes x++, which is in c.oneLiners.
	find := func(b instrument.Block, l instrument.Line) *Statement {
		if l == b.Head {
			return c.oneLiners[l]
		}
		return c.byLine[l]
	}

	// The compiler's line table omits some statements. Collect the statements that it does list. The next loop adds
	// each unlisted statement to the basic block of a listed statement next to it.
	listed := map[inFunction]bool{}
	for _, b := range blocks {
		for _, l := range b.Lines {
			if s := find(b, l); s != nil {
				listed[inFunction{b.Function, s}] = true
				s.isListed = true
			}
		}
	}

	previous := map[*ast.FuncDecl]inFunction{}
	c.blocks = make([][]*Statement, len(blocks))
	c.goStatements = make([]*Statement, len(blocks))
	c.inAssignment, c.unpacks = make([]bool, len(blocks)), make([]bool, len(blocks))
	for i, b := range blocks {
		c.goStatements[i] = c.goStatementAt(b.Head)
		c.inAssignment[i] = b.InAssignment
		unlisted := func(s *Statement) bool { return s != nil && !listed[inFunction{b.Function, s}] }

		var own []*Statement
		for _, l := range b.Lines {
			if s := find(b, l); s != nil {
				own = append(own, s)
			}
		}
		for _, s := range own {
			if s.onlyLendsLine(own) {
				continue
			}

			// The compiler may split s into several basic blocks. In `statements`, s can be preceded by statements
			// that the line table omits. They run only once, so add them only to the first block of s.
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
		c.unpacks[i] = slices.ContainsFunc(c.blocks[i], unpacksMessage)
	}
}

// goStatementAt returns the go statement on a line, or nil. It also returns nil if a function declaration begins on
// that line.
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

// runsInParent reports whether the basic block is inside "go func() { ... }()" while s is outside, and so runs in the
// parent goroutine. The function literal shares its first and last lines with the go statement, so c.blocks wrongly
// lists the go statement and its neighbors for the literal's blocks.
func (c *Code) runsInParent(block int, s *Statement) bool {
	start := c.goStatements[block]
	return start != nil && s.Function == start.Function && s.Parent == start.Parent
}

// withNeighbors returns s and the adjacent statements that run together with s but are missing from Go's line table
// ("unlisted"). For example, the table omits a plain assignment in the middle of a basic block. It can also omit a
// condition, by attributing it to the line that computes the condition's operand.
func (s *Statement) withNeighbors(unlisted func(*Statement) bool) (list []*Statement) {
	first, last := s, s
	for unlisted(first.prev) && !first.prev.hasBody {
		first = first.prev
	}
	for unlisted(last.next) && !last.hasBody {
		last = last.next
	}

	// Drop the statements after s again in two cases:
	//   - They are followed by a statement that is in the line table. They will be grouped with that statement.
	//   - s is a call or a receive, and they end with a compound statement such as "if". s may block before they run.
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

// FolderOf returns the folder of a statement's file, and so identifies its package.
func (c *Code) FolderOf(s *Statement) string {
	file, _ := c.Position(s.Node.Pos())
	return path.Dir(file)
}

// InPackageOf returns a filter for the statements in the folder that declares the named function, such as MakeLock.
func (c *Code) InPackageOf(function string) func(*Statement) bool {
	i := slices.IndexFunc(c.Statements, func(s *Statement) bool { return s.Function.Name.Name == function })
	if i < 0 {
		return func(*Statement) bool { return false }
	}
	folder := c.FolderOf(c.Statements[i])
	return func(s *Statement) bool { return c.FolderOf(s) == folder }
}

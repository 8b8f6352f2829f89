// Package mutate derives programs with a single mistake from a correct one, for mutation testing of the grader.
//
// Its operators imitate the mistakes of students:
//
//	drop        delete a statement
//	swap        swap a call that persists state with the statement before or after it
//	hold-lock   keep a lock during a statement that ran without it
//	forget      delete one operand of && or ||
//	boundary    confuse < with <=, or > with >=
//	negate      confuse == with !=
//	off-by-one  delete a +1 or a -1
//	share       share a slice instead of copying it
//	present     use a variable's current value instead of the value that was sent in an RPC
//
// The package works on Go's syntax alone, and recognizes saves, locks and RPCs by their method names. It must not know
// how mutants are tested.
package mutate

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing/fstest"
)

// A Mutant is one small change to one file of a program.
type Mutant struct {
	ID       string // stable as long as the surrounding function is unchanged
	Operator string // the kind of mistake, such as "drop"
	File     string
	Line     int
	Old, New string // the source text before and after the change
	from, to int    // the byte offsets of Old in the file
}

func (m *Mutant) String() string {
	return fmt.Sprintf("%s %-12s %s:%d  %s  →  %s", m.ID, m.Operator, m.File, m.Line, oneLine(m.Old), oneLine(m.New))
}

func oneLine(s string) string {
	s = strings.Join(strings.Fields(s), " ")
	if s == "" {
		return "(nothing)"
	}
	if r := []rune(s); len(r) > 70 {
		s = string(r[:50]) + "…" + string(r[len(r)-15:])
	}
	return s
}

// Apply returns the program with the mutant's change.
func (m *Mutant) Apply(files fs.FS) (fs.FS, error) {
	out := make(fstest.MapFS)
	err := fs.WalkDir(files, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := fs.ReadFile(files, name)
		if name == m.File {
			data = slices.Concat(data[:m.from], []byte(m.New), data[m.to:])
		}
		out[name] = &fstest.MapFile{Data: data, Mode: 0o444}
		return err
	})
	return out, err
}

// All returns the mutants of the Go files in a folder of the program, in the order of the
// source. Some of them don't compile.
func All(files fs.FS, dir string) ([]*Mutant, error) {
	names, err := fs.Glob(files, path.Join(dir, "*.go"))
	if err != nil {
		return nil, err
	}

	var all []*Mutant
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		data, err := fs.ReadFile(files, name)
		if err != nil {
			return nil, err
		}
		fset := token.NewFileSet()
		f, err := parser.ParseFile(fset, name, data, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}

		for _, d := range f.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Body != nil {
				m := mutator{name: name, src: data, file: fset.File(f.Pos()), fn: fn, seen: make(map[string]int)}
				m.mutateFunction()
				all = append(all, m.found...)
			}
		}
	}
	return all, nil
}

// A mutator finds the mutants of one function.
type mutator struct {
	name  string
	src   []byte
	file  *token.File
	fn    *ast.FuncDecl
	seen  map[string]int // counts equal changes, so that each gets a different ID
	found []*Mutant
}

func (m *mutator) text(n ast.Node) string { return string(m.src[m.offset(n.Pos()):m.offset(n.End())]) }

func (m *mutator) offset(p token.Pos) int { return m.file.Offset(p) }

// replace adds a mutant in which the given text replaces the source range [from, to).
func (m *mutator) replace(operator string, from, to token.Pos, text string) {
	old := string(m.src[m.offset(from):m.offset(to)])
	key := m.name + "\n" + m.fn.Name.Name + "\n" + operator + "\n" + old + "\n" + text
	m.seen[key]++
	sum := sha256.Sum256(fmt.Appendf(nil, "%s\n%d", key, m.seen[key]))
	m.found = append(m.found, &Mutant{
		ID: hex.EncodeToString(sum[:4]), Operator: operator, File: m.name, Line: m.file.Line(from),
		Old: old, New: text, from: m.offset(from), to: m.offset(to),
	})
}

func (m *mutator) mutateFunction() {
	sources := m.findArgumentSources()
	ast.Inspect(m.fn.Body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BlockStmt:
			m.mutateStatements(n.List)
		case *ast.CaseClause:
			m.mutateStatements(n.Body)
		case *ast.CommClause:
			m.mutateStatements(n.Body)
		case *ast.IfStmt:
			m.mutateCondition(n.Cond)
		case *ast.ForStmt:
			if n.Cond != nil {
				m.mutateComparison(n.Cond)
			}
		case *ast.CallExpr:
			m.mutateCopy(n)
		case *ast.BinaryExpr:
			m.mutateOffset(n)
		case *ast.SelectorExpr:
			if now := sources[m.text(n)]; now != "" {
				m.replace("present", n.Pos(), n.End(), now)
			}
		}
		return true
	})
}

// mutateStatements adds mutants that drop a statement, persist the state too early or too late, or hold a lock too
// long.
func (m *mutator) mutateStatements(list []ast.Stmt) {
	for i, s := range list {
		if isDroppable(s) {
			m.replace("drop", s.Pos(), s.End(), "")
		}

		if i == 0 {
			continue
		}
		prev := list[i-1]
		if isSwappable(prev) && isSwappable(s) && (isSave(prev) != isSave(s)) {
			m.replace("swap", prev.Pos(), s.End(), m.text(s)+"\n"+m.text(prev))
		}

		// If s is between an Unlock and a Lock, remove both calls, so that s runs with the lock held.
		if i+1 < len(list) && callsMethod(prev, "Unlock") && callsMethod(list[i+1], "Lock") {
			m.replace("hold-lock", prev.Pos(), list[i+1].End(), m.text(s))
		}
	}
}

// isDroppable reports whether deleting the statement gives a useful mutant that is likely to compile.
func isDroppable(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.ExprStmt:
		// Dropping a Lock or an Unlock would only cause a race or a deadlock. Dropping a print changes nothing.
		return !callsMethod(s, "Lock") && !callsMethod(s, "Unlock") && !isPrint(s)
	case *ast.AssignStmt:
		return s.Tok != token.DEFINE
	case *ast.IncDecStmt:
		return true
	case *ast.IfStmt:
		return s.Else == nil && s.Init == nil
	case *ast.BranchStmt:
		return s.Tok == token.CONTINUE
	case *ast.ReturnStmt:
		return len(s.Results) == 0
	}
	return false
}

// isSwappable reports whether swapping the statement with another one makes sense.
func isSwappable(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.ExprStmt:
		return true
	case *ast.AssignStmt:
		return s.Tok != token.DEFINE
	case *ast.IncDecStmt:
		return true
	}
	return false
}

func callsMethod(s ast.Stmt, method string) bool { return calledMethod(s) == method }

// isPrint reports whether the statement only logs a message, judging by the name of the called function.
func isPrint(s *ast.ExprStmt) bool {
	call, ok := s.X.(*ast.CallExpr)
	return ok && printers.MatchString(types.ExprString(call.Fun))
}

var printers = regexp.MustCompile(`(?i)print|debug|fatal|\b(log|info|warn|trace)f?$`)

// isSave reports whether the statement persists state, judging by the name of the called method.
func isSave(s ast.Stmt) bool {
	name := strings.ToLower(calledMethod(s))
	return strings.Contains(name, "persist") || strings.Contains(name, "save") || strings.Contains(name, "write")
}

// calledMethod returns the name of the method that s calls, or "" if s is not a method call.
func calledMethod(s ast.Stmt) string {
	if e, ok := s.(*ast.ExprStmt); ok {
		if call, ok := e.X.(*ast.CallExpr); ok {
			if sel, ok := call.Fun.(*ast.SelectorExpr); ok {
				return sel.Sel.Name
			}
		}
	}
	return ""
}

// mutateCondition adds mutants that delete an operand of && or ||, or change a comparison operator.
func (m *mutator) mutateCondition(e ast.Expr) {
	if b, ok := e.(*ast.BinaryExpr); ok && (b.Op == token.LAND || b.Op == token.LOR) {
		m.replace("forget", b.Pos(), b.End(), m.text(b.X))
		m.replace("forget", b.Pos(), b.End(), m.text(b.Y))
		m.mutateCondition(b.X)
		m.mutateCondition(b.Y)
		return
	}
	m.mutateComparison(e)
}

// wrongOperators maps each comparison operator to its replacement in a mutant.
var wrongOperators = map[token.Token]string{
	token.LSS: "<=", token.LEQ: "<", token.GTR: ">=", token.GEQ: ">", token.EQL: "!=", token.NEQ: "==",
}

func (m *mutator) mutateComparison(e ast.Expr) {
	b, ok := e.(*ast.BinaryExpr)
	if !ok || wrongOperators[b.Op] == "" || m.text(b.Y) == "nil" {
		return
	}
	operator := "boundary"
	if b.Op == token.EQL || b.Op == token.NEQ {
		operator = "negate"
	}
	m.replace(operator, b.OpPos, b.OpPos+token.Pos(len(b.Op.String())), wrongOperators[b.Op])
}

// mutateOffset adds a mutant that turns x+1 or x-1 into x.
func (m *mutator) mutateOffset(b *ast.BinaryExpr) {
	if lit, ok := b.Y.(*ast.BasicLit); ok && lit.Value == "1" && (b.Op == token.ADD || b.Op == token.SUB) {
		m.replace("off-by-one", b.Pos(), b.End(), m.text(b.X))
	}
}

// mutateCopy adds a mutant that shares a slice instead of copying it: append([]T(nil), x...) becomes x.
func (m *mutator) mutateCopy(call *ast.CallExpr) {
	fn, ok := call.Fun.(*ast.Ident)
	if !ok || fn.Name != "append" || len(call.Args) != 2 || !call.Ellipsis.IsValid() {
		return
	}
	switch first := call.Args[0].(type) {
	case *ast.CallExpr:
		if len(first.Args) != 1 || m.text(first.Args[0]) != "nil" {
			return
		}
	case *ast.CompositeLit:
		if len(first.Elts) > 0 {
			return
		}
	default:
		return
	}
	m.replace("share", call.Pos(), call.End(), m.text(call.Args[1]))
}

// findArgumentSources maps the fields of RPC arguments to the variables that they were copied from. It returns nil if
// the function makes no RPC.
//
// For `args := Args{Term: rf.term}`, it maps "args.Term" to "rf.term". Students often use rf.term when they handle the
// reply, although rf.term may have changed during the call.
func (m *mutator) findArgumentSources() map[string]string {
	if !bytes.Contains(m.src[m.offset(m.fn.Pos()):m.offset(m.fn.End())], []byte(".Call(")) {
		return nil
	}

	out := make(map[string]string)
	ast.Inspect(m.fn.Body, func(n ast.Node) bool {
		a, ok := n.(*ast.AssignStmt)
		if !ok || len(a.Lhs) != 1 || len(a.Rhs) != 1 {
			return true
		}
		lit, ok := a.Rhs[0].(*ast.CompositeLit)
		if u, isRef := a.Rhs[0].(*ast.UnaryExpr); isRef {
			lit, ok = u.X.(*ast.CompositeLit)
		}
		if !ok {
			return true
		}

		for _, e := range lit.Elts {
			kv, ok := e.(*ast.KeyValueExpr)
			if !ok {
				continue
			}
			if sel, ok := kv.Value.(*ast.SelectorExpr); ok {
				out[m.text(a.Lhs[0])+"."+m.text(kv.Key)] = m.text(sel)
			}
		}
		return true
	})
	return out
}

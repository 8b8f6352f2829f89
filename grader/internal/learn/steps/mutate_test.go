package steps

// This file generates small changes to the exercises' solutions. mutants_test.go checks that the exercises' tests
// catch them.

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"testing/fstest"

	"github.com/raftlab/raftlab/internal/dev/corpus/mutate"
)

// A mutant is an exercise's solution with one change.
type mutant struct {
	step   Exercise
	change string // the line number and the edit, such as "2: rf.votes++ → rf.votes--"
	code   string
}

func (m mutant) String() string { return m.step.Name + " " + m.change }

func oneLine(code string) string { return strings.Join(strings.Fields(code), " ") }

// head and foot wrap a solution so that it parses as a Go file.
const head, foot = "package raft; func gap() {\n", "}\n"

var (
	comparisons = []string{"<", "<=", ">", ">=", "==", "!="}
	// interchangeable lists groups of operators and names. A mutant replaces one member of a group with another.
	interchangeable = [][]string{
		comparisons, {"&&", "||"}, {"+", "-"}, {"/", "*"}, {"++", "--"}, {"min", "max"}, {"Before", "After"},
		{"true", "false"}, {"follower", "candidate", "leader"},
	}
	// constants maps the name of a constant to the similar values that replace it.
	constants = map[string][]string{
		"nobody":            {"0", "rf.me"},
		"heartbeatInterval": {"heartbeatInterval * 2", "heartbeatInterval / 2"},
	}
)

// mutantsOf returns the mutants of an exercise's solution. Each mutant makes one of these changes:
//
//   - It deletes a statement, or a field of a struct literal.
//   - It changes an operator, a constant or a condition.
//   - It adds or removes the keyword go.
//   - It applies a mutation from package mutate.
//
// All mutants compile, except that they may leave a variable unused.
func mutantsOf(s Exercise) (all []mutant) {
	src := head + s.Solution + foot
	fset := token.NewFileSet()
	file := must(parser.ParseFile(fset, "", src, 0))
	offset := func(p token.Pos) int { return fset.Position(p).Offset }
	text := func(n ast.Node) string { return src[offset(n.Pos()):offset(n.End())] }

	add := func(line int, old, new, whole string) {
		code := strings.TrimSuffix(strings.TrimPrefix(whole, head), foot)
		if !slices.ContainsFunc(all, func(m mutant) bool { return oneLine(m.code) == oneLine(code) }) {
			all = append(all, mutant{s, strings.TrimSpace(fmt.Sprintf("%d: %s → %s",
				line-1, oneLine(old), oneLine(new))), code})
		}
	}

	// replace adds one mutant for each new text, which replaces the old text at the given source position. The
	// mutant's description quotes the enclosing syntax node n.
	replace := func(n ast.Node, at token.Pos, old string, news ...string) {
		for _, new := range news {
			before := src[offset(n.Pos()):offset(at)]
			after := src[offset(at)+len(old) : offset(n.End())]
			add(fset.Position(at).Line, text(n), before+new+after, src[:offset(at)]+new+src[offset(at)+len(old):])
		}
	}
	change := func(n ast.Node, news ...string) { replace(n, n.Pos(), text(n), news...) }
	vary := func(n ast.Node, at token.Pos, old string) {
		for _, group := range interchangeable {
			if slices.Contains(group, old) {
				replace(n, at, old, slices.DeleteFunc(slices.Clone(group), func(new string) bool { return new == old })...)
			}
		}
	}
	condition := func(e ast.Expr) { change(e, "true", "false", "!("+text(e)+")") }

	body := file.Decls[0].(*ast.FuncDecl).Body
	for n := range ast.Preorder(body) {
		switch n := n.(type) {
		case *ast.BlockStmt:
			for _, stmt := range n.List {
				assign, ok := stmt.(*ast.AssignStmt)
				_, returns := stmt.(*ast.ReturnStmt)
				if !((ok && assign.Tok == token.DEFINE) || (returns && n == body)) {
					change(stmt, "")
				}
			}
		case *ast.ExprStmt:
			change(n, "go "+text(n))
		case *ast.GoStmt:
			change(n, text(n.Call))
		case *ast.DeferStmt:
			change(n, text(n.Call))
		case *ast.IfStmt:
			condition(n.Cond)
		case *ast.ForStmt:
			condition(n.Cond)
		case *ast.BinaryExpr:
			vary(n, n.OpPos, n.Op.String())
			if slices.Contains([]token.Token{token.LAND, token.LOR, token.ADD, token.SUB}, n.Op) {
				change(n, text(n.X))
			}
		case *ast.ReturnStmt:
			for _, e := range n.Results {
				if b, ok := e.(*ast.BinaryExpr); ok && slices.Contains(comparisons, b.Op.String()) {
					condition(e)
				}
			}
		case *ast.IncDecStmt:
			vary(n, n.TokPos, n.Tok.String())
		case *ast.KeyValueExpr:
			comma := offset(n.End())
			if src[comma] == ',' {
				comma++
			}
			add(fset.Position(n.Pos()).Line, text(n), "", src[:offset(n.Pos())]+src[comma:])
		case *ast.BasicLit:
			v := must(strconv.Atoi(n.Value))
			change(n, strconv.Itoa(v+1))
			if v > 0 || src[offset(n.Pos())-1] != '[' {
				change(n, strconv.Itoa(v-1))
			}
		case *ast.Ident:
			vary(n, n.Pos(), n.Name)
			change(n, constants[n.Name]...)
		}
	}

	files := fstest.MapFS{"gap.go": {Data: []byte(src)}}
	for _, m := range must(mutate.All(files, ".")) {
		add(m.Line, m.Old, m.New, string(must(fs.ReadFile(must(m.Apply(files)), "gap.go"))))
	}
	return all
}

package conventions_test

// This file enforces coding rules on all Go source files of the repository.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

const repository = "../../.."

// A source is a Go file of the repository.
type source struct {
	*ast.File
	name  string // the slash-separated path from the repository's root
	lines *token.FileSet
}

// parseSources parses all Go files of the repository, except for test data, build output and dependencies.
func parseSources(t *testing.T) (all []source) {
	root := os.DirFS(repository)
	lines := token.NewFileSet()
	err := fs.WalkDir(root, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if e.IsDir() {
			hidden := strings.HasPrefix(e.Name(), ".") && name != "."
			if hidden || name == "bin" || e.Name() == "testdata" || e.Name() == "node_modules" {
				return fs.SkipDir
			}
			return nil
		}
		if !strings.HasSuffix(name, ".go") {
			return nil
		}

		text, err := fs.ReadFile(root, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(lines, name, text, parser.SkipObjectResolution)
		all = append(all, source{file, name, lines})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// Package request has a constant for each operation that a lab's test can ask of a server. A switch or a map literal
// that mentions one of these constants must mention all of them, so that a new operation can't be overlooked.
func TestEachReaderKnowsEachRequest(t *testing.T) {
	var requests []string
	// readers lists the case expressions of each switch, and the keys of each composite literal. It is indexed by
	// "file:line:column".
	readers := map[string][]string{}
	for _, src := range parseSources(t) {
		note := func(reader ast.Node, e ast.Expr) {
			place := src.lines.Position(reader.Pos()).String()
			readers[place] = append(readers[place], types.ExprString(e))
		}
		for n := range ast.Preorder(src.File) {
			switch n := n.(type) {
			case *ast.ValueSpec:
				if path.Dir(src.name) == "internal/sim/request" {
					requests = append(requests, "request."+n.Names[0].Name)
				}
			case *ast.SwitchStmt:
				for _, clause := range n.Body.List {
					for _, e := range clause.(*ast.CaseClause).List {
						note(n, e)
					}
				}
			case *ast.CompositeLit:
				for _, e := range n.Elts {
					if pair, ok := e.(*ast.KeyValueExpr); ok {
						note(n, pair.Key)
					}
				}
			}
		}
	}

	found := false
	for _, place := range slices.Sorted(maps.Keys(readers)) {
		missing := slices.DeleteFunc(slices.Clone(requests), func(r string) bool { return slices.Contains(readers[place], r) })
		if len(missing) == len(requests) {
			continue // this switch or literal mentions no request
		}
		found = true
		if len(missing) > 0 {
			t.Errorf("%s: handle %s, or list it as ignored", place, strings.Join(missing, ", "))
		}
	}
	if !found {
		t.Error("found no switch over requests")
	}
}

// An expression that mixes && and || must use parentheses, as in (a && b) || c.
func TestMixedConditionsHaveParentheses(t *testing.T) {
	isAnd := func(e ast.Expr) bool {
		b, ok := e.(*ast.BinaryExpr)
		return ok && b.Op == token.LAND
	}
	for _, src := range parseSources(t) {
		for n := range ast.Preorder(src.File) {
			if b, ok := n.(*ast.BinaryExpr); ok && b.Op == token.LOR && (isAnd(b.X) || isAnd(b.Y)) {
				t.Errorf("%v: name the parts of this condition, or add parentheses", src.lines.Position(b.Pos()))
			}
		}
	}
}

package clinic

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/labs"
)

// A learner in a terminal has only the case's file, so it must contain each name that the correct fix uses.
func TestEveryCaseShowsTheNamesOfItsRepair(t *testing.T) {
	for _, c := range mustLoad(t) {
		code, err := c.Code()
		if err != nil {
			t.Fatal(err)
		}
		fix := c.Fixes[slices.IndexFunc(c.Fixes, func(f Fix) bool { return f.Correct })]

		ast.Inspect(parse(t, strings.Replace(code, c.Broken+"\n", fix.Code+"\n", 1)), func(n ast.Node) bool {
			name := ""
			switch n := n.(type) {
			case *ast.SelectorExpr:
				// Require "rf.entry", because the word "entry" may be part of any comment.
				if types.ExprString(n.X) == "rf" {
					name = types.ExprString(n)
				}
			case *ast.Ident:
				if isLocal := n.Obj != nil; !isLocal && types.Universe.Lookup(n.Name) == nil {
					name = n.Name
				}
			}
			if name != "" && !regexp.MustCompile(`\b`+regexp.QuoteMeta(name)+`\b`).MatchString(code) {
				t.Errorf("the repair of %s needs %s: add it to server/names.txt", c.Name, name)
			}
			return true
		})
	}
}

func TestTheFirstCasesNeedNoSnapshots(t *testing.T) {
	advanced := regexp.MustCompile(`(?i)snapshot|baseIndex|XTerm`)
	for _, c := range mustLoad(t)[:10] {
		code, err := c.Code()
		if err != nil {
			t.Fatal(err)
		}
		if word := advanced.FindString(code); word != "" {
			t.Errorf("the file of %s mentions %s", c.Name, word)
		}
	}
}

func TestTheServerDeclaresTheListedNames(t *testing.T) {
	declared := map[string]bool{}
	for _, f := range txtar.Parse([]byte(readFile(t, labs.Clinic(), "server/server.txtar"))).Files {
		if !strings.HasSuffix(f.Name, ".go") {
			continue
		}
		for n := range ast.Preorder(parse(t, string(f.Data))) {
			switch n := n.(type) {
			case *ast.FuncDecl:
				declared["rf."+n.Name.Name+"("+strings.Join(namesIn(n.Type.Params), ", ")+")"] = true
			case *ast.TypeSpec:
				if s, ok := n.Type.(*ast.StructType); ok && n.Name.Name == "Raft" {
					for _, field := range namesIn(s.Fields) {
						declared["rf."+field] = true
					}
				} else if ok {
					// The first paragraph of the list omits the fields with which a leader backs up faster.
					basic := slices.DeleteFunc(namesIn(s.Fields), func(name string) bool { return name[0] == 'X' })
					declared[n.Name.Name+"{"+strings.Join(basic, ", ")+"}"] = true
					declared[n.Name.Name+"{"+strings.Join(namesIn(s.Fields), ", ")+"}"] = true
				}
			}
		}
	}

	listed := regexp.MustCompile(`rf\.\w+(\(.*?\))?|\w+\{.*\}`)
	for _, name := range listed.FindAllString(readFile(t, labs.Clinic(), "server/names.txt"), -1) {
		if !declared[name] {
			t.Errorf("server/names.txt lists %s, which the server doesn't declare", name)
		}
	}

	// Only the website uses the translation, so it isn't embedded.
	namesOf := func(file string) []string {
		return slices.Sorted(slices.Values(listed.FindAllString(readFile(t, os.DirFS("../../../../labs/clinic/server"), file), -1)))
	}
	if en, zh := namesOf("names.txt"), namesOf("names.zh.txt"); !slices.Equal(en, zh) {
		t.Errorf("server/names.zh.txt lists %v, want %v", zh, en)
	}
}

func TestOnlyUsedPackagesAreImported(t *testing.T) {
	c := mustLoad(t)[0]
	for body, want := range map[string]int{
		"\nvar d = time.Second":                  1,
		"\r\nvar d = time.Second":                1,
		"\nimport \"time\"\nvar d = time.Second": 1,
		"\nvar s, d = \"//\", time.Second":       1,
		"\n// time.Sleep(1)":                     0,
		"\n/*\ntime.Sleep(1)\n*/":                0,
		"\nvar s = \"after time.Sleep\"":         0,
	} {
		server, err := c.Server("package raft" + body)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(parse(t, readFile(t, server, "raft/"+c.Name+".go")).Imports); got != want {
			t.Errorf("%q has %d imports, expected %d", body, got, want)
		}
	}
}

func mustLoad(t *testing.T) []Case {
	t.Helper()
	cases, err := Load()
	if err != nil {
		t.Fatal(err)
	}
	return cases
}

func parse(t *testing.T, code string) *ast.File {
	t.Helper()
	f, err := parser.ParseFile(token.NewFileSet(), "", code, 0)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func namesIn(fields *ast.FieldList) (names []string) {
	for _, f := range fields.List {
		for _, name := range f.Names {
			names = append(names, name.Name)
		}
	}
	return names
}

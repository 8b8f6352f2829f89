package editor_test

// In the source code of these tests, the character ‸ marks the cursor.

import (
	"errors"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/source/editor"
	"github.com/raftlab/raftlab/labs"
)

// library is a minimal standard library, so that the tests need no installed packages.
var library = source{
	"sync":      "package sync\n\ntype Mutex struct{ _ int }\n\nfunc (m *Mutex) Lock() {}\nfunc (m *Mutex) Unlock() {}\n",
	"time":      "package time\n\ntype Duration int64\n\nconst Millisecond Duration = 1000000\n\nfunc Sleep(d Duration) {}\n",
	"math/rand": "package rand\n\nfunc Intn(n int) int { return n }\n",
}

// source is a types.Importer that maps each import path to the source code of the package's only file.
type source map[string]string

func (s source) Import(name string) (*types.Package, error) {
	src, ok := s[name]
	if !ok {
		return nil, errors.New("not found")
	}
	fset := token.NewFileSet()
	f, err := parser.ParseFile(fset, name+".go", src, 0)
	if err != nil {
		return nil, err
	}
	return new(types.Config).Check(name, fset, []*ast.File{f}, nil)
}

// skeleton returns the files that a student gets at the start of the Raft lab.
func skeleton(t testing.TB) editor.Files {
	t.Helper()
	fsys, err := labs.Skeleton(labs.Raft())
	if err != nil {
		t.Fatal(err)
	}
	return read(t, fsys)
}

func read(t testing.TB, fsys fs.FS) editor.Files {
	t.Helper()
	files := make(editor.Files)
	err := fs.WalkDir(fsys, ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			var b []byte
			b, err = fs.ReadFile(fsys, name)
			files[name] = string(b)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// server is the beginning of raft/raft.go in most tests. Each test case appends its own code.
const server = `package raft

import (
	"sync"

	"raftlab.example/lab/labrpc"
	"raftlab.example/lab/tester"
)

// Raft is one server.
type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd
	persister *tester.Persister // the disk
	term      int
}

type VoteArgs struct{ Term, Candidate int }

type VoteReply struct{ Granted bool }

// Vote answers a candidate.
func (rf *Raft) Vote(args *VoteArgs, reply *VoteReply) {}

`

// folder returns the starter files of the Raft lab, with the text `server + src` as raft/raft.go. It removes the
// cursor mark ‸ from that file, and also returns the mark's offset.
func folder(t testing.TB, src string) (editor.Files, int) {
	t.Helper()
	files := skeleton(t)
	src = server + src
	at := strings.Index(src, "‸")
	files["raft/raft.go"] = strings.Replace(src, "‸", "", 1)
	return files, at
}

func workspace() *editor.Workspace {
	return &editor.Workspace{Library: library, Importable: []string{"math/rand", "sync", "time"}}
}

func TestComplete(t *testing.T) {
	for _, c := range []struct {
		name, src string
		want      string // the names that must rank highest, in any order
		not       string // the names that must not be suggested
	}{
		{"fields and methods", "func (rf *Raft) f() {\n\trf.‸\n}", "mu peers persister term Vote f", "Lock rand"},
		{"before more code", "func (rf *Raft) f() {\n\trf.per‸\n\trf.mu.Lock()\n}", "mu peers persister", ""},
		{"of another package's type", "func (rf *Raft) f() {\n\trf.persister.‸\n}", "Copy RaftStateSize ReadRaftState ReadSnapshot Save SnapshotSize", "_"},
		{"in an unfinished call", "func (rf *Raft) f() {\n\trf.peers[0].Call(\"Raft.Vote\", rf.‸", "mu peers persister", ""},
		{"after an error above", "func g() { x := }\nfunc (rf *Raft) f() {\n\trf.‸\n}", "mu peers", ""},
		{"exported names of a package", "func f() { tester.‸ }", "Annotate MakePersister Persister", "stub"},
		{"locals hide, and come first", "func f(limit int) {\n\tterm := 1\n\t‸\n\tlater := 2\n}", "limit term", "later"},
		{"fields of a literal", "func f() { _ = &VoteArgs{Term: 1, ‸} }", "Candidate", ""},
		{"a package that is not imported", "func f() { rand.‸ }", "Intn", ""},
		{"types only", "func f(a Vote‸) {}", "Raft VoteArgs VoteReply labrpc sync tester", "f len"},
		{"declarations", "fu‸", "const func import type var", "rf"},
		{"nothing in comments", "// rf.‸", "", "func term"},
		{"nothing for new names", "func f() { ‸ := 1 }", "", "f"},
	} {
		t.Run(c.name, func(t *testing.T) {
			files, at := folder(t, c.src)
			_, items := workspace().Complete(files, "raft/raft.go", at)
			slices.SortStableFunc(items, func(a, b editor.Item) int { return b.Rank - a.Rank })
			var names []string
			for _, i := range items {
				names = append(names, i.Name)
			}

			want := strings.Fields(c.want)
			got := slices.Clone(names[:min(len(names), len(want))])
			slices.Sort(want)
			slices.Sort(got)
			if !slices.Equal(got, want) {
				t.Errorf("want %v first, got %v", want, names)
			}
			for n := range strings.FieldsSeq(c.not) {
				if slices.Contains(names, n) {
					t.Errorf("%s is offered", n)
				}
			}
		})
	}
}

// A completion from a package that is not imported yet comes with an edit, which adds the import in sorted order.
func TestCompleteImports(t *testing.T) {
	files, at := folder(t, "func f() { rand.‸ }")
	_, items := workspace().Complete(files, "raft/raft.go", at)
	got := editor.Apply(files, []editor.Edit{*items[0].Import})["raft/raft.go"]
	if !strings.Contains(got, "import (\n\t\"math/rand\"\n\t\"sync\"\n\n") {
		t.Errorf("want the import in its place, got\n%s", got[:200])
	}
}

func TestHoverAndDefinition(t *testing.T) {
	// In each case, hovering over the cursor in `src` must show the declaration `code`, and a comment that starts with
	// `doc`. "Go to definition" must lead to the line `def`.
	for _, c := range []struct{ src, code, doc, def string }{
		{"func f(rf *Raft) { rf.persist‸er.Save(nil, nil) }", "field persister *tester.Persister", "the disk", "raft/raft.go:14"},
		{"func f(rf *Raft) { rf.Vo‸te(nil, nil) }", "func (*Raft).Vote(args *VoteArgs, reply *VoteReply)", "Vote answers a candidate.", "raft/raft.go:23"},
		{"func f(rf *Raft) { rf.persister.Save‸(nil, nil) }", "func (*tester.Persister).Save(raftstate []byte, snapshot []byte)", "Save ", "tester/tester.go:31"},
		{"func f(VoteArgs‸) {}", "type VoteArgs struct {\n\tTerm      int\n\tCandidate int\n}", "", "raft/raft.go:18"},
		{"const pause‸ = 6 / 2", "const pause untyped int = 3", "", "raft/raft.go:25"},
		{"func f() { len‸(nil) }", "builtin len", "", ""},
	} {
		files, at := folder(t, c.src)
		w := workspace()
		h := w.Hover(files, "raft/raft.go", at)
		if h == nil {
			h = &editor.Hover{}
		}
		if (c.code != "" && h.Code != c.code) || !strings.HasPrefix(h.Doc, c.doc) {
			t.Errorf("%s: want %q, %q, got %q, %q", c.src, c.code, c.doc, h.Code, h.Doc)
		}

		def := ""
		if p := w.Definition(files, "raft/raft.go", at); p != nil {
			def = fmt.Sprintf("%s:%d", p.File, p.Line)
		}
		if def != c.def {
			t.Errorf("%s: want the definition %s, got %s", c.src, c.def, def)
		}
	}
}

func TestRename(t *testing.T) {
	// Each case renames the identifier at the cursor, and expects either the edited source or a part of the error
	// message.
	for _, c := range []struct{ name, src, to, want, problem string }{
		{"a field, in all files", "func f(rf *Raft) { rf.te‸rm = rf.term + 1 }", "epoch", "func f(rf *Raft) { rf.epoch = rf.epoch + 1 }", ""},
		{"an RPC, also where it is called by name", "func f(rf *Raft) { rf.peers[0].Call(\"Raft.Vote\", 1, 2); rf.Vote‸(nil, nil) }", "Ask",
			`func f(rf *Raft) { rf.peers[0].Call("Raft.Ask", 1, 2); rf.Ask(nil, nil) }`, ""},
		{"the variable of a type switch", "func f(v any) { switch x := v.(type) { case int: g(x); case string: h(x‸) } }", "y",
			"func f(v any) { switch y := v.(type) { case int: g(y); case string: h(y) } }", ""},
		{"a name that is taken", "func f() { a, b := 1, 2; g(a‸, b) }", "b", "", "b"},
		{"a name that another would hide", "func g(int) {}\nfunc f(a int) { if b := 1; b > 0 { g(a‸ + b) } }", "b", "", "another b"},
		{"no name", "func f() { a‸ := 1 }", "1a", "", "can't be a name"},
		{"the library's", "func f() { var m sync.Mu‸tex }", "Lock", "", "declared in your folder"},
		{"a package", "func f() { var m sy‸nc.Mutex }", "s", "", "import"},
	} {
		t.Run(c.name, func(t *testing.T) {
			files, at := folder(t, c.src)
			edits, problem := workspace().Rename(files, "raft/raft.go", at, c.to)
			if !strings.Contains(problem.En, c.problem) || (problem.En == "") != (c.problem == "") {
				t.Errorf("want the problem %q, got %q", c.problem, problem.En)
			}

			got := editor.Apply(files, edits)["raft/raft.go"]
			if c.want != "" && !strings.HasSuffix(got, c.want) {
				t.Errorf("want %s, got\n%s", c.want, got)
			}
		})
	}
}

func TestFixes(t *testing.T) {
	const head = "package raft\n\n"

	// In each case, exactly one quick fix must be offered for `src`, and must turn it into `want`. If `want` is empty,
	// no fix may be offered.
	for _, c := range []struct{ name, src, want string }{
		{"unused import", "import \"sync\"\n\nfunc f() {}\n", "\nfunc f() {}\n"},
		{"unused import with a name", "import s \"sync\"\n\nfunc f() {}\n", "\nfunc f() {}\n"},
		{"unused import among others", "import (\n\t\"sync\"\n\t\"time\"\n)\n\nvar _ time.Duration\n", "import (\n\t\"time\"\n)\n\nvar _ time.Duration\n"},
		{"missing import", "func f() { rand.Intn(1) }\n", "import \"math/rand\"\n\nfunc f() { rand.Intn(1) }\n"},
		{"missing import of the folder", "import \"time\"\n\nvar _ time.Duration\nvar _ tester.Persister\n",
			"import \"raftlab.example/lab/tester\"\nimport \"time\"\n\nvar _ time.Duration\nvar _ tester.Persister\n"},
		{"unused variable", "func f() {\n\tx := 1\n}\n", "func f() {\n}\n"},
		{"unused result", "func f() {\n\tx := len(\"\")\n}\n", "func f() {\n\t_ = len(\"\")\n}\n"},
		{"one of two", "func f() {\n\ta, b := 1, 2\n\tprint(a)\n}\n", "func f() {\n\ta, _ := 1, 2\n\tprint(a)\n}\n"},
		{"in a range", "func f(l []int) {\n\tfor i, x := range l {\n\t\tprint(i)\n\t}\n}\n", "func f(l []int) {\n\tfor i := range l {\n\t\tprint(i)\n\t}\n}\n"},
		{"the only one of a range", "func f(l []int) {\n\tfor _, x := range l {\n\t}\n}\n", "func f(l []int) {\n\tfor range l {\n\t}\n}\n"},
		{"of a type switch", "func f(v any) {\n\tswitch x := v.(type) {\n\t}\n}\n", "func f(v any) {\n\tswitch v.(type) {\n\t}\n}\n"},
		{"var", "func f() {\n\tvar x int\n}\n", "func f() {\n}\n"},
		{"assigned later: no fix", "func f() {\n\tx := 1\n\tx = 2\n}\n", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			files := skeleton(t)
			delete(files, "raft/raft.go")
			delete(files, "raft/raft_test.go")
			files["raft/x.go"] = head + c.src

			fixes := workspace().Fixes(files)
			if c.want == "" && len(fixes) == 0 {
				return
			}
			if len(fixes) != 1 {
				t.Fatalf("want one fix, got %v", fixes)
			}
			if diff := cmp.Diff(head+c.want, editor.Apply(files, fixes[0].Edits)["raft/x.go"]); diff != "" {
				t.Error(diff)
			}
		})
	}
}

// runAllQueries runs each editor feature with the cursor at the byte offset `at`, and discards the results.
func runAllQueries(w *editor.Workspace, files editor.Files, name string, at int) {
	w.Complete(files, name, at)
	w.Hover(files, name, at)
	w.Definition(files, name, at)
	w.Rename(files, name, at, "other")
	w.Fixes(files)
}

// No query may panic, wherever the cursor is. Trying all offsets would take too long, so the test samples them, and
// takes fewer samples with -short.
func TestEveryPosition(t *testing.T) {
	w := workspace()
	w.Stubs = skeleton(t)
	files := read(t, os.DirFS("../../../grader/testdata/correct"))
	step := 2999
	if !testing.Short() {
		step, w.Library = 101, importer.Default()
	}

	for name, text := range files {
		for at := 0; at <= len(text); at += step {
			runAllQueries(w, files, name, at)
			// Repeat the queries with the file cut off at the cursor, and with seven bytes deleted there.
			for _, broken := range []string{text[:at], text[:at] + text[min(len(text), at+7):]} {
				some := editor.Apply(files, []editor.Edit{{File: name, To: len(text), Text: broken}})
				runAllQueries(w, some, name, at)
			}
		}
	}
}

// FuzzPositions checks that no query panics, whatever the text and the cursor's offset are.
func FuzzPositions(f *testing.F) {
	files, at := folder(f, "func f(rf *Raft) { rf.‸ }")
	f.Add(files["raft/raft.go"], at)
	f.Add("package raft\n\nimport \"sync\"\n\nfunc f[T any](x T) { switch y := any(x).(type) { case int: } }", 60)
	f.Fuzz(func(t *testing.T, text string, at int) {
		runAllQueries(workspace(), editor.Files{"go.mod": "module m\n", "raft/raft.go": text}, "raft/raft.go", at)
	})
}

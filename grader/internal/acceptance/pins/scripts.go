package pins

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"go.starlark.net/syntax"

	"github.com/raftlab/raftlab/internal/check"
)

// Scripts holds the Starlark code of all labs. It hashes a test together with the functions and constants that the
// test uses, so that an edit affects only the tests that can reach it.
type Scripts struct {
	files map[string]*script // by paths such as "raft/election.star"
	years []string           // each course.json, which tells in which years MIT has a test, without spaces
}

type script struct {
	path       string
	statements []*statement
	defines    map[string][]*statement // the statements that assign each global name
	loads      map[string]loadedName
}

// A loadedName is a file and a name in it, as they appear in a load statement.
type loadedName struct{ file, name string }

// A statement is a top-level statement other than load.
type statement struct {
	file        *script
	first, last int    // line numbers
	calls       string // the function that a statement such as test(...) calls
	isDefining  bool
	code        string   // without comments, layout and messages
	names       []string // the identifiers in the code
}

// ReadScripts parses the labs in a file system that has one folder for each.
func ReadScripts(labs fs.FS) (*Scripts, error) {
	names, err := fs.Glob(labs, "*/*.star")
	if err != nil {
		return nil, err
	}

	s := &Scripts{files: make(map[string]*script)}
	for _, name := range names {
		src, err := fs.ReadFile(labs, name)
		if err != nil {
			return nil, err
		}
		parsed, err := new(syntax.FileOptions).Parse(name, src, 0)
		if err != nil {
			return nil, err
		}

		file := &script{path: name, defines: make(map[string][]*statement), loads: make(map[string]loadedName)}
		for _, stmt := range parsed.Stmts {
			file.add(stmt)
		}
		s.files[name] = file
	}

	names, _ = fs.Glob(labs, "*/course.json") // the pattern is well-formed
	for _, name := range names {
		text, err := fs.ReadFile(labs, name)
		if err != nil {
			return nil, err
		}
		s.years = append(s.years, strings.Join(strings.Fields(string(text)), ""))
	}
	return s, nil
}

func (f *script) add(stmt syntax.Stmt) {
	start, end := stmt.Span()
	st := &statement{file: f, first: int(start.Line), last: int(end.Line)}
	st.code, st.names = starlarkCode(stmt)

	var defined []string
	switch stmt := stmt.(type) {
	case *syntax.LoadStmt:
		for i, local := range stmt.To {
			f.loads[local.Name] = loadedName{stmt.ModuleName(), stmt.From[i].Name}
		}
		return
	case *syntax.DefStmt:
		defined = []string{stmt.Name.Name}
	case *syntax.AssignStmt:
		_, defined = starlarkCode(stmt.LHS)
	case *syntax.ExprStmt:
		st.calls = calledName(stmt.X)
	}

	st.isDefining = defined != nil
	for _, name := range defined {
		f.defines[name] = append(f.defines[name], st)
	}
	f.statements = append(f.statements, st)
}

// Test returns the hash of the test that a lab declares at a position such as "election.star:12".
func (s *Scripts) Test(lab, position string) (string, error) {
	name, number, _ := strings.Cut(position, ":")
	line, _ := strconv.Atoi(number)
	if file := s.open(lab, name); file != nil {
		for _, st := range file.statements {
			if st.calls == "test" && st.first <= line && line <= st.last {
				return s.hash(st), nil
			}
		}
	}
	return "", fmt.Errorf("lab %s: expected a top-level call of test at %s", lab, position)
}

// Settings returns a hash of everything that the labs do besides declaring tests, such as calling lab and part.
func (s *Scripts) Settings() string {
	var roots []*statement
	for _, file := range s.files {
		for _, st := range file.statements {
			if !st.isDefining && st.calls != "test" && st.code != "" {
				roots = append(roots, st)
			}
		}
	}
	return digest(append([]string{s.hash(roots...)}, s.years...)...)
}

// open returns the file that a lab's code means by a name such as "work.star" or "kv/work.star", or nil.
func (s *Scripts) open(lab, name string) *script {
	if strings.Contains(name, "/") {
		return s.files[name]
	}
	return s.files[path.Join(lab, name)]
}

// hash returns a hash of the statements, and of all definitions that they mention, directly or not. A local variable
// that hides a global name counts as a mention, which is harmless.
func (s *Scripts) hash(roots ...*statement) string {
	reached := make(map[*statement]string)
	var visit func(*statement)
	visit = func(st *statement) {
		if _, ok := reached[st]; ok {
			return
		}
		reached[st] = st.code
		for _, name := range st.names {
			for _, definition := range s.definitions(st.file, name) {
				visit(definition)
			}
		}
	}

	for _, st := range roots {
		visit(st)
	}
	return digest(slices.Sorted(maps.Values(reached))...)
}

func (s *Scripts) definitions(file *script, name string) []*statement {
	if from, ok := file.loads[name]; ok {
		if other := s.open(path.Dir(file.path), from.file); other != nil {
			return other.defines[from.name]
		}
	}
	return file.defines[name]
}

// calledName returns f if n is a call such as f(x), and otherwise "".
func calledName(n syntax.Node) string {
	if call, ok := n.(*syntax.CallExpr); ok {
		if id, ok := call.Fn.(*syntax.Ident); ok {
			return id.Name
		}
	}
	return ""
}

// starlarkCode spells out a syntax tree without its messages and doc strings, and lists its identifiers.
func starlarkCode(root syntax.Node) (code string, names []string) {
	var b strings.Builder
	syntax.Walk(root, func(n syntax.Node) bool {
		switch {
		case n == nil:
			b.WriteString(")")
			return false
		case isDocString(n):
			return false
		case isMessage(n):
			b.WriteString(message)
			return false
		}

		if id, ok := n.(*syntax.Ident); ok {
			names = append(names, id.Name)
		}
		fmt.Fprintf(&b, "(%T %#v", n, detailOf(n))
		return true
	})
	return b.String(), names
}

func isDocString(n syntax.Node) bool {
	stmt, ok := n.(*syntax.ExprStmt)
	if ok {
		_, ok = stmt.X.(*syntax.Literal)
	}
	return ok
}

func isMessage(n syntax.Node) bool {
	if literal, ok := n.(*syntax.Literal); ok {
		// A property's name looks like prose, but a verdict depends on it.
		s, _ := literal.Value.(string)
		return isProse(s) && !check.Known(check.Property(s))
	}
	return calledName(n) == "text"
}

// detailOf returns what distinguishes a node from others with the same type and children.
func detailOf(n syntax.Node) any {
	switch n := n.(type) {
	case *syntax.Ident:
		return n.Name
	case *syntax.Literal:
		return fmt.Sprintf("%v %v", n.Token, n.Value)
	case *syntax.BinaryExpr:
		return n.Op
	case *syntax.UnaryExpr:
		return n.Op
	case *syntax.AssignStmt:
		return n.Op
	case *syntax.BranchStmt:
		return n.Token
	case *syntax.IfStmt:
		return len(n.True) // tells where the else branch begins
	case *syntax.SliceExpr:
		return []bool{n.Lo == nil, n.Hi == nil}
	case *syntax.Comprehension:
		return n.Curly
	}
	return nil
}

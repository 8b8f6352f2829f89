package steps

import (
	"encoding/binary"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs"
)

// versions is one compiled program that contains many alternative solutions (versions) of each exercise. A build takes
// far longer than a test, so the version is selected at run time. Each server reads its version numbers from a prefix
// of its persistent state.
type versions struct {
	program *grader.Program
	codes   [][]string // codes[i][k] is version k of the exercise with index i
}

// selectVersions is source code that is appended to the server's main package (the lab's adapter). It wraps the entry
// point guest.Main, so that a starting server first takes the version numbers from its persistent state.
const selectVersions = `
func selectVersions(p guest.Program) {
	selecting := func(makeNode func(*guest.Env) *guest.Node) func(*guest.Env) *guest.Node {
		return func(e *guest.Env) *guest.Node {
			for i := range raft.Versions {
				raft.Versions[i], e.State = int(e.State[0])<<8|int(e.State[1]), e.State[2:]
			}
			return makeNode(e)
		}
	}
	p.Server, p.Components["raft"] = selecting(p.Server), selecting(p.Components["raft"])
	guest.Main(p)
}
`

// compileVersions builds the finished program with several versions of each exercise. The function `codes` returns the
// source code of an exercise's versions.
func compileVersions(t *testing.T, codes func(Exercise) []string) *versions {
	return compileVersionsOf(t, Folder(len(All()), "en"), "", codes)
}

// compileVersionsOf is like compileVersions, but for the given finished folder. It appends the Starlark code moreTests
// to the part "steps".
func compileVersionsOf(t *testing.T, files Files, moreTests string, codes func(Exercise) []string) *versions {
	tier.Long(t)
	v := new(versions)
	files["raft/versions.go"] = fmt.Sprintf("package raft\n\nvar Versions [%d]int\n", len(All()))
	files["raft/apply.go"] = strings.Replace(files["raft/apply.go"],
		"import ", "import \"time\"\nimport ", 1) + "var _ time.Time\n"
	for i, s := range All() {
		v.codes = append(v.codes, codes(s))
		// Generate an if-else chain. A switch would change the meaning of a break in a solution.
		var chain strings.Builder
		for k, code := range v.codes[i] {
			fmt.Fprintf(&chain, "if Versions[%d] == %d {\n%s\n} else ", i, k, withVariablesUsed(code))
		}
		files.fill(s, chain.String()+"{\npanic(\"no such version\")\n}\n")
	}

	checks := fstest.MapFS{}
	fs.WalkDir(labs.StepChecks(), ".", func(name string, e fs.DirEntry, _ error) error {
		if !e.IsDir() {
			checks[name] = &fstest.MapFile{Data: must(fs.ReadFile(labs.StepChecks(), name))}
		}
		return nil
	})
	checks["steps.star"].Data = append(checks["steps.star"].Data, moreTests...)
	adapter := checks["adapter/main.go.txt"]
	adapter.Data = []byte(strings.Replace(string(adapter.Data), "guest.Main(", "selectVersions(", 1) + selectVersions)

	var err error
	v.program, err = explain.Build(t.Context(), must(grader.ReadLab(checks)), submission.Source{Dir: write(t, files)},
		build.Options{ModuleDir: moduleDir})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(v.program.Close)
	return v
}

// withVariablesUsed adds "_ = x" for each variable x that the given code declares. This lets a mutant compile even if
// it removed the only use of x.
func withVariablesUsed(code string) string {
	src := head + code + "\n" + foot
	fset := token.NewFileSet()
	uses := map[int]string{} // maps an offset in src to the text to insert there
	use := func(after token.Pos, names ...ast.Expr) {
		for _, name := range names {
			if id, ok := name.(*ast.Ident); ok && id.Name != "_" {
				uses[fset.Position(after).Offset] += "; _ = " + id.Name + ";"
			}
		}
	}

	for n := range ast.Preorder(must(parser.ParseFile(fset, "", src, 0))) {
		switch n := n.(type) {
		case *ast.RangeStmt:
			use(n.Body.Lbrace+1, n.Key, n.Value)
		case *ast.BlockStmt:
			for _, stmt := range n.List {
				if assign, ok := stmt.(*ast.AssignStmt); ok && assign.Tok == token.DEFINE {
					use(assign.End(), assign.Lhs...)
				}
			}
		}
	}

	var out strings.Builder
	for i := len(head); i < len(src)-len(foot); i++ {
		out.WriteString(uses[i] + src[i:i+1])
	}
	return out.String()
}

// with returns a program that runs one version of each exercise. The function `choose` selects the version by
// returning its source code.
func (v *versions) with(choose func(Exercise) string) *grader.Program {
	var numbers []byte
	for i, s := range All() {
		numbers = binary.BigEndian.AppendUint16(numbers, uint16(slices.Index(v.codes[i], choose(s))))
	}
	return v.program.WithServers(func(factory sim.Factory) sim.Factory {
		return func(node, incarnation int, seed uint64) sim.Server {
			return versionedServer{factory(node, incarnation, seed), numbers}
		}
	})
}

// A versionedServer prepends the version numbers to a server's persistent state at each boot.
type versionedServer struct {
	sim.Server
	numbers []byte
}

func (s versionedServer) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	if ev.Kind == sim.Boot {
		event, boot := *ev, *ev.Boot
		boot.Disk.State = slices.Concat(s.numbers, boot.Disk.State)
		event.Boot = &boot
		ev = &event
	}
	return s.Server.Step(now, ev, fx)
}

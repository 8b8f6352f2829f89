package compare

import (
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// A GoTest is a file from the tests of a Go release.
type GoTest struct {
	Program        // only its Name if Skip is set
	Want    string // the output that the release expects
	Skip    string // why the file can't be a Program, or ""
}

const compilerTests = "src/cmd/compile/internal/test/testdata"

// FromGo reads the tests in the folders test and cmd/compile/internal/test/testdata of a Go installation.
func FromGo(ctx context.Context, goroot string) ([]GoTest, error) {
	files := os.DirFS(goroot)
	names, err := fs.Glob(files, compilerTests+"/*_test.go")
	if err != nil {
		return nil, err
	}
	err = fs.WalkDir(files, "test", func(name string, _ fs.DirEntry, err error) error {
		switch path.Ext(name) {
		case ".dir": // belongs to the file of the same name
			return fs.SkipDir
		case ".go":
			names = append(names, name)
		}
		return err
	})
	if err != nil {
		return nil, err
	}

	tests := make([]GoTest, len(names))
	for i, name := range names {
		tests[i], err = readTest(ctx, filepath.Join(goroot, name))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		tests[i].Name = strings.TrimPrefix(name, "src/cmd/compile/internal/test/")
	}
	return tests, nil
}

func readTest(ctx context.Context, file string) (GoTest, error) {
	source, err := os.ReadFile(file)
	if err != nil {
		return GoTest{}, err
	}
	action, args := actionOf(string(source))
	switch {
	case strings.HasSuffix(file, "_test.go"):
		action, args = "run", nil
	case action == "rundir" || action == "runindir" || action == "buildrundir":
		return GoTest{Skip: "has several packages"}, nil
	case action != "run" && action != "runoutput":
		return GoTest{Skip: "is not meant to be run"}, nil
	case strings.Contains(string(source), `"testing"`):
		return GoTest{Skip: "is a command that imports testing"}, nil
	}
	if !buildsOnBoth(file) {
		return GoTest{Skip: "is for other systems"}, nil
	}
	if slices.ContainsFunc(args, func(arg string) bool { return action == "run" || path.Ext(arg) != ".go" }) {
		return GoTest{Skip: "needs flags or arguments"}, nil
	}

	if action == "runoutput" { // it prints the real test
		cmd := exec.CommandContext(ctx, "go", append([]string{"run", filepath.Base(file)}, args...)...)
		cmd.Dir, cmd.Env = filepath.Dir(file), append(os.Environ(), "GOWORK=off")
		source, err = cmd.Output()
		if err != nil {
			return GoTest{}, err
		}
	}
	want, err := os.ReadFile(strings.TrimSuffix(file, ".go") + ".out")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return GoTest{}, err
	}
	// The go command ignores files that end in _test.go.
	p, err := asProgram(strings.Replace(filepath.Base(file), "_test.go", ".go", 1), string(source))
	return GoTest{Program: p, Want: renamePackage(string(want))}, err
}

// actionOf returns the first comment of a file that is not a build constraint. It says what to do with the file.
func actionOf(source string) (action string, args []string) {
	for line := range strings.Lines(source) {
		words := strings.Fields(strings.TrimPrefix(line, "//"))
		if len(words) > 0 && words[0] != "go:build" && words[0] != "+build" {
			return words[0], words[1:]
		}
	}
	return "", nil
}

// buildsOnBoth reports whether a file's build constraints allow this machine and the sandbox.
func buildsOnBoth(file string) bool {
	sandbox := build.Default
	sandbox.GOOS = "wasip1"
	sandbox.GOARCH = "wasm"
	sandbox.CgoEnabled = false
	here, _ := build.Default.MatchFile(filepath.Split(file))
	there, _ := sandbox.MatchFile(filepath.Split(file))
	return here && there
}

// renamePackage changes names like main.T in a text that a test compares with its results.
func renamePackage(text string) string { return strings.ReplaceAll(text, "main.", "prog.") }

// testingSource replaces package testing, which students can't import. Tests that pass print nothing.
const testingSource = `package prog

import "fmt"

type testingT struct{}

func (*testingT) Logf(string, ...any)              {}
func (*testingT) Error(args ...any)                { fmt.Println(args...) }
func (*testingT) Errorf(f string, args ...any)     { fmt.Printf(f+"\n", args...) }
func (*testingT) Fatal(args ...any)                { panic(fmt.Sprint(args...)) }
func (*testingT) Fatalf(f string, args ...any)     { panic(fmt.Sprintf(f, args...)) }
`

// asProgram turns a command or a file of tests into a package that can share a module with others. Its
// init functions run only when its Main is called. All lines keep their numbers.
func asProgram(name, source string) (Program, error) {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, name, source, parser.SkipObjectResolution)
	if err != nil {
		return Program{}, err
	}
	var out strings.Builder
	copied := 0
	replace := func(n ast.Node, text string) {
		out.WriteString(source[copied:fset.File(n.Pos()).Offset(n.Pos())] + text)
		copied = fset.File(n.Pos()).Offset(n.End())
	}

	var inits, mains []string
	files := map[string]string{}
	replace(file.Name, "prog")
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ImportSpec:
			if n.Path.Value == `"testing"` {
				replace(n, `_ "fmt"`)
				files["raftlab-testing.go"] = testingSource
			}
		case *ast.SelectorExpr:
			if x, ok := n.X.(*ast.Ident); ok && x.Name == "testing" && len(files) > 0 {
				replace(n, "testing"+n.Sel.Name)
			}
		case *ast.BasicLit:
			if strings.Contains(n.Value, "main.") && !strings.Contains(n.Value, "\n") {
				replace(n, renamePackage(n.Value))
			}
		case *ast.FuncDecl:
			switch name := n.Name.Name; {
			case n.Recv != nil:
			case name == "init":
				replace(n.Name, fmt.Sprint("raftlabInit", len(inits)))
				inits = append(inits, fmt.Sprintf("raftlabInit%d()", len(inits)))
			case name == "main":
				mains = append(mains, "main()")
			case strings.HasPrefix(name, "Test") && len(files) > 0:
				mains = append(mains, name+"(&testingT{})")
			}
		}
		return true
	})
	if len(mains) == 0 {
		return Program{}, errors.New("found neither main nor a test")
	}
	files[name] = out.String() + source[copied:] + "\nfunc Main() { " + strings.Join(append(inits, mains...), "; ") + " }\n"
	return Program{Files: files}, nil
}

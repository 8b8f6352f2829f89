package compare

// This file converts the test programs that ship with a Go release into Programs that can run in the sandbox.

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
	Program        // if Skip is set, only the Name is valid
	Want    string // the expected output, from the test's .out file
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
		case ".dir": // x.dir contains additional packages of the test x.go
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

// readTest converts one test file, or sets Skip if that isn't possible.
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

	if action == "runoutput" { // the file is a generator that prints the actual test program
		cmd := exec.CommandContext(ctx, "go", append([]string{"run", filepath.Base(file)}, args...)...)
		cmd.Dir = filepath.Dir(file)
		cmd.Env = append(os.Environ(), "GOWORK=off")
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

// actionOf parses the comment that tells Go's test runner what to do with a file, such as "// run" or "// errorcheck".
// It is the file's first comment, not counting build constraints.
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

// renamePackage replaces names such as main.T with prog.T in an expected output or a string literal, because asProgram
// renames the package.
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

// asProgram converts a main package or a _test.go file into a package named prog, which can share a module with other
// programs. The file's init functions run only when Main is called. Line numbers are preserved.
func asProgram(name, source string) (Program, error) {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, name, source, parser.SkipObjectResolution)
	if err != nil {
		return Program{}, err
	}

	var out strings.Builder
	copied := 0 // source[:copied] is already processed
	replace := func(n ast.Node, text string) {
		out.WriteString(source[copied:fset.File(n.Pos()).Offset(n.Pos())] + text)
		copied = fset.File(n.Pos()).Offset(n.End())
	}

	var inits, mains []string
	// The walk below adds a file to this map only if the source imports "testing", so len(files) > 0 tests for that
	// import.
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

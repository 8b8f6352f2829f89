package labs_test

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/printer"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/labs"
	"github.com/raftlab/raftlab/labs/kit"
)

// withSkeleton lists the labs that have a skeleton, the starting code that "grade init" writes.
var withSkeleton = []string{"raft", "kv", "kvlock", "lock", "shardkv"}

func skeleton(t *testing.T, name string) fs.FS {
	t.Helper()
	lab, _ := labs.Named(name)
	files, err := labs.Skeleton(lab)
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestSkeletonPassesVetOffline(t *testing.T) {
	tier.Long(t)
	for _, name := range withSkeleton {
		dir := t.TempDir()
		if err := os.CopyFS(dir, skeleton(t, name)); err != nil {
			t.Fatal(err)
		}
		for _, args := range [][]string{{"vet", "./..."}, {"test", "-run", "^$", "./..."}} {
			cmd := exec.Command("go", args...)
			cmd.Dir = dir
			cmd.Env = append(os.Environ(), "GOPROXY=off", "GOWORK=off", "GOFLAGS=-trimpath", "GOTOOLCHAIN=local")
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Errorf("%s: go %s: %v\n%s", name, strings.Join(args, " "), err, out)
			}
		}
	}
}

// A skeleton contains stubs of framework packages such as labrpc for the student's editor, but the grader builds with
// the real packages in labs/kit. Each exported declaration of a stub must be identical in the kit.
func TestSkeletonStubsAgreeWithKit(t *testing.T) {
	for _, lab := range []string{"lock", "shardkv"} { // these skeletons include those of the labs that they build on
		stubs := skeleton(t, lab)
		for _, pkg := range kit.Framework() {
			if _, err := fs.Stat(stubs, pkg); err != nil {
				continue
			}
			in := exportedDecls(t, kit.FS, pkg)
			for name, decl := range exportedDecls(t, stubs, pkg) {
				if in[name] != decl {
					t.Errorf("%s.%s: the skeleton has\n\t%s\nthe kit has\n\t%s", pkg, name, decl, in[name])
				}
			}
		}
	}
}

// exportedDecls returns the source text of a package's exported functions, methods and types, by name. The text omits
// comments and function bodies.
func exportedDecls(t *testing.T, fsys fs.FS, pkg string) map[string]string {
	t.Helper()
	files, err := fs.Glob(fsys, path.Join(pkg, "*.go"))
	if err != nil || len(files) == 0 {
		t.Fatalf("package %s: %d files, %v", pkg, len(files), err)
	}

	decls := map[string]string{}
	for _, file := range files {
		data, err := fs.ReadFile(fsys, file)
		if err != nil {
			t.Fatal(err)
		}
		fset := token.NewFileSet()
		f, err := parser.ParseFile(fset, file, data, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}

		text := func(node any) string {
			var b strings.Builder
			if err := printer.Fprint(&b, fset, node); err != nil {
				t.Fatal(err)
			}
			// Normalize whitespace, because the alignment of fields depends on the comments between them.
			return strings.Join(strings.Fields(b.String()), " ")
		}

		for _, d := range f.Decls {
			switch d := d.(type) {
			case *ast.FuncDecl:
				name := d.Name.Name
				receiver := ""
				if d.Recv != nil {
					receiver = text(d.Recv.List[0].Type)
					name = receiver + "." + name
				}
				if d.Name.IsExported() && (receiver == "" || ast.IsExported(strings.TrimPrefix(receiver, "*"))) {
					decls[name] = text(d.Type)
				}
			case *ast.GenDecl:
				for _, s := range d.Specs {
					if s, ok := s.(*ast.TypeSpec); ok && s.Name.IsExported() {
						decls[s.Name.Name] = typeText(s, text)
					}
				}
			}
		}
	}
	return decls
}

// typeText returns the source text of a type declaration. A struct without exported fields becomes "NAME struct".
func typeText(s *ast.TypeSpec, text func(any) string) string {
	if st, ok := s.Type.(*ast.StructType); ok && !slices.ContainsFunc(st.Fields.List, func(f *ast.Field) bool {
		return slices.ContainsFunc(f.Names, func(n *ast.Ident) bool { return n.IsExported() })
	}) {
		return fmt.Sprintf("%s struct", s.Name.Name)
	}
	return text(s)
}

// requires matches the argument in a Starlark file that names a function without which the file's tests are skipped.
var requires = regexp.MustCompile(`requires = \["(\w+)"\]`)

// parts returns the names of the lab's parts (groups of tests) that can run on its skeleton. It omits the parts that
// require functions that exist only in MIT's repository.
func parts(t *testing.T, lab string) (names []string) {
	t.Helper()
	files, err := fs.Glob(labFiles(lab), "*.star")
	if err != nil {
		t.Fatal(err)
	}
	first, err := fs.ReadFile(skeleton(t, lab), labs.FirstFile(labFiles(lab)))
	if err != nil {
		t.Fatal(err)
	}

	for _, file := range files {
		src, err := fs.ReadFile(labFiles(lab), file)
		if err != nil {
			t.Fatal(err)
		}
		needs := requires.FindSubmatch(src)
		if bytes.Contains(src, []byte("\npart(")) && (needs == nil || bytes.Contains(first, append(needs[1], '('))) {
			names = append(names, strings.TrimSuffix(file, ".star"))
		}
	}
	return names
}

func TestEveryPartHasATestInTheSkeleton(t *testing.T) {
	for _, name := range withSkeleton {
		folder := path.Dir(labs.FirstFile(labFiles(name)))
		file := folder + "/" + folder + "_test.go"
		tests, err := fs.ReadFile(skeleton(t, name), file)
		if err != nil {
			t.Fatal(err)
		}
		for _, part := range parts(t, name) {
			if !strings.Contains(string(tests), fmt.Sprintf("grade(t, %q)", part)) {
				t.Errorf("%s: %s does not run the part %s", name, file, part)
			}
		}
	}
}

func labFiles(name string) fs.FS {
	lab, _ := labs.Named(name)
	return lab
}

// Every lab with a skeleton has a handout in both languages, and each handout mentions all parts of the lab.
func TestEveryLabHasHandouts(t *testing.T) {
	for _, name := range withSkeleton {
		for _, lang := range []string{"en", "zh"} {
			text, err := fs.ReadFile(labFiles(name), "handout/"+lang+".md")
			if err != nil {
				t.Error(err)
				continue
			}
			for _, part := range parts(t, name) {
				if !strings.Contains(string(text), part) {
					t.Errorf("%s/handout/%s.md does not mention the part %s", name, lang, part)
				}
			}
		}
	}
}

package submission_test

import (
	"go/importer"
	"go/token"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/submission"
)

// library is shared between the tests, so that the standard library's source is read only once.
var library = importer.ForCompiler(token.NewFileSet(), "source", nil)

// The TypeChecker reports the same errors as the compiler, with positions in the student's original files.
func TestTypeChecker(t *testing.T) {
	tc := &submission.TypeChecker{GoVersion: runtime.Version(), Library: library}
	check := func(more map[string]string) string {
		t.Helper()
		tree, err := submission.Prepare(submission.Source{Lab: labNamed(t, ""), Files: labFiles(t, more)})
		if err != nil {
			t.Fatal(err)
		}
		if err := tc.Check(tree); err != nil {
			return err.Error()
		}
		return ""
	}

	if got := check(nil); got != "" {
		t.Errorf("a server in order: found\n%s", got)
	}

	for _, c := range []struct{ name, src, want string }{
		{"a wrong return", "package raft\n\nfunc f() int {\n\treturn \"three\"\n}\n", `raft/x.go:4:9: cannot use "three"`},
		{"an unused variable", "package raft\n\nfunc f() {\n\tx := 1\n}\n", "raft/x.go:4:2: declared and not used: x"},
		{"sync is the kit's, columns are the student's", "package raft\n\nimport \"sync\"; var m sync.Mutes\n", "raft/x.go:3:27: undefined: sync.Mutes"},
		{"an unused import", "package raft\n\nimport \"sync\"\n", `raft/x.go:3:8: "sync" imported and not used`},
		{"a wrapped function has its own name", "package raft\n\nimport \"os\"\n\nvar a, b = os.ReadFile(1)\n",
			"raft/x.go:5:24: cannot use 1 (untyped int constant) as string value in argument to os.ReadFile"},
		{"two errors", "package raft\n\nvar a int = \"\"\nvar b string = 1\n", "raft/x.go:4:16:"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := check(map[string]string{"raft/x.go": c.src}); !strings.Contains(got, c.want) {
				t.Errorf("want %s, found\n%s", c.want, got)
			}
		})
	}
}

// In some labs, one of the grader's packages imports a student's package. The cached types of the grader's package
// must be discarded when the student's package is checked again.
func TestTypeCheckerAfterAChange(t *testing.T) {
	tc := &submission.TypeChecker{GoVersion: runtime.Version(), Library: library}
	var all txtar.Archive
	for _, name := range []string{"2025", "lock"} {
		a, err := txtar.ParseFile("../testdata/kvsrv/" + name + ".txtar")
		if err != nil {
			t.Fatal(err)
		}
		all.Files = append(all.Files, a.Files...)
	}

	for range 2 {
		files, err := txtar.FS(&all)
		if err != nil {
			t.Fatal(err)
		}
		tree, err := submission.Prepare(submission.Source{Lab: labNamed(t, "kvlock"), Files: files, Dir: "."})
		if err != nil {
			t.Fatal(err)
		}
		if err := tc.Check(tree); err != nil {
			t.Fatal(err)
		}

		last := &all.Files[len(all.Files)-1]
		last.Data = append(last.Data, "\n// A change.\n"...)
	}
}

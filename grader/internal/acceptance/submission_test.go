package acceptance

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/grader/vet"
	"github.com/raftlab/raftlab/internal/dev/corpus"
)

// A submission that compiles with MIT's own tests must be graded, even if the student changed function signatures or
// framework packages.
func TestWhatTheCourseCompilesIsGraded(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, test string
		service    bool
	}{
		{name: "make-variadic", test: "election/initial"},
		{name: "snapshot-returns", test: "compaction/basic"},
		{name: "raftapi-longer", test: "rsm/basic", service: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := setup{Dir: writeCase(t, c.name), Match: regexp.MustCompile("^" + c.test + "$"), Seeds: 1}
			if c.service {
				o.Lab = labNamed(t, "kvraft").Files()
			}
			checkAllPass(t, grade(t, o))
		})
	}
}

// A submission may import a third-party module from its vendor folder.
func TestVendoredModule(t *testing.T) {
	t.Parallel()
	files, err := corpus.Solution(os.DirFS("../../testdata/correct"), os.DirFS("../../testdata/vendored"))
	if err != nil {
		t.Fatal(err)
	}
	checkAllPass(t, grade(t, setup{Dir: ".", Files: files, Match: regexp.MustCompile("^election/initial$"), Seeds: 1}))
}

// "grade vet" must report nothing in three correct programs with unusual code. It must report a goroutine that
// captures a loop variable in a module older than Go 1.22.
func TestVetOfCases(t *testing.T) {
	root, version, err := build.FindGo(t.Context(), build.Options{})
	if err != nil {
		t.Fatal(err)
	}
	lib := vet.NewLibrary(os.DirFS(filepath.Join(root, "src")))

	wantChecks := map[string]string{"vet-queue": "", "vet-helper": "", "vet-switch": "", "loop-variable": "loopclosure"}
	for name, want := range wantChecks {
		tree, err := submission.Prepare(submission.Source{
			Lab: labNamed(t, "").Submission(), Dir: writeCase(t, name), GoVersion: version,
		})
		if err != nil {
			t.Fatal(err)
		}
		found, err := vet.Check(tree, lib, version)
		if err != nil {
			t.Fatal(err)
		}

		checks := map[string]bool{}
		for _, f := range found {
			checks[f.Check] = true
		}
		if got := strings.Join(slices.Sorted(maps.Keys(checks)), " "); got != want {
			t.Errorf("%s: expected findings of %q, found %v", name, want, found)
		}
	}
}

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
	"github.com/raftlab/raftlab/grader/corpus"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/grader/vet"
)

// A submission that compiles with the course's own tests is graded, even if its
// signatures or its framework packages differ from the course's.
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

// So is one that imports a module from its folder vendor.
func TestVendoredModule(t *testing.T) {
	t.Parallel()
	files, err := corpus.Solution(os.DirFS("testdata/correct"), os.DirFS("testdata/vendored"))
	if err != nil {
		t.Fatal(err)
	}
	checkAllPass(t, grade(t, setup{Dir: ".", Files: files, Match: regexp.MustCompile("^election/initial$"), Seeds: 1}))
}

// grade vet finds nothing in correct code, whatever its shape, and the loop
// variable that old modules share.
func TestVetOfCases(t *testing.T) {
	root, version, err := build.FindGo(t.Context(), build.Options{})
	if err != nil {
		t.Fatal(err)
	}
	lib := vet.NewLibrary(os.DirFS(filepath.Join(root, "src")))
	for name, want := range map[string]string{"vet-queue": "", "vet-helper": "", "vet-switch": "", "loop-variable": "loopclosure"} {
		tree, err := submission.Prepare(submission.Source{Lab: labNamed(t, "").Submission(), Dir: writeCase(t, name), GoVersion: version})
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

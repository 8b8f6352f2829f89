package acceptance

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/raftlab/raftlab/grader"
)

// The grader caches passed runs. Grading the same code again repeats only the failed runs, and gives the same result.
// Different code and new seeds miss the cache, and damaged cache files are ignored.
func TestPassedRunsAreNotRepeated(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()

	// This function grades two tests, and returns the result as JSON. Its last argument is the expected number of
	// cache hits.
	grade := func(p *grader.Program, seeds, known int) []byte {
		t.Helper()
		spec := grader.Spec{Match: regexp.MustCompile("^election/(initial|two_candidates)$"), Seeds: seeds}
		r, err := grader.Grade(t.Context(), p, spec, grader.Options{PassedDir: dir})
		if err != nil {
			t.Fatal(err)
		}
		if r.Timing.Known != known {
			t.Errorf("%d runs were known, want %d", r.Timing.Known, known)
		}
		r.Timing = grader.Timing{}
		return r.JSON()
	}
	same := func(got, want []byte) {
		t.Helper()
		if !bytes.Equal(got, want) {
			t.Errorf("the second result is\n%s\nwant\n%s", got, want)
		}
	}

	// The buggy server passes one of the two tests, so only one run is cached.
	bug := setup{Dir: "../../testdata/example-bug"}.mustBuild(t)
	first := grade(bug, 1, 0)
	same(grade(bug, 1, 1), first)

	correct := setup{Dir: "../../testdata/correct"}.mustBuild(t)
	first = grade(correct, 1, 0)
	second := grade(correct, 2, 2)
	same(grade(correct, 1, 2), first)

	// Change one byte in each cache file.
	files, err := filepath.Glob(filepath.Join(dir, "*.json"))
	if err != nil || len(files) != 2 {
		t.Fatalf("found %q, %v; want a file for each program", files, err)
	}
	for _, f := range files {
		b, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		b[len(b)/2]++
		if err := os.WriteFile(f, b, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	same(grade(correct, 2, 0), second)
}

package acceptance

import (
	"flag"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/grader/vet"
)

var codeFlag = flag.String("code", "", "vet the submissions in the subfolders of `DIR` too")

// TestVetHasNoFalsePositives checks that "grade vet" reports nothing in the correct servers and services of all
// course years. With -code, it also logs the findings in a folder of other submissions, for a person to review.
func TestVetHasNoFalsePositives(t *testing.T) {
	root, version, err := build.FindGo(t.Context(), build.Options{})
	if err != nil {
		t.Fatal(err)
	}
	lib := vet.NewLibrary(os.DirFS(root + "/src"))
	check := func(o submission.Source) ([]vet.Finding, error) {
		o.GoVersion = version
		tree, err := submission.Prepare(o)
		if err != nil {
			return nil, err
		}
		return vet.Check(tree, lib, version)
	}

	correct := map[string]submission.Source{}
	for _, f := range correctPrograms(t) {
		if testing.Short() && strings.HasPrefix(f.name, "designs/") {
			continue // there are about 80, and each takes 0.1 s
		}
		correct[f.name] = submission.Source{Dir: ".", Files: f.files(t), Lab: labNamed(t, f.lab).Submission()}
	}
	years, err := filepath.Glob("../../testdata/years/*.txtar")
	if err != nil || len(years) < 7 {
		t.Fatal(years, err)
	}
	for _, file := range years {
		year := strings.TrimSuffix(filepath.Base(file), ".txtar")
		dir := solutions.ReadYear(t, year).WriteSolution(t)
		correct[year] = submission.Source{Dir: dir, Lab: labNamed(t, "").Submission()}
	}

	sum := 0
	for _, name := range slices.Sorted(maps.Keys(correct)) {
		found, err := check(correct[name])
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
		for _, f := range found {
			sum++
			t.Errorf("%s: %s", name, f)
		}
	}
	t.Logf("%d correct servers: %d findings", len(correct), sum)

	codeDir := *codeFlag
	if codeDir == "" {
		return
	}
	entries, err := os.ReadDir(codeDir)
	if err != nil {
		t.Fatal(err)
	}

	read, clean := 0, 0
	sum = 0
	count := map[string]int{}
	begin := time.Now()
	for _, e := range entries {
		if !e.IsDir() {
			continue
		}
		found, err := check(submission.Source{Dir: filepath.Join(codeDir, e.Name()), Lab: labNamed(t, "").Submission()})
		if err != nil {
			first, _, _ := strings.Cut(err.Error(), "\n")
			t.Logf("%-24s not read: %s", e.Name(), first)
			continue
		}
		read++
		if len(found) == 0 {
			clean++
		}
		for _, f := range found {
			count[f.Check]++
			sum++
			t.Logf("%-24s %s", e.Name(), f)
		}
	}

	t.Logf("%d folders read in %.1f s: %d findings in %d of them", read, time.Since(begin).Seconds(), sum, read-clean)
	for _, name := range slices.Sorted(maps.Keys(count)) {
		t.Logf("    %-14s %d", name, count[name])
	}
}

package acceptance

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"hash/fnv"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/corpus/mutate"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

var (
	mutantsFlag  = flag.Int("mutants", 3, "test `N` mutants of each program")
	programsFlag = flag.String("programs",
		tier.Pick("../../testdata/correct", "../../testdata/correct,../../testdata/variants/*"),
		"derive mutants from the correct servers in `DIRS`")
	mutantFlag  = flag.String("mutant", "", "test only the mutants with these `IDS`")
	mutantTests = flag.String("mutanttests", tier.Pick("^agreement/basic$", ""), "run only the tests that match `REGEXP`")
	mutantSeeds = flag.Int("mutantseeds", 0, "with `N` seeds each")
	mutantHunt  = flag.Int("mutanthunt", 0, "search survivors in `N` random scenarios too")
)

// TestMutants does mutation testing. A mutant is a correct program with one small automatic change. The test counts
// the mutants that the grader detects with its default settings, and lists the survivors. A survivor either reveals a
// weakness of the lab, or behaves like the original and should be added to testdata/mutants.txt.
func TestMutants(t *testing.T) {
	equivalent := readEquivalent(t)
	var dirs []string
	for pattern := range strings.SplitSeq(*programsFlag, ",") {
		found, err := filepath.Glob(pattern)
		if err != nil || len(found) == 0 {
			t.Fatalf("-programs: %s: %v", pattern, err)
		}
		dirs = append(dirs, found...)
	}

	type tally struct{ killed, survived int }
	all := tally{}
	byOperator := make(map[string]*tally)
	for _, dir := range dirs {
		one := tally{}
		files := os.DirFS(dir)
		_, failing, err := gradeMutant(t, files, nil)
		if err != nil {
			t.Fatal(err)
		}
		if len(failing) > 0 {
			t.Logf("%s fails without a change: %v", dir, slices.Sorted(maps.Keys(failing)))
		}

		for _, m := range sampleMutants(t, files, dir) {
			if reason := equivalent[m.ID]; reason != "" {
				continue
			}
			changed, err := m.Apply(files)
			if err != nil {
				t.Fatal(err)
			}

			found := ""
			// The subtest's cleanup releases the memory of the compiled mutant.
			t.Run(m.ID, func(t *testing.T) { found, _, err = gradeMutant(t, changed, failing) })
			if _, ok := errors.AsType[*submission.Error](err); ok {
				continue // the change doesn't compile
			}
			if err != nil {
				t.Fatal(err)
			}

			o := byOperator[m.Operator]
			if o == nil {
				o = &tally{}
				byOperator[m.Operator] = o
			}
			if found == "" {
				one.survived++
				o.survived++
				t.Logf("SURVIVED %v", m)
			} else {
				one.killed++
				o.killed++
				t.Logf("found    %v  by %s", m, found)
			}
		}
		t.Logf("%s: %d of %d mutants found", dir, one.killed, one.killed+one.survived)
		all.killed += one.killed
		all.survived += one.survived
	}

	for _, name := range slices.Sorted(maps.Keys(byOperator)) {
		o := byOperator[name]
		t.Logf("  %-12s %3d of %3d", name, o.killed, o.killed+o.survived)
	}
	total := all.killed + all.survived
	if total == 0 {
		t.Fatal("no mutant was graded")
	}
	t.Logf("all programs: %d of %d mutants found (%.1f %%)", all.killed, total, 100*float64(all.killed)/float64(total))
}

// sampleMutants returns the mutants to test. The flag -mutant selects them by ID. Without it, the flag -mutants gives
// the size of a sample. Sorting by a hash of the ID makes the sample repeatable, and spreads it over the source.
func sampleMutants(t *testing.T, files fs.FS, dir string) []*mutate.Mutant {
	t.Helper()
	tree, err := submission.Prepare(submission.Source{Lab: labNamed(t, "").Submission(), Dir: dir})
	if err != nil {
		t.Fatalf("%s: %v", dir, err)
	}
	all, err := mutate.All(files, tree.Edition.Dir)
	if err != nil || len(all) == 0 {
		t.Fatalf("%s: %d mutants, %v", dir, len(all), err)
	}
	if *mutantFlag != "" {
		return slices.DeleteFunc(all, func(m *mutate.Mutant) bool { return !strings.Contains(*mutantFlag, m.ID) })
	}

	// Drop the mutants in files that the grader doesn't compile, such as MIT's framework files.
	all = slices.DeleteFunc(all, func(m *mutate.Mutant) bool {
		return !slices.ContainsFunc(tree.Sources, func(f submission.SourceFile) bool { return f.Path == m.File })
	})

	order := func(m *mutate.Mutant) uint32 {
		h := fnv.New32a()
		h.Write([]byte(m.ID))
		return h.Sum32()
	}
	chosen := slices.SortedFunc(slices.Values(all), func(a, b *mutate.Mutant) int {
		return int(int64(order(a)) - int64(order(b)))
	})
	return chosen[:min(*mutantsFlag, len(chosen))]
}

// gradeMutant grades a mutant until a test fails, and returns a description of that failure, or "" if the mutant
// survives. The parameter `failing` is the set of tests to ignore, because the original program fails them too.
//
// To compute that set, pass the original program and a nil map. gradeMutant then runs all tests, and its second result
// contains the failing tests as "part/test".
func gradeMutant(t *testing.T, files fs.FS, failing map[string]bool) (string, map[string]bool, error) {
	t.Helper()
	s := setup{Dir: ".", Files: files, FailFast: true}
	p, err := s.build(t)
	if err != nil {
		return "", nil, err
	}
	defer p.Close()

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	found := ""
	failed := make(map[string]bool)
	spec := s.spec()
	spec.Seeds = *mutantSeeds
	if *mutantTests != "" {
		spec.Match = regexp.MustCompile(*mutantTests)
	}

	_, err = grader.Grade(ctx, p, spec, grader.Options{Progress: func(p grader.Progress) {
		f := p.Failed
		if f != nil {
			failed[f.ID()] = true
		}
		if f != nil && found == "" && failing != nil && !failing[f.ID()] {
			found = fmt.Sprintf("%s/%s seed %d: %s", f.Part, f.Name, f.Failure.Seed, f.Failure.Property)
			cancel()
		}
	}})
	switch {
	case found != "":
		return found, nil, nil
	case err != nil || failing == nil || *mutantHunt == 0:
		return "", failed, err
	}

	r, err := grader.Hunt(t.Context(), p, grader.HuntSpec{Scenarios: *mutantHunt}, grader.Options{})
	if err == nil && r.Found != nil {
		found = fmt.Sprintf("a hunt, scenario %d: %s", r.Found.Scenario, r.Found.Test.Failure.Property)
	}
	return found, nil, err
}

// readEquivalent reads testdata/mutants.txt, which lists the mutants that behave like the original. It maps each
// mutant's ID to the reason.
func readEquivalent(t *testing.T) map[string]string {
	t.Helper()
	b, err := os.ReadFile("../../testdata/mutants.txt")
	if err != nil {
		t.Fatal(err)
	}
	out := make(map[string]string)
	for line := range strings.Lines(string(b)) {
		if id, reason, ok := strings.Cut(strings.TrimSpace(line), " "); ok && !strings.HasPrefix(line, "#") {
			out[id] = reason
		}
	}
	return out
}

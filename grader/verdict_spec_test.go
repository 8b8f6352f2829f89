package grader

import (
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs"
)

// plannedTests returns the "part/test" names that s selects from the Raft lab in a course year. It also returns the
// number of tests that are skipped because they need a later part.
func plannedTests(t *testing.T, edition submission.Edition, s Spec) (names []string, skipped int) {
	t.Helper()
	return plannedTestsIn(t, labs.Raft(), edition, s)
}

func plannedTestsIn(t *testing.T, files fs.FS, edition submission.Edition, s Spec) (names []string, skipped int) {
	t.Helper()
	lab, err := ReadStoredLab(files, nil)
	if err != nil {
		t.Fatal(err)
	}

	p := NewProgram(lab, edition, func(Run) sim.Factory { return nil })
	pl, err := p.plan(s)
	if err != nil {
		t.Fatalf("%+v: %v", s, err)
	}

	for _, test := range pl.tests {
		names = append(names, test.Part.Name+"/"+test.Name)
	}
	for _, part := range pl.parts {
		skipped += part.SkippedTests
	}
	return names, skipped
}

// Spec.Match (the flag --run) accepts raftlab's test names, MIT's test names, and MIT's part names from any year, such
// as "2B" or "3B".
func TestMatchTakesCourseNames(t *testing.T) {
	part := func(name string) []string {
		names, _ := plannedTests(t, submission.Edition{}, Spec{Parts: []string{name}, Seeds: 1})
		return names
	}

	for _, c := range []struct {
		run  string
		want []string
	}{
		{"3B", part("agreement")},
		{"2B", part("agreement")},
		{"^2A/", part("election")},
		{"3D", part("compaction")},
		{"TestBackup3B", []string{"agreement/backup"}},
		{"TestBackup2B", []string{"agreement/backup"}},
		{"^TestPersist.3C$", []string{"persistence/all_restart", "persistence/staged", "persistence/two_crash"}},
		{"^TestFigure8Unreliable", []string{"partition/figure8_unreliable"}},
		{"agreement/backup", []string{"agreement/backup"}},
	} {
		got, _ := plannedTests(t, submission.Edition{}, Spec{Match: regexp.MustCompile(c.run), Seeds: 1})
		if d := cmp.Diff(c.want, got); d != "" {
			t.Errorf("--run %s: (- expected, + found)\n%s", c.run, d)
		}
	}
}

// Selecting the parts one by one runs every test exactly once, both by raftlab's names and by MIT's names, such as
// "3A".
func TestCourseNamesRunEveryTestOnce(t *testing.T) {
	for _, edition := range []submission.Edition{{}, {Name: "6.5840-2024", Number: "3"}} {
		want, _ := plannedTests(t, edition, Spec{})
		for _, parts := range []string{"3A 3B 3C 3D", "2A 2B 2C 2D", "election agreement persistence partition compaction"} {
			var got []string
			for part := range strings.FieldsSeq(parts) {
				names, _ := plannedTests(t, edition, Spec{Parts: []string{part}})
				got = append(got, names...)
			}
			if d := cmp.Diff(want, got); d != "" {
				t.Errorf("%s in %q (- expected, + found):\n%s", parts, edition.Name, d)
			}
		}
	}
}

// The test two_candidates moved from the part "election" to "persistence". Its former name still selects it, but a
// pattern for the whole part "election" does not.
func TestMovedTestKeepsItsName(t *testing.T) {
	for _, c := range []struct {
		parts, match string
		want         bool
	}{
		{"", "^election/two_candidates$", true},
		{"", "election/two_", true},
		{"", "3A/two_candidates", true},
		{"election", "two_candidates", true},
		{"agreement", "two_candidates|basic", false},
		{"", "election/", false},
		{"", "^election/[a-z_]+$", false},
		{"", "3A", false},
		{"election", ".", false},
	} {
		names, _ := plannedTests(t, submission.Edition{}, Spec{Parts: strings.Fields(c.parts), Match: regexp.MustCompile(c.match)})
		if slices.Contains(names, "persistence/two_candidates") != c.want {
			t.Errorf("%s --run %s selects %v", c.parts, c.match, names)
		}
	}

	// A custom lab can still drop the test by its former name, whether or not the lab includes the test's new part.
	for _, parts := range []string{`"raft/election.star"`, `"raft/election.star", "raft/persistence.star"`} {
		lab := fstest.MapFS{"lab.star": {Data: []byte(`lab(name = "own", parts = [` + parts + `], drop = ["election/two_candidates"])`)}}
		if names, _ := plannedTestsIn(t, lab, submission.Edition{}, Spec{}); strings.Contains(fmt.Sprint(names), "two_candidates") {
			t.Errorf("a lab of %s doesn't drop the test: %v", parts, names)
		}
	}
}

// In a stored lab, a test with after = "persistence" needs part 3C, so "3A" alone doesn't select it. raftlab's own name
// for the part or the test does select it.
func TestCourseNamesSkipTestsOfLaterParts(t *testing.T) {
	edition := submission.Edition{Name: "6.5840-2024", Number: "3"}
	lab := fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "own", parts = ["a.star", "raft/persistence.star"])`)},
		"a.star": {Data: []byte(`part("election", also = ["3A"])
test(lambda c: None, name = "two_of_three", after = "persistence")`)},
	}

	for _, c := range []struct {
		spec Spec
		want bool
	}{
		{Spec{Match: regexp.MustCompile("3A")}, false},
		{Spec{Parts: []string{"3A"}}, false},
		{Spec{Parts: []string{"3A", "3C"}}, true},
		{Spec{Parts: []string{"election"}}, true},
		{Spec{Match: regexp.MustCompile("election/two_of_three")}, true},
		{Spec{}, true},
	} {
		names, skipped := plannedTestsIn(t, lab, edition, c.spec)
		if got := slices.Contains(names, "election/two_of_three"); got != c.want || (skipped > 0) == c.want {
			t.Errorf("%+v: election/two_of_three selected: %v, %d tests skipped; expected %v", c.spec, got, skipped, c.want)
		}
	}
}

// The test persistence/copies replaces the removed test election/voter_restarts, so the old name selects it. A broader
// pattern that only happens to match the old name doesn't.
func TestOldNamesLeadToReplacements(t *testing.T) {
	files := fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "own", parts = ["raft/election.star", "p.star"])`)},
		"p.star": {Data: []byte(`part("persistence")
test(lambda c: None, name = "copies", replaces = ["election/voter_restarts"])`)},
	}
	for _, c := range []struct {
		match string
		want  bool
	}{
		{"election/voter_restarts", true},
		{"voter_restarts$", true},
		{"election/", false},
		{"election", false},
	} {
		names, _ := plannedTestsIn(t, files, submission.Edition{}, Spec{Match: regexp.MustCompile(c.match)})
		if got := slices.Contains(names, "persistence/copies"); got != c.want {
			t.Errorf("%s: selected %v, expected persistence/copies: %v", c.match, names, c.want)
		}
	}

	if x, err := mustReadLab(t, files).Test("election", "voter_restarts"); err != nil || x.Name != "copies" {
		t.Errorf("expected persistence/copies, found %+v, %v", x, err)
	}
}

// The tests in the lab's First list start first, and each test runs once before any test runs twice.
func TestOrder(t *testing.T) {
	lab, err := OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	pl, err := NewProgram(lab, submission.Edition{}, func(Run) sim.Factory { return nil }).plan(Spec{Seeds: 2})
	if err != nil {
		t.Fatal(err)
	}

	var names []string
	for i, n := range pl.order() {
		r := pl.runs[n]
		names = append(names, pl.tests[r.test].Part.Name+"/"+pl.tests[r.test].Name)
		if r.seed != uint64(1+i/len(pl.tests)) {
			t.Fatalf("run %d is %s with seed %d", i, names[i], r.seed)
		}
	}

	if d := cmp.Diff(lab.First, names[:len(lab.First)]); d != "" || len(lab.First) == 0 {
		t.Errorf("the first tests (- expected, + found):\n%s", d)
	}
	first := names[:len(pl.tests)]
	second := names[len(pl.tests):]
	if !slices.Equal(first, second) || len(slices.Compact(slices.Sorted(slices.Values(first)))) != len(pl.tests) {
		t.Errorf("not every test runs once with each seed: %v", names)
	}
}

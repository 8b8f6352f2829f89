package acceptance

// A few behaviors of a server get a different verdict from raftlab than from MIT's tests. The students' manual lists
// these differences in a table, and this file checks the table by grading an example of each difference.

import (
	"io/fs"
	"maps"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/raftlab/raftlab/grader"
)

// differencesReference has a table of the server behaviors that raftlab and MIT judge differently, with the names of
// the tests that fail for each.
const differencesReference = "../../../docs/students/mit-tests.md"

// An example is a program that differs from a correct one in only one way.
type example struct {
	name string // the name of a file in testdata/cases, or "bugs/NAME"
	lab  string // "" is the Raft lab
}

// examples maps each behavior, as worded in the first column of the document's table, to a program with that
// behavior.
var examples = map[string]example{
	"never takes a snapshot":                                        {name: "snapshot-not-written"},
	"elects a new leader after each election timeout":               {name: "leader-times-out-often"},
	"repairs a follower's log only with the next command":           {name: "repairs-with-the-next-command"},
	"takes half of the servers for a majority":                      {name: "half-is-majority"},
	"saves `lastApplied`, and continues from there after a restart": {name: "saves-applied"},
	"leads in term 0, because it starts `currentTerm` at -1":        {name: "starts-before-term-zero"},
}

// For each documented difference from MIT's tests, the example program must fail exactly the tests that the
// documentation names.
func TestDifferencesInGuide(t *testing.T) {
	t.Parallel()
	reference := readDifferences(t, differencesReference, 4)
	for what, x := range examples {
		t.Run(x.name, func(t *testing.T) {
			t.Parallel()
			x.check(t, reference[what][2])
		})
	}
}

// check grades the example, and compares its failing tests with the documentation. The parameter `cell` is the
// Markdown text that names them, such as "`election` except `election/initial`".
func (x example) check(t *testing.T, cell string) {
	lab := labNamed(t, x.lab)
	failing, passing, _ := strings.Cut(cell, " except ")
	excepted := testsIn(t, lab, passing)
	want := slices.DeleteFunc(testsIn(t, lab, failing), func(name string) bool { return slices.Contains(excepted, name) })
	if len(want) == 0 {
		t.Fatalf("the row names no test: %s", cell)
	}
	part, _, _ := strings.Cut(want[0], "/")
	x.checkFailsOnly(t, want, part+"/.*")
}

// checkFailsOnly grades the example, and checks that it fails exactly the tests in want, a sorted list of "part/test"
// names. Except in "make test-all", it runs and compares only the tests that match the pattern `focus`.
func (x example) checkFailsOnly(t *testing.T, want []string, focus string) (*grader.Program, *grader.Result) {
	if !strings.HasPrefix(runtime.Version(), tableGo) {
		t.Skip("the rows are for the runs of " + tableGo + "x")
	}

	p := setup{Dir: ".", Files: x.files(t), Lab: labNamed(t, x.lab).Files()}.mustBuild(t)
	match := narrowTo(focus)
	if match != nil && len(want) > 0 {
		want = filter(want, match.MatchString)
		if len(want) == 0 {
			t.Fatalf("%s matches none of the tests that must fail", focus)
		}
	}
	res := mustGrade(t, p, grader.Spec{Match: match, FailFast: true})
	var got []string
	for _, part := range res.Parts {
		for _, test := range part.Tests {
			if test.Failure != nil {
				t.Logf("%s/%s: %v", part.Name, test.Name, test.Failure.Message)
				got = append(got, part.Name+"/"+test.Name)
			}
		}
	}

	slices.Sort(got)
	if d := cmp.Diff(want, got, cmpopts.EquateEmpty()); d != "" {
		t.Errorf("failing tests (- expected, + found):\n%s", d)
	}
	return p, res
}

func (x example) files(t *testing.T) fs.FS {
	if !strings.HasPrefix(x.name, "bugs/") {
		return os.DirFS(writeCase(t, x.name))
	}
	for _, b := range bugsIn(t, "bugs") {
		if "bugs/"+b.Name == x.name {
			files, err := b.Apply(os.DirFS("../../testdata/correct"))
			if err != nil {
				t.Fatal(err)
			}
			return files
		}
	}
	t.Fatalf("there is no %s", x.name)
	return nil
}

// readDifferences parses the table of differences in a Markdown file. It returns the cells of each row, keyed by the
// row's first cell. These keys must equal the keys of the map `examples`.
func readDifferences(t *testing.T, name string, columns int) map[string][]string {
	page, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}

	table := regexp.MustCompile(`(?m)^\| what your server does .*\n.*\n((?:\|.*\n)+)`).FindSubmatch(page)
	if table == nil {
		t.Fatalf("%s has no table of differences", name)
	}

	rows := map[string][]string{}
	for line := range strings.Lines(string(table[1])) {
		cells := strings.Split(strings.Trim(line, "| \n"), " | ")
		if len(cells) != columns || rows[cells[0]] != nil {
			t.Fatalf("expected a new difference with %d cells, found %s", columns, line)
		}
		rows[cells[0]] = cells
	}

	if d := cmp.Diff(slices.Sorted(maps.Keys(rows)), slices.Sorted(maps.Keys(examples))); d != "" {
		t.Fatalf("each row of %s needs an example (- rows, + examples):\n%s", name, d)
	}
	return rows
}

// testsIn returns the sorted names of the tests that a Markdown text mentions, either as `part/test` or as a whole
// `part`.
func testsIn(t *testing.T, lab *grader.Lab, text string) (names []string) {
	for _, m := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(text, -1) {
		before := len(names)
		for _, part := range lab.Parts {
			for _, test := range part.Tests {
				if name := part.Name + "/" + test.Name; m[1] == name || m[1] == part.Name {
					names = append(names, name)
				}
			}
		}
		if len(names) == before && strings.Contains(m[1], "/") {
			t.Errorf("the lab %s has no test %s", lab.Name, m[1])
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

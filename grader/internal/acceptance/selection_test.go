package acceptance

// This file makes TestVerdicts check only some of the expected results in testdata/verdicts.txt (the "table of
// verdicts"): those that the flag -tests selects, or the fixed sample of "make check".

import (
	"flag"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/labs"
)

var testsFlag = flag.String("tests", "",
	"narrow the table to the tests whose part/test or lab/part/test matches this `regexp`")

// gradedInFull lists the programs that the sample grades with all tests and seeds, so that it also checks exact points.
var gradedInFull = []string{
	"correct/raft", "correct/shardkv-2024", "stages/raft-before-compaction", "stages/kvsrv-before-faults",
	"stages/shardkv-2025-before-shards",
}

// A selection restricts TestVerdicts to some planted bugs, and to some runs of the programs without bugs.
//
// Each program has a row with its expected result in testdata/verdicts.txt. A selected bug is graded as usual, so
// -update can rewrite its row. For a program without bugs, the row summarizes all runs. The selected runs can be
// checked against that row, but aren't enough to rewrite it.
type selection struct {
	tests    map[string][]string // the selected tests as "part/test", by lab
	allTests map[string]bool     // the set of all existing tests, as "lab/part/test"
	quick    bool                // use only a sample of the bugs, and one seed for the other programs
}

// newSelection selects the tests whose names match the pattern. If the pattern is empty and quick is false, it returns
// nil, which means no restriction.
func newSelection(t *testing.T, pattern string, quick bool) *selection {
	if pattern == "" && !quick {
		return nil
	}
	match, err := regexp.Compile(pattern)
	if err != nil {
		t.Fatalf("-tests: %v", err)
	}

	n := &selection{tests: make(map[string][]string), allTests: make(map[string]bool), quick: quick}
	for _, lab := range labs.Names {
		for _, part := range labNamed(t, lab).Parts {
			for _, test := range part.Tests {
				name := part.Name + "/" + test.Name
				n.allTests[lab+"/"+name] = true
				if match.MatchString(name) || match.MatchString(lab+"/"+name) {
					n.tests[lab] = append(n.tests[lab], name)
				}
			}
		}
	}
	if len(n.tests) == 0 {
		t.Fatalf("-tests: no lab has a test that matches %q", pattern)
	}
	return n
}

// programs returns the programs to grade. A planted bug is included if its row in testdata/verdicts.txt says that a
// selected test finds it. A program without bugs is included if its lab has a selected test.
func (n *selection) programs(all []fixture, table *verdicts.Table) []fixture {
	labOf := make(map[string]string)
	var rows []verdicts.Row
	for _, f := range all {
		row := table.Row(f.name)
		part, test, _, _ := row.Run()
		if f.bug != nil && slices.Contains(n.tests[f.lab], part+"/"+test) {
			labOf[f.name] = f.lab
			rows = append(rows, row)
		}
	}
	if n.quick {
		rows = verdicts.Sample(rows, func(program string) string { return labOf[program] })
	}

	return slices.DeleteFunc(slices.Clone(all), func(f fixture) bool {
		row := table.Row(f.name)
		part, test, _, found := row.Run()
		// If a bug has no row yet, or its row names a deleted test, it is unknown which test finds the bug. Keep the
		// bug if any test of its lab is selected.
		needsSearch := row.Program == "" || (found && !n.allTests[f.lab+"/"+part+"/"+test])
		if f.bug == nil || needsSearch {
			return n.tests[f.lab] == nil
		}
		return !slices.Contains(rows, row)
	})
}

// narrows reports whether only some runs of f, a program without bugs, are selected. n may be nil.
func (n *selection) narrows(f fixture) bool {
	if n == nil {
		return false
	}
	return !n.quick || !slices.Contains(gradedInFull, f.name)
}

// spec returns a Spec that runs only the selected tests on f, a program without bugs. It returns false if that leaves
// no test.
func (n *selection) spec(f fixture, all []verdicts.Run) (grader.Spec, bool) {
	var names []string
	for _, run := range all {
		// The sample stops at the first part of the lab that the program doesn't implement. With only one seed, tests
		// of that part could pass by luck, and earn more points than the table of verdicts allows.
		if n.quick && slices.Contains(f.missingParts, run.Part) {
			break
		}
		name := run.Part + "/" + run.Test
		demanding := verdicts.DemandingTests[f.lab]
		if n.quick && demanding != nil && !slices.Contains(demanding, name) {
			continue
		}
		if slices.Contains(n.tests[f.lab], name) {
			names = append(names, name)
		}
	}

	spec := wholeSpec()
	spec.Match = regexp.MustCompile(verdicts.AnyOf(slices.Compact(names)))
	if n.quick {
		spec.Seeds = 1
	}
	return spec, len(names) > 0
}

// check grades the selected runs of a program without bugs, and compares the outcome with the program's row in the
// table of verdicts.
//
// The parameter `exact` is false if the table was generated with other seeds or another Go release. In that case, the
// only requirement is that a program listed as passing fails no test.
func (n *selection) check(t *testing.T, f fixture, p *grader.Program, row verdicts.Row, exact bool) {
	all := runsOf(t, p, wholeSpec())
	spec, ok := n.spec(f, all)
	if !ok && n.quick {
		t.Fatal("the sample runs no test of this program. Extend verdicts.DemandingTests or gradedInFull")
	}
	if !ok {
		t.Log("the program has none of the selected tests")
		return
	}

	got := f.gradeRuns(t, p, spec)
	if !exact {
		if len(got.Failures) > 0 && row.Result != verdicts.Fails {
			t.Errorf("expected no failure, found %q", got.Failures)
		}
		return
	}
	if err := got.Fits(row, runsOf(t, p, spec), all); err != nil {
		t.Error(err)
	}
}

func TestSampleNamesOnlyExistingTestsAndPrograms(t *testing.T) {
	exists := newSelection(t, "", true).allTests
	for lab, tests := range verdicts.DemandingTests {
		for _, test := range tests {
			if !exists[lab+"/"+test] {
				t.Errorf("the lab %s has no test %s", lab, test)
			}
		}
	}
	table := verdicts.Open(t, verdictsFile, false)
	for _, name := range gradedInFull {
		if table.Row(name).Result != verdicts.Passes {
			t.Errorf("%s is not a valid program in the table", name)
		}
	}
}

func TestNarrowingSelectsRows(t *testing.T) {
	table, err := verdicts.Parse(`
		bugs/duel      fails election/duels 1 Election Safety
		bugs/duel-2    fails election/duels 2 Election Safety
		bugs/gap       fails agreement/basic 1 Apply Order
		bugs/orphan    fails election/removed 1 Election Safety
		bugs/missed    missed # a data race
		bugs-kv/stale  fails service/basic 1 Stale Read`)
	if err != nil {
		t.Fatal(err)
	}
	all := []fixture{
		{name: "correct/raft", lab: "raft"}, {name: "correct/kv", lab: "kv"},
		{name: "correct/kvraft", lab: "kvraft"},
	}
	bug := new(corpus.Bug)
	for _, name := range []string{"duel", "duel-2", "gap", "missed", "new", "orphan"} {
		all = append(all, fixture{name: "bugs/" + name, lab: "raft", bug: bug})
	}
	all = append(all, fixture{name: "bugs-kv/stale", lab: "kv", bug: bug})

	for _, c := range []struct {
		tests string
		quick bool
		want  string
	}{
		{"^election/", false, "correct/raft bugs/duel bugs/duel-2 bugs/new bugs/orphan"},
		{"^election/", true, "correct/raft bugs/duel bugs/new bugs/orphan"},
		{"^service/", false, "correct/kv correct/kvraft bugs-kv/stale"},
		{"^kvraft/service/", false, "correct/kvraft"},
		{"", true, "correct/raft correct/kv correct/kvraft bugs/duel bugs/gap bugs/new bugs/orphan bugs-kv/stale"},
	} {
		var got []string
		for _, f := range newSelection(t, c.tests, c.quick).programs(all, table) {
			got = append(got, f.name)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("-tests %q, sample %t: want %s, got %s", c.tests, c.quick, c.want, got)
		}
	}
}

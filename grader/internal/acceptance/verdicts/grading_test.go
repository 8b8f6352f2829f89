package verdicts

import (
	"slices"
	"strings"
	"testing"
)

func mustParse(t *testing.T, text string) *Table {
	t.Helper()
	table, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return table
}

// Fits compares a partial grading with a program's expected result, its "row". The row "p passes 10 5" says that
// program p earns 10 points in part a and 5 in part b. "p fails a/x 2 Memory" says that it violates the property
// Memory in test a/x with seed 2.
func TestSomeRunsMustFitTheRow(t *testing.T) {
	all := []Run{{"a", "x", 1}, {"a", "x", 2}, {"a", "y", 1}, {"b", "z", 1}}
	firstSeed := all[:1]
	testX := all[:2]
	partA := all[:3]
	partB := all[3:]
	a := func(points float64) map[string]float64 { return map[string]float64{"a": points} }

	for _, c := range []struct {
		name, row string
		done      []Run
		got       Grading
		want      string // a substring of the expected error, or "" for no error
	}{
		{"a whole part", "p passes 13.33 5", partA, Grading{Points: a(40.0 / 3)}, ""},
		{"fewer points in a whole part", "p passes 10 5", partA, Grading{Points: a(5)}, "5 points instead of 10"},
		{"fewer points in some tests", "p passes 10 5", testX, Grading{Points: a(5)}, ""},
		{"points without the work", "p passes 0 5", testX, Grading{Points: a(5)}, "5 points instead of 0"},
		{"a new part", "p passes 10", partA, Grading{Points: a(10)}, "the parts [a b]"},
		{"a false positive", "p passes 10 5", firstSeed, Grading{Failures: []string{"a/x 1 Memory"}}, "a/x 1 Memory"},
		{"a known failure", "p fails a/x 2 No Panic, b/z 1 Memory", testX, Grading{Failures: []string{"a/x 2 No Panic"}}, ""},
		{"a known failure in another seed", "p fails a/x 2 Memory", firstSeed, Grading{}, ""},
		{"a failure that is gone", "p fails a/x 2 Memory", testX, Grading{}, "a/x 2 Memory"},
		{"new advice", "p passes 10 5", firstSeed, Grading{Advice: []string{"a/x"}}, "new advice"},
		{"known advice", "p passes 10 5 with advice in a/x", testX, Grading{Advice: []string{"a/x"}}, ""},
		{"advice in another seed", "p passes 10 5 with advice in a/x", firstSeed, Grading{}, ""},
		{"advice in another test", "p passes 10 5 with advice in a/x", partB, Grading{}, ""},
		{"advice that is gone", "p passes 10 5 with advice in a/x", testX, Grading{}, "no advice"},
		{"a new program", "", partA, Grading{Points: a(10)}, "no row"},
	} {
		err := c.got.Fits(mustParse(t, c.row).Row("p"), c.done, all)
		if (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: want the error %q, got %v", c.name, c.want, err)
		}
	}
}

func TestAWholeGradingFitsItsOwnRow(t *testing.T) {
	all := []Run{{"a", "x", 1}, {"a", "y", 1}, {"b", "z", 1}}
	points := map[string]float64{"a": 40.0 / 3, "b": 0}
	for want, g := range map[string]Grading{
		"p passes 13.33 0":                        {Points: points},
		"p passes 13.33 0 with advice in a/x a/y": {Points: points, Advice: []string{"a/x", "a/y"}},
		"p fails a/x 1 Memory, b/z 1 No Panic":    {Points: points, Failures: []string{"a/x 1 Memory", "b/z 1 No Panic"}},
	} {
		row := g.Row("p", all)
		if err := g.Fits(row, all, all); err != nil || row != mustParse(t, want).Row("p") {
			t.Errorf("want %s, got %v: %v", want, row, err)
		}
	}
}

func TestSampleHasEachTraitOnce(t *testing.T) {
	table := mustParse(t, `
		bugs/1-has-no-rule    fails a/x 1 No Panic
		bugs/2-first          fails a/x 1 No Panic @ raft.go:1 (stopped)
		bugs/3-other-seed     fails a/x 2 No Panic @ raft.go:2 (stopped)
		bugs/4-other-test     fails a/y 1 No Panic @ (stopped)
		bugs/5-other-property fails a/x 1 No Busy Loop @ (stopped)
		bugs/6-other-rule     fails a/x 1 No Panic @ (log-gap)
		bugs/7-other-lab      fails a/x 1 No Panic @ (stopped)
		more/8-other-set      fails a/x 1 No Panic @ (stopped)`)
	var rows []Row
	for _, name := range table.Programs() {
		rows = append(rows, table.Row(name))
	}

	labOf := func(program string) string {
		if program == "bugs/7-other-lab" {
			return "kv"
		}
		return "raft"
	}
	// Bugs 1 and 3 are left out. Bug 2 already covers their test, property, diagnosis rule (in parentheses) and
	// folder.
	want := slices.Concat(rows[1:2], rows[3:])
	if got := Sample(rows, labOf); !slices.Equal(got, want) {
		t.Errorf("want %v, got %v", want, got)
	}
}

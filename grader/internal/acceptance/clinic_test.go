package acceptance

// This file tests the bug clinic (labs/clinic), a set of debugging puzzles called cases. Each case shows a learner a
// failing run of a buggy server, and offers several fixes to choose from.

import (
	"bytes"
	"compress/gzip"
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/corpus"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/labs/clinic"
)

// The buggy server of each clinic case must violate the expected property, and the failure's explanation must contain
// an event that matches Case.Clue. With -update, this test also records the runs that the website shows.
func TestClinicRuns(t *testing.T) {
	t.Parallel()
	for _, c := range clinicCases(t) {
		t.Run(c.Name, func(t *testing.T) {
			code, err := c.Code()
			if err != nil {
				t.Fatal(err)
			}

			o := clinicSetup(t, c, code)
			o.Seed = c.Seed
			o.Seeds = 1
			program := o.mustBuild(t)
			res, err := grader.Grade(t.Context(), program, o.spec(), grader.Options{})
			if err != nil {
				t.Fatal(err)
			}

			test := &res.Parts[0].Tests[0]
			if test.Failure == nil {
				t.Fatalf("%s passes, expected a failure", c.Test)
			}

			var steps []string
			for _, s := range test.Failure.Steps {
				steps = append(steps, s.What.En)
			}
			if test.Failure.Property != c.Property || len(c.Clue.Find(steps)) == 0 {
				t.Errorf("%s breaks %s, expected %s, with a step that matches %+v:\n%s",
					c.Test, test.Failure.Property, c.Property, c.Clue, strings.Join(steps, "\n"))
			}

			if *update {
				recordCase(t, c, program, test)
			}
		})
	}
}

// The correct fix of each case must make the case's test pass, and the wrong fixes must not.
func TestClinicFixes(t *testing.T) {
	t.Parallel()
	for _, c := range clinicCases(t) {
		t.Run(c.Name, func(t *testing.T) {
			code, err := c.Code()
			if err != nil {
				t.Fatal(err)
			}
			for _, f := range c.Fixes {
				fixed := strings.Replace(code, c.Broken+"\n", f.Code+"\n", 1)
				if passes := failureOf(t, clinicSetup(t, c, fixed)) == nil; passes != f.Correct {
					t.Errorf("%s passes: %v, expected %v, with\n%s", c.Test, passes, f.Correct, fixed)
				}
			}
		})
	}
}

func clinicCases(t *testing.T) []clinic.Case {
	t.Helper()
	cases, err := clinic.Load()
	if err != nil {
		t.Fatal(err)
	}
	return cases
}

// clinicSetup returns a setup that runs the case's test on a server with the given code.
func clinicSetup(t *testing.T, c clinic.Case, code string) setup {
	t.Helper()
	files, err := c.Server(code)
	if err != nil {
		t.Fatal(err)
	}
	return setup{Dir: ".", Files: files, Match: regexp.MustCompile("^" + c.Test + "$")}
}

// recordCase writes the case's failing run to labs/clinic/runs, as gzipped JSON.
func recordCase(t *testing.T, c clinic.Case, program *grader.Program, test *grader.TestResult) {
	t.Helper()
	rec, err := program.Record(t.Context(), grader.Run{Part: test.Part, Test: test.Name, Seed: c.Seed}, 0)
	if err != nil {
		t.Fatal(err)
	}
	trace, err := rec.Outcome.Trace.Encode()
	if err != nil {
		t.Fatal(err)
	}
	variables, err := rec.Variables()
	if err != nil {
		t.Fatal(err)
	}

	page := report.ReplayPage{Test: test, Run: &test.Runs[0], Trace: trace, Variables: variables}
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	if err := errors.Join(page.WriteJSON(z), z.Close(),
		os.WriteFile("../labs/clinic/runs/"+c.Name+".run", b.Bytes(), 0o666)); err != nil {
		t.Fatal(err)
	}
}

// bugsIn returns the planted bugs in a folder of testdata.
func bugsIn(t *testing.T, folder string) []corpus.Bug {
	t.Helper()
	bugs, err := corpus.Load(os.DirFS("testdata/" + folder))
	if err != nil {
		t.Fatal(err)
	}
	return bugs
}

// bugNamed returns the planted bug testdata/bugs/NAME.txtar.
func bugNamed(t *testing.T, name string) corpus.Bug {
	t.Helper()
	data, err := os.ReadFile("testdata/bugs/" + name + ".txtar")
	if err != nil {
		t.Fatal(err)
	}
	b, err := corpus.Parse(name, data)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

package steps

// This file tests a cluster of one server, which is the first thing that people try with a finished Raft. No lab has
// such a test, because MIT's labs don't ask for it.

import (
	"fmt"
	"os"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

const raftAlone = `
def alone(c):
    c.wait_leader()
    c.expect(c.term(0) == 1, "Leader Elected", "the server needs more than one election")
    for _ in range(3):
        c.commit()
    c.snapshot(0, back = 1)
    c.restart(0)
    c.commit()

test(alone, title = "a cluster of one", servers = 1)
`

const serviceAlone = `
def alone(c):
    c.put(0, "key", "value")
    c.restart(0)
    c.get(0, "key")

test(alone, title = "a cluster of one", servers = 1, clients = 1)
`

// The provided code must do all of the work, because no exercise's check has only one server.
func TestFinishedProgramRunsAlone(t *testing.T) {
	styles := solutionStyles()
	v := compileVersionsOf(t, Folder(len(All()), "en"), raftAlone, func(s Exercise) []string {
		return []string{s.Solution, styles["second"](s), styles["third"](s)}
	})

	for name, style := range styles {
		for _, f := range check(t, v.with(style), []string{"steps/alone"}, 0) {
			t.Errorf("%s: %s", name, f)
		}
	}
}

// Learners also get the correct server, of which the clinic has a copy, and the reference Raft below a service.
func TestOtherSolutionsRunAlone(t *testing.T) {
	tier.Long(t)
	const testdata = "../../../testdata/"
	service := t.TempDir()
	for _, dir := range []string{"correct", "correct-kv"} {
		if err := os.CopyFS(service, os.DirFS(testdata+dir)); err != nil {
			t.Fatal(err)
		}
	}

	for _, c := range []struct {
		name, lab, tests string
		source           submission.Source
	}{
		{"correct", "raft", raftAlone, submission.Source{Dir: testdata + "correct"}},
		{"reference", "kv", serviceAlone, submission.Source{Dir: service, OnReference: true}},
	} {
		t.Run(c.name, func(t *testing.T) {
			lab := must(grader.ReadLab(fstest.MapFS{
				"lab.star": {Data: fmt.Appendf(nil, `lab(name = "one", extends = %q, parts = ["one.star"])`, c.lab)},
				"one.star": {Data: []byte(`part("one", points = 1)` + c.tests)},
			}))
			p, err := explain.Build(t.Context(), lab, c.source, build.Options{ModuleDir: moduleDir})
			if err != nil {
				t.Fatal(err)
			}
			defer p.Close()

			for _, f := range check(t, p, []string{"one/alone"}, 0) {
				t.Error(f)
			}
		})
	}
}

package repair

import (
	"path"
	"slices"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/learn/clinic"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// A design changes the timing of every run, so the scripts must accept it with any seed.
func TestScriptsAcceptUnusualRepairs(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/designs.txtar")
	if err != nil {
		t.Fatal(err)
	}

	for _, design := range archive.Files {
		t.Run(design.Name, func(t *testing.T) {
			name := path.Dir(design.Name)
			p := buildCase(t, name, string(design.Data))
			j := judge{program: p, learnerCountsVotes: countsVotes(p, name+".go")}
			spec := scriptSpec(LabParts(p.Lab()))
			spec.Seeds = tier.Pick(5, 50)
			runs, err := p.Runs(spec)
			if err != nil {
				t.Fatal(err)
			}

			for _, run := range runs {
				o, err := j.runScript(t.Context(), run)
				switch {
				case err != nil:
					t.Fatal(err)
				case o.Failure != nil:
					t.Errorf("%v: want a pass, got: %s", run, o.Failure.Message.En)
				case o.Run.WrongSteps != nil || o.Run.Harmless != nil:
					t.Errorf("%v: want no broken rule, got %v %v", run, o.Run.WrongSteps, o.Run.Harmless)
				}
			}
		})
	}
}

// buildCase builds the server of a clinic case with `code` as the learner's file.
func buildCase(t *testing.T, name, code string) *grader.Program {
	t.Helper()
	tier.Long(t)
	cases, err := clinic.Load()
	if err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(cases, func(c clinic.Case) bool { return c.Name == name })
	if i < 0 {
		t.Fatalf("the clinic has no case %s", name)
	}
	files, err := cases[i].Server(code)
	if err != nil {
		t.Fatal(err)
	}

	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	source := submission.Source{Dir: ".", Files: files}
	p, err := explain.Build(t.Context(), ExamLab(lab), source, build.Options{ModuleDir: testkit.ModuleCache(t)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p
}

package repair

// This file runs the judge's scripts, which are in examrules. The lab's tests send only the requests that their
// seeds happen to produce, and tolerate a broken rule that does no damage. A script sends the requests for one rule.

import (
	"context"
	"embed"
	"io/fs"
	"slices"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/script"
)

//go:embed examrules
var scriptFiles embed.FS

// scriptParts returns the parts that contain the scripts.
var scriptParts = sync.OnceValue(func() []*script.Part {
	files, _ := fs.Sub(scriptFiles, "examrules") // the name is valid
	lab, err := grader.ReadLab(files)
	if err != nil {
		panic(err) // the files are embedded, so the tests would catch this
	}
	return lab.Parts
})

// ExamLab returns the Raft lab with the scripts as further parts. A program for [Judge] or [JudgeExam] must be loaded
// with this lab. Its module is the same as for the Raft lab.
func ExamLab(raft *grader.Lab) *grader.Lab {
	tests := *raft.Lab
	tests.Parts = slices.Concat(tests.Parts, scriptParts())
	lab := *raft
	lab.Lab = &tests
	return &lab
}

// LabParts returns the names of the parts of a lab from [ExamLab], except for the scripts. Only the judge runs those.
func LabParts(lab *grader.Lab) (names []string) {
	for _, part := range lab.Parts {
		if !isScriptPart(part.Name) {
			names = append(names, part.Name)
		}
	}
	return names
}

// ScriptRuns returns the runs that the judge adds to the given parts of the Raft lab.
func ScriptRuns(p *grader.Program, parts []string) ([]grader.Run, error) {
	spec := scriptSpec(parts)
	if spec.Parts == nil {
		return nil, nil
	}
	return p.Runs(spec)
}

func scriptSpec(parts []string) (spec grader.Spec) {
	for _, part := range parts {
		if name := "rules_" + part; isScriptPart(name) {
			spec.Parts = append(spec.Parts, name)
		}
	}
	return spec
}

// addScripts runs the scripts for the parts of res, and returns a result with both. The verdict shows only the first
// failed script, so the parts after it are left out.
func (j judge) addScripts(ctx context.Context, res *grader.Result) (*grader.Result, error) {
	both := *res
	for _, part := range res.Parts {
		spec := scriptSpec([]string{part.Name})
		if spec.Parts == nil {
			continue
		}
		scripts, err := j.runScripts(ctx, spec)
		if err != nil {
			return nil, err
		}
		both.Parts = slices.Concat(both.Parts, scripts.Parts)
		if scripts.Status == grader.Failed {
			break
		}
	}
	return recount(&both), nil
}

// runScripts returns the result of the scripts that spec selects.
func (j judge) runScripts(ctx context.Context, spec grader.Spec) (*grader.Result, error) {
	runs, err := j.program.Runs(spec)
	if err != nil {
		return nil, err
	}
	outcomes := make([]*grader.Outcome, len(runs))
	for i, run := range runs {
		outcomes[i], err = j.runScript(ctx, run)
		if err != nil {
			return nil, err
		}
	}
	return j.program.Verdict(spec, outcomes)
}

// runScript executes one run of a script.
func (j judge) runScript(ctx context.Context, run grader.Run) (*grader.Outcome, error) {
	change := changedServers[run.Test]
	// The winner has a majority, so code that counts votes is correct even if it doesn't check for the role. The
	// changed vote would then elect a follower.
	if change == nil || (run.Test == rivalYields && j.learnerCountsVotes) {
		return j.program.Run(ctx, run)
	}

	// A correct server can panic on a changed message, if it relies on a field that the learner has added. For example,
	// "Heartbeat: false" promises at least one entry. Such a design is judged with its own messages.
	o, err := j.program.WithServers(change).Run(ctx, run)
	if err != nil || o.Failure == nil || o.Failure.Kind != check.Fault {
		return o, err
	}
	return j.program.Run(ctx, run)
}

// IsScript reports whether t is one of the judge's scripts, which no command can select.
func IsScript(t *grader.TestResult) bool { return isScriptPart(t.Part) }

func isScriptPart(name string) bool {
	return slices.ContainsFunc(scriptParts(), func(p *script.Part) bool { return p.Name == name })
}

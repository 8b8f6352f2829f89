package student

// This file writes the HTML replay, a self-contained web page that plays back one run. The replay is used by --html,
// "grade view" and "grade watch".

import (
	"bytes"
	"context"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/report"
)

// writeFailureHTML writes the HTML replay of the first failing run to the given file. If no run failed, it only prints
// a note.
func (c *Commands) writeFailureHTML(
	ctx context.Context, program *grader.Program, res *grader.Result, show report.Options, file string,
) error {
	t, run := firstRun(failuresToKeep(res), grader.Failed)
	if t == nil {
		c.noteNoReplay(file)
		return nil
	}

	p, err := c.recordReplayPage(ctx, program, t, run, show)
	if err != nil {
		return err
	}
	return c.writePage(p, file)
}

func (c *Commands) noteNoReplay(file string) {
	c.Note("grade: no test failed, so %s was not written\n", "grade：没有测试失败，所以没有写 %s\n", file)
}

// failuresToKeep returns the result in which --save and --html look for failures. If res contains a failing run, it
// returns res. Otherwise, it returns the extra tests that cost no points (res.Further), because they may still have
// failed.
func failuresToKeep(res *grader.Result) *grader.Result {
	if t, _ := firstRun(res, grader.Failed); t != nil {
		return res
	}
	return &grader.Result{Parts: []grader.PartResult{{Tests: res.Further}}}
}

// firstRun returns the first run that has the given status, and its test. Both are nil if there is no such run.
func firstRun(res *grader.Result, status grader.Status) (*grader.TestResult, *grader.RunResult) {
	for _, p := range res.Parts {
		for i := range p.Tests {
			t := &p.Tests[i]
			for k := range t.Runs {
				if t.Runs[k].Status == status {
					return t, &t.Runs[k]
				}
			}
		}
	}
	return nil, nil
}

// recordReplayPage repeats a run to record it, and returns its HTML replay.
func (c *Commands) recordReplayPage(
	ctx context.Context, program *grader.Program, t *grader.TestResult, run *grader.RunResult, show report.Options,
) (*report.ReplayPage, error) {
	rec, err := recording.New(ctx, program, grader.Run{Part: t.Part, Test: t.Name, Seed: run.Seed}, 0)
	if err != nil {
		return nil, session.NoVerdict(err)
	}
	return c.newReplayPage(ctx, program.Lab(), t, rec, show)
}

// newReplayPage returns the HTML replay for the recording rec. The recorded run must be the first failing run of the
// test t. If the test passed, it must be the test's first run.
func (c *Commands) newReplayPage(
	ctx context.Context, lab *grader.Lab, t *grader.TestResult, rec *recording.Recording, show report.Options,
) (*report.ReplayPage, error) {
	b, err := rec.Outcome.Trace.Encode()
	if err != nil {
		return nil, errNoPage(err)
	}
	variables, err := rec.VariablesWithLogs(ctx)
	if err != nil {
		return nil, err
	}

	p := &report.ReplayPage{
		Lang: c.Lang, Lab: lab, Test: t, Run: &t.Runs[0], Trace: b, Variables: variables, Hints: show.Hints,
	}
	if t.Failure != nil {
		p.Again = show.Replay(t, t.Failure.Seed)
		for i := range t.Runs {
			if t.Runs[i].Seed == t.Failure.Seed {
				p.Run = &t.Runs[i]
			}
		}
	}
	return p, nil
}

func (c *Commands) writePage(p *report.ReplayPage, file string) error {
	var b bytes.Buffer
	err := report.WriteReplayPage(&b, p)
	if err == nil {
		err = c.disk.WriteFile(file, b.Bytes(), 0o666)
	}
	if err != nil {
		return errNoPage(err)
	}
	return nil
}

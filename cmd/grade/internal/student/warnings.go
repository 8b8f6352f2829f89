package student

import (
	"context"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
	"github.com/raftlab/raftlab/cmd/grade/internal/screen"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/explain"
)

// findWarnings adds the data races to a result and, if the report will show it as passed, the findings of vet.
func (g *grading) findWarnings(ctx context.Context, p *grader.Program, res *grader.Result, run *report.LiveProgress) error {
	if g.reference {
		return nil
	}
	if err := grader.FindRaces(ctx, p, res, g.options(run)); err != nil {
		return err
	}
	if shown, _ := g.visibleResult(res); shown.Status == grader.Passed {
		explain.AddFindings(g.lab, res, explain.FindingsIn(ctx, g.lab, g.source))
	}
	return ctx.Err()
}

// defersWarnings reports whether the report comes before the search for data races. A failure must not wait for them,
// unless its report needs them.
func (g *grading) defersWarnings(res *grader.Result, verbose bool) bool {
	shown, _ := g.visibleResult(res)
	mayCount := g.course != nil && len(g.course.Tests.EnforceAdvice) > 0
	return shown.Status == grader.Failed && !verbose && !mayCount
}

// showResult writes the report with its warnings. It returns what g.shown does.
func (c *Commands) showResult(
	ctx context.Context, g *grading, p *grader.Program, res *grader.Result, o report.Options, run *report.LiveProgress,
) (shown *grader.Result, hidden int, err error) {
	o.First = g.repeated
	out := c.Report(c.HumanOutput(), o)

	later := g.defersWarnings(res, o.Verbose)
	if later {
		shown, _ = g.visibleResult(res)
		run.Stop()
		out.Result(shown)
		run = c.StartQuietly()
	}
	err = g.findWarnings(ctx, p, res, run)
	run.Stop()
	if err != nil {
		return nil, 0, err
	}
	shown, hidden = g.visibleResult(res)
	if !later {
		out.Result(shown)
	}
	out.RaceNote(shown)
	return shown, hidden, nil
}

// addRaces looks for the data races of the result that the session already shows. It returns a copy with them.
func (s *watchSession) addRaces(ctx context.Context, g *grading, r watchResult) *grader.Result {
	s.mu.Lock()
	res := r.res.Only(func(*grader.TestResult) bool { return true }) // keys read the original meanwhile
	s.mu.Unlock()
	if grader.FindRaces(ctx, r.program, res, grader.Options{Workers: g.workers, PassedDir: cli.ModuleDir()}) != nil {
		return r.res // the code has changed
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.last.res = res
	switch {
	case s.c.JSON, len(res.Races()) == 0 && res.RacesUnchecked.IsZero():
	case s.screen != nil:
		s.screen.Show(s.subject.page(), screen.Stay)
	default:
		s.subject.printRaces(res)
	}
	return res
}

package student

// This file adds warnings to a result: data races and the findings of grade vet. Finding races takes additional runs,
// so a grading starts them in the background while it explains the failures, and shows a failure first.

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/cli/internal/screen"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/report"
)

// findWarnings adds data races to res. If all visible tests passed, it also adds the findings of grade vet.
func (g *grading) findWarnings(ctx context.Context, p *grader.Program, res *grader.Result, run *report.LiveProgress) error {
	if g.reference {
		return nil
	}
	if err := g.findRaces(ctx, p, res, run); err != nil {
		return err
	}
	if shown, _ := g.visibleResult(res); shown.Status == grader.Passed {
		explain.AddFindings(g.lab, res, explain.FindingsIn(ctx, p.Lab(), g.source, build.Options{}))
	}
	return ctx.Err()
}

// A raceSearch looks for data races in the background, while the failures are explained.
type raceSearch struct {
	res  *grader.Result // a copy of the result, because the explanation reads the original
	done sync.WaitGroup
	err  error
}

// startRaces starts the search whose result findWarnings needs, if there is a worker to spare. Call the returned function
// before closing the program.
func (g *grading) startRaces(ctx context.Context, p *grader.Program, res *grader.Result) (stop func()) {
	if g.reference || cmp.Or(g.workers, runtime.GOMAXPROCS(0)) == 1 {
		return func() {}
	}

	ctx, cancel := context.WithCancel(ctx)
	s := &raceSearch{res: res.Only(func(*grader.TestResult) bool { return true })}
	s.done.Go(func() {
		s.err = grader.FindRaces(ctx, p, s.res, grader.Options{Workers: g.workers, PassedDir: session.ModuleDir()})
	})
	g.races = s
	return func() {
		cancel()
		s.done.Wait()
	}
}

// findRaces adds the data races to res. It waits for the search in the background, if there is one.
func (g *grading) findRaces(ctx context.Context, p *grader.Program, res *grader.Result, run *report.LiveProgress) error {
	s := g.races
	if s == nil {
		return grader.FindRaces(ctx, p, res, g.options(run))
	}

	run.Progress(grader.Progress{Stage: grader.StageRaces})
	s.done.Wait()
	res.RacesUnchecked = s.res.RacesUnchecked
	for _, searched := range s.res.Parts {
		part := res.Parts[slices.IndexFunc(res.Parts, func(p grader.PartResult) bool { return p.Name == searched.Name })]
		for i, t := range searched.Tests {
			part.Tests[i].Races = t.Races
		}
	}
	return s.err
}

// defersWarnings reports whether to show a failure before searching for data races. If a test failed, the student
// normally shouldn't have to wait for that search. But the search must come first if the report depends on it: a
// verbose report lists the races, and a course file can make them cost points.
func (g *grading) defersWarnings(res *grader.Result, verbose bool) bool {
	shown, _ := g.visibleResult(res)
	return shown.Status == grader.Failed && !verbose && !g.enforcesAdvice()
}

// enforcesAdvice reports whether the course file lets a data race cost points.
func (g *grading) enforcesAdvice() bool {
	return g.course != nil && len(g.course.Tests.EnforceAdvice) > 0
}

// showResult finds the warnings and prints the report. It returns the result as the student may see it. Its error
// sets the exit code.
func (c *Commands) showResult(
	ctx context.Context, g *grading, p *grader.Program, res *grader.Result, o report.Options, run *report.LiveProgress,
) (shown *grader.Result, err error) {
	later := g.defersWarnings(res, o.Verbose)
	shown, _ = g.visibleResult(res)
	if t := report.FixFirst(shown); later && t != nil && !c.JSON && session.IsTerminal(c.Stderr) {
		// The report must wait for the search for data races, because it lists them. Show the first cause meanwhile.
		run.FirstCause(t)
	}

	err = g.findWarnings(ctx, p, res, run)
	run.Stop()
	if err != nil && !later {
		return nil, c.endWithoutVerdict(run, err)
	}

	// A student who interrupts the search still gets the report of the failures.
	shown, hidden := g.visibleResult(res)
	e := c.endingOf(g, p, shown, hidden, gradeCommand)
	end := report.Ending{
		AfterPass: e.next, HiddenTests: hidden, BuildError: g.unlistedBuildError(res), ChecksLab: g.checksLab,
	}
	if total := g.total(res); total != nil {
		end.Remark = c.totalLine(total)
	}
	c.FinalReport(o, end).Result(withElapsed(shown, time.Since(c.Started)))
	fmt.Fprint(c.HumanOutput(), session.Fit(c.Stdout, e.notes))
	if err != nil {
		return nil, session.NoVerdict(err)
	}
	return shown, nil
}

// withElapsed returns a copy of res for a report that states how long the student waited. The result's own total omits
// the start-up, the explanations and the warnings.
func withElapsed(res *grader.Result, elapsed time.Duration) *grader.Result {
	shown := *res
	shown.Timing.Total = elapsed
	return &shown
}

// addRaces searches for data races after "grade watch" has displayed the result r, and updates the display. It returns
// a copy of the result that includes the races. If the search fails, it returns the original result.
func (s *watchSession) addRaces(ctx context.Context, g *grading, r watchResult) *grader.Result {
	// Work on a copy, because the goroutine that handles key presses may read the original during the search.
	s.mu.Lock()
	res := r.res.Only(func(*grader.TestResult) bool { return true })
	res.Status = r.res.Status // it may come from a build error that no visible test has
	s.mu.Unlock()

	o := grader.Options{Workers: g.workers, PassedDir: session.ModuleDir()}
	if err := grader.FindRaces(ctx, r.program, res, o); err != nil {
		return r.res // for example, the student saved a file, which cancels the search
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.last.res = res
	switch {
	case s.c.JSON, len(res.Races()) == 0 && res.RacesUnchecked.IsZero():
	case s.screen != nil:
		s.screen.Show(s.subject.page(), screen.Stay)
	default:
		if exercise, ok := r.subject.(*exerciseWatch); ok { // without the screen, no other report precedes the search
			exercise.printRaces(res)
		}
	}
	return res
}

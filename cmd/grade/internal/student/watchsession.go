package student

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"regexp"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
	"github.com/raftlab/raftlab/cmd/grade/internal/screen"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/explain"
	"github.com/raftlab/raftlab/internal/progress"
)

// A watchSession grades for a watcher, shows the results, and answers keys.
type watchSession struct {
	c              *Commands
	stdout, stderr io.Writer      // the command's own, while the screen has replaced those of c
	screen         *screen.Screen // nil without a terminal
	advances       atomic.Uint64  // how often the student has gone on to the next part

	mu      sync.Mutex // guards the rest, which keys change
	g       *grading
	f       *gradeFlags
	last    watchResult
	subject watchSubject
	// firstCause is the first cause in the code that is being graded, or nil. The screen shows it instead of last.
	firstCause *grader.TestResult
}

// A watchSubject is what a session grades: a lab, or the step that a folder is at. The session holds its lock
// when it calls a method.
type watchSubject interface {
	// prepare adjusts g, and returns the function that grades it. That function runs without the lock.
	prepare(g *grading, retry bool, run *report.LiveProgress) func(context.Context, explain.Options) watchResult
	// compare notes what has changed since earlier results, before r replaces the last one.
	compare(r *watchResult)

	text() string              // the last result, without a screen
	page() screen.Page         // the last result, with the keys that apply to it
	printRaces(*grader.Result) // prints them below the text

	revealHint() bool // opens the next hint, and reports whether there was one
	advance() error   // goes on if the last result has passed
}

// watchResult is the outcome of a grading. Its zero value means that there was none yet.
type watchResult struct {
	err            error // why the code doesn't build
	program        *grader.Program
	res            *grader.Result
	explainable    *grader.Result     // the tests of res whose runs can be explained
	exercise       int                // that was graded
	repeated       *grader.TestResult // see grading
	retried        bool               // res has only the tests that failed before
	change         progress.Change    // since the gradings of earlier code
	defersWarnings bool               // the report doesn't wait for data races
	extraHints     int                // more than the flag asks for
}

// testToFix returns the test to fix first, or nil.
func (r *watchResult) testToFix() *grader.TestResult {
	if r.res == nil {
		return nil
	}
	return cmp.Or(r.repeated, report.FixFirst(r.explainable))
}

// takeTerminal starts to use the whole terminal, if it can read single keys.
func (s *watchSession) takeTerminal(ctx context.Context, quit func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.screen = screen.Open(os.Stdin, s.stdout.(*os.File), quit, func(key rune) { s.handleKey(ctx, key) })
	if s.screen != nil {
		s.stderr = s.c.Stderr
		s.c.Stdout = s.screen
		s.c.Stderr = s.screen
		s.screen.Show(s.subject.page(), screen.Top)
	}
}

// close leaves the last report in the terminal.
func (s *watchSession) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.screen != nil {
		s.screen.Close()
		s.c.Stdout = s.stdout
		s.c.Stderr = s.stderr
		fmt.Fprint(s.stdout, s.subject.text())
	}
	s.setLast(watchResult{})
}

// setLast sets the last result. Hints stay open while the same test fails.
func (s *watchSession) setLast(r watchResult) {
	if a, b := s.last.testToFix(), r.testToFix(); a != nil && b != nil && a.Part == b.Part && a.Name == b.Name {
		r.extraHints = s.last.extraHints
	}
	if s.last.program != nil {
		s.last.program.Close()
	}
	s.last, s.firstCause = r, nil
}

// grade grades once and shows the result. Errors that the student can fix are shown too, and don't end
// the command.
func (s *watchSession) grade(ctx context.Context, only *regexp.Regexp) (*grader.Result, error) {
	s.mu.Lock()
	c, g := s.c, *s.g
	g.spec.Match = cmp.Or(only, g.spec.Match)
	run := c.Report(s.stdout, report.Options{}).Start(c.Stderr, s.screen != nil || cli.IsTerminal(c.Stderr))
	grade := s.subject.prepare(&g, only != nil, run)
	o := explain.Options{Variables: true, PointOfNoReturn: s.f.show.Verbose, Work: g.options(run)}
	s.mu.Unlock()
	r := grade(ctx, o)
	if r.err != nil && r.program != nil {
		r.program.Close()
		r = watchResult{err: r.err}
	}
	r.retried = only != nil
	r.repeated = g.repeated
	// All tests follow those that pass again.
	warns := r.err == nil && !(r.retried && r.res.Status == grader.Passed)
	later := warns && r.defersWarnings
	if warns && !later {
		r.err = g.findWarnings(ctx, r.program, r.res, run)
		if r.err != nil {
			r.program.Close()
		}
	}
	res, err := r.res, r.err
	run.Stop()
	if cause := report.CauseOf(err); err != nil && (ctx.Err() != nil || (cause != report.Build && cause != report.Usage)) {
		return nil, cli.NoVerdict(err)
	}

	s.show(r)
	if err != nil {
		return nil, nil
	}
	if later {
		res = s.addRaces(ctx, &g, r)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return res, c.writeArtifacts(ctx, r.program, res, s.f)
}

// show replaces the last result.
func (s *watchSession) show(r watchResult) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c, err := s.c, r.err
	s.subject.compare(&r)
	s.setLast(r)
	switch {
	case s.screen != nil:
		s.screen.Show(s.subject.page(), screen.Top)
	case !c.JSON:
		fmt.Fprint(c.Stdout, s.subject.text())
	case err != nil:
		c.Stdout.Write(report.ErrorJSON(err))
	}
}

// showCause replaces the report of earlier code by the first cause in this one.
func (s *watchSession) showCause(t *grader.TestResult) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.firstCause = t
	s.screen.Show(s.subject.page(), screen.Top)
}

func (s *watchSession) printEvent(what watchEvent, n int) {
	switch c := s.c; {
	case c.JSON:
	case what == eventChanged:
		if cli.IsTerminal(c.Stdout) {
			fmt.Fprint(c.Stdout, "\x1b[H\x1b[2J\x1b[3J")
		}
		c.Print("\nChanged at %s\n", "\n%s 有改动\n", time.Now().Format(time.TimeOnly))
	case what == eventRetrying:
		c.Print("Failed tests first: %d\n", "先运行失败的测试：%d 项\n", n)
	case what == eventRunningAll:
		c.Print("\nThey pass now. Running everything:\n", "\n它们通过了。现在运行全部测试：\n")
	case what == eventWaiting:
		c.Print("\nWaiting for changes in %s (Ctrl-C to stop)\n", "\n等待 %s 中的改动（按 Ctrl-C 退出）\n", s.g.source.Dir)
	}
}

func (s *watchSession) options() report.Options {
	o := s.c.WithStyle(s.stdout, s.f.show)
	o.Hints += s.last.extraHints
	o.First = s.last.repeated
	o.WholeParts = s.g.spec.Match == nil
	o.WithFlags = s.g.withFlags
	return o
}

// handleKey answers a key.
func (s *watchSession) handleKey(ctx context.Context, key rune) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var err error
	switch t := s.last.testToFix(); {
	case key == screen.Resized:
		s.screen.Show(s.subject.page(), screen.Stay)
	case s.firstCause != nil: // the other keys are about the last result
	case key == 'h' && s.subject.revealHint():
		s.screen.Show(s.subject.page(), screen.Change)
	case key == 'd' && s.last.res != nil:
		s.f.show.Verbose = !s.f.show.Verbose
		s.screen.Show(s.subject.page(), screen.Top)
		if s.f.show.Verbose && t != nil && t.Failure.PointOfNoReturn == nil {
			o := explain.Options{PointOfNoReturn: true, Work: grader.Options{Workers: s.g.workers}}
			err = explain.Failures(ctx, s.last.program, s.last.explainable, o)
			s.screen.Show(s.subject.page(), screen.Stay)
		}
	case key == 'b' && t != nil:
		s.c.Print("Recording the run\n", "正在记录这次运行\n")
		var p *report.ReplayPage
		p, err = s.c.recordReplayPage(ctx, s.last.program, t, &grader.RunResult{Seed: t.Failure.Seed}, s.options())
		if err == nil {
			err = s.c.showPage(p, "")
		}
	case key == 'n':
		err = s.subject.advance()
	}
	if err != nil {
		fmt.Fprintln(s.screen, cli.Printable(i18n.Message(err).In(s.c.Lang)))
	}
}

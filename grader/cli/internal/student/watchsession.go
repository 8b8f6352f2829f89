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

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/screen"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
	"github.com/raftlab/raftlab/grader/internal/progress"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A watchSession holds the state of grade watch. It grades when the watcher asks it to, displays the results, and
// handles key presses, which arrive on another goroutine. On a terminal, it uses a full-screen display. Elsewhere, it
// prints one report after another.
type watchSession struct {
	c              *Commands
	stdout, stderr io.Writer      // the original streams, saved while the output goes to the full-screen display
	screen         *screen.Screen // nil without a terminal
	folder         workingFolder
	advances       atomic.Uint64 // how often the student moved to another part or exercise

	// cancelLog stops the key l from preparing a log, for which it holds mu. It is nil until the key is first pressed.
	cancelLog atomic.Pointer[context.CancelFunc]

	mu      sync.Mutex // guards the fields below, which handleKey also uses
	g       *grading
	f       *gradeFlags
	last    watchResult
	subject watchSubject
	// firstCause is the first explained failure of the grading in progress, or nil. If it is set, the screen shows
	// this failure instead of the last result.
	firstCause *grader.TestResult
	// showsDetails is toggled by the key d.
	showsDetails bool
	// log is the page with the log of a run, which the key l shows instead of the last result. It is nil otherwise.
	log   *screen.Page
	finds findState
}

// A watchSubject contains the behavior that differs between watching a lab (labWatch) and watching the stages
// of an exercise folder (watchsteps.go). Its methods are called with watchSession.mu held.
type watchSubject interface {
	// prepare adjusts g and returns a function that does the grading. That function is called without the lock. The
	// parameter `retry` is true if g selects only the previously failed tests.
	prepare(g *grading, retry bool, run *report.LiveProgress) func(context.Context, explain.Options) watchResult
	// compare sets r.change to the differences from earlier results. It is called before r becomes the last result.
	compare(r *watchResult)

	// text formats the last result for plain output, without the full-screen display.
	text() string
	// page formats the last result and the available keys for the screen.
	page() screen.Page

	// revealHint makes one more hint visible, and reports whether the screen needs an update.
	revealHint() bool
	// navigate handles any other key, such as n, which moves on if the last result passed.
	navigate(key rune) error
}

// A watchResult is the outcome of one grading. The zero value means that nothing was graded yet.
type watchResult struct {
	err            error // the reason why there is no result, such as a compile error
	program        *grader.Program
	res            *grader.Result
	explainable    *grader.Result  // the tests of res whose failures can be analyzed and replayed
	brokenRule     *repair.Verdict // set if an exam fails although its runs pass
	subject        watchSubject    // the subject that was graded, which the learner may have left since
	elapsed        time.Duration   // the time from the start of the grading to its report
	retried        bool            // res contains only the previously failed tests
	change         progress.Change // the differences from the results of earlier code
	defersWarnings bool            // show the report before searching for data races
	hidden         int             // the number of tests that the course file hides
	extraHints     int             // the number of hints revealed in addition to --hints

	// find is shown instead of res. Then res has passed, or is nil because the tests have yet to run on new code.
	find *find

	unlisted *submission.Error // a build error that no test in res has
	// hadEmptyMethods is set if one of the exam's methods was still empty when this grading started. The learner may
	// have written the method since then.
	hadEmptyMethods bool
}

// testToFix returns the test to fix first, or nil.
func (r *watchResult) testToFix() *grader.TestResult {
	switch {
	case r.find != nil:
		return r.find.failure()
	case r.res == nil:
		return nil
	}
	return report.FixFirst(r.explainable)
}

// shownProgram returns the program that can repeat the run on the screen.
func (r *watchResult) shownProgram() (*grader.Program, error) {
	if r.find != nil {
		return r.find.on(r.program)
	}
	return r.program, nil
}

// takeTerminal switches to the full-screen display, and redirects the command's output to the display's status line.
// If the terminal has no raw mode, s.screen stays nil.
func (s *watchSession) takeTerminal(ctx context.Context, quit func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.screen = screen.Open(os.Stdin, s.stdout.(*os.File), quit, func(key rune) { s.handleKey(ctx, key) })
	if s.screen != nil {
		s.stderr = s.c.Stderr
		s.c.Stdout = s.screen
		s.c.Stderr = s.screen
		s.redraw(screen.Start)
	}
}

// close restores the terminal, prints the last report there so that it stays visible, and releases the program.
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

// setLast replaces the last result and closes the previous program. Revealed hints stay visible as long as the test to
// fix is the same. The caller must hold s.mu.
func (s *watchSession) setLast(r watchResult) {
	a := s.last.testToFix()
	b := r.testToFix()
	if a != nil && b != nil && a.Part == b.Part && a.Name == b.Name {
		r.extraHints = s.last.extraHints
	}

	if s.last.program != nil {
		s.last.program.Close()
	}
	s.last = r
	s.firstCause = nil
	s.log = nil
}

// redraw shows the current page on the screen. The caller must hold s.mu.
func (s *watchSession) redraw(at screen.ScrollTarget) {
	if s.log != nil {
		s.screen.Show(*s.log, at)
		return
	}
	s.screen.Show(s.subject.page(), at)
}

// grade implements watcher.grade: it grades once and displays the result. For an error that the student can fix, such
// as a compile error, it displays the error and returns nil, nil, so that watching continues.
func (s *watchSession) grade(ctx context.Context, only *regexp.Regexp) (*grader.Result, error) {
	errNoFolder := s.folder.follow()
	s.mu.Lock()
	c := s.c
	g := *s.g
	c.openCode(g.source.Dir) // the folder may have been replaced
	g.spec.Match = cmp.Or(only, g.spec.Match)
	run := c.Report(s.stdout, report.Options{}).Start(c.Stderr, s.screen != nil || session.IsTerminal(c.Stderr))
	run.FitTo(session.TerminalHeight(c.Stderr))
	subject := s.subject
	grade := subject.prepare(&g, only != nil, run)
	o := c.detailsFor(s.f.show)
	o.Work = g.options(run)
	finds := s.finds
	s.mu.Unlock()

	begin := time.Now()
	r := watchResult{err: errNoFolder}
	if r.err == nil {
		r = grade(ctx, o)
	}
	if r.err != nil && r.program != nil {
		r.program.Close()
		r = watchResult{err: r.err}
	}
	r.subject = subject
	r.retried = only != nil

	// Don't search for warnings, such as data races, after a successful retry of the failed tests. A grading of all
	// tests follows, and does that search. An exam that a broken rule has failed shows no warnings.
	warns := r.err == nil && r.brokenRule == nil && !(r.retried && r.res.Status == grader.Passed)
	later := warns && r.defersWarnings
	if warns && !later {
		r.err = g.findWarnings(ctx, r.program, r.res, run)
		if r.err != nil {
			r.program.Close()
		}
	}

	r.applyCourse(&g)
	if finds.isCurrent && r.err == nil && r.hasPassed() {
		r.find = finds.open
	}
	res, err := r.res, r.err
	run.Stop()
	cause := report.CauseOf(err)
	studentCanFix := cause == report.Build || cause == report.Usage
	if err != nil && (ctx.Err() != nil || !studentCanFix) {
		return nil, session.NoVerdict(err)
	}

	r.elapsed = time.Since(begin)
	if err == nil && !later && s.screen == nil {
		defer s.show(r) // after the extras, so that nothing follows the report
	} else {
		s.show(r)
	}
	if err != nil {
		return nil, nil
	}
	if later {
		res = s.addRaces(ctx, &g, r)
	}
	return res, s.writeExtras(ctx, r, res)
}

// applyCourse reduces r to what the course file lets the student see.
func (r *watchResult) applyCourse(g *grading) {
	if r.err == nil && g.course != nil {
		r.unlisted = g.unlistedBuildError(r.res)
		r.res, r.hidden = g.visibleResult(r.res)
		r.explainable = r.res
	}
}

// writeExtras writes the output that flags add to the report of r. res is r.res with its data races.
func (s *watchSession) writeExtras(ctx context.Context, r watchResult, res *grader.Result) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.find != nil {
		return s.writeFindExtras(ctx, &r)
	}
	if err := s.c.writeArtifacts(ctx, r.program, res, r.unlisted, s.f); err != nil || !s.f.prints.enabled {
		return err
	}

	if r.testToFix() != nil {
		return s.c.showOutput(ctx, &s.f.prints, r.program, r.explainable, s.g.logOptions(s.f.show))
	}
	if _, run := runToInspect(res); run == nil || r.retried { // after a retry, all tests run next
		return nil
	}
	return s.c.showOutput(ctx, &s.f.prints, r.program, res, s.g.logOptions(s.f.show))
}

// show makes r the last result and displays it.
func (s *watchSession) show(r watchResult) {
	s.cancelLogAndLock()
	defer s.mu.Unlock()

	c := s.c
	err := r.err
	r.subject.compare(&r)
	s.setLast(r)
	switch {
	case s.screen != nil:
		s.redraw(screen.Start)
	case !c.JSON:
		fmt.Fprint(c.Stdout, s.subject.text())
	case err != nil:
		c.Stdout.Write(report.ErrorJSON(err))
	}
}

// showCause displays a failure from the grading in progress instead of the outdated report.
func (s *watchSession) showCause(t *grader.TestResult) {
	s.cancelLogAndLock()
	defer s.mu.Unlock()
	s.firstCause = t
	s.log = nil
	s.redraw(screen.Start)
}

// forgetPass removes a passing result from the screen, because it says nothing about code that has changed since. A
// failure or a find stays until the next result, because the student may still be reading it.
func (s *watchSession) forgetPass() {
	s.cancelLogAndLock()
	defer s.mu.Unlock()
	s.finds.isCurrent = false
	if s.last.hasPassed() {
		s.finds.isGone = false // the student has seen it
	}

	passed := s.last.res != nil && s.last.res.Status == grader.Passed && s.last.brokenRule == nil
	if !passed || s.screen == nil {
		return
	}
	if s.last.find != nil && s.finds.open != nil {
		s.last.res = nil
	} else {
		s.setLast(watchResult{})
	}
	s.redraw(screen.Stay)
}

// announce implements watcher.notify.
func (s *watchSession) announce(what watchEvent, n int) {
	switch c := s.c; {
	case c.JSON:
	case what == eventChanged:
		s.forgetPass()
		if session.IsTerminal(c.Stdout) {
			fmt.Fprint(c.Stdout, "\x1b[H\x1b[2J\x1b[3J") // clear the terminal and its scrollback
		}
		c.Print("\nChanged at %s\n", "\n%s 有改动\n", time.Now().Format(time.TimeOnly))
	case what == eventRetrying:
		c.Print("Failed tests first: %d\n", "先运行失败的测试：%d 项\n", n)
	case what == eventRunningAll:
		c.Print("\nThey pass with the same seeds. Running everything:\n", "\n它们在相同的种子下通过了。现在运行全部测试：\n")
	case what == eventWaiting:
		c.Print("\nWaiting for changes in %s (Ctrl-C to stop)\n", "\n等待 %s 中的改动（按 Ctrl-C 退出）\n", s.g.source.Dir)
		s.refit()
	}
}

// refit formats the page again, because the room for it has changed. A long status message takes several rows.
func (s *watchSession) refit() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.screen != nil && s.log == nil {
		s.redraw(screen.Stay)
	}
}

// options returns the options for formatting the last result.
func (s *watchSession) options() report.Options {
	o := s.c.WithStyle(s.stdout, s.f.show)
	o.Hints += s.last.extraHints
	o.WholeParts = s.g.showsWholeParts()
	o.WithFlags = s.g.withFlags
	o.ShowsLog = s.screen.IsOpen() || s.f.prints.enabled
	if s.last.find != nil {
		o.Replay = s.last.find.replayCommand
	}
	return o
}

// handleKey handles the keys h (hint), d (details), l (log) and b (browser), and a resized terminal. The subject
// handles the rest.
func (s *watchSession) handleKey(ctx context.Context, key rune) {
	s.mu.Lock()
	defer s.mu.Unlock()

	var err error
	switch t := s.last.testToFix(); {
	case key == screen.Resized:
		s.redraw(screen.Stay)
	case s.firstCause != nil: // ignore all other keys: they act on the last result, which is not on the screen now
	case key == 'l':
		err = s.toggleLog(ctx)
	case s.log != nil: // the other keys act on the report
	case key == 'h':
		revealed := s.subject.revealHint()
		if revealed {
			s.redraw(screen.Change)
		}
	case key == 'd' && s.last.res != nil && s.last.find == nil:
		s.showsDetails = !s.showsDetails
		at := screen.Start
		if s.showsDetails && (t == nil || !s.subject.page().FromEnd) {
			at = screen.Change // the details are in the middle of the page
		}
		s.redraw(at)
	case key == 'b' && t != nil && repair.CanRepeat(t):
		err = s.openInBrowser(ctx, t)
	default:
		err = s.subject.navigate(key)
	}

	if err != nil {
		fmt.Fprintln(s.screen, session.Printable(i18n.Message(err).In(s.c.Lang)))
	}
}

// openInBrowser shows the failing run of t, which is on the screen. The caller must hold s.mu.
func (s *watchSession) openInBrowser(ctx context.Context, t *grader.TestResult) error {
	s.c.Print("Recording the run\n", "正在记录这次运行\n")
	program, err := s.last.shownProgram()
	if err != nil {
		return err
	}
	page, err := s.c.recordReplayPage(ctx, program, t, &grader.RunResult{Seed: t.Failure.Seed}, s.options())
	if err != nil {
		return err
	}
	return s.c.showPage(page, "")
}

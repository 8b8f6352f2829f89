package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftlab/raftlab/cmd/grade/internal/screen"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/internal/explain"
	"github.com/raftlab/raftlab/internal/progress"
)

// A watchSession grades for a watcher, shows the results, and answers keys.
type watchSession struct {
	c              *cli
	stdout, stderr io.Writer      // the command's own, while the screen has replaced those of c
	screen         *screen.Screen // nil without a terminal
	moves          atomic.Uint64  // how often the student has gone on to the next part

	mu   sync.Mutex // guards the rest, which keys change
	g    *grading
	f    *gradeFlags
	last watchResult
	seen progress.Tracker
	// early is the first cause in the code that is being graded, or nil. The screen shows it instead of last.
	early *grader.TestResult

	step      int         // the folder's step, or 0
	stepHints int         // see stepReport.hints
	asked     map[int]int // see stepReport.asked
	typed     bool        // there is no screen, but the learner can type lines
}

// watchResult is the outcome of a grading. Its zero value means that there was none yet.
type watchResult struct {
	err     error // why the code doesn't build
	program *grader.Program
	res     *grader.Result
	runs    *grader.Result  // the tests of res whose runs can be explained
	step    int             // that was graded
	retried bool            // res has only the tests that failed before
	change  progress.Change // since the gradings of earlier code
	hints   int             // more than the flag asks for
}

// failed returns the test to fix first, or nil.
func (r *watchResult) failed() *grader.TestResult {
	if r.res == nil {
		return nil
	}
	return report.FixFirst(r.runs)
}

// takeTerminal starts to use the whole terminal, if it can read single keys.
func (s *watchSession) takeTerminal(ctx context.Context, quit func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.screen = screen.Open(os.Stdin, s.stdout.(*os.File), quit, func(key rune) { s.press(ctx, key) }); s.screen != nil {
		s.stderr, s.c.stdout, s.c.stderr = s.c.stderr, s.screen, s.screen
		s.screen.Show(s.page(), screen.Top)
	}
}

// close leaves the last report in the terminal.
func (s *watchSession) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.screen != nil {
		s.screen.Close()
		s.c.stdout, s.c.stderr = s.stdout, s.stderr
		fmt.Fprint(s.stdout, s.text())
	}
	s.replace(watchResult{})
}

// replace sets the last result. Hints stay open while the same test fails.
func (s *watchSession) replace(r watchResult) {
	if a, b := s.last.failed(), r.failed(); a != nil && b != nil && a.Part == b.Part && a.Name == b.Name {
		r.hints = s.last.hints
	}
	if s.last.program != nil {
		s.last.program.Close()
	}
	s.last, s.early = r, nil
}

// grade grades once and shows the result. Errors that the student can fix are shown too, and don't end
// the command.
func (s *watchSession) grade(ctx context.Context, only *regexp.Regexp) (*grader.Result, error) {
	s.mu.Lock()
	c, g, step, verbose := s.c, *s.g, s.step, s.f.show.Verbose
	showsFailure := only == nil && s.last.retried && s.last.failed() != nil // of this very code
	s.mu.Unlock()
	g.spec.Match = cmp.Or(only, g.spec.Match)
	g.spec.StopEarly = step == 0 && c.mayStopEarly(s.f)
	run := c.report(s.stdout, report.Options{}).Start(c.stderr, s.screen != nil || isTerminal(c.stderr))
	switch {
	case c.json || step > 0:
	case s.screen == nil:
		run.Log()
		g.showCause = run.FirstCause
	case !showsFailure:
		g.showCause = s.showCause
	}
	r := g.gradeAndExplain(ctx, step, verbose, run)
	r.step, r.retried = step, only != nil
	// All tests follow those that pass again.
	warns := r.err == nil && !(r.retried && r.res.Status == grader.Passed)
	later := warns && (step > 0 || g.warnsLater(r.res, verbose))
	if warns && !later {
		if r.err = g.findWarnings(ctx, r.program, r.res, run); r.err != nil {
			r.program.Close()
		}
	}
	res, err := r.res, r.err
	run.Stop()
	if cause := report.CauseOf(err); err != nil && (ctx.Err() != nil || cause != report.Build && cause != report.Usage) {
		return nil, noVerdict{err}
	}

	if s.show(r); err != nil {
		return nil, nil
	}
	if later {
		res = s.addRaces(ctx, &g, r)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return res, c.keepFailures(ctx, r.program, res, s.f)
}

// show replaces the last result.
func (s *watchSession) show(r watchResult) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c, res, err := s.c, r.res, r.err
	if res != nil && r.step == 0 {
		if r.change = s.seen.Add(res); r.retried {
			r.change.From = r.change.To // the points of these tests aren't the grade
		}
	}
	s.replace(r)
	switch {
	case s.screen != nil:
		s.screen.Show(s.page(), screen.Top)
	case !c.json:
		fmt.Fprint(c.stdout, s.text())
	case err != nil:
		c.stdout.Write(report.ErrorJSON(err))
	}
}

// showCause replaces the report of earlier code by the first cause in this one.
func (s *watchSession) showCause(t *grader.TestResult) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.early = t
	s.screen.Show(s.page(), screen.Top)
}

// gradeAndExplain grades a step or, if step is 0, an ordinary folder.
func (g *grading) gradeAndExplain(ctx context.Context, step int, verbose bool, run *report.LiveProgress) (r watchResult) {
	o := explain.Options{Variables: true, PointOfNoReturn: verbose, Work: g.options(run)}
	if step > 0 {
		if r.program, r.res, r.err = g.gradeStep(ctx, step, run); r.err != nil {
			return r
		}
		r.runs = clusterFailure(r.res)
		r.err = explain.Failures(ctx, r.program, r.runs, o)
	} else {
		if r.program, r.res, r.err = g.grade(ctx, run); r.err != nil {
			return r
		}
		r.runs, r.err = r.res, g.explain(ctx, r.program, r.res, o, run)
	}
	if r.err != nil {
		r.program.Close()
		return watchResult{err: r.err}
	}
	return r
}

func (s *watchSession) say(what event, n int) {
	switch c := s.c; {
	case c.json:
	case what == changed:
		if isTerminal(c.stdout) {
			fmt.Fprint(c.stdout, "\x1b[H\x1b[2J\x1b[3J")
		}
		c.print("\nChanged at %s\n", "\n%s 有改动\n", time.Now().Format(time.TimeOnly))
	case what == failingFirst:
		c.print("Failed tests first: %d\n", "先运行失败的测试：%d 项\n", n)
	case what == theRest:
		c.print("\nThey pass now. Running everything:\n", "\n它们通过了。现在运行全部测试：\n")
	case what == waiting:
		c.print("\nWaiting for changes in %s (Ctrl-C to stop)\n", "\n等待 %s 中的改动（按 Ctrl-C 退出）\n", s.g.source.Dir)
	}
}

func (s *watchSession) options() report.Options {
	o := s.c.styled(s.stdout, s.f.show)
	o.Hints += s.last.hints
	o.WholeParts, o.WithFlags = s.g.spec.Match == nil, s.g.withFlags
	return o
}

// text returns the report of the last result. Retried tests get no points, which would look like the grade.
func (s *watchSession) text() string {
	if s.step > 0 {
		p := s.stepPage()
		return p.Head + "\n" + p.Body
	}
	var b bytes.Buffer
	r := report.New(&b, s.options())
	switch t := s.last.failed(); {
	case s.last.err != nil:
		r.Error(s.last.err)
	case s.last.retried && t != nil:
		s.last.change.Write(&b, s.options())
		if s.f.show.Verbose {
			r.Failure(t)
			r.Races(s.last.res.Races())
		} else {
			r.Brief(t)
		}
		fmt.Fprintf(&b, "\n  %s\n", s.headline())
		r.RaceNote(s.last.res)
	case s.last.res != nil && !s.last.retried:
		s.last.change.Write(&b, s.options())
		r.Result(s.last.res)
		r.RaceNote(s.last.res)
		if next := s.nextPart(); next != "" {
			b.WriteString(s.c.tr("  Next part: %s\n", "  下一部分：%s\n", s.g.withFlags("grade watch "+next)))
		}
	}
	return b.String()
}

// headline sums up the last result in a line.
func (s *watchSession) headline() string {
	c, res := s.c, s.last.res
	if s.last.err != nil {
		return c.tr("No tests ran", "没有运行任何测试")
	} else if res == nil {
		return "grade watch"
	}
	count, all := map[grader.Status]int{}, 0
	for _, p := range res.Parts {
		for _, t := range p.Tests {
			count[t.Status]++
			all++
		}
	}
	passed := count[grader.Passed]
	if skipped := count[grader.Skipped]; skipped > 0 {
		return c.tr("FAILED  stopped after %d of %d tests", "未通过  共 %[2]d 项测试，运行 %[1]d 项后停止", all-skipped, all)
	}
	if s.last.retried {
		return c.tr("Tests that still fail: %d of %d", "仍然失败的测试：%d/%d", all-passed, all)
	}
	word := c.tr("PASSED", "通过")
	if passed < all {
		word = c.tr("FAILED", "未通过")
	}
	return c.tr("%s  tests: %d/%d  points: %.4g/%.4g", "%s  测试：%d/%d  得分：%.4g/%.4g", word, passed, all, res.Points, res.Max)
}

// nextPart returns the part after those that have just passed, or "". The student's year may lack some.
func (s *watchSession) nextPart() string {
	res, parts := s.last.res, s.g.lab.Parts
	if res == nil || len(res.Parts) == 0 || res.Status != grader.Passed || s.last.retried || s.g.spec.Match != nil {
		return ""
	}
	done := slices.IndexFunc(parts, func(p *script.Part) bool { return p.Name == res.Parts[len(res.Parts)-1].Name })
	for _, p := range parts[done+1:] {
		if _, err := s.last.program.Runs(grader.Spec{Parts: []string{p.Name}}); err == nil {
			return p.Name
		}
	}
	return ""
}

// hasHint reports whether the last failure has a hint that isn't shown yet.
func (s *watchSession) hasHint() bool {
	t := s.last.failed()
	return t != nil && s.f.show.Hints+s.last.hints < len(t.Failure.Hints)
}

// page returns the last result with the keys that apply to it.
func (s *watchSession) page() screen.Page {
	if s.step > 0 {
		return s.stepPage()
	}
	if s.early != nil {
		var b bytes.Buffer
		report.New(&b, s.options()).FirstCause(s.early)
		return screen.Page{Head: s.c.tr("FAILED", "未通过"), Body: b.String(), Keys: s.c.tr("q quit", "q 退出")}
	}
	c, next := s.c, s.nextPart()
	var keys []string
	add := func(applies bool, text string) {
		if applies {
			keys = append(keys, text)
		}
	}
	add(next != "", c.tr("n next part: %s", "n 下一部分：%s", next))
	add(s.hasHint(), c.tr("h hint", "h 提示"))
	add(s.last.res != nil, c.tr("d details", "d 细节"))
	add(s.last.failed() != nil, c.tr("b browser", "b 浏览器"))
	add(true, c.tr("q quit", "q 退出"))
	return screen.Page{Head: s.headline(), Body: s.text(), Keys: strings.Join(keys, "   "), More: c.tr("Space more", "空格 更多")}
}

// press answers a key.
func (s *watchSession) press(ctx context.Context, key rune) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var err error
	switch t := s.last.failed(); {
	case key == screen.Resized:
		s.screen.Show(s.page(), screen.Stay)
	case s.early != nil: // the other keys are about the last result
	case key == 'h' && s.step > 0:
		s.asked[s.stepReport().open().Number]++
		s.screen.Show(s.page(), screen.Change)
	case key == 'n' && s.step > 0:
		err = s.nextStep()
	case key == 'h' && s.hasHint():
		s.last.hints++
		s.screen.Show(s.page(), screen.Change)
	case key == 'd' && s.last.res != nil:
		s.f.show.Verbose = !s.f.show.Verbose
		s.screen.Show(s.page(), screen.Top)
		if s.f.show.Verbose && t != nil && t.Failure.PointOfNoReturn == nil {
			o := explain.Options{PointOfNoReturn: true, Work: grader.Options{Workers: s.g.workers}}
			err = explain.Failures(ctx, s.last.program, s.last.runs, o)
			s.screen.Show(s.page(), screen.Stay)
		}
	case key == 'b' && t != nil:
		s.c.print("Recording the run\n", "正在记录这次运行\n")
		var p *report.ReplayPage
		if p, err = s.c.recordedPage(ctx, s.last.program, t, &grader.RunResult{Seed: t.Failure.Seed}, s.options()); err == nil {
			err = s.c.show(p, "")
		}
	case key == 'n' && s.nextPart() != "":
		s.g.spec.Parts = []string{s.nextPart()}
		s.moves.Add(1)
	}
	if err != nil {
		fmt.Fprintln(s.screen, printable(i18n.Message(err).In(s.c.lang)))
	}
}

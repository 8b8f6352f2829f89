package student

import (
	"bytes"
	"context"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/screen"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/progress"
	"github.com/raftlab/raftlab/grader/report"
)

// A labWatch grades and displays a lab's tests for grade watch. It implements watchSubject for all folders except
// exercise folders.
//
// The embedded session provides the output streams and language (s.c), the command's flags (s.f), the lab and the
// selected tests (s.g), and the last result (s.last).
type labWatch struct {
	*watchSession
	tracker progress.Tracker // remembers earlier results, to show the effect of each edit
}

// prepare sets up one grading, and returns a function that runs it. g describes only this grading, whereas s.g lasts
// for the whole session. The parameter `retry` is true if g selects only the tests that failed before. s.last.retried
// tells the same about the previous grading.
func (s *labWatch) prepare(
	g *grading, retry bool, run *report.LiveProgress,
) func(context.Context, explain.Options) watchResult {
	s.c.skipNeedlessRuns(g, s.f)

	// After a change, the previously failed tests are retried first, and then all tests run. If the retry failed, the
	// screen already shows a failure of the current code. Don't replace it with another failure while all tests run.
	showsFailure := !retry && s.last.retried && s.last.testToFix() != nil
	switch {
	case s.c.JSON:
	case s.screen == nil:
		run.Log()
		g.showCause = run.FirstCause
	case !showsFailure:
		g.showCause = s.showCause
	}

	verbose, redraws := s.f.show.Verbose, s.screen != nil
	return func(ctx context.Context, o explain.Options) (r watchResult) {
		r.program, r.res, r.err = g.grade(ctx, run)
		if r.err == nil {
			r.explainable = r.res
			r.err = g.explain(ctx, r.program, r.res, o, run)
			// Only the full-screen display can add data races to a report that it has already shown. With a course
			// file, they can't wait either, because the file's rules are applied to the result only once.
			r.defersWarnings = g.course == nil && redraws && g.defersWarnings(r.res, verbose)
		}
		return r
	}
}

// compare sets r.change to the differences between r and earlier results.
func (s *labWatch) compare(r *watchResult) {
	if r.res == nil {
		return
	}
	r.change = s.tracker.Add(r.res)
	if r.retried {
		// A retry runs only some of the tests, so don't report a change in points.
		r.change.From = r.change.To
	}
}

func (s *labWatch) revealHint() bool {
	if !s.hasHint() {
		return false
	}
	s.last.extraHints++
	return true
}

// navigate handles the key n, which selects the next part of the lab if the graded parts passed, and the key c,
// which continues a finished search.
func (s *labWatch) navigate(key rune) error {
	if key == 'c' && s.finds.resume != nil {
		s.finds.resume()
	}
	if part := s.nextPart(); key == 'n' && part != "" {
		s.g.spec.Parts = []string{part}
		s.finds = findState{} // a find belongs to the part that the student leaves
		s.advances.Add(1)     // changing this counter triggers a grading, just as editing a file does
	}
	return nil
}

// A reportOrder tells at which end of a report the student starts to read.
type reportOrder int

const (
	fromTop reportOrder = iota // the report is a part of a longer page
	fromEnd                    // the report fills the terminal, and ends like that of a grading
)

// text returns the report of the last result for the whole screen.
func (s *labWatch) text() string {
	if s.last.find != nil {
		return s.c.formatFind(s.g, &s.last, s.options(), s.rows())
	}
	return s.formatReport(fromEnd)
}

// rows returns the number of rows for a report on the screen, or 0 without a screen.
func (s *labWatch) rows() int {
	if s.screen == nil {
		return 0
	}
	return s.screen.BodyRows()
}

// formatReport returns the report of the last result.
func (s *labWatch) formatReport(order reportOrder) string {
	var b, last strings.Builder
	end := &report.Ending{
		Out: &last, Remark: s.summarizeChange(), HiddenTests: s.last.hidden, BuildError: s.last.unlisted,
		Rows: s.rows(),
	}
	// Without the screen, the student has read this when the find was tried.
	if s.finds.isGone && s.screen != nil && s.last.err == nil && s.last.testToFix() == nil {
		end.Remark = s.c.goneText()
	}

	var notes string
	if s.hasWholeResult() {
		e := s.c.endingOf(s.g, s.last.program, s.last.res, s.last.hidden, watchCommand)
		notes, end.AfterPass = session.Fit(s.stdout, e.notes), e.next
	}

	o, failed := s.options(), s.last.testToFix()
	if s.showsDetails && failed == nil {
		o.Verbose = true // without a failure, the details are the list of all tests
	}
	if order == fromEnd {
		o.Ending = end
	}
	r := report.New(&b, o)

	showsRetry := order == fromEnd && s.last.retried && failed != nil
	switch {
	case s.last.err != nil:
		r.Error(s.last.err)
	case s.showsDetails && failed != nil && order == fromTop:
		r.Failure(failed)
	case s.showsDetails && failed != nil:
		// This is the report that the command after "Next" prints, but without the points of the single test.
		end.Summary = s.c.Tr("Details of one test (d goes back)", "一项测试的细节（按 d 返回）")
		alone := s.last.res.Only(func(t *grader.TestResult) bool { return t.Failure == failed.Failure })
		alone.Further = nil
		r.Result(withElapsed(alone, s.last.elapsed))
	case showsRetry || s.hasWholeResult():
		if showsRetry {
			// A summary replaces the points of the retried tests, which the student could mistake for the full grade.
			failing := len(view.FailingTests(s.last.res))
			end.Summary = s.c.Tr("Tests that still fail: %d", "仍然失败的测试：%d 项", failing)
		}
		if order == fromTop {
			s.last.change.Write(&b, s.options())
			if s.last.unlisted != nil {
				r.Error(s.last.unlisted)
			}
		}
		r.Result(withElapsed(s.last.res, s.last.elapsed))
		if !showsRetry {
			b.WriteString(notes)
		}
	case s.last.res == nil && s.finds.isGone: // the tests are still running
		r.Text("", end.Remark)
	}
	return b.String() + s.environmentNote() + last.String()
}

// hasWholeResult reports whether the last result covers all selected tests, or has no verdict. Otherwise, it comes
// from a retry of the failed tests.
func (s *labWatch) hasWholeResult() bool {
	return s.last.res != nil && (!s.last.retried || s.last.res.Status == grader.NotGraded)
}

func (s *labWatch) environmentNote() string {
	if s.last.program == nil {
		return ""
	}
	return s.c.environmentNote(s.last.program)
}

// summarizeChange returns the effect of the last edit in one line, or "" if it had none.
func (s *labWatch) summarizeChange() string {
	if summary := s.last.change.Summary(s.c.Lang); summary != nil {
		return summary.Head
	}
	return ""
}

// headline sums up the last result in a line.
func (s *labWatch) headline() string {
	c, res := s.c, s.last.res
	switch {
	case s.last.err != nil:
		return c.Tr("No tests ran", "没有运行任何测试")
	case s.last.find != nil:
		return c.findHeadline(&s.last)
	case res == nil:
		return c.Tr("Testing", "正在测试")
	}

	count := map[grader.Status]int{}
	all := 0
	for _, p := range res.Parts {
		for _, t := range p.Tests {
			if t.BuildError == nil {
				count[t.Status]++
			}
			all++
		}
	}

	passed := count[grader.Passed]
	if n := count[grader.NotGraded]; n > 0 {
		return c.Tr("NOT GRADED  tests without a verdict: %d of %d", "未能评分  没有结论的测试：%d/%d", n, all)
	}
	if skipped := count[grader.Skipped]; skipped > 0 {
		return c.Tr("FAILED  stopped after %d of %d tests", "未通过  共 %[2]d 项测试，运行 %[1]d 项后停止",
			all-skipped, all)
	}
	if s.last.retried {
		return c.Tr("Tests that still fail: %d of %d", "仍然失败的测试：%d/%d", all-passed, all)
	}
	word := c.Tr("PASSED", "通过")
	if passed < all || s.last.unlisted != nil {
		word = c.Tr("FAILED", "未通过")
	}
	return c.Tr("%s  tests: %d/%d  points: %.4g/%.4g", "%s  测试：%d/%d  得分：%.4g/%.4g",
		word, passed, all, res.Points, res.Max)
}

// withLab adds the lab's name to the top row of the screen.
func (s *labWatch) withLab(headline string) string {
	return s.c.Tr("%s  lab: %s", "%s  实验：%s", headline, session.Printable(s.g.lab.Name))
}

// nextPart returns the part that the key n selects, or "".
func (s *labWatch) nextPart() string {
	if !s.last.hasPassed() {
		return ""
	}
	return s.g.nextPart(s.last.program, s.last.res)
}

// hasHint reports whether the last failure has a hint that isn't shown yet.
func (s *labWatch) hasHint() bool {
	t := s.last.testToFix()
	asked := s.f.show.Hints + s.last.extraHints
	return t != nil && (asked < len(t.Failure.Hints) || (asked == 1 && t.Failure.GeneralHints))
}

// page returns the screen's content: the last result and the available keys. If a grading is in progress and has
// already explained a failure, the page shows that failure instead.
func (s *labWatch) page() screen.Page {
	if s.firstCause != nil {
		var b bytes.Buffer
		report.New(&b, s.options()).FirstCause(s.firstCause)
		head := s.withLab(s.c.Tr("FAILED", "未通过"))
		return screen.Page{Head: head, Body: b.String(), Keys: s.c.Tr("q quit", "q 退出")}
	}

	c := s.c
	next := s.nextPart()
	var keys []string
	add := func(applies bool, text string) {
		if applies {
			keys = append(keys, text)
		}
	}
	add(next != "", c.Tr("n next part: %s", "n 下一部分：%s", next))
	add(s.hasHint(), c.Tr("h hint", "h 提示"))
	add(s.last.res != nil && s.last.find == nil, c.Tr("d details", "d 细节"))
	add(s.hasLog(), c.logKey())
	add(s.last.testToFix() != nil, c.Tr("b browser", "b 浏览器"))
	add(true, c.Tr("q quit", "q 退出"))

	return screen.Page{
		Head: s.withLab(s.headline()),
		Body: s.text(),
		Keys: strings.Join(keys, "   "),
		More: c.Tr("Space more", "空格 更多"),

		FromEnd: true,
		Earlier: c.Tr("k scroll up", "k 向上滚动"),
	}
}

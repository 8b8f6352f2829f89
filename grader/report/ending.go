package report

// This file orders a report for a terminal. A file is read from the top, but a terminal keeps only the last rows on the
// screen. So the points and the other rows of the list come first. The first failure's code follows, and then its
// words:
//
//	persistence/crash_points (a crash at any step) failed: term 2 has two leaders
//	  The vote isn't saved in time, or isn't restored (raft/election.go:41)
//	  Hint 1  Save the term, the vote and the log after each change.
//	Next: grade persistence/crash_points --seed 2
//	FAILED  94.39 of 100 points, lab raft, other failures above

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// An Ending holds what only the command knows about the end of a report in a terminal. Its texts are in the report's
// language.
type Ending struct {
	// Out receives the first problem and the verdict, and the Report's own writer receives everything before them. If
	// Out is a buffer, the command can print its own notes between the two parts.
	Out io.Writer
	// Command is the command line that the user typed. The report never suggests it.
	Command string
	// Rows is the height of the terminal, or 0 if there is none. The report cuts code that would not fit above the
	// words.
	Rows int
	// ChecksLab is set if the reader is the lab's author, who needs the line of a failing test's script.
	ChecksLab bool
	// ShowsEvents adds the event log, which otherwise needs a verbose report.
	ShowsEvents bool
	// ReplayPurpose, if set, makes the report offer the command that repeats the run even after a detailed explanation,
	// because the user hasn't typed it. It says what that command is for, such as "after a fix".
	ReplayPurpose i18n.Text
	// Summary, if set, takes the place of the points next to the verdict. The report then has no table of points
	// either. It is for a command that runs too few tests for a grade.
	Summary string
	// Remark is a further row above the verdict. For example, it tells how the points have changed.
	Remark string
	// AfterPass has the commands with which the student goes on if no test has failed.
	AfterPass []Suggestion
	// HiddenTests is the number of tests that a course file hides, and that the points therefore don't cover.
	HiddenTests int
	// BuildError is a build error that none of the result's tests has, because a course file hides those tests.
	BuildError *submission.Error
}

// writingTo returns a copy of the Report that writes to w.
func (r *Report) writingTo(w io.Writer) *Report {
	clone := *r
	clone.w = w
	return &clone
}

// render returns the text that `write` writes.
func (r *Report) render(write func(*Report)) string {
	var text strings.Builder
	write(r.writingTo(&text))
	return text.String()
}

// endWithResult implements Result for a terminal.
func (r *Report) endWithResult(res *grader.Result) {
	problems := view.Problems(res)
	withheld := failuresOf(res)
	r = r.skippingWithheld(withheld)
	if r.opts.Ending.Summary == "" {
		r.writeOverview(res)
	}

	// A failing test comes before a build error, because it belongs to an earlier part of the lab.
	buildError := cmp.Or(view.BuildError(res), r.opts.Ending.BuildError)
	endsWithBuild := buildError != nil && view.FixFirst(res) == nil
	others := 1 // the index of the first problem that doesn't end the report
	if endsWithBuild {
		others = 0
	} else {
		r.writeUnbuilt(res, buildError, false)
	}
	r.writeProblems(res, problems, others)

	c := r.closingFor(res)
	if buildError != nil && !endsWithBuild {
		c.addToSummary(r.localize(i18n.New("some code doesn't build", "部分代码无法构建")))
	}
	c.addToSummary(r.localize(describeRowsAbove(res, problems[min(others, len(problems)):])))

	end := r.writingTo(r.opts.Ending.Out)
	switch {
	case endsWithBuild:
		end.writeUnbuilt(res, buildError, true)
		end.closeWithBuildError(buildError, c)
	case len(problems) == 0:
		if c.word != "" { // a lone sentence needs no space above it
			end.printf("\n")
		}
		end.writeRemark()
		end.writeClosing(c)
	case problems[0].Example == nil:
		end.endWithWarning(res, problems[0], c)
	default:
		end.listWithheld(withheld)
		end.endWithFailure(res, problems[0], c)
	}
}

// describeRowsAbove points to the rows that may have left the screen. It has no number, because rows aren't bugs.
func describeRowsAbove(res *grader.Result, rows []view.Problem) i18n.Text {
	switch {
	case len(rows) == 0:
		return i18n.Text{}
	case rows[0].Example != nil:
		return i18n.New("other failures above", "上面还有其他失败")
	case res.Status == grader.Passed && slices.ContainsFunc(rows, breaksRule):
		return i18n.New("warnings above, including a broken rule of Raft", "上面还有警告，其中有违反 Raft 规则的问题")
	}
	return i18n.New("warnings above", "上面还有警告")
}

func breaksRule(p view.Problem) bool { return p.Advice != nil && p.Advice.BreaksRule }

// writeOverview writes everything about a grading but its problems and its verdict.
func (r *Report) writeOverview(res *grader.Result) {
	r.writeTestRows(res)
	r.writeFacts(res)

	var notes strings.Builder
	if r.opts.Verbose {
		r.writingTo(&notes).writeLabName(res)
	}
	r.writingTo(&notes).writeVerdictNotes(res)
	if notes.Len() > 0 {
		io.WriteString(r.w, "\n"+notes.String())
	}
}

// closingFor returns a closing that has the verdict of res.
func (r *Report) closingFor(res *grader.Result) closing {
	c := closing{verdict: r.verdictOf(res), took: r.formatDuration(res)}
	for _, s := range r.opts.Ending.AfterPass {
		c.next = append(c.next, suggestion{s.Purpose, s.Command})
	}
	switch summary := r.opts.Ending.Summary; {
	case summary != "":
		c.summary = sanitize(summary)
	case res.Status == grader.Failed && countTests(res.Parts...).skipped > 0:
		c.summary += r.localize(i18n.New(" (--all runs the rest)", "（--all 会运行其余测试）"))
	}

	// The sentences that qualify the verdict are above the first problem, so they may have left the screen.
	if n := r.opts.Ending.HiddenTests; n > 0 {
		c.addToSummary(r.localize(i18n.Sprintf("hidden tests not counted: %d", "未计入 %d 项隐藏的测试", n)))
	}
	if res.Raft.IsReference() {
		c.addToSummary(r.localize(i18n.New("on the reference Raft", "使用参考 Raft")))
	}
	return c
}

// endWithFailure explains the failure to fix first. The long sections come first, then the code, and then the words.
func (r *Report) endWithFailure(res *grader.Result, p view.Problem, c closing) {
	t := p.Example
	f := t.Failure
	s := r.sectionsOf(f, r.isDetailed(res))
	c.next = r.nextAfter(res, t)

	history, quotes := takeFromHistory(s.history, s.code, view.Focus(f, s.code))
	s.history, quotes = history, focusLast(quotes)

	finding := r.render(func(r *Report) {
		r.writeEncoding(f) // it counts as words, so that it stays on the screen
		r.printf("\n")
		r.writeFailureWords(res, p)
		r.writeRelatedRace(res, f)
		r.writeWithheldNames(failuresOf(res))
	})
	hints := r.render(func(r *Report) { r.writeHints(f) })
	verdict := r.render(func(r *Report) {
		r.writeRemark()
		r.writeClosing(c)
	})
	words, hintsAbove := finding+hints+verdict, ""
	if r.needsRoomOfHints(words, finding+verdict, f, quotes) {
		words, hintsAbove = finding+verdict, "\n"+hints
	}

	r.writeRule(t)
	r.writeProperty(f)
	r.writeFailedRuns(t)
	if r.isDetailed(res) {
		r.writeDetails(f, s)
	} else {
		r.writeClues(f, s)
		r.writeSuggestion(suggestion{forLog, r.logCommand(t)}) // above the code, whose room on the last screen is scarce
	}
	io.WriteString(r.w, hintsAbove)
	r.writeCode(f, r.fitAbove(words, f, quotes))
	io.WriteString(r.w, words)
}

// nextAfter returns the commands that follow the explanation of t, which is the failure to fix first.
func (r *Report) nextAfter(res *grader.Result, t *grader.TestResult) []suggestion {
	replay := suggestion{r.opts.Ending.ReplayPurpose, r.replayCommand(t)}
	// Repeating a test that ran alone adds nothing, except that grade race shows the stacks. An interrupted grading has
	// no Command, and only seems to have one test.
	isRepeat := hasOneTest(res) && r.opts.Ending.Command != "" && t.Failure.Property != check.RaceFreedom
	switch {
	case !r.isDetailed(res):
		return []suggestion{replay}
	case !replay.purpose.IsZero():
		return append([]suggestion{replay}, r.toolsFor(t)...)
	case isRepeat || r.canInspect(t):
		return r.toolsFor(t)
	}
	return []suggestion{replay}
}

// endWithWarning explains the first warning of a grading without failures.
func (r *Report) endWithWarning(res *grader.Result, p view.Problem, c closing) {
	// Without a heading, this code would seem to belong to the previous warning.
	if p.Race != nil {
		r.writeSection(p.Tests[0], "")
		r.writeRace(*p.Race)
	} else if p.Advice.Code != nil {
		r.writeSection(p.Tests[0], "")
		r.writeQuotes(focusLast(p.Advice.Code))
	}

	r.printf("\n")
	r.writeWarning(p)
	if p.Advice != nil {
		r.writeSentence(p.Advice.Detail, r.style.plain)
	}
	if p.Race != nil || !hasOneTest(res) { // grade race adds the stacks
		c.next = slices.Insert(c.next, 0, suggestion{forDetails, r.commandFor(p)})
	}
	r.writeRemark()
	r.writeClosing(c)
}

func (r *Report) writeRemark() { r.writeSentence(i18n.Verbatim(r.opts.Ending.Remark), r.style.plain) }

// closeWithBuildError repeats the first error of e above the verdict.
func (r *Report) closeWithBuildError(e *submission.Error, c closing) {
	text := r.buildHeadline(e)
	if len(e.Problems) > 0 {
		text = r.withRemark(r.formatInLine(e.Problems[0].Reason), i18n.Verbatim(e.Problems[0].Pos()))
	}
	if len(groupProblems(e.Problems))+e.More > 1 {
		c.addToSummary(r.localize(i18n.New("other errors above", "上面还有其他错误")))
	}

	r.printf("\n")
	r.writeLabeled("", r.localize(fixFirstLabel), text, r.style.bad)
	r.writeRemark()
	r.writeClosing(c)
}

// endWithBuildError implements Error for a terminal, if the student's code is at fault.
func (r *Report) endWithBuildError(e *submission.Error) {
	end := r.writingTo(r.opts.Ending.Out)
	end.writeBuildError(e, true)

	summary := r.localize(i18n.New("the code doesn't build", "代码无法构建"))
	end.closeWithBuildError(e, closing{verdict: verdict{r.localize(failedVerdict), summary, r.style.bad}})
}

// endWithRaces implements Races for a terminal.
func (r *Report) endWithRaces(list []grader.Race) {
	end := r.writingTo(r.opts.Ending.Out)
	c := closing{verdict: verdict{summary: sanitize(r.opts.Ending.Summary), style: r.style.plain}}
	if len(list) > 0 {
		r.listRaces(list[1:])
		end.writeSection(r.localize(list[0].Title()), "")
		end.writeRace(list[0])

		p := view.RaceProblem(list[0])
		end.printf("\n")
		end.writeLabeled("", r.localize(fixFirstLabel), r.describeWarning(p), r.style.bad)
		c.word, c.style = r.localize(failedVerdict), r.style.bad
		c.next = []suggestion{{command: r.commandFor(p)}}
	}
	end.writeClosing(c)
}

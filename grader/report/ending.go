package report

// This file orders a report for a terminal, which keeps only the last rows on the screen (see package ending). The
// points and the other problems come first. The first problem follows, with its code last, and then the closing block.

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/explain/advice"
	"github.com/raftlab/raftlab/internal/explain/opening"
	"github.com/raftlab/raftlab/internal/explain/ranking"
)

// writingTo returns a copy of the Report that writes to w.
func (r *Report) writingTo(w io.Writer) *Report {
	clone := *r
	clone.w = w
	return &clone
}

// endWithResult implements Result for a terminal.
func (r *Report) endWithResult(res *grader.Result) {
	problems := r.withChosenExample(ranking.Problems(res))
	withheld := failuresOf(res)
	r = r.skippingWithheld(withheld)
	if r.end.Summary == "" {
		r.writeOverview(res)
	}

	// A failing test comes before a build error, because it belongs to an earlier part of the lab.
	buildError := cmp.Or(advice.BuildError(res), r.end.BuildError)
	endsWithBuild := buildError != nil && ranking.FixFirst(res) == nil
	others := 1 // the index of the first problem that doesn't end the report
	if endsWithBuild {
		others = 0
	} else {
		r.writeUnbuilt(res, buildError, false)
	}
	r.writeProblems(res, problems, others)

	end := r.writingTo(r.end.Out)
	c := r.closingFor(res)
	more := len(problems) - others
	switch {
	case endsWithBuild:
		end.writeUnbuilt(res, buildError, true)
		more += r.addBuildError(&c, buildError)
	case len(problems) > 0:
		end.listWithheld(withheld)
		end.writeLastProblem(res, problems[0], r.problemLabel(0, len(problems)))
		c.withheld = namesWithheld(withheld)
		r.addProblem(&c, res, problems[0])
	}

	if buildError != nil && !endsWithBuild {
		c.addToSummary(r.localize(i18n.New("some code doesn't build", "部分代码无法构建")))
	}
	if c.isWarning && r.end.Summary == "" && countRequestedPasses(res) == 1 {
		c.addToSummary(r.localize(i18n.New("but 1 run proves no fix", "但 1 次运行不能证明错误已经修复")))
	}
	c.addToSummary(r.countMore(more))
	if res.Status == grader.Passed && slices.IndexFunc(problems, breaksRule) > 0 {
		c.addToSummary(r.localize(i18n.New("including a broken rule of Raft", "其中有违反 Raft 规则的问题")))
	}
	c.addToSummary(r.countUnexplained(len(ranking.Unexplained(res))))
	end.writeClosing(c)
}

func breaksRule(p ranking.Problem) bool { return p.Advice != nil && p.Advice.BreaksRule }

// writeOverview writes everything about a grading but its problems and its verdict.
func (r *Report) writeOverview(res *grader.Result) {
	r.writeTestRows(res)
	r.writeFacts(res)

	var notes strings.Builder
	r.writingTo(&notes).writeLabName(res)
	r.writingTo(&notes).writeVerdictNotes(res)
	if notes.Len() > 0 {
		io.WriteString(r.w, "\n"+notes.String())
	}
}

// closingFor returns a closing block that has only the verdict of res.
func (r *Report) closingFor(res *grader.Result) closing {
	c := closing{verdict: r.verdictOf(res), took: r.formatDuration(res)}
	switch summary := r.end.Summary; {
	case summary != "":
		c.summary = sanitize(summary)
	case res.Status == grader.Failed && countTests(res.Parts...).skipped > 0:
		c.summary += r.localize(i18n.New(" (--all runs the rest)", "（--all 会运行其余测试）"))
	}

	// The sentences that qualify the verdict are above the first problem, so they may have left the screen.
	if n := r.end.HiddenTests; n > 0 {
		c.addToSummary(r.localize(i18n.Sprintf("hidden tests not counted: %d", "未计入 %d 项隐藏的测试", n)))
	}
	if res.Raft.IsReference() {
		c.addToSummary(r.localize(i18n.New("on the reference Raft", "使用参考 Raft")))
	}
	return c
}

// writeLastProblem explains the problem to fix first. It is printed last, so that it stays on the screen.
func (r *Report) writeLastProblem(res *grader.Result, p ranking.Problem, label string) {
	isDetailed := p.Example != nil && r.isDetailed(res)
	if !isDetailed || !hasOneTest(res) || p.Example.Max == 0 {
		r.printf("\n")
		r.writeProblemRow(asHeading(p), label)
	}
	if p.Example != nil && r.isComplete(res) && !hasOneTest(res) {
		r.writeTestNames(p.Tests)
	}

	switch {
	case p.Race != nil:
		r.writeRace(*p.Race)
	case p.Advice != nil:
		r.writeSentence(p.Advice.Detail, r.style.plain)
		r.writeQuotes(placeLast(p.Advice.Code, nil))
	case isDetailed:
		r.writeDetailsCodeLast(p.Example)
	default:
		r.writeBriefCodeLast(p, r.isComplete(res))
	}
}

// writeBriefCodeLast has the sections of writeBrief.
func (r *Report) writeBriefCodeLast(p ranking.Problem, isComplete bool) {
	f, o := r.openBrief(p.Example)
	historyIsLast := endsWithHistory(f, o.Code)

	r.writeBriefStory(p, f, isComplete)
	r.writeLockHolder(f, o.Code)
	if f.Property == string(check.NoPanic) {
		r.writeStack(f, o.Code)
	}
	r.writeClues(f, o, !historyIsLast)
	if r.showsHints(f) {
		r.printf("\n")
		r.writeHints(f)
	}

	r.writeCode(f, placeLast(o.Code, f.Activity))
	if historyIsLast {
		r.writeKeyHistory(f.KeyHistory)
	}
}

// writeDetailsCodeLast has the sections of writeFailure. The long ones come first, so that the story is near the code.
func (r *Report) writeDetailsCodeLast(t *grader.TestResult) {
	f := r.withRelevantEvents(t.Failure)
	quotes := opening.Code(f, true)
	historyIsLast := endsWithHistory(f, quotes)

	r.writeFailureHeading(t)
	if r.opts.Verbose {
		r.writeFailedRuns(t)
	}
	r.writeDetails(f, quotes, !historyIsLast)

	r.printf("\n")
	r.writeStory(f, i18n.Text{}, i18n.Text{})
	r.writeProperty(f)
	r.writeHints(f)

	r.writeCode(f, placeLast(quotes, f.Activity))
	if historyIsLast {
		r.writeDetailedHistory(f)
	}
}

// endsWithHistory reports whether the history of a key is a better end for an explanation than the quotes. A history
// quotes code too. But in a stall, it may be about another server.
func endsWithHistory(f *grader.Failure, quotes []opening.Quote) bool {
	return f.KeyHistory != nil && !opening.ShowsStall(f) && !slices.ContainsFunc(quotes, hasPlace)
}

// addProblem puts p and its commands into a closing block.
func (r *Report) addProblem(c *closing, res *grader.Result, p ranking.Problem) {
	c.title, c.effect = r.formatInLine(p.Title), r.localize(p.Effect)
	c.isWarning = res.Status == grader.Passed
	if p.Line != nil {
		c.place = sanitize(p.Line.Place())
	}

	c.command = r.commandFor(p)
	if p.Example == nil {
		return
	}
	if p.Line == nil {
		c.place = sanitize(quotedPlace(p.Example.Failure, r.isDetailed(res)))
	}
	if notes := opening.Notes(p.Example.Failure); notes != nil {
		c.note = r.formatInLine(notes[0])
	}
	if !r.isDetailed(res) {
		return
	}

	if hasOneTest(res) && res.Status == grader.Failed {
		c.effect = "" // it would only name that test
	}
	c.next = r.debugCommand(p.Example)
	ranAlone := !r.isComplete(res) && r.end.Summary == ""
	if c.next != "" && (ranAlone || c.command == r.end.Command) {
		c.command = "" // it would repeat what the student has just done
	}
}

// addBuildError puts the first error of e into a closing block. It returns the number of other errors.
func (r *Report) addBuildError(c *closing, e *submission.Error) (others int) {
	c.title, c.command = r.buildHeadline(e), r.end.Command
	if len(e.Problems) == 0 {
		return 0
	}
	c.title, c.place = r.formatInLine(e.Problems[0].Reason), sanitize(e.Problems[0].Pos())
	return len(groupProblems(e.Problems)) - 1 + e.More
}

// endWithBuildError implements Error for a terminal, if the student's code is at fault.
func (r *Report) endWithBuildError(e *submission.Error) {
	end := r.writingTo(r.end.Out)
	end.writeBuildError(e, true)

	summary := r.localize(i18n.New("the code doesn't build", "代码无法构建"))
	c := closing{verdict: verdict{r.msg.someFailed, summary, r.style.bad}}
	more := r.addBuildError(&c, e)
	c.addToSummary(r.countMore(more))
	end.writeClosing(c)
}

// endWithRaces implements Races for a terminal.
func (r *Report) endWithRaces(list []grader.Race) {
	end := r.writingTo(r.end.Out)
	c := closing{verdict: verdict{summary: sanitize(r.end.Summary), style: r.style.plain}}
	if len(list) > 0 {
		r.listRaces(list[1:])
		end.writeSection(r.localize(list[0].Title()), "")
		end.writeRace(list[0])

		c.word, c.style = r.msg.someFailed, r.style.bad
		r.addProblem(&c, new(grader.Result), ranking.RaceProblem(list[0]))
	}
	end.writeClosing(c)
}

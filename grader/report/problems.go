package report

// This file writes the list of problems. Its model is a compiler's list of errors: the first problem is explained, and
// each other one gets a row with its place and a command. There is one row for all data races, one for all advice, and
// one for the failures without a known cause. These failures aren't counted as problems.
//
//	Problem 2: server 1 panicked: cannot apply (fails 3 tests, including agreement/unread)
//	  raft/apply.go:39, in applier
//	  More details: grade --run agreement/unread --seed 1 --seeds 1
//	Problems 3-5: Advice that costs no points. Add -v to read it.
//	  More details: grade --run election/initial --seed 1 --seeds 1

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/explain/opening"
	"github.com/raftlab/raftlab/internal/explain/ranking"
)

// maxWarnings limits the data races that a passing report lists one by one, and also its advice.
const maxWarnings = 3

// isComplete reports whether the report of res lists everything, including the bookkeeping. A student can't ask for a
// verbose version of a batch's feedback, and needs it all for an appeal.
func (r *Report) isComplete(res *grader.Result) bool { return r.opts.Verbose || isStored(res) }

// hasOneTest reports whether the student has selected a single test.
func hasOneTest(res *grader.Result) bool {
	count := countTests(res.Parts...)
	return count.ran+count.skipped+len(res.Further) == 1
}

// isDetailed reports whether the failures of res are explained in full detail.
func (r *Report) isDetailed(res *grader.Result) bool { return r.opts.Verbose || hasOneTest(res) }

// writeProblems writes the problems of res from the given index on, and the failures that belong to none. A detailed
// report first explains one failure for each of these problems.
func (r *Report) writeProblems(res *grader.Result, problems []ranking.Problem, from int) {
	isDetailed := r.isDetailed(res)
	for i, p := range problems {
		if isDetailed && i >= from && p.Example != nil {
			r.writeFailure(p.Example, r.isComplete(res))
		}
	}
	if isDetailed && len(problems) == 1 && problems[0].Example != nil && problems[0].Example.Max > 0 && !r.opts.Verbose {
		return // the only row would repeat the failure
	}

	followsRow := false
	for i := from; i < len(problems); i++ {
		p := problems[i]
		folded := r.foldedAt(res, problems, i)
		explains := folded == nil && r.explains(res, p, i == 0) && !(isDetailed && p.Example != nil)
		if explains || !followsRow {
			r.printf("\n")
		}
		followsRow = !explains

		switch {
		case folded != nil:
			r.writeFolded(folded, i)
			i += len(folded) - 1
		case explains:
			r.explainProblem(res, p, r.problemLabel(i, len(problems)))
		default:
			r.writeProblemRow(p, r.problemLabel(i, len(problems)))
		}
		if r.isComplete(res) && p.Example != nil {
			r.writeTestNames(p.Tests)
		}

		switch {
		case explains:
		case p.Race != nil:
			r.writeRacesCommand(res.Races())
		case folded != nil || !isDetailed:
			r.writeCommand(r.msg.moreDetails, r.commandFor(p))
		}
	}

	if tests := ranking.Unexplained(res); tests != nil {
		if !followsRow {
			r.printf("\n")
		}
		r.writeUnexplained(res, tests)
	}
}

// commandFor returns the command that explains p in detail, or "" if seeds are hidden.
func (r *Report) commandFor(p ranking.Problem) string {
	switch {
	case r.opts.HideSeeds:
		return ""
	case p.Race != nil:
		return r.withFlags(p.Race.Command())
	case p.Example != nil:
		return r.replayCommand(p.Example)
	case r.opts.Replay == nil:
		return "" // a result stores commands only for failing runs
	}

	// Options.Replay reads the run from a Failure.
	t := &grader.TestResult{Failure: &grader.Failure{Seed: p.Advice.Seed}}
	t.Part, t.Name, _ = strings.Cut(p.Advice.Test, "/")
	t.Failure.Replay = fmt.Sprintf("grade --run %s --seed %d --seeds 1", p.Advice.Test, p.Advice.Seed)
	return r.replayCommand(t)
}

// Limits for the row of unexplained failures, unless the report is complete.
const (
	maxUnexplainedMessages = 3 // with more tests, the row has only their names
	maxUnexplainedNames    = 10
)

// writeUnexplained writes one row for the failing tests that belong to no problem.
func (r *Report) writeUnexplained(res *grader.Result, tests []*grader.TestResult) {
	text := i18n.New("1 more test fails.", "另有 1 项测试失败。")
	next := i18n.New(" Run it alone to look for its cause.", "单独运行它，可以查找原因。")
	if len(tests) > 1 {
		text = i18n.Sprintf("%d more tests fail.", "另有 %d 项测试失败。", len(tests))
		next = i18n.New(" Run one alone to look for its cause.", "单独运行其中一项，可以查找原因。")
	}
	// In a batch's feedback, a cause may be missing because the course withholds it (hide_lines). So only a student's own
	// grading advises to look for the cause.
	command := r.replayCommand(tests[0])
	if command != "" && !isStored(res) {
		text = text.Add(next)
	}
	r.writeLabeled("", r.localize(i18n.New("Not explained: ", "未查明原因：")), r.localize(text), r.style.bad)

	if r.isComplete(res) || len(tests) <= maxUnexplainedMessages {
		for _, t := range tests {
			r.writeLabeled("  ", fullName(t)+": ", r.formatInLine(t.Failure.Message), r.style.plain)
		}
	} else {
		r.writeText("  ", r.msg.joinAtMost(maxUnexplainedNames, fullNames(tests)), r.style.plain)
	}
	r.writeCommand(r.msg.moreDetails, command)
}

// failuresOf returns the failure of each failing test in res.
func failuresOf(res *grader.Result) (failures []*grader.Failure) {
	for _, t := range ranking.FailingTests(res) {
		failures = append(failures, t.Failure)
	}
	return failures
}

// listWithheld writes what the sandbox withheld from any of the failing runs.
func (r *Report) listWithheld(failures []*grader.Failure) {
	if sentences := opening.Withheld(failures...); sentences != nil {
		r.printf("\n")
		r.writeWithheld(sentences)
	}
}

// skippingWithheld returns a copy of the Report whose explanations omit the withheld files and functions, because
// listWithheld writes them for all failures.
func (r *Report) skippingWithheld(failures []*grader.Failure) *Report {
	clone := *r
	clone.hasListedWithheld = opening.Withheld(failures...) != nil
	return &clone
}

// explains reports whether a problem gets more than a row.
func (r *Report) explains(res *grader.Result, p ranking.Problem, isFirst bool) bool {
	if p.Race != nil {
		// The explanation is short, and replaces vet's finding about the same variable.
		return res.Status != grader.Failed || r.isComplete(res)
	}
	return isFirst || (p.Advice != nil && (r.isComplete(res) || hasOneTest(res)))
}

// foldedAt returns the problems from index i on that share one row, or nil. A problem that fails a test is never
// folded. It relies on the order of ranking.Problems, which lists all races together, and all advice.
func (r *Report) foldedAt(res *grader.Result, problems []ranking.Problem, i int) []ranking.Problem {
	isOther := func(p ranking.Problem) bool { return p.Kind != problems[i].Kind }
	shown := slices.DeleteFunc(slices.Clone(problems[:i]), isOther)
	left := slices.DeleteFunc(slices.Clone(problems[i:]), isOther)
	hasRoom := r.isComplete(res) || (res.Status != grader.Failed && len(shown) < maxWarnings)
	if problems[i].Example != nil || hasRoom || len(left) == 1 {
		return nil
	}
	return left
}

// writeFolded writes one row for several data races or pieces of advice, the first of which has the index i.
func (r *Report) writeFolded(problems []ranking.Problem, i int) {
	text := i18n.New("Advice that costs no points. Add -v to read it.", "不扣分的建议。加上 -v 可查看。")
	if slices.ContainsFunc(problems, breaksRule) {
		text = i18n.New("Advice that costs no points, including a broken rule of Raft. Add -v to read it.",
			"不扣分的建议，其中有违反 Raft 规则的问题。加上 -v 可查看。")
	}
	if problems[0].Race != nil {
		var races []grader.Race
		for _, p := range problems {
			races = append(races, *p.Race)
		}
		text = i18n.Sprintf("Data races on %s", "%s 上的数据竞争", r.formatRaceVariables(races))
	}
	r.writeLabeled("", fmt.Sprintf(r.msg.problemRange, i+1, i+len(problems)), r.localize(text), r.style.liveness)
}

// withChosenExample applies Options.First.
func (r *Report) withChosenExample(problems []ranking.Problem) []ranking.Problem {
	if r.opts.First != nil && len(problems) > 0 && problems[0].Example != nil {
		problems[0].Example = r.opts.First
		problems[0].Title = r.opts.First.Failure.Title()
	}
	return problems
}

// asHeading adapts p for the line above its explanation, which has the place and won't repeat the title.
func asHeading(p ranking.Problem) ranking.Problem {
	if t := p.Example; t != nil && p.Title == t.Failure.Message && !brokenProperty(t.Failure).IsZero() {
		p.Effect = i18n.Sprintf("%v; %v", "未通过的检查：%v；%v", brokenProperty(t.Failure), p.Effect)
	}
	p.Where, p.Note = i18n.Text{}, i18n.Text{}
	return p
}

// problemLabel returns the label of problem i of n.
func (r *Report) problemLabel(i, n int) string {
	switch {
	case n == 1:
		return r.msg.onlyProblem
	case i == 0:
		return fmt.Sprintf(r.msg.firstProblem, n)
	}
	return fmt.Sprintf(r.msg.problem, i+1)
}

// writeProblemRow writes the title, the effect and the place of a problem. The label is red if the problem fails a test.
func (r *Report) writeProblemRow(p ranking.Problem, label string) {
	style := r.style.bad
	if p.Example == nil {
		style = r.style.liveness
	}

	text := strings.TrimRight(r.formatInLine(p.Title), ".。") + fmt.Sprintf(r.msg.inParentheses, r.localize(p.Effect))
	lines := r.labeledLines("", label, text, style)
	if !p.Where.IsZero() {
		// A row that is wrapped anyway may have room for the place in its last line.
		where, last := r.localize(p.Where), &lines[len(lines)-1]
		if len(lines) > 1 && r.width(*last+"  "+where) <= r.opts.Width {
			*last += "  " + r.style.accent(where)
			p.Where = i18n.Text{}
		}
	}
	r.printf("%s\n", strings.Join(lines, "\n"))
	r.writeSentence(p.Where, r.style.accent)
	r.writeSentence(p.Note, r.style.plain)
}

func (r *Report) explainProblem(res *grader.Result, p ranking.Problem, label string) {
	r.writeProblemRow(asHeading(p), label)
	switch {
	case p.Race != nil:
		r.writeRace(*p.Race)
		r.writeCommand(r.msg.reproduce, r.commandFor(p))
	case p.Advice != nil:
		r.writeSentence(p.Advice.Detail, r.style.plain)
		r.writeQuotes(p.Advice.Code)
		if !hasOneTest(res) {
			r.writeCommand(r.msg.reproduce, r.commandFor(p))
		}
	default:
		r.writeBrief(p, r.isComplete(res))
	}
}

func (r *Report) writeTestNames(names []string) {
	r.writeSentence(i18n.Sprintf("Tests: %s", "测试：%s", strings.Join(names, r.msg.comma)), r.style.dim)
}

// formatInLine returns a text as one line of limited length.
func (r *Report) formatInLine(t i18n.Text) string {
	return truncate(strings.Join(strings.Fields(r.localize(t)), " "), maxTextWidth)
}

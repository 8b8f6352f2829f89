package report

// This file writes the list of problems. Its model is a compiler's list of errors: the first problem is explained, and
// each other one gets a row with its place.
//
//	Problem 2: server 1 panicked: cannot apply (fails 3 tests, including agreement/unread)
//	  raft/apply.go:39, in applier

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/explain/ranking"
)

// maxWarnings limits the data races in the default report, and also its advice. It lists all problems that fail a test.
const maxWarnings = 3

// isComplete reports whether the report of res lists everything, including the bookkeeping. A student can't ask for a
// verbose version of a batch's feedback, and needs it all for an appeal.
func (r *Report) isComplete(res *grader.Result) bool { return r.opts.Verbose || isStored(res) }

// writeProblems writes the problems of res. If the report is verbose, or only one test ran, all failures come first in
// full detail.
func (r *Report) writeProblems(res *grader.Result) {
	problems := r.withChosenExample(ranking.Problems(res))
	count := countTests(res.Parts...)
	isDetailed := r.opts.Verbose || count.ran+count.skipped+len(res.Further) == 1
	if isDetailed {
		for _, t := range slices.Concat(slices.Concat(ranking.Groups(res), ranking.ExtraGroups(res))...) {
			r.writeFailure(t, r.isComplete(res))
		}
		if len(problems) == 1 && problems[0].Example != nil && problems[0].Example.Max > 0 && !r.opts.Verbose {
			return // the only row would repeat the failure
		}
	}

	total := len(problems)
	if !r.isComplete(res) {
		problems = withFewWarnings(problems)
	}

	followsRow := false
	for i, p := range problems {
		explains := r.explains(res, p, i == 0) && !(isDetailed && p.Example != nil)
		if explains || !followsRow {
			r.printf("\n")
		}
		followsRow = !explains

		if explains {
			r.writeProblemHeading(withProperty(p), i, total)
			r.explainProblem(p)
		} else {
			r.writeProblemHeading(p, i, total)
			r.writePlace(p)
		}
		isLastRace := p.Race != nil && (i+1 == len(problems) || problems[i+1].Race == nil)
		if isLastRace && !explains {
			r.writeRacesCommand(res.Races())
		}
		if r.isComplete(res) && p.Example != nil {
			r.writeTestNames(p)
		}
	}
	if left := total - len(problems); left > 0 {
		r.writeText("", fmt.Sprintf(r.msg.problemsLeft, left), r.style.dim)
	}
}

// explains reports whether a problem gets more than a row.
func (r *Report) explains(res *grader.Result, p ranking.Problem, isFirst bool) bool {
	if p.Race != nil {
		// The explanation is short, and replaces vet's finding about the same variable.
		return res.Status != grader.Failed || r.isComplete(res)
	}
	return isFirst || (p.Advice != nil && r.isComplete(res))
}

func withFewWarnings(problems []ranking.Problem) (kept []ranking.Problem) {
	count := map[ranking.Kind]int{}
	for _, p := range problems {
		count[p.Kind]++
		if p.Example != nil || count[p.Kind] <= maxWarnings {
			kept = append(kept, p)
		}
	}
	return kept
}

// withChosenExample applies Options.First.
func (r *Report) withChosenExample(problems []ranking.Problem) []ranking.Problem {
	if r.opts.First != nil && len(problems) > 0 && problems[0].Example != nil {
		problems[0].Example = r.opts.First
		problems[0].Title = r.opts.First.Failure.Title()
	}
	return problems
}

// withProperty adds the broken property to a heading that is the symptom, because the explanation won't repeat that.
func withProperty(p ranking.Problem) ranking.Problem {
	if t := p.Example; t != nil && p.Title == t.Failure.Message && !brokenProperty(t.Failure).IsZero() {
		p.Effect = i18n.Sprintf("%v; %v", "未通过的检查：%v；%v", brokenProperty(t.Failure), p.Effect)
	}
	return p
}

// writeProblemHeading writes the title of problem i of n. The label is red if the problem fails a test.
func (r *Report) writeProblemHeading(p ranking.Problem, i, n int) {
	label := fmt.Sprintf(r.msg.problem, i+1)
	switch {
	case n == 1:
		label = r.msg.onlyProblem
	case i == 0:
		label = fmt.Sprintf(r.msg.firstProblem, n)
	}
	style := r.style.bad
	if p.Example == nil {
		style = r.style.liveness
	}

	title := strings.TrimRight(r.formatInLine(p.Title), ".。")
	r.writeLabeled("", label, title+fmt.Sprintf(r.msg.inParentheses, r.localize(p.Effect)), style)
}

// writePlace completes the row of a problem that isn't explained.
func (r *Report) writePlace(p ranking.Problem) {
	r.writeSentence(p.Where, r.style.accent)
	r.writeSentence(p.Note, r.style.plain)
}

func (r *Report) explainProblem(p ranking.Problem) {
	switch {
	case p.Race != nil:
		r.writeRace(*p.Race)
	case p.Advice != nil:
		r.writeSentence(p.Advice.Detail, r.style.plain)
		r.writeQuotes(p.Advice.Code)
	default:
		r.writeBrief(p)
	}
}

func (r *Report) writeTestNames(p ranking.Problem) {
	r.writeSentence(i18n.Sprintf("Tests: %s", "测试：%s", strings.Join(p.Tests, r.msg.comma)), r.style.dim)
}

// formatInLine returns a text as one line of limited length.
func (r *Report) formatInLine(t i18n.Text) string {
	return truncate(strings.Join(strings.Fields(r.localize(t)), " "), maxTextWidth)
}

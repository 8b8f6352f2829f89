package report

// This file writes the list of failures and warnings. The first row is explained, and each other one gets its place and
// a command. Below failures, there is one row for all data races, and one for all advice.
//
//	agreement/unread failed: server 1 panicked: cannot apply (raft/apply.go:39, in applier)
//	  (same check fails in 2 more tests, including TestBackup3B)
//	  Next: grade agreement/unread
//	Warning: Advice that costs no points. Add -v to read it.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/i18n"
)

// maxWarnings limits the data races that a passing report lists one by one, and also its advice.
const maxWarnings = 3

// The labels of a warning, and of the first build error or data race.
var (
	warningLabel  = i18n.New("Warning: ", "警告：")
	fixFirstLabel = i18n.New("Fix first: ", "先修复：")
)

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

// writeProblems writes the rows of res from the given index on. A detailed report first explains the test that each
// failure's row is named after.
func (r *Report) writeProblems(res *grader.Result, problems []view.Problem, from int) {
	isDetailed := r.isDetailed(res)
	for i, p := range problems {
		if isDetailed && i >= from && p.Example != nil {
			r.writeFailure(p.Example, r.isComplete(res))
		}
	}

	followsRow := false
	for i := from; i < len(problems); i++ {
		p := problems[i]
		if hasOneTest(res) && p.Example != nil && p.Effect.IsZero() {
			continue // the row would only repeat the explanation
		}
		folded := r.foldedAt(res, problems, i)
		explains := folded == nil && r.explains(res, p, i == 0) && !(isDetailed && p.Example != nil)
		if explains || !followsRow {
			r.printf("\n")
		}
		followsRow = !explains

		switch {
		case folded != nil:
			r.writeFolded(res, folded)
			i += len(folded) - 1
		case explains:
			r.explainProblem(res, p)
		default:
			r.writeProblemRow(res, p)
		}
	}
}

// writeProblemRow writes a row that isn't explained, with the command that tells more about it.
func (r *Report) writeProblemRow(res *grader.Result, p view.Problem) {
	if p.Example != nil {
		r.writeFinding(r.labelOf(p.Name, ""), r.formatInLine(p.Title), p)
		r.writeOtherTests(res, p)
	} else {
		r.writeWarning(p)
	}

	switch {
	case p.Race != nil:
		r.writeRacesCommand(res.Races())
	case p.Advice != nil && p.Advice.Detail.IsZero() && p.Advice.Code == nil: // the row has all that is known
	case !r.isDetailed(res):
		r.Suggest(r.commandFor(p))
	}
}

// commandFor returns the command that explains p in detail, or "" if seeds are hidden.
func (r *Report) commandFor(p view.Problem) string {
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

	part, name, _ := strings.Cut(p.Advice.Test, "/")
	return r.opts.Replay(&grader.TestResult{Part: part, Name: name}, p.Advice.Seed)
}

// failuresOf returns the failure of each failing test in res.
func failuresOf(res *grader.Result) (failures []*grader.Failure) {
	for _, t := range view.FailingTests(res) {
		failures = append(failures, t.Failure)
	}
	return failures
}

// listWithheld writes what the sandbox withheld from any of the failing runs.
func (r *Report) listWithheld(failures []*grader.Failure) {
	if sentences := view.Withheld(failures...); sentences != nil {
		r.printf("\n")
		r.writeWithheld(sentences)
	}
}

// skippingWithheld returns a copy of the Report whose explanations omit the withheld files and functions, because
// listWithheld writes them for all failures.
func (r *Report) skippingWithheld(failures []*grader.Failure) *Report {
	clone := *r
	clone.hasListedWithheld = view.Withheld(failures...) != nil
	return &clone
}

// explains reports whether a problem gets more than a row.
func (r *Report) explains(res *grader.Result, p view.Problem, isFirst bool) bool {
	if p.Race != nil {
		// The explanation is short, and replaces vet's finding about the same variable.
		return res.Status != grader.Failed || r.isComplete(res)
	}
	return isFirst || (p.Advice != nil && (r.isComplete(res) || hasOneTest(res)))
}

// foldedAt returns the problems from index i on that share one row, or nil. A problem that fails a test is never
// folded. It relies on the order of view.Problems, which lists all races together, and all advice.
func (r *Report) foldedAt(res *grader.Result, problems []view.Problem, i int) []view.Problem {
	isOther := func(p view.Problem) bool { return p.Kind != problems[i].Kind }
	shown := slices.DeleteFunc(slices.Clone(problems[:i]), isOther)
	left := slices.DeleteFunc(slices.Clone(problems[i:]), isOther)
	hasRoom := r.isComplete(res) || (res.Status != grader.Failed && len(shown) < maxWarnings)
	if problems[i].Example != nil || hasRoom || len(left) == 1 {
		return nil
	}
	return left
}

// writeFolded writes one row for several data races or pieces of advice.
func (r *Report) writeFolded(res *grader.Result, problems []view.Problem) {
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
	r.writeLabeled("", r.localize(warningLabel), r.localize(text), r.style.liveness)
	if problems[0].Race != nil {
		r.writeRacesCommand(res.Races())
	}
}

// labelOf returns the words that precede the message of a failed test. The test's description may be empty.
func (r *Report) labelOf(name, description string) string {
	if description == "" {
		return r.localize(i18n.Sprintf("%s failed: ", "%s 失败：", name))
	}
	return r.localize(i18n.Sprintf("%s (%s) failed: ", "%s（%s）失败：", name, description))
}

// writeFinding writes a check's message after a label, and p.Note below it. The place follows the last of the two.
func (r *Report) writeFinding(label, message string, p view.Problem) {
	note := r.formatInLine(p.Note)
	if note == "" {
		message = r.withRemark(message, p.Where)
	}

	if label == "" {
		_, style := r.describeKind(p.Example.Failure.Kind)
		r.writeText("  ", message, style)
	} else {
		r.writeLabeled("", label, message, r.style.bad)
	}
	if note != "" {
		r.writeText("  ", r.withRemark(note, p.Where), r.style.bold)
	}
}

// writeOtherTests writes what the other tests of a failure's row share with it. A complete report also names them.
func (r *Report) writeOtherTests(res *grader.Result, p view.Problem) {
	if !p.Effect.IsZero() {
		r.writeSentence(i18n.Sprintf("(%v)", "（%v）", p.Effect), r.style.plain)
	}
	if r.isComplete(res) && len(p.Tests) > 1 {
		r.writeSentence(i18n.Sprintf("Tests: %s", "测试：%s", r.join(p.Tests)), r.style.dim)
	}
}

func (r *Report) writeWarning(p view.Problem) {
	r.writeLabeled("", r.localize(warningLabel), r.describeWarning(p), r.style.liveness)
}

// describeWarning returns the title of a data race or a piece of advice, with its place and its test.
func (r *Report) describeWarning(p view.Problem) string {
	remark, where := p.Effect, p.Where
	if p.Line != nil {
		where = i18n.Verbatim(p.Line.Place())
	}
	if !where.IsZero() {
		remark = i18n.Sprintf("%v; %v", "%v；%v", where, p.Effect)
	}
	return r.withRemark(r.formatInLine(p.Title), remark)
}

// withRemark ends a sentence with a remark in parentheses, unless the remark is empty.
func (r *Report) withRemark(sentence string, remark i18n.Text) string {
	if remark.IsZero() {
		return sentence
	}
	return strings.TrimRight(sentence, ".。") + r.localize(inParentheses(r.localize(remark)))
}

// writeFailureWords writes the words of a failure that has no heading. Their label names and describes the test.
func (r *Report) writeFailureWords(res *grader.Result, p view.Problem) {
	r.writeWords(r.labelOf(p.Name, r.formatInLine(p.Example.Title)), p)
	r.writeOtherTests(res, p)
}

// explainProblem writes a row with its explanation below it.
func (r *Report) explainProblem(res *grader.Result, p view.Problem) {
	if p.Example != nil {
		r.writeFailureWords(res, p)
		r.writeRelatedRace(res, p.Example.Failure)
		r.writeBrief(p.Example)
		r.writeSuggestions(suggestion{forDetails, r.replayCommand(p.Example)}, suggestion{forLog, r.logCommand(p.Example)})
		return
	}

	r.writeWarning(p)
	if p.Race != nil {
		r.writeRace(*p.Race)
	} else {
		r.writeSentence(p.Advice.Detail, r.style.plain)
		r.writeQuotes(p.Advice.Code)
	}
	if p.Race != nil || !hasOneTest(res) {
		r.Suggest(r.commandFor(p))
	}
}

// formatInLine returns a text as one line of limited length.
func (r *Report) formatInLine(t i18n.Text) string {
	return truncate(strings.Join(strings.Fields(r.localize(t)), " "), maxTextWidth)
}

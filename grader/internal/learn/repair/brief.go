package repair

// This file reduces a failure to what a learner should see.

import (
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A Brief explains a failed exam in a few lines. The terminal and the website show it, and the details on request.
type Brief struct {
	// Rule names the broken rule, or else the failed test. It has no period.
	Rule i18n.Text `json:"rule"`
	// Sentence tells what happened.
	Sentence i18n.Text `json:"sentence"`
	// Lines has the lines of one of the exam's functions that led to the failure, if they are known.
	Lines []view.Line `json:"lines,omitempty"`
	// Details is the whole failure, without the code that the learner hasn't met.
	Details *view.Failure `json:"details"`
	// CanRepeat is the result of [CanRepeat].
	CanRepeat bool `json:"canRepeat"`
}

// maxBriefLines leaves room for the sentences on a screen of 24 rows.
const maxBriefLines = 8

// laterFile is the file that has the code of the steps after an exam.
const laterFile = "later.go"

// Summarize explains the failed test of an exam that asks for the given functions.
func Summarize(t *grader.TestResult, functions []string) Brief {
	f := quotingOnly(t.Failure, func(file string) bool { return path.Base(file) != laterFile })
	b := Brief{Rule: ruleOf(t), Sentence: f.Message, Details: view.ForPage(f), CanRepeat: CanRepeat(t)}
	if c := f.Cause; c != nil && !c.What.IsZero() && (c.IsProven() || c.Is(grader.CauseStall)) {
		b.Sentence = c.What // the quoted lines belong to this sentence
	}
	if missing := b.Details.Opening.Missing; !missing.IsZero() && f.Cause.What == b.Sentence {
		b.Sentence = i18n.Sprintf("%v %v", "%v%v", b.Sentence, missing)
	}
	code := b.Details.Opening.Code
	for _, other := range b.Details.Opening.Also {
		code = slices.Concat(code, other.Code)
	}
	if len(f.Also) > 0 {
		b.Sentence = view.DescribeCauses(f)
	}
	b.Lines = linesIn(code, functions)
	return b
}

func ruleOf(t *grader.TestResult) i18n.Text {
	f := t.Failure
	mistake := view.Summarize(f.Cause)
	switch {
	case f.Property == check.RaceFreedom:
		return i18n.New("The server has a data race", "服务器存在数据竞争")
	case IsScript(t):
		return i18n.Sprintf("The server breaks this rule: %v", "服务器违反了这条规则：%v", t.Title)
	case mistake.ID != "" && (view.HasProvenCause(f) || f.Cause.Kind == grader.CauseHarmless):
		return mistake.Title
	}
	return i18n.Sprintf("The server fails the test %s/%s: %v", "服务器没有通过测试 %s/%s：%v", t.Part, t.Name, t.Title)
}

// linesIn returns the quoted lines of one of the functions. It prefers the function with the focus, and keeps
// the lines that lead up to that line.
func linesIn(quotes []view.Quote, functions []string) []view.Line {
	own := slices.DeleteFunc(view.Lines(quotes), func(l view.Line) bool {
		outer, _, _ := strings.Cut(l.Function, ".") // a closure has a name such as "replicate.func1"
		return l.Text == "" || !slices.Contains(functions, outer)
	})
	if len(own) == 0 {
		return nil
	}

	main := own[max(0, slices.IndexFunc(own, func(l view.Line) bool { return l.IsFocus }))]
	var lines []view.Line
	for _, l := range slices.Concat([]view.Line{main}, own) {
		isListed := slices.ContainsFunc(lines, func(other view.Line) bool { return other.Line == l.Line })
		if l.Function == main.Function && !isListed {
			l.AlsoRan, l.BeginsPath = nil, false
			lines = append(lines, l)
		}
	}
	slices.SortFunc(lines, func(a, b view.Line) int { return a.Line - b.Line })

	at := slices.IndexFunc(lines, func(l view.Line) bool { return l.Line == main.Line })
	end := min(len(lines), max(at+1, maxBriefLines))
	return lines[max(0, end-maxBriefLines):end]
}

// PointingOnlyAt returns a copy of a failure that marks and cites no line outside the learner's file. The server may have
// stopped in our part of it, such as raft.go, which a report might even quote from another raft.go in the current folder.
func PointingOnlyAt(whole *grader.Failure, file string) *grader.Failure {
	f := *whole
	if !strings.HasPrefix(f.Code, file+":") {
		f.Code = ""
	}
	if f.Cause != nil {
		f.Cause, f.Also = new(*f.Cause), slices.Clone(f.Also)
	}
	for _, c := range f.Causes() {
		if c.Place != nil && c.Place.File != file {
			c.Place = nil
		}
	}
	return &f
}

// KeepLinesOf removes from a log the source lines outside the learner's file, whose path is `file`, because the rest of
// the server is hidden. The log then calls that file `name`.
func KeepLinesOf(log *recording.Log, file, name string) {
	for i := range log.Rows {
		row := &log.Rows[i]
		if row.File == file {
			row.File = name
		} else {
			row.File, row.Lines = "", nil
		}
	}
}

// quotingOnly returns a copy of a failure that quotes only the files for which isShown is true.
func quotingOnly(whole *grader.Failure, isShown func(file string) bool) *grader.Failure {
	f := *whole
	shownPlace := func(place string) string {
		if file, _, _ := strings.Cut(place, ":"); isShown(file) {
			return place
		}
		return ""
	}

	f.Code = shownPlace(f.Code)
	f.Steps = slices.Clone(f.Steps)
	for i, step := range f.Steps {
		f.Steps[i].Code, f.Steps[i].Built = shownPlace(step.Code), shownPlace(step.Built)
	}
	f.Activity = slices.Clone(f.Activity)
	for i, a := range f.Activity {
		f.Activity[i].Paths = shownPaths(a.Paths, isShown)
		f.Activity[i].Waits = only(a.Waits, func(w grader.Wait) bool { return isShown(w.At.File) })
	}
	if f.Cause == nil {
		return &f
	}

	f.Cause, f.Also = new(*f.Cause), slices.Clone(f.Also)
	for _, c := range f.Causes() {
		c.Others = nil
		if c.Place != nil && !isShown(c.Place.File) {
			c.Place = nil
		}
		if c.Omission != nil && !isShown(c.Omission.File) {
			c.Omission = nil
		}
		c.Lines = only(c.Lines, func(l grader.CauseLine) bool { return isShown(l.File) })
		c.Paths = shownPaths(c.Paths, isShown)
	}
	if f.Cause.Lines == nil && f.Cause.What.IsZero() {
		f.Cause = nil
	}
	return &f
}

func shownPaths(paths []grader.Path, isShown func(file string) bool) (shown []grader.Path) {
	for _, p := range paths {
		p.Lines = only(p.Lines, func(l grader.SourceLine) bool { return isShown(l.File) })
		if p.Lines != nil {
			shown = append(shown, p)
		}
	}
	return shown
}

// only returns the matching items in a new slice, which is nil if there are none.
func only[T any](items []T, matches func(T) bool) (list []T) {
	for _, item := range items {
		if matches(item) {
			list = append(list, item)
		}
	}
	return list
}

package view

// This file chooses the sentences with which the explanation of a failure begins.
//
// The terminal's report, the website and the HTML replay each draw a failure in their own way, but they must agree on
// what matters most. A page shows the whole [Opening] without a click, and may fold everything else.
//
// An Opening is derived from a failure and never stored. So every result has one, and it can't reveal a line that
// WithoutLines has removed.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// An Opening is the beginning of a failure's explanation, in reading order. Only Message is always present.
type Opening struct {
	Message i18n.Text `json:"message"`
	// Notes change how the rest should be read. Examples are an error from Decode, and a service's result on the
	// reference Raft.
	Notes []i18n.Text `json:"notes,omitempty"`

	Cause *grader.Cause `json:"cause,omitempty"`
	// Proven is set if Cause is a mistake that led to the failure. Otherwise, Cause is only an observation, or the
	// first of several mistakes.
	Proven bool `json:"proven,omitempty"`
	// Missing describes the code that the student left out, unless Cause already does.
	Missing i18n.Text `json:"missing,omitzero"`
	// Conclusion is the contradiction in the history of a key. Without one, it sums up the timeline, unless Cause does.
	Conclusion i18n.Text `json:"conclusion,omitzero"`
	// Expected and Found are set if they add to the sentences above.
	Expected i18n.Text `json:"expected,omitzero"`
	Found    i18n.Text `json:"found,omitzero"`
	// Observation is the first piece of evidence, such as a finding of vet, unless that is among the Notes.
	Observation i18n.Text `json:"observation,omitzero"`

	// Code is the code to quote below the sentences.
	Code []Quote `json:"code,omitempty"`
	// Line is the failure's place, which an editor may open. It is nil if there is none.
	Line *Line `json:"line,omitempty"`
	// Also lists further mistakes. A page numbers them from 2 on, and draws Cause in the same way as number 1. The last
	// of the Notes then introduces the list.
	Also []Finding `json:"also,omitempty"`
	// Property names the failed check. It is empty if the grader itself failed.
	Property i18n.Text `json:"property,omitzero"`
}

// OpeningOf returns the opening of f.
func OpeningOf(f *grader.Failure) Opening {
	o := Opening{
		Message: f.Message, Notes: append(Withheld(f), Notes(f)...), Cause: f.Cause, Proven: HasProvenCause(f),
		Conclusion: conclusion(f), Code: Code(f, false), Line: PlaceLine(PlaceOf(f)), Property: property(f),
		Missing: Missing(f.Cause), Observation: Observation(f),
	}
	if list := Findings(f); list != nil {
		o.Notes, o.Also = append(o.Notes, ListHeading(f)), list[1:]
	}
	if ShowsDifference(f) {
		o.Expected, o.Found = f.Expected, f.Found
	}
	if o.Found.IsZero() {
		o.Found = rejectedResult(f)
	}
	return o
}

// rejectedResult returns the operation that a service's test has rejected, with its result. The test's own message only
// states the right result, and a page folds the history that has the wrong one.
func rejectedResult(f *grader.Failure) i18n.Text {
	if f.KeyHistory == nil || f.JudgedOperation == 0 || f.Kind != check.Safety {
		return i18n.Text{}
	}
	for _, row := range slices.Backward(f.KeyHistory.Rows) {
		if isClient := row.Server >= f.Servers; isClient && row.Time == f.Time {
			return row.What
		}
	}
	return i18n.Text{}
}

// Observation returns the field of that name in the opening of f.
func Observation(f *grader.Failure) i18n.Text {
	if len(f.Evidence) == 0 || slices.Contains(f.KeyEvidence, f.Evidence[0]) {
		return i18n.Text{}
	}
	return f.Evidence[0]
}

// Withheld returns the sentences about what the sandbox withheld from the given failing runs. They come before all
// other notes, because such a failure may be no bug.
func Withheld(failures ...*grader.Failure) (list []i18n.Text) {
	const mostSentences, mostNames = 3, 7
	var listed, others []string
	for _, f := range failures {
		for _, w := range f.Withheld {
			switch {
			case slices.Contains(list, w.Text()):
			case len(list) < mostSentences:
				list, listed = append(list, w.Text()), append(listed, w.Name)
			case !slices.Contains(listed, w.Name) && !slices.Contains(others, w.Name):
				others = append(others, w.Name)
			}
		}
	}
	if list == nil {
		return nil
	}

	if len(others) > mostNames {
		others = append(others[:mostNames], "…")
	}
	if others != nil {
		list = append(list, i18n.Sprintf("It also differs for %s.", "它对这些的处理也不同：%s。", strings.Join(others, ", ")))
	}
	return slices.Insert(list, 0, i18n.New(
		"The sandbox differs from go test in a way that may have caused a failure:",
		"沙箱与 go test 有一处不同，失败可能由此造成："))
}

// Notes returns the notes of f's opening, except those about what the sandbox withheld.
func Notes(f *grader.Failure) []i18n.Text {
	list := slices.Clone(f.KeyEvidence)
	if f.Cause != nil && f.Cause.Kind == grader.CauseUnrelated {
		list = append(list, i18n.New("The broken rule may not be the cause of this failure.", "这次失败未必是违反这条规则造成的。"))
	}

	// A proven cause with lines needed nothing else. A program that was stopped may not have used its variables yet.
	wasStopped := f.Kind == check.Fault || f.Property == string(check.Work)
	if !wasStopped && (!f.Cause.IsProven() || f.Cause.Lines == nil) {
		list = append(list, f.Unread...)
	}
	switch {
	case f.Kind == check.Engine:
		list = append(list, i18n.New("The grader failed, not your code.", "评分器出错，不是你的代码有问题。"))
	case f.Property == string(check.NoSharedVariable):
		// The program shares a package variable between nodes, which the sandbox doesn't support.
		list = append(list, i18n.New("This wrong answer may not be your fault.", "回复有误，但不一定是你的问题。"))
	}
	return list
}

func conclusion(f *grader.Failure) i18n.Text {
	if h := f.KeyHistory; h != nil {
		for _, row := range h.Rows {
			if !row.Mark.IsZero() {
				return row.Mark
			}
		}
	}
	if f.Cause != nil && !f.Cause.What.IsZero() {
		return i18n.Text{}
	}
	return f.Conclusion
}

func property(f *grader.Failure) i18n.Text {
	if f.Kind == check.Engine {
		return i18n.Text{}
	}

	name := check.PropertyName(f.Property)
	if CitesPaper(f) {
		name = name.Add(i18n.Sprintf(", %s of the Raft paper", "，见 Raft 论文 %s", f.Section))
	}
	if f.Property == string(check.Linearizability) {
		name = name.Add(i18n.New(
			": clients must get the results that a single server would give",
			"：客户端得到的结果必须像是只有一台服务器在回复"))
	}
	return name
}

// IsExplained reports whether the cause of f says what went wrong, and has code to show.
func IsExplained(f *grader.Failure) bool {
	c := f.Cause
	return f.Unfinished || (c != nil && len(c.Lines) > 0 && !c.What.IsZero())
}

// ShowsDifference reports whether a short explanation shows f.Expected and f.Found.
func ShowsDifference(f *grader.Failure) bool {
	switch {
	case f.Expected.IsZero() && f.Found.IsZero():
		return false
	case len(f.History) > 0, f.StuckOperation != 0, f.Kind == check.Fault:
		return false // the clients' operations and a panic's stack have their own sections
	case !f.Found.IsZero() && strings.Contains(f.Message.En, f.Found.En):
		return false // for example, the message about an exceeded limit has the number
	}
	// They add little once the cause is known, except for the numbers of an exceeded budget.
	return !IsExplained(f) || f.Kind == check.Budget
}

// OtherEvidence returns the evidence of f that is not among the notes of its opening.
func OtherEvidence(f *grader.Failure) []i18n.Text {
	isNote := func(e i18n.Text) bool { return slices.Contains(f.KeyEvidence, e) }
	return slices.DeleteFunc(slices.Clone(f.Evidence), isNote)
}

// LastOperation returns the index in f.History of the operation that returned last. This operation contradicts the
// earlier ones.
func LastOperation(f *grader.Failure) int {
	last := 0
	for i, o := range f.History {
		if o.Return > f.History[last].Return {
			last = i
		}
	}
	return last
}

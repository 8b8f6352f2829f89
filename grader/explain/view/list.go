package view

// This file presents a failure with several mistakes (Failure.Also). They are numbered, and none is called the cause.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A Finding is one of several mistakes in a failed run. Its fields are like those of an [Opening].
type Finding struct {
	Cause   *grader.Cause `json:"cause"`
	Missing i18n.Text     `json:"missing,omitzero"`
	Code    []Quote       `json:"code,omitempty"`
	Line    *Line         `json:"line,omitempty"`
}

// Findings returns the mistakes of f in the order of their numbers. It returns nil unless f has several.
func Findings(f *grader.Failure) (list []Finding) {
	if len(f.Also) == 0 {
		return nil
	}
	for _, c := range f.Causes() {
		list = append(list, Finding{Cause: c, Missing: Missing(c), Code: CauseCode(c), Line: PlaceLine(c.Place)})
	}
	return list
}

// MarkedLine returns the quoted line that has the mark, or nil.
func (x Finding) MarkedLine() *Line {
	lines := Lines(x.Code)
	i := slices.IndexFunc(lines, func(l Line) bool { return l.IsPlace })
	if i < 0 {
		return x.Line
	}
	return &lines[i]
}

// Where names the place of x, or else the function of its missing or quoted code. It may be empty.
func (x Finding) Where() i18n.Text { return where(x.Cause) }

// ListHeading returns the sentence that introduces the [Findings] of f. It is empty unless f has several.
func ListHeading(f *grader.Failure) i18n.Text {
	if len(f.Also) == 0 {
		return i18n.Text{}
	}
	return i18n.Sprintf("This run shows %d problems, and each of them may have caused the failure.",
		"这次运行显示出 %d 个问题，每一个都可能是失败的原因。", 1+len(f.Also))
}

// DescribeCauses returns the sentences of f's causes as plain text, with a line for each. It is empty if there are none.
func DescribeCauses(f *grader.Failure) i18n.Text {
	if !HasSentence(f) {
		return i18n.Text{}
	}
	if len(f.Also) == 0 {
		return joinSentences(i18n.Sprintf("%v: %v", "%v：%v", f.Cause.Title, f.Cause.What), Missing(f.Cause))
	}

	text := ListHeading(f)
	for i, c := range f.Causes() {
		text = i18n.Sprintf("%v\n%d. %v", "%v\n%d. %v", text, i+1, joinSentences(c.What, Missing(c)))
		if place := where(c); !place.IsZero() {
			text = text.Add(i18n.Sprintf(" (%v)", "（%v）", place))
		}
	}
	return text
}

// HasProvenCause reports whether a report may call f.Cause the cause of the failure.
func HasProvenCause(f *grader.Failure) bool { return f.Cause.IsProven() && len(f.Also) == 0 }

// listPlaces names the places of f's causes, as in "raft/log.go:12; raft/vote.go:40".
func listPlaces(f *grader.Failure) i18n.Text {
	var places []i18n.Text
	for _, c := range f.Causes() {
		if c.Place != nil {
			places = append(places, i18n.Verbatim(c.Place.String()))
		} else if function := where(c); !function.IsZero() {
			places = append(places, function)
		}
	}
	return i18n.Join(places, i18n.New("; ", "；"))
}

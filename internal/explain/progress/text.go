package progress

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
)

// This file formats a Change for the terminal and the website.

// maxCauses limits the lists of old and new causes. They can be short, because the full report follows them.
const maxCauses = 3

var (
	labelGone = i18n.New("no longer seen", "不再出现")
	labelNew  = i18n.New("new", "新出现")
	alignNew  = i18n.Text{En: "           ", Zh: "  "} // makes labelNew as wide as labelGone
)

// A Summary is the text of a Change in one language.
type Summary struct {
	Head string `json:"head"`
	Rows []Row  `json:"rows"`
	Note string `json:"note,omitempty"`
}

// A Row describes one cause that is gone or new. The last row of a shortened list has a text such as "2 more" instead.
type Row struct {
	Gone  bool   `json:"gone"`
	Label string `json:"label"`
	Place string `json:"place,omitempty"`
	Text  string `json:"text"`
}

// Summary describes the change. It returns nil if nothing has changed.
func (c Change) Summary(lang string) *Summary {
	from := math.Round(100*c.From) / 100
	to := math.Round(100*c.To) / 100
	if from == to && len(c.Gone)+len(c.New) == 0 {
		return nil
	}

	head := i18n.New("Since your last change", "与上次改动之前相比")
	if from != to {
		head = i18n.Sprintf("%v: from %v to %v points", "%v：从 %v 分变为 %v 分", head, from, to)
	}
	s := &Summary{Head: head.In(lang), Rows: []Row{}}

	list := func(label i18n.Text, tests []grader.TestResult, place func(grader.TestResult) string) {
		add := func(place, text string) {
			s.Rows = append(s.Rows, Row{Gone: label == labelGone, Label: label.In(lang), Place: place, Text: text})
		}
		for _, t := range tests[:min(len(tests), maxCauses)] {
			add(place(t), describeFailure(t.Failure, lang))
		}
		if more := len(tests) - maxCauses; more > 0 {
			add("", i18n.Sprintf("%d more", "另有 %d 个", more).In(lang))
		}
	}
	list(labelGone, c.Gone, oldPlace)
	list(labelNew, c.New, func(t grader.TestResult) string { return cmp.Or(report.Place(t.Failure), fullName(t)) })

	if to < from && len(c.Gone) > 0 {
		s.Note = i18n.New("A correct fix can uncover another bug and cost points. Read the report before you undo it.",
			"正确的修复也可能暴露另一个缺陷，使得分下降。撤销之前，请先看下面的报告。").In(lang)
	}
	return s
}

// Write prints the summary of the change for a terminal. It prints nothing if nothing changed.
func (c Change) Write(w io.Writer, o report.Options) {
	s := c.Summary(o.Lang)
	if s == nil {
		return
	}

	r := report.New(w, o)
	fmt.Fprintln(w)
	r.Text("  ", s.Head)
	for _, row := range s.Rows {
		label := "    " + row.Label + "  "
		text := row.Text
		if !row.Gone {
			label += alignNew.In(o.Lang)
		}
		if row.Place != "" {
			text = row.Place + ": " + text
		}
		r.Text(label, text)
	}
	if s.Note != "" {
		r.Text("    ", s.Note)
	}
}

// oldPlace returns the function, file or test in which an earlier cause was found. It omits the line number, because
// the code was edited since then.
func oldPlace(t grader.TestResult) string {
	if !hasLines(t.Failure) {
		return fullName(t)
	}
	l := t.Failure.Cause.Lines[0]
	return cmp.Or(l.Function, l.File)
}

// describeFailure returns the description of a failure's cause, or else the failure's message. The message is cut to
// 400 characters, because a panic's message can have any length.
func describeFailure(f *grader.Failure, lang string) string {
	if f.Cause != nil && !f.Cause.What.IsZero() {
		return f.Cause.What.In(lang)
	}
	return fmt.Sprintf("%.400s", strings.Join(strings.Fields(f.Message.In(lang)), " "))
}

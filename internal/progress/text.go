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

// maxCauses limits each list, because the report follows.
const maxCauses = 3

var (
	labelGone = i18n.New("    no longer seen  ", "    不再出现  ")
	labelNew  = i18n.New("    new             ", "    新出现    ")
)

// Write describes the change, or writes nothing if nothing has changed.
func (c Change) Write(w io.Writer, o report.Options) {
	from, to := math.Round(100*c.From)/100, math.Round(100*c.To)/100
	if from == to && len(c.Gone)+len(c.New) == 0 {
		return
	}
	r := report.New(w, o)
	head := i18n.New("Since your last change", "与上次改动之前相比")
	if from != to {
		head = i18n.Sprintf("%v: from %v to %v points", "%v：从 %v 分变为 %v 分", head, from, to)
	}
	fmt.Fprintln(w)
	r.Text("  ", head.In(o.Lang))
	list := func(label i18n.Text, tests []grader.TestResult, place func(grader.TestResult) string) {
		for _, t := range tests[:min(len(tests), maxCauses)] {
			r.Text(label.In(o.Lang), place(t)+": "+sentence(t.Failure, o.Lang))
		}
		if more := len(tests) - maxCauses; more > 0 {
			r.Text(label.In(o.Lang), i18n.Sprintf("%d more", "另有 %d 个", more).In(o.Lang))
		}
	}
	list(labelGone, c.Gone, oldPlace)
	list(labelNew, c.New, func(t grader.TestResult) string { return cmp.Or(report.Place(t.Failure), name(t)) })
	if to < from && len(c.Gone) > 0 {
		r.Text("    ", i18n.New("A correct fix can uncover another bug and cost points. Read the report before you undo it.",
			"正确的修复也可能暴露另一个缺陷，使得分下降。撤销之前，请先看下面的报告。").In(o.Lang))
	}
}

// oldPlace returns where a cause was. It has no line number, because the code has changed since.
func oldPlace(t grader.TestResult) string {
	if !hasLines(t.Failure) {
		return name(t)
	}
	l := t.Failure.Cause.Lines[0]
	return cmp.Or(l.Function, l.File)
}

// sentence says what went wrong. A panic's message can have any length, so it takes only the beginning.
func sentence(f *grader.Failure, lang string) string {
	if f.Cause != nil && !f.Cause.What.IsZero() {
		return f.Cause.What.In(lang)
	}
	return fmt.Sprintf("%.400s", strings.Join(strings.Fields(f.Message.In(lang)), " "))
}

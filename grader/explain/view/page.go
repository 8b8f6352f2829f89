package view

// This file prepares a failure for a web page, which also shows the run on a picture of the cluster (the stage).

import (
	"regexp"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Failure is a failure as a page receives it. Its JSON also decodes as a grader.Failure.
type Failure struct {
	*grader.Failure
	Opening Opening `json:"opening"`
	// MoreEvidence is the evidence that Opening doesn't contain.
	MoreEvidence []i18n.Text `json:"moreEvidence,omitempty"`
	// HistoryCode has the code to quote for each row of KeyHistory. The rows themselves hold whole paths.
	HistoryCode []Quote `json:"historyCode,omitempty"`
	// Labels lists the labels for the stage, the most important first.
	Labels []Label `json:"labels,omitempty"`
}

// A Label marks a node on the stage from a given time on.
type Label struct {
	Time sim.Time `json:"time"`
	// Node is the marked node. -1 stands for the server that answered Operation. Only the trace tells which server
	// that was.
	Node int `json:"node"`
	// Operation is the ID of that operation, or 0 for the operation that returned at Time.
	Operation uint64 `json:"operation,omitempty"`
	// Lines is the text. A crowded stage shows only the last line.
	Lines []i18n.Text `json:"lines"`
}

// An Outcome is the outcome of a run as a page receives it. Its JSON also decodes as a grader.Outcome.
type Outcome struct {
	*grader.Outcome
	Failure *Failure `json:"failure,omitempty"`
}

// ForOutcome adds the opening to the failure of a run, if it has one.
func ForOutcome(out *grader.Outcome) Outcome { return Outcome{out, ForPage(out.Failure)} }

// ForPage adds the opening to f. It returns nil if f is nil.
func ForPage(f *grader.Failure) *Failure {
	if f == nil {
		return nil
	}

	page := &Failure{Failure: f, Opening: OpeningOf(f), MoreEvidence: OtherEvidence(f), Labels: labels(f)}
	if !page.Opening.Observation.IsZero() {
		page.MoreEvidence = page.MoreEvidence[1:]
	}
	if h := f.KeyHistory; h != nil {
		for i := range h.Rows {
			page.HistoryCode = append(page.HistoryCode, RowCode(h, i))
		}
	}
	return page
}

func labels(f *grader.Failure) []Label {
	// Missing code is missing on every server.
	if f.Unfinished {
		return nil
	}

	var list []Label
	c := f.Cause
	// A clerk's mistake can turn a correct reply into a wrong result.
	isInClerk := c != nil && f.Servers > 0 && c.Server >= f.Servers
	switch {
	case f.Kind != check.Safety || f.Servers == 0 || isInClerk:
	case len(f.History) > 0:
		if o := f.History[LastOperation(f)]; o.Return >= 0 {
			list = append(list, answerLabel(f, o))
		}
	case f.JudgedOperation != 0 && check.SubjectOf(check.Property(f.Property)) == check.AboutResults:
		text := i18n.New("gave the rejected result", "给出了被拒绝的结果")
		list = append(list, Label{Time: f.Time, Node: -1, Operation: f.JudgedOperation, Lines: []i18n.Text{text}})
	}

	for _, c := range f.Causes() {
		if c.Server >= 0 {
			// The title tells a proven mistake from a guess.
			at := i18n.Sprintf("%.3f s", "%.3f 秒", float64(c.Time)/float64(sim.Second))
			list = append(list, Label{Time: c.Time, Node: c.Server, Lines: []i18n.Text{at, c.Title}})
		}
	}
	return list
}

// appendCall matches a call such as Append("k", "<1.5>"), and captures its text if that is short enough for a label.
var appendCall = regexp.MustCompile(`^Append\("[^"\\]*", ("[^"\\]{1,20}")\)$`)

// answerLabel returns the label for the server that answered o, the last operation in the history of f. It doesn't
// blame that server, because the data may have been damaged elsewhere.
func answerLabel(f *grader.Failure, o check.Operation) Label {
	method, _, _ := strings.Cut(o.Operation, "(")
	lines := []i18n.Text{i18n.Sprintf("answered %s's %s", "回复了 %s 的 %s", o.Client, method)}

	switch check.Property(f.Property) {
	case check.StaleRead:
		lines = append(lines, i18n.New("the result is stale", "结果已过时"))
	case check.LostUpdate:
		if m := appendCall.FindStringSubmatch(f.History[0].Operation); m != nil && len(f.History) == 2 {
			lines = append(lines, i18n.Sprintf("the result lacks %s", "结果缺少 %s", m[1]))
		}
	}
	return Label{Time: o.Return, Node: -1, Operation: o.ID, Lines: lines}
}

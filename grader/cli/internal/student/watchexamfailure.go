package student

// This file writes the failure of an exam, and its hints. Without the key d, the failure fits into a small terminal.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
	"github.com/raftlab/raftlab/grader/internal/learn/steps"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
)

// maxFailureRows is what a terminal of 24 rows leaves after the heading, the keys and the status line.
const maxFailureRows = 20

// failedTest returns the failure to show, or nil. While a method is empty, the task is all that the learner needs.
func (s *examWatch) failedTest() *grader.TestResult {
	if s.last.subject != s || s.last.hadEmptyMethods {
		return nil
	}
	return s.last.testToFix()
}

func (s *examWatch) writeFailure(b *strings.Builder, r *exerciseReport, t *grader.TestResult) {
	c := s.c
	brief := repair.Summarize(t, s.after.Rewrite.Functions())
	if s.mayAdvance() {
		r.writeText(b, c.Tr("%v. You may continue anyway.", "%v。你仍然可以继续。", brief.Rule))
	} else {
		r.writeText(b, c.Tr("FAILED. %v.", "未通过。%v。", brief.Rule))
	}

	switch {
	case s.showsDetails || r.options.Verbose:
		shown := *t
		shown.Failure = brief.Details.Failure
		o := r.options
		o.Hints = 0 // they follow the task
		report.New(b, o).Failure(&shown)
		s.writeTask(b, r)
	case s.rewrites:
		b.WriteString("\n")
		report.New(b, r.options).Text("", c.Tr("What happened: %v", "发生了什么：%v", brief.Sentence))
		s.writeOwnFunction(b, r, brief.Lines)
	default:
		r.blameExam(s.last.res.Only(func(other *grader.TestResult) bool { return other.Failure == t.Failure }))
		r.writeFailure(b)
	}
	if s.screen == nil && !r.options.Verbose {
		r.writeText(b, c.Tr("For the details and the task, add --verbose.", "要查看细节和任务，请加上 --verbose。"))
	}
}

// writeOwnFunction quotes the lines of the learner's function. If none are known, it lists the exam's functions.
func (s *examWatch) writeOwnFunction(b *strings.Builder, r *exerciseReport, lines []view.Line) {
	if len(lines) == 0 {
		copied, _ := s.after.Rewrite.Read(s.g.source.Dir) // the build has read them
		r.writeText(b, s.c.Tr("Look at your code in:", "请检查这些函数里你的代码：")+s.listMethods(copied, s.after.Rewrite.Methods))
		return
	}

	room := maxFailureRows - strings.Count(b.String(), "\n")
	b.WriteString(fitQuote(lines, room, r.options))
}

// fitQuote formats the lines of one function. While that takes more than `rows` rows, it drops the line that is furthest
// from the focus.
func fitQuote(lines []view.Line, rows int, o report.Options) string {
	main := lines[max(0, slices.IndexFunc(lines, func(l view.Line) bool { return l.IsFocus }))]
	for {
		var b strings.Builder
		out := report.New(&b, o)
		b.WriteString("\n")
		heading := lines[max(0, slices.IndexFunc(lines, func(l view.Line) bool { return l.IsPlace }))]
		out.Text("", heading.Where().In(o.Lang))
		for _, l := range lines {
			mark := " "
			if l.IsPlace {
				mark = ">"
			}
			code := strings.TrimLeft(l.Text, " ")
			indent := l.Text[:len(l.Text)-len(code)]
			if !l.Note.IsZero() {
				code += "  // " + l.Note.In(o.Lang)
			}
			out.Text(fmt.Sprintf("%s%4d | %s", mark, l.Line, indent), code)
		}

		last := len(lines) - 1
		switch {
		case last == 0 || strings.Count(b.String(), "\n") <= rows:
			return b.String()
		case main.Line-lines[0].Line > lines[last].Line-main.Line:
			lines = lines[1:]
		default:
			lines = lines[:last]
		}
	}
}

// hints returns the hints of the failure, split into the revealed and the remaining ones.
func (s *examWatch) hints() (shown, rest []i18n.Text) {
	t := s.failedTest()
	if t == nil {
		return nil, nil
	}
	n := min(s.steps.hintLevel+s.last.extraHints, len(t.Failure.Hints))
	return t.Failure.Hints[:n], t.Failure.Hints[n:]
}

// ownCode returns the code of the exam's functions from the exercises, or "" if the exam tests that very code.
func (s *examWatch) ownCode() string {
	if !s.rewrites {
		return ""
	}
	own, _ := steps.Read(s.g.source.Dir) // unreadable files only mean that there is no such hint
	return s.after.Rewrite.OwnCode(own)
}

// nextHint names what the key h reveals, or returns "" if nothing is left.
func (s *examWatch) nextHint() string {
	if _, rest := s.hints(); len(rest) > 0 {
		return s.c.Tr("hint", "提示")
	}
	if !s.showsOwnCode && s.ownCode() != "" {
		return s.c.Tr("your steps", "你原来的代码")
	}
	return ""
}

func (s *examWatch) revealHint() bool {
	if s.nextHint() == "" {
		return false
	}
	if _, rest := s.hints(); len(rest) > 0 {
		s.last.extraHints++
	} else {
		s.showsOwnCode = true
	}
	return true
}

func (s *examWatch) writeHints(b *strings.Builder, r *exerciseReport) {
	shown, _ := s.hints()
	for _, hint := range shown {
		r.writeText(b, s.c.Tr("Hint: %v", "提示：%v", hint))
	}
	if !s.showsOwnCode {
		return
	}
	if code := s.ownCode(); code != "" {
		r.writeText(b, s.c.Tr("Your code from the steps:", "你在各步里写的代码："))
		b.WriteString("\n")
		for line := range strings.Lines(strings.ReplaceAll(code, "\t", "    ")) {
			fmt.Fprintln(b, session.Printable(strings.TrimRight(line, "\r\n")))
		}
	}
}

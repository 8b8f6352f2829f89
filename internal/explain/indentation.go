package explain

import (
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
)

// maxIndentation keeps a strangely formatted file from inflating a result. It is in bytes.
const maxIndentation = 48

// sourceLines maps the path of a file to its lines.
type sourceLines map[string][]string

// addIndentation indents the lines of all paths in res as in the source, which a stored result no longer has.
func addIndentation(res *grader.Result, files []submission.SourceFile) {
	source := sourceLines{}
	for _, f := range files {
		source[f.Path] = strings.Split(string(f.Data), "\n")
	}
	for _, part := range res.Parts {
		for _, t := range part.Tests {
			source.indentTest(t)
		}
	}
}

func (s sourceLines) indentTest(t grader.TestResult) {
	if f := t.Failure; f != nil {
		s.indentCause(f.Cause)
		for _, a := range f.Activity {
			s.indentPaths(a)
		}
	}
	for _, run := range t.Runs {
		for _, c := range run.Causes {
			s.indentCause(&c)
		}
		for _, v := range run.Harmless {
			s.indentCause(v.Cause)
		}
	}
}

func (s sourceLines) indentCause(c *grader.Cause) {
	if c != nil {
		s.indentPaths(grader.Activity{Paths: c.Paths})
	}
}

func (s sourceLines) indentPaths(a grader.Activity) {
	for _, p := range a.Paths {
		for i, l := range p.Lines {
			if lines := s[l.File]; 0 < l.Line && l.Line <= len(lines) {
				whole := lines[l.Line-1]
				n := min(len(whole)-len(strings.TrimLeft(whole, " \t")), maxIndentation)
				p.Lines[i].Text = whole[:n] + strings.TrimSpace(l.Text)
			}
		}
	}
}

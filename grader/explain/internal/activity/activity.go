// Package activity quotes the code that a server or client ran. [Quote] returns the paths through given positions of a
// run, such as the step that broke a rule. For a stuck node, [Paths] returns all paths that its goroutines take, and
// [Waits] returns the lines at which they are blocked. An [Activity] holds both. For a flood of RPCs, [Flood] returns
// the path that starts them most often. The package knows nothing about Raft, and doesn't guess which statement is
// wrong. It ranks the lines of a path, but leaves it to package view to cut the path for a report.
//
// Paths come from the execution trace (package exectrace), a list of the statements that ran. The compiler merges and
// reorders small statements, so the trace can't prove that such a statement never ran, or that a goroutine is blocked.
// A [Path] therefore makes neither claim, and blocked goroutines are found in stack dumps instead. Quote gives the
// outcome of a condition only if the statements after it prove it.
//
// A path ends when the goroutine blocks, unless it only waits for a lock. Each statement of a loop appears once, with
// the values of its first execution. A path shows the values of the RPC request's fields. Once the server's
// constructor (Make) has returned, a path also shows the numbers, booleans and strings in the server's struct. It
// shows no values for local variables, or for the server's maps. Of a switch or a select, it shows only the case that
// was taken, and only if the trace has evidence for that.
package activity

import (
	"cmp"
	"go/token"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/exectrace"
)

// MaxRecorded is the maximum number of lines that a result stores for one path. A path has each statement only once, so
// it rarely has half as many.
const MaxRecorded = 120

// Bounded returns p with its MaxRecorded most relevant lines. Among equal lines, it keeps the end of the path.
func Bounded(p grader.Path) grader.Path {
	excess := len(p.Lines) - MaxRecorded
	if excess <= 0 {
		return p
	}

	var details, others []int
	for i, l := range p.Lines {
		if l.IsDetail {
			details = append(details, i)
		} else {
			others = append(others, i)
		}
	}
	worstFirst := func(i, j int) int { return cmp.Compare(p.Lines[j].Rank, p.Lines[i].Rank) }
	slices.SortStableFunc(details, worstFirst)
	slices.SortStableFunc(others, worstFirst)

	var lines []grader.SourceLine
	for _, i := range slices.Sorted(slices.Values(slices.Concat(details, others)[excess:])) {
		lines = append(lines, p.Lines[i])
	}
	p.Lines, p.MoreLines = lines, p.MoreLines+excess
	return p
}

// maxText is the maximum length, in characters, of a text taken from the student's program, which is untrusted.
const maxText = 200

func shorten(s string) string {
	text := []rune(s)
	if len(text) > maxText {
		return string(text[:maxText-1]) + "…"
	}
	return s
}

func sourceLine(code *exectrace.Code, s *exectrace.Statement, pos token.Pos) grader.SourceLine {
	file, line := code.Position(pos)
	return grader.SourceLine{
		File: file, Line: line, Function: shorten(s.Function.Name.Name),
		Text: shorten(code.Text(file, line)), Indent: code.Indent(file, line),
	}
}

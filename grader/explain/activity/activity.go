// Package activity quotes the code that a server or client ran. [Quote] returns the paths through given positions of a
// run, such as the step that broke a rule. For a stuck node, [Paths] returns all paths that its goroutines take, and
// [Waits] returns the lines at which they are blocked. An [Activity] holds both. For a flood of RPCs, [Flood] returns
// the path that starts them most often. The package knows nothing about Raft, and doesn't guess which statement is
// wrong. It ranks the lines of a path, but leaves it to package opening to cut the path for a report.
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
	"fmt"
	"go/token"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/exectrace"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// An Activity describes one server or client during a stall, a period in which the cluster makes no progress, or during
// a flood of RPCs.
type Activity struct {
	Node int `json:"node"`
	// Peer is the other node involved in the stall, such as a follower that never catches up, or -1.
	Peer int `json:"peer"`
	// Since is the time from which the executions of each path are counted (Path.Count).
	Since sim.Time `json:"since"`
	Paths []Path   `json:"paths,omitempty"`
	// MorePaths is the number of paths that were left out for lack of room.
	MorePaths int `json:"morePaths,omitempty"`
	// Waits describes the goroutines at the end of the run.
	Waits []Wait `json:"waits,omitempty"`
}

// A Path is a sequence of statements that a goroutine executes between two blocking operations, such as one iteration
// of a ticker loop. The same path can run many times. The time, messages and values in a Path are those of the last
// execution.
type Path struct {
	// Count is the number of executions during the stall. It is 0 if the goroutine took this path before the stall,
	// and has been blocked ever since.
	Count int      `json:"count"`
	Time  sim.Time `json:"time"`
	// Title names the function in which the path begins, and the message that it handles, if any. In a result of
	// Quote, it is a sentence such as "Server 1 ran this code at 0.500 s."
	Title i18n.Text    `json:"title"`
	Lines []SourceLine `json:"lines"`
	// MoreLines is the number of further lines that ran, but that exceed MaxRecorded.
	MoreLines int `json:"moreLines,omitempty"`
	// Sends describes the message that is sent at the end of the path, if any.
	Sends i18n.Text `json:"sends,omitzero"`
}

// A SourceLine is a line of one of the student's statements, usually its first.
type SourceLine struct {
	File string `json:"file"`
	Line int    `json:"line"`
	// Function is the function that contains the line, or "" if that is unknown.
	Function string `json:"function,omitempty"`
	Text     string `json:"text"`
	// Values lists the known operands and changes, such as "args.Term=2 rf.role: candidate→follower". The
	// outcome of a condition comes first, as in "false, args.Term=2".
	Values string `json:"values,omitempty"`
	// Indent is the width of the indentation that Text lacks.
	Indent int `json:"indent,omitempty"`
	// Rank orders the lines of a result of Quote by relevance, so that a short report can drop the last ones. The
	// line of a Spot has rank 1. In other paths, Rank is 0.
	Rank int `json:"rank,omitempty"`
	// IsDetail is set for a line that a short report omits even if it has room, such as a line of the course's code.
	IsDetail bool `json:"isDetail,omitempty"`
}

// A Wait is a source line at which one or more goroutines are blocked. A Wait can also report that a background
// goroutine has exited. The line is then the go statement that started the goroutine.
type Wait struct {
	Count int `json:"count"` // number of blocked goroutines; 0 for an exited goroutine
	// Function is the outermost function of the student's code on the goroutines' stacks.
	Function string     `json:"function"`
	At       SourceLine `json:"at"`
	// State is a phrase such as "sends on a nil channel".
	State i18n.Text `json:"state"`
	// Kind identifies the states that code must recognize, whatever the wording of State. It is "" for all others.
	Kind WaitKind `json:"kind,omitempty"`
	// Idle is true if a correct program may wait in the same way. Only a verbose report shows such a wait.
	Idle bool `json:"idle,omitempty"`
}

// A WaitKind identifies what a goroutine is blocked on. Results store these values, so they must not change.
type WaitKind string

const (
	OnNilChannel WaitKind = "nil-channel" // a send or a receive that blocks forever
	OnCond       WaitKind = "cond"        // a call of sync.Cond.Wait
)

// PathsTitle returns the report's heading for a.Paths. It needs the number of servers to tell whether a.Node is a
// server or a client.
func (a Activity) PathsTitle(servers int) i18n.Text {
	return i18n.Sprintf("What %v does from %.3f s on (values, where known, are the latest)", "%v 从 %.3f s 起做了什么（已知的值取最近一次）",
		check.NodeName(a.Node, servers), float64(a.Since)/float64(sim.Second))
}

// WaitsTitle returns the heading for the waits.
func (a Activity) WaitsTitle(servers int) i18n.Text {
	return i18n.Sprintf("Where %v waits at the end", "%v 最后在哪里等待", check.NodeName(a.Node, servers))
}

// Place returns the file and the line, such as raft/raft.go:42.
func (l SourceLine) Place() string { return fmt.Sprintf("%s:%d", l.File, l.Line) }

// Shows reports whether the path includes the given source line, which is written like "raft/raft.go:42".
func (p Path) Shows(place string) bool {
	return slices.ContainsFunc(p.Lines, func(l SourceLine) bool { return l.Place() == place })
}

// MaxRecorded is the maximum number of lines that a result stores for one path. A path has each statement only once, so
// it rarely has half as many.
const MaxRecorded = 120

// Bounded returns p with its MaxRecorded most relevant lines. Among equal lines, it keeps the end of the path.
func (p Path) Bounded() Path {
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

	var lines []SourceLine
	for _, i := range slices.Sorted(slices.Values(slices.Concat(details, others)[excess:])) {
		lines = append(lines, p.Lines[i])
	}
	p.Lines, p.MoreLines = lines, p.MoreLines+excess
	return p
}

// Height returns the number of lines that the path takes in a report, without wrapping.
func (p Path) Height() int {
	if p.Sends.IsZero() {
		return 1 + len(p.Lines)
	}
	return 2 + len(p.Lines)
}

// Height returns the total number of lines that the paths take in a report.
func Height(paths []Path) (lines int) {
	for _, p := range paths {
		lines += p.Height()
	}
	return lines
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

func sourceLine(code *exectrace.Code, s *exectrace.Statement, pos token.Pos) SourceLine {
	file, line := code.Position(pos)
	return SourceLine{
		File: file, Line: line, Function: shorten(s.Function.Name.Name),
		Text: shorten(code.Text(file, line)), Indent: code.Indent(file, line),
	}
}

// Package activity shows what a stuck server or client does: the paths that its goroutines take, and the places
// where they wait. It knows nothing about Raft, and doesn't guess which statement is wrong.
//
// Paths come from the execution trace in package tape. The compiler merges and reorders small statements, so that
// trace can't prove that a statement never ran, that a condition was true, or that a goroutine waits. A [Path]
// therefore claims none of this, and each [Wait] comes from a stack.
package activity

import (
	"fmt"
	"go/token"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/sim"
)

// An Activity describes one node during a stall.
type Activity struct {
	Node int `json:"node"`
	// Peer is the node with which it makes no progress, or -1.
	Peer int `json:"peer"`
	// Since is the time from which the paths are counted.
	Since sim.Time `json:"since"`
	Paths []Path   `json:"paths,omitempty"`
	// MorePaths is the number of paths that were left out for lack of room.
	MorePaths int `json:"morePaths,omitempty"`
	// Waits describes the goroutines at the end of the run.
	Waits []Wait `json:"waits,omitempty"`
}

// A Path is what a goroutine does between two waits. The same path can run many times.
// The messages and values shown are those of its last execution.
type Path struct {
	Count int      `json:"count"` // 0 for an earlier path: see Query.Idle
	Time  sim.Time `json:"time"`
	// Title names the function in which it begins, and the message that it handles, if any.
	Title i18n.Text    `json:"title"`
	Lines []SourceLine `json:"lines"`
	// Sends describes the message with which it ends, if any.
	Sends i18n.Text `json:"sends,omitzero"`
}

// A SourceLine is the first line of one of the student's statements.
type SourceLine struct {
	File string `json:"file"`
	Line int    `json:"line"`
	Text string `json:"text"`
	// Values has the known operands and changes, such as "args.Term=2 rf.role: candidate→follower".
	Values string `json:"values,omitempty"`
}

// A Wait is a place at which some goroutines wait, or the go statement of a goroutine that has ended.
type Wait struct {
	Count int `json:"count"` // 0 if they have ended
	// Function is the outermost of the student's functions in these goroutines.
	Function string     `json:"function"`
	At       SourceLine `json:"at"`
	// State is a phrase such as "sends on a nil channel".
	State i18n.Text `json:"state"`
}

// PathsTitle returns the heading for the paths. The nodes from servers on are clients.
func (a Activity) PathsTitle(servers int) i18n.Text {
	return i18n.Sprintf("What %v does from %.3f s on, with the latest values", "%v 从 %.3f s 起做了什么，附最近一次的值",
		check.NodeName(a.Node, servers), float64(a.Since)/float64(sim.Second))
}

// WaitsTitle returns the heading for the waits.
func (a Activity) WaitsTitle(servers int) i18n.Text {
	return i18n.Sprintf("Where %v waits at the end", "%v 最后在哪里等待", check.NodeName(a.Node, servers))
}

// Place returns the file and the line, such as raft/raft.go:42.
func (l SourceLine) Place() string { return fmt.Sprintf("%s:%d", l.File, l.Line) }

// Shows reports whether a path has the line at a place.
func (p Path) Shows(place string) bool {
	return slices.ContainsFunc(p.Lines, func(l SourceLine) bool { return l.Place() == place })
}

// Height returns the number of lines that a path takes, if none is wrapped.
func (p Path) Height() int {
	if p.Sends.IsZero() {
		return 1 + len(p.Lines)
	}
	return 2 + len(p.Lines)
}

// Height returns the number of lines that some paths take together.
func Height(paths []Path) (lines int) {
	for _, p := range paths {
		lines += p.Height()
	}
	return lines
}

// maxText limits the characters of a text from the student's program, which is untrusted.
const maxText = 200

func shorten(s string) string {
	text := []rune(s)
	if len(text) > maxText {
		return string(text[:maxText-1]) + "…"
	}
	return s
}

func sourceLine(code *exectrace.Code, pos token.Pos) SourceLine {
	file, line := code.Position(pos)
	return SourceLine{File: file, Line: line, Text: shorten(code.Text(file, line))}
}

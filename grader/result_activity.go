package grader

// This file defines the code that a node ran or waits in, and continues the reference for the JSON in result.go.

import (
	"fmt"
	"regexp"
	"slices"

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
	// Title names the function in which the path begins, and the message that it handles, if any. In a Cause,
	// it is a sentence such as "Server 1 ran this code at 0.500 s."
	Title i18n.Text    `json:"title"`
	Lines []SourceLine `json:"lines"`
	// MoreLines is the number of further lines that ran, but that are too many to store.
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
	// Rank orders the lines of a Cause's path by relevance, so that a short report can drop the last ones. The
	// lines in Cause.Lines have rank 1. In other paths, Rank is 0.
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

// lockCall matches a source line that takes a lock.
var lockCall = regexp.MustCompile(`\.R?Lock\(`)

// MarkIdleWaits returns a copy of a failure's activities with Wait.Idle set.
func MarkIdleWaits(nodes []Activity) []Activity {
	nodes = slices.Clone(nodes)
	for i, a := range nodes {
		relevant := a.RelevantWaits()
		nodes[i].Waits = slices.Clone(a.Waits)
		for k, w := range a.Waits {
			nodes[i].Waits[k].Idle = !slices.Contains(relevant, w)
		}
	}
	return nodes
}

// RelevantWaits returns all waits of a node if one of its goroutines waits for a lock, because any other may hold that
// lock. Otherwise it omits the ordinary waits, which a correct program has too. That leaves the goroutines that can
// never continue: those that are blocked on a nil channel, and background goroutines that have returned.
func (a Activity) RelevantWaits() []Wait {
	if slices.ContainsFunc(a.Waits, func(w Wait) bool { return lockCall.MatchString(w.At.Text) }) {
		return a.Waits
	}
	return slices.DeleteFunc(slices.Clone(a.Waits), func(w Wait) bool {
		return w.Count > 0 && w.Kind != OnNilChannel
	})
}

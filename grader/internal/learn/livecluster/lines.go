package livecluster

import (
	"go/token"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Span is a range of lines in the student's code. From and To are inclusive.
type Span struct {
	File string `json:"file"`
	From int    `json:"from"`
	To   int    `json:"to"`
}

// spanAt parses "file:line" into a span of one line. It returns nil for text in any other form.
func spanAt(place string) *Span {
	i := strings.LastIndexByte(place, ':')
	line, err := strconv.Atoi(place[i+1:])
	if i < 0 || err != nil {
		return nil
	}
	return &Span{File: place[:i], From: line, To: line}
}

func (c *Cluster) span(from, to token.Pos) *Span {
	file, first := c.host.Code.Position(from)
	_, last := c.host.Code.Position(to)
	return &Span{File: file, From: first, To: last}
}

// lineOf returns the first line of a statement, or nil for a nil statement.
func (c *Cluster) lineOf(at *exectrace.Statement) *Span {
	if at == nil {
		return nil
	}
	return c.span(at.Node.Pos(), at.Node.Pos())
}

// stepOf describes how a server handled the event ev. The list `ran` contains the statements that the server executed.
// The caller fills in the result's field Changes.
func (c *Cluster) stepOf(ev *sim.Event, ran []*exectrace.Statement) *ServerStep {
	step := &ServerStep{Ran: map[string][]int{}}
	if ev.Kind == sim.Receive {
		step.Message = ev.Msg.ID
	}
	for _, at := range ran {
		file, line := c.host.Code.Position(at.Node.Pos())
		step.Ran[file] = append(step.Ran[file], line)
	}

	// Find the function that handled the event. Usually it contains the first executed statement. But a reply first
	// passes through small wrappers such as sendRequestVote. Skip those, and recognize them by having at most two
	// statements.
	isReply := ev.Kind == sim.CallFailed || (ev.Kind == sim.Receive && ev.Msg.Kind == sim.MsgReply)
	i := slices.IndexFunc(ran, func(at *exectrace.Statement) bool {
		return !isReply || at.Parent != nil || len(at.Function.Body.List) > 2
	})
	switch {
	case i < 0 || ev.Kind == sim.Tick:
	case isReply:
		// The handling of a reply begins in the middle of the function that sent the request.
		step.Handler = c.span(ran[i].Node.Pos(), ran[i].Function.End())
	default:
		step.Handler = c.span(ran[i].Function.Pos(), ran[i].Function.End())
	}
	return step
}

package report

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
)

// laneWidth is the distance in characters between two "lanes", the vertical lines that stand for servers and clients
// in the diagram.
const laneWidth = 4

// writeSpaceTimeDiagram draws events. Time runs down, each server and client has a vertical lane, and
// messages are arrows between lanes. The event that broke the property is marked:
//
//	              server
//	              0   1   2
//	  1.204000 s  ●───▶   │   Raft.AppendEntries
//	✗ 2.384012 s  │   │   ●   applies "x7" at index 5
func (r *Report) writeSpaceTimeDiagram(all []grader.TimelineEvent, servers int) {
	events, nodes := assignLanes(all)
	n, digits := len(nodes), 0
	for _, e := range events {
		digits = max(digits, len(formatTime(e.Time)))
	}
	left := 4 + digits + 2
	room := r.opts.Width - left - n*laneWidth

	r.writeLaneHeadings(left, nodes, servers)

	empty := r.drawRow(n, grader.TimelineEvent{Server: -1, Peer: -1})
	for _, e := range events {
		gutter, style := " ", r.style.plain
		if e.Violation {
			gutter = r.glyph.mark
			style = r.style.bad
		} else if e.Server < 0 || e.Peer >= 0 {
			style = r.style.dim
		}

		what := r.localize(e.What)
		if e.Server < 0 {
			what = r.expandNodeNames(what)
		}
		if e.Detail != "" {
			what += " " + sanitize(e.Detail)
		}

		for i, l := range wrap(what, room) {
			if i == 0 {
				timestamp := padLeft(formatTime(e.Time), digits)
				r.printf("  %s %s  %s%s\n", r.style.bad(gutter), r.style.dim(timestamp), r.drawRow(n, e), style(l))
			} else {
				r.printf("%s%s%s\n", strings.Repeat(" ", left), empty, style(l))
			}
		}
	}
}

// writeLaneHeadings writes the diagram's two header lines: the words "server" and "client", and below them the number
// of each server or client. `nodes` holds the node ID of each vertical line ("lane"), and `left` is the text column of
// the first lane. IDs from `servers` upwards are clients, unless `servers` is 0.
func (r *Report) writeLaneHeadings(left int, nodes []int, servers int) {
	numbers := strings.Repeat(" ", left)
	serverLanes := 0
	for _, n := range nodes {
		if servers > 0 && n >= servers {
			n -= servers
		} else {
			serverLanes++
		}
		numbers += pad(strconv.Itoa(n), laneWidth)
	}

	kinds := ""
	if serverLanes > 0 {
		kinds = pad(r.localize(serverWord)+" ", serverLanes*laneWidth)
	}
	// If there is only one server lane, the word "server" is wider than the lane and extends to the left.
	kinds = padLeft(kinds, left+serverLanes*laneWidth)
	if serverLanes < len(nodes) {
		kinds += r.localize(clientWord)
	}
	r.printf("%s\n%s\n", r.style.dim(strings.TrimRight(kinds, " ")), r.style.dim(strings.TrimRight(numbers, " ")))
}

// If there are more than maxIdleLanes nodes, the diagram omits the nodes that take part in no event.
const maxIdleLanes = 8

// assignLanes chooses the nodes that get a vertical line ("lane") in the diagram, and returns their IDs in `nodes`. It
// also returns a copy of the events in which Server and Peer are indexes into `nodes`, or -1 for none.
func assignLanes(events []grader.TimelineEvent) (_ []grader.TimelineEvent, nodes []int) {
	n := 1
	for _, e := range events {
		n = max(n, e.Server+1, e.Peer+1)
	}

	for node := range n {
		involvesNode := func(e grader.TimelineEvent) bool { return e.Server == node || e.Peer == node }
		if n <= maxIdleLanes || slices.ContainsFunc(events, involvesNode) {
			nodes = append(nodes, node)
		}
	}

	events = slices.Clone(events)
	for i, e := range events {
		events[i].Server = slices.Index(nodes, e.Server)
		events[i].Peer = slices.Index(nodes, e.Peer)
	}
	return events, nodes
}

// drawRow draws the event e as one row across the diagram's n vertical lines. e.Server and e.Peer are indexes of these
// lines, or -1 for none.
func (r *Report) drawRow(n int, e grader.TimelineEvent) string {
	from, to := e.Server, e.Peer
	cells := make([]string, n*laneWidth)
	arrow := from >= 0 && to >= 0 && from != to && !e.Violation
	lo := min(from, to) * laneWidth
	hi := max(from, to) * laneWidth
	for c := range cells {
		switch {
		case arrow && c > lo && c < hi:
			cells[c] = r.glyph.dash
		case c%laneWidth == 0:
			cells[c] = r.style.dim(r.glyph.lane)
		default:
			cells[c] = " "
		}
	}

	style := r.style.accent
	if e.Violation {
		style = r.style.bad
	}
	if from >= 0 {
		cells[from*laneWidth] = style(r.glyph.dot)
	}
	if to >= 0 && to != from {
		cells[to*laneWidth] = style(r.glyph.dot)
	}
	if arrow {
		head := r.glyph.right
		if to < from {
			head = r.glyph.left
		}
		cells[to*laneWidth] = style(head)
	}
	return strings.Join(cells, "")
}

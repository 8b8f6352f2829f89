package report

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
)

// laneWidth is the distance between the lanes of two servers, in columns.
const laneWidth = 4

// spaceTimeDiagram draws events as a space-time diagram. Time runs down, each server and client has a
// lane, and messages are arrows between lanes. The event that broke the property is marked.
func (r *Report) spaceTimeDiagram(f *grader.Failure) {
	events, nodes := lanes(f.Events)
	n, digits := len(nodes), 0
	for _, e := range events {
		digits = max(digits, len(clock(e.Time)))
	}
	left := 4 + digits + 2
	room := r.o.Width - left - n*laneWidth

	r.laneHeads(left, nodes, f.Servers)

	empty := r.row(n, grader.TimelineEvent{Server: -1, Peer: -1})
	for _, e := range events {
		gutter, style := " ", r.p.plain
		if e.Violation {
			gutter = r.g.mark
			style = r.p.bad
		} else if e.Server < 0 || e.Peer >= 0 {
			style = r.p.dim
		}
		what := r.in(e.What)
		if e.Server < 0 {
			what = r.spellOut(what)
		}
		if e.Detail != "" {
			what += " " + clean(e.Detail)
		}
		for i, l := range wrap(what, room) {
			if i == 0 {
				r.printf("  %s %s  %s%s\n", r.p.bad(gutter), r.p.dim(padLeft(clock(e.Time), digits)), r.row(n, e), style(l))
			} else {
				r.printf("%s%s%s\n", strings.Repeat(" ", left), empty, style(l))
			}
		}
	}
}

// laneHeads writes the number of each lane's node, from the column left on. The line above says where the servers
// and the clients begin.
func (r *Report) laneHeads(left int, nodes []int, servers int) {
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
		kinds = pad(r.m.server+" ", serverLanes*laneWidth)
	}
	kinds = padLeft(kinds, left+serverLanes*laneWidth) // the word is wider than a single lane
	if serverLanes < len(nodes) {
		kinds += r.m.client
	}
	r.printf("%s\n%s\n", r.p.dim(strings.TrimRight(kinds, " ")), r.p.dim(strings.TrimRight(numbers, " ")))
}

// maxIdleLanes is the size of a cluster up to which nodes without events have a lane too.
const maxIdleLanes = 8

// lanes returns the events with the numbers of lanes instead of nodes, and the node of each lane.
func lanes(events []grader.TimelineEvent) (_ []grader.TimelineEvent, nodes []int) {
	n := 1
	for _, e := range events {
		n = max(n, e.Server+1, e.Peer+1)
	}
	for node := range n {
		if n <= maxIdleLanes || slices.ContainsFunc(events, func(e grader.TimelineEvent) bool { return e.Server == node || e.Peer == node }) {
			nodes = append(nodes, node)
		}
	}
	events = slices.Clone(events)
	for i, e := range events {
		events[i].Server, events[i].Peer = slices.Index(nodes, e.Server), slices.Index(nodes, e.Peer)
	}
	return events, nodes
}

// row draws one event across n lanes.
func (r *Report) row(n int, e grader.TimelineEvent) string {
	from, to := e.Server, e.Peer
	cells := make([]string, n*laneWidth)
	arrow := from >= 0 && to >= 0 && from != to && !e.Violation
	lo := min(from, to) * laneWidth
	hi := max(from, to) * laneWidth
	for c := range cells {
		switch {
		case arrow && c > lo && c < hi:
			cells[c] = r.g.dash
		case c%laneWidth == 0:
			cells[c] = r.p.dim(r.g.lane)
		default:
			cells[c] = " "
		}
	}
	style := r.p.accent
	if e.Violation {
		style = r.p.bad
	}
	if from >= 0 {
		cells[from*laneWidth] = style(r.g.dot)
	}
	if to >= 0 && to != from {
		cells[to*laneWidth] = style(r.g.dot)
	}
	if arrow {
		head := r.g.right
		if to < from {
			head = r.g.left
		}
		cells[to*laneWidth] = style(head)
	}
	return strings.Join(cells, "")
}

package activity

// This file finds the code behind a flood of RPCs. The statement that calls Call is shared by all RPCs of one kind, so
// what matters is the code that decides to send one more.

import (
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// maxRPCsPerStart is a generous limit for the number of RPCs that a Raft sends because of one call of Start.
const maxRPCsPerStart = 10

// Flood returns the most frequent path that starts an RPC between q.From and q.To, on any node. It ignores q.Node and
// q.Peer. The line of rank 1 is the call that leads to the RPC. The result is nil if no path starts an RPC.
//
// In a service, a call of Start counts as starting an RPC. The result is also nil if Raft sends far more RPCs than the
// path can have caused, because the flood then comes from code that isn't traced.
func Flood(t *exectrace.Trace, q Query) *grader.Activity {
	q.Peer = -1
	all := newReader(t, q)
	var sender *reader
	var busiest *group
	paths := 0
	for node := range t.Servers {
		r := all.forNode(node)
		groups := r.groupSegments()
		i := slices.IndexFunc(groups, func(g *group) bool { return r.findRPCStart(g.last) >= 0 })
		if i >= 0 && (busiest == nil || groups[i].count > busiest.count) {
			sender, busiest, paths = r, groups[i], len(groups)
		}
	}
	if busiest == nil || (q.InService && !all.rivalsRaft(busiest)) {
		return nil
	}

	p := sender.quoteRPCStart(sender.findRPCStart(busiest.last))
	p.Count = busiest.count
	p.Title = i18n.Sprintf("%v. No other path starts RPCs more often.", "%v。没有别的路径比它更频繁地发起 RPC。",
		sender.title(busiest.last))
	if q.InService {
		p.Title = i18n.Sprintf("%v. No other path outside Raft starts RPCs or calls Start more often.",
			"%v。在 Raft 之外，没有别的路径比它更频繁地发起 RPC 或调用 Start。", sender.title(busiest.last))
	}
	if t.Full {
		p.Title = p.Title.Add(i18n.Sprintf(" The count ends with the trace, at %.3f s.", "次数只统计到运行记录结束的 %.3f s。",
			float64(t.End)/float64(sim.Second)))
	}
	return &grader.Activity{Node: sender.Node, Peer: -1, Since: q.From, Paths: []grader.Path{p}, MorePaths: paths - 1}
}

// rivalsRaft reports whether a path of a service runs often enough to matter, compared with the RPCs that Raft sends.
func (r *reader) rivalsRaft(g *group) bool {
	// Raft isn't traced, so its goroutines have no statements.
	byRaft, from := 0, r.Since(r.From)
	for _, q := range r.Requests {
		if q.From >= 0 && q.Sent >= from && r.GoroutineAt(q.Sent).First < 0 {
			byRaft++
		}
	}

	starts := 0 // in one execution of the path, which may have a loop
	for _, start := range r.Log.Starts {
		if slices.Contains(g.last.positions, start.At) {
			starts++
		}
	}
	return g.count*max(1, starts)*maxRPCsPerStart >= byRaft
}

// findRPCStart returns the position of the last statement with which seg starts an RPC, or -1. If a new goroutine sends
// the RPC at once, that is the go statement in its parent.
func (r *reader) findRPCStart(seg *segment) int {
	endsInCall := seg.sentMessage != nil && !exectrace.IsReply(seg.sentMessage) && !seg.isFirst
	for _, at := range slices.Backward(seg.positions) {
		s := r.Statement(at)
		sendsInside := func(inner *exectrace.Statement) bool {
			return contains(s.Node, inner) && leadsToRPC(inner, r.senders())
		}
		startsSender := is[*ast.GoStmt](s) && slices.ContainsFunc(r.Statements, sendsInside)
		callsRaft := r.InService && s.Call("Start") != nil
		if (endsInCall && sendsRPC(s)) || startsSender || callsRaft {
			return at
		}
	}
	return -1
}

// quoteRPCStart returns the path through a result of findRPCStart. That statement is usually in a helper that all
// paths share, so the path is centered on the helper's caller.
func (r *reader) quoteRPCStart(at int) grader.Path {
	e := r.newExcerpt(Spot{At: at}, -1)
	stack := r.callStack(e.seg, at)
	center := stack[min(1, len(stack)-1)]
	i := slices.IndexFunc(e.seg.positions, func(at int) bool { return r.Statement(at) == center })
	e.focusOn(Spot{At: e.seg.positions[i], Part: center.Node.Pos()})
	for _, c := range e.rows {
		if slices.Contains(stack, c.statement) {
			c.distance = min(c.distance, 1)
		}
	}

	rankRows([]*excerpt{e})
	return e.path()
}

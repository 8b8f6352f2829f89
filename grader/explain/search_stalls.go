package explain

// This file finds Failure.Activity, which shows what the stuck nodes are doing in a stall (a liveness failure) or a
// deadlock. An activity consists of waits and paths. A wait is a line at which a goroutine is blocked, and comes from
// a stack dump. A path is the sequence of statements that a goroutine executes between two waits, and comes from an
// execution trace, which requires repeating the run.

import (
	"cmp"
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
)

// furtherPathLines limits the paths that a result stores for a stall. Each node's first path is always stored. Further
// paths are added as long as all paths together have at most this many lines, not counting the lines with IsDetail.
const furtherPathLines = 16

// floodWindow is the time before a failure in which the paths that start RPCs are counted. The labs count RPCs over
// similar periods.
const floodWindow = sim.Second

// findPaths finds the code paths that the stuck nodes' goroutines took, according to the execution trace.
func (s *search) findPaths(e *examination, trace *exectrace.Trace) {
	// For a deadlock, the stack of the goroutine that holds the lock is more useful than code paths.
	f := e.current()
	if f.Activity == nil || isDeadlock(f) {
		return
	}

	nodes := slices.Clone(f.Activity)
	if !s.inService() && f.Cause.Is(grader.CauseStall) {
		c := cmp.Or(e.newCause(), &diagnosis.Cause{Cause: *f.Cause})
		nodes[0] = focusOn(c, nodes[0], f.Time, trace)
	}
	e.found.Facts.Activity = nodes
	if trace.Full {
		// Tracing used up its work budget and stopped before the failure. The trace would undercount how often each
		// code path ran.
		return
	}

	if s.inService() {
		s.findStuckHandler(e, trace)
	} else if a := nodes[0]; len(nodes) == 1 && a.Peer >= 0 && f.Cause.Is(grader.CauseStall) {
		// Either side of an exchange that repeats may have the mistake.
		nodes = append(nodes, grader.Activity{Node: a.Peer, Peer: a.Node, Since: a.Since})
	}

	cause := e.current().Cause
	for i := range nodes {
		a := &nodes[i]
		if waits := activity.FinalWaits(trace, a.Node); waits != nil {
			a.Waits = waits
		}
		a.Paths = activity.RankedPaths(trace, s.pathQuery(e, *a, f.Time), cause)
	}
	selectPaths(nodes)
	e.found.Facts.Activity = nodes
}

// selectPaths keeps each node's first path, and as many further paths as a report can quote. The debugger shows the
// rest. Paths stay whole here, because only the report knows how much room the cause leaves for them.
func selectPaths(nodes []grader.Activity) {
	size := func(p grader.Path) int {
		return len(slices.DeleteFunc(slices.Clone(p.Lines), func(l grader.SourceLine) bool { return l.IsDetail }))
	}
	room := furtherPathLines
	for _, a := range nodes {
		if len(a.Paths) > 0 {
			room -= size(a.Paths[0])
		}
	}

	for i, a := range nodes {
		n := min(1, len(a.Paths))
		for n < len(a.Paths) && max(1, size(a.Paths[n])) <= room {
			room -= max(1, size(a.Paths[n]))
			n++
		}
		for k := range n {
			a.Paths[k] = activity.Bounded(a.Paths[k])
		}
		nodes[i].Paths, nodes[i].MorePaths = slices.Clone(a.Paths[:n]), len(a.Paths)-n
	}
}

// focusOn switches `a` to the server that is stuck according to the cause of a stall, which ended at the time `end`.
// The Activity was created before the cause was known, so its server was only a guess.
func focusOn(c *diagnosis.Cause, a grader.Activity, end sim.Time, trace *exectrace.Trace) grader.Activity {
	node, peer := diagnosis.Stuck(c)
	if node != a.Node {
		if trace.Stacks[node] == "" {
			return a // there are no goroutine stacks for the server that the cause names
		}
		a.Waits = nil
	}
	a.Node, a.Peer = node, peer

	// Show what the server did from the cause onward, unless that is at the very end of the run. Such a late cause means
	// that something never happened, so the period before it is the interesting one.
	if c.Time < max(a.Since, end-sim.Second) {
		a.Since = c.Time
	}
	return a
}

func (s *search) pathQuery(e *examination, a grader.Activity, to sim.Time) activity.Query {
	return activity.Query{Node: a.Node, Peer: a.Peer, From: a.Since, To: to, Servers: e.test.Servers, Decode: s.messages.Values}
}

// isUnexplainedFlood reports whether a run failed by sending too many RPCs, and its cause has no code to show.
func isUnexplainedFlood(f *grader.Failure) bool {
	return f.Property == string(check.RPCBudget) && (f.Cause == nil || f.Cause.Lines == nil)
}

// isServiceFlood reports whether a test of a service failed by a flood that a trace of the service may explain.
func isServiceFlood(p *grader.Program, t *grader.TestResult) bool {
	return canTraceService(p, t) && isUnexplainedFlood(t.Failure) && !needsRaftTrace(p, t)
}

// findFlood finds the path that starts RPCs most often, if the failure is a flood without other code.
func (s *search) findFlood(e *examination, trace *exectrace.Trace) {
	if !isUnexplainedFlood(e.current()) {
		return
	}
	end := min(e.Failure.Time, trace.End)
	q := s.pathQuery(e, grader.Activity{Since: max(0, end-floodWindow)}, end)
	q.InService = s.inService()
	if a := activity.Flood(trace, q); a != nil {
		e.found.Facts.Activity = []grader.Activity{*a}
	}
}

// traceServiceFlood repeats a run in which a service or its clients sent too many RPCs. The trace omits the servers'
// states, and has only the flooding node if that is known, so that it usually reaches the flood.
func (s *search) traceServiceFlood(ctx context.Context, e *examination) {
	f := e.Failure
	extent := tracer.Extent{Until: f.Time, Limit: causesCost - s.tracer.Cost()}
	if extent.Limit < tracer.SampleCost {
		return
	}
	for node := range e.test.Servers + e.test.Clients {
		if f.Server < 0 || f.Server == node {
			extent.Only = append(extent.Only, node)
		}
	}

	e.found.Guard(func() {
		// A trace that ends early may have only the normal work before the flood.
		if trace := s.tracer.Repeat(ctx, e.test, e.run, extent); trace != nil && !trace.Full {
			s.findFlood(e, trace)
		}
	})
}

// findStuckHandler looks for the reason why a handler on the stuck server still waits.
func (s *search) findStuckHandler(e *examination, trace *exectrace.Trace) {
	f := e.current()
	hasSentence := f.Cause != nil && !f.Cause.What.IsZero() && !diagnosis.IsIdleLeader(f.Cause)
	if f.Activity == nil || trace.Full || isDeadlock(f) || hasSentence {
		return
	}

	// Skip a leader that the client doesn't ask.
	asked := max(0, slices.IndexFunc(f.Activity, func(a grader.Activity) bool { return a.Peer >= 0 }))
	e.found.StuckHandler = diagnosis.FindStuckHandler(trace, f.Activity[asked], s.serviceSymptom(e))
}

// traceStuckNodes repeats a stalled or deadlocked run that the first execution trace did not explain. This time it
// traces only the stuck nodes, which is cheap enough to reach the end of a long run with many servers. For a service
// such as a key/value store, the first trace recorded only changes to its maps. This trace also records its other
// fields.
func (s *search) traceStuckNodes(ctx context.Context, e *examination) {
	f := e.current()
	if !s.needsSecondTrace(f) {
		return
	}

	extent := tracer.Extent{Until: f.Time, Limit: causesCost, Stacks: true}
	if diagnosis.IsIdleLeader(f.Cause) {
		extent.Limit = shardsCost // this cause has no other code to show
	}
	for _, a := range f.Activity {
		extent.Only = append(extent.Only, a.Node)
	}
	e.found.Guard(func() {
		trace := s.tracer.Repeat(ctx, e.test, e.run, extent)
		if trace == nil {
			return
		}
		if isDeadlock(f) {
			s.analyzeRaft(e, trace)
		}
		s.findPaths(e, trace)
		s.quote(e.newCause(), e.test, trace)
	})
}

// needsSecondTrace reports whether an execution trace of only the stuck nodes can add information to f.
func (s *search) needsSecondTrace(f *grader.Failure) bool {
	if f.Activity == nil {
		return false
	}
	if isDeadlock(f) {
		return f.Cause == nil
	}

	if f.KeyHistory != nil && !diagnosis.IsIdleLeader(f.Cause) {
		return false // the report shows that history, and no paths
	}

	hasPaths := len(f.Activity[0].Paths)+f.Activity[0].MorePaths > 0
	return (f.Cause == nil || diagnosis.IsIdleLeader(f.Cause)) && (s.inService() || !hasPaths)
}

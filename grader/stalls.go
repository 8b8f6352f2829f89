package grader

// This file adds the activity of the stuck nodes to a liveness failure or a deadlock.

import (
	"cmp"
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/internal/analysis/activity"
	"github.com/raftlab/raftlab/grader/internal/analysis/diagnosis"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/analysis/timeline"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// An Activity has the paths that the goroutines of a stuck server or client take, and the places where they wait.
type Activity = activity.Activity

// pathLines is how many lines of paths a failure keeps. The debugger shows the rest.
const pathLines = 25

// addWaits names the stuck nodes of a failure. It takes the server's waits from the stacks that the run has collected.
func (p *Program) addWaits(f *Failure, stuck timeline.Stuck, dumps map[int]string) {
	sources := p.Sources()
	if p.lab.Service.Model != "" && f.Property == string(check.ClientProgress) {
		sources = slices.DeleteFunc(slices.Clone(sources), isRaft)
	}
	if len(sources) == 0 {
		return
	}

	if stuck.Server >= 0 {
		waits := activity.Waits(parseSources(sources), dumps[stuck.Server])
		f.Activity = append(f.Activity, Activity{Node: stuck.Server, Peer: stuck.Peer, Since: stuck.Since, Waits: waits})
	}
	if stuck.Client >= 0 {
		f.Activity = append(f.Activity, Activity{Node: stuck.Client, Peer: stuck.Server, Since: stuck.Since})
	}
	if stuck.Leader != nil {
		waits := activity.Waits(parseSources(sources), dumps[*stuck.Leader])
		f.Activity = append(f.Activity, Activity{Node: *stuck.Leader, Peer: -1, Since: stuck.Since, Waits: waits})
	}
}

// addPaths completes the activity of a failure from a tape of its run.
func (t *tracer) addPaths(f *Failure, test *script.Test, trace *exectrace.Trace) {
	if f.Activity == nil || f.isDeadlock() { // the stack of the lock's holder says more than paths
		return
	}

	// A copy of the failure shares the slice, such as the one that is explained while the other tests still run.
	f.Activity = slices.Clone(f.Activity)
	if !t.service {
		f.focusOnCause(trace)
	}
	if trace.Full { // the counts would be too low
		return
	}

	room := pathLines
	for i := range f.Activity {
		a := &f.Activity[i]
		if waits := activity.FinalWaits(trace, a.Node); waits != nil {
			a.Waits = waits
		}

		paths, relevant := rankedPaths(trace, t.program.pathQuery(test, a, f.Time), f.Cause)
		a.Paths = paths
		if activity.Height(paths) > room {
			a.Paths = paths[:min(relevant, room)] // each takes at least a line
		}
		for activity.Height(a.Paths) > room {
			a.Paths = a.Paths[:len(a.Paths)-1]
		}
		a.MorePaths = len(paths) - len(a.Paths)
		room -= activity.Height(a.Paths)
	}
}

// rankedPaths returns first a path for each line of a cause, which may be nil, then those with the peer, and then the
// rest. In a stall between two nodes, the first few are relevant enough to show without the others.
func rankedPaths(trace *exectrace.Trace, q activity.Query, c *Cause) (paths []activity.Path, relevant int) {
	withPeer, others := activity.Paths(trace, q)
	rest := slices.Concat(withPeer, others)
	for _, l := range cmp.Or(c, new(Cause)).Lines {
		shows := func(p activity.Path) bool { return p.Shows(l.Place()) }
		if i := slices.IndexFunc(rest, shows); i >= 0 && l.Server == q.Node && !slices.ContainsFunc(paths, shows) {
			paths = append(paths, rest[i])
			rest = slices.Delete(rest, i, i+1)
		}
	}

	if q.Peer >= 0 {
		relevant = cmp.Or(len(paths), len(withPeer))
	}
	return append(paths, rest...), relevant
}

// focusOnCause turns to the server that the cause of a stall is about. The first run could only guess that.
func (f *Failure) focusOnCause(trace *exectrace.Trace) {
	if f.Cause == nil || !diagnosis.IsStall(f.Cause) {
		return
	}
	a := &f.Activity[0]
	node, peer := diagnosis.Stuck(f.Cause)
	if node != a.Node {
		if trace.Stacks[node] == "" { // keep the only waits that are known
			return
		}
		a.Waits = nil
	}
	a.Node, a.Peer = node, peer

	// A cause at the very end says what has failed to happen before it.
	if f.Cause.Time < max(a.Since, f.Time-sim.Second) {
		a.Since = f.Cause.Time
	}
}

func (p *Program) pathQuery(test *script.Test, a *Activity, to sim.Time) activity.Query {
	return activity.Query{Node: a.Node, Peer: a.Peer, From: a.Since, To: to, Servers: test.Servers, Decode: p.messages().Values}
}

// traceStuckNodes repeats a stall or a deadlock that the first tape hasn't explained, and follows only its stuck nodes.
// That reaches the end of a long run with many servers, and has the fields of a service.
func (t *tracer) traceStuckNodes(ctx context.Context, result *TestResult) {
	f, run := result.Failure, result.failingRun()
	test, err := t.program.lab.test(result.Part, result.Name)
	if err != nil || !t.needsSecondTrace(f) {
		return
	}

	e := traceExtent{until: f.Time, limit: causesCost, stacks: true}
	for _, a := range f.Activity {
		e.only = append(e.only, a.Node)
	}
	f.analyze(func() {
		trace := t.repeat(ctx, test, &run, e)
		if trace == nil {
			return
		}
		if f.isDeadlock() {
			t.program.fillFailure(f, nil, t.causeOf(f, test, trace))
		}
		t.addPaths(f, test, trace)
	})
}

// needsSecondTrace reports whether a tape of only the stuck nodes can add something to a failure.
func (t *tracer) needsSecondTrace(f *Failure) bool {
	if f.Activity == nil {
		return false
	}
	if f.isDeadlock() {
		// Stacks don't show when the lock was taken, so a cause found without a tape has the failure's time.
		return f.Cause == nil || f.Cause.Time == f.Time
	}

	hasPaths := len(f.Activity[0].Paths)+f.Activity[0].MorePaths > 0
	return f.Cause == nil && (t.service || !hasPaths)
}

// Activity repeats the run, and returns all paths of a server or a client between two times, with its waits at the
// second one. It needs FindLines. If the run can't be followed that far, a is nil, and end says how far it can be.
func (r *Recording) Activity(node int, from, to sim.Time) (a *Activity, end sim.Time) {
	if r.nodeTrace == nil {
		return nil, 0
	}
	trace := r.nodeTrace(node, to)
	if trace == nil {
		return nil, 0
	}
	if trace.Full {
		return nil, trace.End
	}

	a = &Activity{Node: node, Peer: -1, Since: from, Waits: activity.FinalWaits(trace, node)}
	var cause *Cause
	if f := r.Test.Failure; f != nil && from < to { // a single step keeps its own order
		cause = f.Cause
		for _, stuck := range f.Activity {
			if stuck.Node == node {
				a.Peer = stuck.Peer
			} else if stuck.Peer == node {
				a.Peer = stuck.Node
			}
		}
	}

	q := r.program.pathQuery(r.test, a, to)
	q.Detailed = true
	q.Idle = from < to
	a.Paths, _ = rankedPaths(trace, q, cause)
	return a, to
}

// traceNode returns a tape of one node, or nil. In a service, it leaves Raft out unless the failure is Raft's.
func (r *Recording) traceNode(ctx context.Context, node int, until sim.Time) *exectrace.Trace {
	p := r.program
	f := r.Test.Failure
	inRaft := p.lab.Service.Model == "" || p.needsRaftTrace(r.Test) || (f != nil && diagnosis.IsSilentRaft(f.Cause))
	newTracer := p.newServiceTracer
	if inRaft {
		newTracer = p.newTracer
	}
	t, err := newTracer(ctx)
	if err != nil {
		return nil
	}
	defer t.close()
	return t.repeat(ctx, r.test, &r.Outcome.Run, traceExtent{until: until, limit: debuggerCost, only: []int{node}, stacks: true})
}

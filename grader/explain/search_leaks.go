package explain

// This file finds the line at which a passing service leaves a goroutine behind with each request.
//
// Many waiting goroutines are no proof of a leak, because each may wait for a timeout or a slow RPC. So the search
// repeats the beginning of a run, and then lets every timer expire and every RPC fail. The goroutines that still wait
// are a leak if a repetition with more operations leaves more of them.
//
// Like the remark on polling, this one is an explanation and not a violation, so it never costs points. It needs no
// probes, and a program without a leak repeats only a few operations.

import (
	"context"
	"go/ast"
	"maps"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
)

// LeakRule is the Rule of the cause that describes leaking goroutines.
const LeakRule = "goroutine-leak"

const (
	// leakSample is the number of client operations in the first repetition. The second has twice as many.
	leakSample = 20
	// minLeaked is the number of goroutines that each leakSample operations must leave at one line. It is below
	// leakSample because only some kinds of operations may leak.
	minLeaked = 8
	// leakAttempts limits the tests that are tried until one has enough operations before its first fault.
	leakAttempts = 4
	// drainRounds is the number of consecutive timeouts and failed RPCs that a goroutine may wait for.
	drainRounds = 10
	// leakFuel limits the loop iterations of all repetitions together. It keeps the search far from a batch's limit on
	// CPU time, at which a passing submission would earn no points.
	leakFuel = 40_000_000
)

// findLeak adds a remark to one of the passed runs of a service, if ever more goroutines wait at one line.
func findLeak(ctx context.Context, p *grader.Program, passed []*grader.TestResult) {
	if !isService(p) || len(p.Sources()) == 0 || !findsCauses(p.Lab()) {
		return
	}

	// The tests of a sharded lab run either its controller alone, or several groups. One sample of each kind is enough.
	attempts := map[bool]int{}
	code := tracer.Parse(p.Sources())
	fuelLeft := new(int64(leakFuel))
	for _, result := range passed {
		// A test with a single client tends to end, or to inject a fault, after a few operations.
		test, err := p.Lab().Test(result.Part, result.Name)
		if err != nil || test.Clients < 2 || len(result.Runs) == 0 {
			continue
		}
		run, hasGroups := &result.Runs[0], test.Groups() > 1
		if slices.ContainsFunc(run.Causes, func(c grader.Cause) bool { return c.Rule == LeakRule }) {
			return
		}
		if attempts[hasGroups] == leakAttempts {
			continue
		}

		s := leakSearch{program: p, code: code, test: test, run: run, fuelLeft: fuelLeft}
		switch c, isDecided := s.examine(ctx); {
		case c != nil:
			run.Causes = append(run.Causes, *c)
			return
		case isDecided:
			attempts[hasGroups] = leakAttempts
		default:
			attempts[hasGroups]++
		}
	}
}

// A leakSearch examines one run.
type leakSearch struct {
	program *grader.Program
	code    *exectrace.Code
	test    *script.Test
	run     *grader.RunResult

	fuelLeft *int64 // shared by all searches of a grading
}

// A waitSample describes the goroutines that nothing wakes up after some operations.
type waitSample struct {
	time  sim.Time
	count map[*exectrace.Statement]int // by the statement in which they wait, summed over all nodes
	node  map[*exectrace.Statement]int // one of the nodes with such a goroutine
}

// examine returns the cause for a statement at which ever more goroutines wait, or nil. isDecided is
// false if the run has too few operations before its first fault.
func (s leakSearch) examine(ctx context.Context) (_ *grader.Cause, isDecided bool) {
	early := s.sample(ctx, leakSample)
	if early == nil {
		return nil, false
	}

	// Each client can have an operation in flight, whose goroutines rightly wait.
	many := max(minLeaked, s.test.Clients+1)
	if !slices.ContainsFunc(s.code.Statements, func(at *exectrace.Statement) bool { return early.count[at] >= many }) {
		return nil, true
	}

	late := s.sample(ctx, 2*leakSample)
	if late == nil {
		return nil, false
	}
	// Another statement may grow now, because a test can begin with writes and continue with reads.
	for _, at := range s.code.Statements {
		if early.count[at] > 0 && late.count[at]-early.count[at] >= many {
			return s.describe(at, early, late), true
		}
	}
	return nil, true
}

func (s leakSearch) describe(at *exectrace.Statement, early, late *waitSample) *grader.Cause {
	file, number := s.code.Position(at.Node.Pos())
	line := grader.CauseLine{
		File: file, Line: number, Function: at.Function.Name.Name, Text: s.code.Text(file, number),
		Server: late.node[at], Time: late.time,
	}
	what := sentence.New("leaks-goroutines",
		"Ever more goroutines get stuck at %s: %d operations leave %d behind, and %d operations leave %d. "+
			"No timeout ends their wait. Let each one finish, for example with a buffered channel.",
		"越来越多的 goroutine 卡在 %s：%d 次操作留下 %d 个，%d 次操作留下 %d 个。"+
			"没有任何超时会结束它们的等待。请让每个 goroutine 都能结束，例如改用带缓冲的 channel。",
		line.Place(), leakSample, early.count[at], 2*leakSample, late.count[at])
	return &grader.Cause{
		Rule: LeakRule, Kind: grader.CauseWaste, Title: grader.CauseWaste.Title(), Time: line.Time, Server: line.Server,
		Lines: []grader.CauseLine{line},
		What:  what.Text, Sentence: what,
	}
}

// sample repeats the run until the clients have completed some operations. It returns nil if the run or the fuel
// ends earlier, or if a fault comes first. After a fault, a correct server can have many requests that wait for a majority.
func (s leakSearch) sample(ctx context.Context, operations int) (found *waitSample) {
	nodes := map[int]*drainable{}
	done := false
	var used func() int64
	*s.fuelLeft -= s.program.Rerun(ctx, grader.Rerun{
		Test: s.test, Run: s.run, Done: func() bool { return done || used() >= *s.fuelLeft },
		Wrap: func(servers sim.Factory, fuel func() int64) sim.Factory {
			used = fuel
			return func(node, incarnation int, seed uint64) sim.Server {
				nodes[node] = &drainable{Server: servers(node, incarnation, seed), calls: map[uint64]bool{}}
				return nodes[node]
			}
		},
		Watch: func(r *sim.Record) {
			switch r.Kind {
			case sim.RecCrash, sim.RecCut, sim.RecDrop, sim.RecFreeze:
				done = true
			case sim.RecReturn:
				operations--
				if operations == 0 {
					found, done = s.countWaits(nodes, r.T), true
				}
			}
		},
	})
	return found
}

func (s leakSearch) countWaits(nodes map[int]*drainable, now sim.Time) *waitSample {
	found := &waitSample{time: now, count: map[*exectrace.Statement]int{}, node: map[*exectrace.Statement]int{}}
	for _, node := range slices.Sorted(maps.Keys(nodes)) {
		for _, w := range activity.Waits(s.code, nodes[node].drain(now)) {
			if at := s.code.At(w.At.File, w.At.Line); at != nil && waitsOnce(at) {
				found.count[at] += w.Count
				found.node[at] = node
			}
		}
	}
	return found
}

// waitsOnce reports whether s waits for another goroutine, and is not in a loop. A goroutine that waits in a loop may be
// a worker, of which a correct service can start one for each key or client.
func waitsOnce(s *exectrace.Statement) bool {
	for outer := s; outer != nil; outer = outer.Parent {
		if _, ok := outer.Node.(*ast.GoStmt); ok {
			break // any further loop belongs to the parent goroutine
		}
		if exectrace.IsLoop(outer.Node) {
			return false
		}
	}
	return s.Sends() || s.Receives() || s.Call("Wait") != nil
}

// A drainable is a node whose timers and RPCs can be brought to an end. It is of no use to its simulation afterward.
type drainable struct {
	sim.Server
	calls   map[uint64]bool // the RPCs that it waits for
	drained bool
}

// Step implements sim.Server.
func (d *drainable) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	if d.drained {
		return fx, sim.Never
	}
	if ev.Kind == sim.CallFailed || ev.Msg.Kind == sim.MsgReply {
		delete(d.calls, ev.Msg.Call)
	}

	earlier := len(fx)
	fx, next := d.Server.Step(now, ev, fx)
	for _, e := range fx[earlier:] {
		if e.Kind == sim.Send && e.Msg.Kind == sim.MsgCall {
			d.calls[e.Msg.Call] = true
		}
	}
	return fx, next
}

// drain lets the node's RPCs fail and hours pass, and then returns the stacks of its goroutines. The result is empty if
// that stops the node, for example because a watchdog panics.
func (d *drainable) drain(now sim.Time) string {
	const hour = 3600 * sim.Second
	for range drainRounds {
		for _, call := range slices.Sorted(maps.Keys(d.calls)) {
			d.Step(now, &sim.Event{Kind: sim.CallFailed, Msg: sim.Message{Kind: sim.MsgCall, Call: call}}, nil)
		}
		now += hour
		d.Step(now, &sim.Event{Kind: sim.Tick}, nil)
	}
	d.drained = true

	if inspector, ok := d.Server.(host.Inspector); ok {
		return inspector.Goroutines()
	}
	return ""
}

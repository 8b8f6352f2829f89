package explain

// This file explains a run from its events and the source code alone, as soon as the grader keeps its outcome.

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/explain/internal/scan"
	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/source/callgraph"
)

// Watch returns a copy of p whose runs are explained. Each failure gets its events and hints, and a cause if that shows
// without a second run. [Failures] can add more. Closing either program closes both.
func Watch(p *grader.Program) *grader.Program {
	rpcLines := sync.OnceValue(func() map[string]string { return scan.RPCLines(p.Sources()) })
	return p.WithWatcher(func(p *grader.Program, t *script.Test) grader.Watcher {
		return &watcher{Timeline: timeline.For(p, t), program: p, test: t, rpcLines: rpcLines}
	})
}

// Build is like [grader.Build], for a program whose runs are explained (see [Watch]).
func Build(ctx context.Context, lab *grader.Lab, src submission.Source, o build.Options) (*grader.Program, error) {
	p, err := grader.Build(ctx, lab, src, o)
	if err != nil {
		return nil, err
	}
	return Watch(p), nil
}

// A watcher keeps the events of one simulation.
type watcher struct {
	*timeline.Timeline
	program  *grader.Program
	test     *script.Test
	rpcLines func() map[string]string // the result of scan.RPCLines
}

// Explain implements grader.Watcher.
func (w *watcher) Explain(run *grader.RunResult, f *grader.Failure, s *grader.Simulation) {
	if f != nil {
		add(w.program.Lab(), f, w.examine(f.Violation, s))
		return
	}

	for i, v := range s.Harmless {
		if v.Stack != "" && findsCauses(w.program.Lab()) {
			// A passing run has no place for the note about a failed analysis.
			new(diagnosis.Findings).Guard(func() { run.Harmless[i].Cause = w.causeOfHarmless(v).Stored() })
		}
	}
}

// examine returns the findings about a failed run. If the lab gives no hints, they are only facts.
func (w *watcher) examine(violation grader.Violation, s *grader.Simulation) (found diagnosis.Findings) {
	lab, messages := w.program.Lab(), timeline.MessagesOf(w.program)
	v := s.Violation
	found.Facts = w.collectFacts(v, messages)
	found.Timeline = new(timeline.Explanation)

	if stall := w.StallBehind(v, messages); stall != nil && lab.Hints != 0 {
		// The verdict stays, but the rest explains the stall. The stack only shows who did the work for its retries.
		v = stall
		found.Facts.Code, found.Facts.Stack = "", ""
		found.Note(diagnosis.Note{Text: stall.Message, IsKey: true})
	}
	if v.OperationID != 0 {
		found.Facts.StuckOperation, found.Facts.StuckSince = v.OperationID, w.LastDisturbance(v.OperationID)
	}

	f := &grader.Failure{Violation: violation, Facts: found.Facts}
	found.Guard(func() {
		if lab.Hints != 0 {
			w.readEvents(&found, v, s, messages)
			found.Facts.Activity = w.findWaits(f, found.Timeline.Stuck, s)
		}
		if findsCauses(lab) {
			w.findEvidentCauses(&found, f, s)
		}
	})
	found.Note(w.describeRun(f, s)...)
	return found
}

func (w *watcher) collectFacts(v *check.Violation, messages *timeline.Messages) grader.Facts {
	stack, ended := v.Stack, w.Ended(v.Server)
	switch {
	case v.Property == check.NoPanic && !ended:
		// The server panicked but has not exited, so the stack comes from a goroutine dump and must still be trimmed.
		stack = host.TrimStack(stack)
	case v.Property == check.NoDeadlock:
		// The stack lists all goroutines of the deadlocked server.
		stack = host.Dump([]byte(stack))
	}
	return grader.Facts{
		Code: w.program.FirstStudentLine(v.Stack), Stack: w.program.StudentStack(stack), Ended: ended,
		Events: w.Log(v, messages), Prints: w.Prints(v.Time, v.Server, v.Stack),
	}
}

// readEvents selects the events that led to the violation v, and compares them with the student's source code.
func (w *watcher) readEvents(
	found *diagnosis.Findings, v *check.Violation, s *grader.Simulation, messages *timeline.Messages,
) {
	p := w.program
	found.Timeline = w.Timeline.Explain(v, messages, p.MessageSchema())
	if len(p.Sources()) > 0 {
		run := diagnosis.NewFailedRun(w.setting(v, messages))
		found.Unwritten = run.Unwritten()
		if isService(p) {
			found.Timeline = new(run.FitHints(*found.Timeline, exceededAmount(s.Budgets)))
			found.Evident = run.Evident(*found.Timeline)
		}
	}
	found.RPCHint = w.locateRPC(found.Timeline)

	for _, text := range found.Timeline.Evidence {
		found.Note(diagnosis.Note{Text: text})
	}
	// A test may check its history long after the operations. The last pauses then have nothing to do with them.
	if v.History == nil || slices.ContainsFunc(v.History, func(o check.Operation) bool { return o.Return == v.Time }) {
		for _, text := range w.DescribeFreeze(v) {
			found.Note(diagnosis.Note{Text: text})
		}
		for _, text := range w.DescribePauses(v, p.FirstStudentLine) {
			found.Note(diagnosis.Note{Text: text, HasLine: true})
		}
	}
}

func (w *watcher) setting(v *check.Violation, messages *timeline.Messages) diagnosis.Setting {
	p, t := w.program, w.test
	s := diagnosis.Setting{
		Violation: v, Timeline: w.Timeline, Messages: messages, Schema: p.MessageSchema(),
		Servers: t.Servers, Clients: t.Clients, Service: isService(p), Snapshots: t.Config.MaxRaftState > 0,
		Adapter: p.Lab().CustomAdapter(),
	}
	for _, f := range p.Sources() {
		s.Files = append(s.Files, callgraph.File{Path: f.Path, Data: f.Data})
	}
	return s
}

// exceededAmount returns the measurement that failed a run, or 0.
func exceededAmount(budgets []script.Measurement) int {
	if i := slices.IndexFunc(budgets, failsRun); i >= 0 {
		return int(budgets[i].Used)
	}
	return 0
}

func failsRun(m script.Measurement) bool { return m.Advice == "" && m.Used > m.Limit }

// locateRPC returns a hint that points to the caller or the handler of the RPC in the explanation. It is empty if there
// is no such RPC, or if its line is unknown.
func (w *watcher) locateRPC(x *timeline.Explanation) i18n.Text {
	if x.Method == "" {
		return i18n.Text{}
	}
	if at := w.rpcLines()["call "+x.Method]; at != "" && x.Caller {
		return i18n.Sprintf("See the code that calls %s: %s", "请看调用 %s 的代码：%s", x.Method, at)
	}
	if at := w.rpcLines()[x.Method]; at != "" && !x.Caller {
		return i18n.Sprintf("See the handler of %s: %s", "请看 %s 的处理函数：%s", x.Method, at)
	}
	return i18n.Text{}
}

// findEvidentCauses looks for the causes that a stack trace, a warning of labgob or a broken rule shows.
func (w *watcher) findEvidentCauses(found *diagnosis.Findings, f *grader.Failure, s *grader.Simulation) {
	code := sync.OnceValue(func() *exectrace.Code { return tracer.Parse(w.program.Sources()) })
	switch broken := s.Violation.Property; {
	case broken == check.NoDeadlock:
		// Only an execution trace records who holds the lock.
	case broken == check.NoPanic && !f.Ended:
		// The server panicked but has not exited, so the time of the panic is unknown, and a cause needs a time. The line
		// of the panic is still in f.Code.
	case f.Kind == check.Fault:
		found.InStack = diagnosis.Stopped(code(), broken, f.Stack, f.Server, f.Time)
	case f.Kind != check.Budget:
		for _, warning := range w.Warnings(f.Time) {
			found.Unexported = cmp.Or(found.Unexported, diagnosis.Unexported(code(), warning.Text, warning.Server, warning.Time))
		}
		found.Observed = diagnosis.Observed(s.WrongSteps, broken, w.RestartedSince)
	}
}

// causeOfHarmless returns the cause that the stack trace of a harmless violation shows, or nil.
func (w *watcher) causeOfHarmless(v *check.Violation) *diagnosis.Cause {
	p := w.program
	if v.Property == check.StartReturns {
		return nil // v.Stack lists all goroutines of the server, and not the one that is at fault
	}
	return diagnosis.Stopped(tracer.Parse(p.Sources()), v.Property, p.StudentStack(v.Stack), v.Server, v.Time)
}

// findWaits returns an Activity for each node that is stuck in a stall or a deadlock. For a server, it lists the lines at
// which its goroutines are blocked.
func (w *watcher) findWaits(f *grader.Failure, stuck timeline.Stuck, s *grader.Simulation) (nodes []grader.Activity) {
	dumps := s.Dumps
	if isDeadlock(f) {
		stuck = timeline.Stuck{Server: f.Server, Client: -1, Peer: -1, Since: f.Time}
		dumps = map[int]string{f.Server: s.Violation.Stack}
	} else if diagnosis.ExplainedKind(f) != check.Liveness {
		return nil
	}

	sources := w.program.Sources()
	if isService(w.program) && diagnosis.ExplainedProperty(f) == check.ClientProgress {
		sources = tracer.WithoutRaft(sources)
	}
	if len(sources) == 0 {
		return nil
	}
	code := tracer.Parse(sources)
	server := func(node, peer int) grader.Activity {
		waits := activity.Waits(code, host.Dump([]byte(dumps[node])))
		return grader.Activity{Node: node, Peer: peer, Since: stuck.Since, Waits: waits}
	}

	if stuck.Server >= 0 {
		nodes = append(nodes, server(stuck.Server, stuck.Peer))
	}
	if stuck.Client >= 0 {
		nodes = append(nodes, grader.Activity{Node: stuck.Client, Peer: stuck.Server, Since: stuck.Since})
	}
	if stuck.ClientFirst {
		slices.Reverse(nodes)
	}
	if stuck.Leader != nil {
		nodes = slices.Insert(nodes, 0, server(*stuck.Leader, -1))
	}
	return nodes
}

// describeRun returns notes about what the grader itself saw in a failed run, and about the repetitions that it made.
func (w *watcher) describeRun(f *grader.Failure, s *grader.Simulation) (notes []diagnosis.Note) {
	if f.Kind == check.Liveness {
		for _, stack := range s.Busy {
			notes = append(notes, diagnosis.Note{Text: i18n.Sprintf(
				"The loop at %s runs again and again without a pause.",
				"%s 处的循环反复运行，从不停歇。", w.program.FirstStudentLine(stack))})
		}
	}
	notes = append(notes, diagnosis.Note{Text: s.DecodeError, IsKey: true})
	if s.Struck != nil {
		notes = append(notes, diagnosis.Note{Text: targetedFaultNote(s.Struck), IsFirst: true})
	}
	if s.Consequence != nil {
		notes = append(notes, diagnosis.Note{Text: consequenceNote(s.Consequence), IsKey: true})
	}
	if s.PassesAlone {
		notes = append(notes, diagnosis.Note{Text: i18n.New(
			"The test tries one fault per round. This round passes on a fresh cluster, so the earlier rounds or the timing matter too.",
			"这个测试每一轮尝试一种故障。这一轮在全新的集群上能通过，所以之前的各轮或时序也有影响。")})
	}
	return notes
}

// targetedFaultNote explains to the student why the run contains faults that are not in the test.
func targetedFaultNote(step *grader.WrongStep) i18n.Text {
	return i18n.Sprintf(
		"The run passed with the test's own faults. But server %d broke a rule of Raft at %.3f s, so grade repeated "+
			"the run, and added faults such as a crash right after that.",
		"在测试本身的故障下，这次运行通过了。但服务器 %d 在 %.3f 秒违反了 Raft 的规则，因此 grade 重复了这次运行，并紧接着加入了崩溃之类的故障。",
		step.Server, float64(step.Time)/float64(sim.Second))
}

// consequenceNote explains why a test with `like` fails, although its report shows a violation that the course's
// tester cannot see. f is the failure that follows when the run continues.
func consequenceNote(f *grader.Violation) i18n.Text {
	return i18n.Sprintf(
		"The course's tester cannot see this violation, but it can see the failure that follows: %v",
		"课程的测试程序看不到这次违规，但能看到随后出现的失败：%v", f.Message)
}

package diagnosis

// This file explains why a handler never gets its result. service_log.go tells what became of its command.

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/sim"
)

var (
	resultMissed = &rule{
		name:  "result-missed",
		title: title{en: "A result doesn't reach the waiting handler", zh: "结果没有交给正在等待的处理函数"},
		hint: i18n.New(
			"The goroutine that reads applyCh must pass each result, also of a duplicate, to the handler that waits for it. "+
				"It must not look for that handler before it has registered its index.",
			"读取 applyCh 的 goroutine 必须把每个结果（包括重复请求的结果）交给等待它的处理函数。在处理函数登记索引之前，不能去查找它。"),
	}
	submitWaits = &rule{
		name:  "submit-waits",
		title: title{en: "A handler keeps waiting after a change of leader", zh: "领导者变更后处理函数仍在等待"},
		hint: i18n.New(
			"After a change of leader, nothing may ever arrive at the index that a handler waits for. While it waits, check "+
				"GetState regularly, and return ErrWrongLeader when the term has changed.",
			"领导者变更后，处理函数等待的那个索引上可能永远不会有条目到来。等待期间要定期检查 GetState，任期变了就返回 ErrWrongLeader。"),
	}
)

// minHandlerWait is how long a handler must miss an event to count as stuck.
const minHandlerWait = 500 * sim.Millisecond

// FindStuckHandler returns a cause if the trace shows why the handlers on the stuck server get no results. Otherwise it
// returns nil.
func FindStuckHandler(t *exectrace.Trace, stuck grader.Activity, s ServiceSymptom) *Cause {
	r := newServiceRun(t, s)
	if c := r.explainBy(applierStops); c != nil {
		return c
	}

	all := slices.DeleteFunc(slices.Clone(r.proposals), func(p *proposal) bool { return !p.isByLeader(stuck.Node) })
	retries := slices.DeleteFunc(slices.Clone(all), func(p *proposal) bool {
		return !slices.ContainsFunc(r.operations, func(o *clientOp) bool {
			isStuck := o.node == stuck.Peer && o.end < 0
			return isStuck && o.begin < p.start && p.isFor(o)
		})
	})
	for _, p := range all {
		if r.Time(p.start) < stuck.Since || !r.stillWaits(p) {
			continue
		}
		// A clerk with a timeout leaves one waiting handler behind for each retry. The stall begins with the first.
		if first := slices.IndexFunc(retries, r.missesResult); first >= 0 && r.missesResult(p) {
			p = retries[first]
		}
		if c := r.explainWait(p); c != nil {
			return c
		}
	}
	return r.explainTimeouts(retries)
}

// hasRunFor reports whether a server has been able to run for the given time since its trace position `at`.
func (r *serviceRun) hasRunFor(at int, age sim.Time) bool {
	return at >= 0 && r.End-r.Time(at) >= age && !r.WasFrozen(int(r.Marks[at].Server), r.End-age, r.End)
}

// missesResult reports whether p's handler still waits, long after its entry was delivered, and has received nothing
// for that entry.
func (r *serviceRun) missesResult(p *proposal) bool {
	if p.delivery == nil || !r.hasRunFor(p.delivery.At, minHandlerWait) || !r.stillWaits(p) {
		return false
	}
	wakeup, source := r.findWakeup(p)
	mayBeResult := source == p.delivery || (source == nil && wakeup >= p.delivery.At)
	return r.isInFirstWait(p.start) && !(mayBeResult && r.GoroutineAt(p.start).Last > wakeup)
}

// findFinalWait returns the statement in which the goroutine at a trace position waits when the trace ends, or -1 if
// it does anything else, such as taking a lock or calling an RPC.
func (r *serviceRun) findFinalWait(member int) int {
	return r.FindInBlock(r.GoroutineAt(member).Last, func(s *statement) bool {
		return s.Receives() || s.Call("Wait", "Sleep") != nil
	})
}

// isInFirstWait reports whether a goroutine ends the trace in the first wait that it has reached since it called Start.
// If it has finished an earlier wait, it may have its result already. The trace can't rule that out, because it doesn't
// show a result that arrives through a sync.Cond, a closed channel or polling.
func (r *serviceRun) isInFirstWait(start int) bool {
	wait := r.Statement(r.findFinalWait(start))
	if wait == nil {
		return false
	}

	// One loop may wait in several statements, such as a select and a Sleep.
	whole := wait.Node
	for s := wait; s != nil; s = s.Parent {
		if exectrace.IsLoop(s.Node) {
			whole = s.Node
			break
		}
	}
	isOtherWait := func(s *statement) bool {
		waits := waitsForSignal(s) || (s.Call("Sleep") != nil && s.InLoop())
		isElsewhere := s.Node.Pos() < whole.Pos() || s.Node.Pos() >= whole.End()
		return s.Call("Call") != nil || (waits && isElsewhere)
	}
	isOnlyPause := !waitsForSignal(wait) && whole == wait.Node
	return !isOnlyPause && r.LastInGoroutine(start, len(r.Marks), isOtherWait) <= start
}

// waitsForSignal reports whether s waits for another goroutine, and not just for some time to pass.
func waitsForSignal(s *statement) bool { return receivesData(s) || s.Call("Wait") != nil }

// receivesData reports whether s receives from a channel other than that of a timer.
func receivesData(s *statement) bool {
	return exectrace.Has(s, func(u *ast.UnaryExpr) bool {
		call, isCall := u.X.(*ast.CallExpr)
		isTimer := exectrace.Name(u.X) == ".C" || (isCall && exectrace.Callee(call) == "After")
		return u.Op == token.ARROW && !isTimer
	})
}

// explainWait returns the reason why p's handler still waits at the end, or nil.
func (r *serviceRun) explainWait(p *proposal) *Cause {
	name := r.Statement(p.start).Function.Name.Name
	starts, waits := r.showAction(p.start), r.show(roleStillWaits, r.findFinalWait(p.start))
	if waits == nil {
		waits = r.show(i18n.Text{}, r.GoroutineAt(p.start).Last)
	}
	switch {
	case r.missesResult(p) && !r.distrustsRaft():
		return r.stallAt(p, resultMissed, sentence.New("misses-result",
			"Server %d calls Start in %s, and Raft delivers the entry, but %[2]s never gets the result.",
			"服务器 %d 在 %s 中调用了 Start，Raft 也交付了该条目，但 %[2]s 始终没有得到结果。", p.server, name), starts, r.showMissedResult(p))
	case r.hasRunFor(p.deposed, minHandlerWait):
		return r.stallAt(p, submitWaits, sentence.New("waits-while-deposed",
			"Server %d stops being the leader while %s waits, and %[2]s keeps waiting.",
			"%[2]s 等待期间，服务器 %[1]d 不再是领导者，而 %[2]s 仍在等待。", p.server, name), starts, waits)
	case p.deposed < 0 && r.hasRunFor(p.start, minRaftSilence) && r.isRaftSilent(p.server):
		return r.stallAt(p, raftSilent, sentence.New("handler-gets-nothing",
			"Server %d calls Start in %s and stays the leader, but Raft delivers nothing to its service in the last %d s.",
			"服务器 %d 在 %s 中调用了 Start，并且一直是领导者，但在最后 %d 秒里 Raft 没有向它的服务交付任何内容。",
			p.server, name, int(minRaftSilence/sim.Second)))
	}
	return nil
}

// explainTimeouts returns a cause if the handlers of the last retries all give up, well after their entries were
// delivered. In a sharded service it returns nil, because a group may refuse a shard in that way.
func (r *serviceRun) explainTimeouts(retries []*proposal) *Cause {
	const minRetries, minTimeout = 3, 50 * sim.Millisecond
	var missed []*proposal
	for _, p := range slices.Backward(retries) {
		c := r.answers[p.answered]
		if !c.isOfStuckClient() {
			continue
		}
		waitsOn := p.delivery != nil && r.Time(p.answered)-r.Time(p.delivery.At) >= minTimeout &&
			!r.WasFrozen(p.server, r.Time(p.delivery.At), r.Time(p.answered))
		if wakeup, _ := r.findWakeup(p); !waitsOn || wakeup >= 0 || r.hasResult(c) {
			break
		}
		missed = append(missed, p)
	}
	if len(missed) < minRetries || r.symptom.isSharded() || r.distrustsRaft() {
		return nil
	}

	p := missed[len(missed)-1]
	return r.stallAt(p, resultMissed, sentence.New("misses-result-and-gives-up",
		"Server %d calls Start in %s, and Raft delivers the entry, but %[2]s waits on and gives up. Each retry ends in the same way.",
		"服务器 %d 在 %s 中调用了 Start，Raft 也交付了该条目，但 %[2]s 继续等待，最后放弃。每次重试都是如此。",
		p.server, r.Statement(p.start).Function.Name.Name), r.showApplierDecision(p.delivery), r.showAction(p.start))
}

func (r *serviceRun) stallAt(p *proposal, rule *rule, what sentence.Sentence, lines ...[]Line) *Cause {
	cause := newCause(rule, grader.CauseStall, r.Time(p.start), p.server)
	cause.Step = r.StepAt(p.start)
	cause.say(what)
	cause.addLines(slices.Concat(lines...))
	return cause
}

// stillWaits reports whether a handler waits for p's command when the run ends. A background loop that calls Start
// never answers either, but it handles no request.
func (r *serviceRun) stillWaits(p *proposal) bool {
	if r.Full || p.again >= 0 || !r.isAlive(p.start) {
		return false
	}
	if r.GoroutineAt(p.start).Request != nil {
		return true // a handler ends with its answer
	}

	// A handler with a timeout may wait in a second goroutine, which calls Start only once. But a handler may also
	// start background work, which waits for no result.
	isEarlier := func(q *proposal) bool { return q.again == p.start }
	q, wait := r.RequestAt(p.start), r.Statement(r.findFinalWait(p.start))
	if q == nil || wait == nil || slices.ContainsFunc(r.proposals, isEarlier) {
		return false
	}
	return receivesData(wait) || (q.Answered < 0 && wait.Call("Wait") != nil)
}

// isAlive reports whether the goroutine that runs at a trace position still exists when the trace ends.
func (r *serviceRun) isAlive(at int) bool {
	m := r.Marks[at]
	return !r.crashesAfter(int(m.Server), at) && !r.Exited[m.Goroutine]
}

// isRaftSilent reports whether the student's Raft delivers nothing to a leader's waiting service at the end, although
// the leader hears from a majority of its group.
func (r *serviceRun) isRaftSilent(leader int) bool {
	from, size := r.Since(r.End-minRaftSilence), r.symptom.Servers/r.symptom.Groups
	heard := map[int]bool{leader: true}
	for at := from; at < len(r.Marks); at++ {
		if rec := r.Record(at); r.receivesAt(leader, at) && r.groupOf(rec.Peer) == r.groupOf(leader) {
			heard[rec.Peer] = true
		}
	}
	return !r.symptom.OnReference && 2*len(heard) > size && r.isApplierIdle(leader, from, len(r.Marks)-1)
}

// showMissedResult returns the line at which p's handler registered itself too late, or else the applier's last
// condition for p's entry.
func (r *serviceRun) showMissedResult(p *proposal) []Line {
	registers := r.findInGoroutine(r.findLatest(p.start, len(r.Marks)-1), (*statement).Stores)
	if registers > p.delivery.At {
		return r.show(i18n.New("runs only after the delivery", "在条目交付之后才运行"), registers)
	}
	return r.showApplierDecision(p.delivery)
}

// showApplierDecision returns the applier's last condition for a message, other than one about snapshots or Kill.
func (r *serviceRun) showApplierDecision(d *exectrace.Delivery) []Line {
	if d.Done < 0 {
		return r.showLast(r.findLatest(d.At, len(r.Marks)-1))
	}
	decides := func(s *statement) bool {
		names := append([]string{s.Function.Name.Name}, s.Names...)
		return is[*ast.IfStmt](s) && !s.InPrinter() && !slices.ContainsFunc(names, upkeepName.MatchString)
	}
	return r.show(i18n.Text{}, r.findInGoroutine(r.findLatest(d.At, d.Done), decides))
}

var upkeepName = regexp.MustCompile(`(?i)snapshot|raftstate|killed`)

package diagnosis

// This file explains how a handler got another request's result, or missed its own. A handler is a goroutine that calls
// Start for a request, and then waits for the result: an RPC handler, or Submit in package rsm.
//
// The execution trace has neither log indexes nor commands. But Raft delivers a leader's entries in the order of its
// calls of Start, so counting the calls and the deliveries pairs them.

import (
	"bytes"
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/activity"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/sim"
)

// A proposal is a leader's call of Start. Its fields are trace positions, or -1 if the event never happened.
type proposal struct {
	start     int
	delivered int // the service began to apply the entry, while the server was still the leader
	answered  int // the goroutine sent its reply
	deposed   int // the server's leadership ended
}

// proposalsOf returns the calls of Start that a server made as a leader, in order.
func (r *serviceRun) proposalsOf(server int) (all []*proposal) {
	var (
		leads      uint64      // the term that the server leads, or 0
		inTerm     []*proposal // the calls in that term
		deliveries []int
		receiving  bool // the applier has begun a receive, and hasn't looked at the message yet
	)
	unanswered := map[int32]*proposal{} // by goroutine
	inStart := map[int32]bool{}         // a statement appears again in the trace when its call returns

	for at, m := range r.Marks {
		switch rec, s := r.Record(at), r.Statement(at); {
		case int(m.Server) != server:
		case rec != nil && ledTerm(rec, leads) != leads:
			pairDeliveries(inTerm, deliveries, at)
			leads, inTerm, deliveries = ledTerm(rec, leads), nil, nil
		case rec != nil && isAnswer(rec) && unanswered[m.Goroutine] != nil:
			unanswered[m.Goroutine].answered = at
			delete(unanswered, m.Goroutine)
			delete(inStart, m.Goroutine)
		case s == nil:
		case r.isApplyReceive(s):
			receiving = true
		case receiving && s.Uses("Command", "CommandValid", "CommandIndex"):
			receiving = false
			deliveries = append(deliveries, at)
		case s.Call("Start") != nil && leads != 0 && !inStart[m.Goroutine]:
			p := &proposal{start: at, delivered: -1, answered: -1}
			all, inTerm = append(all, p), append(inTerm, p)
			unanswered[m.Goroutine], inStart[m.Goroutine] = p, true
		case isWait(s) || isLoop(s.Node):
			delete(inStart, m.Goroutine)
		}
	}
	pairDeliveries(inTerm, deliveries, -1)
	return all
}

// wasAccepted reports whether a leader called Start for an RPC that it answered.
func (r *serviceRun) wasAccepted(c *try) bool {
	return slices.ContainsFunc(r.proposalsOf(c.Peer), func(p *proposal) bool { return p.answered == c.answered })
}

// ledTerm returns the term that a server leads after the event rec, or 0. It led the term `before` until then.
func ledTerm(rec *sim.Record, before uint64) uint64 {
	switch {
	case rec.Kind == sim.RecObserve && rec.Status.Role == sim.Leader:
		return rec.Status.Term
	case rec.Kind == sim.RecObserve, rec.Kind == sim.RecCrash:
		return 0
	}
	return before
}

// isAnswer reports whether rec returns a result to the test, or replies to an RPC other than Raft's.
func isAnswer(rec *sim.Record) bool {
	return rec.Kind == sim.RecRespond || (rec.Kind == sim.RecSend && isReply(rec) && !strings.HasPrefix(rec.Name, "Raft."))
}

// pairDeliveries completes the proposals of one term. The entries of earlier terms are delivered first. No entry is
// delivered before its Start, so it skips as many deliveries as that requires.
func pairDeliveries(inTerm []*proposal, deliveries []int, deposed int) {
	older := max(0, len(deliveries)-len(inTerm))
	for i, p := range inTerm {
		before, _ := slices.BinarySearch(deliveries, p.start)
		older = max(older, before-i)
	}
	for i, p := range inTerm {
		p.deposed = deposed
		if older+i < len(deliveries) {
			p.delivered = deliveries[older+i]
		}
	}
}

// foreignResult detects a wrong result that a handler took from another entry than its own.
var foreignResult = &rule{
	name: "foreign-result",
	hint: i18n.New(
		"The entry that wakes a handler can be another operation. Compare both its index and an ID that is unique across "+
			"clients and restarts. If the index has another ID, the handler must return ErrWrongLeader.",
		"唤醒处理函数的条目可能是另一个操作。要同时比较它的索引，以及一个跨客户端、跨重启都唯一的 ID。如果该索引上的 ID 不同，处理函数必须返回 ErrWrongLeader。"),
	checkService: func(r serviceContext) *finding {
		for _, answered := range r.suspectAnswers() {
			server := int(r.Marks[answered].Server)
			all := r.proposalsOf(server)
			i := slices.IndexFunc(all, func(p *proposal) bool { return p.answered == answered })
			if i < 0 {
				continue
			}

			p, name := all[i], r.Statement(all[i].start).Function.Name.Name
			if 0 <= p.deposed && r.Time(p.deposed) <= r.Time(answered) {
				return r.newFinding(answered, i18n.Sprintf(
					"Server %d stops being the leader while %s waits, and then %[2]s still returns a result.",
					"%[2]s 等待期间，服务器 %[1]d 不再是领导者，之后 %[2]s 却仍然返回了结果。", server, name), r.showHandover(p))
			}
			if i+1 < len(all) && r.takesResultOf(all[i+1], p) {
				i++
				p, name = all[i], r.Statement(all[i].start).Function.Name.Name
			}
			if r.wakesEarly(p) && r.isCountedWell(all[:i], p) {
				return r.newFinding(p.answered, i18n.Sprintf(
					"On server %d, %s is woken before Raft delivers its entry, so it returns another result than its own.",
					"在服务器 %d 上，Raft 还没有交付 %s 的条目，它就被唤醒了，所以返回的不是它自己的结果。", server, name), r.showHandover(p))
			}
		}
		return nil
	},
}

// findWakeup returns the last statement that can have woken p's handler, or -1.
func (r *serviceRun) findWakeup(p *proposal) int {
	return r.Last(int(r.Marks[p.start].Server), p.start, p.answered, func(s *statement) bool {
		triesToSend := is[*ast.SelectStmt](s) && !isWait(s)
		return is[*ast.SendStmt](s) || triesToSend || s.Call("close", "Signal", "Broadcast") != nil
	})
}

// wakesEarly reports whether p's handler answered before its entry was delivered, or had its result by then.
func (r *serviceRun) wakesEarly(p *proposal) bool {
	if p.delivered < 0 || p.answered < p.delivered {
		return p.answered >= 0
	}
	woken := r.findWakeup(p)
	return 0 <= woken && woken < p.delivered && r.Marks[woken].Goroutine == r.Marks[p.delivered].Goroutine
}

// takesResultOf reports whether p's entry woke the handler of the next proposal, while p's own handler kept waiting.
// The clerk must have accepted that answer, or it could be a timeout.
func (r *serviceRun) takesResultOf(next, p *proposal) bool {
	isAccepted := func(o *clientOp) bool {
		c := o.answeredTry()
		return c != nil && c.answered == next.answered && !r.hasCopy(o)
	}
	return p.delivered >= 0 && slices.ContainsFunc(r.operations, isAccepted) &&
		slices.IsSorted([]int{p.delivered, r.findWakeup(next), next.delivered, r.findWakeup(p)})
}

// isCountedWell reports whether the proposals before p support the conclusion that p was answered early. A miscounted
// call or delivery would make the previous proposal look early too. And concurrent calls of Start may enter the log in
// either order.
func (r *serviceRun) isCountedWell(earlier []*proposal, p *proposal) bool {
	return !slices.ContainsFunc(earlier, func(q *proposal) bool {
		looksEarly := q == earlier[len(earlier)-1] && r.wakesEarly(q)
		isInStart := q.delivered > p.start && r.findLatest(q.start, p.start) == q.start
		return q.deposed == p.deposed && (looksEarly || isInStart)
	})
}

// suspectAnswers returns the trace positions of the replies that may have carried a wrong result.
func (r *serviceRun) suspectAnswers() (list []int) {
	if len(r.operations) == 0 && !r.Full && r.symptom.Property != check.ClientProgress {
		// A test of package rsm fails at the last Submit that returns OK.
		for at := range slices.Backward(r.Marks) {
			rec := r.Record(at)
			succeeds := rec != nil && rec.Kind == sim.RecRespond && bytes.Contains(rec.Data, []byte("OK"))
			if succeeds && operationNames[r.Record(r.findRecord(sim.RecRequest, rec.ID)).Name] != "" {
				return []int{at}
			}
		}
	}

	for _, o := range slices.Concat(r.suspects, r.lastWriteOfKey()) {
		c := o.answeredTry()
		switch {
		case c == nil || o.isLockOp():
		case !o.claimsWrite() && r.hasCopy(o): // a retry may rightly get the result of an earlier copy
		case o.value != "" && r.wasStored(o): // the write has rightly succeeded
		default:
			list = append(list, c.answered)
		}
	}
	return list
}

// claimsWrite reports whether o is a write that has returned without an error.
func (o *clientOp) claimsWrite() bool {
	return o.value != "" && o.end >= 0 && !strings.Contains(strings.Join(o.result, " "), "Err")
}

// hasCopy reports whether a request other than the answered one may have put o into the log.
func (r *serviceRun) hasCopy(o *clientOp) bool {
	answered := o.answeredTry()
	return slices.ContainsFunc(o.tries, func(c *try) bool {
		return c != answered && c.arrived >= 0 && (c.answered < 0 || r.wasAccepted(c))
	})
}

// lastWriteOfKey applies if a test's script rejects a read. Such a failure lists no operations, so this returns
// the write to that key that returned last. It returns nil if the trace shows no values for the key, as in a sync.Map.
func (r *serviceRun) lastWriteOfKey() []*clientOp {
	if r.symptom.History != nil || len(r.suspects) == 0 {
		return nil
	}
	writes := slices.DeleteFunc(slices.Clone(r.operations), func(o *clientOp) bool {
		return o.key != r.suspects[0].key || !o.claimsWrite()
	})
	if len(writes) == 0 || !r.wasStored(writes[0]) {
		return nil
	}
	return []*clientOp{slices.MaxFunc(writes, func(a, b *clientOp) int { return a.end - b.end })}
}

// wasStored reports whether any server ever has the value of o under its key.
func (r *serviceRun) wasStored(o *clientOp) (found bool) {
	key := exectrace.Step{Kind: exectrace.Key, Name: o.key}
	for _, s := range r.States() {
		exectrace.Compare(s.Previous, s.Value, func(p exectrace.Path, _, v *exectrace.Value) bool {
			found = found || (v != nil && strings.Contains(v.Text, o.value) && slices.Contains(p, key))
			return !found
		})
	}
	return found
}

// showHandover returns the lines that passed a result to p's handler, and the handler's last line.
func (r *serviceRun) showHandover(p *proposal) []Line {
	send := r.findWakeup(p)
	last := r.findInGoroutine(p.answered, inFunction(r.Statement(p.start).Function.Name.Name))
	return slices.Concat(r.show(roleCondition, send, r.findGuard(send)), r.showAction(last))
}

var (
	resultMissed = &rule{name: "result-missed", hint: i18n.New(
		"The goroutine that reads applyCh must pass each result, also of a duplicate, to the handler that waits for it. "+
			"It must not look for that handler before it has registered its index.",
		"读取 applyCh 的 goroutine 必须把每个结果（包括重复请求的结果）交给等待它的处理函数。在处理函数登记索引之前，不能去查找它。")}
	submitWaits = &rule{name: "submit-waits", hint: i18n.New(
		"After a change of leader, nothing may ever arrive at the index that a handler waits for. While it waits, check "+
			"GetState regularly, and return ErrWrongLeader when the term has changed.",
		"领导者变更后，处理函数等待的那个索引上可能永远不会有条目到来。等待期间要定期检查 GetState，任期变了就返回 ErrWrongLeader。")}
)

// minHandlerWait is how long a handler must miss an event to count as stuck.
const minHandlerWait = 500 * sim.Millisecond

// FindStuckHandler returns a cause if a handler on the stuck server still waits at the end of the trace, and the trace
// shows why. Otherwise it returns nil.
func FindStuckHandler(t *exectrace.Trace, stuck activity.Activity, s ServiceSymptom) *Cause {
	r, server, end := newServiceRun(t, s), stuck.Node, len(t.Marks)-1
	isOld := func(at int, age sim.Time) bool { return at >= 0 && r.End-r.Time(at) >= age }
	all := r.proposalsOf(server)
	// If Raft has skipped an entry, the pairs are wrong, and the last proposals lack their deliveries.
	lacksDelivery := slices.ContainsFunc(all, func(p *proposal) bool {
		return p.deposed < 0 && p.delivered < 0 && isOld(p.start, sim.Second)
	})

	for _, p := range all {
		if p.answered >= 0 || r.Time(p.start) < stuck.Since || !r.isWaitingHandler(p) {
			continue
		}
		name := r.Statement(p.start).Function.Name.Name
		explain := func(rule *rule, what i18n.Text, lines ...[]Line) *Cause {
			cause := newCause(rule, kindStall, r.Time(p.start), server)
			cause.What = what
			cause.addLines(slices.Concat(lines...))
			return cause
		}
		starts := r.show(i18n.New("adds the entry", "加入条目"), p.start)
		waits := r.show(i18n.New("still waits", "仍在等待"), r.findLatest(p.start, end))

		switch {
		case isOld(p.deposed, minHandlerWait):
			return explain(submitWaits, i18n.Sprintf("Server %d stops being the leader while %s waits, and %[2]s keeps waiting.",
				"%[2]s 等待期间，服务器 %[1]d 不再是领导者，而 %[2]s 仍在等待。", server, name), starts, waits)
		case isOld(p.delivered, minHandlerWait) && !lacksDelivery:
			return explain(resultMissed, i18n.Sprintf(
				"Server %d calls Start in %s, and Raft delivers the entry, but %[2]s never gets the result.",
				"服务器 %d 在 %s 中调用了 Start，Raft 也交付了该条目，但 %[2]s 始终没有得到结果。", server, name), starts, r.showMissedResult(p), waits)
		case p.deposed < 0 && isOld(p.start, minRaftSilence) && r.isRaftSilent(server):
			return explain(raftSilent, i18n.Sprintf(
				"Server %d calls Start in %s and stays the leader, but Raft delivers nothing to its service in the last %d s.",
				"服务器 %d 在 %s 中调用了 Start，并且一直是领导者，但在最后 %d 秒里 Raft 没有向它的服务交付任何内容。",
				server, name, int(minRaftSilence/sim.Second)))
		}
	}
	return nil
}

// isWaitingHandler reports whether p's goroutine is still in a handler at the end. A background loop that calls Start
// never answers either, but it has no parameters.
func (r *serviceRun) isWaitingHandler(p *proposal) bool {
	m := r.Marks[p.start]
	entry := r.Statement(slices.IndexFunc(r.Marks, func(other exectrace.Mark) bool {
		return other.Kind == exectrace.Ran && other.Goroutine == m.Goroutine
	})).Function
	last := r.Statement(r.findLatest(p.start, len(r.Marks)-1)).Function
	crashed := slices.ContainsFunc(r.servers[m.Server].crashes, func(at int) bool { return at > p.start })
	return entry.Name.IsExported() && entry.Type.Params.NumFields() > 0 && !crashed && !r.Exited[m.Goroutine] &&
		strings.Contains(r.Stacks[int(m.Server)], "."+last.Name.Name+"(")
}

// isRaftSilent reports whether the student's Raft delivers nothing to a leader's waiting service at the end, although
// the leader hears from a majority of its group.
func (r *serviceRun) isRaftSilent(leader int) bool {
	from, size := r.Since(r.End-minRaftSilence), r.symptom.Servers/r.symptom.Groups
	heard := map[int]bool{leader: true}
	for at := from; at < len(r.Marks); at++ {
		if rec := r.Record(at); rec != nil && rec.Kind == sim.RecReceive && rec.Node == leader && rec.Peer/size == leader/size {
			heard[rec.Peer] = true
		}
	}
	return !r.symptom.OnReference && 2*len(heard) > size && r.isApplierIdle(leader, from, len(r.Marks)-1)
}

// showMissedResult returns the line at which p's handler registered itself too late, or else the applier's last
// condition for p's entry.
func (r *serviceRun) showMissedResult(p *proposal) []Line {
	registers := r.findInGoroutine(r.findLatest(p.start, len(r.Marks)-1), (*statement).Stores)
	if registers > p.delivered {
		return r.show(i18n.New("runs only after the delivery", "在条目交付之后才运行"), registers)
	}
	next := r.findNext(int(r.Marks[p.start].Server), p.delivered, r.isApplyReceive)
	if next < 0 {
		return r.showLast(r.findLatest(p.delivered, len(r.Marks)-1))
	}
	return r.show(i18n.New("the applier's last test", "应用条目时的最后一个判断"), r.findInGoroutine(next, is[*ast.IfStmt]))
}

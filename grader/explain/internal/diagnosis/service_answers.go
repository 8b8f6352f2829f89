package diagnosis

// This file checks the law that a handler reports success only after Raft has delivered its command.
//
// A handler that doesn't call Start is not examined. It may answer from the table of duplicates, read outside the log,
// or leave its request to a goroutine that proposes batches.

import (
	"bytes"
	"go/ast"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/sim"
)

// A falseAnswer is a handler's report of success that doesn't rest on its own command.
type falseAnswer struct {
	*proposal
	early   bool                // no copy of the command had been delivered
	lost    bool                // none is ever delivered
	wakeup  int                 // the send that woke the handler, or -1
	foreign *exectrace.Delivery // the entry with another command for which that send was made, or nil
}

// foreignResult detects a handler that takes another entry for its own.
var foreignResult = &rule{
	name:  "foreign-result",
	title: title{en: "A handler returns the result of another operation", zh: "处理函数返回了另一个操作的结果"},
	hint: i18n.New(
		"The entry that wakes a handler can be another operation. Compare both its index and an ID that is unique across "+
			"clients and restarts. If the index has another ID, the handler must return ErrWrongLeader.",
		"唤醒处理函数的条目可能是另一个操作。要同时比较它的索引，以及一个跨客户端、跨重启都唯一的 ID。如果该索引上的 ID 不同，处理函数必须返回 ErrWrongLeader。"),
	checkService: func(r serviceContext) *finding {
		a := r.falseAnswer()
		if a == nil || r.ignoresRefusal(a) {
			return nil
		}

		name, last := r.Statement(a.start).Function.Name.Name, r.lastDelivery(a.server, a.answered)
		returns := func() *place.Place { return r.placeOfResult(a.answered, r.Statement(a.start).Function) }
		wakes := func() *place.Place { return place.SendsOnChannel(r.Trace, a.wakeup) }
		// The grader sees a new role only at the end of the step, which may be after the answer.
		deposed := a.deposed >= 0 && r.Time(a.deposed) <= r.Time(a.answered)
		deliversOthers := last != nil && last.At > a.start
		switch {
		case a.early && deposed && deliversOthers:
			return r.newFinding(a.answered, sentence.New("returns-while-deposed",
				"Server %d stops being the leader while %s waits, and then %[2]s still returns a result. Raft has delivered other entries, but not its command.",
				"%[2]s 等待期间，服务器 %[1]d 不再是领导者，之后 %[2]s 却仍然返回了结果。Raft 交付了其他条目，但没有交付它的命令。",
				a.server, name), r.showHandover(a)).marking(returns)
		case a.foreign != nil:
			return r.newFinding(a.answered, sentence.New("woken-by-other-entry",
				"On server %d, %s is woken by the entry of another request, so it returns another result than its own.",
				"在服务器 %d 上，%s 被另一个请求的条目唤醒，所以返回的不是它自己的结果。",
				a.server, name), r.showHandover(a)).marking(wakes)
		}
		return nil
	},
}

// notAwaited detects any other handler that reports success too early.
var notAwaited = &rule{
	name:  "not-awaited",
	title: titleNotStarted,
	hint: i18n.New(
		"Start only proposes a command, and a change of leader can still discard it. Report success only after Raft has "+
			"delivered this very command. If the wait ends in any other way, the reply must make the sender try again.",
		"Start 只是提议一条命令，领导者变更仍可能使它被丢弃。只有 Raft 交付了这条命令本身，才能报告成功。如果等待以其他方式结束，回复必须让发送方重试。"),
	checkService: func(r serviceContext) *finding {
		a := r.falseAnswer()
		if a == nil || !a.early {
			return nil
		}

		lines := r.showHandover(a)
		if c := r.answers[a.answered]; c != nil && r.ignoresRefusal(a) {
			lines = r.showReplySource(c)
		}
		return r.newFinding(a.answered, sentence.New("succeeds-before-delivery",
			"Server %d calls Start for a request, and %s reports success although Raft has not delivered that command.",
			"服务器 %d 为一个请求调用了 Start。Raft 还没有交付这条命令，%s 就报告了成功。",
			a.server, r.Statement(r.findInGoroutine(a.answered, anything)).Function.Name.Name),
			lines).marking(r.placeOfAnswer(a.answered))
	},
}

// findFalseAnswer returns the first false answer that can have caused the failure, or nil. It prefers a lost command.
func (r *serviceRun) findFalseAnswer() (first *falseAnswer) {
	for _, p := range r.proposals {
		if !happensBefore(p.answered, r.failedAt()+1) || p.content == "" || !r.reportsSuccess(p) {
			continue
		}
		switch a := r.checkAnswer(p); {
		case a == nil || !r.canCauseFailure(a) || !r.knowsEntriesFor(p):
		case a.lost:
			return a
		case first == nil:
			first = a
		}
	}
	return first
}

// reportsSuccess reports whether p's handler answers with a result. For a clerk, only the reply that it uses counts.
func (r *serviceRun) reportsSuccess(p *proposal) bool {
	if rec := r.Record(p.answered); rec.Kind == sim.RecRespond {
		return bytes.Contains(rec.Data, []byte("OK")) // a test of package rsm has called Submit
	}
	c := r.answers[p.answered]
	if c == nil || !r.hasResult(c) {
		return false
	}
	// A command without the operation may be a no-op, for which the handler need not wait.
	o := c.operation
	return o == nil || (c.isAccepted() && p.isFor(o))
}

// checkAnswer returns nil if the answer of p's handler may rest on its command, or on a copy of it.
func (r *serviceRun) checkAnswer(p *proposal) *falseAnswer {
	a := &falseAnswer{proposal: p, early: true, lost: true}
	a.wakeup, a.foreign = r.findWakeup(p)
	credit := func(q *proposal) {
		if q.committed < 0 {
			return
		}
		a.lost, a.early = false, a.early && q.committed > p.answered
		if a.foreign != nil && q.committed <= a.foreign.At && q.content == r.contentAt(a.foreign) {
			a.foreign = nil
		}
	}

	credit(p)
	if a.early || a.foreign != nil {
		for _, q := range r.copiesOf(p) {
			credit(q)
		}
	}
	if !a.early && a.foreign == nil {
		return nil
	}
	return a
}

// contentAt returns the content that the entry of a delivered command had when its group first got it.
func (r *serviceRun) contentAt(d *exectrace.Delivery) string {
	return r.entries[slices.IndexFunc(r.entries, func(e *logEntry) bool { return slices.Contains(e.deliveries, d) })].content
}

// copiesOf returns the proposals that may be for the same request as p. A retry may rightly get the result of any of
// them. Their commands can differ, because a server may give each one a tag.
func (r *serviceRun) copiesOf(p *proposal) []*proposal {
	c := r.answers[p.answered]
	tries := slices.DeleteFunc(slices.Clone(r.tries), func(other *try) bool {
		return c == nil || other.Arrived < 0 || !r.repeats(c, other)
	})

	return slices.DeleteFunc(slices.Clone(r.proposals), func(q *proposal) bool {
		mayBeFor := func(t *try) bool {
			if handled := r.GoroutineAt(q.start).Request; handled != nil {
				return handled == t.Request
			}
			// A goroutine that proposes for the handlers doesn't tell which request a command is for.
			follows := t.Peer == q.server && t.Arrived < q.start && r.Time(q.start)-r.Time(t.Arrived) < minHandlerWait
			return follows && (t.operation == nil || q.carries(t.operation))
		}
		// An equal command from before the client's operation belongs to an earlier operation.
		isEqual := c != nil && q.content == p.content && (c.operation == nil || q.start > c.operation.begin)
		return q.answered != p.answered && !isEqual && !slices.ContainsFunc(tries, mayBeFor)
	})
}

// knowsEntriesFor reports whether p's entry would be recognized. It might not be if no deliveries are seen, or if the
// program changes a command after Start.
func (r *serviceRun) knowsEntriesFor(p *proposal) bool {
	return r.entries != nil && !slices.ContainsFunc(r.entries, func(e *logEntry) bool {
		at := e.deliveries[0].At
		arrivesMeanwhile := e.group == r.groupOf(p.server) && p.start < at && at < p.answered
		isUnknown := e.content != "" && r.proposed[e.content] == nil
		return arrivesMeanwhile && isUnknown
	})
}

// canCauseFailure reports whether a false answer concerns what went wrong in the run.
func (r *serviceRun) canCauseFailure(a *falseAnswer) bool {
	stalled := r.symptom.isStall()
	c := r.answers[a.answered]
	if c == nil {
		return !stalled
	}

	key, hasKey := r.failedKey()
	if o := c.operation; o != nil {
		damagesKey := r.mayDamage(o) && (a.lost || a.foreign != nil)
		concernsFailure := !hasKey || damagesKey || slices.Contains(r.suspects, o)
		// A server can't tell two operations apart if the clerks give them the same ID.
		return !stalled && concernsFailure && r.findTwin(o) == nil && !r.comesTrue(a, c)
	}

	// The request is from another group, or changes the configuration. Its sender may learn the outcome in another
	// way, and ask again. So the command has to be lost for good, and not just on its way when the trace ends.
	isOver := !a.byLeader || a.deposed >= 0
	readsOnly := strings.HasSuffix(c.Name, ".Query") || strings.HasSuffix(c.Name, ".Get")
	askedAgain := slices.ContainsFunc(r.tries, func(t *try) bool { return t.Sent > a.answered && r.repeats(c, t) })
	isLostForGood := a.lost && isOver && !askedAgain
	if !isLostForGood || readsOnly || c.Returned < 0 {
		return false
	}

	stores := func(key string) bool { return strings.Contains(a.content, "["+strconv.Quote(key)+"]") }
	if hasKey && !stalled {
		return stores(key)
	}
	// Between groups, the loss of a command without data may be harmless. It may only delete an old copy of a shard.
	fromGroup := c.Node < r.symptom.Servers
	return !fromGroup || slices.ContainsFunc(r.operations, func(o *clientOp) bool { return stores(o.key) })
}

// comesTrue reports whether a false answer confirms a write that can't fail, and that is committed before any later
// operation of the failure gets its answer. The clients then see the same as if the handler had waited.
func (r *serviceRun) comesTrue(a *falseAnswer, c *try) bool {
	o := c.operation
	cannotFail := o.name == "Append" || (o.name == "Put" && r.scalarIn(c.Record, "Version") == "")
	// A group may have lost the shard by the time that it applies the write.
	if !cannotFail || r.symptom.isSharded() || a.committed < 0 || r.suspects == nil || r.suspects[0] == o {
		return false
	}
	return !slices.ContainsFunc(r.suspects, func(other *clientOp) bool {
		answer := other.answeredTry()
		return other.begin > o.end && (answer == nil || answer.Answered < a.committed)
	})
}

// findWaitEnd returns the handler's last statement in the function that calls Start, apart from its cleaning up.
func (r *serviceRun) findWaitEnd(p *proposal) int {
	return r.findInGoroutine(p.answered, func(s *statement) bool {
		for outer := s; outer != nil; outer = outer.Parent {
			if is[*ast.DeferStmt](outer) || is[*ast.GoStmt](outer) {
				return false
			}
		}
		return s.Function == r.Statement(p.start).Function && s.Call("Lock", "Unlock", "delete", "close", "Stop") == nil
	})
}

// ignoresRefusal reports whether the code that waits has passed on an error such as ErrWrongLeader. The mistake is then
// in the code that makes the reply.
func (r *serviceRun) ignoresRefusal(a *falseAnswer) bool {
	refuses := func(s *statement) bool {
		passesOn := s != nil && (is[*ast.SendStmt](s) || is[*ast.ReturnStmt](s))
		return passesOn && slices.ContainsFunc(s.Names, func(name string) bool {
			return strings.Contains(name, "Err") && refusalName.MatchString(name)
		})
	}
	return refuses(r.Statement(a.wakeup)) || refuses(r.Statement(r.findWaitEnd(a.proposal)))
}

// showHandover returns the lines that passed a result to a handler, and those with which the handler accepted it.
func (r *serviceRun) showHandover(a *falseAnswer) []Line {
	end := r.findWaitEnd(a.proposal)
	if a.wakeup >= 0 {
		wakes := r.show(i18n.New("wakes the handler", "唤醒处理函数"), a.wakeup)
		accepts := r.findInGoroutine(a.answered, func(s *statement) bool {
			// A comparison of IDs reads a field of the result. A mere test for an error doesn't identify the entry.
			readsID := slices.ContainsFunc(s.Names, func(name string) bool { return name[0] == '.' && !errorName.MatchString(name) })
			comparesID := s.Tests && readsID && !s.Uses("OK")
			return comparesID && s.Function == r.Statement(a.start).Function
		})
		if accepts > a.wakeup {
			return append(r.showAction(accepts), wakes...)
		}
		return append(wakes, r.showWaitEnd(end)...)
	}

	// The function that waits may be a helper, whose caller fills in the reply.
	waiter, handler := r.Statement(a.start).Function, r.Statement(r.findInGoroutine(a.answered, anything)).Function
	fills := r.findInGoroutine(a.answered, func(s *statement) bool { return s.Function == handler && isReplyWrite(s) })
	if waiter != handler || fills < a.start {
		return append(r.showWaitEnd(end), r.showAction(firstFound(fills, a.start))...)
	}
	return r.showAction(fills, a.start)
}

// showWaitEnd returns the line at the result of findWaitEnd. If a select ends the function, that is the case that
// ended the wait. Otherwise the quoted path shows the case.
func (r *serviceRun) showWaitEnd(end int) []Line {
	if s := r.Statement(end); s != nil && is[*ast.SelectStmt](s) {
		if taken := r.cases().TakenLast(end); taken != nil {
			return []Line{r.showPart(i18n.New("ends the wait", "结束等待"), end, taken.Node.Pos())}
		}
	}
	return r.showAction(end)
}

// isReplyWrite reports whether s stores something through the second parameter of its function.
func isReplyWrite(s *statement) bool {
	parameters := s.Function.Type.Params.List
	hasReply := len(parameters) == 2 && len(parameters[1].Names) == 1
	return hasReply && s.Stores() && slices.Contains(s.Names, parameters[1].Names[0].Name)
}

package diagnosis

// This file follows an operation's result back to the reply that the clerk took for it. If no reply has a result, the
// earliest wrong step is the clerk's return, whatever the servers did. A try is one RPC of an operation.

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
)

// noReply detects a clerk that returns although it has received no reply, or only refusals.
var noReply = &rule{
	name:  "no-reply",
	title: titleNoReply,
	hint: i18n.New(
		"Without a reply, a clerk can't know whether its operation has happened. It keeps trying until a server answers.",
		"没有收到回复，客户端就无法知道操作是否已经执行。它必须不断重试，直到有服务器回复。"),
	checkService: func(r serviceContext) *finding {
		if r.symptom.isStall() && r.symptom.HasHistory {
			return nil // nothing links a return to a stall, and the history is about the operation that waits
		}
		for _, o := range slices.Concat(r.suspects, r.operations) {
			claimsResult := o.end >= 0 && !slices.Contains(o.result, "ErrMaybe")
			asksServer := o.tries != nil && !o.isLockOp() // a lock leaves that to its clerk
			if !asksServer || !claimsResult || !r.affectsSuspects(o) || r.guessesRight(o) {
				continue
			}

			if !r.gotReply(o) {
				f := r.newFinding(o.end, sentence.New("returns-before-reply",
					"Client %d returns from %s before any reply has arrived.",
					"客户端 %d 还没有收到任何回复，就从 %s 返回了。", o.client, o.name), r.showEarlyReturn(o))
				return f.marking(func() *place.Place { return place.Returns(r.Trace, r.findInOperation(o, anything)) })
			}
			if c := r.findAcceptedRefusal(o); c != nil && !r.symptom.isStall() {
				return r.blameReturnAfter(c)
			}
		}
		return nil
	},
}

// affectsSuspects reports whether o is involved in the failure, or is an earlier write that can have led to it. If the
// failure names no key, any operation counts.
func (r *serviceRun) affectsSuspects(o *clientOp) bool {
	if _, hasKey := r.failedKey(); !hasKey || slices.Contains(r.suspects, o) {
		return true
	}
	// If the history shows the step at which a value is lost, the writes of other values have no part in that.
	lost := r.symptom.LostValue
	return r.mayDamage(o) && o.begin < r.failedAt() && (lost == "" || strings.Contains(lost, o.value))
}

// guessesRight reports whether o is a write that returns without an error, and that a server has carried out by then.
// Waiting for that server's reply would have changed nothing.
func (r *serviceRun) guessesRight(o *clientOp) bool {
	isError := func(text string) bool { return strings.Contains(text, "Err") }
	succeeds := func(c *try) bool {
		return happensBefore(c.Answered, o.end) && r.hasResult(c) && !isError(r.scalarIn(r.Record(c.Answered), "Err"))
	}
	isPlainWrite := o.name == "Put" || o.name == "Append"
	return isPlainWrite && !slices.ContainsFunc(o.result, isError) && slices.ContainsFunc(r.triesForKey(o), succeeds)
}

// triesForKey returns the RPCs of an operation, without those that only fetch the configuration from group 0.
func (r *serviceRun) triesForKey(o *clientOp) []*try {
	return slices.DeleteFunc(slices.Clone(o.tries), func(c *try) bool {
		return r.symptom.isSharded() && r.groupOf(c.Peer) == 0
	})
}

// findAcceptedRefusal returns the RPC with the last reply that the finished operation o got, if that is a refusal. It
// returns nil if another reply may have a result, because a clerk may ask several servers at once.
func (r *serviceRun) findAcceptedRefusal(o *clientOp) (last *try) {
	for _, c := range r.triesForKey(o) {
		switch {
		case !happensBefore(c.Returned, o.end):
		case r.hasResult(c):
			return nil
		case last == nil || c.Returned > last.Returned:
			last = c
		}
	}

	// A clerk that sends a further request has not taken the replies before it for a result.
	mayBeTaken := func(c *try) bool {
		return happensBefore(c.Returned, o.end) && c.Returned > last.Sent && !r.isRefusal(c)
	}
	if last == nil || slices.ContainsFunc(r.triesForKey(o), mayBeTaken) {
		return nil
	}
	return last
}

// isRefusal reports whether a reply without a known result certainly has none. A service may have its own names for
// results, such as ErrDuplicate. So either the name must tell, or the handler must have given up its wait for Raft.
func (r *serviceRun) isRefusal(c *try) bool {
	status := r.statusOf(c)
	switch {
	case status.grants, status.text == r.usualStatus:
		return false // the clerk may rightly ignore the other fields, as in {WrongLeader:true Err:"OK"} for a duplicate
	case status.asksAgain:
		return true
	}
	isUnusual := status.text != "" && r.usualStatus != ""
	return isUnusual && slices.ContainsFunc(r.proposals, func(p *proposal) bool {
		if p.answered != c.Answered || p.content == "" || !r.knowsEntriesFor(p) {
			return false
		}
		a := r.checkAnswer(p)
		return a != nil && a.early
	})
}

// blameReturnAfter returns the finding for a clerk that returns after the refusal of c. It quotes the last condition that
// the clerk tested for that reply, and marks the return statement which follows.
func (r serviceContext) blameReturnAfter(c *try) *finding {
	o := c.operation
	status := r.statusOf(c)
	testsStatus := func(s *statement) bool { return s.Uses(status.fields...) }
	decision := firstFound(
		r.findBranch(o.node, c.Returned, o.end, testsStatus),
		r.findBranch(o.node, c.Returned, o.end, anything),
		r.findInOperation(o, anything))
	returns := r.findNext(o.node, max(decision, 0), func(s *statement) bool {
		return decision >= 0 && is[*ast.ReturnStmt](s) && s.Function == r.Statement(decision).Function
	})
	if returns > o.end {
		returns = -1 // the trace often lacks a plain return
	}

	f := r.newFinding(o.end, sentence.New("returns-after-refusal",
		"Client %d returns from %s after server %d's reply %s, instead of trying again.",
		"客户端 %[1]d 收到服务器 %[3]d 的回复 %[4]s 之后就从 %[2]s 返回了，而没有重试。",
		o.client, o.name, c.Peer, shortLine(status.String())), r.showAction(decision))
	f.hint = i18n.New(
		"A reply such as a timeout has no result: the operation may or may not have happened. A clerk returns only after "+
			"a reply with a result. After any other, it sends the same request again.",
		"超时之类的回复不带结果：操作可能执行了，也可能没有。clerk 只有收到带结果的回复才能返回。收到其他任何回复，都要重发同一个请求。")
	return f.marking(func() *place.Place { return place.Returns(r.Trace, returns) })
}

// showEarlyReturn returns the line at which a client decided to return from operation o without a reply.
func (r *serviceRun) showEarlyReturn(o *clientOp) []Line {
	sent := o.tries[len(o.tries)-1].Sent
	return r.showAction(firstFound(r.findBranch(o.node, sent, o.end, anything), r.findInGoroutine(sent, calling("Call"))))
}

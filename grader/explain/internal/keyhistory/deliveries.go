package keyhistory

// This file finds the code that a server ran when Raft delivered a command to it. The trace records each delivery with
// its command, so no statement has to be recognized by its name.

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
)

type delivery = exectrace.Delivery

// deliveryFor returns the delivery of the command that a request's handler passed to Start. It returns nil unless the
// handler's own server got that command before the reply.
func (r *run) deliveryFor(c *call) *delivery {
	if c.arrived < 0 || c.answered < 0 {
		return nil
	}
	for _, start := range slices.Backward(r.Log.Starts) {
		if !c.handling().has(start.At) || !r.inSameGoroutine(start.At, c.answered) {
			continue
		}
		for d := range r.deliveriesTo(c.request.Peer, between(start.At, c.answered)) {
			if delivers(d, start) {
				return d
			}
		}
	}
	return nil
}

// findProposal returns the call of Start that proposed the command which is being applied at a position, or nil.
func (s *scope) findProposal(at int) *exectrace.Start {
	for _, d := range slices.Backward(s.Log.Deliveries) {
		if d.Server != s.nodeAt(at) || d.At > at {
			continue
		}
		applied := s.applicationOf(d, at)
		if applied == nil || applied.Goroutine != s.Marks[at].Goroutine {
			continue // the message is still in a queue, or another goroutine has it
		}
		if happensBy(applied.Done, at-1) {
			return nil
		}

		for _, start := range slices.Backward(s.Log.Starts) {
			inGroup := s.groupOf(s.nodeAt(start.At)) == s.groupOf(d.Server)
			if inGroup && start.At < d.At && delivers(d, start) {
				return start
			}
		}
		return nil
	}
	return nil
}

// delivers reports whether d has the entry of a call of Start. The index isn't enough, because a new leader may have put
// another command there.
func delivers(d *delivery, start *exectrace.Start) bool {
	return d.Index == start.Index && isSameCommand(d.Command, start.Command)
}

// isSameCommand reports whether two commands are readable, and equal after encoding.
func isSameCommand(a, b *exectrace.Value) bool {
	return a != nil && b != nil && len(exectrace.EncodedDifferences(a, b)) == 0
}

// statementsAfter returns the statements that a delivery's goroutine ran until it was done, or until the position `to`.
func (r *run) statementsAfter(d *delivery, to int) []int {
	if d.Done >= 0 {
		to = min(to, d.Done)
	}
	return r.statementsBetween(d.Goroutine, d.At, to)
}

// applicationOf returns a delivery as the goroutine that applies it sees it, up to the position `to`. Usually, the
// receiver is the applier, and the result is d itself. If the receiver only passes the message on, the result is a copy
// of d with the goroutine that takes the message over, and with that goroutine's positions. It is nil if the trace shows
// no such goroutine.
func (s *scope) applicationOf(d *delivery, to int) *delivery {
	if !s.onlyPassesOn(d, to) {
		return d
	}
	if d.Takeover == nil || d.Takeover.At > to {
		return nil
	}

	taken := *d
	taken.Goroutine, taken.At, taken.Done = d.Takeover.Goroutine, d.Takeover.At, s.findEndOf(d.Takeover)
	if s.onlyPassesOn(&taken, to) {
		return nil
	}
	return &taken
}

// findEndOf returns the position at which a goroutine is done with a message that it has taken over, or -1. It is done
// when the loop around the takeover starts again, or when the goroutine ends.
func (r *run) findEndOf(t *exectrace.Takeover) int {
	inLoop := t.At
	for inLoop >= 0 && !r.Statement(inLoop).InLoop() {
		inLoop = r.findCaller(inLoop)
	}

	body, ran := r.Statement(inLoop), r.ran[t.Goroutine]
	next, _ := slices.BinarySearch(ran, t.At+1)
	for _, at := range ran[next:] {
		if s := r.Statement(at); body != nil && s.Function == body.Function && s.Node.Pos() < body.Node.Pos() {
			return at - 1
		}
	}
	if r.Exited[t.Goroutine] {
		return ran[len(ran)-1]
	}
	return -1
}

// onlyPassesOn reports whether the goroutine of d may only have given the message to another one by the position `to`.
func (s *scope) onlyPassesOn(d *delivery, to int) bool {
	// An applier sends and appends too, but it also looks at the service's state. The message isn't part of that state.
	isState := func(field string) bool { return s.Channels[field] != "ApplyMsg" }
	applies := func(st *statement) bool {
		testsState := decidesForService(st) && slices.ContainsFunc(s.stateFieldsOf(st), isState)
		return testsState || (s.usesScope(st) && !mayPassOn(st))
	}
	ran := s.statementsAfter(d, to)
	return s.find(ran, mayPassOn) >= 0 && s.find(ran, applies) < 0
}

// statementsFor returns the statements that applied a delivered command, up to the position `to`. It returns nil if
// the trace doesn't show which goroutine did that.
func (s *scope) statementsFor(d *delivery, to int) []int {
	if applied := s.applicationOf(d, to); applied != nil {
		return s.statementsAfter(applied, to)
	}
	return nil
}

// mayPassOn reports whether s can give a message to another goroutine, directly or through a queue.
func mayPassOn(s *statement) bool {
	return s.Sends() || is[*ast.GoStmt](s) || s.Call("append", "PushBack") != nil
}

// findFinalDecision returns the last decision that the applier made about a delivery. It returns nil unless the applier
// was done with the delivery at the position `at`, because an applier that waits for a lock hasn't decided anything yet.
func (s *scope) findFinalDecision(d *delivery, at int) []int {
	applied := s.applicationOf(d, at)
	if applied == nil || !happensBy(applied.Done, at) {
		return nil
	}
	return s.findLastDecision(s.statementsAfter(applied, at))
}

// isIn reports whether a delivered command has the key and the value of the write o. A short value could be there by
// chance, and so doesn't count.
func (o *operation) isIn(d *delivery) bool {
	var hasKey, hasValue bool
	d.Command.EachScalar(func(v *exectrace.Value) {
		hasKey = hasKey || strings.Contains(v.Text, o.key)
		hasValue = hasValue || strings.Contains(v.Text, o.value)
	})
	return o.isWrite && isRecognizable(o.value) && hasKey && hasValue
}

// isNeverDelivered reports whether Raft has delivered the write o to no server. As proof that the trace would show such
// a delivery, it requires the delivery of another write to the same key.
func (r *run) isNeverDelivered(o *operation) bool {
	isDelivered := func(w *operation) bool { return w.key == o.key && slices.ContainsFunc(r.Log.Deliveries, w.isIn) }
	isTraceable := isRecognizable(o.value) && !slices.ContainsFunc(r.Log.Deliveries, isUnreadable)
	return isTraceable && !isDelivered(o) && slices.ContainsFunc(r.operations, isDelivered)
}

// isUnreadable reports whether the trace lacks the content of a delivery, which may then be any command.
func isUnreadable(d *delivery) bool { return d.Command == nil && d.Snapshot == "" }

// deliveriesOfLost returns the deliveries of b.lost to the server that answers c, from its start until that answer.
func (b *builder) deliveriesOfLost(c *call) []*delivery {
	life := b.lifeAt(c.request.Peer, c.answered)
	if life == nil {
		return nil
	}
	all := slices.Collect(b.deliveriesTo(c.request.Peer, span{life.begin, c.answered}))
	return slices.DeleteFunc(all, func(d *delivery) bool { return !b.lost.isIn(d) })
}

// describeNoDelivery returns a sentence if the server that answers c has not got the lost write, or else nothing.
func (b *builder) describeNoDelivery(c *call) []i18n.Text {
	if b.lost == nil || !slices.ContainsFunc(b.Log.Deliveries, b.lost.isIn) || len(b.deliveriesOfLost(c)) > 0 {
		return nil
	}
	for d := range b.deliveriesTo(c.request.Peer, onward(0)) {
		if isUnreadable(d) {
			return nil // it may be the lost write
		}
	}
	return []i18n.Text{i18n.Sprintf("since its start, Raft has not delivered %s to it", "它启动以来，Raft 还没有向它交付 %s",
		shorten(b.lost.text, maxCall))}
}

// findDroppedWrite finds a write that the failing Get lacks, and that Raft delivered to the answering server without any
// effect on the key. The mistake is then in the code that handled the delivery, and not in the Get.
func (b *builder) findDroppedWrite() *finding {
	hasKey := func(v *version) bool {
		return slices.ContainsFunc(v.changed, func(x *variable) bool { return x.ofKey })
	}
	if b.lost == nil || !slices.ContainsFunc(slices.Concat(b.versions...), hasKey) {
		return nil // the service may keep its keys where the trace can't see them
	}
	answer := b.lastAnswer(b.failed)
	server, deliveries := answer.request.Peer, b.deliveriesOfLost(answer)
	if len(deliveries) == 0 {
		return nil
	}

	// A server is right to ignore a duplicate. A group is also right to refuse a write while it lacks the shard, and
	// the clerk then tries again, possibly in another group.
	d := deliveries[0]
	if b.isSharded() {
		d = deliveries[len(deliveries)-1]
	}
	life := b.lifeAt(server, d.At)
	explainsLoss := func(v *version) bool {
		// The server has had the value in this life, and so lost it later, or the write has taken effect elsewhere.
		isOwn := v.server == server && span{life.begin, answer.answered}.has(v.at)
		return (isOwn || b.groupOf(v.server) != b.groupOf(server)) && v.state.holds(b.lost.value)
	}
	code := b.findFinalDecision(d, answer.answered)
	if len(code) == 0 || slices.ContainsFunc(slices.Concat(b.versions...), explainsLoss) {
		return nil
	}

	r := &row{at: d.At, node: server, who: b.serverName(server), code: code, loses: b.lost.value, what: i18n.Sprintf(
		"gets %s from Raft, at index %d", "从 Raft 收到 %s（索引 %d）", shorten(b.lost.text, maxCall), d.Index)}
	return &finding{row: r, reason: i18n.Sprintf(
		"%v gets this write, but doesn't store %s, and later answers the %s without it.",
		"%v 收到了这次写入，却没有存入 %s，之后回复 %s 时也缺少它。",
		b.serverName(server), quote(b.lost.value), b.failed.method())}
}

// findLastDecision is like lastDecision. If that finds nothing, it returns the last condition of any kind, including
// the bookkeeping for Raft that lastDecision skips.
func (s *scope) findLastDecision(ran []int) []int {
	if code := s.lastDecision(slices.Clone(ran)); len(code) > 0 {
		return code
	}
	return validPositions(s.find(ran, decides))
}

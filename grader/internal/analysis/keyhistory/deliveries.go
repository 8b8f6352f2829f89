package keyhistory

// This file finds the code that a server ran when Raft delivered a command to it. The trace records each delivery with
// its command, so no statement has to be recognized by its name.

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
)

type delivery = exectrace.Delivery

// deliveryFor returns the delivery of the command that a request's handler passed to Start. It returns nil unless the
// handler's own server got that command before the reply.
func (r *run) deliveryFor(c *call) *delivery {
	if c.arrived < 0 || c.answered < 0 {
		return nil
	}
	for _, start := range slices.Backward(r.Log.Starts) {
		if start.At < c.arrived || start.At > c.answered || r.Marks[start.At].Goroutine != r.Marks[c.answered].Goroutine {
			continue
		}
		for _, d := range r.Log.Deliveries {
			isInTime := d.Server == c.request.Peer && start.At < d.At && d.At < c.answered
			// A new leader may have put another command at the index.
			if isInTime && d.Index == start.Index && isSameCommand(d.Command, start.Command) {
				return d
			}
		}
	}
	return nil
}

// isSameCommand reports whether two commands are readable, and equal after encoding.
func isSameCommand(a, b *exectrace.Value) bool {
	for _, d := range exectrace.Differences(a, b) {
		if d.Path.IsExported() {
			return false
		}
	}
	return a != nil && b != nil
}

// statementsAfter returns the statements that a delivery's receiver ran until it was done, or until the position `to`.
func (r *run) statementsAfter(d *delivery, to int) []int {
	if d.Done >= 0 {
		to = min(to, d.Done)
	}
	return r.statementsBetween(d.Goroutine, d.At, to)
}

// statementsFor returns the statements that handled a delivery, up to the position `to`. It returns nil if the
// receiver may only have passed the message on, because the trace doesn't follow it to the goroutine that applies it.
func (s *scope) statementsFor(d *delivery, to int) []int {
	ran := s.statementsAfter(d, to)

	// An applier sends and appends too, but it also looks at the service's state. The message isn't part of that.
	isState := func(o operand) bool { return o.ofReceiver && s.Channels[o.fields[0]] != "ApplyMsg" }
	applies := func(st *statement) bool {
		testsState := s.testsState(st) && slices.ContainsFunc(s.operandsOf(st), isState)
		return testsState || (s.usesScope(st) && !mayPassOn(st))
	}
	if s.find(ran, mayPassOn) >= 0 && s.find(ran, applies) < 0 {
		return nil
	}
	return ran
}

// mayPassOn reports whether s can give a message to another goroutine, directly or through a queue.
func mayPassOn(s *statement) bool {
	return s.Sends() || is[*ast.GoStmt](s) || s.Call("append", "PushBack") != nil
}

// findFinalDecision returns the last decision about a delivery, if the service was done with it at the position `at`.
// Until then, the command may only be waiting for a lock.
func (s *scope) findFinalDecision(d *delivery, at int) []int {
	if d.Done < 0 || d.Done > at {
		return nil
	}
	return s.findLastDecision(s.statementsFor(d, at))
}

// isIn reports whether a delivered command has the key and the value of the write o.
func (o *operation) isIn(d *delivery) bool {
	var hasKey, hasValue bool
	d.Command.EachScalar(func(v *exectrace.Value) {
		hasKey = hasKey || strings.Contains(v.Text, o.key)
		hasValue = hasValue || strings.Contains(v.Text, o.value)
	})
	return o.isWrite && len(o.value) >= minValueLength && hasKey && hasValue
}

// isNeverDelivered reports whether no delivery has the write o, although the trace shows the values of other writes to
// its key in their commands.
func (r *run) isNeverDelivered(o *operation) bool {
	isDelivered := func(w *operation) bool { return w.key == o.key && slices.ContainsFunc(r.Log.Deliveries, w.isIn) }
	isTraceable := len(o.value) >= minValueLength && !slices.ContainsFunc(r.Log.Deliveries, isUnreadable)
	return isTraceable && !isDelivered(o) && slices.ContainsFunc(r.operations, isDelivered)
}

// isUnreadable reports whether the trace lacks the content of a delivery, which may then be any command.
func isUnreadable(d *delivery) bool { return d.Command == nil && d.Snapshot == "" }

// deliveriesOfLost returns the deliveries of b.lost to the server that answers c, from its start until that answer.
func (b *builder) deliveriesOfLost(c *call) []*delivery {
	life := b.lifeAt(c.request.Peer, c.answered)
	return slices.DeleteFunc(slices.Clone(b.Log.Deliveries), func(d *delivery) bool {
		return life == nil || d.Server != c.request.Peer || d.At < life.begin || d.At > c.answered || !b.lost.isIn(d)
	})
}

// describeNoDelivery returns a sentence if the server that answers c has not got the lost write, or else nothing.
func (b *builder) describeNoDelivery(c *call) []i18n.Text {
	if b.lost == nil || !slices.ContainsFunc(b.Log.Deliveries, b.lost.isIn) || len(b.deliveriesOfLost(c)) > 0 {
		return nil
	}
	mayBeLost := func(d *delivery) bool { return d.Server == c.request.Peer && isUnreadable(d) }
	if slices.ContainsFunc(b.Log.Deliveries, mayBeLost) {
		return nil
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
		isOwn := v.server == server && life.begin <= v.at && v.at <= answer.answered
		return (isOwn || b.groupOf(v.server) != b.groupOf(server)) && v.state.holds(b.lost.value)
	}
	code := b.findFinalDecision(d, answer.answered)
	if len(code) == 0 || slices.ContainsFunc(slices.Concat(b.versions...), explainsLoss) {
		return nil
	}

	r := &row{at: d.At, node: server, who: b.serverName(server), code: code, what: i18n.Sprintf(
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

// addAppliedCode gives a row the code with which a server of the controller applied the operation o. The path leads to
// the statement that wrote the configuration, if there is one.
func (s *scope) addAppliedCode(out *Row, o *operation) {
	// Only the first delivery of a retried command has an effect.
	var d *delivery
	for _, c := range o.calls {
		if other := s.deliveryFor(c); other != nil && (d == nil || other.Index < d.Index) {
			d = other
		}
	}
	if d == nil {
		return
	}

	code := s.findFinalDecision(d, len(s.Marks))
	ran := s.statementsAfter(d, len(s.Marks))
	for _, st := range s.states {
		if st.Server != d.Server || len(ran) == 0 || st.At < d.At || st.At > s.BlockEnd(ran[0]) {
			continue
		}
		exectrace.Compare(st.Previous, st.Value, func(p exectrace.Path, _, after *exectrace.Value) bool {
			if !isConfig(after) {
				return true
			}
			if at := s.findWrite(&version{at: st.At, changed: []*variable{{path: slices.Clone(p)}}}); at >= d.At {
				code = []int{at}
			}
			return false
		})
	}

	out.Details = append(out.Details, i18n.Sprintf("%v got it from Raft at index %d",
		"%v 从 Raft 收到它（索引 %d）", s.serverName(d.Server), d.Index))
	s.addCode(out, code, nil)
}

package keyhistory

// This file finds the facts behind a wrong answer: a value that is never stored, or that is left behind.

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

// moves reports whether a row shows a request of a move in which a value travels, in either direction.
func (r *row) moves(value string) bool {
	return r.tries != nil && (carries(r.call.request, value) || carries(r.call.reply, value))
}

// hasWritten reports whether o is a write that has certainly succeeded. o may be nil.
func (o *operation) hasWritten() bool {
	// A TestAndSet returns without an error even if it has changed nothing.
	return o.hasReturned() && o.isWrite && o.method() != "TestAndSet" && !o.hasError()
}

func (o *operation) hasError() bool { return strings.Contains(o.result, "Err") }

// findLostWrite returns a write whose value the failing Get lacks, although no other write can have replaced it, or nil.
// It prefers a write that the failure names. There is none if the test's script has rejected the Get.
func (s *scope) findLostWrite() *operation {
	get := s.failed
	if !get.isFinishedGet() || s.lastAnswer(get) == nil {
		return nil
	}

	reply := string(s.lastAnswer(get).reply.Data)
	// With the latest write first, the search for one that may replace a value ends at once.
	puts := slices.DeleteFunc(slices.Clone(s.operations), func(o *operation) bool {
		return !o.writesTo(get.key) || o.begin >= get.end || o.method() == "Append"
	})
	slices.Reverse(puts)

	named := slices.DeleteFunc(slices.Clone(s.operations), func(o *operation) bool { return !s.isSuspect(o) })
	for _, o := range slices.Concat(named, s.operations) {
		mayReplace := func(put *operation) bool { return put != o && put.runsAfter(o.begin) }
		isDue := o.key == get.key && o.hasWritten() && o.end < get.begin
		if isDue && !slices.ContainsFunc(puts, mayReplace) && !strings.Contains(reply, o.value) {
			return o
		}
	}
	return nil
}

// findSource returns the change behind the failing operation's result, or nil. That is the change that removed the lost
// write, or else the last one before the answer.
func (b *builder) findSource() *row {
	answer := b.lastAnswer(b.failed)
	if answer == nil || b.onlyWaits(b.failed) || b.isSharded() {
		return nil
	}
	removal := b.lastRowBefore(answer.answered, func(r *row) bool { return b.lost != nil && r.removes(b.lost.value) })
	return cmp.Or(removal, b.lastChangeIn(answer.request.Peer, answer.answered))
}

// removes reports whether a row shows a change after which its server no longer has a value.
func (r *row) removes(value string) bool {
	return r.change != nil && r.change.held(value) && !r.change.holds(value)
}

// everHolds reports whether any server ever has a value. It looks at versions, because a row may stand for a batch of
// writes, and shows only the last one.
func (s *scope) everHolds(value string) bool {
	return slices.ContainsFunc(slices.Concat(s.versions...), func(v *version) bool { return v.state.holds(value) })
}

// findUnstoredWrite finds a write of the failure that succeeded, but left no trace where other writes did.
func (b *builder) findUnstoredWrite() *finding {
	r := b.lastRow(func(r *row) bool { return r.operation.hasWritten() && !b.everHolds(r.operation.value) })
	if r == nil || b.writes() == nil {
		return nil
	}
	if b.isAnswered(r.call) {
		r.code = b.findAcknowledgment(r.call)
	}
	r.loses = r.operation.value
	if b.isNeverDelivered(r.operation) {
		r.details = append(r.details, i18n.New("Raft delivers it to no server", "Raft 没有把它交付给任何服务器"))
	}
	return &finding{row: r, reason: i18n.Sprintf("%v's %s returns, but no server has stored %s under the key.",
		"%v 的 %s 已返回，但没有任何服务器把 %s 存到这个键下。", r.who, r.operation.method(), quote(r.operation.value))}
}

// findMissingValue explains an answer from a server that lacks the last value that was stored before the operation.
func (b *builder) findMissingValue() *finding {
	answer := b.rowOf(b.failed)
	writes := b.writes()
	write := b.lastRowBefore(answer.at, func(r *row) bool { return slices.Contains(writes, r) })
	if answer.call == nil || write == nil || write.at > b.failed.begin {
		return nil
	}
	server, value := answer.call.request.Peer, write.change.stored()
	now := b.stateAt(server, answer.call.answered)
	hasValue := now.holds(value) || b.stateAt(server, answer.call.arrived).holds(value)
	if hasValue || carries(answer.call.reply, value) {
		return nil
	}

	// `writes` lacks a write that gives the key a value that it has had before.
	mayReplace := func(o *operation) bool {
		inTime := o.writesTo(b.key) && o.begin < answer.at && o.runsAfter(write.at)
		succeedsLater := o != b.failed && o.begin > write.at && !o.hasError()
		mayBeStored := o.value == "" || slices.Contains(now.texts(), o.value)
		return inTime && (succeedsLater || mayBeStored)
	}
	if slices.ContainsFunc(b.operations, mayReplace) {
		return nil
	}

	last := b.lastChangeIn(server, answer.at)
	holder := b.lastChange(answer.at, func(c *change) bool { return c.stored() == value })
	if f := b.findBrokenMove(holder, answer); f != nil {
		return f
	}
	f := &finding{row: answer, related: []*row{holder, last}, reason: i18n.Sprintf(
		"%v answers the %s, but lacks the key's latest value %s, which %v stored at %s.",
		"%v 回复了 %s，却没有这个键的最新值 %s，而%v 已在 %s 存入这个值。",
		b.serverName(server), b.failed.method(), quote(value), holder.who, seconds(b.Time(holder.at)))}
	if last != nil && last.removes(value) && last.change.stored() != "" {
		f.row = last // it overwrites the value
	} else if code := b.findSnapshotCode(server, answer.call.answered, nil); last == holder && len(code) > 0 && code[0] > holder.at {
		// The restored state is the saved one, or else its row would have a mark. So this code is not quoted.
		answer.details = append(answer.details, i18n.Sprintf("it restored a snapshot at %s", "它在 %s 恢复了快照", seconds(b.Time(code[0]))))
	} else if len(code) == 0 && holder.change.group == b.groupOf(server) {
		answer.details = append(answer.details, b.describeNoDelivery(answer.call)...)
	}
	return f
}

// quoteBehindGet chooses the code for a finding about a Get's wrong answer. The Get has often only noticed the damage,
// so its own code needs evidence.
func (b *builder) quoteBehindGet(f *finding) {
	get := f.row
	switch write := b.findUnseenWrite(get.call); {
	case write != nil:
		// There is no sentence about this write, because the service may keep its keys where the trace can't see them.
		f.row, f.related, b.source = write, append(f.related, get), nil
		write.code, write.isContext = b.findAcknowledgment(write.call), true
	case b.isSuspectGet(get.call):
		get.code = b.findDecision(get.call)
	}
}

// findUnseenWrite returns the row of the lost write if no traced state ever has its value. It returns nil if the server
// that answered the Get has merely not got the write from Raft yet.
func (b *builder) findUnseenWrite(get *call) *row {
	if b.lost == nil || b.everHolds(b.lost.value) || b.describeNoDelivery(get) != nil {
		return nil
	}
	return b.lastRow(func(r *row) bool { return r.operation == b.lost && b.isAnswered(r.call) })
}

// findAcknowledgment returns the statement with which a server decided to acknowledge a write: in the applier if Raft
// delivered the write, and otherwise the handler's last condition.
func (b *builder) findAcknowledgment(write *call) []int {
	if b.deliveryFor(write) != nil {
		return b.findDecision(write)
	}
	return b.findLastCondition(write)
}

// findLastCondition returns the last condition that the handler of a request evaluated before its reply.
func (r *run) findLastCondition(c *call) []int {
	ran := r.statementsBetween(r.Marks[c.answered].Goroutine, c.arrived, c.answered)
	return validPositions(r.find(ran, decidesForService))
}

// isSuspectGet reports whether there is evidence against the code that answered a Get: it bypassed the log, the key
// is in another group, or the answer differs from the server's state.
func (b *builder) isSuspectGet(get *call) bool {
	server := get.request.Peer
	if len(b.Log.Deliveries) > 0 && b.deliveryFor(get) == nil {
		return true
	}
	if b.isInOtherGroup(get) {
		return true
	}

	texts := b.stateAt(server, get.answered).texts()
	isAnswer := func(text string) bool { return bytes.Contains(get.reply.Data, []byte(text)) }
	return texts != nil && !slices.ContainsFunc(texts, isAnswer)
}

// isInOtherGroup reports whether another group than the one that answers a Get was the last to get a value for the key.
func (b *builder) isInOtherGroup(get *call) bool {
	last := b.lastChange(get.answered, func(c *change) bool {
		return c.stored() != "" && !c.held(c.stored())
	})
	return last != nil && last.change.group != b.groupOf(get.request.Peer)
}

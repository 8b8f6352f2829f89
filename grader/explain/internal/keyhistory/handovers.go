package keyhistory

// This file follows a value through the messages that move its shard. It begins at the change with which a group takes
// the shard, goes back to the message behind that change, and ends with the earliest step that lacks the value.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
)

// A handover is a request or a reply of a move that can carry the shard's data, and that has arrived.
type handover struct {
	call          *call
	message       *sim.Record
	sent, arrived int
}

func (h *handover) isReply() bool { return h.message == h.call.reply }

// findHandovers returns the handovers in the order of their arrivals. A request that names no shard may move several.
func (b *builder) findHandovers() (list []*handover) {
	for _, c := range b.calls {
		if named := b.shardsMovedBy(c); !b.isMove(c) || (len(named) > 0 && !slices.Contains(named, b.shard)) {
			continue
		}
		if c.arrived >= 0 && slices.ContainsFunc(b.failure.Decode(c.request.Data), canHoldData) {
			list = append(list, &handover{c, c.request, c.sent, c.arrived})
		}
		isReceipt := b.valueIn(c.request) != "" // a program may use one type for all replies
		if c.returned >= 0 && !isReceipt && slices.ContainsFunc(b.failure.Decode(c.reply.Data), canHoldData) {
			list = append(list, &handover{c, c.reply, c.answered, c.returned})
		}
	}
	slices.SortFunc(list, func(x, y *handover) int { return x.arrived - y.arrived })
	return list
}

// canHoldData reports whether a part of a message has room for keys and values. A receipt has only scalars, or lists of
// them.
func canHoldData(v payload.Value) bool {
	inField := func(f payload.Field) bool { return canHoldData(f.Value) }
	isOpaque := v.Kind == "map" || v.Kind == "bytes" || (v.Kind == "struct" && v.Omitted)
	return isOpaque || slices.ContainsFunc(v.Fields, inField) || slices.ContainsFunc(v.Elems, canHoldData)
}

// lastHandover returns the last handover that a node has got before its step at a position, and that `ok` accepts, or nil.
// A sender asks several servers, so a follower's refusal counts only if this very goroutine has received it.
func (b *builder) lastHandover(all []*handover, at int, ok func(*handover) bool) *handover {
	for _, h := range slices.Backward(all) {
		if h.message.Peer != b.nodeAt(at) || h.arrived > at || !ok(h) {
			continue
		}
		if !h.isReply() || b.isAnswered(h.call) || b.inSameGoroutine(h.call.sent, at) {
			return h
		}
	}
	return nil
}

// findLostInMove finds the move that leaves behind the write which the failing Get lacks. Later writes may have given
// the key another value since.
func (b *builder) findLostInMove() *finding {
	if b.lost == nil {
		return nil
	}
	get := b.failedRow()
	holder := b.lastChange(get.at, func(c *change) bool { return strings.Contains(c.stored(), b.lost.value) })
	if holder == nil || !isRecognizable(b.lost.value) {
		return nil
	}
	return b.followValue(holder, get)
}

// followValue finds the step of a move at which the value that the row `holder` has stored stays behind, or returns nil.
// The row `end` shows the consequence.
func (b *builder) followValue(holder, end *row) *finding {
	value, from := holder.change.stored(), holder.change.group
	arrives := func(r *row) bool { return r.at > holder.at && r.change.group != from && r.change.holds(value) }
	got := b.lastChange(holder.at+1, func(c *change) bool { return c.group == from && c.holds(value) && !c.held(value) })
	if !b.isSharded() || got == nil || slices.ContainsFunc(b.changes, arrives) {
		return nil
	}

	all, writes := b.findHandovers(), b.writes()
	leavesHolder := func(h *handover) bool {
		server := h.message.Node
		return b.groupOf(server) == from && between(got.at, end.at).has(h.sent) && b.stateAt(server, h.sent).holds(value)
	}
	for _, gain := range b.changes {
		c := gain.change
		if gain.at < got.at || c.group == from || !c.mayTakeShard() || slices.Contains(writes, gain) {
			continue
		}

		// A group takes a shard while it handles a request, or after it has got a reply.
		proposed := b.findProposalOf(c)
		last := b.lastHandover(all, proposed, func(h *handover) bool {
			return h.isReply() || (b.handles(proposed, h.call) && c.configNumber() == nil)
		})
		first, passedOn := last, proposed
		if last != nil && b.groupOf(last.message.Node) < 0 { // since 2025, a controller fetches the shard and passes it on
			first, passedOn = b.lastHandover(all, last.sent, leavesHolder), last.sent
		}
		if first != nil && leavesHolder(first) {
			f := b.describeLoss(value, first, last, gain, passedOn)
			f.row.loses, f.related = value, append(f.related, holder)
			return f
		}
	}
	return nil
}

// mayTakeShard reports whether a change can be the one with which a group takes the shard from another. The deletion of an
// old copy and a leader's note about its requests follow a message too.
func (c *change) mayTakeShard() bool {
	dropsKey := func(v *variable, _, after *exectrace.Value) bool { return v.ofKey && after == nil }
	return c.turn.OfApplier && !c.onlyConfig() && !c.has(dropsKey)
}

// findProposalOf returns the position of the call of Start behind a change. Without one, it is that of the change.
func (b *builder) findProposalOf(c *change) int {
	if start := b.findProposal(c.versions[0].at); start != nil {
		return start.At
	}
	return c.versions[0].at
}

// handles reports whether the statement at a position runs during the request c, or in a goroutine that its handler began.
func (r *run) handles(at int, c *call) bool {
	q := r.RequestAt(at)
	return c.isHandledAt(r.nodeAt(at), at) || (q != nil && q.Sent == c.sent)
}

// describeLoss returns the earliest step that lacks a value. `first` leaves the group that has the value, and `last` leads
// to the change `gain` in another group. They differ only if a controller is in between. The receiver of `first` acts
// on it at the position `passedOn`.
func (b *builder) describeLoss(value string, first, last *handover, gain *row, passedOn int) *finding {
	firstRow := b.rowOfHandover(first)
	lastRow := firstRow
	if last != first {
		lastRow = b.rowOfHandover(last)
	}

	from, to := b.nameOf(first.message.Node), b.nameOf(gain.node)
	f := &finding{row: firstRow, related: []*row{firstRow, lastRow, gain}}
	switch {
	case carries(last.message, value):
		f.row = gain
		f.reason = i18n.Sprintf("%v gets %s through %s, but goes on without this value.",
			"%[1]v 通过 %[3]s 得到了 %[2]s，却没有保存这个值就继续运行了。", to, quote(value), methodOf(last.call))
	case carries(first.message, value) || !first.isReply():
		f.row = lastRow
		lastRow.code, lastRow.aboutSender = b.findPacking(last.call, value), true
		f.reason = i18n.Sprintf("%v has %s when it sends %s, but %v goes on without this value.",
			"%[1]v 发送 %[3]s 时有 %[2]s，但%[4]v 没有得到这个值就继续运行了。", lastRow.who, quote(value), methodOf(last.call), to)
	case b.failure.Refuses(first.message.Data):
		// A group may refuse to hand a shard over. The mistake is to go on as if it had not.
		reaction := b.find(b.statementsBetween(b.Marks[passedOn].Goroutine, first.arrived, passedOn), decidesForService)
		firstRow.code, firstRow.aboutSender = append(validPositions(reaction), firstRow.code...), true
		f.reason = i18n.Sprintf("%v refuses %s, but %v goes on without %s.",
			"%v 拒绝了 %s，但%v 没有得到 %s 就继续运行了。", from, methodOf(first.call), to, quote(value))
	default:
		f.reason = i18n.Sprintf("%v has %s when it answers %s, but %v goes on without this value.",
			"%[1]v 回复 %[3]s 时有 %[2]s，但%[4]v 没有得到这个值就继续运行了。", from, quote(value), methodOf(first.call), to)
	}
	return f
}

// rowOfHandover returns the row that shows a handover. There is none yet for a follower's refusal, or for a request that
// names no shard and lacks the value.
func (b *builder) rowOfHandover(h *handover) *row {
	isAnswered := b.isAnswered(h.call)
	r := b.lastRow(func(r *row) bool { return slices.Contains(r.tries, h.call) })
	if r == nil || (h.isReply() && !isAnswered) {
		s := &series{calls: []*call{h.call}}
		if isAnswered || h.isReply() {
			s.reply = b.formatMessage(h.call.reply)
		}
		r = b.seriesRow(s)
	}
	r.call = h.call
	return r
}

// findPacking returns the statements with which a node read a value's shard for a request, and sent that request.
func (b *builder) findPacking(c *call, value string) []int {
	ran := b.statementsBefore(c.sent, maxCallerDistance)
	if c.operation != nil { // a controller only passes the data on
		return append(b.findSender(c), validPositions(b.find(ran, func(s *statement) bool { return s.Call("Call") != nil }))...)
	}
	if started := b.GoroutineAt(c.sent).Started; started >= 0 {
		ran = append(ran, b.statementsBefore(started, maxCallerDistance)...) // the parent may have built the request
	}

	var holders []string // the server's fields in which the value is
	for v, held := range b.stateAt(c.request.Node, c.sent) {
		if fields := v.path.Fields(); strings.Contains(held.Text, value) && len(fields) > 0 {
			holders = append(holders, fields[0])
		}
	}
	reads := b.find(ran, func(s *statement) bool { return s.Uses(holders...) })
	if reads < 0 {
		reads = b.find(ran, b.usesScope)
	}
	return append(validPositions(reads), b.findSender(c)...)
}

// findBrokenMove is like followValue, but also finds a move in which the new owner takes nothing, or takes the shard
// before the value is stored.
func (b *builder) findBrokenMove(holder, end *row) *finding {
	if f := b.followValue(holder, end); f != nil {
		return f
	}
	config := b.newestConfig()
	if config == nil {
		return nil
	}

	value, from, to := holder.change.stored(), b.groupNumber(holder.change.group), config.OwnerOf(b.shard)
	lastRequest := func(id, until int) *row {
		return b.lastRowBefore(until, func(r *row) bool { return b.reaches(r, id) })
	}
	gain := b.lastShardChangeIn(to, end.at)
	arrives := func(r *row) bool {
		isInTime := r == gain || r.at > holder.at
		return isInTime && b.changesGroup(r, to) && r.change.holds(value)
	}
	if from == to || slices.ContainsFunc(b.changes, arrives) {
		return nil
	}

	if push := lastRequest(to, end.at); push != nil && push.at > holder.at && carries(push.call.request, value) {
		// The group may be right to refuse, as when the request is early or outdated. So its code is not quoted.
		return &finding{row: b.failedRow(), related: []*row{push, gain, end}}
	}

	ask := lastRequest(from, holder.at)
	if !b.layout.Since2025 || gain == nil || ask == nil || ask != lastRequest(from, gain.at) || ask.call.answered > holder.at {
		return nil
	}
	if slices.ContainsFunc(b.published(), func(s *storedConfig) bool { return s.row.at > ask.at && s.owner == from }) {
		return nil // the request may belong to an earlier move in the opposite direction
	}
	return &finding{row: ask, related: []*row{holder, gain}, reason: i18n.Sprintf(
		"Group %d answers %s, and then still stores %s, which group %d doesn't get.",
		"组 %d 回复 %s 之后仍然存入了 %s，而组 %d 没有得到它。", from, methodOf(ask.call), quote(value), to)}
}

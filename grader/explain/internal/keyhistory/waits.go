package keyhistory

// This file explains an operation that is stuck or slow. It shows who must act next: the client, the code that keeps
// building the same reply, or a server that holds the request. The code in which a server waits is usually correct, so
// the history then only tells how far the operation got, and when.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/wording"
)

// onlyWaits reports whether nothing is wrong with o but the time that it takes: it hasn't returned, or it has returned
// when the test checks a limit on time. o may be nil.
func (r *run) onlyWaits(o *operation) bool {
	switch {
	case o == nil:
		return false
	case o.end < 0:
		return true
	}
	// A test also reports no progress if a client's Puts keep being refused.
	isRefused := o.isWrite && strings.HasPrefix(o.result, "Err")
	return o == r.failed && r.failure.Property == check.ClientProgress && !isRefused
}

// requestsOf returns the RPCs of an operation, without those that only read or store the configuration.
func (r *run) requestsOf(o *operation) []*call {
	return slices.DeleteFunc(slices.Clone(o.calls), func(c *call) bool { return !r.storesKeys(c.request.Peer) })
}

// findNextActor explains the stuck operation by the node that must act next. It returns nil if a server holds
// the request. The history then shows the server's times (see describeStages).
func (b *builder) findNextActor() *finding {
	if b.failedRow() == nil {
		return nil
	}
	if b.hasStoppedAsking(b.failed) {
		return b.describeSilentClient()
	}

	for _, find := range []func() *finding{
		// A server is right to refuse as long as it lacks a change or the shard, so the reason for that comes first.
		b.findOldState, b.findStuckRequest, b.findUnfinishedChange, b.findRefusal,
		// The client must act if it asks nobody who could answer.
		b.findSkippedLeader, b.findLoopOnStore,
		// Otherwise, only another reply would get it further.
		b.findRepeatedAnswer,
	} {
		if f := find(); f != nil {
			return f
		}
	}
	return nil
}

// hasStoppedAsking reports whether the client of a stuck operation has no call under way, and has begun none for a
// while. A call whose request or reply was lost is still under way until it fails, which can take seconds.
func (r *run) hasStoppedAsking(o *operation) bool {
	isLongAgo := func(at int) bool { return at >= 0 && r.End-r.Time(at) > patience }
	isOver := func(c *call) bool { return isLongAgo(c.returned) || (r.hasFailed(c) && isLongAgo(c.sent)) }
	return o.crash < 0 && isLongAgo(o.begin) && every(o.calls, isOver)
}

// hasFailed reports whether a call has returned without a reply. Its goroutine has then gone on, or has ended.
func (r *run) hasFailed(c *call) bool {
	return c.isLost() && (r.GoroutineAt(c.sent).Last > c.sent || r.Exited[r.Marks[c.sent].Goroutine])
}

// describeSilentClient quotes the statement in which the client of the stuck operation waits, or else its last one.
func (b *builder) describeSilentClient() *finding {
	o, r := b.failed, b.failedRow()
	last := b.Last(o.node, o.begin, len(b.Marks), func(s *statement) bool { return s.Function.Name.Name == o.method() })
	last = b.GoroutineAt(last).Last
	r.call, r.code, r.isContext = nil, validPositions(last), true
	if wait := b.findOnlyWait(last); wait >= 0 {
		r.code, r.waitsInCode = []int{wait}, true
	}

	since := o.begin
	if len(o.calls) > 0 {
		since = o.calls[len(o.calls)-1].sent
	}
	return &finding{row: r, reason: i18n.Sprintf(
		"%v has no call under way. From %s to %s, it sends no further request.",
		"%v 没有正在进行的调用。从 %s 到 %s，它没有再发送请求。", r.who, seconds(b.Time(since)), seconds(b.End))}
}

// findOnlyWait returns the statement in which a goroutine waits, given its last position. The trace lists a whole basic
// block in advance, so the result is -1 unless that block has exactly one statement that can wait.
func (r *run) findOnlyWait(last int) int {
	waits := func(s *statement) bool {
		return s.Receives() || s.Sends() || s.Call("Lock", "RLock", "Wait", "Sleep") != nil
	}
	at := r.FindInBlock(last, waits)
	if at < 0 || r.Exited[r.Marks[at].Goroutine] {
		return -1
	}
	if r.Marks[at].InBlock && r.FindInBlock(at-1, waits) >= 0 {
		return -1
	}
	return at
}

// findSkippedLeader finds a stuck client that keeps sending to a group, but not to its leader.
func (b *builder) findSkippedLeader() *finding {
	r, tries := b.failedRow(), b.requestsOf(b.failed)
	leader, skipping := b.skipsLeader(tries)
	if skipping == nil {
		return nil
	}

	// If the clerk changes its state between the tries, that is its choice of the next server.
	from := skipping[0].sent
	choice := b.Last(r.node, from, r.at, func(s *statement) bool { return s.MayChangeState() && s.Call("Call") == nil })
	r.code, r.isContext = append(validPositions(choice), b.findClientDecisions(b.failed, from, r.at)...), true
	return &finding{row: r, reason: i18n.Sprintf(
		"%v has been the leader since %s, but %v has sent its last %d requests to other servers.",
		"%v 从 %s 起一直是领导者，但%v 最近的 %d 个请求都发给了其他服务器。",
		b.serverName(leader), seconds(b.leadsSince[leader]), r.who, len(skipping))}
}

// skipsLeader returns a leader that the sender of the tries can reach, and the last tries if all of them went to other
// servers of its group. The list is nil if there are so few that the sender may simply not have got to the leader yet.
func (s *scope) skipsLeader(tries []*call) (leader int, skipping []*call) {
	if len(tries) == 0 {
		return -1, nil
	}
	last := tries[len(tries)-1].request
	group := s.serversOf(s.groupOf(last.Peer))
	// A deposed leader that is cut off still considers itself the leader.
	isReachableLeader := func(server int) bool { return s.leads[server] && !s.IsCut(last.Node, server) }
	i := slices.IndexFunc(group, isReachableLeader)
	if i < 0 {
		return -1, nil
	}

	leader = group[i]
	for _, c := range slices.Backward(tries) {
		peer := c.request.Peer
		// Even a follower's ErrWrongGroup is a reason to leave the group without asking its leader.
		isSentAway := s.isSharded() && s.isAnswered(c)
		isElsewhere := !slices.Contains(group, peer) || isReachableLeader(peer)
		if isElsewhere || isSentAway || c.request.T < s.leadsSince[leader] {
			break
		}
		skipping = append(skipping, c)
	}
	slices.Reverse(skipping)

	const busy = 100 // a clerk without pauses fills the trace with this many in no time
	isRepeated := len(skipping) >= max(manyTimes, len(group)+1)
	if !isRepeated || (len(skipping) < busy && s.End-skipping[0].request.T < patience) {
		return -1, nil
	}
	return leader, skipping
}

// isSenderSuspect reports whether the sender of unanswered tries has a better choice: it doesn't ask the leader, or it
// keeps asking a group that it can't reach at all. Otherwise, it is right to go on.
func (s *scope) isSenderSuspect(tries []*call) bool {
	_, skipping := s.skipsLeader(tries)
	recent := tries[max(0, len(tries)-manyTimes):]
	return skipping != nil || every(recent, func(c *call) bool { return c.arrived < 0 })
}

// repeatedAnswer returns the last RPC of a stuck Get or write if one leader has given it the same reply again and again,
// and otherwise nil. It also returns the number of these replies.
func (r *run) repeatedAnswer(o *operation) (last *call, count int) {
	answers := slices.DeleteFunc(r.requestsOf(o), func(c *call) bool { return !c.byLeader || c.returned < 0 })
	if !o.hasKey || len(answers) == 0 {
		return nil, 0
	}

	last = answers[len(answers)-1]
	for _, c := range slices.Backward(answers) {
		if !c.getsReplyOf(last) {
			break
		}
		count++
	}
	const minRepeats = 3 // a handler may take a second to give up
	if count < minRepeats || r.End-last.reply.T > patience {
		return nil, 0
	}
	return last, count
}

// isResult reports whether the reply to c has one of the errors with which an operation ends.
func (s *scope) isResult(c *call) bool {
	return s.isAnswered(c) && slices.Contains([]string{`"OK"`, `"ErrNoKey"`, `"ErrVersion"`}, s.fieldText(c.reply, "Err"))
}

// isLeftEmpty reports whether a server has applied the command of c, and then replied without setting any field.
func (r *run) isLeftEmpty(c *call) bool { return r.deliveryFor(c) != nil && r.isEmpty(c.reply) }

// mayRefuseShard reports whether the reply to c can mean that the group doesn't serve the shard. The check that refuses
// is then usually right, and the question is why the shard isn't there.
func (s *scope) mayRefuseShard(c *call) bool {
	return s.isSharded() && s.isAnswered(c) && !s.isResult(c) && !s.isLeftEmpty(c)
}

// findRepeatedAnswer quotes the code that builds a leader's repeated reply. If that reply is a result, it quotes the
// clerk, which should have returned it. It returns nil if Raft never delivered the command.
func (b *builder) findRepeatedAnswer() *finding {
	o, r := b.failed, b.failedRow()
	last, count := b.repeatedAnswer(o)
	if last == nil || b.mayRefuseShard(last) {
		return nil
	}

	server, reply := b.serverName(last.request.Peer), b.formatMessage(last.reply)
	reason := i18n.Sprintf("%v is the leader, but answers %d requests of this %s with %s.",
		"%[1]v 是领导者，却对这次 %[3]s 的 %[2]d 个请求都回复了 %[4]s。", server, count, o.method(), reply)

	switch {
	case b.isResult(last):
		r.code = b.findClientDecisions(o, o.begin, r.at)
		reason = i18n.Sprintf("%v answers %d requests of this %s with %s, but %v goes on.",
			"%[1]v 对这次 %[3]s 的 %[2]d 个请求都回复了 %[4]s，但%[5]v 仍不返回。", server, count, o.method(), reply, r.who)
	case b.isLeftEmpty(last):
		decision := b.findDecision(last)
		r.code = slices.Concat(b.findReturnAfter(decision), decision, b.findLastCondition(last))
	case b.deliveryFor(last) != nil, b.skipsRaft(last):
		r.code = slices.Concat(b.findLastCondition(last), b.findReplyWrite(last))
		for _, at := range b.findReplyWrite(last) {
			r.place = place.Assigns(b.Trace, at, "Err")
		}
	default:
		return nil
	}
	r.isContext = true
	return &finding{row: r, reason: reason}
}

// skipsRaft reports whether a server answered c without any call of Start, in a trace that records such calls.
func (r *run) skipsRaft(c *call) bool {
	startsMeanwhile := func(s *exectrace.Start) bool { return c.isHandledAt(r.nodeAt(s.At), s.At) }
	return len(r.Log.Starts) > 0 && !slices.ContainsFunc(r.Log.Starts, startsMeanwhile)
}

// findLoopOnStore finds a stuck controller or clerk that waits for no group. It only keeps asking the store of the
// configurations, which answers.
func (b *builder) findLoopOnStore() *finding {
	o, r, config := b.failed, b.failedRow(), b.newestConfig()
	hasOwner := config != nil && config.OwnerOf(b.shard) != 0
	if !b.isSharded() || (o.hasKey && !hasOwner) {
		return nil // a clerk is right to wait until its shard has an owner
	}

	answered := 0
	for _, c := range o.calls {
		switch {
		case b.End-c.request.T > patience:
		case b.storesKeys(c.request.Peer):
			return nil
		case c.returned >= 0 && b.isAnswered(c):
			answered++
		}
	}
	if answered < manyTimes {
		return nil
	}

	r.code, r.isContext = b.findClientDecisions(o, o.begin, r.at), true
	return &finding{row: r, reason: i18n.Sprintf(
		"Since %s, %v has sent no request to a group. The store of the configurations has answered it %d times, but its %s goes on.",
		"从 %s 起，%v 没有向任何组发送请求。保存配置的服务回复了它 %d 次，但它的 %s 仍不返回。",
		seconds(max(b.End-patience, b.Time(o.begin))), r.who, answered, o.method())}
}

// findStart returns the call of Start that the handler of c made, or nil. A goroutine that proposes for all handlers
// doesn't tell which request a command is for.
func (r *run) findStart(c *call) *exectrace.Start {
	if c.arrived < 0 {
		return nil
	}
	from, _ := slices.BinarySearchFunc(r.Log.Starts, c.arrived, func(s *exectrace.Start, at int) int { return s.At - at })
	for _, start := range r.Log.Starts[from:] {
		if c.answered >= 0 && start.At > c.answered {
			break
		}
		if q := r.RequestAt(start.At); q != nil && q.Sent == c.sent {
			return start
		}
	}
	return nil
}

// furthestRequest returns the request that shows how far an operation got: the last one for which a leader called Start,
// or else the last one that reached a server, preferably a leader. It may be nil.
func (s *scope) furthestRequest(o *operation) (last *call) {
	if o.end >= 0 {
		return s.lastAnswer(o)
	}
	for _, c := range slices.Backward(s.requestsOf(o)) {
		// The next stage of a recent request may simply be after the end of the trace.
		if c.arrived < 0 || s.End-c.request.T < sim.Second {
			continue
		}
		if start := s.findStart(c); start != nil && start.IsLeader {
			return c
		}
		if last == nil || (c.byLeader && !last.byLeader) {
			last = c
		}
	}
	return last
}

// describeStages tells when an operation reached a server, Start, applyCh and its reply. It leaves out each stage that
// the trace doesn't show, and is empty if there is no request to follow.
func (s *scope) describeStages(o *operation) i18n.Text {
	c := s.furthestRequest(o)
	if c == nil {
		return i18n.Text{}
	}
	at := func(position int) string { return seconds(s.Time(position)) }
	stages := []i18n.Text{i18n.Sprintf("%v gets a request for it at %s", "%v 在 %s 收到它的一个请求",
		capitalize(s.serverName(c.request.Peer)), at(c.arrived))}

	var delivered *delivery
	isUndelivered := false
	if start := s.findStart(c); start != nil && start.Returned && !start.IsLeader {
		stages = append(stages, i18n.Sprintf("is refused by Start at %s", "在 %s 被 Start 拒绝", at(start.At)))
	} else if start != nil {
		stages = append(stages, i18n.Sprintf("calls Start at %s", "在 %s 调用 Start", at(start.At)))
		delivered, isUndelivered = s.followStart(start)
	}
	if delivered != nil {
		stages = append(stages, i18n.Sprintf("gets the entry from applyCh at %s", "在 %s 从 applyCh 收到该条目", at(delivered.At)))
	}
	if c.answered >= 0 {
		stages = append(stages, i18n.Sprintf("replies at %s", "在 %s 回复", at(c.answered)))
	}
	if n := len(stages); delivered != nil && happensBy(c.answered, delivered.At) {
		stages[n-2], stages[n-1] = stages[n-1], stages[n-2] // the handler gave up first
	}

	text := i18n.Sprintf("%v calls %s at %s. %v.", "%v 在 %[3]s 调用 %[2]s。%[4]v。",
		capitalize(s.actorName(o.node, o)), o.method(), at(o.begin), listStages(stages))
	switch {
	case o.end >= 0:
		return text.Add(i18n.Sprintf(" The %s returns at %s.", "%s 在 %s 返回。", o.method(), at(o.end)))
	case isUndelivered:
		return text.Add(i18n.Sprintf(" By %s, it has not got the entry from applyCh.", "到 %s 为止，它还没有从 applyCh 收到该条目。",
			seconds(s.End)))
	case c.answered < 0:
		return text.Add(i18n.Sprintf(" By %s, it has not replied.", "到 %s 为止，它还没有回复。", seconds(s.End)))
	}
	return text
}

// followStart returns the delivery of a started command to the same server, or nil. isUndelivered is set only if that
// server has certainly got nothing for the command's index, not even as a part of a snapshot.
func (r *run) followStart(start *exectrace.Start) (d *delivery, isUndelivered bool) {
	isUndelivered = start.Returned && len(r.Log.Deliveries) > 0 // without any, the trace may not see applyCh
	for d := range r.deliveriesTo(r.nodeAt(start.At), onward(start.At)) {
		if delivers(d, start) {
			return d, false
		}
		isUndelivered = isUndelivered && d.Index < start.Index && !isUnreadable(d)
	}
	return nil, isUndelivered
}

func listStages(stages []i18n.Text) i18n.Text {
	last := len(stages) - 1
	if last == 0 {
		return stages[0]
	}
	return i18n.Sprintf("%v, and %v", "%v，然后%v", i18n.Join(stages[:last], wording.Comma), stages[last])
}

package keyhistory

// This file finds the row that conflicts with the failing operation, for a history in which no step is wrong by itself.
// A correct service may have such a row for a moment, so each sentence only states facts, and the row gets no mark.

import (
	"maps"
	"slices"
	"strconv"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shards"
)

// findFact returns the most specific fact about the failure, or nil. Causes come before their usual consequences.
func (b *builder) findFact() *finding {
	checks := []func() *finding{b.findRivalMove, b.findEarlyPublication}
	switch {
	case b.failed.end < 0:
		checks = append(checks, b.findNextActor)
	case b.failed.hasKey:
		checks = append(checks, b.findDroppedWrite, b.findUnstoredWrite, b.findMissingValue, b.findLostInMove)
	default:
		checks = append(checks, b.findUnfinishedChange)
	}
	for _, check := range checks {
		// The trace goes on after the failing operation, and may end in the middle of a later move.
		if f := check(); f != nil && b.failed.runsAfter(f.row.at-1) {
			return f
		}
	}
	return nil
}

// findRivalMove finds a controller that acts on its own configuration, although another one has taken that number.
func (b *builder) findRivalMove() *finding {
	published := b.published()
	winners := map[int]*storedConfig{}
	for _, s := range b.stores {
		o, first, previous := s.row.call.operation, winners[s.config.Num], winners[s.config.Num-1]
		if first == nil && s.accepted {
			winners[s.config.Num] = s
		}
		isContested := first != nil && s.owner != first.owner
		if !isContested || o == nil || previous == nil {
			continue
		}

		// A loser may help with the winner's change, or try again under another number. So a request proves nothing if it
		// goes to the previous owner, or lacks the contested number.
		act := b.lastRow(func(r *row) bool {
			publishes := slices.ContainsFunc(published, func(p *storedConfig) bool {
				return p.row == r && p.owner == s.owner && p.config.Num == s.config.Num
			})
			moves := b.goesTo(r, s.owner) && s.owner != previous.owner &&
				b.fieldText(r.call.request, "Num") == strconv.Itoa(s.config.Num)
			return (publishes || moves) && r.call.operation == o
		})
		if act != nil {
			s.row.code = append(s.row.code, b.findClientDecisions(o, s.row.at, b.nextRequest(s.row.call))...)
			return &finding{row: s.row, related: []*row{first.row, act}, reason: i18n.Sprintf(
				"Two configurations have the number %d. The first gives shard %d to group %d, but %v goes on with its own, "+
					"which gives it to group %d.",
				"有两个配置的编号都是 %d。先保存的那个把分片 %d 分给组 %d，但%v 仍按自己的配置执行，把它分给组 %d。",
				s.config.Num, b.shard, first.owner, s.row.who, s.owner)}
		}
	}
	return nil
}

// nextRequest returns the position at which the operation of c goes on to another request.
func (r *run) nextRequest(c *call) int {
	for _, next := range c.operation.calls {
		// Between retries, a controller may read the configuration to check whether the move is still needed.
		readsConfig := r.isMove(c) && !r.isMove(next) && methodOf(next) == "Get"
		if next.sent > c.sent && !slices.Equal(next.request.Data, c.request.Data) && !readsConfig {
			return next.sent
		}
	}
	return max(c.sent, c.operation.end)
}

// findEarlyPublication finds a published configuration whose new owner never gets the shard.
func (b *builder) findEarlyPublication() *finding {
	if slices.ContainsFunc(b.calls, func(c *call) bool { return b.isMove(c) && b.shardsIn(c) == nil }) {
		return nil // that request may have moved the shard
	}

	published := b.published()
	for i := 1; i < len(published); i++ {
		old, s := published[i-1], published[i]
		arrives := b.lastRow(func(r *row) bool {
			return r.at > old.row.at && (b.changesGroup(r, s.owner) || b.reaches(r, s.owner))
		})
		o := s.row.call.operation
		hasOwners := old.owner != 0 && s.owner != 0 // the group 0 stands for none
		mustMove := hasOwners && old.owner != s.owner && s.config.Num == old.config.Num+1
		if !mustMove || arrives != nil || o == nil {
			continue
		}

		last := b.lastRowBefore(s.row.at, func(r *row) bool { return r.isMoveBy(o) })
		from, to := o.begin, s.row.call.sent
		if last != nil { // the controller left the shard between that request and its next one
			from, to = last.call.sent, b.nextRequest(last.call)
		}
		s.row.isContext = len(s.row.code) == 0 // the Put that publishes was not found
		s.row.code = append(s.row.code, b.findClientDecisions(o, from, to)...)
		return &finding{row: s.row, related: []*row{last}, reason: i18n.Sprintf(
			"%v publishes configuration %d, but shard %d has not moved from group %d to group %d.",
			"%v 发布了配置 %d，但分片 %d 还没有从组 %d 迁到组 %d。", s.row.who, s.config.Num, b.shard, old.owner, s.owner)}
	}
	return nil
}

// findUnfinishedChange finds the return of the last controller, if clerks never get to see a change that was begun.
func (b *builder) findUnfinishedChange() *finding {
	published := b.published()
	r := b.lastRow(func(r *row) bool {
		// A controller that is still running may yet end a stall, but it can't undo a wrong result.
		return r.operation.changesConfig() && (r.operation.hasReturned() || !b.failed.hasReturned())
	})
	if r == nil || !r.operation.hasReturned() || published == nil {
		return nil
	}

	current := published[len(published)-1]
	if seen := b.newestConfig(); current.row.at > r.at || (seen != nil && seen.Num > current.config.Num) {
		return nil // a replicated store can accept a Put without ever answering OK
	}
	begun := b.lastRow(func(other *row) bool {
		isNewer := func(s *storedConfig) bool { return s.row == other && s.config.Num > current.config.Num }
		return between(current.row.at, r.at).has(other.at) && slices.ContainsFunc(b.stores, isNewer)
	})
	if begun == nil && (b.failed.hasKey || current.row.at > r.operation.begin) {
		return nil
	}
	return &finding{row: r, related: []*row{begun}, reason: i18n.Sprintf(
		"%v's %s returns, but the published configuration is still number %d.",
		"%v 的 %s 已返回，但已发布的配置仍是第 %d 号。", r.who, r.operation.method(), current.config.Num)}
}

// findStuckRequest finds a request of a move that is repeated until the end.
func (b *builder) findStuckRequest() *finding {
	r := b.stuckRow()
	if r == nil {
		return nil
	}

	c, server := r.call, r.call.request.Peer
	if slices.ContainsFunc(b.calls, func(later *call) bool {
		repeats := later.sent > c.sent && later.asksLike(c) && b.groupOf(later.request.Peer) == b.groupOf(server)
		return repeats && b.isAnsweredByLeader(later)
	}) {
		return nil // the answer changes just before the trace ends
	}

	r.isContext = true // the sender may be right to repeat its request, and the group to refuse it
	outcome := i18n.New("no leader answers", "没有领导者回复")
	if b.isAnswered(c) {
		outcome = i18n.Sprintf("the answer remains %s", "回复始终是 %s", b.formatMessage(c.reply))
	}
	st := b.stateAt(server, len(b.Marks))
	for _, v := range sorted(st) {
		if v.keyText(st[v]) != "" && b.concernsShard(c) {
			r.details = []i18n.Text{i18n.Sprintf("server %d still has %s", "服务器 %d 仍然有 %s", server, v.name)}
		}
	}
	return &finding{
		row: r, related: []*row{b.lastChangeIn(server, len(b.Marks)), b.lastChangeIn(r.node, len(b.Marks))},
		reason: i18n.Sprintf("%[1]v sends %[4]d equal %[2]s requests to %[3]v, but %[5]v.", "%[1]v 向%[3]v 发送了 %[4]d 次 %[2]s，但%[5]v。",
			r.who, methodOf(c), b.nameOf(server), len(r.tries), outcome),
	}
}

// findRefusal compares the group that a stuck clerk asks with the shard's owner in the newest configuration.
func (b *builder) findRefusal() *finding {
	o, config := b.failed, b.newestConfig()
	if !o.hasKey || config == nil {
		return nil
	}
	owner := config.OwnerOf(b.shard)
	r := b.rowOf(o)
	recent := slices.DeleteFunc(b.requestsOf(o), func(c *call) bool { return b.End-c.request.T > patience })
	toOwner := func(c *call) bool { return b.groupNumber(b.groupOf(c.request.Peer)) == owner }
	given := i18n.Sprintf("Configuration %d gives shard %d to group %d", "配置 %d 把分片 %d 分给组 %d", config.Num, b.shard, owner)

	r.isContext = true
	switch c := r.call; {
	case len(recent) < manyTimes || owner == 0:
	case !slices.ContainsFunc(recent, toOwner):
		r.call, r.code = nil, b.findClientDecisions(o, o.begin, r.at)
		return &finding{row: r, reason: i18n.Sprintf("%v, but %v keeps asking %v.", "%v，但%v 一直在请求%v。",
			given, r.who, b.nameOf(recent[len(recent)-1].request.Peer))}
	case b.mayRefuseShard(c) && toOwner(c):
		server := c.request.Peer
		f := &finding{row: r, reason: i18n.Sprintf("%v, but that group answers the %s with %s.", "%v，但该组对 %s 的回复是 %s。",
			given, o.method(), b.formatMessage(c.reply))}
		f.related = []*row{b.lastChangeIn(server, r.at), b.lastRow(func(r *row) bool { return b.goesTo(r, owner) })}
		r.details = append(r.details, b.describeState(server, c.answered))
		b.quoteBehindRefusal(f, config)
		return f
	}
	return nil
}

// quoteBehindRefusal chooses the code for a finding about an owner that refuses its shard. The check that refuses usually
// just reads the shard's state, so the code that has left the shard in that state matters more.
func (b *builder) quoteBehindRefusal(f *finding, config *shards.Config) {
	refusal := f.row
	server := refusal.call.request.Peer
	lastOfShard := b.lastShardChangeIn(b.groupNumber(b.groupOf(server)), len(b.Marks))
	takesNumber := func(v *variable, _, after *exectrace.Value) bool {
		isShardNumber := !v.ofKey && after.Is(exectrace.Number) // and not the key's version
		return b.layout.Since2025 && isShardNumber && hasNumber(after, config.Num)
	}

	switch last := b.lastChangeIn(server, refusal.at); {
	case last != nil && b.staysAlone(last):
		f.row, last.code, last.isContext = last, b.findOrigin(last.change), true
	case slices.Contains(b.writes(), lastOfShard):
		refusal.code = b.findDecision(refusal.call) // the shard is still in the state in which the group served it
	case lastOfShard != nil && (lastOfShard.change.stored() != "" || lastOfShard.change.has(takesNumber)):
		b.source = lastOfShard // the shard has arrived, but isn't served
	case !b.layout.Since2025 && !hasNumber(b.finalConfigNumber(server), config.Num):
		refusal.code = b.findPolling(server)
	}
}

// finalConfigNumber returns the number of a server's configuration at the end, or nil if it is unknown.
func (s *scope) finalConfigNumber(server int) *exectrace.Value {
	return s.stateAt(server, len(s.Marks))[s.variables[s.config+".Num"]]
}

// isBehindSender reports whether a request between two groups goes to the one with the older configuration.
func (s *scope) isBehindSender(c *call) bool {
	if !s.storesKeys(c.request.Node) {
		return false
	}
	sender, receiver := s.finalConfigNumber(c.request.Node), s.finalConfigNumber(c.request.Peer)
	return sender != nil && receiver != nil && receiver.Number < sender.Number
}

// findOldState finds a server that refuses the stuck operation because it lacks its group's last change.
func (b *builder) findOldState() *finding {
	r := b.rowOf(b.failed)
	if r == nil || !b.isAnswered(r.call) {
		return nil
	}
	server := r.call.request.Peer
	last, entry := b.lastChangeIn(server, r.at), b.entryAt(server, r.at)
	if last == nil || entry == nil {
		return nil
	}

	isInLogOfOthers := last.change.turn.OfApplier && !last.change.servers[server]
	// A server that restarts, or that still applies entries, may just be catching up.
	hadTime := b.Time(last.at) < r.call.request.T-patience && b.lifeAt(server, last.at) == b.lifeAt(server, r.at)
	isIdle := b.End-b.Time(entry.End) > patience
	if !isInLogOfOthers || !hadTime || !isIdle {
		return nil
	}
	if maps.EqualFunc(b.stateAt(server, r.at), last.change.last().state, equal) {
		return nil // it has got the change with a snapshot
	}
	return &finding{row: r, related: []*row{last}, reason: i18n.Sprintf(
		"%v lacks the change that server %d applied at %s, and has applied no log entry since %s.",
		"%v 缺少服务器 %d 在 %s 应用的修改，而且从 %s 起没有应用过任何日志条目。",
		b.serverName(server), last.node, seconds(b.Time(last.at)), seconds(b.Time(entry.End)))}
}

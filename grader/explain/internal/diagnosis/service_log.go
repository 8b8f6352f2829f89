package diagnosis

// This file follows each command from its call of Start to its delivery and to the handler's answer. A handler is a
// goroutine that calls Start for a request, and then waits for the result: an RPC handler, or Submit in package rsm.

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// A proposal is a call of Start. Its trace positions are -1 for events that never happened.
type proposal struct {
	*exectrace.Start
	server   int
	content  string // see contentOf
	byLeader bool
	start    int // the statement that calls Start
	answered int // the goroutine answered its request
	again    int // the goroutine called Start again
	deposed  int // the server's leadership ended

	// committed is the first delivery, on any server of the group, of a new entry with this content.
	committed int
	// delivery is the entry's arrival on this server while it was still the leader, or nil.
	delivery *exectrace.Delivery
}

// A logEntry is one index in the log of one group.
type logEntry struct {
	group      int
	content    string // at the first delivery
	deliveries []*exectrace.Delivery
}

// contentOf returns a text that is equal for commands that are equal after encoding.
func contentOf(command *exectrace.Value) string {
	var b strings.Builder
	for _, d := range exectrace.EncodedDifferences(nil, command) {
		fmt.Fprintf(&b, "%v=%v\n", d.Path, d.After)
	}
	return b.String()
}

// carries reports whether p's command contains the key and the value of an operation.
func (p *proposal) carries(o *clientOp) bool {
	return strings.Contains(p.content, o.key) && strings.Contains(p.content, o.value)
}

// isFor reports whether p may be the command of a clerk's operation. A lock's operation never becomes a command.
func (p *proposal) isFor(o *clientOp) bool { return !o.isLockOp() && p.carries(o) }

// isByLeader reports whether a server made the call p, and was the leader then.
func (p *proposal) isByLeader(server int) bool { return p.server == server && p.byLeader }

// leadsAt reports whether p's server was the leader at its call of Start, and still is at a later trace position.
func (p *proposal) leadsAt(at int) bool { return p.byLeader && !happensBefore(p.deposed, at+1) }

func (r *serviceRun) groupOf(server int) int { return server / (r.symptom.Servers / r.symptom.Groups) }

// indexProposals fills r.proposals, r.proposed and r.leads.
func (r *serviceRun) indexProposals() {
	r.leads, r.proposed = map[int]uint64{}, map[string][]*proposal{}
	inTerm := map[int][]*proposal{} // by server
	latest := map[int32]*proposal{} // by goroutine
	starts := map[int]*exectrace.Start{}
	for _, s := range r.Log.Starts {
		starts[s.At] = s
	}

	for at, m := range r.Marks {
		switch rec, server := r.Record(at), int(m.Server); {
		case starts[at] != nil:
			p := &proposal{
				Start: starts[at], server: server, content: contentOf(starts[at].Command), byLeader: r.leads[server] != 0,
				start: at, answered: r.GoroutineAt(at).Answered, again: -1, deposed: -1, committed: -1,
			}
			if call := r.FindInBlock(at, calling("Start")); call >= 0 {
				p.start = call
			}
			r.proposals = append(r.proposals, p)
			r.proposed[p.content] = append(r.proposed[p.content], p)
			if earlier := latest[m.Goroutine]; earlier != nil {
				earlier.again = p.start
			}
			latest[m.Goroutine] = p
			if p.byLeader {
				inTerm[server] = append(inTerm[server], p)
			}
		case rec == nil:
		case ledTerm(rec, r.leads[server]) != r.leads[server]:
			for _, p := range inTerm[server] {
				p.deposed = at
			}
			r.leads[server], inTerm[server] = ledTerm(rec, r.leads[server]), nil
		}
	}
}

// indexEntries fills r.entries, and tells the proposals what became of their commands.
func (r *serviceRun) indexEntries() {
	type slot struct {
		group int
		index int64
	}
	entries := map[slot]*logEntry{}
	for _, d := range r.Log.Deliveries {
		if d.Command == nil {
			continue
		}
		s := slot{r.groupOf(d.Server), d.Index}
		if entries[s] == nil {
			entries[s] = &logEntry{group: s.group, content: contentOf(d.Command)}
			r.entries = append(r.entries, entries[s])
		}
		e := entries[s]
		e.deliveries = append(e.deliveries, d)

		// Retries may have equal commands. A leader's log has them in the order of its calls.
		taken := false
		for _, p := range r.proposed[e.content] {
			if r.groupOf(p.server) != e.group || p.start > e.deliveries[0].At {
				continue
			}
			if p.committed < 0 {
				p.committed = d.At
			}
			awaitsIt := p.delivery == nil && p.server == d.Server && p.leadsAt(d.At)
			if awaitsIt && !taken {
				p.delivery, taken = d, true
			}
		}
	}
}

// entryOf returns the first entry whose command may have been proposed for the operation o, or nil.
func (r *serviceRun) entryOf(o *clientOp) *logEntry {
	isOwn := func(p *proposal) bool {
		// A goroutine that proposes for the handlers doesn't tell which request a command is for.
		handled := r.GoroutineAt(p.start).Request
		isHandled := func(c *try) bool { return c.Request == handled }
		return p.start > o.begin && p.isFor(o) && (handled == nil || slices.ContainsFunc(o.tries, isHandled))
	}
	for _, e := range r.entries {
		if e.deliveries[0].At > o.begin && slices.ContainsFunc(r.proposed[e.content], isOwn) {
			return e
		}
	}
	return nil
}

// mayHaveApplied reports whether a server's state may include an entry at a trace position. Besides the log, a snapshot
// or a moved shard can have brought it there.
func (r *serviceRun) mayHaveApplied(server int, e *logEntry, at int) bool {
	first := e.deliveries[0]
	meanwhile := func(event int) bool { return first.At <= event && event < at }
	if r.groupOf(server) != e.group || slices.ContainsFunc(r.servers[server].crashes, meanwhile) {
		return first.At < at
	}
	return slices.ContainsFunc(r.Log.Deliveries, func(d *exectrace.Delivery) bool {
		return d.Server == server && meanwhile(d.At) && (d.Command == nil || d.Index >= first.Index)
	})
}

// isUpToDate reports whether the server that answers c has certainly applied the write that the failure names. Without
// such a write, it must have applied every entry that its group got before the operation began.
func (r *serviceRun) isUpToDate(c *try) bool {
	last := r.lastDelivery(c.Peer, c.Answered)
	if last == nil || r.bootOf(c.Answered) > last.At {
		return false
	}

	due := r.entries
	if write := r.missedWrite(); write != nil && r.entryOf(write) != nil && !r.symptom.isSharded() {
		due = []*logEntry{r.entryOf(write)}
	}
	return !slices.ContainsFunc(due, func(e *logEntry) bool {
		first := e.deliveries[0]
		isApplied := first.Index < last.Index || (first.Index == last.Index && happensBefore(last.Done, c.Arrived))
		return e.group == r.groupOf(c.Peer) && first.At < c.operation.begin && !isApplied
	})
}

// distrustsRaft reports whether Raft may have broken a promise on which a correct service relies.
func (r *serviceRun) distrustsRaft() bool {
	return !r.describeOddDelivery().IsZero() ||
		(!r.symptom.OnReference && slices.ContainsFunc(r.findRedeliveries(), r.isOtherProposal))
}

// describeOddDelivery returns a sentence if the student's Raft repeats an index or goes back, other than after a
// restart, or if it delivers a command at the wrong index.
func (r *serviceRun) describeOddDelivery() i18n.Text {
	if r.symptom.OnReference {
		return i18n.Text{}
	}

	last := map[int32]int64{} // by goroutine
	for _, d := range r.Log.Deliveries {
		if d.Command == nil {
			continue
		}
		if before, ok := last[d.Goroutine]; ok && d.Index <= before {
			return i18n.Sprintf(
				"The mistake may be in your Raft: on server %d, the service receives index %d after index %d.",
				"错误可能在你的 Raft 中：在服务器 %[1]d 上，服务先收到索引 %[3]d，之后又收到索引 %[2]d。", d.Server, d.Index, before)
		}
		last[d.Goroutine] = d.Index
	}

	if i := slices.IndexFunc(r.proposals, r.hasWrongIndex); i >= 0 {
		p := r.proposals[i]
		return i18n.Sprintf(
			"The mistake may be in your Raft: on server %d, Start returns index %d for a command that arrives at index %d.",
			"错误可能在你的 Raft 中：在服务器 %d 上，Start 为一条命令返回了索引 %d，但它在索引 %d 到达。",
			p.server, p.Index, p.delivery.Index)
	}
	return i18n.Text{}
}

// hasWrongIndex reports whether p's command arrives at an index that Start has not returned for it or for a copy.
func (r *serviceRun) hasWrongIndex(p *proposal) bool {
	return p.delivery != nil && !slices.ContainsFunc(r.proposed[p.content], func(q *proposal) bool {
		return !q.Returned || q.Index == p.delivery.Index
	})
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

// lastDelivery returns the last message that a server has received from applyCh by a trace position, or nil.
func (r *serviceRun) lastDelivery(server, at int) *exectrace.Delivery {
	all := r.Log.Deliveries
	for _, d := range slices.Backward(all[:sort.Search(len(all), func(i int) bool { return all[i].At > at })]) {
		if d.Server == server {
			return d
		}
	}
	return nil
}

// findWakeup returns the last statement that sent something to p's handler before any answer, or -1. If the applier
// sent a result there, it also returns the entry that the applier was busy with.
func (r *serviceRun) findWakeup(p *proposal) (at int, source *exectrace.Delivery) {
	for _, s := range slices.Backward(r.Log.Sends) {
		m := r.Marks[s.At]
		whileWaiting := p.start <= s.At && !happensBefore(p.answered, s.At)
		if !whileWaiting || int(m.Server) != p.server || !slices.Contains(p.Channels, s.Channel) {
			continue
		}
		// Raft and the kit use channels too, and a channel may serve as a lock.
		at = r.FindInBlock(s.At, (*statement).Sends)
		if at < 0 || m.Goroutine == r.Marks[p.start].Goroutine {
			continue
		}

		d := r.lastDelivery(p.server, at)
		if s.IsSignal || !isApplying(d, m.Goroutine, at) || r.appliesInBatches(p.server) {
			return at, nil
		}
		return at, d
	}
	return -1, nil
}

// isApplying reports whether d has given a command to a goroutine, which is still busy with it at a trace position.
// d may be nil.
func isApplying(d *exectrace.Delivery, goroutine int32, at int) bool {
	return d != nil && d.Command != nil && d.Goroutine == goroutine && !happensBefore(d.Done, at)
}

// appliesInBatches reports whether a server takes messages from applyCh at several statements, as when it drains the
// channel before it applies them. A result may then belong to any of those messages.
func (r *serviceRun) appliesInBatches(server int) bool {
	last := r.Statement(r.Last(server, 0, len(r.Marks), r.ReceivesApplyMsg))
	return last != nil && slices.ContainsFunc(r.Statements, func(s *statement) bool {
		return s != last && s.Function == last.Function && r.ReceivesApplyMsg(s)
	})
}

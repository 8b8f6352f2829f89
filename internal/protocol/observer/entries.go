package observer

import (
	"bytes"
	"slices"

	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// This file tracks which servers have each log entry on disk. It detects wrong steps, which are actions that Raft
// forbids: a server removes an entry that it must keep, confirms an entry without saving it, or applies an entry
// before a majority has saved it.

// An entry is a command that was passed to Start.
type entry struct {
	index, term int64  // as returned by Start, or 0 before that
	starts      int    // number of accepted or pending calls of Start with this command
	disks       uint64 // bit n is set if the saved log of server n contains the entry
	appliedIn   int64  // the highest term of any server when the entry was first applied, or 0 before that
	// placed is set once a saved log has the entry with that index and term, which rules out a wrong result of Start.
	placed bool
}

// hasUniqueIndex reports whether Start accepted the command exactly once and returned its index. Only then does the
// command identify a single log entry. e may be nil.
func (e *entry) hasUniqueIndex() bool { return e != nil && e.starts == 1 && e.index > 0 }

// A disk is the most recently saved state of a server.
type disk struct {
	schema.State
	data     []byte   // the bytes from which State was decoded
	saves    int      // number of saves so far
	entries  []*entry // the saved entries whose commands were passed to Start, in order
	snapshot int64    // the last index that the snapshot covers, or 0
	log      savedLog
}

// lastEntry returns the last entry, or nil.
func (d *disk) lastEntry() *entry {
	if len(d.entries) == 0 {
		return nil
	}
	return d.entries[len(d.entries)-1]
}

func (o *Observer) handleStartCall(r *sim.Record) {
	command := schema.CommandOf(r.Data)
	if o.entries[command] == nil {
		o.entries[command] = new(entry)
	}
	o.starts[r.ID] = o.entries[command]
	o.starts[r.ID].starts++
}

func (o *Observer) handleStartResult(r *sim.Record) {
	e := o.starts[r.ID]
	if e != nil {
		o.servers[r.Node].pendingStarts--
	}

	switch {
	case e == nil:
	case r.Flag: // Start returned isLeader = true
		e.index = int64(r.Index)
		e.term = int64(r.Term)
		o.handleNewEntry(r.Node, e)
	default:
		e.starts--
	}
	delete(o.starts, r.ID)
}

// lacks reports whether it is certain that e is neither in the saved log of server n nor in its snapshot.
func (o *Observer) lacks(n int, e *entry) bool {
	d := &o.servers[n].disk
	readable := o.logsReadable && !d.Opaque
	return readable && e.hasUniqueIndex() && e.index > d.snapshot && e.disks&(1<<n) == 0
}

// HasEntry reports whether a saved state contains the command for which Start returned this index and term.
func (o *Observer) HasEntry(saved *schema.State, index, term int64) bool {
	return slices.ContainsFunc(saved.Entries, func(item schema.Entry) bool {
		e := o.entries[item.Command]
		return e.hasUniqueIndex() && e.index == index && e.term == term
	})
}

// serversWithout returns the IDs of the servers whose disks certainly lack e.
func (o *Observer) serversWithout(e *entry) (servers []int) {
	for n := range o.servers {
		if o.lacks(n, e) {
			servers = append(servers, n)
		}
	}
	return servers
}

// handleSave decodes a server's newly saved state, and checks that it lost no entry or vote.
func (o *Observer) handleSave(r *sim.Record) {
	n := r.Node
	d := &o.servers[r.Node].disk
	// In a save, r.Data is Raft's state, and r.More is the snapshot.
	snapshot, err := wire.ParseDigest(r.More)
	o.anySave = true
	d.saves++
	if int64(snapshot.Index) == d.snapshot && bytes.Equal(r.Data, d.data) {
		return
	}

	old := *d
	*d = disk{State: o.schema.State(r.Data), data: r.Data, saves: d.saves, snapshot: int64(snapshot.Index)}
	if err != nil && len(r.More) > 0 {
		// The program wrapped the service's snapshot in other data, so the snapshot's index is unknown.
		d.Opaque = true
	}

	for _, e := range old.entries {
		e.disks &^= 1 << n
	}
	d.entries = make([]*entry, 0, len(d.Entries))
	for _, item := range d.Entries {
		if e := o.entries[item.Command]; e != nil {
			e.disks |= 1 << n
			d.entries = append(d.entries, e)
			o.logsReadable = true
		}
	}

	if !o.checkGap(n, &old) {
		o.checkDropped(n, &old)
	}
	o.checkVoteKept(n, &old)
	// A server that has applied the snapshot's last entry may have taken that snapshot itself.
	if s := &o.servers[n]; d.snapshot > max(old.snapshot, s.lastCommand) {
		s.installedAt = o.now
		o.checkSnapshotTerm(n)
	}
	o.checkSavedLog(n, &old)
}

// checkGap looks for a gap between the saved snapshot and the saved log of server n. For example, the snapshot ends at
// index 5, but the log starts at 8. An empty log has a gap if the previous snapshot ended later than the new one.
// checkGap reports a gap as a mistake, and returns true. The parameter `old` is the disk before the latest save.
func (o *Observer) checkGap(n int, old *disk) bool {
	d := &o.servers[n].disk
	next := o.applied[d.snapshot+1]
	if !o.lacks(n, next) {
		return false
	}

	mayBeContiguous := slices.ContainsFunc(d.entries, func(e *entry) bool {
		return !e.hasUniqueIndex() || e.index <= next.index
	})
	if mayBeContiguous || (len(d.entries) == 0 && old.snapshot <= d.snapshot) {
		return false
	}

	o.reportWrongStep(LogGap, n, nil, sentence.New("saves-gap",
		"Server %d saves a state in which entry %d is neither in the log nor in the snapshot.",
		"服务器 %d 保存的状态里，条目 %d 既不在日志中，也不在快照中。", n, next.index))
	return true
}

// checkDropped reports a mistake if the latest save of server n removed an entry that Raft requires it to keep: a
// committed entry, or an entry that is in its leader's log. The parameter `old` is the disk before that save.
func (o *Observer) checkDropped(n int, old *disk) {
	term := o.servers[n].term
	leader, led := o.leaders[term]
	for _, e := range slices.Backward(old.entries) {
		if !o.lacks(n, e) {
			continue
		}

		committed := e.appliedIn > 0 && e.appliedIn <= term
		leaderHasIt := led && o.termIsAtMost(leader, term) && e.disks&(1<<leader) != 0
		matchesLeader := e.term == term || leaderHasIt
		if matchesLeader && (committed || o.termIsAtMost(n, term)) {
			o.reportWrongStep(EntryDropped, n, e, sentence.New("removes-saved-entry",
				"Server %d removes entry %d from its saved log, although the entry doesn't conflict with the leader's log.",
				"服务器 %d 从已保存的日志中删除了条目 %d，但该条目与领导者的日志并不冲突。", n, e.index))
			return
		}
		if committed {
			// A correct follower does this too if its leader lacks the entry. The mistake is then an earlier vote or commit.
			o.addPendingRisk(n, e)
			o.report(EntryDropped, n, e, Evidence{Index: e.index, isConsequence: true}, sentence.New(
				"removes-applied-entry",
				"Server %d removes entry %d from its saved log, although a server has already applied that entry.",
				"服务器 %d 从已保存的日志中删除了条目 %d，但已有服务器应用过该条目。", n, e.index))
			return
		}
	}
}

// checkConfirmation checks that a server saved the last entry of an AppendEntries request before it replied with
// success.
func (o *Observer) checkConfirmation(c *schema.Call) {
	n := c.To
	leader := c.From
	request := c.Request()
	if request.Kind != schema.Append || len(request.Entries) == 0 || !o.termIsAtMost(n, request.Term.Or(0)) {
		return
	}

	if e := o.entries[request.Entries[len(request.Entries)-1].Command]; o.lacks(n, e) {
		o.reportWrongStep(EntryUnsaved, n, e, sentence.New("confirms-unsaved-entry",
			"Server %d confirms entry %d to server %d, but its saved log doesn't have that entry.",
			"服务器 %d 向服务器 %[3]d 确认了条目 %[2]d，但它保存的日志里没有这个条目。", n, e.index, leader))
	}
}

// handleApply checks that an entry is on the disks of a majority when the first server applies it.
func (o *Observer) handleApply(r *sim.Record) {
	e := o.entries[schema.CommandOf(r.Data)]
	if !e.hasUniqueIndex() || e.appliedIn > 0 || e.index != int64(r.Index) {
		return
	}

	o.applied[e.index] = e
	for _, s := range o.servers {
		e.appliedIn = max(e.appliedIn, s.term, e.term)
	}

	if lack := len(o.serversWithout(e)); 2*lack >= len(o.servers) {
		o.reportWrongStep(AppliedEarly, r.Node, e, sentence.New("applies-unsaved-entry",
			"Server %d applies entry %d, but %d of the %d servers don't have it in their saved logs.",
			"服务器 %d 应用了条目 %d，但 %[4]d 台服务器中有 %[3]d 台保存的日志里没有它。", r.Node, e.index, lack, len(o.servers)))
	}
}

package check

import (
	"bytes"
	"fmt"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/tester"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// This file checks the commands and snapshots that servers send on applyCh to their state machine, the "service".
// Checker.Watch calls these checks with an event of the simulator (r) and the state of the server r.Node (s).

// checkApply checks a command that a server applied.
func (c *Checker) checkApply(r *sim.Record, s *server) {
	cmdText := commandText(r.Data)
	if r.Index == 0 && c.starts[string(r.Data)] == nil {
		c.reportPlaceholder(r)
		return
	}
	if r.Index != s.applied+1 {
		v := c.reportOutOfOrder(r, s)
		// A server that may skip entries after a restart continues from this one. A repeated entry changes nothing.
		if v.Check != tester.NoReplay || !c.tolerates(v.Check) {
			return
		}
	}
	s.applied = r.Index
	s.lastAppliedEntry = r.Index

	if r.Index <= uint64(len(c.log)) {
		if e := &c.log[r.Index-1]; !bytes.Equal(e.cmd, r.Data) {
			v := c.violate(r, StateMachineSafety, e.appliedBy, i18n.Sprintf(
				"two servers applied different commands at index %d: server %d applied %s, server %d applied %s",
				"两台服务器在索引 %d 处应用了不同的命令：服务器 %d 应用了 %s，服务器 %d 应用了 %s",
				r.Index, e.appliedBy, commandText(e.cmd), r.Node, cmdText))
			v.Expected = i18n.Verbatim(commandText(e.cmd))
			v.Found = i18n.Verbatim(cmdText)
		}
		return
	}

	// This server is the first to apply the index.
	digest := wire.NewDigest()
	if n := len(c.log); n > 0 {
		digest = c.log[n-1].digest
	}
	digest.Apply(r.Data)
	c.log = append(c.log, committedEntry{cmd: r.Data, appliedBy: r.Node, term: c.maxTerm, digest: digest})

	cmd := c.starts[string(r.Data)]
	if cmd == nil && c.tolerateEmptyEntry(r) {
		return
	}
	if cmd == nil {
		v := c.violateCheck(tester.UnstartedCommand, r, ApplyIntegrity, -1, i18n.Sprintf(
			"server %d applied %s at index %d, but that command was never passed to Start",
			"服务器 %d 在索引 %[3]d 处应用了 %[2]s，但这条命令从未传给 Start", r.Node, cmdText, r.Index))
		v.Expected = i18n.New("a command that was passed to Start", "传给过 Start 的命令")
		v.Found = i18n.Verbatim(cmdText)
		return
	}

	cmd.applied = append(cmd.applied, r.Index)
	if accepted := cmd.started - cmd.rejected; len(cmd.applied) > accepted {
		v := c.violateCheck(tester.UnstartedCommand, r, ApplyIntegrity, -1, i18n.Sprintf(
			"%s was applied at indexes %v, but Start accepted it only %d×",
			"%s 在索引 %v 处被应用，但 Start 只接受了它 %d 次", cmdText, cmd.applied, accepted))
		v.Expected = i18n.New("each accepted command at one index", "每条被接受的命令只占一个索引")
		v.Found = i18n.Sprintf("indexes %v", "索引 %v", cmd.applied)
		return
	}
	c.checkAppliedIndexes(r, cmd, cmdText)

	majority := c.groupSize/2 + 1
	if know, tracked := c.causal.knownCopies(string(r.Data), r.Node); tracked && know < majority {
		v := c.violateCheck(tester.Copies, r, CommitWithoutMajority, -1, i18n.Sprintf(
			"server %d applied the command %s at index %d too early: it can only know that %d of %d servers have it, "+
				"which is not a majority",
			"服务器 %d 过早地应用了索引 %[3]d 处的命令 %[2]s：它最多只能确认 %[5]d 台服务器中的 %[4]d 台有这条命令，不到多数派",
			r.Node, cmdText, r.Index, know, c.groupSize))
		v.Expected = i18n.Sprintf(
			"it knows that at least %d servers have the entry", "它已确认至少 %d 台服务器有这个条目", majority)
		v.Found = i18n.Sprintf(
			"it can know of at most %d of %d servers", "它最多只能确认 %[2]d 台服务器中的 %[1]d 台", know, c.groupSize)
	}

	if !cmd.mayBeAppliedAgain() {
		c.causal.markCommitted(string(r.Data))
	}
	c.checkCommit(r, cmdText)
}

// reportPlaceholder reports a server that applies the unused entry with which many logs begin.
func (c *Checker) reportPlaceholder(r *sim.Record) {
	v := c.violateCheck(tester.Placeholder, r, ApplyOrder, -1, i18n.Sprintf(
		"server %d sent the placeholder at index 0 on applyCh",
		"服务器 %d 把索引 0 处的占位条目发送到了 applyCh", r.Node))
	v.Expected = i18n.New(
		"the first command has index 1, and the tests with snapshots fail if index 0 is applied",
		"第一条命令的索引是 1；如果应用了索引 0，快照测试会失败")
	v.Found = i18n.Sprintf("index 0 (%s)", "索引 0（%s）", commandText(r.Data))
}

// reportOutOfOrder reports and returns the violation for a command whose index is not the next one.
func (c *Checker) reportOutOfOrder(r *sim.Record, s *server) *Violation {
	// Every tester reports an index that the server has never reached, or a repeated index with another command.
	var check tester.Check
	known, committed := c.Value(r.Index)
	switch {
	case r.Index <= s.applied && committed && bytes.Equal(known, r.Data):
		check = tester.RepeatedEntry
	case r.Index > s.applied && r.Index-1 <= min(s.appliedBefore, c.Committed()):
		check = tester.NoReplay
	}

	message := i18n.Sprintf(
		"server %d applied index %d right after index %d",
		"服务器 %d 在应用索引 %[3]d 之后直接应用了索引 %[2]d", r.Node, int64(r.Index), s.applied)
	if r.Index > 0 && r.Index == s.applied && r.Index == s.lastAppliedEntry { // neither came from a snapshot
		message = i18n.Sprintf("server %d applied index %d twice", "服务器 %d 把索引 %d 应用了两次", r.Node, r.Index)
	}

	v := c.violateCheck(check, r, ApplyOrder, -1, message)
	v.Expected = i18n.Sprintf(
		"index %d: each index once, in order, without gaps",
		"索引 %d：每个索引一次，按顺序，没有间隔", s.applied+1)
	v.Found = i18n.Sprintf("index %d (%s)", "索引 %d（%s）", int64(r.Index), commandText(r.Data))
	return v
}

// updateCommitBound recomputes the highest index that a correct leader could have committed so far. It is called when
// server n may have learned more about the copies of an entry.
func (c *Checker) updateCommitBound(n int) { c.causal.updateBounds(n, c.servers[n].term) }

// checkCommit checks an entry that is applied for the first time against §5.4.2 of the Raft paper. Some leader must
// have replicated an entry of its own term to a majority, at this index or a later one. The check allows a follower to
// learn of that majority before the leader does.
func (c *Checker) checkCommit(r *sim.Record, cmdText string) {
	bound := c.causal.maxCommitIndex(r.Node, c.servers)
	if len(c.pendingStarts) > 0 {
		// The indexes of the pending calls of Start are unknown. To avoid a false positive, assume that the calls got
		// the next free indexes, and that those are committed.
		bound = max(bound, c.lastAssigned+uint64(len(c.pendingStarts)))
	}
	if r.Index <= bound || c.causal.gaveUp || c.hidden.mayExist() {
		return
	}

	report := c.breakRule
	if c.toleratesHarmless() {
		report = c.settings.Harmless
	}
	report(&Violation{
		Property: CommitWithoutMajority, Time: r.T, Server: r.Node, Peer: -1,
		Message: i18n.Sprintf(
			"server %d applied %s at index %d, but no leader could have committed it yet: no majority had confirmed "+
				"this entry, or a later one, to the leader in whose term it was started",
			"服务器 %d 在索引 %[3]d 处应用了 %[2]s，但还没有领导者能够提交它："+
				"该条目或更后的条目，还没有在其任期内由多数派向该任期的领导者确认",
			r.Node, cmdText, r.Index),
		Expected: i18n.New(
			"a server applies an entry only after a leader has committed it",
			"领导者提交条目之后，服务器才能应用它"),
		Found: i18n.Sprintf(
			"index %d was committed, but only indexes up to %d can be",
			"索引 %d 已提交，但最多只能提交到索引 %d", r.Index, bound),
	})
}

// checkSnapshot checks a snapshot that a server passed to its service.
func (c *Checker) checkSnapshot(r *sim.Record, s *server) {
	digest, err := wire.ParseDigest(r.Data)
	idx := digest.Index
	switch {
	case err != nil:
		c.violate(r, SnapshotIntegrity, -1, i18n.Sprintf(
			"server %d delivered a snapshot of %d bytes that the service never took",
			"服务器 %d 交付的快照（%d 字节）不是服务生成的", r.Node, len(r.Data)))
	case idx != r.Index:
		v := c.violate(r, SnapshotIntegrity, -1, i18n.Sprintf(
			"server %d delivered a snapshot with SnapshotIndex = %[3]d, but its state ends at index %[2]d",
			"服务器 %d 交付的快照标为 SnapshotIndex = %[3]d，但其状态只到索引 %[2]d", r.Node, idx, int64(r.Index)))
		v.Expected = i18n.Verbatim(fmt.Sprintf("SnapshotIndex = %d", idx))
		v.Found = i18n.Verbatim(fmt.Sprintf("SnapshotIndex = %d", int64(r.Index)))
	case idx > uint64(len(c.log)) || (idx > 0 && c.log[idx-1].digest != digest):
		c.violate(r, SnapshotIntegrity, -1, i18n.Sprintf(
			"server %d delivered a snapshot up to index %d, but its state doesn't match the commands applied up "+
				"to there",
			"服务器 %d 交付了截至索引 %d 的快照，但其状态与到那里为止应用的命令不一致", r.Node, idx))
	case idx < s.applied:
		c.reportRollback(r, s)
	default:
		s.applied = idx
	}
}

// reportRollback reports a snapshot that is older than the state of the server's service.
func (c *Checker) reportRollback(r *sim.Record, s *server) {
	v := &Violation{
		Property: ApplyOrder, Check: tester.Rollback, Time: r.T, Server: r.Node, Peer: -1, Rollback: true,
		Message: i18n.Sprintf(
			"server %d delivered a snapshot up to index %d after it had applied index %d: the service would go "+
				"back in time",
			"服务器 %d 已应用到索引 %[3]d，之后又交付了截至索引 %[2]d 的快照：服务的状态会倒退", r.Node, r.Index, s.applied),
		Expected: i18n.Sprintf("a snapshot beyond index %d, or none", "索引 %d 之后的快照，或没有快照", s.applied),
		Found:    i18n.Sprintf("index %d", "索引 %d", r.Index),
	}

	c.Report(v)
	if c.tolerates(tester.Rollback) {
		s.applied = r.Index
	}
}

package check

import (
	"bytes"
	"slices"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/tester"
)

// This file tracks the calls of Raft's method Start, and checks the indexes and terms that they return.
// Checker.Watch calls these checks with an event of the simulator (r) and the state of the server r.Node (s).
//
// The checks report violations with c.violate, whose third argument is a second server that is involved, or -1. They
// also update c.causal, which tracks the servers that each command can have reached. From that, c.causal derives
// commitBound, the highest index that a correct leader can have committed so far.

// recordStartCall records a call of Start.
func (c *Checker) recordStartCall(r *sim.Record) {
	key := string(r.Data)
	cmd := c.starts[key]
	if cmd == nil {
		cmd = &commandHistory{}
		c.starts[key] = cmd
	}

	c.causal.start(key, r.Node, cmd.mayBeAppliedAgain())
	cmd.started++
	cmd.pending++
	c.pendingStarts[r.ID] = pendingStart{server: r.Node, cmd: key}
}

// checkStartResult checks the result of Start.
func (c *Checker) checkStartResult(r *sim.Record, s *server) {
	start, ok := c.pendingStarts[r.ID]
	if !ok {
		return
	}

	delete(c.pendingStarts, r.ID)
	cmd := c.starts[start.cmd]
	cmd.pending--
	cmdText := commandText([]byte(start.cmd))
	if !r.Flag { // Start returned isLeader = false
		cmd.rejected++
		return
	}

	// Terms should start at 1, but a leader in term 0 breaks nothing. Accept it if the lab tolerates harmless
	// mistakes.
	validTerm := int64(r.Term) >= 1 || (r.Term == 0 && c.toleratesHarmless())
	if int64(r.Index) < 1 || !validTerm {
		var check tester.Check
		if int64(r.Index) >= 1 {
			check = tester.StartTerm
			c.recordIndexAlone(r, cmd)
		}
		v := c.violateCheck(check, r, StartContract, -1, i18n.Sprintf(
			"Start(%s) on server %d returned %v", "服务器 %[2]d 上的 Start(%[1]s) 返回%[3]v",
			cmdText, r.Node, describeTooSmall(int64(r.Index), int64(r.Term), validTerm)))
		v.Expected = i18n.New("index >= 1 and term >= 1, or isLeader = false", "索引 >= 1 且任期 >= 1，或 isLeader = false")
		v.Found = i18n.Sprintf("index %d, term %d", "索引 %d，任期 %d", int64(r.Index), int64(r.Term))
		return
	}
	c.maxTerm = max(c.maxTerm, r.Term)

	// Check whether Start claimed a term that another server leads. If GetState makes the same claim, there really are
	// two leaders, which recordLeader reports below. Otherwise, only the result of Start is wrong.
	if l, ok := c.leaders[r.Term]; ok && l != r.Node && !(s.leader && s.term == r.Term) {
		c.recordIndexAlone(r, cmd)
		c.reportClaimedTerm(r, s, cmdText, l)
		return
	}
	// If the run tolerates wrong terms from Start, trust only a term that GetState confirms. A wrong one would later look
	// like a second leader, or like an index that was assigned twice.
	if c.tolerates(tester.StartTerm) && s.term != r.Term {
		c.recordIndexAlone(r, cmd)
		return
	}
	c.recordLeader(r, s, r.Term)

	position := logPosition{r.Term, r.Index}
	if other, ok := c.assigned[position]; ok && other != start.cmd {
		v := c.violate(r, StartContract, -1, i18n.Sprintf(
			"Start returned index %d in term %d for two commands: %s and %s",
			"在任期 %[2]d，Start 为两条命令返回了同一个索引 %[1]d：%[3]s 和 %[4]s",
			r.Index, r.Term, commandText([]byte(other)), cmdText))
		v.Expected = i18n.New("a new index for each command", "每条命令都有新的索引")
		v.Found = i18n.Sprintf("index %d twice", "索引 %d 出现两次", r.Index)
		return
	}

	c.assigned[position] = start.cmd
	cmd.returned = append(cmd.returned, r.Index)
	c.lastAssigned = max(c.lastAssigned, r.Index)
	c.causal.addStartResult(start.cmd, startResult{r.Node, r.Term, r.Index})
	c.updateCommitBound(r.Node)

	if r.Index <= uint64(len(c.log)) {
		// The index is already committed. A deposed leader may not know that, but a leader that was elected after the
		// commit must have the entry.
		if e := &c.log[r.Index-1]; !bytes.Equal(e.cmd, []byte(start.cmd)) && r.Term > e.term {
			committed := commandText(e.cmd)
			v := c.violate(r, LeaderCompleteness, e.appliedBy, i18n.Sprintf(
				"server %d, the leader of term %d, gave index %d to the new command %s, but the command %s was "+
					"already committed at index %[3]d before term %[2]d",
				"服务器 %d（任期 %d 的领导者）把索引 %d 分配给了新命令 %s，但命令 %s 早在任期 %[2]d 之前就已在索引 %[3]d 处提交",
				r.Node, r.Term, r.Index, cmdText, committed))
			v.Expected = i18n.Sprintf(
				"every later leader has %s at index %d",
				"之后的每个领导者在索引 %[2]d 处都有 %[1]s", committed, r.Index)
			v.Found = i18n.Sprintf("server %d's log ended before index %d", "服务器 %d 的日志没有到达索引 %d", r.Node, r.Index)
		}
	}
	c.checkAppliedIndexes(r, cmd, cmdText)
}

// reportClaimedTerm reports a result of Start with a term that another server has claimed. That server need not lead
// the term, because its claim may be a wrong result of Start too.
func (c *Checker) reportClaimedTerm(r *sim.Record, s *server, cmdText string, other int) {
	if s.leader { // the server may be right to accept the command, so only the term is wrong
		v := c.violateCheck(tester.StartTerm, r, StartContract, other, i18n.Sprintf(
			"Start(%s) on server %d returned term %d, but its GetState says that it leads term %d",
			"服务器 %[2]d 上的 Start(%[1]s) 返回了任期 %[3]d，但它的 GetState 表明它是任期 %[4]d 的领导者",
			cmdText, r.Node, r.Term, s.term))
		v.Expected = i18n.Sprintf("term %d", "任期 %d", s.term)
		v.Found = i18n.Sprintf("term %d", "任期 %d", r.Term)
		return
	}

	v := c.violateCheck(tester.StartTerm, r, StartContract, other, i18n.Sprintf(
		"Start(%s) on server %d returned isLeader = true for term %d, but server %d has claimed to lead that term",
		"服务器 %[2]d 上的 Start(%[1]s) 对任期 %[3]d 返回 isLeader = true，但服务器 %[4]d 已自称该任期的领导者",
		cmdText, r.Node, r.Term, other))
	v.Expected = i18n.Verbatim("isLeader = false")
	v.Found = i18n.Verbatim("isLeader = true")
}

// recordIndexAlone records the index from a result of Start whose term is wrong, in case the run continues. Without
// the term, we can't tell when the entry may be committed, so we assume that it is.
func (c *Checker) recordIndexAlone(r *sim.Record, cmd *commandHistory) {
	cmd.returned = append(cmd.returned, r.Index)
	c.lastAssigned = max(c.lastAssigned, r.Index)
	c.causal.commitBound = max(c.causal.commitBound, r.Index)
}

// checkAppliedIndexes checks that a command was applied only at indexes that Start returned for it.
func (c *Checker) checkAppliedIndexes(r *sim.Record, cmd *commandHistory, cmdText string) {
	if cmd.pending > 0 {
		return // a pending Start may still return the missing index
	}
	for _, i := range cmd.applied {
		if slices.Contains(cmd.returned, i) {
			continue
		}
		// The index may belong to a call that Start rejected, or to a second copy of the command.
		var check tester.Check
		if cmd.rejected > 0 || len(cmd.applied) > cmd.started {
			check = tester.UnstartedCommand
		}
		v := c.violateCheck(check, r, StartContract, -1, i18n.Sprintf(
			"%s was applied at index %d, but Start had not returned that index for it",
			"%s 在索引 %d 处被应用，但 Start 没有为它返回过这个索引", cmdText, i))
		v.Expected = i18n.Sprintf("index %v, as Start returned", "索引 %v，与 Start 的返回值一致", cmd.returned)
		v.Found = i18n.Sprintf("index %d", "索引 %d", i)
	}
}

// abandonPendingStarts forgets the unanswered calls of Start on server n, which just stopped. Their commands may still
// be committed.
func (c *Checker) abandonPendingStarts(n int) {
	// The calls will never return their indexes, so assume that each one appended an entry at the next free index.
	// Raise commitBound to cover these entries. Otherwise, a correct commit of one could be reported as a violation.
	last := c.lastAssigned + uint64(len(c.pendingStarts))
	for id, start := range c.pendingStarts {
		if start.server == n {
			// Don't decrement commandHistory.pending. While it is positive, checkAppliedIndexes accepts the command at
			// any index.
			delete(c.pendingStarts, id)
			c.lastAssigned = last
			c.causal.commitBound = max(c.causal.commitBound, last)
		}
	}
}

// describeTooSmall names the results of Start that are below 1: the index, the term, or both.
func describeTooSmall(index, term int64, validTerm bool) i18n.Text {
	switch {
	case validTerm:
		return i18n.Sprintf("index %d, but the log's first index is 1", "索引 %d，但日志的索引从 1 开始", index)
	case index >= 1:
		return i18n.Sprintf("term %d, but a leader's term is at least 1", "任期 %d，但领导者的任期至少是 1", term)
	}
	return i18n.Sprintf("index %d and term %d, but both start at 1", "索引 %d、任期 %d，但两者都从 1 开始", index, term)
}

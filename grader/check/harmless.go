package check

// This file has what a server can do wrong without harming its service. See Settings.Harmless.

import (
	"bytes"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// toleratesHarmless reports whether only harm ends the run.
func (c *Checker) toleratesHarmless() bool { return c.settings.Harmless != nil }

// reportHarmless is like violate, for a violation that does no harm by itself.
func (c *Checker) reportHarmless(r *sim.Record, p Property, message i18n.Text) *Violation {
	if !c.toleratesHarmless() {
		return c.violate(r, p, -1, message)
	}
	v := &Violation{Property: p, Time: r.T, Server: r.Node, Peer: -1, Message: message}
	c.settings.Harmless(v)
	return v
}

// reportPolling notes a loop of calls that the kit has slowed down.
func (c *Checker) reportPolling(r *sim.Record) {
	v := c.reportHarmless(r, RPCBudget, i18n.Sprintf(
		"%v calls %s again and again without a pause, so grade slowed these calls down",
		"%v 不停地调用 %s，中间没有停顿，因此 grade 放慢了这些调用", NodeName(r.Node, c.n), truncate(r.Name)))
	v.Expected = i18n.New("a pause of 10 ms or more before it asks again", "再次询问之前至少等待 10 毫秒")
	v.Stack = string(r.Data)
}

// checkFlags gives advice about an ApplyMsg with both flags. The course's tester accepts it, so it fails no test in
// any lab. But the student's own service may look at the other flag first.
func (c *Checker) checkFlags(r *sim.Record) {
	if !r.Flag || !c.toleratesHarmless() {
		return
	}
	v := c.reportHarmless(r, ApplyIntegrity, i18n.Sprintf(
		"server %d sent an ApplyMsg for index %d in which both CommandValid and SnapshotValid are true",
		"服务器 %d 为索引 %d 发送的 ApplyMsg 中，CommandValid 和 SnapshotValid 同时为 true", r.Node, int64(r.Index)))
	v.Expected = i18n.New("CommandValid = false in a snapshot, or a service may take it for a command",
		"快照消息中 CommandValid = false，否则服务可能把它当成命令")
	if r.Kind == sim.RecApply {
		v.Expected = i18n.New("SnapshotValid = false in a command, or a service may take it for a snapshot",
			"命令消息中 SnapshotValid = false，否则服务可能把它当成快照")
	}
}

// tolerateResumedTerm reports whether a server is allowed to lead without new votes, because it has won this term
// before its restart.
func (c *Checker) tolerateResumedTerm(r *sim.Record, s *server) bool {
	if !c.toleratesHarmless() || s.term == 0 || s.term != s.ledBefore {
		return false
	}
	v := c.reportHarmless(r, ElectionSafety, i18n.Sprintf(
		"server %d leads term %d again after a restart", "服务器 %d 重启后再次成为任期 %d 的领导者", r.Node, s.term))
	v.Expected = i18n.New(
		"a server restarts as a follower, and leads again only in a later term",
		"服务器重启后是跟随者，只有到了更晚的任期才能再次成为领导者")
	return true
}

// tolerateEmptyEntry reports whether an applied command that nobody has started is allowed, as the empty entry of a new
// leader (§8). An empty value at an index that the leader has promised to a command is a lost command.
func (c *Checker) tolerateEmptyEntry(r *sim.Record) bool {
	_, promised := c.assigned[logPosition{c.maxTerm, r.Index}]
	if !c.toleratesHarmless() || promised || !c.isPlaceholder(r.Data) {
		return false
	}
	c.hidden.found = true
	v := c.reportHarmless(r, NoEmptyEntry, i18n.Sprintf(
		"server %d applied the empty entry %s at index %d, which the service had to skip",
		"服务器 %d 在索引 %[3]d 处应用了空条目 %[2]s，服务只能跳过它", r.Node, truncate(wire.CommandText(r.Data)), r.Index))
	v.Expected = i18n.New("only commands that were passed to Start", "只有传给过 Start 的命令")
	return true
}

// isPlaceholder reports whether a service can tell a command from those of its clients. That holds for nil, for
// a type that tests never propose, and for one fixed value, such as "no-op".
func (c *Checker) isPlaceholder(command []byte) bool {
	if _, err := wire.ParseCommand(command); err != nil {
		return true
	}
	if c.placeholder == nil {
		c.placeholder = command
	}
	return bytes.Equal(c.placeholder, command)
}

// truncate shortens a text that a server has chosen, because each passing run stores its advice.
func truncate(text string) string {
	const most = 80
	if len(text) <= most {
		return text
	}
	return strings.ToValidUTF8(text[:most], "") + "…"
}

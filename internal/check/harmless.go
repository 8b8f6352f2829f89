package check

// This file handles harmless violations: mistakes of a server that do not affect its service by themselves. If
// Settings.Harmless is set, they are passed to that callback, and the run continues.

import (
	"bytes"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/tester"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// toleratesHarmless reports whether the run continues after a harmless violation.
func (c *Checker) toleratesHarmless() bool { return c.settings.Harmless != nil }

// tolerates reports whether the run continues after a violation that the given check has found.
func (c *Checker) tolerates(check tester.Check) bool {
	return c.toleratesHarmless() && slices.Contains(c.settings.Tolerate, check)
}

// reportHarmless passes a violation to Settings.Harmless, or reports it as a normal violation if that callback is nil.
// It returns the violation so that the caller can add details.
func (c *Checker) reportHarmless(r *sim.Record, p Property, message i18n.Text) *Violation {
	if !c.toleratesHarmless() {
		return c.violate(r, p, -1, message)
	}
	v := &Violation{Property: p, Time: r.T, Server: r.Node, Peer: -1, Message: message}
	c.settings.Harmless(v)
	return v
}

// reportPolling reports that the student's code sends RPCs in a loop without sleeping. The record r comes from our
// support code inside the server, which detects such a loop and slows it down.
func (c *Checker) reportPolling(r *sim.Record) {
	v := c.reportHarmless(r, RPCBudget, i18n.Sprintf(
		"%v calls %s again and again without a pause, so grade slowed these calls down",
		"%v 不停地调用 %s，中间没有停顿，因此 grade 放慢了这些调用", NodeName(r.Node, c.n), truncate(r.Name)))
	v.Expected = i18n.New("a pause of 10 ms or more before it asks again", "再次询问之前至少等待 10 毫秒")
	v.Stack = string(r.Data)
}

// checkFlags gives advice about an ApplyMsg that sets both CommandValid and SnapshotValid. The MIT tester accepts such
// a message, so it fails no test in any lab. But the student's own service may test the flags in a different order,
// and mistake a snapshot for a command or vice versa.
func (c *Checker) checkFlags(r *sim.Record) {
	if !r.Flag || !c.toleratesHarmless() {
		return
	}

	v := c.reportHarmless(r, ApplyIntegrity, i18n.Sprintf(
		"server %d sent an ApplyMsg for index %d in which both CommandValid and SnapshotValid are true",
		"服务器 %d 为索引 %d 发送的 ApplyMsg 中，CommandValid 和 SnapshotValid 同时为 true", r.Node, int64(r.Index)))
	v.Expected = i18n.New("CommandValid = false in a snapshot, or a service may mistake it for a command",
		"快照消息中 CommandValid = false，否则服务可能把它当成命令")
	if r.Kind == sim.RecApply {
		v.Expected = i18n.New("SnapshotValid = false in a command, or a service may mistake it for a snapshot",
			"命令消息中 SnapshotValid = false，否则服务可能把它当成快照")
	}
}

// tolerateResumedTerm handles a server that restarts and goes on leading the term that it won before its crash. If
// Settings.Harmless is set, it reports that as a harmless violation and returns true, which means that the server
// needs no new votes. In all other cases, it returns false.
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

// tolerateEmptyEntry handles a server that applies a command that nobody passed to Start. If this can be a new
// leader's no-op entry (§8 of the Raft paper), it reports a harmless violation and returns true. It returns false if
// Start returned this same index in the latest term, because then a real command was lost.
func (c *Checker) tolerateEmptyEntry(r *sim.Record) bool {
	_, promised := c.assigned[logPosition{c.maxTerm, r.Index}]
	if !c.toleratesHarmless() || promised || !c.isPlaceholder(r.Data) {
		return false
	}

	c.hidden.found = true
	v := c.reportHarmless(r, NoEmptyEntry, i18n.Sprintf(
		"server %d applied the empty entry %s at index %d, which the service had to skip",
		"服务器 %d 在索引 %[3]d 处应用了空条目 %[2]s，服务只能跳过它", r.Node, commandText(r.Data), r.Index))
	v.Expected = i18n.New("only commands that were passed to Start", "只有传给过 Start 的命令")
	return true
}

// isPlaceholder reports whether a service could recognize a command as a no-op and skip it. That is true for nil, and
// for any type that tests never pass to Start. A program may also use one fixed int or string, such as "no-op".
// isPlaceholder accepts the first such value that it sees, and rejects all others.
func (c *Checker) isPlaceholder(command []byte) bool {
	if _, err := wire.ParseCommand(command); err != nil {
		return true
	}
	if c.placeholder == nil {
		c.placeholder = command
	}
	return bytes.Equal(c.placeholder, command)
}

// commandText formats an encoded command for a message. Some tests use commands of several kilobytes, but each begins
// with a unique number.
func commandText(command []byte) string { return truncate(wire.CommandText(command)) }

// truncate shortens a text from a student's program to 80 bytes. That keeps the grading results small, because they
// may store the text once for every run.
func truncate(text string) string {
	const most = 80
	if len(text) <= most {
		return text
	}
	return strings.ToValidUTF8(text[:most], "") + "…"
}

package diagnosis

// This file detects mistakes that are evident from a service's operations and RPCs alone, without an execution trace.
// Most of them are in the clerk (the service's client library). A try is one RPC of an operation.

import (
	"cmp"
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/sim/tester"
	"github.com/raftlab/raftlab/internal/source/callgraph"
)

var refusalReturned = &rule{name: "refusal-returned", title: titleNoReply}

var leaderIdle = &rule{
	name:  "leader-idle",
	title: title{en: "A new leader starts no entry of its own term", zh: "新的领导者没有发起自己任期的条目"},
	hint: i18n.New(
		"Raft commits the entries of earlier terms only together with an entry of the leader's term (§5.4.2, §8). If your "+
			"service waits for those entries, its new leader must call Start, for example with an empty command.",
		"Raft 只有在提交领导者当前任期的条目时，才会一并提交之前任期的条目（§5.4.2、§8）。如果服务在等这些条目，新的领导者就必须调用 Start，例如传入一条空命令。"),
}

var snapshotIndex = &rule{name: "snapshot-index", title: titleWrongSnapshot}

var evidentRules = []*rule{clerkResult, missingMaybe, refusalReturned, leaderIdle, snapshotIndex}

// Evident returns the cause of a service's failure if the operations and RPCs alone reveal it, and nil otherwise.
func (r *FailedRun) Evident(x timeline.Explanation) *Cause {
	switch {
	case r.Violation.Check == tester.SnapshotIndex:
		return r.showSnapshotCall()
	case r.testsRSM():
		return nil
	case r.violates(check.ClientProgress):
		return cmp.Or(r.findClerkResult(x), r.describeIdleLeader(x.Stuck.Idle))
	case !r.hasWrongAnswer():
		return nil
	}
	if c := r.findReturnedRefusal(); c != nil {
		return c
	}
	return r.findClerkResult(x)
}

// showSnapshotCall returns the cause for a snapshot that doesn't match its index. It returns nil unless package rsm
// calls Raft's Snapshot in exactly one place, because the run doesn't tell which of several calls was wrong.
func (r *FailedRun) showSnapshotCall() *Cause {
	var lines []Line
	for _, d := range r.rsm {
		for _, call := range callgraph.Nodes[*ast.CallExpr](decls{d}) {
			if callgraph.Name(call.Fun) == "Snapshot" && len(call.Args) == 2 {
				lines = append(lines, r.showNode(d, call, i18n.New("passes the snapshot to Raft", "把快照交给 Raft")))
			}
		}
	}
	if len(lines) != 1 {
		return nil
	}

	cause := newCause(snapshotIndex, grader.CauseWrong, r.Violation.Time, r.Violation.Server)
	cause.addLines(lines)
	return cause
}

// describeIdleLeader returns the cause for a leader that can't commit its log. It returns nil if l is nil, or if the
// leader has nothing to start because the clerk never looks for it.
func (r *FailedRun) describeIdleLeader(l *timeline.IdleLeader) *Cause {
	if l == nil || r.asksOneServer() {
		return nil
	}
	cause := newCause(leaderIdle, grader.CauseStall, l.Time, l.Server)
	cause.say(sentence.New("leads-without-entry",
		"Server %d leads term %d without an entry of that term, and its heartbeats show uncommitted entries after index %d.",
		"服务器 %d 是任期 %d 的领导者，却没有这个任期的条目，而它的心跳表明索引 %d 之后还有未提交的条目。", l.Server, l.Term, l.Commit))
	return cause
}

// IsIdleLeader reports whether a service is stuck while its leader has no entry of its own term. c may be nil.
func IsIdleLeader(c *grader.Cause) bool { return c != nil && c.Rule == leaderIdle.name }

// triesForKey returns the RPCs of an operation. In a sharded service, it omits the RPCs to group 0, which only fetch
// the configuration.
func (r *FailedRun) triesForKey(o *operation) []*timeline.Try {
	return slices.DeleteFunc(slices.Clone(o.Tries), func(t *timeline.Try) bool {
		return r.controller != nil && t.Group == 0
	})
}

// findReturnedRefusal looks for a clerk that returns ErrWrongLeader or ErrWrongGroup instead of retrying elsewhere.
func (r *FailedRun) findReturnedRefusal() *Cause {
	o := r.failedOperation()
	clerk := r.clerk
	var hint i18n.Text
	switch {
	case o == nil:
		return nil
	case o.Err == "ErrWrongLeader":
		clerk = firstOf(r.group, r.clerk)
		hint = hintNextServer
	case o.Err == "ErrWrongGroup":
		hint = hintQueryAgain
	default:
		return nil
	}

	cause := newCause(refusalReturned, grader.CauseWrong, o.End, o.Node)
	cause.hints = []i18n.Text{hint}
	cause.say(sentence.New("returns-refusal",
		"Client %d returns %s from %s, instead of trying again.", "客户端 %[1]d 从 %[3]s 返回了 %[2]s，而没有重试。",
		o.Node-r.Servers, o.Err, o.Name))
	cause.addLines(r.showReturns(clerk, o, false))
	return cause
}

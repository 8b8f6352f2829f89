package diagnosis

// This file finds the source lines for mistakes in a service, such as a key/value store, or in its clerk (client
// library). It searches the execution trace r.Marks, which lists the executed statements in order. A trace position is
// an index into that list, and -1 means "none". A try is one RPC that a clerk sends for a client's operation.
//
// Methods named showX return source lines for the report. These helpers return a trace position:
//
//   - Last(node, from, to, ok): the node's last statement in [from, to] that the filter ok accepts
//   - findNext(node, from, ok): the node's first such statement from `from` onward
//   - findOnServer(at, ok): the last such statement before `at` on the same server, since the server last started
//   - findInGoroutine(at, ok): the last such statement before `at` in the same goroutine
//   - findPreceding(at, ok): like findOnServer, but prefers the same goroutine and its ancestors
//   - findLatest(at, until): the last statement, up to `until`, of the goroutine that runs at `at`
//   - findGuard(at): the condition that allowed the statement at `at` to run

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
)

// Labels that the report prints next to a source line, to say what the line did (Line.Role).
var (
	roleReply      = i18n.New("the handler's last write before the reply", "处理函数回复前的最后一次写入")
	roleReleases   = i18n.New("the last Release before it", "此前最后一次 Release")
	roleMakes      = i18n.New("makes the lock", "创建锁")
	roleReplaces   = i18n.New("overwrites the holder's value", "覆盖持有者的值")
	roleProposes   = i18n.New("adds the entry", "加入条目")
	roleLeadsThere = i18n.New("the test on the way there", "途经的判断")
	roleStillWaits = i18n.New("still waits", "仍在等待")
)

// findInOperation searches the statements that the client ran during operation o for the last one that `ok` accepts.
// It returns an index into the execution trace, or -1. If o is a lock's Acquire or Release, it searches only that
// method, and not the key/value client that the method calls.
func (r *serviceRun) findInOperation(o *clientOp, ok filter) int {
	end := o.end
	if end < 0 {
		end = len(r.Marks) - 1
	}
	return r.Last(o.node, o.begin, end, func(s *statement) bool { return ok(s) && o.includes(s) })
}

// includes reports whether s counts as code of the operation. For a lock, the code of its clerk doesn't.
func (o *clientOp) includes(s *statement) bool { return !o.isLockOp() || inFunction(o.name)(s) }

// showEarlyReturn returns the source lines at which a client sent the last request of operation o, and then returned
// without a reply.
func (r *serviceRun) showEarlyReturn(o *clientOp) []Line {
	sent := o.tries[len(o.tries)-1].sent
	last := r.findBranch(o.node, sent, o.end, anything)
	first := r.Last(o.node, sent, max(last, sent), is[*ast.ReturnStmt])
	return slices.Concat(r.show(roleCondition, last), r.show(roleReturns, first),
		r.show(roleSends, r.findInGoroutine(sent, calling("Call"))))
}

// showFieldOrigin returns the source lines that set a field of a request. `sent` is the index in the execution trace
// at which the request was sent. If the value was copied from the client's state, such as ck.seq, the last write to
// ck.seq comes first.
func (r *serviceRun) showFieldOrigin(sent int, field string) []Line {
	w := r.findPreceding(sent, r.settingField(field))
	if w < 0 {
		return nil
	}

	name := exectrace.Name(r.fieldValue(r.Statement(w), field))
	if own, ok := strings.CutPrefix(name, "."); ok {
		return append(r.show(roleSets(own), r.findOnServer(w, r.settingField(own))), r.showField(sent, field)...)
	}
	return r.showField(sent, field)
}

// showRenumbering returns the lines with which a clerk gave a retry of o another ID or sequence number, before the trace
// position `until`.
func (r *serviceRun) showRenumbering(o *clientOp, until int) []Line {
	tries := slices.DeleteFunc(slices.Clone(o.tries), func(rpc *try) bool { return !o.isCarriedBy(rpc) || rpc.sent > until })
	for _, rpc := range tries {
		for _, n := range rpc.numbers() {
			if !slices.Contains(tries[0].numbers(), n) {
				return firstLines(2, append(r.showField(rpc.sent, n.Name), r.showFieldOrigin(rpc.sent, n.Name)...))
			}
		}
	}
	return nil
}

// mayBeCachedReply reports whether the RPC is a retry that the server may have answered with a stored result. It
// assumes so if the handler's last assignment only copies a value, without a call or a composite literal.
func (r *serviceRun) mayBeCachedReply(o *clientOp, rpc *try) bool {
	w := r.Statement(r.findInGoroutine(rpc.answered, (*statement).Stores))
	if w == nil || rpc == o.tries[0] {
		return false
	}

	literal := false
	w.Inspect(func(n ast.Node) {
		_, ok := n.(*ast.CompositeLit)
		literal = literal || ok
	})
	return !literal && w.Calls == nil
}

// showReplySource returns the last assignment that the RPC's handler executed, and the condition that guards it.
func (r *serviceRun) showReplySource(rpc *try) []Line {
	last := r.findInGoroutine(rpc.answered, anything)
	if last < rpc.arrived {
		return nil
	}

	w := r.findInGoroutine(rpc.answered, func(s *statement) bool {
		return s.Stores() && s.Function == r.Statement(last).Function
	})
	if w < rpc.arrived {
		return r.showLast(last)
	}
	return append(r.show(roleReply, w), r.show(roleCondition, r.findGuard(w))...)
}

// showRelease finds the last call of Release, by any client, that began before operation o ended. It returns the
// source line at which that call wrote to the key/value store, or else the method's signature.
func (r *serviceRun) showRelease(o *clientOp) []Line {
	for _, other := range slices.Backward(r.operations) {
		if other.name == "Release" && (o.end < 0 || other.begin < o.end) {
			if writes := r.findInOperation(other, calling("Put", "TestAndSet")); writes >= 0 {
				return r.show(roleReleases, writes)
			}
			if at := r.findInOperation(other, anything); at >= 0 {
				return []Line{r.showPart(roleReleases, at, r.Statement(at).Function.Pos())}
			}
		}
	}
	return nil
}

// showAcquire returns the lines that let an Acquire succeed.
func (r *serviceRun) showAcquire(o *clientOp) []Line {
	end := r.findInOperation(o, anything)
	if end < 0 {
		return nil
	}

	var lines []Line
	last := r.Statement(end)
	if n, ok := last.Node.(*ast.ReturnStmt); ok && n.Results != nil {
		lines = r.show(roleReturns, end)
	}
	for s := last; s != nil; s = s.Parent {
		if s.Tests {
			lines = append(lines,
				r.show(roleCondition, r.findInOperation(o, func(other *statement) bool { return other == s }))...)
		}
	}
	if len(lines) > 2 {
		// The list goes from the innermost statement outward. Keep only its two ends: the lines in between are close
		// to the first one in the source anyway.
		lines = []Line{lines[0], lines[len(lines)-1]}
	}
	return lines
}

// showMakeLock returns the return statement of MakeLock, where a client's lock gets its key and its ID.
func (r *serviceRun) showMakeLock(o *clientOp) []Line {
	return r.show(roleMakes, r.Last(o.node, 0, len(r.Marks), func(s *statement) bool {
		return inFunction("MakeLock")(s) && is[*ast.ReturnStmt](s)
	}))
}

// showStuckOperation returns the last condition that the client of operation o tested, or the call that blocks it.
func (r *serviceRun) showStuckOperation(o *clientOp) []Line {
	decision := r.show(roleCondition, r.findBranch(o.node, o.begin, len(r.Marks), o.includes))
	if o.isLockOp() {
		reads := r.show(i18n.New("reads the lock", "读取锁"), r.findInOperation(o, calling("Get")))
		return slices.Concat(r.showHelperDecision(o), decision, r.showRelease(o), reads, r.showMakeLock(o))
	}

	if n := len(o.tries); n > 0 && o.tries[n-1].returned < 0 && r.isLongAgo(o.tries[n-1].sent) {
		return r.show(roleSends, r.findInOperation(o, calling("Call")))
	}
	return decision
}

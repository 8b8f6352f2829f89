package diagnosis

// This file detects mistakes that are evident from a service's operations and RPCs alone, without an execution trace.
// These mistakes are in the clerk (the service's client library), or in Submit (the method of package rsm that passes
// an operation to Raft and waits for the result). A try is one RPC of an operation.

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/timeline"
	"github.com/raftlab/raftlab/grader/internal/source/callgraph"
)

var (
	missingMaybe = &rule{name: "missing-maybe", hint: i18n.New(
		"ErrVersion promises that the Put has not happened. Once the clerk has sent a Put more than once, to whichever server, "+
			"it can't promise that. It must then return ErrMaybe instead of ErrVersion.",
		"ErrVersion 保证这次 Put 没有执行。只要 clerk 把同一个 Put 发送过不止一次（无论发给哪台服务器），它就无法作此保证，必须返回 ErrMaybe 而不是 ErrVersion。")}
	refusalReturned = &rule{name: "refusal-returned"}
	foreignResult   = &rule{name: "foreign-result", hint: i18n.New(
		"A new leader can put another operation at the index that Start has returned. Give each Op a unique ID. If the Op "+
			"that comes out of applyCh at that index has another one, Submit must return ErrWrongLeader.",
		"新的领导者可能把另一个操作放到 Start 返回的索引上。给每个 Op 一个唯一的 ID。如果 applyCh 在该索引给出的 Op 的 ID 不同，Submit 必须返回 ErrWrongLeader。")}
	submitWaits = &rule{name: "submit-waits", hint: i18n.New(
		"After a change of leader, nothing may ever arrive at the index that Submit waits for. While it waits, check GetState "+
			"regularly, and return ErrWrongLeader when the term has changed.",
		"领导者变更后，Submit 等待的那个索引上可能永远不会有条目到来。等待期间要定期检查 GetState，任期变了就返回 ErrWrongLeader。")}

	evidentRules = []*rule{missingMaybe, refusalReturned, foreignResult, submitWaits}
)

// Evident returns the cause of a service's failure if the operations and RPCs alone reveal it, and nil otherwise. It
// may overwrite x.Steps or x.Advice to match the cause.
func (r *FailedRun) Evident(x *timeline.Explanation) *Cause {
	switch {
	case r.testsRSM():
		return r.findDeposedSubmit(x)
	case !r.hasWrongAnswer():
		return nil
	}
	if c := r.findReturnedRefusal(x); c != nil {
		return c
	}
	return r.findMissingMaybe(x)
}

// findMissingMaybe looks for a Put that has taken effect, but returns ErrVersion after a retry.
func (r *FailedRun) findMissingMaybe(x *timeline.Explanation) *Cause {
	if !r.hasErrMaybe() {
		return nil
	}

	visible := r.visiblePuts()
	for _, o := range slices.Backward(r.operationsNamed("Put")) {
		tries := r.triesForKey(o)
		if o.Err != "ErrVersion" || len(tries) < 2 || !r.mayBeFailedKey(o.Key) {
			continue
		}

		earlier := tries[:len(tries)-1]
		last := tries[len(tries)-1]
		// Find the earlier RPC with which the Put took effect.
		done := slices.IndexFunc(earlier, func(t *timeline.Try) bool {
			return t.Method == last.Method && t.Err() == "OK"
		})
		if done < 0 && visible[o] {
			// The Put took effect, but no server replied OK. That happens if the leader was deposed before it could
			// reply.
			done = slices.IndexFunc(earlier, func(t *timeline.Try) bool { return t.AtLeader && t.Err() != "ErrVersion" })
		}
		if done < 0 {
			continue
		}

		x.Steps = r.Timeline.Follow(r.Violation, r.Messages, o, earlier[done], last)
		cause := newCause(missingMaybe, kindWrong, o.End, o.Node)
		cause.What = i18n.Sprintf("Client %d sends a Put more than once. It takes effect, but the clerk returns ErrVersion instead of ErrMaybe.",
			"客户端 %d 把一个 Put 发送了不止一次。它已经生效，clerk 却返回 ErrVersion 而不是 ErrMaybe。", o.Node-r.Servers)

		// In a sharded service, an outer clerk calls one inner clerk per group. An inner clerk doesn't know about
		// requests to other groups, so it can be at fault only if all retries went to the same group.
		since := o.Tries[slices.Index(o.Tries, earlier[done]):]
		if !slices.ContainsFunc(since, func(t *timeline.Try) bool { return t.Group != last.Group }) {
			cause.addLines(r.showReturns(r.group, o))
		}
		cause.addLines(r.showReturns(r.clerk, o))
		return cause
	}
	return nil
}

// mayBeFailedKey reports whether the run failed because of a wrong result for the given key. It also returns true if
// the failed operation is unknown.
func (r *FailedRun) mayBeFailedKey(key string) bool {
	history := r.Violation.History
	if len(history) == 0 {
		o := r.failedOperation()
		return o == nil || o.Key == key
	}
	return slices.ContainsFunc(r.Operations, func(o *operation) bool { return o.ID == history[0].ID && o.Key == key })
}

// triesForKey returns the RPCs of an operation. In a sharded service, it omits the RPCs to group 0, which only fetch
// the configuration.
func (r *FailedRun) triesForKey(o *operation) []*timeline.Try {
	return slices.DeleteFunc(slices.Clone(o.Tries), func(t *timeline.Try) bool {
		return r.controller != nil && t.Group == 0
	})
}

// visiblePuts returns the Puts that certainly took effect: a Get returned their value and version, and no other Put
// could have written that pair.
func (r *FailedRun) visiblePuts() map[*operation]bool {
	type state struct {
		key, value string
		version    uint64
	}
	writers := map[state][]*operation{}
	for _, o := range r.operationsNamed("Put") {
		after := state{o.Key, o.Value, o.Version + 1}
		writers[after] = append(writers[after], o)
	}

	visible := map[*operation]bool{}
	for _, o := range r.operationsNamed("Get") {
		if puts := writers[state{o.Key, o.Value, o.Version}]; len(puts) == 1 {
			visible[puts[0]] = true
		}
	}
	return visible
}

// showReturns finds the method of pkg's Clerk that ran the operation o, such as Put. It lists the method's return
// statements that could have returned o.Err.
func (r *FailedRun) showReturns(pkg decls, o *operation) (lines []Line) {
	isOtherError := func(e ast.Expr) bool {
		name := callgraph.Name(e)
		return name != o.Err && (name == "OK" || (name != "Err" && strings.HasPrefix(name, "Err")))
	}

	for _, method := range pkg.Of("Clerk").Named(o.Name) {
		ast.Inspect(method.Func.Body, func(n ast.Node) bool {
			if ret, ok := n.(*ast.ReturnStmt); ok && !slices.ContainsFunc(ret.Results, isOtherError) {
				l := r.showNode(method, ret, i18n.Sprintf("in the clerk's %s", "在 clerk 的 %s 中", o.Name))
				l.Server, l.Time = o.Node, o.End
				lines = append(lines, l)
			}
			_, nested := n.(*ast.FuncLit)
			return !nested
		})
	}
	return lines
}

// findReturnedRefusal looks for a clerk that returns ErrWrongLeader or ErrWrongGroup instead of retrying elsewhere.
func (r *FailedRun) findReturnedRefusal(x *timeline.Explanation) *Cause {
	o := r.failedOperation()
	clerk := r.clerk
	switch {
	case o == nil:
		return nil
	case o.Err == "ErrWrongLeader":
		clerk = firstOf(r.group, r.clerk)
		x.Advice = []i18n.Text{hintNextServer}
	case o.Err == "ErrWrongGroup":
		x.Advice = []i18n.Text{hintQueryAgain}
	default:
		return nil
	}

	cause := newCause(refusalReturned, kindWrong, o.End, o.Node)
	cause.What = i18n.Sprintf("Client %d returns %s from %s, instead of trying again.", "客户端 %[1]d 从 %[3]s 返回了 %[2]s，而没有重试。",
		o.Node-r.Servers, o.Err, o.Name)
	cause.addLines(r.showReturns(clerk, o))
	return cause
}

// findDeposedSubmit looks for a call of Submit during which the server lost its leadership, and which then wrongly
// returned OK or never returned.
func (r *FailedRun) findDeposedSubmit(x *timeline.Explanation) *Cause {
	v := r.Violation
	for _, o := range r.operationsNamed("Submit") {
		if !o.Deposed || (v.Server >= 0 && o.Node != v.Server) {
			continue
		}

		var cause *Cause
		switch {
		case o.End == v.Time && o.Err == "OK" && r.violates(check.CommitWithoutMajority, check.Linearizability):
			cause = newCause(foreignResult, kindAnswer, v.Time, o.Node)
			cause.What = i18n.Sprintf("Server %d stops being the leader while Submit waits, and then Submit returns OK.",
				"Submit 等待期间，服务器 %d 不再是领导者，之后 Submit 却返回了 OK。", o.Node)
			cause.addLines(r.showSignatures(slices.Concat(r.rsm.Named("Submit"), applyReaders(r.rsm)), i18n.Text{}))
		case !o.Returned() && o.Node == v.Server && r.violates(check.ClientProgress):
			cause = newCause(submitWaits, kindStall, v.Time, o.Node)
			cause.What = i18n.Sprintf("Server %d stops being the leader while Submit waits, and Submit keeps waiting.",
				"Submit 等待期间，服务器 %d 不再是领导者，而 Submit 仍在等待。", o.Node)
			cause.addLines(r.showSignatures(r.rsm.Named("Submit"), i18n.Text{}))
		default:
			continue
		}
		x.Steps = r.Timeline.Follow(v, r.Messages, o)
		return cause
	}
	return nil
}

package diagnosis

// This file detects mistakes that are evident from a service's operations and RPCs alone, without an execution trace.
// These mistakes are in the clerk (the service's client library). A try is one RPC of an operation.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/timeline"
)

var refusalReturned = &rule{name: "refusal-returned"}

var evidentRules = []*rule{clerkResult, missingMaybe, refusalReturned}

// Evident returns the cause of a service's failure if the operations and RPCs alone reveal it, and nil otherwise. It
// may overwrite x.Steps or x.Advice to match the cause.
func (r *FailedRun) Evident(x *timeline.Explanation) *Cause {
	switch {
	case r.testsRSM():
		return nil
	case r.violates(check.ClientProgress):
		return r.findClerkResult(x)
	case !r.hasWrongAnswer():
		return nil
	}
	if c := r.findReturnedRefusal(x); c != nil {
		return c
	}
	return r.findClerkResult(x)
}

// triesForKey returns the RPCs of an operation. In a sharded service, it omits the RPCs to group 0, which only fetch
// the configuration.
func (r *FailedRun) triesForKey(o *operation) []*timeline.Try {
	return slices.DeleteFunc(slices.Clone(o.Tries), func(t *timeline.Try) bool {
		return r.controller != nil && t.Group == 0
	})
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
	cause.addLines(r.showReturns(clerk, o, false))
	return cause
}

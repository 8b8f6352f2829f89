package history

// This file describes a result that is wrong by itself, so that a report needn't list any other operation.

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// CheckError returns a violation if a Get or a Put of a service with versions has returned an error that is no result,
// such as ErrWrongLeader. Otherwise it returns nil.
func (o *Operation) CheckError() *check.Violation {
	allowed := []string{"OK", "ErrNoKey"}
	if o.Op == "put" {
		allowed = []string{"OK", "ErrVersion", "ErrNoKey", "ErrMaybe"}
	}
	if o.Unjudged || o.Unversioned || slices.Contains(allowed, o.Err) {
		return nil
	}

	return &check.Violation{
		Property: check.Linearizability, Server: -1, Peer: -1,
		Message: i18n.Sprintf(
			"client %d's %s returned the error %q",
			"客户端 %d 的 %s 返回错误 %q", o.Client, o.CallText(), o.Err),
		Expected: i18n.Sprintf(
			"one of %s; after any other error the clerk must retry",
			"%s 之一；遇到其他错误，clerk 必须重试", strings.Join(allowed, ", ")),
		Found: i18n.Verbatim(strconv.Quote(o.Err)),
	}
}

// resultOnMissingKey returns the result that o must have if no other operation can have written its key. `all` lists
// the operations on that key. The result is "" if there may be a write, or if the model doesn't allow exactly one
// result that differs from o's.
func (o *Operation) resultOnMissingKey(all []*Operation) string {
	mayWriteBefore := func(other *Operation) bool {
		return other.callSeq != o.callSeq && other.Op != "get" && other.callSeq < o.endSeq()
	}
	if o.Direct || slices.ContainsFunc(all, mayWriteBefore) {
		return ""
	}

	var allowed []string
	for _, err := range []string{"OK", "ErrNoKey", "ErrVersion"} {
		right := *o
		right.Err, right.Result, right.GotVersion = err, "", 0
		if ok, _ := right.applyTo(keyState{}); ok {
			allowed = append(allowed, right.ResultText())
		}
	}
	allowed = slices.Compact(allowed) // the results of a service without versions have no error
	if len(allowed) != 1 || allowed[0] == o.ResultText() {
		return ""
	}
	return allowed[0]
}

// explainAlone replaces the general words of v if its only operation o met a key that nobody had written.
func explainAlone(v *check.Violation, o *Operation, all []*Operation) {
	expected := o.resultOnMissingKey(all)
	if expected == "" {
		return
	}

	// The expected result comes first, because a report cuts a long message.
	v.Message = i18n.Sprintf(
		"nobody had written the key, so client %d's %s must return (%s), but it returned (%s)",
		"还没有人写过这个键，所以客户端 %d 的 %s 必须返回 (%s)，但它返回了 (%s)",
		o.Client, o.CallText(), expected, o.ResultText())
	v.Expected = i18n.Verbatim(o.CallText() + " = " + expected)
}

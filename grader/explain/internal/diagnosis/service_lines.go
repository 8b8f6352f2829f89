package diagnosis

// This file finds the source lines for mistakes in a service, such as a key/value store, or in its clerk (client
// library). It searches the execution trace r.Marks, which lists the executed statements in order. A trace position is
// an index into that list, and -1 means "none". A try is one RPC that a clerk sends for a client's operation.
// lines.go has the basic searches.

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Labels that the report prints next to a source line, to say what the line did (Line.Role).
var (
	roleReplaces   = i18n.New("overwrites the holder's value", "覆盖持有者的值")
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

// showFieldOrigin returns the source lines that set a field of a request. `sent` is the index in the execution trace
// at which the request was sent. If the value was copied from the client's state, such as ck.seq, the last write to
// ck.seq comes first.
func (r *serviceRun) showFieldOrigin(sent int, field string) []Line {
	w := r.findFieldWrite(sent, field)
	if w < 0 {
		return nil
	}

	name := exectrace.Name(r.fieldValue(r.Statement(w), field))
	if own, ok := strings.CutPrefix(name, "."); ok {
		return append(r.show(roleSets(own), r.findOnServer(w, r.settingField(own))), r.showFieldWrite(w, field)...)
	}
	return r.showFieldWrite(w, field)
}

// findFieldWrite returns the statement that set a field of the request at the trace position `sent`, or -1. It searches
// only the package that sends the request, because a clerk may ask the controller in between, whose clerk often has
// fields of the same names.
func (r *serviceRun) findFieldWrite(sent int, field string) int {
	send := r.Statement(r.findInGoroutine(sent, calling("Call")))
	return r.findPreceding(sent, func(s *statement) bool {
		return r.fieldValue(s, field) != nil && send != nil && r.FolderOf(s) == r.FolderOf(send)
	})
}

// showRenumbering returns the line with which a clerk gave a retry of o another ID or sequence number, before the trace
// position `until`.
func (r *serviceRun) showRenumbering(o *clientOp, until int) []Line {
	tries := slices.DeleteFunc(slices.Clone(o.tries), func(rpc *try) bool { return !o.isCarriedBy(rpc) || rpc.Sent > until })
	for _, rpc := range tries {
		for _, n := range rpc.numbers() {
			if !slices.Contains(tries[0].numbers(), n) {
				return r.showFieldWrite(r.findFieldWrite(rpc.Sent, n.Name), n.Name)
			}
		}
	}
	return nil
}

// showReplySource returns the last assignment that the RPC's handler executed.
func (r *serviceRun) showReplySource(rpc *try) []Line {
	last := r.findInGoroutine(rpc.Answered, anything)
	w := r.findInGoroutine(rpc.Answered, func(s *statement) bool {
		return s.Stores() && s.Function == r.Statement(last).Function
	})
	if w < 0 {
		return r.showLast(last)
	}
	return r.showAction(w)
}

// placeOfAnswer marks the statement with which a handler gave its answer: its last assignment to a field such as Err, or
// else the return of its results. `answered` is the trace position of that answer.
func (r *serviceRun) placeOfAnswer(answered int) placeFinder {
	return func() *place.Place {
		last := r.Statement(r.findInGoroutine(answered, anything))
		if last == nil {
			return nil
		}
		write := r.findInGoroutine(answered, func(s *statement) bool {
			return s.Function == last.Function && statusFieldIn(s) != ""
		})
		if write < 0 {
			return r.placeOfResult(answered, last.Function)
		}
		return place.Assigns(r.Trace, write, statusFieldIn(r.Statement(write)))
	}
}

// statusFieldIn returns the field that s assigns if it tells how a request went, as Err and OK do, and otherwise "".
func statusFieldIn(s *statement) string {
	for _, name := range s.Names {
		field, isField := strings.CutPrefix(name, ".")
		isStatus := errorName.MatchString(field) || successName.MatchString(field)
		if isField && isStatus && s.Assigns(name) != nil {
			return field
		}
	}
	return ""
}

// placeOfResult returns the last statement of a function before a trace position, if it returns values.
func (r *serviceRun) placeOfResult(before int, function *ast.FuncDecl) *place.Place {
	last := r.findInGoroutine(before, func(s *statement) bool { return s.Function == function })
	if s := r.Statement(last); s != nil {
		if n, ok := s.Node.(*ast.ReturnStmt); ok && len(n.Results) > 0 {
			return place.Returns(r.Trace, last)
		}
	}
	return nil
}

// showRelease finds the last call of Release, by any client, that began before operation o ended. It returns the
// source line at which that call wrote to the key/value store, or else the method's signature.
func (r *serviceRun) showRelease(o *clientOp) []Line {
	for _, other := range slices.Backward(r.operations) {
		if other.name == "Release" && o.runsAfter(other.begin) {
			if writes := r.findInOperation(other, calling("Put", "TestAndSet")); writes >= 0 {
				return r.show(i18n.Text{}, writes)
			}
			if at := r.findInOperation(other, anything); at >= 0 {
				return []Line{r.showPart(i18n.Text{}, at, r.Statement(at).Function.Pos())}
			}
		}
	}
	return nil
}

// showAcquire returns the condition that let an Acquire succeed, or else its last line.
func (r *serviceRun) showAcquire(o *clientOp) []Line {
	return r.showAction(firstFound(r.findBranch(o.node, o.begin, o.end, o.includes), r.findInOperation(o, anything)))
}

// showMakeLock returns the return statement of MakeLock, where a client's lock gets its key and its ID.
func (r *serviceRun) showMakeLock(o *clientOp) []Line {
	return r.showAction(r.Last(o.node, 0, len(r.Marks), func(s *statement) bool {
		return inFunction("MakeLock")(s) && is[*ast.ReturnStmt](s)
	}))
}

// showStuckLock returns the last condition that a stuck Acquire or Release tested, and the lines that set what it tests.
func (r *serviceRun) showStuckLock(o *clientOp) []Line {
	decision := r.show(i18n.Text{}, r.findBranch(o.node, o.begin, len(r.Marks), o.includes))
	decision = firstLines(1, append(r.showHelperDecision(o), decision...))
	return slices.Concat(decision, r.showRelease(o), r.showMakeLock(o))
}

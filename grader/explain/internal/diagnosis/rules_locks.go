package diagnosis

// This file explains why a goroutine keeps waiting for a lock. The execution trace records who waits for which lock and
// who holds it, and the cause is at the end of that chain (see exectrace.Trace.FinalHolders).

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sandbox/host"
)

var (
	deadlock = &rule{
		name: "deadlock", vetChecks: []string{"missingunlock", "lockacross"},
		title: title{en: "A goroutine blocks while it holds a lock", zh: "goroutine 在持有锁时阻塞"},
	}
	lockKept    = &rule{name: "lock-kept", hint: hintUnlock, vetChecks: []string{"missingunlock"}, title: titleLockKept}
	lockedTwice = &rule{name: "locked-twice", hint: hintLockOnce, vetChecks: []string{"missingunlock"}, title: titleLockKept}
	lockCycle   = &rule{
		name: "lock-cycle", hint: hintLockOrder,
		title: title{en: "Goroutines take locks in different orders", zh: "多个 goroutine 加锁的顺序不一致"},
	}
	endlessLoop = &rule{name: "endless-loop", hint: hintLoop, title: title{en: "A loop doesn't end", zh: "循环不会结束"}}

	lockRules = []*rule{deadlock, lockKept, lockedTwice, lockCycle}
)

// Deadlock explains why goroutines of a server wait for a lock at the end of a trace, which must have stacks. It returns
// nil if none does, or if the holder only happens to be paused. studentStack converts the file names in a stack trace.
func Deadlock(t *exectrace.Trace, server int, studentStack func(string) string) *Cause {
	holders := t.FinalHolders(server)
	for i, h := range holders {
		holders[i].Stack = studentStack(h.Stack)
	}

	r := newReplay(t, new(roles.Roles), nil, nil)
	isUntraced := func(h exectrace.Holder) bool {
		return r.findLockCall(h.Took) < 0 || (h.Waits != nil && r.findLockCall(*h.Waits) < 0)
	}
	if holders == nil || slices.ContainsFunc(holders, isUntraced) {
		return nil
	}

	h := holders[0]
	lockedAt := r.findLockCall(h.Took)
	returnedAt := r.findReturnWithLock(lockedAt, r.GoroutineAt(lockedAt).Last)
	switch {
	case len(holders) > 1:
		return r.explainCycle(h, holders[1], server)
	case returnedAt >= 0:
		c := r.newLockCause(lockKept, grader.CauseWrong, h.Took, server)
		c.say(sentence.New("returns-with-lock", "On server %d, %s returns without releasing its lock.",
			"在服务器 %d 上，%s 没有释放锁就返回了。", server, r.functionAt(lockedAt)))
		c.addLines(append(r.showAction(returnedAt), r.showTaking(lockedAt)...))
		c.setPlace(place.Returns(r.Trace, returnedAt))
		return c
	case h.Waits != nil:
		return r.explainOwnLock(h, server)
	case h.State == host.Paused:
		return nil
	}
	return r.explainStuckHolder(h, server)
}

// newLockCause returns a cause with the time at which a goroutine took a lock, or began to wait for one.
func (r *replay) newLockCause(rule *rule, kind grader.CauseKind, u exectrace.LockUse, server int) *Cause {
	c := newCause(rule, kind, r.Time(u.At), server)
	c.Step = r.StepAt(u.At)
	return c
}

// explainCycle is for a cycle in which `first` waits for a lock of `second`.
func (r *replay) explainCycle(first, second exectrace.Holder, server int) *Cause {
	waits, otherWaits := r.findLockCall(*first.Waits), r.findLockCall(*second.Waits)
	later := first.Waits
	if second.Waits.At > later.At {
		later = second.Waits
	}

	c := r.newLockCause(lockCycle, grader.CauseWrong, *later, server)
	c.say(sentence.New("locks-in-cycle",
		"On server %d, goroutines wait for each other's locks: one in %s, and another in %s.",
		"在服务器 %d 上，goroutine 在互相等待对方的锁：一个在 %s 中，另一个在 %s 中。",
		server, r.functionAt(waits), r.functionAt(otherWaits)))
	c.addLines(r.show(i18n.New("holds one lock, and waits for another", "持有一把锁，同时等待另一把"), waits, otherWaits))
	for i := range c.spots {
		c.spots[i].IsFinal = true
	}
	return c
}

// explainOwnLock is for a goroutine that waits for a lock that it holds.
func (r *replay) explainOwnLock(h exectrace.Holder, server int) *Cause {
	lockedAt, waits := r.findLockCall(h.Took), r.findLockCall(*h.Waits)
	if deferred := r.findDeferredUnlock(lockedAt, waits); deferred >= 0 {
		c := r.newLockCause(lockedTwice, grader.CauseWrong, *h.Waits, server)
		c.say(sentence.New("waits-for-own-lock",
			"On server %d, %s waits for the lock that it holds. Its deferred Unlock runs only when it returns.",
			"在服务器 %d 上，%s 在等待自己已经持有的锁。它用 defer 推迟的 Unlock 要到函数返回时才会执行。", server, r.functionAt(lockedAt)))
		c.Stack, c.hint = h.Stack, hintDeferInLoop
		c.addLines(r.show(i18n.New("unlocks only when the function returns", "函数返回时才解锁"), deferred))
		c.addLines(r.showTaking(lockedAt))
		return c
	}

	c := r.newLockCause(lockedTwice, grader.CauseWrong, h.Took, server)
	c.say(sentence.New("locks-again", "On server %d, %s takes a lock, and its goroutine then waits for the same lock in %s.",
		"在服务器 %d 上，%s 获得了一把锁，随后它的 goroutine 又在 %s 中等待同一把锁。",
		server, r.functionAt(lockedAt), r.functionAt(waits)))
	c.Stack = h.Stack
	c.addLines(append(r.show(i18n.New("waits for a lock that it holds", "等待自己持有的锁"), waits), r.showTaking(lockedAt)...))
	c.spots[0].IsFinal = !is[*ast.DeferStmt](r.Statement(waits))
	return c
}

// explainStuckHolder is for a holder that waits for something other than a lock, or that never leaves a loop.
func (r *replay) explainStuckHolder(h exectrace.Holder, server int) *Cause {
	lockedAt := r.findLockCall(h.Took)
	waits := activity.Waits(r.Code, h.Stack)
	if len(waits) != 1 {
		return nil
	}
	inStack, last := r.At(waits[0].At.File, waits[0].At.Line), r.GoroutineAt(lockedAt).Last
	stuck := r.LastInGoroutine(last, last, func(s *statement) bool { return s == inStack })
	lines := r.show(waits[0].State, stuck)
	if stuck < lockedAt { // the trace can lack a statement
		lines = r.show(i18n.New("runs while the lock is held", "在持锁期间执行"), last)
	}

	if h.State == host.Looping {
		c := r.newLockCause(endlessLoop, grader.CauseStall, h.Took, server)
		c.say(sentence.New("loops-with-lock",
			"On server %d, %s is stuck in a loop, and its goroutine holds the lock that others wait for.",
			"在服务器 %d 上，%s 陷在一个循环里，而其他 goroutine 等待的锁正由它的 goroutine 持有。", server, inStack.Function.Name.Name))
		c.Stack, c.hints = h.Stack, []i18n.Text{hintLoop} // the property's hints are about locks
		c.addLines(lines)
		return c
	}

	c := r.newLockCause(deadlock, grader.CauseStall, h.Took, server)
	c.say(sentence.New("blocks-with-lock",
		"On server %d, %s takes the lock that others wait for, and its goroutine blocks without releasing it.",
		"在服务器 %d 上，%s 获得了其他 goroutine 等待的锁，随后它的 goroutine 没有释放锁就阻塞了。", server, r.functionAt(lockedAt)))
	c.Stack = h.Stack
	c.addLines(append(lines, r.showTaking(lockedAt)...))
	c.spots[0].IsFinal = true
	if inStack.Sends() {
		c.setPlace(place.WaitsToSend(r.Code, h.Stack, server, r.Time(last)))
	} else {
		c.setPlace(r.placePendingCall(last))
	}
	return c
}

func (r *replay) functionAt(at int) string { return r.Statement(at).Function.Name.Name }

// findLockCall returns the statement with which a goroutine took a lock or waits for it, or -1. If that is in a wrapper
// such as rf.acquire, the result is the call of the wrapper.
func (r *replay) findLockCall(u exectrace.LockUse) int {
	at := r.LastInGoroutine(u.Last, u.Last, calling("Lock", "RLock", "TryLock", "TryRLock", "Wait"))
	if at < 0 || !isLockWrapper(r.Code, r.Statement(at).Function) {
		return at
	}
	// The trace can list an inlined function before its call.
	calls := calling(r.functionAt(at))
	return firstFound(r.FindInBlock(r.BlockEnd(at), calls), r.findInGoroutine(at, calls), at)
}

// showTaking returns the line at which a lock was taken.
func (r *replay) showTaking(at int) []Line {
	// The quote shows a call of Wait at the time when it began, and at that time it released the lock.
	if r.Statement(at).Call("Wait") != nil {
		return r.show(i18n.New("takes the lock again when it wakes up", "被唤醒时重新获得锁"), at)
	}
	return r.show(i18n.New("takes the lock", "获得锁"), at)
}

// isLockWrapper reports whether a function is meant to return with the lock held, as rf.lock() is.
func isLockWrapper(code *exectrace.Code, function *ast.FuncDecl) bool {
	doesMore := func(s *statement) bool {
		return s.Function == function && s.Call("Lock", "RLock") == nil && !s.Prints()
	}
	return strings.Contains(strings.ToLower(function.Name.Name), "lock") || !slices.ContainsFunc(code.Statements, doesMore)
}

// isCalledWithLock reports whether the function with the statement `lock` only takes back its caller's lock, which it has
// released around an RPC or in Cond.Wait. Such a function is right to return with the lock held.
func isCalledWithLock(code *exectrace.Code, lock *statement) bool {
	for _, s := range code.Statements {
		if s.Function != lock.Function || is[*ast.DeferStmt](s) {
			continue
		}
		for _, call := range s.Calls {
			if name := strings.ToLower(exectrace.Callee(call)); strings.HasSuffix(name, "lock") {
				return strings.HasSuffix(name, "unlock")
			}
		}
	}
	return lock.Call("Wait") != nil
}

// placePendingCall returns the call of an RPC that a goroutine has sent after the last statement that the trace lists
// for it.
func (r *replay) placePendingCall(last int) *place.Place {
	for _, q := range slices.Backward(r.Requests) {
		if q.From >= 0 && q.Sent > last && r.Marks[q.Sent].Goroutine == r.Marks[last].Goroutine {
			return place.SendsRPC(r.Trace, q.Sent)
		}
	}
	return nil
}

// findDeferredUnlock detects a loop body that calls Lock and defers Unlock, and so blocks in its second iteration. The
// arguments are indexes in the execution trace: the successful Lock, and the blocked one. It returns the index of
// the defer statement, or -1.
func (r *replay) findDeferredUnlock(lockedAt, last int) int {
	lock := r.Statement(lockedAt)
	deferred := r.findInGoroutine(last, func(s *statement) bool {
		return is[*ast.DeferStmt](s) && s.Call("Unlock") != nil && s.Parent == lock.Parent
	})
	if r.Statement(last) != lock || deferred < lockedAt || lock.Parent == nil {
		return -1
	}
	if !exectrace.IsLoop(lock.Parent.Node) {
		return -1
	}
	return deferred
}

// findReturnWithLock detects a function that took a lock and returned without unlocking. The arguments are indexes in
// the execution trace: the Lock, and the goroutine's last statement. It returns the index of the return statement, or
// of the function's last statement if it ended without one, or -1.
func (r *replay) findReturnWithLock(lockedAt, last int) int {
	lock := r.Statement(lockedAt)
	if isLockWrapper(r.Code, lock.Function) || isCalledWithLock(r.Code, lock) {
		return -1
	}

	returnedAt, lastInFunction, unlocks := -1, -1, false
	for at := lockedAt + 1; at <= last; at++ {
		s := r.Statement(at)
		if s == nil || r.Marks[at].Goroutine != r.Marks[lockedAt].Goroutine {
			continue
		}
		unlocks = unlocks || s.Call("Unlock", "RUnlock") != nil
		if s.Function != lock.Function {
			continue
		}

		lastInFunction = at
		switch {
		case is[*ast.DeferStmt](s):
			return -1
		case is[*ast.ReturnStmt](s) && len(s.Calls) == 0:
			returnedAt = at
		case s.Node.Pos() > lock.Node.Pos():
			// The function is still running, so any earlier return belonged to a function literal.
			returnedAt = -1
		}
	}

	if returnedAt < 0 && !unlocks && r.Exited[r.Marks[lockedAt].Goroutine] {
		return lastInFunction
	}
	return returnedAt
}

package diagnosis

// This file explains panics, deadlocks, and fields that labgob cannot encode. Unlike the other diagnosis rules, these
// are not checked while an execution trace is replayed. Instead, the grader calls the exported functions with a stack
// trace, a warning or a dump.
//
// A dump starts with the held locks, such as "Mutex held for 5 us by raft.f at raft.go:3". The stack traces of the
// goroutines follow, separated by blank lines. A trace position is an index into the execution trace.

import (
	"go/ast"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
)

var (
	stopped  = &rule{name: "stopped"}
	deadlock = &rule{
		name: "deadlock", vetChecks: []string{"missingunlock", "lockacross"},
		title: title{en: "A goroutine blocks while it holds a lock", zh: "goroutine 在持有锁时阻塞"},
	}
	lockKept    = &rule{name: "lock-kept", hint: hintUnlock, vetChecks: []string{"missingunlock"}, title: titleLockKept}
	lockedTwice = &rule{
		name: "locked-twice", hint: hintDeferInLoop, vetChecks: []string{"missingunlock"}, title: titleLockKept,
	}
	unexported = &rule{
		name:  "lower-case-field",
		title: title{en: "A lower-case field isn't sent or saved", zh: "小写字母开头的字段没有被发送或保存"},
	}

	lockRules  = []*rule{deadlock, lockKept, lockedTwice}
	faultRules = []*rule{stopped, deadlock, lockKept, lockedTwice, unexported}
)

// stackLocation matches a file name and a line number in a stack trace or in the list of held locks.
var stackLocation = regexp.MustCompile(`(?m)(?:^\t| at )(\S.*\.go):(\d+)`)

// stackLines returns the student's source lines in a stack trace. `role` is the label that the report shows next to
// each line.
func stackLines(code *exectrace.Code, stack string, role i18n.Text, server int, time sim.Time) (lines []Line) {
	for _, m := range stackLocation.FindAllStringSubmatch(stack, -1) {
		n, _ := strconv.Atoi(m[2])
		if l := lineOf(code, m[1], n, role); l.Text != "" {
			l.Server, l.Time = server, time
			lines = append(lines, l)
		}
	}
	return lines
}

// Stopped returns a cause with the line at which a program stopped, for example with a panic, and that line's callers.
// It returns nil if the stack trace contains none of the student's lines. `broken` is the violated property.
func Stopped(code *exectrace.Code, broken check.Property, stack string, server int, time sim.Time) *Cause {
	for goroutine := range strings.SplitSeq(stack, "\n\n") {
		callers, _, _ := strings.Cut(goroutine, "\ncreated by ")
		if lines := stackLines(code, callers, grader.CallerRole, server, time); lines != nil {
			lines[0].Role = i18n.Text{}
			c := newCause(stopped, grader.CauseStop, time, server)
			c.addLines(lines)

			// After any other fault, such as an endless loop, the stack shows only where the grader interrupted it.
			switch broken {
			case check.NoPanic:
				c.setPlace(place.Panics(code, stack, server, time))
			case check.NoExit:
				c.setPlace(place.Exits(code, stack, server, time))
			}
			return c
		}
	}
	return nil
}

// lockHolder captures the function name in a line such as "Mutex held for 5 us by raft.f at raft.go:3".
var lockHolder = regexp.MustCompile(` held for \d+ us by (\S+) at `)

var roleHolder = i18n.New("runs while the lock is held", "在持锁期间执行")

// labelLock labels the lines at which a lock was taken, and returns them.
func labelLock(lines []Line) []Line {
	for i, l := range lines {
		lines[i].Role = i18n.New("takes the lock", "获得锁")
		// The quote shows this call at the time when it began, and at that time it released the lock.
		if strings.Contains(l.Text, ".Wait(") {
			lines[i].Role = i18n.New("takes the lock again when it wakes up", "被唤醒时重新获得锁")
		}
	}
	return lines
}

// SendsWithLock explains a deadlock in which a function sends on a channel while it holds a lock. Unlike Deadlock, it
// needs no execution trace. It returns nil unless exactly one goroutine is blocked in such a send.
func SendsWithLock(code *exectrace.Code, dump string, server int, time sim.Time) *Cause {
	locks, goroutines, _ := strings.Cut(dump, "\n\n")
	holder := lockHolder.FindStringSubmatch(locks)
	held := labelLock(stackLines(code, locks, i18n.Text{}, server, time))
	if holder == nil || len(held) != 1 {
		return nil
	}

	var senders [][]Line
	for g := range strings.SplitSeq(goroutines, "\n\n") {
		callers, _, _ := strings.Cut(g, "\ncreated by ")
		if strings.Contains(callers, " [chan send") && strings.Contains(callers, "\n"+holder[1]+"(") {
			senders = append(senders, stackLines(code, callers, grader.CallerRole, server, time))
		}
	}
	if len(senders) != 1 || senders[0] == nil {
		return nil
	}

	lines := senders[0]
	c := newCause(deadlock, grader.CauseStall, time, server)
	c.Stack = holderStack(dump, lines[0])
	lines[0].Role = holderRole(code, c.Stack, lines[0])
	c.addLines(slices.Concat(lines[:1], held, lines[1:]))
	c.setPlace(place.WaitsToSend(code, c.Stack, server, time))
	return c
}

// Deadlock explains a deadlock by showing what the lock's holder did last. `dump` lists the server's held locks and
// goroutines, and only its first lock is examined. The result is nil if the holder isn't found in the execution trace.
func Deadlock(t *exectrace.Trace, dump string, server int) *Cause {
	locks, _, _ := strings.Cut(dump, "\n\n")
	held := stackLines(t.Code, locks, i18n.Text{}, server, 0)
	if held == nil || t.Full || !strings.Contains(locks, " held for ") {
		return nil
	}

	r := newReplay(t, new(roles.Roles), nil, nil)
	lockedAt := r.findHolder(server, t.At(held[0].File, held[0].Line))
	if lockedAt < 0 {
		return nil
	}

	c := newCause(deadlock, grader.CauseStall, t.Time(lockedAt), server)
	c.Step = t.StepAt(lockedAt)
	lock, lockLines := r.Statement(lockedAt), labelLock(r.show(i18n.Text{}, lockedAt))
	last := r.findLatest(lockedAt, len(t.Marks)-1)
	if returnedAt := r.findReturnWithLock(lockedAt, last); returnedAt >= 0 {
		c.Rule = lockKept.name
		c.setKind(grader.CauseWrong)
		c.say(sentence.New("returns-with-lock", "On server %d, %s returns without releasing its lock.",
			"在服务器 %d 上，%s 没有释放锁就返回了。", server, lock.Function.Name.Name))
		c.addLines(append(r.showAction(returnedAt), lockLines...))
		c.setPlace(place.Returns(t, returnedAt))
		return c
	}

	reached := r.show(roleHolder, last)[0]
	c.Stack = holderStack(dump, reached)
	if deferred := r.findDeferredUnlock(lockedAt, last); deferred >= 0 {
		c.Rule = lockedTwice.name
		c.setKind(grader.CauseWrong)
		c.say(sentence.New("waits-for-own-lock",
			"On server %d, %s waits for the lock that it holds. Its deferred Unlock runs only when it returns.",
			"在服务器 %d 上，%s 在等待自己已经持有的锁。它用 defer 推迟的 Unlock 要到函数返回时才会执行。", server, lock.Function.Name.Name))
		c.addLines(append(r.show(i18n.New("unlocks only when the function returns", "函数返回时才解锁"), deferred), lockLines...))
		return c
	}

	c.addLines(r.show(holderRole(t.Code, c.Stack, reached), last))
	c.addLines(lockLines)
	c.spots[0].IsFinal = true
	if r.Statement(last).Sends() {
		c.setPlace(place.WaitsToSend(t.Code, c.Stack, server, t.Time(last)))
	} else {
		c.setPlace(r.placePendingCall(last))
	}
	return c
}

// findHolder returns the position at which the holder of a lock took it, or -1. `lock` is the statement that did so. If
// that is in a wrapper such as rf.acquire, the result is the call of the wrapper.
//
// The holder is the goroutine that last got past the statement. Those that only reached it are still waiting.
func (r *replay) findHolder(server int, lock *statement) (lockedAt int) {
	// An attempt is one execution of the lock statement. The trace can list an inlined function before its call, so a
	// call proves no progress. `calls` holds the lock statement and its callers.
	type attempt struct {
		at    int
		calls []*statement
	}
	waiting := map[int32]*attempt{}

	lockedAt = -1
	for at, m := range r.Marks {
		s, a := r.Statement(at), waiting[m.Goroutine]
		switch {
		case s == nil || int(m.Server) != server:
		case a == nil && s == lock:
			a = &attempt{at, []*statement{lock}}
			waiting[m.Goroutine] = a
		case a == nil || slices.Contains(a.calls, s):
		case r.leadsToCall(at, a.calls[len(a.calls)-1].Function):
			if s.Call(a.calls[len(a.calls)-1].Function.Name.Name) != nil {
				a.calls = append(a.calls, s)
			}
		default:
			lockedAt = a.at
			delete(waiting, m.Goroutine)
		}
	}

	if lockedAt < 0 || !isLockWrapper(r.Code, lock.Function) {
		return lockedAt
	}
	calls := calling(lock.Function.Name.Name)
	return firstFound(r.FindInBlock(r.BlockEnd(lockedAt), calls), r.findInGoroutine(lockedAt, calls), lockedAt)
}

// leadsToCall reports whether the statement at a position calls a function, or precedes such a call in its basic block.
func (r *replay) leadsToCall(at int, function *ast.FuncDecl) bool {
	for next := at; next == at || (next < len(r.Marks) && r.Marks[next].InBlock); next++ {
		if r.Statement(next).Call(function.Name.Name) != nil {
			return true
		}
	}
	return false
}

// isLockWrapper reports whether a function is meant to return with the lock held, as rf.lock() is.
func isLockWrapper(code *exectrace.Code, function *ast.FuncDecl) bool {
	doesMore := func(s *statement) bool {
		return s.Function == function && s.Call("Lock", "RLock") == nil && !s.Prints()
	}
	return strings.Contains(strings.ToLower(function.Name.Name), "lock") || !slices.ContainsFunc(code.Statements, doesMore)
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

// holderRole returns the report's label for `reached`, the last source line that a lock's holder got to. The label
// says that the goroutine waits there only if its stack trace proves it. The stack trace may be empty.
func holderRole(code *exectrace.Code, stack string, reached Line) i18n.Text {
	waits := activity.Waits(code, stack)
	if len(waits) == 1 && waits[0].At.Place() == reached.Place() {
		return waits[0].State
	}
	return roleHolder
}

// holderStack picks the stack trace of a lock's holder from a dump of all goroutines. It recognizes the holder by
// `reached`, the last source line that the holder got to. It returns "" unless exactly one goroutine matches.
func holderStack(dump string, reached Line) string {
	locks, goroutines, _ := strings.Cut(dump, "\n\n")
	lacks := func(text string) func(string) bool {
		return func(g string) bool {
			callers, _, _ := strings.Cut(g, "\ncreated by ")
			return !strings.Contains(callers+"\n", text)
		}
	}

	holder := lockHolder.FindStringSubmatch(locks)
	found := slices.DeleteFunc(strings.Split(goroutines, "\n\n"), lacks("\t"+reached.Place()+"\n"))
	if len(found) > 1 && holder != nil {
		// Other goroutines may wait for the lock at the same line of a shared helper. Keep only the stacks with the
		// function that took the lock.
		found = slices.DeleteFunc(found, lacks("\n"+holder[1]+"("))
	}
	if len(found) != 1 {
		return ""
	}
	return found[0]
}

// findDeferredUnlock detects a loop body that calls Lock and defers Unlock, and so blocks in its second iteration. The
// arguments are indexes in the execution trace: the successful Lock, and the goroutine's last statement. It returns
// the index of the defer statement, or -1.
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
	if isLockWrapper(r.Code, lock.Function) {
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

// lowerCaseField matches labgob's warning about a field that Raft needs.
var lowerCaseField = regexp.MustCompile(`lower-case field (\w*(?i:term|vote|grant|log|entr|comm|cmd|index|succ|candidate)\w*) of (\w+)`)

// Unexported turns labgob's warning about a lower-case field into a cause that points at the field's declaration. It
// returns nil for other warnings, and for fields that Raft doesn't seem to need.
func Unexported(code *exectrace.Code, warning string, server int, time sim.Time) *Cause {
	m := lowerCaseField.FindStringSubmatch(warning)
	if m == nil {
		return nil
	}

	fields := code.Structs[m[2]]
	i := slices.IndexFunc(fields, func(name *ast.Ident) bool { return name.Name == m[1] })
	if i < 0 {
		return nil
	}

	c := newCause(unexported, grader.CauseWrong, time, server)
	c.say(sentence.New("omits-lower-case-field",
		"Server %d encodes a %s without its field %s, because that name begins with a lower-case letter.",
		"服务器 %d 编码 %s 时漏掉了字段 %s，因为它的名字以小写字母开头。", server, m[2], m[1]))
	c.addLines([]Line{declarationLine(code, m[1], fields[i].Pos())})
	return c
}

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
	"github.com/raftlab/raftlab/grader/explain/activity"
	"github.com/raftlab/raftlab/grader/explain/exectrace"
	"github.com/raftlab/raftlab/grader/explain/roles"
	"github.com/raftlab/raftlab/internal/i18n"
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
// It returns nil if the stack trace contains none of the student's lines.
func Stopped(code *exectrace.Code, stack string, server int, time sim.Time) *Cause {
	for goroutine := range strings.SplitSeq(stack, "\n\n") {
		callers, _, _ := strings.Cut(goroutine, "\ncreated by ")
		if lines := stackLines(code, callers, CallerRole, server, time); lines != nil {
			lines[0].Role = i18n.New("stops here", "在这里停止")
			c := newCause(stopped, grader.CauseStop, time, server)
			c.addLines(lines)
			return c
		}
	}
	return nil
}

// lockHolder captures the function name in a line such as "Mutex held for 5 us by raft.f at raft.go:3".
var lockHolder = regexp.MustCompile(` held for \d+ us by (\S+) at `)

var (
	roleLock   = i18n.New("takes the lock", "获得锁")
	roleHolder = i18n.New("runs while the lock is held", "在持锁期间执行")
)

// SendsWithLock explains a deadlock in which a function sends on a channel while it holds a lock. Unlike Deadlock, it
// needs no execution trace. It returns nil unless exactly one goroutine is blocked in such a send.
func SendsWithLock(code *exectrace.Code, dump string, server int, time sim.Time) *Cause {
	locks, goroutines, _ := strings.Cut(dump, "\n\n")
	holder := lockHolder.FindStringSubmatch(locks)
	held := stackLines(code, locks, roleLock, server, time)
	if holder == nil || len(held) != 1 {
		return nil
	}

	var senders [][]Line
	for g := range strings.SplitSeq(goroutines, "\n\n") {
		callers, _, _ := strings.Cut(g, "\ncreated by ")
		if strings.Contains(callers, " [chan send") && strings.Contains(callers, "\n"+holder[1]+"(") {
			senders = append(senders, stackLines(code, callers, CallerRole, server, time))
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
	lock := t.At(held[0].File, held[0].Line)
	end := len(t.Marks) - 1

	// Search backward for the last goroutine that got past the Lock statement. Goroutines that only reached the
	// statement are still waiting for the lock.
	lockedAt := -1
	passed := map[int32]bool{}
	for at := end; at >= 0 && lockedAt < 0; at-- {
		if m, s := t.Marks[at], t.Statement(at); s != nil && int(m.Server) == server {
			if s == lock && passed[m.Goroutine] {
				lockedAt = at
			}
			passed[m.Goroutine] = passed[m.Goroutine] || s != lock
		}
	}
	if lockedAt < 0 {
		return nil
	}

	c := newCause(deadlock, grader.CauseStall, t.Time(lockedAt), server)
	lockLines := r.show(roleLock, lockedAt)
	last := r.findLatest(lockedAt, end)
	if returnedAt := r.findReturnWithLock(lockedAt, last); returnedAt >= 0 {
		c.Rule = lockKept.name
		c.setKind(grader.CauseWrong)
		c.What = i18n.Sprintf("On server %d, %s returns without releasing its lock.",
			"在服务器 %d 上，%s 没有释放锁就返回了。", server, lock.Function.Name.Name)
		c.addLines(append(r.show(roleReturns, returnedAt), lockLines...))
		return c
	}

	reached := r.show(roleHolder, last)[0]
	c.Stack = holderStack(dump, reached)
	if deferred := r.findDeferredUnlock(lockedAt, last); deferred >= 0 {
		c.Rule = lockedTwice.name
		c.setKind(grader.CauseWrong)
		c.What = i18n.Sprintf("On server %d, %s waits for the lock that it holds. Its deferred Unlock runs only when it returns.",
			"在服务器 %d 上，%s 在等待自己已经持有的锁。它用 defer 推迟的 Unlock 要到函数返回时才会执行。", server, lock.Function.Name.Name)
		c.addLines(append(r.show(i18n.New("unlocks only when the function returns", "函数返回时才解锁"), deferred), lockLines...))
		return c
	}

	c.addLines(r.show(holderRole(t.Code, c.Stack, reached), last))
	c.addLines(lockLines)
	c.spots[0].IsFinal = true
	return c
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
// -1.
func (r *replay) findReturnWithLock(lockedAt, last int) int {
	lock := r.Statement(lockedAt)
	returnedAt := -1
	for at := lockedAt + 1; at <= last; at++ {
		s := r.Statement(at)
		if s == nil || s.Function != lock.Function || r.Marks[at].Goroutine != r.Marks[lockedAt].Goroutine {
			continue
		}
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

	if strings.Contains(strings.ToLower(lock.Function.Name.Name), "lock") {
		// A wrapper such as rf.lock() is meant to return with the lock held.
		return -1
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
	c.What = i18n.Sprintf("Server %d encodes a %s without its field %s, because that name begins with a lower-case letter.",
		"服务器 %d 编码 %s 时漏掉了字段 %s，因为它的名字以小写字母开头。", server, m[2], m[1])
	c.addLines([]Line{declarationLine(code, m[1], fields[i].Pos())})
	return c
}

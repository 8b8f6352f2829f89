package diagnosis

// Rules about programs that panic or hang. Their conditions are the exported functions, which read stack traces.

import (
	"go/ast"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/activity"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/analysis/roles"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/internal/linerole"
)

var (
	stopped     = &rule{name: "stopped"}
	deadlock    = &rule{name: "deadlock", vetChecks: []string{"missingunlock", "lockacross"}}
	lockKept    = &rule{name: "lock-kept", hint: hintUnlock, vetChecks: []string{"missingunlock"}}
	lockedTwice = &rule{name: "locked-twice", hint: hintDeferInLoop, vetChecks: []string{"missingunlock"}}
	unexported  = &rule{name: "lower-case-field"}

	faultRules = []*rule{stopped, deadlock, lockKept, lockedTwice, unexported}
)

var stackLocation = regexp.MustCompile(`(?m)(?:^\t| at )(\S.*\.go):(\d+)`)

// stackLines returns the student's lines in a stack trace.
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

// Stopped returns the line at which a program has stopped, and its callers. It returns nil if the stack has none
// of the student's lines.
func Stopped(code *exectrace.Code, stack string, server int, time sim.Time) *Cause {
	for goroutine := range strings.SplitSeq(stack, "\n\n") {
		callers, _, _ := strings.Cut(goroutine, "\ncreated by ")
		if lines := stackLines(code, callers, linerole.Caller, server, time); lines != nil {
			lines[0].Role = i18n.New("stops here", "在这里停止")
			c := newCause(stopped, kindStop, time, server)
			c.addLines(lines)
			return c
		}
	}
	return nil
}

var lockHolder = regexp.MustCompile(` held for \d+ us by (\S+) at `)

var (
	roleLock   = i18n.New("takes the lock", "获得锁")
	roleHolder = i18n.New("runs while the lock is held", "在持锁期间执行")
)

// SendsWithLock is like Deadlock, but needs no tape. It returns nil unless the function that has taken the lock
// waits to send on a channel, in exactly one goroutine.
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
			senders = append(senders, stackLines(code, callers, linerole.Caller, server, time))
		}
	}
	if len(senders) != 1 || senders[0] == nil {
		return nil
	}
	lines := senders[0]
	c := newCause(deadlock, kindStall, time, server)
	c.Stack = holderStack(dump, lines[0])
	lines[0].Role = holderRole(code, c.Stack, lines[0])
	c.addLines(slices.Concat(lines[:1], held, lines[1:]))
	return c
}

// Deadlock returns what the goroutine that holds a lock has done last, or nil. dump begins with the locks that
// the server holds.
func Deadlock(t *exectrace.Trace, dump string, server int) *Cause {
	locks, _, _ := strings.Cut(dump, "\n\n")
	held := stackLines(t.Code, locks, i18n.Text{}, server, 0)
	if held == nil || t.Full || !strings.Contains(locks, " held for ") {
		return nil
	}
	r := newReplay(t, new(roles.Roles), nil, nil)
	lock := t.At(held[0].File, held[0].Line)
	end := len(t.Marks) - 1
	// Goroutines that have only reached the line wait for the lock.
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
	c := newCause(deadlock, kindStall, t.Time(lockedAt), server)
	lockLines := r.show(roleLock, lockedAt)
	last := r.findLatest(lockedAt, end)
	if returnedAt := r.findReturnWithLock(lockedAt, last); returnedAt >= 0 {
		c.Rule = lockKept.name
		c.setKind(kindWrong)
		c.What = i18n.Sprintf("On server %d, %s returns without releasing its lock.",
			"在服务器 %d 上，%s 没有释放锁就返回了。", server, lock.Function.Name.Name)
		c.addLines(append(r.show(roleReturns, returnedAt), lockLines...))
		return c
	}

	reached := r.show(roleHolder, last)[0]
	c.Stack = holderStack(dump, reached)
	if deferred := r.findDeferredUnlock(lockedAt, last); deferred >= 0 {
		c.Rule = lockedTwice.name
		c.setKind(kindWrong)
		c.What = i18n.Sprintf("On server %d, %s waits for the lock that it holds. Its deferred Unlock runs only when it returns.",
			"在服务器 %d 上，%s 在等待自己已经持有的锁。它用 defer 推迟的 Unlock 要到函数返回时才会执行。", server, lock.Function.Name.Name)
		c.addLines(append(r.show(i18n.New("unlocks only when the function returns", "函数返回时才解锁"), deferred), lockLines...))
		return c
	}

	c.addLines(r.show(holderRole(t.Code, c.Stack, reached), last))
	c.addLines(lockLines)
	if t.Statement(last).Function != lock.Function {
		c.addLines(r.showCall(r.findCaller(last)))
	}
	return c
}

// holderRole labels the last line that a lock's holder has reached. Only the holder's stack, which may be empty, can
// prove that it waits there.
func holderRole(code *exectrace.Code, stack string, reached Line) i18n.Text {
	waits := activity.Waits(code, stack)
	if len(waits) == 1 && waits[0].At.Place() == reached.Place() {
		return waits[0].State
	}
	return roleHolder
}

// holderStack returns the stack of the goroutine that holds the first lock in a dump, and has reached a line. It
// returns "" unless exactly one goroutine fits.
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
	if len(found) > 1 && holder != nil { // the others may wait for the lock in the same helper
		found = slices.DeleteFunc(found, lacks("\n"+holder[1]+"("))
	}
	if len(found) != 1 {
		return ""
	}
	return found[0]
}

// findDeferredUnlock returns the deferred Unlock in a loop that has come back to its Lock, or -1. The loop has taken
// the lock at one position, and has got no further than another.
func (r *replay) findDeferredUnlock(lockedAt, last int) int {
	lock := r.Statement(lockedAt)
	deferred := r.findInGoroutine(last, func(s *statement) bool {
		return is[*ast.DeferStmt](s) && s.Call("Unlock") != nil && s.Parent == lock.Parent
	})
	if r.Statement(last) != lock || deferred < lockedAt || lock.Parent == nil {
		return -1
	}
	if !isLoop(lock.Parent.Node) {
		return -1
	}
	return deferred
}

// findReturnWithLock returns the statement at which a goroutine leaves the function in which it has taken a lock.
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
		case s.Node.Pos() > lock.Node.Pos(): // that was the return of a function literal
			returnedAt = -1
		}
	}
	if strings.Contains(strings.ToLower(lock.Function.Name.Name), "lock") {
		return -1 // it is meant to
	}
	return returnedAt
}

// lowerCaseField matches labgob's warning about a field that Raft needs.
var lowerCaseField = regexp.MustCompile(`lower-case field (\w*(?i:term|vote|grant|log|entr|comm|cmd|index|succ|candidate)\w*) of (\w+)`)

// Unexported returns the field that labgob has warned about, or nil.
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
	c := newCause(unexported, kindWrong, time, server)
	c.What = i18n.Sprintf("Server %d encodes a %s without its field %s, because that name begins with a lower-case letter.",
		"服务器 %d 编码 %s 时漏掉了字段 %s，因为它的名字以小写字母开头。", server, m[2], m[1])
	c.Lines = []Line{declarationLine(code, m[1], fields[i].Pos())}
	return c
}

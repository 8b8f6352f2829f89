package script

// This file detects deadlocks by comparing two goroutine dumps of a server. A dump starts with a line for each held
// lock, such as "Mutex held since 1831 us by ...", where the number is the time for which the lock has been held. The
// stack traces follow in Go's usual format.

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// goroutine is a goroutine in a server's dump.
type goroutine struct {
	id    string
	state string // "sync.Mutex.Lock", "chan send", ...
	text  string // header line and stack trace
}

// goroutineHead matches a header such as "goroutine 12 [chan send]:", and captures the ID and the state. The labels
// of package pprof may stand before the colon, as in " {role: applier}".
var goroutineHead = regexp.MustCompile(`(?m)^goroutine (\d+) .*\[([^\],]+)[^\]]*\](?: \{.*\})?:$`)

// parseDump splits a dump into goroutines.
func parseDump(dump string) []goroutine {
	var out []goroutine
	at := goroutineHead.FindAllStringSubmatchIndex(dump, -1)
	for i, m := range at {
		end := len(dump)
		if i+1 < len(at) {
			end = at[i+1][0]
		}
		out = append(out, goroutine{id: dump[m[2]:m[3]], state: dump[m[4]:m[5]],
			text: strings.TrimSpace(dump[m[0]:end])})
	}
	return out
}

// waitsForLock reports whether the goroutine waits for a lock.
func (g goroutine) waitsForLock() bool {
	return strings.HasPrefix(g.state, "sync.Mutex") || strings.HasPrefix(g.state, "sync.RWMutex") ||
		g.state == "semacquire"
}

var heldSince = regexp.MustCompile(`(?m)^\S+ held since (\d+) us by `)

// allLocksTakenRecently reports whether the dump lists held locks, and all of them were taken less than 500 ms ago
// (stuckAfter). Goroutines that wait for such locks are contending, but not deadlocked.
func allLocksTakenRecently(dump string) bool {
	held := heldSince.FindAllStringSubmatch(dump, -1)
	for _, m := range held {
		if us, err := strconv.ParseInt(m[1], 10, 64); err != nil || sim.Time(us)*sim.Microsecond >= stuckAfter {
			return false
		}
	}
	return len(held) > 0
}

// deadlockFromDumps looks for a deadlock at the time of the violation v. It compares each server's current goroutine
// dump with its earlier dump in `before`. If a goroutine is stuck on a lock in both dumps, the result is a new
// violation that names the deadlock. Otherwise the result is v.
//
// The dumps don't show that the deadlock caused v, which may be about another server. So the message doesn't say that.
func (r *runner) deadlockFromDumps(v *check.Violation, before map[int]string) *check.Violation {
	for _, n := range slices.Sorted(maps.Keys(r.outcome.Dumps)) {
		wasWaiting := map[string]bool{}
		for _, g := range parseDump(before[n]) {
			wasWaiting[g.id] = g.waitsForLock()
		}
		// More goroutines may have joined the queue since the first dump, so the message gives no number.
		isStuck := func(g goroutine) bool { return g.waitsForLock() && wasWaiting[g.id] }
		if !slices.ContainsFunc(parseDump(r.outcome.Dumps[n]), isStuck) || allLocksTakenRecently(r.outcome.Dumps[n]) {
			continue
		}

		if p := findStuckPanic(v, n, r.outcome.Dumps[n]); p != nil {
			return p
		}

		deadlock := *v
		deadlock.Property = check.NoDeadlock
		deadlock.Server = n
		deadlock.Stack = r.outcome.Dumps[n]
		deadlock.Message = i18n.Sprintf(
			"server %d is stuck: a goroutine keeps waiting for a lock. Meanwhile, %v",
			"服务器 %d 卡住了：有 goroutine 一直在等待锁。与此同时，%v", n, v.Message)
		if r.checker.Unread(n) {
			deadlock.Message = i18n.Sprintf(
				"server %d is stuck while its service doesn't read applyCh: a goroutine waits for a lock. "+
					"Meanwhile, %v",
				"服务器 %d 在服务不读取 applyCh 期间卡住了：有 goroutine 在等待锁。与此同时，%v", n, v.Message)
		}
		return &deadlock
	}
	return v
}

// findStuckPanic looks for a panicking goroutine whose deferred call waits for a lock. It returns a violation for the
// panic, or nil. The panic's message is unknown, because Go prints it only after the deferred calls return.
func findStuckPanic(v *check.Violation, server int, dump string) *check.Violation {
	for _, g := range parseDump(dump) {
		head, _, _ := strings.Cut(g.text, "\n")
		if _, below, panics := strings.Cut(g.text, "\npanic("); panics && g.waitsForLock() {
			return &check.Violation{
				Property: check.NoPanic, Time: v.Time, Server: server, Peer: -1, Stack: head + "\npanic(" + below,
				Message: i18n.Sprintf("server %d has panicked. A deferred call now waits for a lock, so Go never prints the panic's message",
					"服务器 %d 发生 panic。随后一个 defer 调用一直在等待锁，所以 Go 没有输出 panic 的信息", server),
			}
		}
	}
	return nil
}

package diagnosis

// This file explains why two clients hold one lock, from the writes to the lock's key. The holder is the client that got
// the lock first, and the rival got it second. Both may have been right to return from Acquire, if a third write freed
// the lock in between.

import (
	"go/ast"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/payload"
)

// A lockWrite is a lock's call of its clerk's Put, TestAndSet or Append.
type lockWrite struct {
	operation  *clientOp
	call       int    // the trace position of the call
	tries      []*try // the request and its retries
	done       int    // the position at which a server first answered OK, or -1
	key, value string // in Go's syntax
}

// A lockConflict describes a violation of Mutual Exclusion.
type lockConflict struct {
	holder, rival *clientOp
	writes        []*lockWrite // to this lock, in the order of `done`
	taking        *lockWrite   // the holder's last successful write in Acquire, or nil
	replacing     *lockWrite   // the next successful write that changes that value, or nil
}

var writesKey = calling("Put", "TestAndSet", "Append")

// findLockConflict returns nil unless the failure is about two holders of a lock.
func (r *serviceRun) findLockConflict() *lockConflict {
	if r.symptom.Property != check.MutualExclusion || len(r.suspects) != 2 {
		return nil
	}
	c := &lockConflict{holder: r.suspects[1], rival: r.suspects[0], writes: r.writesTo(r.suspects[1].key)}
	c.taking = r.successOf(c, c.holder)
	if c.taking == nil {
		return c
	}
	// In a lock with a queue, a client writes its name, and then reads until the others have removed theirs.
	readsOn := !slices.Contains(c.taking.tries, c.holder.answeredTry())
	for _, w := range c.writes {
		follows := c.taking.done < w.done && w.done < c.rival.end && w.key == c.taking.key
		inQueue := readsOn && w.done < c.holder.end && w.value != `""`
		extends := w.value != c.taking.value && strings.Contains(w.value, strings.Trim(c.taking.value, `"`))
		if follows && !inQueue && !extends {
			c.replacing = w
			break
		}
	}
	return c
}

// inLockPackage returns a filter for the code of the lock, without that of its clerk.
func (r *serviceRun) inLockPackage() filter { return r.InPackageOf("MakeLock") }

// callingClerk returns a filter for the statements with which the lock reads or writes a key.
func (r *serviceRun) callingClerk() filter {
	inLock := r.inLockPackage()
	return func(s *statement) bool { return (writesKey(s) || s.Call("Get") != nil) && inLock(s) }
}

// clerkSaying returns a filter for the statements with which the lock's clerk names an error, other than to test for it.
func (r *serviceRun) clerkSaying(err string) filter {
	inLock := r.inLockPackage()
	return func(s *statement) bool { return s.Uses(err) && !s.Tests && !inLock(s) }
}

// writesTo returns the writes of all clients for the lock with the given name, in the order of `done`.
func (r *serviceRun) writesTo(lock string) (writes []*lockWrite) {
	for _, o := range r.operations {
		if o.isLockOp() && o.key == lock {
			writes = append(writes, r.writesOf(o)...)
		}
	}
	slices.SortStableFunc(writes, func(a, b *lockWrite) int { return a.done - b.done })
	return writes
}

func (r *serviceRun) writesOf(o *clientOp) (list []*lockWrite) {
	callsClerk := r.callingClerk()
	byRequest := map[string]*lockWrite{}
	for _, c := range o.tries {
		w := byRequest[string(c.Data)]
		if w == nil {
			w = &lockWrite{
				operation: o, call: r.Last(o.node, o.begin, c.Sent, callsClerk), done: -1,
				key: r.scalarIn(c.Record, "Key"), value: r.scalarIn(c.Record, "Value"),
			}
			byRequest[string(c.Data)] = w
			isReadable := w.key != "" && w.value != ""
			if isReadable && w.call >= 0 && writesKey(r.Statement(w.call)) {
				list = append(list, w)
			}
		}

		w.tries = append(w.tries, c)
		succeeds := c.Answered >= 0 && r.hasResult(c) && r.scalarIn(r.Record(c.Answered), "Err") == `"OK"`
		if succeeds && (w.done < 0 || c.Answered < w.done) {
			w.done = c.Answered
		}
	}
	return list
}

// successOf returns the last successful write of an Acquire, or nil.
func (r *serviceRun) successOf(c *lockConflict, acquire *clientOp) *lockWrite {
	for _, w := range slices.Backward(c.writes) {
		if w.operation == acquire && w.done >= 0 && r.methodOf(w) == "Acquire" {
			return w
		}
	}
	return nil
}

// methodOf returns "MakeLock", "Acquire" or "Release". The test calls MakeLock within a client's first operation.
func (r *serviceRun) methodOf(w *lockWrite) string {
	o := w.operation
	if r.Last(o.node, o.begin, w.call, inFunction("MakeLock")) > r.Last(o.node, o.begin, w.call, inFunction(o.name)) {
		return "MakeLock"
	}
	return o.name
}

// isOverwritten reports whether some write has replaced the holder's value. c may be nil.
func (c *lockConflict) isOverwritten() bool { return c != nil && c.replacing != nil }

// hasNamesake reports whether a client other than the holder has written the holder's value, or tried to.
func (c *lockConflict) hasNamesake() bool {
	return c.taking != nil && slices.ContainsFunc(c.writes, func(w *lockWrite) bool {
		return w.operation.node != c.holder.node && w.value == c.taking.value
	})
}

// versionIgnored detects a server that accepts a lock's Put for a version that the key no longer has.
var versionIgnored = &rule{
	name:  "version-ignored",
	title: title{en: "Two Puts succeed with the same version", zh: "版本相同的两个 Put 都成功了"},
	hint: i18n.New(
		"A lock relies on its server: of all Puts with one version, only one may succeed. The server compares the "+
			"version, stores the value and raises the version in one critical section.",
		"锁依赖于服务器：版本相同的多个 Put 只能有一个成功。服务器要在同一个临界区里比较版本、存入值并增加版本。"),
	checkService: func(r serviceContext) *finding {
		c := r.findLockConflict()
		if c == nil || r.hasLeases() {
			return nil
		}
		used := map[[2]string]bool{}
		for _, w := range c.writes {
			t := r.answers[w.done]
			// With more than a key, a value and a version, a clerk's wrong ID can make a Put look like a retry.
			if t == nil || r.Statement(w.call).Call("Put") == nil || len(r.scalarsIn(t.Record)) > 3 {
				continue
			}
			put := [2]string{w.key, r.scalarIn(t.Record, "Version")}
			if version, err := strconv.Atoi(put[1]); err == nil && used[put] {
				return r.newFinding(t.Answered, sentence.New("accepts-version-twice",
					"Server %d answers OK to two different Puts for version %d of the lock's key.",
					"对锁的键的版本 %[2]d，服务器 %[1]d 向两个不同的 Put 都回复了 OK。", t.Peer, version),
					r.showReplySource(t)).marking(r.placeOfAnswer(t.Answered))
			}
			used[put] = true
		}
		return nil
	},
}

// lockFreed detects a Release or a MakeLock that overwrites the value of another client, which holds the lock.
var lockFreed = &rule{
	name:  "lock-freed",
	title: title{en: "A client frees another client's lock", zh: "客户端释放了其他客户端的锁"},
	hint: i18n.New(
		"Only the holder may free a lock. Another client can take it at any time, even between two tries of one Release. "+
			"So such a write must succeed only if the key still has this client's own value, or doesn't exist yet.",
		"只有持有者才能释放锁。其他客户端随时可能得到锁，甚至就在同一次 Release 的两次尝试之间。所以只有键仍是本客户端自己的值，或者键还不存在时，这样的写入才可以成功。"),
	checkService: func(r serviceContext) *finding {
		c := r.findLockConflict()
		if !c.isOverwritten() || r.hasOtherWrongStep() {
			return nil
		}
		w, method := c.replacing, r.methodOf(c.replacing)
		if method == "Acquire" || w.operation.node == c.holder.node || !r.aimsAtHolder(c) {
			return nil
		}
		if method == "Release" && r.excusesRelease(c) {
			return nil
		}

		return r.newFinding(w.tries[0].Sent, sentence.New("overwrites-lock",
			"Client %d's %s overwrites the value with which client %d holds the lock. Client %d then gets the lock too.",
			"客户端 %d 的 %s 覆盖了客户端 %d 用来持有锁的值。随后客户端 %d 也得到了锁。",
			w.operation.client, method, c.holder.client, c.rival.client), r.show(roleReplaces, w.call))
	},
}

// aimsAtHolder reports whether the lock has read the holder's value, and then asks to replace just that value or its
// version. Any other write may have succeeded only because the clerk or the server is faulty.
func (r *serviceRun) aimsAtHolder(c *lockConflict) bool {
	w, request := c.replacing, c.replacing.tries[0].Record
	namesValue := slices.ContainsFunc(r.scalarsIn(request), func(f payload.Field) bool { return f.Value.Text == c.taking.value })
	return w.value != c.taking.value && slices.ContainsFunc(w.operation.tries, func(read *try) bool {
		if !happensBefore(read.Returned, w.call) {
			return false
		}
		reply := r.Record(read.Answered)
		version := r.scalarIn(reply, "Version")
		namesVersion := version != "" && version == r.scalarIn(request, "Version")
		return r.scalarIn(reply, "Value") == c.taking.value && (namesValue || namesVersion)
	})
}

// excusesRelease reports whether the Release that overwrites the holder's value may rightly take the lock for its own.
func (r *serviceRun) excusesRelease(c *lockConflict) bool {
	if c.hasNamesake() {
		return true
	}
	if r.hasLeases() {
		return false // a lease can end at any time
	}

	// Without leases, Release may rely on Acquire, until the clerk says that one of its own writes may have worked.
	w := c.replacing
	return r.Last(w.operation.node, w.operation.begin, w.call, r.clerkSaying("ErrMaybe")) < 0
}

// lockTaken applies to any other failure that involves a call of Acquire. It supplies only source lines.
var lockTaken = &rule{
	name: "lock-taken",
	checkService: func(r serviceContext) *finding {
		if r.suspects == nil || r.suspects[0].name != "Acquire" {
			return nil
		}
		o, c := r.suspects[0], r.findLockConflict()
		if c == nil || c.writes == nil {
			return r.newFinding(o.end, sentence.Sentence{}, r.showAcquire(o), r.showRelease(o), r.showMakeLock(o))
		}
		if c.taking == nil && r.successOf(c, o) != nil {
			o = c.holder // only the rival had a reason to return
		}

		lines := append(r.showHelperDecision(o), r.showAcquire(o)...)
		if w := c.replacing; w != nil {
			lines = append(r.show(roleReplaces, w.call), lines...)
		}
		endsWithWrite := slices.ContainsFunc(c.writes, func(w *lockWrite) bool { return slices.Contains(w.tries, o.answeredTry()) })
		// A client that returns without any write may have taken the holder's ID for its own.
		writes := slices.ContainsFunc(c.writes, func(w *lockWrite) bool { return w.operation == o })
		switch {
		case c.hasNamesake(), !writes:
			lines = append(firstLines(1, lines), r.showMakeLock(o)...)
		case endsWithWrite && r.successOf(c, o) == nil && r.showClerkReturn(o) != nil:
			lines = r.showClerkReturn(o)
		}
		return r.newFinding(o.end, sentence.Sentence{}, lines)
	},
}

// showClerkReturn returns the line at which the clerk ends the last write of o, if it turns ErrVersion into OK.
func (r *serviceRun) showClerkReturn(o *clientOp) []Line {
	if r.hasLeases() || r.scalarIn(r.Record(o.answeredTry().Answered), "Err") != `"ErrVersion"` {
		return nil
	}
	saysOK := r.clerkSaying("OK")
	return r.show(i18n.New("the reply was ErrVersion", "回复是 ErrVersion"),
		r.Last(o.node, o.answeredTry().Returned, o.end, func(s *statement) bool {
			return is[*ast.ReturnStmt](s) && saysOK(s)
		}))
}

// showHelperDecision applies if Acquire or Release leaves the calls of its clerk to a helper, such as tryAcquire. It
// returns that helper's last comparison.
func (r *serviceRun) showHelperDecision(o *clientOp) []Line {
	end := o.end
	if end < 0 {
		end = len(r.Marks)
	}
	call := r.Statement(r.Last(o.node, o.begin, end, r.callingClerk()))
	if call == nil || o.includes(call) || inFunction("MakeLock")(call) {
		return nil
	}
	compares := func(s *statement) bool { return s.Tests && s.Function == call.Function }
	return r.show(i18n.Text{}, r.Last(o.node, o.begin, end, compares))
}

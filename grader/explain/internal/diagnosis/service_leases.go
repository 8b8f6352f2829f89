package diagnosis

// This file explains the failures of a lock with leases and fencing tokens, from the values that its clients read and
// write. Such a lock runs on a replicated service, which its author has finished in an earlier lab.

import (
	"path"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/history"
	"github.com/raftlab/raftlab/internal/sim"
)

// hasLeases reports whether the lock under test is the one on a replicated service.
func (r *serviceRun) hasLeases() bool { return r.symptom.Servers > 1 }

// leaseCutShort detects an Acquire that knowingly takes the lock from its holder, before it has waited for a lease.
var leaseCutShort = &rule{
	name:  "lease-cut-short",
	title: title{en: "A client takes the lock before the lease is over", zh: "客户端在租约到期之前抢走了锁"},
	hint: i18n.New(
		"A client may replace a holder's value only after it has seen that very value for a whole lease. Start measuring "+
			"when the Get has returned, and again whenever the value changes.",
		"只有在整整一个租期里看到的都是同一个值，客户端才可以替换持有者的这个值。要从 Get 返回之后开始计时，值一变就重新计时。"),
	checkService: func(r serviceContext) *finding {
		c := r.findLockConflict()
		if !c.isOverwritten() || !r.hasLeases() {
			return nil
		}
		w := c.replacing
		// With a namesake, the client may take the holder's value for its own.
		takesKnowingly := w.operation == c.rival && r.aimsAtHolder(c) && !c.hasNamesake()
		if !takesKnowingly || r.hasOtherWrongStep() {
			return nil
		}

		reads, sent := r.readsOf(c.rival.node, c.taking, w.call), w.tries[0].Sent
		if reads == nil {
			return nil
		}
		waited := r.Time(sent) - r.Time(reads[0].Returned)
		if waited >= history.LockLease {
			return nil
		}

		// The client's own measurement of that time begins somewhere around its first read.
		asks := r.Last(c.rival.node, 0, reads[0].Sent, r.callingClerk())
		receives := r.findNext(c.rival.node, reads[0].Returned, r.inLockPackage())
		return r.newFinding(sent, sentence.New("overwrites-lease",
			"Client %d's Acquire overwrites the value with which client %d holds the lock. It first received that value "+
				"%.3f s earlier, but a lease lasts %d s.",
			"客户端 %d 的 Acquire 覆盖了客户端 %d 用来持有锁的值。它在 %.3f 秒之前才第一次收到这个值，而租期是 %d 秒。",
			c.rival.client, c.holder.client, float64(waited)/float64(sim.Second), int(history.LockLease/sim.Second)),
			r.show(roleReplaces, w.call), r.show(i18n.Text{}, asks, receives))
	},
}

// readsOf returns the Gets with which a client has received the value of the write w before the position `until`, in
// the order of their replies.
func (r *serviceRun) readsOf(node int, w *lockWrite, until int) (reads []*try) {
	for _, c := range r.tries {
		isInTime := c.Node == node && happensBefore(c.Returned, until)
		if isInTime && r.scalarIn(c.Record, "Key") == w.key && r.scalarIn(r.Record(c.Answered), "Value") == w.value {
			reads = append(reads, c)
		}
	}
	slices.SortFunc(reads, func(a, b *try) int { return a.Returned - b.Returned })
	return reads
}

// tokenErased explains a token that is too low, if the Acquire has read a key that a Release had emptied.
var tokenErased = &rule{
	name:  "token-erased",
	title: title{en: "Release erases the lock's token", zh: "Release 清除了锁的令牌"},
	hint: i18n.New(
		"The next holder can learn the last token only from the service. So Release must leave the token there, and only "+
			"mark the lock as free.",
		"下一个持有者只能从服务那里得知上一个令牌。所以 Release 必须把令牌留在那里，只把锁标记为空闲。"),
	checkService: func(r serviceContext) *finding {
		if r.symptom.Property != check.FencingToken || r.suspects == nil || r.hasOtherWrongStep() {
			return nil
		}
		o := r.suspects[0]
		writes := slices.DeleteFunc(r.writesTo(o.key), func(w *lockWrite) bool { return w.done < 0 })
		i := slices.IndexFunc(writes, func(w *lockWrite) bool { return w.operation == o })
		// A lock may count its tokens under a second key.
		hasOtherKey := slices.ContainsFunc(writes, func(w *lockWrite) bool { return w.key != writes[0].key })
		if i < 1 || hasOtherKey {
			return nil
		}

		taking, before := writes[i], writes[i-1]
		if before.operation.name != "Release" || before.value != `""` || r.readsOf(o.node, before, taking.call) == nil {
			return nil
		}
		return r.newFinding(before.tries[0].Sent, sentence.New("erases-token",
			"Client %d's Release stores an empty value under the lock's key. The next write is that of client %d's Acquire.",
			"客户端 %d 的 Release 在锁的键下存入了空值。下一次写入来自客户端 %d 的 Acquire。", before.operation.client, o.client),
			r.show(i18n.Text{}, before.call, taking.call))
	},
}

// quoteOnlyLock adds the paths to a cause in a lock with leases. Those paths begin and end in the clerk, whose lines a
// short report then leaves out.
func (r *serviceRun) quoteOnlyLock(c *Cause, lines []Line) {
	i := slices.IndexFunc(r.Statements, inFunction("MakeLock"))
	if i < 0 || len(c.Lines) == 0 || path.Dir(c.Lines[0].File) != r.FolderOf(r.Statements[i]) {
		return
	}

	if c.Rule == leaseCutShort.name {
		// A read has a path on each side of its wait, so these two steps take three paths.
		c.spots = nil
		for _, l := range lines {
			c.spots = append(c.spots, l.spot)
		}
	}
	AddPaths(c, r.Trace, activity.Query{Servers: r.symptom.Servers, Decode: r.symptom.Decode})

	for _, p := range c.Paths {
		for k, l := range p.Lines {
			if path.Dir(l.File) != r.FolderOf(r.Statements[i]) {
				p.Lines[k].IsDetail = true
			}
		}
	}
}

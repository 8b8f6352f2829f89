package history

import (
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// This file checks a lock service: no two clients hold a lock at the same time, and each holder gets a higher fencing
// token than the holders before it.

// LockLease is the time after which a lock expires if the client doesn't release it.
const LockLease = 2 * sim.Second

// lockInfo is the history of one lock.
//
// The service grants the lock at an unknown time between the call and the return of Acquire. That interval can last
// seconds if replies are lost. Acquire may even return after its lease expired and another client got the lock. The
// checks therefore report a violation only if it exists for every possible time of the grant.
type lockInfo struct {
	grants       []*grant // in the order in which Acquire returned
	highestToken uint64   // the highest fencing token that was passed to GuardedWrite
	stored       string   // the last value that GuardedWrite accepted
}

// A grant is a period in which a client holds a lock.
type grant struct {
	acquire       *Operation
	earliestStart sim.Time // the earliest time at which the service may have granted the lock
	released      sim.Time // when the client called Release, or sim.Never
}

// earliestEnd returns the earliest time at which the lock may be granted to another client.
func (g *grant) earliestEnd() sim.Time {
	if g.acquire.Lasting {
		return g.released
	}
	return min(g.released, g.earliestStart+LockLease)
}

func (h *History) lock(k string) *lockInfo {
	l := h.locks[k]
	if l == nil {
		l = &lockInfo{}
		h.locks[k] = l
	}
	return l
}

// release records that a client releases the lock.
func (l *lockInfo) release(o *Operation) {
	for _, g := range l.grants {
		if g.acquire.Client == o.Client && g.released == sim.Never {
			g.released = o.Call
		}
	}
}

// checkAcquire checks a completed Acquire against the earlier grants, and then adds it to them.
func (l *lockInfo) checkAcquire(o *Operation) *check.Violation {
	// Clients with lower fencing tokens (GotVersion) held the lock first, so this grant started after theirs ended.
	current := &grant{acquire: o, earliestStart: o.Call, released: sim.Never}
	for _, other := range l.grants {
		if other.acquire.GotVersion < o.GotVersion {
			current.earliestStart = max(current.earliestStart, min(other.earliestEnd(), o.Return))
		}
	}
	defer func() { l.grants = append(l.grants, current) }()

	for _, other := range l.grants {
		// The reply to this Acquire may be so late that its lease has expired and the other client got the lock
		// afterwards. It is then correct that the other client still holds the lock.
		late := other.acquire.GotVersion > o.GotVersion && other.acquire.Return >= o.Call+LockLease
		if other.earliestEnd() > o.Return && !late {
			expected := i18n.Sprintf(
				"client %d waits until client %d releases the lock or its lease ends",
				"客户端 %d 等到客户端 %d 释放锁或其租约到期", o.Client, other.acquire.Client)
			if o.Lasting {
				expected = i18n.Sprintf(
					"client %d waits until client %d releases the lock",
					"客户端 %d 等到客户端 %d 释放锁", o.Client, other.acquire.Client)
			}
			return newViolation([]*Operation{other.acquire}, o, check.MutualExclusion,
				i18n.Sprintf(
					"clients %d and %d hold the lock %q at the same time",
					"客户端 %d 和 %d 同时持有锁 %q", other.acquire.Client, o.Client, o.Key), expected)
		}
	}

	if o.AnyToken || o.Lasting {
		return nil
	}
	for _, other := range l.grants {
		// If the other Acquire returned before this one's lease could expire, the other client held the lock first,
		// and must have a lower token.
		before := other.acquire.Return < o.Call+LockLease
		if token := other.acquire.GotVersion; token == o.GotVersion || (token > o.GotVersion && before) {
			return newViolation([]*Operation{other.acquire}, o, check.FencingToken,
				i18n.Sprintf(
					"client %d got the lock %q with token %d, but token %d had already been issued",
					"客户端 %d 得到锁 %q，令牌为 %d，但令牌 %d 已经发出过", o.Client, o.Key, o.GotVersion, token),
				i18n.Sprintf("a token above %d", "大于 %d 的令牌", token))
		}
	}
	return nil
}

// GuardedWrite writes to a simulated store that the lock guards, and reports whether the store accepted the write. The
// store rejects a fencing token that is below the highest token it has seen.
func (h *History) GuardedWrite(lock string, token uint64, text string) bool {
	l := h.lock(lock)
	if token < l.highestToken {
		return false
	}
	l.highestToken = token
	l.stored = text
	return true
}

// GuardedRead returns the value in the store that the lock guards.
func (h *History) GuardedRead(lock string) string { return h.lock(lock).stored }

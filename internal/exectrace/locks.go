package exectrace

// This file records which goroutine waits for which lock, and which goroutine holds it. The records come from probes in
// the methods of the kit's Mutex and RWMutex, so they cost a graded run nothing. A Cond calls the same methods.

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
)

// goroutineNumber is the offset of the field goid in Go's descriptor of a goroutine. Stack traces show that number.
const goroutineNumber = 152

// A LockUse records that a goroutine has taken a lock, or has begun to wait for it.
type LockUse struct {
	Goroutine int32
	// At is the trace position at which that happened, and Last is the goroutine's last statement up to there. Much time
	// can pass between the two, for example in Cond.Wait. Both are -1 if the trace ends earlier.
	At, Last int

	lock   uint64 // the address of the lock
	number uint64 // of the goroutine in stack traces
	order  int    // the number of earlier uses on this server
}

// A Holder is a goroutine that holds a lock when the trace ends.
type Holder struct {
	Took LockUse
	// Waits is set if the goroutine waits for a lock that some goroutine holds, possibly itself.
	Waits *LockUse
	// Stack is its stack trace, and State is the state in its heading, such as "chan send". Both are empty if the
	// goroutine has ended.
	Stack, State string
}

// lockTable describes the locks of one server since its last start.
type lockTable struct {
	held    map[uint64][]*LockUse // by lock, oldest first; only readers share a lock
	awaited map[int32]*LockUse    // by goroutine
	uses    int
}

func newLockTable() *lockTable {
	return &lockTable{held: map[uint64][]*LockUse{}, awaited: map[int32]*LockUse{}}
}

// watchLock handles a probe in a method of a lock, which the goroutine at the address g has called.
func (s *tracedServer) watchLock(m memory, probe int, g uint32, sp uint64) {
	if !s.r.Stacks {
		return // only a stack tells whether a goroutine is blocked
	}

	table, id := s.r.trace.locks[s.node], s.goroutines[g]
	use := func(lock uint64) *LockUse {
		table.uses++
		u := &LockUse{Goroutine: id, At: -1, Last: -1, lock: lock, number: m.word(uint64(g) + goroutineNumber), order: table.uses}
		s.markUpdate(func(t *Trace) { u.At, u.Last = len(t.Marks)-1, t.Goroutine(id).Last })
		return u
	}

	switch {
	case probe == instrument.ProbeLock:
		table.awaited[id] = use(m.word(sp + wordSize))
	case probe == instrument.ProbeUnlock:
		table.release(m.word(sp+wordSize), id)
	case probe == instrument.ProbeLocked, m.integer(sp+wordSize, 1) != 0: // the latter is the result of TryLock
		table.take(use(m.word(sp)))
	}
}

func (l *lockTable) take(u *LockUse) {
	delete(l.awaited, u.Goroutine)
	l.held[u.lock] = append(l.held[u.lock], u)
}

func (l *lockTable) release(lock uint64, goroutine int32) {
	if holds := l.held[lock]; len(holds) > 1 {
		i := holdOf(holds, goroutine)
		l.held[lock] = slices.Delete(holds, i, i+1)
	} else {
		delete(l.held, lock)
	}
}

// holdOf returns the index of a goroutine's own hold of a lock, or else of the oldest one. Go lets any goroutine unlock.
func holdOf(holds []*LockUse, goroutine int32) int {
	return max(0, slices.IndexFunc(holds, func(u *LockUse) bool { return u.Goroutine == goroutine }))
}

// FinalHolders begins at a goroutine that waits for a lock when the trace ends, and goes on to the lock's holder, to
// the holder of the lock for which that one waits, and so on. It returns the end of this chain: either one holder that
// waits for no lock, or the holders that form a cycle. In a cycle, each holder waits for the lock of the next one.
//
// The chain begins at the handler that has waited longest, because the test needs its answer, or else at the goroutine
// that has waited longest. The result is nil if none waits, or if the trace has no Stacks.
func (t *Trace) FinalHolders(node int) []Holder {
	table := t.locks[node]
	if table == nil {
		return nil
	}
	stacks := splitStacks(t.Stacks[node])

	// A goroutine in Lock need not be blocked. The kit may have paused it there, or the lock may have just become free.
	waits := maps.Clone(table.awaited)
	maps.DeleteFunc(waits, func(_ int32, u *LockUse) bool {
		state := stacks[u.number].state
		isBlocked := strings.HasPrefix(state, "sync.Mutex.") || strings.HasPrefix(state, "sync.RWMutex.")
		return !isBlocked || table.held[u.lock] == nil
	})
	waiting := slices.SortedFunc(maps.Values(waits), func(a, b *LockUse) int { return cmp.Compare(a.order, b.order) })
	if len(waiting) == 0 {
		return nil
	}
	isHandler := func(u *LockUse) bool { return t.Goroutine(u.Goroutine).Request != nil }

	var chain []Holder
	for wait := waiting[max(0, slices.IndexFunc(waiting, isHandler))]; wait != nil; {
		holds := table.held[wait.lock]
		h := Holder{Took: *holds[holdOf(holds, wait.Goroutine)]}
		if !t.Exited[h.Took.Goroutine] {
			stack := stacks[h.Took.number]
			h.Waits, h.Stack, h.State = waits[h.Took.Goroutine], stack.text, stack.state
		}

		// The cycle may pass through another lock of a holder than the one by which the chain has first reached it.
		if i := slices.IndexFunc(chain, func(earlier Holder) bool { return earlier.Took.Goroutine == h.Took.Goroutine }); i >= 0 {
			chain[i] = h
			return chain[i:]
		}
		chain, wait = append(chain, h), h.Waits
	}
	return chain[len(chain)-1:]
}

type goroutineStack struct{ text, state string }

// splitStacks returns the stack traces in a dump by the numbers of their goroutines. Each begins with a heading such as
// "goroutine 12 [chan send, 2 minutes]:".
func splitStacks(dump string) map[uint64]goroutineStack {
	stacks := map[uint64]goroutineStack{}
	for text := range strings.SplitSeq(dump, "\n\n") {
		name, rest, _ := strings.Cut(text, " [")
		number, err := strconv.ParseUint(strings.TrimPrefix(name, "goroutine "), 10, 64)
		if end := strings.IndexAny(rest, ",]"); err == nil && end >= 0 {
			stacks[number] = goroutineStack{text, rest[:end]}
		}
	}
	return stacks
}

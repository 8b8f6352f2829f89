package sched

import (
	"runtime"
	"strconv"
	"time"
)

// Held records where and when a lock was acquired. The zero value means that the lock is free. Don't rename the fields
// `position` and `pc`, because guest/state.go reads them through reflection.
type Held struct {
	position int     // 1 + this lock's index in the list `held`, or 0 if the lock is free
	pc       uintptr // the return address of the call that acquired the lock
	since    int64   // the virtual time of that call, in ns
	what     string  // the kind of lock, such as "Mutex"
}

var held []*Held // the locks that this server's goroutines currently hold, in no particular order

// Take records that the lock was acquired. The parameter `what` is the kind of lock, such as "Mutex", and pc is the
// return address of the call that acquired the lock.
func (h *Held) Take(what string, pc uintptr) {
	if !Tracking {
		return
	}
	if len(held) == cap(held) {
		growHeld()
	}
	if h.position == 0 {
		held = append(held, h)
		h.position = len(held)
	}
	h.what, h.pc, h.since = what, pc, now
}

// growHeld makes room for one more lock in the list `held`. Other goroutines may run during the allocation, and change
// the list. So growHeld copies the list only after allocating, and tries again if there is still no room.
func growHeld() {
	for len(held) == cap(held) {
		larger := make([]*Held, 0, 2*cap(held)+4)
		if len(held) < cap(larger) {
			held = append(larger, held...)
		}
	}
}

// Move changes the recorded place where a held lock was acquired. pc is the new return address.
func (h *Held) Move(pc uintptr) {
	if h.position != 0 {
		h.pc = pc
	}
}

// Drop records that the lock is no longer held.
func (h *Held) Drop() {
	if h.position == 0 {
		return
	}
	last := held[len(held)-1] // the last element fills the hole in the list
	held[h.position-1], last.position = last, h.position
	held[len(held)-1] = nil
	held = held[:len(held)-1]
	h.position = 0
}

// longestCriticalSection is the assumed maximum length of a critical section, in ns of virtual time. It can be short,
// because computing takes no virtual time. Only the sleeps that Point inserts do.
const longestCriticalSection = int64(20 * time.Millisecond)

// inCriticalSection reports whether any held lock was acquired less than longestCriticalSection ago. Older locks are
// ignored, because they might never be released. For example, a ticker may hold a lock for as long as it runs.
func inCriticalSection() bool {
	for _, h := range held {
		if now-h.since < longestCriticalSection {
			return true
		}
	}
	return false
}

// AppendHeld appends one line for each held lock to b. The line gives the kind of lock, how long it has been held, and
// the function and source line that acquired it.
func AppendHeld(b []byte) []byte {
	for _, h := range held {
		f, _ := runtime.CallersFrames([]uintptr{h.pc}).Next()
		b = append(b, h.what...)
		b = append(b, " held since "...)
		b = strconv.AppendInt(b, (now-h.since)/1000, 10)
		b = append(b, " us by "...)
		b = append(b, f.Function...)
		b = append(b, " at "...)
		b = append(b, f.File...)
		b = append(b, ':')
		b = strconv.AppendInt(b, int64(f.Line), 10)
		b = append(b, '\n')
	}
	return b
}

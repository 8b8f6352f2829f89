package sched

import (
	"runtime"
	"strconv"
	"time"
)

// Held records where a lock is held. The zero value means that it is not. Package guest reads the
// fields by their names.
type Held struct {
	position int // its place in the list, from 1; 0: not held. guest/state.go reads it by name.
	pc       uintptr
	since    int64
	what     string
}

var held []*Held

// Take records that the lock is held. what is its kind, and pc is the return address of the call
// that locked it.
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

// growHeld makes room for one more lock, so that appending it allocates nothing. During an allocation, the
// garbage collector may let other goroutines take and drop locks, so the list is read only afterwards.
func growHeld() {
	for len(held) == cap(held) {
		larger := make([]*Held, 0, 2*cap(held)+4)
		if len(held) < cap(larger) {
			held = append(larger, held...)
		}
	}
}

// Move changes the place where a held lock was locked.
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
	last := held[len(held)-1]
	held[h.position-1], last.position = last, h.position
	held[len(held)-1] = nil
	held = held[:len(held)-1]
	h.position = 0
}

// longestCriticalSection is the virtual time in ns for which a lock counts as guarding a critical section. Computing
// takes no virtual time, so such a section only lasts as long as the sleeps that Point inserts into it.
const longestCriticalSection = int64(20 * time.Millisecond)

// inCriticalSection reports whether any goroutine has recently taken a lock that it still holds. It ignores the
// older locks, such as one that a ticker holds for as long as it runs, because they might never be released.
func inCriticalSection() bool {
	for _, h := range held {
		if now-h.since < longestCriticalSection {
			return true
		}
	}
	return false
}

// AppendHeld appends a line for each held lock, with its kind, and the time and the place where
// it was locked.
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

package sync

import (
	"sync"
	"unsafe"

	"github.com/raftlab/raftlab/labs/kit/sched"
)

// These types of the standard package need no changes.
type (
	Locker    = sync.Locker
	Map       = sync.Map
	Once      = sync.Once
	Pool      = sync.Pool
	WaitGroup = sync.WaitGroup
)

// A Mutex wraps a sync.Mutex. It may preempt the caller at each operation, and records where it was locked.
type Mutex struct {
	mu   sync.Mutex
	held sched.Held
}

// Lock is sync.Mutex.Lock. Methods that call sched.CallerPC must not be inlined, as it reads their return address.
//
//go:noinline
func (m *Mutex) Lock() {
	sched.Point()
	m.mu.Lock()
	m.held.Take("Mutex", sched.CallerPC(unsafe.Pointer(&m)))
}

// TryLock is sync.Mutex.TryLock.
//
//go:noinline
func (m *Mutex) TryLock() bool {
	sched.Point()
	if !m.mu.TryLock() {
		return false
	}
	m.held.Take("Mutex", sched.CallerPC(unsafe.Pointer(&m)))
	return true
}

// Unlock is sync.Mutex.Unlock.
func (m *Mutex) Unlock() {
	m.held.Drop()
	m.mu.Unlock()
	sched.Point()
}

// A RWMutex wraps a sync.RWMutex. It may preempt the caller at each operation, and records where it was locked.
type RWMutex struct {
	mu      sync.RWMutex
	held    sched.Held // where the writer acquired the lock
	reading sched.Held // where the latest reader acquired the lock
	readers int
}

// Lock is sync.RWMutex.Lock.
//
//go:noinline
func (m *RWMutex) Lock() {
	sched.Point()
	m.mu.Lock()
	m.held.Take("RWMutex", sched.CallerPC(unsafe.Pointer(&m)))
}

// TryLock is sync.RWMutex.TryLock.
//
//go:noinline
func (m *RWMutex) TryLock() bool {
	sched.Point()
	if !m.mu.TryLock() {
		return false
	}
	m.held.Take("RWMutex", sched.CallerPC(unsafe.Pointer(&m)))
	return true
}

// Unlock is sync.RWMutex.Unlock.
func (m *RWMutex) Unlock() {
	m.held.Drop()
	m.mu.Unlock()
	sched.Point()
}

// RLock is sync.RWMutex.RLock.
//
//go:noinline
func (m *RWMutex) RLock() {
	sched.Point()
	m.mu.RLock()
	m.read(sched.CallerPC(unsafe.Pointer(&m)))
}

// TryRLock is sync.RWMutex.TryRLock.
//
//go:noinline
func (m *RWMutex) TryRLock() bool {
	sched.Point()
	if !m.mu.TryRLock() {
		return false
	}
	m.read(sched.CallerPC(unsafe.Pointer(&m)))
	return true
}

func (m *RWMutex) read(pc uintptr) { // records a new reader; pc is the return address of the reader's call
	if sched.Tracking {
		m.readers++
		m.reading.Take("RWMutex (reading)", pc)
	}
}

// RUnlock is sync.RWMutex.RUnlock.
func (m *RWMutex) RUnlock() {
	if sched.Tracking {
		if m.readers--; m.readers <= 0 {
			m.readers = 0
			m.reading.Drop()
		}
	}
	m.mu.RUnlock()
	sched.Point()
}

// RLocker is sync.RWMutex.RLocker.
func (m *RWMutex) RLocker() Locker { return (*rlocker)(m) }

type rlocker RWMutex

func (r *rlocker) Lock()   { (*RWMutex)(r).RLock() }
func (r *rlocker) Unlock() { (*RWMutex)(r).RUnlock() }

// A Cond is a sync.Cond.
type Cond struct {
	L Locker

	c sync.Cond
}

// NewCond is sync.NewCond.
func NewCond(l Locker) *Cond { return &Cond{L: l} }

// Wait is sync.Cond.Wait. It is hidden from the race detector, which would blame the student for a race on c.c.L.
//
//go:noinline
//go:norace
func (c *Cond) Wait() {
	c.c.L = c.L // goroutines that hold a read lock may run this line concurrently
	c.c.Wait()
	// c.c.Wait locked the mutex again. Record the student's call of Wait as the place where it was locked.
	switch m := c.L.(type) {
	case *Mutex:
		m.held.Move(sched.CallerPC(unsafe.Pointer(&c)))
	case *RWMutex:
		m.held.Move(sched.CallerPC(unsafe.Pointer(&c)))
	}
}

// Signal is sync.Cond.Signal.
func (c *Cond) Signal() { c.c.Signal() }

// Broadcast is sync.Cond.Broadcast.
func (c *Cond) Broadcast() { c.c.Broadcast() }

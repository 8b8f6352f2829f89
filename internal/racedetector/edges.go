package racedetector

import (
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/internal/sandbox/goruntime"
	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
)

// This file creates the happens-before edges. It hooks the synchronizing functions of Go's runtime and of the kit,
// which is our code inside the student's program. For an edge, one task (roughly, a goroutine) releases a vector
// clock, and another task later acquires the same clock. Once, WaitGroup, sync.Map and context need no hooks, because
// they are built from atomics, semaphores and channels.
//
// The hooked function's arguments and then its results lie in memory at the address args. In a hook, d.word(args, n)
// reads word n, so word 0 is the receiver or the first argument.

// hooks holds the handlers for a function's entry and exit. Either may be nil. The entry hook runs a second time if
// the goroutine's stack has to grow. The exit hook may read the results, and those arguments that the function never
// assigns to.
type hooks struct{ entry, exit hook }

// The hooked functions of the kit (our support code inside the student's program). The names have the form that
// plainName returns.
const (
	kitEvent     = "kit/guest.(*server).do"
	kitOperation = "kit/guest.(*server).invoke"
	kitSnapshot  = "kit/guest.(*server).snapshot"
	kitService   = "kit/guest.(*service)."
	kitServer    = "kit/guest.remoteMethods"
	kitLoop      = "kit/sched.(*Loop).look"
	kitMutex     = "kit/sync.(*Mutex)."
	kitRWMutex   = "kit/sync.(*RWMutex)."
)

// checkHooks verifies that the functions in kitHooks and in goruntime.Hooks can be hooked. The Lock methods are not
// listed, because their source in labs/kit already prevents inlining.
var kitHooks = []goruntime.Hook{
	{Name: kitEvent, Words: 2},
	{Name: kitOperation, Words: 8},
	{Name: kitSnapshot, Words: 6},
	{Name: kitService + "apply", Words: 2, NeededBy: kitService + "run"},
	{Name: kitService + "restore", Words: 2, NeededBy: kitService + "run"},
	{Name: kitLoop, Words: 1, NeededBy: kitLoop},
	{Name: kitMutex + "Unlock", Words: 1, NeededBy: kitMutex + "Unlock"},
	{Name: kitRWMutex + "Unlock", Words: 1, NeededBy: kitRWMutex + "Unlock"},
	{Name: kitRWMutex + "RUnlock", Words: 1, NeededBy: kitRWMutex + "RUnlock"},
}

// The map detector.clocks is normally keyed by an object's address. These keys are for vector clocks that belong to no
// object. They start above poolClock, because Get on an empty sync.Pool returns nil, and so uses the key 0 +
// poolClock.
const (
	keyCoroutines = poolClock + 1 + iota
	keyOperations
	keyService
)

// The vector clocks of a mutex or a pooled object are stored in detector.clocks under its address plus one of these
// offsets. An atomic variable uses its plain address. That is a multiple of 4, so the keys cannot collide.
const (
	writerClock = 1 // updated by Unlock
	readerClock = 2 // updated by RUnlock
	poolClock   = 3 // updated when the object is put into a sync.Pool
)

// hooksOf returns the hooks for the named function. Both are nil for most functions.
func hooksOf(name string) hooks {
	if m := atomics.FindStringSubmatch(name); m != nil {
		return hooks{entry: atomicOperation(m[1], m[2])}
	}
	if goruntime.IsMalloc(name) {
		return hooks{exit: (*detector).onAllocated}
	}
	return hooksByName[name]
}

var hooksByName = map[string]hooks{
	goruntime.Newproc:  {entry: (*detector).noteGo},
	goruntime.Newproc1: {exit: (*detector).onGoroutineCreated},
	goruntime.Goexit:   {entry: func(d *detector, t *task, _ uint32) { d.freeSlot(t) }},
	// The garbage collector is about to free memory. An address may then be reused for another variable, so the
	// recorded accesses become invalid.
	goruntime.Sweep: {entry: func(d *detector, _ *task, _ uint32) { d.clearShadow() }},

	goruntime.Makechan: {exit: (*detector).onMakeChannel},
	// The number is the index of the word in which the function returns whether it succeeded.
	goruntime.Chansend:  transferHooks(true, 4),
	goruntime.Chanrecv:  transferHooks(false, 3),
	goruntime.Closechan: {entry: (*detector).onCloseChannel},
	goruntime.Select:    {(*detector).beginSelect, (*detector).endSelect},

	goruntime.SetTimer: {entry: (*detector).onSetTimer},
	goruntime.RunTimer: {entry: (*detector).onRunTimer},

	goruntime.Semacquire: {exit: (*detector).onWoken},
	goruntime.Semrelease: {entry: (*detector).onWake},
	goruntime.CondWait:   {exit: (*detector).onWoken},
	goruntime.CondOne:    {entry: (*detector).onWake},
	goruntime.CondAll:    {entry: (*detector).onWake},

	goruntime.PoolPut: {entry: (*detector).onPoolPut},
	goruntime.PoolGet: {exit: func(d *detector, t *task, a uint32) { d.acquire(t, d.word(a, 2)+poolClock) }},

	// These three functions implement iter.Pull.
	goruntime.CoroLeave: {entry: func(d *detector, _ *task, a uint32) {
		d.release(d.taskOf(d.word(a, 0)), keyCoroutines)
	}},
	goruntime.CoroStart:  {entry: (*detector).onCoroutineResumed},
	goruntime.CoroSwitch: {exit: (*detector).onCoroutineResumed},

	goruntime.MapLen:   {entry: readsMap(0, byCodec)}, // labgob reads maps with reflect
	goruntime.MapClone: {entry: readsMap(1, byLibrary)},

	kitMutex + "Lock":       lockHooks(writerClock, false),
	kitMutex + "TryLock":    lockHooks(writerClock, true),
	kitMutex + "Unlock":     unlockHooks(writerClock),
	kitRWMutex + "Lock":     lockHooks(writerClock, false),
	kitRWMutex + "TryLock":  lockHooks(writerClock, true),
	kitRWMutex + "Unlock":   unlockHooks(writerClock),
	kitRWMutex + "RLock":    lockHooks(readerClock, false),
	kitRWMutex + "TryRLock": lockHooks(readerClock, true),
	kitRWMutex + "RUnlock":  unlockHooks(readerClock),

	// Our support code reuses one goroutine for many events, such as RPCs, but MIT's tester starts a goroutine for
	// each. So treat each event as a new goroutine that is synchronized with nothing but Make.
	kitEvent: {entry: func(d *detector, t *task, _ uint32) {
		d.resetTask(t, t.creator)
		d.join(&t.clock, d.makeClock)
	}},
	// A client's operations are sequential, so each one happens before the next.
	kitOperation: {
		func(d *detector, t *task, _ uint32) { d.acquire(t, keyOperations) },
		func(d *detector, t *task, _ uint32) { d.release(t, keyOperations) },
	},
	kitLoop:   {entry: (*detector).addCounter},
	kitServer: {entry: (*detector).addRoot},

	kitService + "apply":   {(*detector).actAsService, (*detector).actAsService},
	kitService + "restore": {(*detector).actAsService, (*detector).actAsService},
	kitSnapshot:            {(*detector).actAsService, (*detector).actAsService},
}

// actAsService runs when the simulated service receives a message from applyCh or calls Snapshot. It makes each of
// these actions happen before the next, because a real service does them on one goroutine. Otherwise, a Snapshot call
// that a test requests would seem concurrent with the messages that the snapshot covers.
func (d *detector) actAsService(t *task, _ uint32) {
	d.acquire(t, keyService)
	d.release(t, keyService)
}

// onGoroutineCreated records that a go statement happens before the new goroutine starts. It runs at the exit of
// runtime.newproc1(fn, parent, callerPC, ...), which returns the child in word 4. Go reuses finished goroutines, so
// the detector's state for the child must be reset.
func (d *detector) onGoroutineCreated(_ *task, args uint32) {
	parent := d.taskOf(d.word(args, 1))
	child := d.taskOf(d.word(args, 4))
	d.resetTask(child, instrument.PC(d.word(args, 2)))
	d.releaseTo(parent, &child.clock)
	child.startedAt = parent.childStartedAt
	if d.roleAt(child.creator) == kit {
		d.join(&child.clock, d.makeClock)
	}
}

func (d *detector) onCoroutineResumed(t *task, _ uint32) { d.acquire(t, keyCoroutines) }

// onSetTimer records that setting a timer happens before the timer fires. It skips the timers of time.Sleep, which
// Go's scheduler sets.
func (d *detector) onSetTimer(t *task, args uint32) {
	if !t.isRuntime {
		d.release(t, d.word(args, 0))
		d.notePlace(d.word(args, 0), d.studentCaller())
	}
}

// onRunTimer runs when Go's scheduler fires a timer. The scheduler takes over the vector clock that was saved when the
// timer was set. It passes that clock on when it sends on the timer's channel or starts the goroutine of
// time.AfterFunc.
func (d *detector) onRunTimer(t *task, args uint32) {
	if t.isRuntime {
		t.clock = t.clock[:0]
		t.childStartedAt = d.setAt[d.word(args, 0)]
	}
	d.acquire(t, d.word(args, 0))
}

// onWoken runs when a wait on a semaphore or a sync.Cond ends. It ignores the runtime's own waits, because the garbage
// collector's semaphores would make all goroutines look synchronized, and so hide races.
func (d *detector) onWoken(t *task, args uint32) {
	if !t.inLockMethod && d.callerRole(args) != goRuntime {
		d.acquire(t, d.word(args, 0))
	}
}

// onWake runs when a goroutine releases a semaphore or signals a sync.Cond.
func (d *detector) onWake(t *task, args uint32) {
	if !t.inLockMethod {
		d.release(t, d.word(args, 0))
	}
}

// onPoolPut records that Pool.Put happens before the Get that returns the same object. It ignores the pools of fmt and
// labgob.
func (d *detector) onPoolPut(t *task, args uint32) {
	if d.callerRole(args) != noEdges {
		d.release(t, d.word(args, 2)+poolClock)
	}
}

// readsMap returns a hook that records a read of a map. The parameter `argument` is the index of the word in which the
// hooked function receives the map. The read is recorded at the map's first word, which stands for the whole map.
func readsMap(argument int, m mode) hook {
	return func(d *detector, t *task, args uint32) {
		if address := d.word(args, argument); address != 0 {
			d.access(t, address, wordSize, origin{t.site, m})
		}
	}
}

// addCounter registers a counter that the grader added to one of the student's loops. Races on it are not reported.
func (d *detector) addCounter(_ *task, args uint32) {
	if address := d.word(args, 0); !d.loopCounters[address] {
		d.loopCounters[address] = true
		d.reserve(objectWords)
	}
}

// lockHooks returns the hooks for a method that takes a mutex. side is writerClock for Lock and readerClock for RLock.
// mayFail is set for TryLock and TryRLock.
func lockHooks(side uint32, mayFail bool) hooks {
	return hooks{
		entry: func(d *detector, t *task, args uint32) {
			t.lock = d.word(args, 0)
			t.inLockMethod = true
		},
		exit: func(d *detector, t *task, args uint32) {
			t.inLockMethod = false
			if mayFail && !d.flag(args, 1) {
				return
			}

			// RLock synchronizes only with earlier calls of Unlock. Lock also synchronizes with earlier calls of
			// RUnlock.
			d.acquire(t, t.lock+writerClock)
			if side == writerClock {
				d.acquire(t, t.lock+readerClock)
			}
			d.noteLock(t, heldLock{address: t.lock, reading: side == readerClock}, d.returnAddress(args))
		},
	}
}

// unlockHooks returns the hooks for Unlock if side is writerClock, or for RUnlock if it is readerClock.
func unlockHooks(side uint32) hooks {
	return hooks{
		entry: func(d *detector, t *task, args uint32) {
			t.lock = d.word(args, 0)
			t.inLockMethod = true
			d.release(t, t.lock+side)
			t.locks = slices.DeleteFunc(t.locks, func(l heldLock) bool { return l.address == t.lock })
		},
		exit: func(_ *detector, t *task, _ uint32) { t.inLockMethod = false },
	}
}

// atomics matches the functions of sync/atomic, and captures the operation and the operand's width.
var atomics = regexp.MustCompile(`^sync/atomic\.(Load|Store|Add|Swap|CompareAndSwap|And|Or)(?:Int|Uint|Pointer)(32|64|ptr)?$`)

// atomicOperation returns the hook for a function of sync/atomic, such as AddInt32 for verb "Add" and bits "32". The
// hook records that an atomic store happens before later atomic loads of the same address.
func atomicOperation(verb, bits string) hook {
	loads := verb != "Store"
	stores := verb != "Load"
	size := uint32(8)
	m := atomically
	if bits == "32" {
		size = 4
	}
	if stores {
		m |= write
	}

	return func(d *detector, t *task, args uint32) {
		if t.inLockMethod {
			return
		}
		from := d.returnAddress(args)
		address := d.word(args, 0)
		caller := d.roleAt(from)
		if caller == noEdges {
			return
		}

		if loads {
			d.acquire(t, address)
		}
		// An atomic operation can still race with a plain access to the same variable.
		if caller == studentCode {
			d.access(t, address, size, origin{int32(from), m})
		}
		if stores {
			d.release(t, address)
		}
	}
}

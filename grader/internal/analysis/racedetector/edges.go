package racedetector

import (
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/sandbox/goruntime"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host/instrument"
)

// An edge orders what one task has done before what another will do. Once, WaitGroup, Map and context need no hooks.
// They consist of atomics, semaphores and channels.

// hooks run when a function begins and when it returns. Either may be nil. An entry may run twice.
// An exit may read the arguments that the function never assigns to.
type hooks struct{ entry, exit hook }

// Functions of the kit, by their plain names.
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

// kitHooks is like goruntime.Hooks. The kit itself keeps Go from inlining the methods that lock.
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

// Keys in detector.clocks that are not addresses. An empty pool returns nil, so they begin after its offset.
const (
	keyCoroutines = poolClock + 1 + iota
	keyOperations
	keyService
)

// An object has further clocks at these offsets, where no atomic can be.
const (
	writerClock = 1
	readerClock = 2
	poolClock   = 3
)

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
	// From now on, the memory of any variable may become that of another.
	goruntime.Sweep: {entry: func(d *detector, _ *task, _ uint32) { d.clearShadow() }},

	goruntime.Makechan:  {exit: (*detector).onMakeChannel},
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

	goruntime.CoroLeave:  {entry: func(d *detector, _ *task, a uint32) { d.release(d.taskOf(d.word(a, 0)), keyCoroutines) }},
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

	// The kit uses a goroutine for many events. In the course, each has a new one.
	kitEvent: {entry: func(d *detector, t *task, _ uint32) {
		d.resetTask(t, t.creator)
		d.join(&t.clock, d.makeClock)
	}},
	// A client does one operation after the other.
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

// actAsService orders what a real service does on one goroutine: it receives messages, and calls Snapshot. In the kit,
// a Snapshot that a test asks for is an event with its own task.
func (d *detector) actAsService(t *task, _ uint32) {
	d.acquire(t, keyService)
	d.release(t, keyService)
}

// onGoroutineCreated orders a go statement before its goroutine. Go reuses the goroutines that have ended.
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

func (d *detector) onSetTimer(t *task, args uint32) {
	if !t.isRuntime { // the scheduler sets those of time.Sleep
		d.release(t, d.word(args, 0))
		d.notePlace(d.word(args, 0), d.studentCaller())
	}
}

// onRunTimer gives the scheduler the timer's clock. It then sends on a channel, or starts a goroutine.
func (d *detector) onRunTimer(t *task, args uint32) {
	if t.isRuntime {
		t.clock, t.childStartedAt = t.clock[:0], d.setAt[d.word(args, 0)]
	}
	d.acquire(t, d.word(args, 0))
}

// onWoken and wake are for semaphores and conditions. The garbage collector's semaphores would order all tasks.
func (d *detector) onWoken(t *task, args uint32) {
	if !t.inLockMethod && d.callerRole(args) != goRuntime {
		d.acquire(t, d.word(args, 0))
	}
}

func (d *detector) onWake(t *task, args uint32) {
	if !t.inLockMethod {
		d.release(t, d.word(args, 0))
	}
}

func (d *detector) onPoolPut(t *task, args uint32) {
	if d.callerRole(args) != noEdges {
		d.release(t, d.word(args, 2)+poolClock)
	}
}

func readsMap(argument int, m mode) hook {
	return func(d *detector, t *task, args uint32) {
		if address := d.word(args, argument); address != 0 {
			d.access(t, address, wordSize, origin{t.site, m})
		}
	}
}

// addCounter notes a variable that the kit has added to one of the student's loops.
func (d *detector) addCounter(_ *task, args uint32) {
	if address := d.word(args, 0); !d.loopCounters[address] {
		d.loopCounters[address] = true
		d.reserve(objectWords)
	}
}

// lockHooks returns the hooks of a method that locks for writers or for readers.
func lockHooks(side uint32, mayFail bool) hooks {
	return hooks{
		func(d *detector, t *task, args uint32) { t.lock, t.inLockMethod = d.word(args, 0), true },
		func(d *detector, t *task, args uint32) {
			t.inLockMethod = false
			if mayFail && !d.flag(args, 1) {
				return
			}
			d.acquire(t, t.lock+writerClock)
			if side == writerClock {
				d.acquire(t, t.lock+readerClock)
			}
			d.noteLock(t, heldLock{address: t.lock, reading: side == readerClock}, d.returnAddress(args))
		},
	}
}

func unlockHooks(side uint32) hooks {
	return hooks{
		func(d *detector, t *task, args uint32) {
			t.lock = d.word(args, 0)
			t.inLockMethod = true
			d.release(t, t.lock+side)
			t.locks = slices.DeleteFunc(t.locks, func(l heldLock) bool { return l.address == t.lock })
		},
		func(_ *detector, t *task, _ uint32) { t.inLockMethod = false },
	}
}

var atomics = regexp.MustCompile(`^sync/atomic\.(Load|Store|Add|Swap|CompareAndSwap|And|Or)(?:Int|Uint|Pointer)(32|64|ptr)?$`)

func atomicOperation(verb, bits string) hook {
	loads := verb != "Store"
	stores := verb != "Load"
	size, m := uint32(8), atomically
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
		if caller == studentCode { // another access to it may be a plain one
			d.access(t, address, size, origin{int32(from), m})
		}
		if stores {
			d.release(t, address)
		}
	}
}

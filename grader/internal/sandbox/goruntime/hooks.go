package goruntime

import "strings"

// Functions that package races watches, by their names in stack traces.
const (
	Newproc    = "runtime.newproc"  // a go statement
	Newproc1   = "runtime.newproc1" // makes its goroutine, on the scheduler's stack
	Sweep      = "runtime.gcSweep"  // begins to free memory
	Makechan   = "runtime.makechan"
	Chansend   = "runtime.chansend"
	Chanrecv   = "runtime.chanrecv"
	Closechan  = "runtime.closechan"
	Select     = "runtime.selectgo"
	SetTimer   = "runtime.(*timer).modify"
	RunTimer   = "runtime.(*timer).unlockAndRun" // on the scheduler's stack
	Semacquire = "runtime.semacquire1"
	Semrelease = "runtime.semrelease1"
	CondWait   = "sync.runtime_notifyListWait"
	CondOne    = "sync.runtime_notifyListNotifyOne"
	CondAll    = "sync.runtime_notifyListNotifyAll"
	PoolGet    = "sync.(*Pool).Get"
	PoolPut    = "sync.(*Pool).Put"
	CoroStart  = "runtime.corostart"    // for iter.Pull
	CoroSwitch = "runtime.coroswitch"   // likewise
	CoroLeave  = "runtime.coroswitch_m" // likewise, on the scheduler's stack
	Malloc     = "runtime.mallocgc"
	MapLen     = "reflect.maplen"
	MapClone   = "maps.clone"
)

// Functions that the compiler calls for a send. Both pass their channel on to Chansend.
const (
	SendStatement = "runtime.chansend1"
	SendOrDefault = "runtime.selectnbsend" // a select with one send and a default
)

const (
	// WriteBarrier begins the names of the functions that return the garbage collector's buffer.
	WriteBarrier = "runtime.gcWriteBarrier"
	// EarlyFree reuses memory before a Sweep. Programs have it only with an experiment.
	EarlyFree = "runtime.freegc"
	// TimerFunc starts the goroutines of time.AfterFunc.
	TimerFunc = "time.goFunc"
	// MapGroup and Closure are the first fields of the structs that hold a map's elements and a function's variables.
	MapGroup = "ctrl,"
	Closure  = "F,X0"
)

// A Hook is a function without which package races would see races that don't exist.
type Hook struct {
	Name  string
	Words int // of its arguments and results; 0 if it is written in assembly
	// If a program has the function NeededBy, it must have this one. "" means always.
	NeededBy string
}

// Hooks lists what package races checks in each program.
var Hooks = []Hook{
	{Newproc1, 5, ""}, {Goexit, 0, ""}, {Sweep, 2, ""}, {WriteBarrier + "1", 0, ""},
	{Makechan, 3, ""}, {Chansend, 5, ""}, {Chanrecv, 4, ""}, {Closechan, 1, ""}, {Select, 8, "runtime.sellock"},
	{SetTimer, 8, ""}, {RunTimer, 3, ""}, {Semacquire, 5, ""}, {Semrelease, 3, ""},
	{CondWait, 2, "sync.(*Cond).Wait"}, {CondOne, 1, "sync.(*Cond).Signal"}, {CondAll, 1, "sync.(*Cond).Broadcast"},
	{PoolGet, 3, ""}, {PoolPut, 3, ""},
	{CoroStart, 0, "runtime.newcoro"}, {CoroSwitch, 1, "runtime.newcoro"}, {CoroLeave, 1, "runtime.newcoro"},
	{"sync/atomic.CompareAndSwapInt32", 0, ""}, {"sync/atomic.LoadUint32", 0, ""}, {"sync/atomic.StoreUint32", 0, ""},
	{"sync/atomic.AddInt32", 0, ""}, {"sync/atomic.LoadPointer", 0, ""},
}

// IsMalloc reports whether a function is Malloc, or one of its variants for a size class, which the compiler calls
// since Go 1.27. All take a size, a type and a flag.
func IsMalloc(name string) bool {
	return name == Malloc || (strings.HasPrefix(name, Malloc) && strings.Contains(name, "SC"))
}

// A Copy is the work that the runtime does on its caller's memory. An address may be 0.
type Copy struct{ To, From, Size uint32 }

// A Word reads word n from an address.
type Word = func(address uint32, n int) uint32

// CopyBy returns a function that reads the Copy from a call's arguments, or nil if the callee does none.
// A map begins with its length, which stands for the whole map.
func CopyBy(callee string) func(w Word, args uint32) Copy {
	name, ok := strings.CutPrefix(callee, "runtime.")
	switch {
	case !ok:
		return nil
	case strings.HasPrefix(name, "mapaccess"), name == "mapIterStart":
		return func(w Word, a uint32) Copy { return Copy{0, w(a, 1), 8} }
	case strings.HasPrefix(name, "mapassign"), strings.HasPrefix(name, "mapdelete"), name == "mapclear":
		return func(w Word, a uint32) Copy { return Copy{w(a, 1), 0, 8} }
	}
	return copyReaders[name]
}

// sizeOf returns the size of the type in argument n.
func sizeOf(w Word, args uint32, n int) uint32 { return w(w(args, n), 0) }

var copyReaders = map[string]func(w Word, a uint32) Copy{
	"mapIterNext":  func(w Word, a uint32) Copy { return Copy{0, w(w(a, 0), 3), 8} },
	"memmove":      func(w Word, a uint32) Copy { return Copy{w(a, 0), w(a, 1), w(a, 2)} },
	"typedmemmove": func(w Word, a uint32) Copy { return Copy{w(a, 1), w(a, 2), sizeOf(w, a, 0)} },
	"typedslicecopy": func(w Word, a uint32) Copy {
		return Copy{w(a, 1), w(a, 3), sizeOf(w, a, 0) * min(w(a, 2), w(a, 4))}
	},
	"makeslicecopy": func(w Word, a uint32) Copy { return Copy{0, w(a, 3), sizeOf(w, a, 0) * min(w(a, 1), w(a, 2))} },
	"growslice":     func(w Word, a uint32) Copy { return Copy{0, w(a, 0), sizeOf(w, a, 4) * (w(a, 1) - w(a, 3))} },
	// The fourth word of a channel begins with the size of its elements.
	"chansend1":            func(w Word, a uint32) Copy { return Copy{0, w(a, 1), w(w(a, 0), 3) & 0xffff} },
	"convT":                func(w Word, a uint32) Copy { return Copy{0, w(a, 1), sizeOf(w, a, 0)} },
	"convTnoptr":           func(w Word, a uint32) Copy { return Copy{0, w(a, 1), sizeOf(w, a, 0)} },
	"slicebytetostring":    func(w Word, a uint32) Copy { return Copy{0, w(a, 1), w(a, 2)} },
	"memclrHasPointers":    func(w Word, a uint32) Copy { return Copy{w(a, 0), 0, w(a, 1)} },
	"memclrNoHeapPointers": func(w Word, a uint32) Copy { return Copy{w(a, 0), 0, w(a, 1)} },
}

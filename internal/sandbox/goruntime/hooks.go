package goruntime

// This file describes the parts of Go's runtime that package racedetector depends on: the functions that synchronize
// goroutines, and the functions that read or write memory on behalf of their caller.

import "strings"

// Functions that package racedetector watches, named as in stack traces.
const (
	Newproc    = "runtime.newproc"  // implements the go statement
	Newproc1   = "runtime.newproc1" // creates the goroutine for Newproc; runs on the scheduler's stack
	Sweep      = "runtime.gcSweep"  // starts the phase of a garbage collection that frees memory
	Makechan   = "runtime.makechan"
	Chansend   = "runtime.chansend"
	Chanrecv   = "runtime.chanrecv"
	Closechan  = "runtime.closechan"
	Select     = "runtime.selectgo"
	SetTimer   = "runtime.(*timer).modify"
	RunTimer   = "runtime.(*timer).unlockAndRun" // runs on the scheduler's stack
	Semacquire = "runtime.semacquire1"
	Semrelease = "runtime.semrelease1"
	CondWait   = "sync.runtime_notifyListWait"
	CondOne    = "sync.runtime_notifyListNotifyOne"
	CondAll    = "sync.runtime_notifyListNotifyAll"
	PoolGet    = "sync.(*Pool).Get"
	PoolPut    = "sync.(*Pool).Put"
	CoroStart  = "runtime.corostart"    // is the entry point of an iter.Pull coroutine
	CoroSwitch = "runtime.coroswitch"   // switches to or from an iter.Pull coroutine
	CoroLeave  = "runtime.coroswitch_m" // is the part of CoroSwitch that runs on the scheduler's stack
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
	// WriteBarrier is the name prefix of the functions that return space in the garbage collector's write barrier
	// buffer.
	WriteBarrier = "runtime.gcWriteBarrier"
	// MapAssign is the name prefix of the functions that return the address of a map's entry for an assignment.
	MapAssign = "runtime.mapassign"
	// EarlyFree frees memory for reuse without waiting for a Sweep. Programs contain it only if they are built with a
	// GOEXPERIMENT.
	EarlyFree = "runtime.freegc"
	// TimerFunc starts the goroutines of time.AfterFunc.
	TimerFunc = "time.goFunc"
	// The compiler generates structs for a map's elements (MapGroup) and for a closure's variables (Closure). To
	// recognize such a struct, join its field names with commas, and check for one of these prefixes.
	MapGroup = "ctrl,"
	Closure  = "F,X0"
)

// IsWriteBarrier reports whether the compiler calls the named function just before it stores pointers, to tell the
// garbage collector about them. It uses wbMove and wbZero for values that it copies or clears as a whole.
func IsWriteBarrier(name string) bool {
	return strings.HasPrefix(name, WriteBarrier) || name == "runtime.wbMove" || name == "runtime.wbZero"
}

// A Hook is a function that package racedetector must be able to watch, or it would report false positives. Race
// detection is turned off for a program in which a hook is missing, is inlined or has other arguments.
type Hook struct {
	Name  string
	Words int // size of the arguments and results in 8-byte words; 0 for assembly functions
	// NeededBy names another function. The hook is required only in programs that contain that function. If NeededBy
	// is empty, the hook is always required.
	NeededBy string
}

// Hooks lists the hooks in Go's standard library.
var Hooks = []Hook{
	{Name: Newproc1, Words: 5},
	{Name: Goexit},
	{Name: Sweep, Words: 2},
	{Name: WriteBarrier + "1"},
	{Name: Makechan, Words: 3},
	{Name: Chansend, Words: 5},
	{Name: Chanrecv, Words: 4},
	{Name: Closechan, Words: 1},
	{Name: Select, Words: 8, NeededBy: "runtime.sellock"},
	{Name: SetTimer, Words: 8},
	{Name: RunTimer, Words: 3},
	{Name: Semacquire, Words: 5},
	{Name: Semrelease, Words: 3},
	{Name: CondWait, Words: 2, NeededBy: "sync.(*Cond).Wait"},
	{Name: CondOne, Words: 1, NeededBy: "sync.(*Cond).Signal"},
	{Name: CondAll, Words: 1, NeededBy: "sync.(*Cond).Broadcast"},
	{Name: PoolGet, Words: 3},
	{Name: PoolPut, Words: 3},
	{Name: CoroStart, NeededBy: "runtime.newcoro"},
	{Name: CoroSwitch, Words: 1, NeededBy: "runtime.newcoro"},
	{Name: CoroLeave, Words: 1, NeededBy: "runtime.newcoro"},
	{Name: "sync/atomic.CompareAndSwapInt32"},
	{Name: "sync/atomic.LoadUint32"},
	{Name: "sync/atomic.StoreUint32"},
	{Name: "sync/atomic.AddInt32"},
	{Name: "sync/atomic.LoadPointer"},
}

// IsMalloc reports whether the named function allocates heap memory. Since Go 1.27, the compiler calls not only
// runtime.mallocgc, but also variants for particular size classes ("SC"). All take a size, a type and a flag.
func IsMalloc(name string) bool {
	return name == Malloc || (strings.HasPrefix(name, Malloc) && strings.Contains(name, "SC"))
}

// A Copy describes how a runtime function accesses its caller's memory: it reads Size bytes at the address From, and
// writes Size bytes at the address To. From is 0 if there is no read, and To is 0 if there is no write.
type Copy struct{ To, From, Size uint32 }

// A Word reads the program's memory. It returns the low 32 bits of the 8-byte word at address+8*n.
type Word = func(address uint32, n int) uint32

// CopyBy describes the memory accesses of the runtime function named callee. It returns a decoder, which takes the
// address of a call's arguments and computes what that call reads and writes. It returns nil if callee is not known to
// access its caller's memory.
//
// Every map operation counts as an access to the map's first word, which holds its length.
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

// sizeOf returns the size of a Go type. Word n of the call's arguments must point to the type's descriptor, which
// starts with the size.
func sizeOf(w Word, args uint32, n int) uint32 { return w(w(args, n), 0) }

// copyReaders maps the name of a runtime function to the result of CopyBy. In each entry, w(a, n) is word n of the
// function's arguments, so the indexes follow its signature, such as memmove(to, from, n).
var copyReaders = map[string]func(w Word, a uint32) Copy{
	"mapIterNext":  func(w Word, a uint32) Copy { return Copy{0, w(w(a, 0), 3), 8} },
	"memmove":      func(w Word, a uint32) Copy { return Copy{w(a, 0), w(a, 1), w(a, 2)} },
	"typedmemmove": func(w Word, a uint32) Copy { return Copy{w(a, 1), w(a, 2), sizeOf(w, a, 0)} },
	"typedslicecopy": func(w Word, a uint32) Copy {
		return Copy{w(a, 1), w(a, 3), sizeOf(w, a, 0) * min(w(a, 2), w(a, 4))}
	},
	"makeslicecopy": func(w Word, a uint32) Copy { return Copy{0, w(a, 3), sizeOf(w, a, 0) * min(w(a, 1), w(a, 2))} },
	"growslice":     func(w Word, a uint32) Copy { return Copy{0, w(a, 0), sizeOf(w, a, 4) * (w(a, 1) - w(a, 3))} },
	// The low 16 bits of a channel's fourth word hold its element size.
	"chansend1":            func(w Word, a uint32) Copy { return Copy{0, w(a, 1), w(w(a, 0), 3) & 0xffff} },
	"convT":                func(w Word, a uint32) Copy { return Copy{0, w(a, 1), sizeOf(w, a, 0)} },
	"convTnoptr":           func(w Word, a uint32) Copy { return Copy{0, w(a, 1), sizeOf(w, a, 0)} },
	"slicebytetostring":    func(w Word, a uint32) Copy { return Copy{0, w(a, 1), w(a, 2)} },
	"memclrHasPointers":    func(w Word, a uint32) Copy { return Copy{w(a, 0), 0, w(a, 1)} },
	"memclrNoHeapPointers": func(w Word, a uint32) Copy { return Copy{w(a, 0), 0, w(a, 1)} },
}

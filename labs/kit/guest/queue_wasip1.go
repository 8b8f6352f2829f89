package guest

// This file shuffles the run queue of Go's scheduler. On WebAssembly, goroutines run in the order in which they became
// runnable. On other systems, any order is possible, so the tests must expose programs that rely on a fixed order.

import (
	"unsafe"

	"github.com/raftlab/raftlab/labs/kit/sched"
)

//go:linkname runqget runtime.runqget
func runqget(p unsafe.Pointer) (g unsafe.Pointer, inheritTime bool)

//go:linkname runqput runtime.runqput
func runqput(p, g unsafe.Pointer, next bool)

var (
	turning bool // true while raftlabTurn runs, so that its own calls of runqget don't recurse
	looks   int  // counts the scheduler's checks of the run queue; takeStep resets it
)

// raftlabTurn moves a random number of goroutines from the front of the run queue to its end. p is the runtime's
// processor (P). internal/sandbox/host/instrument inserts a call of raftlabTurn before each runqget.
func raftlabTurn(p unsafe.Pointer) {
	if turning {
		return
	}
	looks++
	turning = true
	for sched.Overtaken() {
		g, _ := runqget(p)
		if g == nil {
			break
		}
		runqput(p, g, false)
	}
	turning = false
}

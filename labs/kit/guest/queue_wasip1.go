package guest

import (
	"unsafe"

	"github.com/raftlab/raftlab/labs/kit/sched"
)

// On wasm, Go's scheduler runs goroutines in the order in which they became runnable. On other
// systems, any order is possible, and programs must not rely on one.

//go:linkname runqget runtime.runqget
func runqget(p unsafe.Pointer) (g unsafe.Pointer, inheritTime bool)

//go:linkname runqput runtime.runqput
func runqput(p, g unsafe.Pointer, next bool)

var (
	turning bool // raftlabTurn itself calls runqget
	looks   int  // how often the scheduler has looked into the run queue
)

// raftlabTurn moves goroutines to the end of the run queue of p, if the seed decides so.
// grader/internal/sandbox/host/instrument adds a call of it before each runqget.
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

//go:build js

package host

import (
	"slices"
	"unsafe"
)

//go:wasmimport raftlab_engine peek
//go:noescape
func enginePeek(inst int32, address, n uint32, to unsafe.Pointer) int32

//go:wasmimport raftlab_engine stack
func engineStack(inst int32) uint32

func (in *jsInstance) stackPointer() uint32 { return engineStack(in.id) }

// running is the instance whose code runs. JavaScript has one thread, and an export has no receiver.
var running *jsInstance

// jsProbe passes a probe on. It returns 0 if nobody expects one.
//
//go:wasmexport raftlab_probe
func jsProbe(number int32, goroutine, sp uint32) int32 {
	if running.p.probe == nil {
		return 0
	}
	running.p.probe(running, int(number), goroutine, sp)
	return 1
}

// Read implements Memory. It borrows the log, which is unused while the program runs.
func (in *jsInstance) Read(address, n uint32) []byte {
	in.log = slices.Grow(in.log[:0], int(n))[:n]
	if n == 0 || enginePeek(in.id, address, n, unsafe.Pointer(&in.log[0])) == 0 {
		return nil
	}
	return in.log
}

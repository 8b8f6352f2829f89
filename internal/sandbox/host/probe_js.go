//go:build js

package host

// This file connects probes, the calls to the host that package instrument inserts, to the JavaScript engine.
// engine_js.mjs calls jsProbe at each probe, and implements the two imported functions.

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

// running is the instance that is currently executing. jsProbe needs a global variable, because an exported function
// has no receiver. This is safe, because JavaScript has only one thread.
var running *jsInstance

// jsProbe calls the Probe callback of the running instance and returns 1. It returns 0 if there is no callback.
//
//go:wasmexport raftlab_probe
func jsProbe(number int32, goroutine, sp uint32) int32 {
	if running.p.probe == nil {
		return 0
	}
	running.p.probe(running, int(number), goroutine, sp)
	return 1
}

// Read implements Memory. It borrows in.log as a buffer, because nothing else uses that field while the program runs.
func (in *jsInstance) Read(address, n uint32) []byte {
	in.log = slices.Grow(in.log[:0], int(n))[:n]
	if n == 0 || enginePeek(in.id, address, n, unsafe.Pointer(&in.log[0])) == 0 {
		return nil
	}
	return in.log
}

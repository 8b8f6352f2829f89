package sched

import "unsafe"

// Tracking reports whether this build records which locks are held. The list of held locks needs no synchronization,
// because a WebAssembly module has one thread.
const Tracking = true

// CallerPC returns the return address of the function whose first argument or receiver is at arg.
// That function must not be inlined.
//
// On wasm, Go passes all arguments on the stack, after the return address. runtime.Callers would
// take fifty times longer at every lock operation. If the address is ever wrong, only the line of
// a held lock is missing.
func CallerPC(arg unsafe.Pointer) uintptr {
	return *(*uintptr)(unsafe.Pointer(uintptr(arg) - 8))
}

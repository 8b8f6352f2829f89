package sched

import "unsafe"

// Tracking reports whether this build records which locks are held. The list of held locks needs no synchronization,
// because a WebAssembly module has one thread.
const Tracking = true

// CallerPC returns the return address of the function whose first argument or receiver is at arg.
// That function must not be inlined.
//
// On wasm, Go passes all arguments on the stack, directly after the 8-byte return address. Reading the address there is
// fifty times faster than runtime.Callers, which matters because every Lock needs it. A wrong address is harmless:
// reports would only lack the line at which a lock was acquired.
func CallerPC(arg unsafe.Pointer) uintptr {
	return *(*uintptr)(unsafe.Pointer(uintptr(arg) - 8))
}

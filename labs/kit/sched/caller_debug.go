//go:build raftlabdebug && !wasip1
// +build raftlabdebug,!wasip1

package sched

import "unsafe"

// Tracking tells whether held locks are recorded. A debugged server needs them to hold the same goroutines as in
// the sandbox.
const Tracking = true

// CallerPC returns 0, because the debugger shows who holds a lock.
func CallerPC(arg unsafe.Pointer) uintptr { return 0 }

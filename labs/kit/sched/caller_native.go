//go:build !wasip1 && !raftlabdebug
// +build !wasip1,!raftlabdebug

package sched

import "unsafe"

// Tracking reports whether this build records which locks are held.
const Tracking = false

// CallerPC returns 0. Only the WebAssembly build records where a lock was acquired.
func CallerPC(arg unsafe.Pointer) uintptr { return 0 }

//go:build raftlabdebug && !wasip1
// +build raftlabdebug,!wasip1

package sched

import "unsafe"

// Tracking reports whether this build records which locks are held. The debugger's build must do so, because held
// locks decide where goroutines can be paused, and the pauses must be the same as in the sandbox.
const Tracking = true

// CallerPC returns 0. This build doesn't record where a lock was acquired, because the debugger shows the stacks.
func CallerPC(arg unsafe.Pointer) uintptr { return 0 }

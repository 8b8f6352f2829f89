//go:build raftlabdebug && !wasip1
// +build raftlabdebug,!wasip1

package sched

import "unsafe"

// Tracking reports whether this build records which locks are held. The kit pauses goroutines only outside of critical
// sections. So the debugger's build must track locks, to repeat the pauses of the original run.
const Tracking = true

// CallerPC returns 0. This build doesn't record where a lock was acquired, because the debugger shows the stacks.
func CallerPC(arg unsafe.Pointer) uintptr { return 0 }

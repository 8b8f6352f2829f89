//go:build !wasip1 && !raftlabdebug
// +build !wasip1,!raftlabdebug

package sched

import "unsafe"

// Tracking tells whether held locks are recorded.
const Tracking = false

// CallerPC returns 0, because held locks are only recorded in modules.
func CallerPC(arg unsafe.Pointer) uintptr { return 0 }

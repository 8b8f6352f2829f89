package sched

// LockPoint is an old name of Point, which earlier releases exported.
func LockPoint() { Point() }

// Spins is never called, and remains only because earlier releases exported it. Use the hook Busy instead.
var Spins = func() {}

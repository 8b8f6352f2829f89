package sched

// LockPoint is an old name of Point, which earlier releases exported.
func LockPoint() { Point() }

// Spins is never called. Busy replaces it.
var Spins = func() {}

package sched

// This file keeps names that earlier releases exported.

// LockPoint is an old name of Point.
func LockPoint() { Point() }

// Spins is never called. Busy replaces it.
var Spins = func() {}

// Package sync replaces the standard package sync in a student's files. Its locks behave like the standard ones, with
// two additions from package sched. Each lock operation may let another goroutine run first, which exposes concurrency
// bugs. Each lock also records where it was acquired, so that the grader can explain a deadlock.
//
// The package must export exactly the same names as the standard package.
//
// lock.go wraps the standard locks. Each call of sched.Point may let other goroutines run. The methods that acquire a
// lock must not be inlined, because sched.CallerPC reads their return address.
package sync

// Package sched makes goroutines interleave as they would on a real machine.
//
// A module has one thread, and its goroutines would run until they block. So at lock operations,
// calls, handlers and saves, sched lets other goroutines run first, or sleeps. The seed of the
// simulation decides. It also lists the locks that are held, for messages about deadlocks,
// and lets time pass in busy loops.
//
// It must not use random numbers from math/rand, because the student's code would notice.
package sched

//go:build !wasip1
// +build !wasip1

package sched

// Turn counts one iteration of the loop, and sleeps if the loop ran for too long without blocking. It must not be
// inlined into the student's code, where Go's race detector would see its accesses to l.
//
//go:noinline
func (l *Loop) Turn() {
	if l.left--; l.left < 0 {
		l.look()
	}
}

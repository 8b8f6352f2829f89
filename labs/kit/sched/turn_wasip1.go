package sched

// Turn counts one iteration of the loop, and sleeps if the loop ran for too long without blocking.
func (l *Loop) Turn() {
	if l.left--; l.left < 0 {
		l.look()
	}
}

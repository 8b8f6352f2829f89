// Package missingunlock finds a return that leaves a lock locked.
//
// The next goroutine that needs the lock waits forever. Your server becomes silent,
// often long after the return that caused it.
//
//	rf.mu.Lock()
//	if args.Term < rf.currentTerm {
//		return // rf.mu is still held
//	}
//	rf.mu.Unlock()
//
// Write defer rf.mu.Unlock() after Lock, or unlock before each return.
//
// A function that never unlocks is not reported, because its purpose may be to lock.
package missingunlock

// Package lock computes the mutexes that a function holds at each point.
//
// [Analyzer] lists a package's functions in a [Result]. [Result.Walk] follows the control flow of one function, and
// passes each node to a visitor together with the [State] of the locks. The state distinguishes mutexes that are held
// on every path from mutexes that are held on some path. The checks decide which states are mistakes.
//
// A mutex is identified by its source text, such as "rf.mu". The read lock of a sync.RWMutex counts as a separate
// mutex, "rf.mu (read)". The analysis also recognizes helper methods that lock or unlock for their caller:
//
//	func (rf *Raft) lock() { rf.mu.Lock() }
package lock

// Package busyloop finds a loop that can run forever without waiting.
//
// Such a loop uses a whole CPU core. In the simulation, time stands still while it
// runs, so whatever it is looking for never happens. Locking a mutex doesn't count as
// waiting.
//
//	for !rf.killed() {
//		rf.mu.Lock()
//		if rf.state != Leader {
//			rf.mu.Unlock()
//			continue // starts again immediately
//		}
//		rf.mu.Unlock()
//		time.Sleep(heartbeat)
//	}
//
// Wait in every iteration: sleep, receive from a channel, or Wait for a condition.
//
// A loop that works towards its own end is not reported, such as one that changes a
// variable in its condition.
package busyloop

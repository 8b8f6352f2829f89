// Package timeafter finds a time.After that never fires, or is created thousands of
// times per second.
//
// Each call of time.After creates a new timer. If the select has a default case, or
// another timer that fires sooner, each iteration of the loop creates a new timer, and
// none of them ever fires. And a loop that waits for less than a millisecond mostly
// creates timers.
//
//	for {
//		select {
//		case <-time.After(300 * time.Millisecond): // never: the default comes first
//			rf.startElection()
//		default:
//		}
//	}
//
// Create one timer before the loop and Reset it. Or remember the time of the last
// heartbeat, and check it after a fixed sleep.
package timeafter

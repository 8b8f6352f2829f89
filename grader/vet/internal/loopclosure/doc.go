// Package loopclosure finds a goroutine that uses a loop variable, in a module whose
// go.mod asks for a Go version before 1.22.
//
// In these versions, all iterations of a loop share one variable. When the goroutines
// run, the loop has often ended, so all of them see the last value. Then all your
// vote requests go to the same server.
//
//	for peer := range rf.peers {
//		go func() {
//			rf.sendRequestVote(peer, args, reply) // which peer?
//		}()
//	}
//
// Copy the variable inside the loop, or write go 1.22 or later in go.mod:
//
//	for peer := range rf.peers {
//		peer := peer
//		go func() { ... }()
//	}
package loopclosure

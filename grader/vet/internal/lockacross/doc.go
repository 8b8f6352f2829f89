// Package lockacross finds a lock that is held during an RPC or a send on a
// channel.
//
// While a server holds its lock and waits for a reply, it can't answer anyone. If
// two servers call each other, both wait forever. If the other server is down, yours
// is silent for seconds. A send on a channel waits until someone reads from it. If
// the reader needs the lock too, both are stuck. That happens on applyCh, because
// the service calls Snapshot.
//
//	rf.mu.Lock()
//	ok := rf.peers[i].Call("Raft.RequestVote", args, reply) // rf.mu is held
//	rf.mu.Unlock()
//
// Prepare the arguments while you hold the lock. Unlock, make the call, and lock
// again. Then check that your term and role are still the same. For applyCh, copy
// the entries, unlock, and send them.
//
// A send that can't wait is not reported: one in a select with another case, or on
// a buffered channel made in this package.
package lockacross

// Package staleterm finds state that changes after an RPC without a check that the
// term is still the same.
//
// While you wait for a reply, your server may lose the election, become a follower,
// or even become leader again. If you then count the old reply, you can get a leader
// without a majority, or a matchIndex for entries that no longer exist.
//
//	if rf.sendAppendEntries(i, args, reply) {
//		rf.mu.Lock()
//		rf.matchIndex[i] = args.PrevLogIndex + len(args.Entries) // in which term?
//		rf.mu.Unlock()
//	}
//
// After you lock again, compare the current term with the term in the arguments.
// Ignore the reply if they differ:
//
//	if rf.currentTerm != args.Term { return }
//
// Checking reply.Term > rf.currentTerm is necessary too, but it doesn't replace this.
package staleterm

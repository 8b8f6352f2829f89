// Package replyreuse finds a reply variable that several calls share.
//
// A used reply still contains the old answer. Fields that are zero are not sent, so
// decoding leaves them as they were, and a refused vote looks granted. If calls run
// in parallel, they also overwrite each other's answers.
//
//	reply := RequestVoteReply{}
//	for i := range rf.peers {
//		go func() { rf.sendRequestVote(i, &args, &reply) }() // one reply for all
//	}
//
// Create a new reply for each call, inside the loop or the goroutine.
package replyreuse

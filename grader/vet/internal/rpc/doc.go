// Package rpc finds the RPCs in a student's package, with their arguments and replies.
//
// A direct RPC calls the method ClientEnd.Call of labrpc, the RPC library of MIT's labs. A wrapper is a function that
// passes two of its parameters to an RPC as the arguments and the reply:
//
//	func (rf *Raft) sendRequestVote(peer int, args *Args, reply *Reply) bool {
//		return rf.peers[peer].Call("Raft.RequestVote", args, reply)
//	}
//
// A function that makes an RPC and returns the reply is a wrapper as well, whether or not it is generic:
//
//	func (rf *Raft) call[R any](peer int, method string, args any) (reply R, ok bool) {
//		ok = rf.peers[peer].Call(method, args, &reply)
//		return reply, ok
//	}
//
// A call of a wrapper counts as an RPC too. The checks that use this package decide which RPCs are mistakes.
package rpc

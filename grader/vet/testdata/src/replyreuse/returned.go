package replyreuse

import "labrpc"

func ask[R any](end *labrpc.ClientEnd, args any) (reply R, ok bool) {
	ok = end.Call("Raft.X", args, &reply)
	return reply, ok
}

// A helper that returns the reply makes a new one for each call.
func askUntilGranted(end *labrpc.ClientEnd) {
	type vote struct{ Granted bool }
	var reply vote
	for ; !reply.Granted; reply, _ = ask[vote](end, 1) {
	}
}

package staleterm

// The helpers in this file return the reply.

import (
	"errors"
	"time"
)

func (rf *Raft) call[R any](peer int, args any) (*R, bool) {
	reply := new(R)
	ok := rf.peers[peer].Call("Raft.X", args, reply)
	return reply, ok
}

func (rf *Raft) afterGenericMethod(peer int, args *Args) {
	reply, ok := rf.call[Reply](peer, args)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if !ok {
		rf.matchIndex[peer] = 0
		return
	}
	if reply.Term > rf.term {
		rf.term = reply.Term
		return
	}
	rf.matchIndex[peer] = args.Prev // want `rf.matchIndex is changed after the RPC`
}

func (rf *Raft) checkedAfterGenericMethod(peer int, args *Args) {
	reply, ok := rf.call[Reply](peer, args)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if ok && reply.OK && rf.term == args.Term {
		rf.matchIndex[peer] = args.Prev
	}
}

// This helper wraps another one, builds the arguments itself, and only steps down for a newer term.
func (rf *Raft) ask(peer, term int) *Reply {
	reply, ok := rf.call[Reply](peer, &Args{Term: term})
	if !ok {
		return nil
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if reply.Term > rf.term {
		rf.term = reply.Term
	}
	return reply
}

func (rf *Raft) afterNilForNoReply(peer, term int) {
	var reply = rf.ask(peer, term)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if reply == nil {
		rf.matchIndex[peer] = 0
	}
	if reply != nil {
		rf.leader = true // want `rf.leader is changed after the RPC`
	}
}

func callWithTimeout[R any](rf *Raft, peer int, args any) (R, error) {
	replies := make(chan R, 1)
	go func() {
		var r R
		if rf.peers[peer].Call("Raft.X", args, &r) {
			replies <- r
		}
	}()
	select {
	case r := <-replies:
		return r, nil
	case <-time.After(time.Second):
		return *new(R), errors.New("timeout")
	}
}

func (rf *Raft) afterErrorForNoReply(peer int, args *Args) {
	reply, err := callWithTimeout[Reply](rf, peer, args)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if err != nil {
		rf.matchIndex[peer] = 0
	}
	if err == nil && reply.OK {
		rf.leader = true // want `rf.leader is changed after the RPC`
	}
}

// This helper drops a stale reply, and its caller holds the lock from then on.
func (rf *Raft) callUnlocked(peer int, args *Args) (reply Reply, ok bool) {
	rf.mu.Unlock()
	ok = rf.send(peer, args, &reply)
	rf.mu.Lock()
	return reply, ok && rf.term == args.Term
}

func (rf *Raft) checkedByTheHelper(peer int, args *Args) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if reply, ok := rf.callUnlocked(peer, args); ok && reply.OK {
		rf.matchIndex[peer] = args.Prev
	}
}

func (rf *Raft) passedOn(peer, term int, isCurrent func(*Reply) bool) {
	if isCurrent(rf.ask(peer, term)) {
		rf.leader = true
	}
}

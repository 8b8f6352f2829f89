package staleterm

import (
	"labrpc"
	"sync"
)

type Args struct{ Term, Prev int }
type Reply struct {
	Term int
	OK   bool
}

type Raft struct {
	mu         sync.Mutex
	peers      []*labrpc.ClientEnd
	term       int
	leader     bool
	matchIndex []int
	online     []bool
}

func (rf *Raft) send(peer int, args *Args, reply *Reply) bool {
	return rf.peers[peer].Call("Raft.X", args, reply)
}

func (rf *Raft) counted(peer int, args *Args) {
	reply := &Reply{}
	if !rf.send(peer, args, reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if reply.Term > rf.term {
		rf.term = reply.Term
		rf.leader = false
		return
	}
	rf.matchIndex[peer] = args.Prev // want `rf.matchIndex is changed after the RPC at line [0-9]+`
}

// What an answer says is of its term, also if no answer says something.
func (rf *Raft) countedDown(peer int, args *Args) {
	reply := &Reply{}
	ok := rf.send(peer, args, reply)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if !ok {
		rf.matchIndex[peer] = 0
		return
	}
	rf.matchIndex[peer] = args.Prev // want `rf.matchIndex is changed after the RPC at line [0-9]+`
}

func (rf *Raft) becomeLeader() { rf.leader = true }

func (rf *Raft) elected(args *Args) {
	votes := 0
	for i := range rf.peers {
		go func() {
			var reply Reply
			if rf.send(i, args, &reply) && reply.OK {
				rf.mu.Lock()
				defer rf.mu.Unlock()
				if votes++; votes > len(rf.peers)/2 {
					rf.becomeLeader() // want `rf.leader is changed in becomeLeader after the RPC at line [0-9]+`
				}
			}
		}()
	}
}

// What follows is right.

// Whether a peer answers belongs to no term.
func (rf *Raft) answered(peer int, args *Args) {
	reply := &Reply{}
	ok := rf.send(peer, args, reply)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if !ok {
		rf.online[peer] = false
		return
	}
	rf.online[peer] = true
	if rf.term != args.Term {
		return
	}
	rf.matchIndex[peer] = args.Prev
}

func (rf *Raft) checked(peer int, args *Args) {
	reply := &Reply{}
	if !rf.send(peer, args, reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if reply.Term > rf.term {
		rf.term = reply.Term
		return
	}
	if rf.term != args.Term || !rf.leader {
		return
	}
	rf.matchIndex[peer] = args.Prev
}

func (rf *Raft) checkedElsewhere(peer int, args *Args) {
	reply := &Reply{}
	if rf.send(peer, args, reply) {
		rf.handle(peer, args, reply)
	}
}

func (rf *Raft) stepDown(term int) {
	if term > rf.term {
		rf.term = term
		rf.leader = false
	}
}

func (rf *Raft) handle(peer int, args *Args, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.stepDown(reply.Term)
	if rf.term == args.Term {
		rf.matchIndex[peer] = args.Prev
	}
}

// behind steps down if a term is newer. Its caller still has to look at the term of
// the call.
func (rf *Raft) behind(term int) bool {
	if term <= rf.term {
		return false
	}
	rf.term, rf.leader = term, false
	return true
}

func (rf *Raft) steppedDownByHelper(peer int, args *Args) {
	reply := &Reply{}
	if !rf.send(peer, args, reply) || rf.behind(reply.Term) || rf.term != args.Term {
		return
	}
	rf.matchIndex[peer] = args.Prev
}

func (rf *Raft) byCase(peer int, args *Args) {
	reply := &Reply{}
	if !rf.send(peer, args, reply) {
		return
	}
	switch {
	case reply.Term > rf.term:
		rf.term, rf.leader = reply.Term, false
	case rf.term == args.Term:
		rf.matchIndex[peer] = args.Prev
	}
}

func (rf *Raft) helperIsNotEnough(peer int, args *Args) {
	reply := &Reply{}
	if !rf.send(peer, args, reply) {
		return
	}
	if rf.behind(reply.Term) {
		return
	}
	rf.matchIndex[peer] = args.Prev // want `rf.matchIndex is changed after the RPC at line [0-9]+`
}

type Persister struct {
	mu    sync.Mutex
	state []byte
}

func (ps *Persister) Save(state []byte) { ps.state = state }

func (rf *Raft) savesFirst(ps *Persister, peer int, args *Args) {
	reply := &Reply{}
	if !rf.send(peer, args, reply) {
		return
	}
	defer ps.Save(nil)
	if rf.term == args.Term {
		rf.matchIndex[peer] = args.Prev
	}
}

// A copy of the term is a term, whatever its name.
func (rf *Raft) copies(peer int) {
	t, votes := rf.term, 1
	go func() {
		var r Reply
		if rf.send(peer, &Args{Term: t}, &r) && rf.term == t {
			rf.leader = votes > 1
		}
	}()
	go func(mine int) {
		var r Reply
		if rf.send(peer, &Args{Term: mine}, &r) && rf.term == mine {
			rf.leader = true
		}
	}(t)
	go rf.copyInParameter(peer, t)
}

func (rf *Raft) GetState() (int, bool) { return rf.term, rf.leader }

func (rf *Raft) copyInParameter(peer, then int) {
	var r Reply
	rf.send(peer, &Args{Term: then}, &r)
	if now, _ := rf.GetState(); now == then {
		rf.matchIndex[peer]++
	}
}

func (rf *Raft) copyOfTheReply(peer int, args *Args) {
	var r Reply
	rf.send(peer, args, &r)
	if t := r.Term; t > rf.term {
		return
	}
	rf.matchIndex[peer]++ // want `rf.matchIndex is changed after the RPC`
}

func larger(a, b int) int {
	if a > b {
		return a
	}
	return b
}

func (rf *Raft) isBehind(t int) bool { return t > rf.term }

func (rf *Raft) receive(args *Args) {
	if rf.isBehind(args.Term) {
		rf.term = larger(rf.term, args.Term)
	}
}

// These helpers compare terms for receive, but not here.
func (rf *Raft) sharedHelpers(peer int, args *Args) {
	var r Reply
	rf.send(peer, args, &r)
	theirs := r.Term
	if rf.isBehind(theirs) {
		return
	}
	match := larger(rf.matchIndex[peer], args.Prev)
	rf.matchIndex[peer] = match // want `rf.matchIndex is changed after the RPC`
}

// A request of PreVote has the next term.
func (rf *Raft) preVote(peer int, args *Args) {
	reply := &Reply{}
	ok := rf.send(peer, args, reply)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if ok && rf.term+1 == args.Term {
		rf.leader = false
	}
}

// The check can't tell which field is the term, so it says nothing.
func (rf *Raft) otherWordForTerm(peer int, epoch func() int) {
	type message struct{ Epoch int }
	args, reply := &message{epoch()}, &message{}
	ok := rf.peers[peer].Call("Raft.X", args, reply)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if ok && epoch() == args.Epoch {
		rf.leader = true
	}
}

// The term may be in a header that all messages share.
func (rf *Raft) termInHeader(peer int) {
	type Header struct{ Term int }
	type message struct{ Header }
	args, reply := &message{}, &message{}
	ok := rf.peers[peer].Call("Raft.X", args, reply)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if ok {
		rf.leader = true // want `rf.leader is changed after the RPC`
	}
}

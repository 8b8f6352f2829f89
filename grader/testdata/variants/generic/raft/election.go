package raft

import (
	"cmp"
	"slices"
	"sync"
	"time"
)

// RequestVoteArgs asks for a vote.
type RequestVoteArgs struct {
	Term         int
	CandidateID  int
	LastLogIndex int
	LastLogTerm  int
}

// RequestVoteReply is the voter's answer.
type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}

// RequestVote handles a candidate's request.
func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observe(args.Term)
	reply.Term = rf.currentTerm

	last := rf.log.last()
	isUpToDate := cmp.Or(cmp.Compare(args.LastLogTerm, rf.log.term(last)), cmp.Compare(args.LastLogIndex, last)) >= 0
	isFree := rf.votedFor == -1 || rf.votedFor == args.CandidateID
	if args.Term == rf.currentTerm && isUpToDate && isFree {
		rf.votedFor = args.CandidateID
		rf.persist()
		rf.resetDeadline()
		reply.VoteGranted = true
	}
}

func (rf *Raft) ticker() {
	for !rf.killed() {
		rf.mu.Lock()
		if rf.state == leader {
			rf.resetDeadline()
		} else if time.Now().After(rf.deadline) {
			rf.state = candidate
			rf.currentTerm++
			rf.votedFor = rf.me
			rf.persist()
			rf.resetDeadline()
			last := rf.log.last()
			go rf.campaign(&RequestVoteArgs{rf.currentTerm, rf.me, last, rf.log.term(last)})
		}
		rf.mu.Unlock()
		time.Sleep(tickInterval)
	}
}

// campaign asks all servers for their votes, and returns when each request has ended.
func (rf *Raft) campaign(args *RequestVoteArgs) {
	votes := 0 // protected by rf.mu
	count := func() {
		rf.mu.Lock()
		defer rf.mu.Unlock()
		if rf.state != candidate || rf.currentTerm != args.Term {
			return
		}
		votes++
		if votes > len(rf.peers)/2 {
			rf.becomeLeader()
		}
	}

	count() // the candidate's own vote
	var wg sync.WaitGroup
	for peer := range rf.others() {
		wg.Go(func() {
			reply, ok := rf.call[RequestVoteReply](peer, "Raft.RequestVote", args)
			if !ok {
				return
			}
			rf.mu.Lock()
			rf.observe(reply.Term)
			rf.mu.Unlock()
			if reply.VoteGranted {
				count()
			}
		})
	}
	wg.Wait()
}

func (rf *Raft) becomeLeader() {
	rf.state = leader
	rf.nextIndex = slices.Repeat([]int{rf.log.last() + 1}, len(rf.peers))
	rf.matchIndex = make([]int, len(rf.peers))
	rf.sentIndex = make([]int, len(rf.peers))
	rf.sentAt = make([]time.Time, len(rf.peers))
	go rf.lead(rf.currentTerm)
}

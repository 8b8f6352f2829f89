package raft

import (
	"slices"
	"time"
)

type RequestVoteArgs struct {
	Term         int
	CandidateId  int
	LastLogIndex int
	LastLogTerm  int
}

type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}

func onRequestVote(s state, args RequestVoteArgs, deadline time.Time) (state, RequestVoteReply) {
	s = s.observe(args.Term)
	refusal := RequestVoteReply{Term: s.currentTerm}
	if args.Term < s.currentTerm {
		return s, refusal
	}
	if s.votedFor != nobody && s.votedFor != args.CandidateId {
		return s, refusal
	}
	if !upToDate(args, s.lastLogIndex(), s.lastLogTerm()) {
		return s, refusal
	}
	next := s.withVote(args.CandidateId).withDeadline(deadline)
	return next, RequestVoteReply{Term: next.currentTerm, VoteGranted: true}
}

// upToDate reports whether the candidate's log is at least as new as the voter's (§5.4.1).
func upToDate(args RequestVoteArgs, lastLogIndex, lastLogTerm int) bool {
	if args.LastLogTerm != lastLogTerm {
		return args.LastLogTerm > lastLogTerm
	}
	return args.LastLogIndex >= lastLogIndex
}

func (s state) withVote(candidateId int) state {
	s.votedFor = candidateId
	s.dirty = true
	return s
}

func (s state) campaign(now time.Time) (state, []message) {
	s.currentTerm++
	s.role = candidate
	s.votes = 1
	s = s.withVote(s.me)
	if s.isMajority(s.votes) {
		return s.asLeader(now).replicate(now)
	}
	args := RequestVoteArgs{
		Term:         s.currentTerm,
		CandidateId:  s.me,
		LastLogIndex: s.lastLogIndex(),
		LastLogTerm:  s.lastLogTerm(),
	}
	var out []message
	for peer := range s.servers {
		if peer != s.me {
			out = append(out, message{to: peer, args: args})
		}
	}
	return s, out
}

func (s state) onVoteReply(args RequestVoteArgs, reply RequestVoteReply, now time.Time) (state, []message) {
	s = s.observe(reply.Term)
	if s.role != candidate || args.Term != s.currentTerm || !reply.VoteGranted {
		return s, nil
	}
	s.votes++
	if !s.isMajority(s.votes) {
		return s, nil
	}
	return s.asLeader(now).replicate(now)
}

func (s state) asLeader(now time.Time) state {
	next := s
	next.role = leader
	next.nextIndex = slices.Repeat([]int{s.lastLogIndex() + 1}, s.servers)
	next.matchIndex = make([]int, s.servers)
	next.heartbeatDue = now
	return next
}

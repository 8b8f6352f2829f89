package coreraft

// This file translates between the messages of package raft (the core) and the RPCs in Figures 2 and 13 of the paper.
// The additional field Round carries raft.Message.Round, a number that a follower copies into its reply.

import "github.com/raftlab/raftlab/raft"

// Entry is an entry of the log, as it is sent and saved.
type Entry struct {
	Term    int
	Command interface{}
}

// RequestVoteArgs contains the arguments of RequestVote.
type RequestVoteArgs struct {
	Term         int
	CandidateId  int
	LastLogIndex int
	LastLogTerm  int
}

// RequestVoteReply is the reply to RequestVote. In this and the other replies, a Term of 0 means that the receiver
// ignored the request, for example because it was killed.
type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}

// AppendEntriesArgs contains the arguments of AppendEntries. A heartbeat has no entries.
type AppendEntriesArgs struct {
	Term         int
	LeaderId     int
	PrevLogIndex int
	PrevLogTerm  int
	Entries      []Entry
	LeaderCommit int
	Round        int
}

// AppendEntriesReply is the reply to AppendEntries. On success, the logs match up to Index. Otherwise Index is the
// rejected PrevLogIndex, and HintIndex and HintTerm identify an entry at which the logs may match.
type AppendEntriesReply struct {
	Term      int
	Success   bool
	Index     int
	HintIndex int
	HintTerm  int
	Round     int
}

// InstallSnapshotArgs contains the arguments of InstallSnapshot. If Done is set, Data is the whole snapshot. Otherwise
// Data is empty, and the message is a heartbeat to a follower that has not acknowledged the snapshot yet.
type InstallSnapshotArgs struct {
	Term              int
	LeaderId          int
	LastIncludedIndex int
	LastIncludedTerm  int
	Offset            int
	Data              []byte
	Done              bool
	Round             int
}

// InstallSnapshotReply reports how much of the snapshot the follower received.
type InstallSnapshotReply struct {
	Term              int
	LastIncludedIndex int
	LastIncludedTerm  int
	Offset            int
	Done              bool
	Round             int
}

// RequestVote handles the RPC.
func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	m := rf.step(raft.Message{
		Kind: raft.RequestVote, From: id(args.CandidateId), Term: uint64(args.Term),
		Index: uint64(args.LastLogIndex), LogTerm: uint64(args.LastLogTerm),
	})
	*reply = RequestVoteReply{Term: int(m.Term), VoteGranted: m.Term > 0 && !m.Reject}
}

// AppendEntries handles the RPC.
func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	m := rf.step(raft.Message{
		Kind: raft.AppendEntries, From: id(args.LeaderId), Term: uint64(args.Term),
		Index: uint64(args.PrevLogIndex), LogTerm: uint64(args.PrevLogTerm),
		Commit: uint64(args.LeaderCommit), Round: uint64(args.Round),
	}, args.Entries...)
	*reply = AppendEntriesReply{
		Term: int(m.Term), Success: m.Term > 0 && !m.Reject, Index: int(m.Index),
		HintIndex: int(m.HintIndex), HintTerm: int(m.HintTerm), Round: int(m.Round),
	}
}

// InstallSnapshot handles the RPC.
func (rf *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *InstallSnapshotReply) {
	m := rf.step(raft.Message{
		Kind: raft.InstallSnapshot, From: id(args.LeaderId), Term: uint64(args.Term),
		Index: uint64(args.LastIncludedIndex), LogTerm: uint64(args.LastIncludedTerm),
		Members: members(len(rf.peers)),
		Offset:  uint64(args.Offset), Data: args.Data, Done: args.Done, Round: uint64(args.Round),
	})
	*reply = InstallSnapshotReply{
		Term: int(m.Term), LastIncludedIndex: int(m.Index), LastIncludedTerm: int(m.LogTerm),
		Offset: int(m.Offset), Done: m.Done, Round: int(m.Round),
	}
}

// send sends a message of the core as an RPC, and passes the reply to the core. It does not retry a failed RPC, because
// the core has its own timeouts for lost messages.
func (rf *Raft) send(m *raft.Message) {
	switch m.Kind {
	case raft.RequestVote:
		args := &RequestVoteArgs{int(m.Term), rf.me, int(m.Index), int(m.LogTerm)}
		reply := &RequestVoteReply{}
		go rf.call(m.To, "Raft.RequestVote", args, reply, func() raft.Message {
			return raft.Message{
				Kind: raft.RequestVoteReply, Term: uint64(reply.Term), Reject: !reply.VoteGranted,
			}
		})
	case raft.AppendEntries:
		args := &AppendEntriesArgs{
			int(m.Term), rf.me, int(m.Index), int(m.LogTerm), rf.entries(m.Entries), int(m.Commit), int(m.Round),
		}
		reply := &AppendEntriesReply{}
		go rf.call(m.To, "Raft.AppendEntries", args, reply, func() raft.Message {
			return raft.Message{
				Kind: raft.AppendEntriesReply, Term: uint64(reply.Term), Reject: !reply.Success,
				Index: uint64(reply.Index), HintIndex: uint64(reply.HintIndex), HintTerm: uint64(reply.HintTerm),
				Round: uint64(reply.Round),
			}
		})
	case raft.InstallSnapshot:
		args := &InstallSnapshotArgs{
			int(m.Term), rf.me, int(m.Index), int(m.LogTerm), int(m.Offset), m.Data, m.Done, int(m.Round),
		}
		reply := &InstallSnapshotReply{}
		go rf.call(m.To, "Raft.InstallSnapshot", args, reply, func() raft.Message {
			return raft.Message{
				Kind: raft.InstallSnapshotReply, Term: uint64(reply.Term),
				Index: uint64(reply.LastIncludedIndex), LogTerm: uint64(reply.LastIncludedTerm),
				Offset: uint64(reply.Offset), Done: reply.Done, Round: uint64(reply.Round),
			}
		})
	default:
		panic("coreraft: the core sends a " + m.Kind.String() + ", which is switched off")
	}
}

// call makes an RPC, converts the reply to a raft.Message with the callback `answer`, and passes it to the core.
func (rf *Raft) call(to raft.ID, method string, args, reply interface{}, answer func() raft.Message) {
	if !rf.peers[server(to)].Call(method, args, reply) {
		return
	}
	if m := answer(); m.Term > 0 {
		m.From = to
		rf.step(m)
	}
}

// entries converts the core's entries, which have no data, to entries that include their commands.
func (rf *Raft) entries(list []raft.Entry) []Entry {
	out := make([]Entry, len(list))
	for i, e := range list {
		out[i] = Entry{int(e.Term), rf.commands[position{e.Index, e.Term}]}
	}
	return out
}

// addCommands stores the commands of the given entries in rf.commands, and returns the entries without commands, for
// the core. The first entry gets the index prev+1.
func (rf *Raft) addCommands(prev uint64, list []Entry) []raft.Entry {
	out := make([]raft.Entry, len(list))
	for i, e := range list {
		out[i] = raft.Entry{Index: prev + 1 + uint64(i), Term: uint64(e.Term)}
		rf.commands[position{out[i].Index, out[i].Term}] = e.Command
	}
	return out
}

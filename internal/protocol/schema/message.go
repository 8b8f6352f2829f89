package schema

import (
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A Kind is the purpose of a request.
type Kind uint8

// The kinds of requests. Vote, Append and Snapshot are RequestVote, AppendEntries and InstallSnapshot in Figures 2 and
// 13 of the Raft paper.
const (
	Unknown Kind = iota
	Vote
	Poll // a pre-vote, or a request that might be one; a server that grants it might still be free to vote
	Append
	Snapshot
)

// AsksForVotes reports whether k is Vote or Poll.
func (k Kind) AsksForVotes() bool { return k == Vote || k == Poll }

// FromLeader reports whether k is Append or Snapshot.
func (k Kind) FromLeader() bool { return k == Append || k == Snapshot }

type (
	// A Field is a number or a bool in a message. Nothing is known about its meaning.
	Field = payload.Number
	// An Entry is a log entry. Its Term is 0 if the term is unknown.
	Entry = payload.Item
	// A Command identifies a value that was passed to Raft's Start method.
	Command = payload.Command
)

// CommandOf converts the encoded command in a sim.Record's Data, so that it can be compared with Entry.Command.
func CommandOf(data []byte) Command {
	v, _ := wire.ParseCommand(data)
	if n, ok := v.(int); ok {
		return payload.IntCommand(int64(n))
	}
	return payload.TextCommand(data[min(1, len(data)):])
}

// A Request is an RPC request, translated into the fields of the Raft paper. Equal messages may share a Request, so
// callers must not modify it.
type Request struct {
	// Kind is Unknown if Term is unknown. An AppendEntries is also Unknown if some of its entries can't be decoded, or
	// if it has an unrecognized field that might change its meaning.
	Kind Kind
	Term Number
	// Index and LogTerm identify a log entry: the candidate's last entry for a Vote or Poll, the entry before the new
	// ones for an Append, and the last included entry for a Snapshot.
	Index, LogTerm Number
	Commit         Number // the leader's commit index
	Entries        []Entry
	Blobs          [][]byte // byte slices and strings, such as a snapshot
	Others         []Field  // the remaining numbers and bools, including the sender's ID
	Chunk          bool     // the request may carry only a part of a snapshot
	Empty          bool     // the request certainly carries no entries and no snapshot; valid for any Kind

	rpc *rpc // needed to decode the reply; nil if the method is unknown
}

// NamesEntry reports whether both Index and LogTerm are known.
func (q *Request) NamesEntry() bool { return q.Index.Known() && q.LogTerm.Known() }

// StartIndex returns q.Index in the numbering of Start. It is unknown if the two differ by no fixed offset, as in a
// program that hides no-op entries from its service.
func (q *Request) StartIndex() Number { return q.renumber(q.Index, indexField) }

// StartCommit is like StartIndex, for q.Commit.
func (q *Request) StartCommit() Number { return q.renumber(q.Commit, commitField) }

func (q *Request) renumber(n Number, m meaning) Number {
	if q.Kind == Unknown || q.rpc == nil {
		return Number{}
	}
	offset, fixed := q.rpc.offsets[m]
	if !fixed {
		return Number{}
	}
	return Number{n.name, n.value + offset}
}

// End returns the index of the last entry that the request covers: q.Index plus the number of entries. The result
// keeps the field name of q.Index, such as "PrevLogIndex".
func (q *Request) End() Number {
	if q.Kind == Unknown || !q.Index.Known() {
		return Number{}
	}
	return Number{q.Index.name, q.Index.value + int64(len(q.Entries))}
}

// An Answer tells whether a reply accepts or rejects its request.
type Answer uint8

// The answers.
const (
	Unclear Answer = iota
	No
	Yes
)

// A Reply is an RPC reply, translated into the fields of the Raft paper. Equal messages may share a Reply, so callers
// must not modify it.
type Reply struct {
	Term Number
	// Answer comes from the field named AnswerName, such as "VoteGranted". The paper's InstallSnapshot reply has no
	// such field, so it counts as Yes unless its term is higher than the request's.
	Answer     Answer
	AnswerName string
	// Qualified is true if a Yes might not apply to the whole request. For example, an unrecognized field could be the
	// number of entries that the follower accepted.
	Qualified bool
	Others    []Field // the remaining numbers and bools, such as ConflictIndex

	yesIsTrue bool // a Yes consists only of bools that are true, so it can't be a default
}

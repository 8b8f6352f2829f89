package schema

import (
	"github.com/raftlab/raftlab/grader/internal/protocol/payload"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A Kind says what a request is for.
type Kind uint8

// The kinds. Vote, Append and Snapshot are the RPCs of Figures 2 and 13.
const (
	Unknown Kind = iota
	Vote
	Poll // asks for votes, but the answer may bind nobody: a pre-vote, or a request that may be one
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
	// An Entry is an entry of a log. Its Term is 0 if it is unknown.
	Entry = payload.Item
	// A Command identifies what was passed to Start.
	Command = payload.Command
)

// CommandOf returns the command in a record's data, in the form that an Entry has.
func CommandOf(data []byte) Command {
	v, _ := wire.ParseCommand(data)
	if n, ok := v.(int); ok {
		return payload.IntCommand(int64(n))
	}
	return payload.TextCommand(data[min(1, len(data)):])
}

// A Request is a request in the paper's terms. Equal messages may share one, so don't modify it.
type Request struct {
	// Kind is Unknown unless Term is established. An Append also needs all its entries in Entries, and no field
	// that may change its meaning.
	Kind Kind
	Term Number
	// Index and LogTerm name an entry: a candidate's last one, the one before the new entries, or the last
	// one in a snapshot.
	Index, LogTerm Number
	Commit         Number
	Entries        []Entry
	Blobs          [][]byte // bytes and strings, such as a snapshot
	Others         []Field
	Chunk          bool // a Snapshot may be incomplete
	Empty          bool // it is established to carry neither entries nor a snapshot, whatever its kind

	rpc *rpc // says how to read the reply; nil if the method is unknown
}

// Located reports whether the request names an entry by its index and its term.
func (q *Request) Located() bool { return q.Index.Known() && q.LogTerm.Known() }

// End returns the index of the last entry that the request covers. Its name is that of Index.
func (q *Request) End() Number {
	if q.Kind == Unknown || !q.Index.Known() {
		return Number{}
	}
	return Number{q.Index.name, q.Index.value + int64(len(q.Entries))}
}

// An Answer says whether a reply accepts its request.
type Answer uint8

// The answers.
const (
	Unclear Answer = iota
	No
	Yes
)

// A Reply is a reply in the paper's terms. Equal messages may share one, so don't modify it.
type Reply struct {
	Term Number
	// Answer is what the field AnswerName says. The paper's reply to a snapshot has no such field. There, a
	// reply says yes unless its term is newer.
	Answer     Answer
	AnswerName string
	// Qualified means that other fields may limit the answer. For example, they say how much it confirms.
	Qualified bool
	Others    []Field // such as the hints for a fast backup
}

package observer

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/payload"
)

// A Field is a number or a bool in a message. Its Name is empty if the message lacks it.
type Field = payload.Number

// Fields are those of a request or a reply, with the names that the program gives them. They lead from a
// message to the code.
type Fields struct {
	Vote, Append, Snapshot bool // at most one is set

	Term, Commit, Yes Field
	Index, LogTerm    Field // see content
	Entries           []payload.Item
	Blobs             [][]byte
	Others            []Field
	// Qualified means that other fields may change the meaning: a request is for a pre-vote or has only a
	// chunk, or a reply says how much it confirms.
	Qualified bool
}

// Known reports whether the message belongs to one of the paper's RPCs.
func (f *Fields) Known() bool { return f.Vote || f.Append || f.Snapshot }

// End returns the index of the last entry that a request covers.
func (f *Fields) End() int64 { return f.Index.Value + int64(len(f.Entries)) }

// ReadFields reads a message. The result is empty if the message lacks a field that its RPC needs.
func ReadFields(method string, body []byte, reply bool) *Fields {
	kind, flat := rpcNamed(method), scan(body)
	if kind == unknownRPC || flat == nil {
		return new(Fields)
	}
	f := &Fields{
		Vote: kind == requestVote, Append: kind == appendEntries, Snapshot: kind == installSnapshot,
		Entries: flat.Items, Blobs: flat.Blobs, Qualified: parse(method, body, reply).rpc == unknownRPC,
	}
	for _, n := range flat.Numbers {
		if place := f.placeOf(n, flat, reply); place != nil && place.Name == "" {
			*place = n
		} else {
			f.Others = append(f.Others, n)
			f.Qualified = f.Qualified || f.Snapshot && n.Bool && n.Value == 0
		}
	}
	packed := f.Append && (len(f.Blobs) > 0 || flat.Other && len(f.Entries) == 0)
	if reply && !f.Snapshot && f.Yes.Name == "" || !reply && (f.Term.Name == "" || packed) {
		return new(Fields)
	}
	return f
}

// placeOf returns the field of f that has the meaning of n, or nil.
func (f *Fields) placeOf(n Field, message *payload.Flat, reply bool) *Field {
	name := strings.ToLower(n.Name)
	entry := containsAny(name, "pre", "last", "snap", "includ")
	switch {
	case n.Bool && reply && (containsAny(name, "succ", "grant", "accept") || meansYes(name, message)):
		return &f.Yes
	case slices.Contains(termNames, name), !reply && !entry && strings.Contains(name, "term") && !containsAny(name, "log", "commit"):
		return &f.Term
	case n.Bool || reply:
	case strings.Contains(name, "commit"):
		return &f.Commit
	case entry && strings.HasSuffix(name, "term"):
		return &f.LogTerm
	case entry && containsAny(name, "index", "idx") || name == "prev":
		return &f.Index
	}
	return nil
}

// Command returns the command of a record as Entries has it.
func Command(data []byte) payload.Command { return commandOf(data) }

package observer

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/facts"
	"github.com/raftlab/raftlab/grader/internal/payload"
)

// This file serves package cause until that uses package facts.

// New returns an Observer that relies on the usual names.
func New(servers int) *Observer { return For(servers, nil) }

// An rpc is one of the calls in Figures 2 and 13.
type rpc uint8

const (
	unknownRPC rpc = iota
	requestVote
	appendEntries
	installSnapshot
)

// absent is the value of a number that a message lacks. Some programs send -1.
const absent = -1 << 62

// content is a request or a reply in the paper's terms.
type content struct {
	rpc  rpc
	term int64
	// index and logTerm name an entry: a candidate's last one, the one before the new entries, or the last
	// one in a snapshot.
	index, logTerm int64
	entries        []payload.Item
	yes            bool // a reply grants the vote, or confirms all entries
}

// maxData limits the size in bytes of the messages and saves that are read.
const maxData = 1 << 18

func scan(data []byte) *payload.Flat {
	if len(data) > maxData {
		return nil
	}
	return payload.Scan(data)
}

func containsAny(s string, words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(s, w) })
}

func rpcNamed(method string) rpc {
	_, name, _ := strings.Cut(strings.ToLower(method), ".")
	switch {
	case containsAny(name, "pre", "reply", "respon", "result", "answer"):
	case strings.Contains(name, "requestvote") || name == "vote":
		return requestVote
	case strings.Contains(name, "append"):
		return appendEntries
	case strings.Contains(name, "snapshot"):
		return installSnapshot
	}
	return unknownRPC
}

var termNames = strings.Fields("term currentterm currterm curterm leaderterm candidateterm followerterm replyterm")

// meansYes reports whether a bool with this lower-case name grants or confirms the request.
func meansYes(name string, reply *payload.Flat) bool {
	switch name {
	case "votegranted", "granted", "ok":
		return true
	case "vote", "voted", "grant", "agree", "accept", "accepted": // next to another bool, it may mean something else
		return !slices.ContainsFunc(reply.Numbers, func(n payload.Number) bool { return n.Bool && !strings.EqualFold(n.Name, name) })
	}
	return strings.HasPrefix(name, "succ")
}

// parse reads a message. If its meaning is in doubt, the result's rpc is unknownRPC.
func parse(method string, body []byte, reply bool) *content {
	c := &content{rpc: rpcNamed(method), term: absent, index: absent, logTerm: absent}
	if c.rpc == unknownRPC {
		return c
	}
	f := scan(body)
	if f == nil {
		return &content{}
	}
	c.entries = f.Items
	// A request for a vote with further data may be for a pre-vote.
	doubt := c.rpc == requestVote && !reply && (f.Other || len(f.Blobs) > 0)
	for _, n := range f.Numbers {
		name := strings.ToLower(n.Name)
		switch {
		case n.Bool && reply && meansYes(name, f):
			c.yes = n.Value != 0
		case n.Bool:
			doubt = doubt || n.Value != 0 && (reply || c.rpc == requestVote)
		case slices.Contains(termNames, name) && c.term == absent:
			c.term = n.Value
		case reply: // it may say how much it confirms
			doubt = doubt || n.Value > 0 && containsAny(name, "match", "next", "last")
		case containsAny(name, "prev", "last") && strings.HasSuffix(name, "term") && c.logTerm == absent:
			c.logTerm = n.Value
		case containsAny(name, "prev", "last") && containsAny(name, "index", "idx") && c.index == absent:
			c.index = n.Value
		case c.rpc == requestVote:
			doubt = doubt || containsAny(name, "pre", "type", "kind", "phase", "term")
		}
	}
	if doubt || c.term == absent {
		return &content{}
	}
	return c
}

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
func Command(data []byte) payload.Command { return facts.CommandOf(data) }

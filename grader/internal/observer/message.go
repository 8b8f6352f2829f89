package observer

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/payload"
)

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

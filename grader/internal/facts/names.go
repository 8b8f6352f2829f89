package facts

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/payload"
)

// This file has the names that students usually choose.

// mentions reports whether name contains one of the words, in any case.
func mentions(name string, words ...string) bool {
	name = strings.ToLower(name)
	return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(name, w) })
}

// named reports whether name is one of the words, in any case.
func named(name string, words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return strings.EqualFold(name, w) })
}

func kindNamed(method string) Kind {
	_, name, _ := strings.Cut(method, ".")
	switch {
	case mentions(name, "pre", "reply", "respon", "result", "answer"):
	case mentions(name, "requestvote") || named(name, "vote"):
		return Vote
	case mentions(name, "append"):
		return Append
	case mentions(name, "snapshot"):
		return Snapshot
	}
	return Unknown
}

func meansTerm(f Field) bool {
	return !f.Bool && named(f.Name,
		"term", "currentterm", "currterm", "curterm", "leaderterm", "candidateterm", "followerterm", "replyterm")
}

// placeOf returns the number of q that has the meaning of f, or nil.
func (q *Request) placeOf(f Field) *Number {
	ofEntry := mentions(f.Name, "pre", "last", "snap", "includ")
	switch {
	case f.Bool:
	case mentions(f.Name, "commit"):
		return &q.Commit
	case !ofEntry && mentions(f.Name, "term") && !mentions(f.Name, "log"):
		return &q.Term
	case ofEntry && strings.HasSuffix(strings.ToLower(f.Name), "term"):
		return &q.LogTerm
	case ofEntry && mentions(f.Name, "index", "idx"), named(f.Name, "prev"):
		return &q.Index
	}
	return nil
}

// meansYes reports whether a field of a reply grants or confirms the request.
func meansYes(f Field, reply *payload.Flat) bool {
	if named(f.Name, "vote", "voted", "agree") { // next to another bool, it may mean something else
		return f.Bool && !slices.ContainsFunc(reply.Numbers, func(g Field) bool { return g.Bool && g.Name != f.Name })
	}
	return f.Bool && (mentions(f.Name, "succ", "grant", "accept") || named(f.Name, "ok"))
}

// suggestsPoll reports whether a further field of a request for a vote may make it a pre-vote.
func suggestsPoll(f Field) bool {
	if f.Bool {
		return f.Value != 0
	}
	return mentions(f.Name, "pre", "type", "kind", "phase", "term")
}

// limitsAnswer reports whether a further field of a reply may say how much the reply confirms.
func limitsAnswer(f Field) bool {
	return f.Value > 0 && (f.Bool || mentions(f.Name, "match", "next", "last"))
}

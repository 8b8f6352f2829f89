package schema

import (
	"slices"
	"strings"
)

// This file has the names that students usually choose. They count only where experiments have shown nothing.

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

func meaningInRequest(f Field) meaning {
	ofEntry := mentions(f.Name, "pre", "last", "snap", "includ")
	switch {
	case f.Bool:
	case mentions(f.Name, "commit"):
		return theCommit
	case !ofEntry && mentions(f.Name, "term") && !mentions(f.Name, "log"):
		return theTerm
	case ofEntry && endsWith(f.Name, "term"):
		return theLogTerm
	case ofEntry && mentions(f.Name, "index", "idx"), named(f.Name, "prev"):
		return theIndex
	case namesServer(f.Name):
		return theSender
	}
	return unexplained
}

func meaningInReply(f Field) meaning {
	switch {
	case f.Bool:
	case named(f.Name, "term", "currentterm", "currterm", "curterm", "leaderterm", "candidateterm", "followerterm", "replyterm"):
		return theTerm
	case namesServer(f.Name) && !mentions(f.Name, "candidate", "leader"): // that may say who has the vote
		return theSender
	}
	return unexplained
}

func endsWith(name, word string) bool { return strings.HasSuffix(strings.ToLower(name), word) }

func namesServer(name string) bool {
	servers := []string{"", "candidate", "leader", "follower", "voter", "server", "peer", "node", "sender", "from", "me"}
	return name != "" && slices.ContainsFunc(servers, func(s string) bool { return named(name, s, s+"id") })
}

// yesNamed returns the value that grants or confirms a request, or nil unless exactly one field sounds like it.
func yesNamed(reply []Field) (yes []Field) {
	bools := slices.DeleteFunc(slices.Clone(reply), func(f Field) bool { return !f.Bool })
	for _, f := range bools {
		clear := mentions(f.Name, "succ", "grant", "accept") || named(f.Name, "ok")
		vague := named(f.Name, "vote", "voted", "agree") // next to another bool, it may mean something else
		if clear || (vague && len(bools) == 1) {
			yes = append(yes, Field{Name: f.Name, Value: 1, Bool: true})
		}
	}
	if len(yes) != 1 {
		return nil
	}
	return yes
}

// switchedOff reports whether a field of a request says that an extension of Raft doesn't apply.
func switchedOff(f Field) bool {
	return f.Bool && f.Value == 0 && mentions(f.Name, "pre", "transfer", "force", "heartbeat")
}

// isHint reports whether a field of a reply only helps the leader to back up after a refusal.
func isHint(f Field) bool {
	if f.Value <= 0 && mentions(f.Name, "next", "len") { // when it is set, it may say how much is confirmed
		return true
	}
	return mentions(f.Name, "conflict", "xterm", "xindex", "xlen", "first", "retry", "hint", "back")
}

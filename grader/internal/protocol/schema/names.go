package schema

import (
	"slices"
	"strings"
)

// This file has the names that students usually choose. They count only where experiments have shown nothing.

// containsAny reports whether name contains one of the words, in any case.
func containsAny(name string, words ...string) bool {
	name = strings.ToLower(name)
	return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(name, w) })
}

// equalsAny reports whether name is one of the words, in any case.
func equalsAny(name string, words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return strings.EqualFold(name, w) })
}

func guessKind(method string) Kind {
	_, name, _ := strings.Cut(method, ".")
	switch {
	case containsAny(name, "pre", "reply", "respon", "result", "answer"):
	case containsAny(name, "requestvote") || equalsAny(name, "vote"):
		return Vote
	case containsAny(name, "append"):
		return Append
	case containsAny(name, "snapshot"):
		return Snapshot
	}
	return Unknown
}

func guessRequestField(f Field) meaning {
	ofEntry := containsAny(f.Name, "pre", "last", "snap", "includ")
	switch {
	case f.Bool:
	case containsAny(f.Name, "commit"):
		return commitField
	case !ofEntry && containsAny(f.Name, "term") && !containsAny(f.Name, "log"):
		return termField
	case ofEntry && endsWith(f.Name, "term"):
		return logTermField
	case ofEntry && containsAny(f.Name, "index", "idx"), equalsAny(f.Name, "prev"):
		return indexField
	case isServerIDName(f.Name):
		return senderField
	}
	return unexplained
}

func guessReplyField(f Field) meaning {
	switch {
	case f.Bool:
	case equalsAny(f.Name, "term", "currentterm", "currterm", "curterm", "leaderterm", "candidateterm", "followerterm", "replyterm"):
		return termField
	case isServerIDName(f.Name) && !containsAny(f.Name, "candidate", "leader"): // that may say who has the vote
		return senderField
	}
	return unexplained
}

func endsWith(name, word string) bool { return strings.HasSuffix(strings.ToLower(name), word) }

func isServerIDName(name string) bool {
	servers := []string{"", "candidate", "leader", "follower", "voter", "server", "peer", "node", "sender", "from", "me"}
	return name != "" && slices.ContainsFunc(servers, func(s string) bool { return equalsAny(name, s, s+"id") })
}

// guessYesValues returns the value that grants or confirms a request, or nil unless exactly one field sounds like it.
func guessYesValues(reply []Field) (yes []Field) {
	bools := slices.DeleteFunc(slices.Clone(reply), func(f Field) bool { return !f.Bool })
	for _, f := range bools {
		clear := containsAny(f.Name, "succ", "grant", "accept") || equalsAny(f.Name, "ok")
		vague := equalsAny(f.Name, "vote", "voted", "agree") // next to another bool, it may mean something else
		if clear || (vague && len(bools) == 1) {
			yes = append(yes, Field{Name: f.Name, Value: 1, Bool: true})
		}
	}
	if len(yes) != 1 {
		return nil
	}
	return yes
}

// isDisabledExtension reports whether a field of a request says that an extension of Raft doesn't apply.
func isDisabledExtension(f Field) bool {
	return f.Bool && f.Value == 0 && containsAny(f.Name, "pre", "transfer", "force", "heartbeat")
}

// isConflictHint reports whether a field of a reply only helps the leader to back up after a refusal.
func isConflictHint(f Field) bool {
	if f.Value <= 0 && containsAny(f.Name, "next", "len") { // when it is set, it may say how much is confirmed
		return true
	}
	return containsAny(f.Name, "conflict", "xterm", "xindex", "xlen", "first", "retry", "hint", "back")
}

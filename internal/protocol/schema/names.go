package schema

import (
	"slices"
	"strings"
)

// This file guesses the meaning of RPC methods and message fields from the names that students usually choose. It is a
// fallback: the function Learn first tries to find the meanings by running the student's program.

// containsAny reports whether name contains one of the lowercase words, ignoring the case of name.
func containsAny(name string, words ...string) bool {
	name = strings.ToLower(name)
	return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(name, w) })
}

// equalsAny reports whether name equals one of the words, ignoring case.
func equalsAny(name string, words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return strings.EqualFold(name, w) })
}

// guessKind guesses the purpose of a method, such as "Raft.RequestVote", from its name.
func guessKind(method string) Kind {
	_, name, _ := strings.Cut(method, ".")
	switch {
	case containsAny(name, "pre", "reply", "respon", "result", "answer"):
		// Names such as RequestPreVote and AppendReply must not match the cases below.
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
	ofEntry := containsAny(f.Name, "pre", "last", "snap", "includ") // the field may describe a log entry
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
	case equalsAny(f.Name, "term", "currentterm", "currterm", "curterm",
		"leaderterm", "candidateterm", "followerterm", "replyterm"):
		return termField
	case isServerIDName(f.Name) && !containsAny(f.Name, "candidate", "leader"):
		// A field such as CandidateId or LeaderId is excluded, because it may identify the server that got the vote
		// instead of the reply's sender.
		return senderField
	}
	return unexplained
}

func endsWith(name, word string) bool { return strings.HasSuffix(strings.ToLower(name), word) }

// isServerIDName reports whether name is a usual name for a server's ID, such as "ID", "From" or "LeaderId".
func isServerIDName(name string) bool {
	servers := []string{"", "candidate", "leader", "follower", "voter", "server", "peer", "node", "sender", "from", "me"}
	return name != "" && slices.ContainsFunc(servers, func(s string) bool { return equalsAny(name, s, s+"id") })
}

// guessYesValues returns the field value that makes a reply positive, such as VoteGranted = true. It returns nil
// unless exactly one bool has a suitable name.
func guessYesValues(reply []Field) (yes []Field) {
	bools := slices.DeleteFunc(slices.Clone(reply), func(f Field) bool { return !f.Bool })
	for _, f := range bools {
		clear := containsAny(f.Name, "succ", "grant", "accept") || equalsAny(f.Name, "ok")
		// These names count only if the reply has no other bool. In a reply that also has VoteGranted, a field named
		// Voted means something else.
		vague := equalsAny(f.Name, "vote", "voted", "agree")
		if clear || (vague && len(bools) == 1) {
			yes = append(yes, Field{Name: f.Name, Value: 1, Bool: true})
		}
	}
	if len(yes) != 1 {
		return nil
	}
	return yes
}

// isDisabledExtension reports whether a request field only says that an optional Raft feature is off, as PreVote =
// false does.
func isDisabledExtension(f Field) bool {
	return f.Bool && f.Value == 0 && containsAny(f.Name, "pre", "transfer", "force", "heartbeat")
}

// isConflictHint reports whether a reply field only helps the leader to lower nextIndex after a rejection.
func isConflictHint(f Field) bool {
	// Fields such as NextIndex or LogLen count only if they are not positive. A positive value might instead report
	// how many entries the follower accepted.
	if f.Value <= 0 && containsAny(f.Name, "next", "len") {
		return true
	}
	return containsAny(f.Name, "conflict", "xterm", "xindex", "xlen", "first", "retry", "hint", "back")
}
